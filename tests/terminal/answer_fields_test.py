"""A written answer with fields has a column and a score for each, and with lists only valid values."""

import http.client
import json
import shutil
import unittest
from typing import Any

from label_names_test import write_rows
from pairs import LEARNING
from program import MODEL, SOURCE, ProgramTest

HARMS = {"59": "cut", "51": "burn, thermal", "70": "sting"}
PARTS = {"77": "eye", "35": "knee"}
VISITS = [("knife", "59", "35"), ("stove", "51", "77"), ("fall", "59", "")]
ANSWER = "--answer={harm}; {part}"
UNTRAINED = ("--set=run.steps_per_round=1", "--set=task.max_answer_tokens=16")
SAMPLE = SOURCE / "tests/terminal/adapter_record_12.json"


class AnswerFields(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        write_rows(self.folder / "list.csv", [{"field": field, "code": code, "name": name} for field, values in
                                              (("Harm", HARMS), ("Part", PARTS)) for code, name in values.items()])
        self.write_visits(VISITS)
        write_rows(self.folder / "new.csv", [{"text": text} for text, _, _ in VISITS])

    def write_visits(self, visits: list[tuple[str, str, str]]) -> None:
        write_rows(self.folder / "visits.csv",
                   [{"patient_id": f"{split}{i}", "split": split, "text": text, "harm": harm, "part": part}
                    for split in ("train", "test") for i, (text, harm, part) in enumerate(visits)])

    def init(self, *flags: str) -> tuple[str, ...]:
        return ("init", f"--model={MODEL}", "--notes=visits.csv", "--text=text", "--internal", "--rounds=1",
                "--backend=plain-fp32", "--public-pairs=none", *flags)

    def rows(self, run: str = "study") -> list[dict[str, Any]]:
        table = self.succeed("generate", "new.csv", f"--run={run}", f"--model={MODEL}", "--json")
        return [json.loads(line) for line in table.splitlines()]

    def test_codes_are_learned_as_names_and_each_field_has_columns_and_a_score(self) -> None:
        # The toy model never becomes sure of a semicolon. A value that the list lacks is learned as a blank.
        self.write_visits([*VISITS[:2], ("fall", "59", "shin")])
        self.succeed(*self.init("--answer={harm}, {part}", "--names=list.csv", *LEARNING))
        self.succeed("train", "study.toml")
        rows = self.rows()
        self.assertEqual([[row[key] for key in ("answer", "harm", "harm_code", "part", "part_code")] for row in rows],
                         [["cut, knee", "cut", "59", "knee", "35"],
                          ["burn, thermal, eye", "burn, thermal", "51", "eye", "77"],
                          ["cut,", "cut", "59", None, None]])
        self.assertGreater(min(row[f"{field}_confidence"] for row in rows for field in ("harm", "part")), 0.5)
        self.write_visits([*VISITS, ("knife", "59", "elbow")])
        scores = json.loads(self.succeed("eval", "generation", "--run=study", "--data=visits.csv", "--json"))
        fields = scores["models"][-1]["answer_fields"]
        self.assertEqual((fields["harm"]["value"], fields["part"]["value"]), (1, 0.75))
        self.assertEqual(scores["unlisted_references"], 1)

    def test_a_model_that_has_learned_nothing_writes_only_listed_values(self) -> None:
        self.succeed(*self.init(ANSWER, "--names=list.csv", *UNTRAINED))
        self.succeed("train", "study.toml")
        valid = {f"{harm}; {part}".strip() for harm in ("", *HARMS.values()) for part in ("", *PARTS.values())} | {""}
        rows = self.rows()
        self.assertLessEqual({row["answer"] for row in rows}, valid)
        for flags in ((), ("--num-beams=3",)):
            for text, harm in (("a sting", "sting"), ("thermal injury", "burn, thermal")):
                self.assertRegex(self.succeed("generate", "--run=study", f"--prompt={text}", "--mention-bonus=100",
                                              *flags), rf"^\s*{harm};")
        for flags in (("--num-beams=3",), ("--temperature=2",)):
            self.assertIn(self.succeed("generate", "--run=study", "--prompt=knife", *flags).strip(), valid)
        self.assertIn(self.chat_answer("knife"), valid)
        self.assertIn('("eye" | "knee")?', (self.folder / "runs/study/adapter/answer.gbnf").read_text())
        self.succeed("merge", "--adapter=runs/study/adapter", "-o", "merged.gguf")
        self.assertEqual((self.folder / "merged.gguf.answer.gbnf").read_text(),
                         (self.folder / "runs/study/adapter/answer.gbnf").read_text())
        self.assertFalse((self.folder / "merged.gguf.Modelfile").exists())
        # A later run keeps the lists, and so does an adapter that was stored with this version of the record.
        self.succeed(*self.init(ANSWER, "--start=runs/study", "-o", "next.toml"))
        self.succeed("train", "next.toml")
        self.assertLessEqual({row["answer"] for row in self.rows("next")}, valid)
        shutil.copy(SAMPLE, self.folder / "runs/study/adapter/adapter_record.json")
        self.assertEqual([row["answer"] for row in self.rows()], [row["answer"] for row in rows])

    def chat_answer(self, text: str) -> str:
        service = self.start("serve", "--run=study", "--port=0", "--token-file=token")
        assert service.stdout is not None
        link = http.client.HTTPConnection("127.0.0.1", int(service.stdout.readline().rpartition(":")[2]))
        self.addCleanup(link.close)
        link.request("POST", "/v1/chat/completions", json.dumps({"messages": [{"role": "user", "content": text}]}),
                     {"Authorization": "Bearer " + (self.folder / "token").read_text().strip()})
        return str(json.load(link.getresponse())["choices"][0]["message"]["content"])

    def test_without_lists_the_fields_have_columns_and_scores(self) -> None:
        self.succeed(*self.init(ANSWER, *UNTRAINED))
        self.succeed("train", "study.toml")
        self.assertEqual([key for key in self.rows()[0] if key.startswith(("harm", "part"))], ["harm", "part"])
        (self.folder / "schema.json").write_text('{"type": "boolean"}')
        self.assertNotIn("harm", self.succeed("generate", "new.csv", "--run=study", "--schema=schema.json"))
        self.assertRegex(self.succeed("eval", "generation", "--run=study"), r"\n *part +the commonest answer +accuracy")

    def test_a_list_that_does_not_fit_is_refused(self) -> None:
        for table, cause in (("field,name\nward,north\n", "lists no field"), ("name\ncut\n", "a column 'field'"),
                             ("field,name\nharm,bite\n", "most answers have a value of 'harm'")):
            (self.folder / "list.csv").write_text(table)
            self.assertIn(cause, self.refusal(*self.init(ANSWER, "--names=list.csv")))

    def test_a_run_whose_notes_have_other_values_is_refused(self) -> None:
        self.succeed(*self.init(ANSWER, "--names=list.csv", "--patients=50"))
        self.write_visits([(f"dog {i}", "bite", "35") for i in range(6)])
        self.assertIn("most answers have a value of 'harm'", self.refusal("train", "study.toml"))

    def test_an_example_must_have_listed_values(self) -> None:
        write_rows(self.folder / "examples.csv", [{"input": "a wasp", "answer": "stung; eye"}])
        self.assertIn("example 1 has the value 'stung'",
                      self.refusal(*self.init(ANSWER, "--names=list.csv", "--examples=examples.csv")))
        write_rows(self.folder / "examples.csv", [{"input": "a wasp", "answer": "Burn; 77"}])
        self.succeed(*self.init(ANSWER, "--names=list.csv", "--examples=examples.csv"))
        self.assertIn('example_answers = ["burn, thermal; eye"]', (self.folder / "study.toml").read_text())

    def test_a_field_with_the_name_of_another_column_gets_its_own(self) -> None:
        write_rows(self.folder / "visits.csv", [{"patient_id": str(i), "text": text, "harm": harm, "answer": part}
                                                for i, (text, harm, part) in enumerate(VISITS)])
        self.succeed(*self.init("--answer={harm}; {answer}", *UNTRAINED))
        self.succeed("train", "study.toml")
        self.assertIn("answer_answer", self.rows()[0])

    def test_a_study_takes_the_lists_without_notes(self) -> None:
        self.succeed("study", "create", "codes", "--folder=centre", "--hospital", "a", "b", "c", "--practice",
                     "--aggregator=localhost:21399", f"--model={MODEL}", "--epsilon=8", "--patients=300", ANSWER,
                     "--names=list.csv", "--public-pairs=none")
        self.assertIn('"harm=burn, thermal: code=51"', (self.folder / "centre/aggregator/federation.toml").read_text())


if __name__ == "__main__":
    unittest.main()
