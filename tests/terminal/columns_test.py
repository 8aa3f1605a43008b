"""The columns of the task generation, from `init` to a copy of the adapter."""

import http.client
import json
import shutil
import sys
import unittest
from typing import Any
from unittest import mock

from pairs import LEARNING
from program import MODEL, PROGRAM, SOURCE, ProgramTest

INIT = ("init", f"--model={MODEL}", "--notes=pairs.csv", "--rounds=1", "--backend=plain-fp32")
BRIEF = ("--set=run.steps_per_round=1", "--set=task.max_answer_tokens=2")
ROWS = [("boy", "cough", "honey"), ("man", "cough", "codeine"), ("man", "rash", "cream")]
RECORDS = [{"who": who, "sign": sign} for who, sign, _ in ROWS]
ADVICE = [advice for *_, advice in ROWS]


class Columns(ProgramTest):
    def said(self, *arguments: str) -> str:
        process = self.start(*arguments)
        text = " ".join("".join(process.communicate()).split())
        self.assertEqual(process.returncode, 0, text)
        return text

    def write(self, name: str, header: str, rows: list[Any]) -> None:
        (self.folder / name).write_text("\n".join([header, *map(",".join, rows)]) + "\n")

    def test_a_template_of_columns_reaches_every_entrance(self) -> None:
        self.write("pairs.csv", "patient_id,split,who,sign,advice,ward",
                   [(f"p{at}", "train" if at < 3 else "test", *row, "A") for at, row in enumerate(ROWS * 2)])
        columns = "read from the columns who, sign, and the answer from advice; ignored: ward"
        self.assertIn(columns, self.said(*INIT, "--internal", "--template=A {who} with {sign}", "--answer=advice",
                                         *LEARNING))
        self.assertIn(columns, self.said("train", "study.toml"))
        shutil.copytree(self.folder / "runs/study/adapter", self.folder / "copy")
        self.write("new.csv", "notes,sign,who,advice", [("seen", sign, who, advice) for who, sign, advice in ROWS])
        table = self.succeed("generate", "new.csv", "--adapter=copy", "--json")
        self.assertEqual([json.loads(line)["answer"] for line in table.splitlines()], ADVICE)
        self.assertEqual(self.succeed("generate", "--adapter=copy", "--prompt=A boy with cough"), "honey\n")
        scores = json.loads(self.succeed("eval", "generation", "--adapter=copy", "--data=new.csv", "--json"))
        self.assertEqual(scores["models"][1]["rougeL"]["value"], 1)
        self.assertIn("3 of 3 held-out inputs", self.said("eval", "generation", "--run=study", "--data=new.csv"))
        self.check_stored_scores()
        self.assertIn(columns, self.said(*INIT, "--internal", "--start=copy", "--answer=advice", "--output=next.toml"))
        self.check_service()
        self.check_python()

    def check_stored_scores(self) -> None:
        stored = self.folder / "runs/study/generation.json"
        self.succeed("eval", "generation", "--run=study", "--temperature=2")
        self.assertFalse(stored.exists())
        self.succeed("eval", "generation", "--run=study")
        self.assertEqual(json.loads(stored.read_text())["inputs_seen"], 3)

    def check_service(self) -> None:
        service = self.start("serve", "--adapter=copy", "--port=0", "--token-file=token")
        assert service.stdout is not None
        port = int(service.stdout.readline().rpartition(":")[2])
        token = (self.folder / "token").read_text().strip()

        def ask(body: object) -> dict[str, Any]:
            link = http.client.HTTPConnection("127.0.0.1", port)
            self.addCleanup(link.close)
            link.request("POST", "/v1/generate", json.dumps(body), {"Authorization": f"Bearer {token}"})
            return dict(json.load(link.getresponse()))

        rows = ask({"notes": [*RECORDS, {"text": "A boy with cough"}]})["rows"]
        self.assertEqual([row["answer"] for row in rows], [*ADVICE, "honey"])
        self.assertIn("'sign'", str(ask({"who": "boy"})))
        self.assertIn("would not see", str(ask(RECORDS[0] | {"text": "Well."})))

    def check_python(self) -> None:
        sys.path.insert(0, str(SOURCE / "python"))
        import hippocrypt  # noqa: PLC0415
        import pandas  # noqa: PLC0415
        self.enterContext(mock.patch.dict("os.environ", self.environment | {"HIPPOCRYPT_PROGRAM": str(PROGRAM)}))
        frame, adapter = pandas.DataFrame(RECORDS).assign(notes="seen"), self.folder / "copy"
        with self.assertWarnsRegex(Warning, "without noise"), hippocrypt.Model(adapter) as model:
            self.assertEqual(list(model.generate(frame)["answer"]), ADVICE)
            self.assertEqual([row["answer"] for row in hippocrypt.generate_table(frame, adapter=adapter)], ADVICE)

    def test_a_run_records_the_columns_that_its_configuration_lacks(self) -> None:
        self.write("pairs.csv", "patient_id,who,sign,advice", [(f"p{at}", *row) for at, row in enumerate(ROWS)])
        self.succeed(*INIT, *BRIEF, "--internal", "--text=sign", "--answer=advice")
        file = self.folder / "study.toml"
        lines = file.read_text().splitlines(keepends=True)
        file.write_text("".join(line for line in lines if not line.startswith(("input_columns", "answer_column"))))
        self.succeed("train", "study.toml")
        shutil.copytree(self.folder / "runs/study/adapter", self.folder / "copy")
        self.write("new.csv", "notes,sign", [("seen", "cough")])
        self.assertIn("the column sign; ignored: notes", self.said("generate", "new.csv", "--adapter=copy"))

    def test_only_columns_fill_a_template(self) -> None:
        self.write("pairs.csv", "patient_id,who,note,answer", [(f"p{at}", *row) for at, row in enumerate(ROWS)])
        init = (*INIT, "--internal", "--answer=answer")
        self.assertIn("'whom'", self.refusal(*init, "--template={whom} {note}"))
        self.assertIn("nothing fills {whom}", self.refusal(*init, "--template={whom} {text}"))
        for at, flag in enumerate((r"--template=Who: {who}\nSign: {text}", "--set=task.template={who} {note}")):
            self.assertIn("the columns who, note", self.said(*init, flag, f"--output={at}.toml"))

    def test_rows_with_one_input_are_one_unit_and_accounts_know_them(self) -> None:
        self.seed_entropy()
        self.write("pairs.csv", "split,input,answer",
                   [("train", f"She has had a dry cough for {days} days and nights", advice)
                    for days in range(10) for advice in ADVICE])
        init = (*INIT, *BRIEF, "--patient=none", "--epsilon=8", "--patients=30")
        self.succeed(*init, "--hospital=a", "--set=task.reading=1", "--output=old.toml")
        self.succeed(*init, "--hospital=b", "--output=new.toml")
        self.succeed(*init, "--practice", "--output=practice.toml")
        self.assertIn("10 training units", self.said("train", "practice.toml", "--verbose"))
        self.assertIn("30 training units", self.said("train", "old.toml", "--first-use", "--verbose"))
        shutil.copy(self.folder / "pairs.csv", self.folder / "copy.csv")
        self.assertIn("'a'", self.refusal("train", "new.toml", "--first-use",
                                          '--set=hospital.b.notes={path="copy.csv", patient="none"}'))

    def test_examples_warn_of_lost_turns_and_are_compared_in_words(self) -> None:
        note = "ผู้ป่วยมาโรงพยาบาลด้วยอาการปวดท้องและอาเจียนมาสามวัน"
        self.write("pairs.csv", "patient_id,input,answer", [("p1", note, "rest")])
        self.write("copied.csv", "input,answer", [("เมื่อวาน" + note, "fluids")])
        self.assertIn("repeats a passage", self.refusal(*INIT, "--internal", "--examples=copied.csv"))
        (self.folder / "own.jsonl").write_text(json.dumps(
            {"history": [["Hello.", "Yes?"]], "input": "ครูพามาโรงพยาบาล", "output": "ice"}))
        self.assertIn("example 1 is a conversation", self.said(*INIT, "--internal", "--examples=own.jsonl"))


if __name__ == "__main__":
    unittest.main()
