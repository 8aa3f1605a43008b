"""`init`, `study create`, the console and Python draft the same configuration from the same options."""

import csv
import json
import os
import sys
import tomllib
import unittest
import warnings
from pathlib import Path
from typing import Any
from unittest import mock

from program import MODEL, PROGRAM, SOURCE, ProgramTest

sys.path[:0] = [str(SOURCE / "python"), str(SOURCE / "tests/console")]
from console import Console  # noqa: E402
from hippocrypt._config import configuration  # noqa: E402
from hippocrypt._notes import NoteFiles  # noqa: E402

PARTS = ["eye", "skin", "ear", "knee"]
ANSWER = "{part}; {advice}"
SMALL = {"adapter.blocks": "last:1", "adapter.frozen_factor": [], "training.max_note_tokens": 48,
         "task.max_answer_tokens": 12, "privacy.sampling_rate": 1}
SETTINGS = [f"{key}={value}" for key, value in SMALL.items()]
RUN = {"model": str(MODEL), "epsilon": "6", "effort": "quick", "rounds": "2", "answer": ANSWER, "practice": True}
Config = dict[str, Any]


def flags_of(options: Config) -> list[str]:
    flags = [f"--set={one}" for one in SETTINGS]
    for key, value in options.items():
        flag = "--" + key.replace("_", "-")
        values = value if isinstance(value, list) else [value]
        flags += [flag] if value is True else [f"{flag}={one}" for one in values]
    return flags


class DraftingTest(ProgramTest):
    def write_table(self, name: str, patients: range,
                    columns: tuple[str, ...] = ("mrn", "text", "part", "advice")) -> str:
        with (self.folder / name).open("w", newline="") as file:
            table = csv.DictWriter(file, columns, extrasaction="ignore")
            table.writeheader()
            table.writerows({"mrn": f"p{at}", "text": f"Visit {at} for a sore {PARTS[at % 4]}.", "part": PARTS[at % 4],
                             "advice": f"rest {at % 3} days", "site": ["North", "NORTH", "7", "7.0"][at % 4]}
                            for at in patients)
        return str(self.folder / name)

    def read(self, file: str | Path) -> Config:
        config = tomllib.loads((self.folder / file).read_text())
        del config["run"]["name"]
        return config

    def by_init(self, options: Config) -> Config:
        (self.folder / "study.toml").unlink(missing_ok=True)
        self.succeed("init", *flags_of(options))
        return self.read("study.toml")

    def by_python(self, notes: Any, options: Config) -> Config:  # noqa: ANN401
        variables = self.environment | {"HIPPOCRYPT_PROGRAM": str(PROGRAM)}
        self.enterContext(warnings.catch_warnings(action="ignore"))
        with mock.patch.dict(os.environ, variables), NoteFiles(self.folder / "runs") as files:
            return self.read(str(configuration(None, options, SMALL, files, notes, several=True)[0]))

    def console(self) -> Console:
        console = Console(PROGRAM, folder=self.folder, environment=self.environment)
        self.addCleanup(console.close)
        return console

    def by_wizard(self, options: Config) -> Config:
        draft = self.console().ask("/api/drafts", options | {"settings": SETTINGS})
        (self.folder / "drafted.toml").write_text(draft["toml"])
        return self.read("drafted.toml")

    def test_four_entrances_draft_one_configuration(self) -> None:
        names = ["north", "south", "east"]
        notes = [self.write_table(f"{name}.csv", range(40 * at, 40 * at + 40), ("text", "part", "advice"))
                 for at, name in enumerate(names)]
        options = RUN | {"patients": "50", "patient": "none", "instruction": "Name the part.", "budget": "9",
                         "noise": "own"}
        form = options | {"oracle": "plain-int8"}
        options["backend"] = "plain-int8"
        expected = self.by_init(options | {"notes": notes, "hospital": names})
        self.assertEqual(expected["task"]["answer_column"], ANSWER)
        self.assertEqual((expected["privacy"]["unit"], expected["privacy"]["ledger"]), ("note", "run"))
        self.assertEqual(self.by_python(dict(zip(names, notes, strict=True)), options), expected)
        self.assertEqual(self.by_wizard(form | {"notes": notes, "hospitals": names}), expected)

        self.succeed("study", "create", "ward", "--folder=centre", "--aggregator=localhost:8443",
                     *flags_of(options | {"hospital": names}))
        self.console().ask("/api/study/create", form | {"name": "ward", "aggregator": "localhost:8443",
                                                       "hospitals": names, "settings": SETTINGS})
        study = self.read("centre/aggregator/federation.toml")
        self.assertEqual(self.read("aggregator/federation.toml"), study)
        # A study has a private evaluation, and only its hospitals know their notes and the columns of the input.
        self.assertEqual(study.pop("evaluation"), {"epsilon": 3, "content": True})
        expected["hospital"] = [{"name": name} for name in names]
        del expected["task"]["input_columns"]
        self.assertEqual(study, expected)

        self.succeed("study", "accept", "centre/ward.invitation", "--folder=north", "--name=north", "--notes", notes[0],
                     "--patient=none", "--model", MODEL, "--practice", "--yes")
        self.write_table("other.csv", range(40), ("text", "advice"))
        self.assertIn("the column 'part', which is missing", self.refusal(
            "study", "accept", "centre/ward.invitation", "--folder=south", "--name=south", "--notes=other.csv",
            "--patient=none", "--model", MODEL, "--practice", "--yes"))

    def test_three_entrances_divide_a_table_and_hold_out_its_test_file(self) -> None:
        notes = [self.write_table("train.csv", range(90)), self.write_table("test.csv", range(100, 112))]
        options = RUN | {"hospitals": 3, "partition_by": "part", "dirichlet": "0.5"}
        expected = self.by_init(options | {"notes": notes})
        (group,) = expected["group"]
        self.assertEqual((group["count"], group["notes"]),
                         (3, {"path": notes[0], "test_file": notes[1], "answer": ANSWER}))
        self.assertEqual(self.by_python(notes, options), expected)
        self.assertEqual(self.by_wizard(options | {"notes": notes}), expected)
        self.succeed("simulate", "study.toml", "--set=run.rounds=1", "--set=run.steps_per_round=1")
        (parts,) = json.loads((self.folder / "runs/study/partition.json").read_text())["groups"]
        self.assertEqual([sum(one["heldout"] for one in parts["hospitals"]),
                          sum(sum(one["patients"].values()) for one in parts["hospitals"])], [12, 90])

    def test_each_held_out_file_joins_its_own_hospital(self) -> None:
        names = ["north-train", "south-train", "south-test", "north_val", "north-test"]
        notes = [self.write_table(f"{name}.csv", range(40 * at, 40 * at + 40)) for at, name in enumerate(names)]
        config = self.by_init(RUN | {"notes": notes, "hospital": ["north", "south"], "patients": 50, "heldout": "test"})
        self.assertEqual([[one["notes"].get(key) for key in ("path", "validation_file", "test_file")]
                          for one in config["hospital"]], [[notes[0], notes[3], notes[4]], [notes[1], None, notes[2]]])

    def test_a_test_file_that_shares_a_patient_is_named(self) -> None:
        notes = [self.write_table("train.csv", range(40)), self.write_table("test.csv", range(39, 60))]
        options = RUN | {"notes": notes, "patients": 50}
        self.assertRegex(self.refusal("init", *flags_of(options)), r"train\.csv.*test\.csv|test\.csv.*train\.csv")

    def test_a_held_out_file_becomes_a_hospital_only_by_name(self) -> None:
        (self.folder / "dev").mkdir()
        names = ["notes", "train", "test", "external_test", "north-train", "south", "south-val", "dev/a", "dev/b"]
        paths = {name: self.write_table(f"{name}.csv", range(20 * at, 20 * at + 20)) for at, name in enumerate(names)}

        def options(*chosen: str) -> Config:
            return RUN | {"notes": [paths[name] for name in chosen], "patients": 50}

        for chosen in (("notes", "test"), ("train", "test", "external_test"), ("north-train", "south", "south-val")):
            self.assertIn(f"{chosen[-1]}.csv is named like a held-out split",
                          self.refusal("init", *flags_of(options(*chosen))))
        self.assertIn("the hospital 'test' would be trained on",
                      self.refusal("init", *flags_of(options("train", "test") | {"hospital": ["train", "test"]})))
        for allowed in (options("train", "test") | {"hospital": ["a", "b"]}, options("dev/a", "dev/b")):
            self.assertEqual([one["name"] for one in self.by_init(allowed)["hospital"]], ["a", "b"])

    def test_an_example_may_not_repeat_a_note_of_the_test_file(self) -> None:
        note = "She fell from the ladder in her garden on Tuesday, and has not been able to lift her left arm since."
        notes = [self.write_table("train.csv", range(40)), self.write_table("test.csv", range(40, 50))]
        with (self.folder / "test.csv").open("a") as file:
            file.write(f'p50,"{note}",arm,rest\n')
        (self.folder / "examples.csv").write_text(f'input,answer\n"{note}",arm; sling\n')
        options = RUN | {"notes": notes, "patients": 50, "examples": "examples.csv", "hospital": "north"}
        del options["practice"]
        self.assertRegex(self.refusal("init", *flags_of(options)), "example 1 .*note")

    def test_spellings_of_a_site_are_one_hospital(self) -> None:
        notes = self.write_table("all.csv", range(80), ("mrn", "text", "part", "advice", "site"))
        (group,) = self.by_init(RUN | {"notes": notes, "partition_by": "site"})["group"]
        self.assertEqual(group["count"], 2)

    def test_a_run_does_not_resume_with_another_division(self) -> None:
        self.by_init(RUN | {"notes": self.write_table("all.csv", range(80)), "partition_by": "part", "hospitals": 2})
        self.succeed("simulate", "study.toml", "--set=run.rounds=1", "--set=run.steps_per_round=1")
        record = self.folder / "runs/study/run.json"
        record.write_text(json.dumps(json.loads(record.read_text()) | {"status": "interrupted"}))
        file = self.folder / "runs/study/partition.json"
        file.write_text(begun := file.read_text().replace('"eye"', '"EYE"'))
        self.assertIn("divided differently", self.refusal("simulate", "--resume", "study"))
        self.assertEqual(file.read_text(), begun)

    def test_the_label_minus_one_is_a_class_only_if_it_is_listed(self) -> None:
        rows = "".join(f"p{at},Visit {at}.,{at % 3 - 1}\n" for at in range(30))
        (self.folder / "notes.csv").write_text("mrn,text,label\n" + rows)
        init = ("init", "--notes=notes.csv", "--effort=quick", "--internal")
        self.assertIn("--not-recorded -1", self.refusal(*init))
        for at, (flag, labels) in enumerate((("--not-recorded=-1", "0 1"), ("--labels=-1,0,1", "-1 0 1"))):
            self.succeed(*init, flag, f"--output={at}.toml")
            self.assertEqual(sorted(self.read(f"{at}.toml")["task"]["labels"]), labels.split())

    def converted(self, name: str, *flags: str) -> list[Config]:
        self.succeed("notes", "convert", name, *flags, "-o", f"{name}.out.jsonl")
        return [json.loads(line) for line in (self.folder / f"{name}.out.jsonl").read_text().splitlines()]

    def write_records(self, name: str, records: list[Config]) -> str:
        (self.folder / name).write_text("".join(
            json.dumps({"patient_id": f"p{at}"} | record) + "\n" for at, record in enumerate(records)))
        return name

    def test_an_answer_is_composed_of_its_columns(self) -> None:
        records: list[Config] = [{"text": "A fall.", "label": "hip", "grade": 2},
                                 {"text": "A burn.", "label": "hand", "grade": None},
                                 {"text": "Not coded.", "label": "", "grade": None}]
        (self.folder / "a.csv").write_text("patient_id,Label,text,grade\np0,hip,A fall.,2\np1,hand,A burn.,NULL\n"
                                           "p2,,Not coded.,\n")
        for name in (self.write_records("a.jsonl", records), "a.csv"):
            pairs = [(one["prompt"], one["completion"]) for one in self.converted(name, r"--answer={label}\n[{grade}]")]
            self.assertEqual(pairs, [("A fall.", "hip\n[2]"), ("A burn.", "hand\n[]")], name)
        for answer, cause in (("{label} {side}", "'side', which is missing"), ("{label} {patient_id}", "an ID"),
                              ("label,grade", "'{first}; {second}'")):
            self.assertIn(cause, self.refusal("notes", "check", "a.csv", f"--answer={answer}"))
        (self.folder / "b.csv").write_text("patient_id,text,site,T (final)\np0,A fall.,hip,2\n")
        self.assertIn("cannot name the column 'T (final)'",
                      self.refusal("notes", "check", "b.csv", "--answer={site} {T (final)}"))

    def test_an_answer_that_is_a_message_is_read_as_its_words(self) -> None:
        question, answer = {"role": "user", "content": "Where to?"}, {"role": "assistant", "content": "Eye clinic."}
        shapes: list[Config] = [{"messages": [question], "chosen": answer},
                                {"messages": [question], "chosen": [answer]}, {"prompt": [question], "chosen": answer}]
        for at, shape in enumerate(shapes):
            (first, _) = self.converted(self.write_records(f"{at}.jsonl", [shape] * 2), "--answer=chosen")
            self.assertEqual(first["messages"], [question, answer], shape)
        (first, _) = self.converted(self.write_records("plain.jsonl", [{"prompt": "Where to?", "chosen": answer}] * 2),
                                    "--answer=chosen")
        self.assertEqual(first["completion"], "Eye clinic.")

    def test_the_console_tells_the_answer_from_the_text(self) -> None:
        (self.folder / "pairs.csv").write_text("patient_id,prompt,completion\np1,Where to?,Home.\np2,And now?,Ward.\n")
        found = self.console().ask("/api/notes/summary", {"path": "pairs.csv"})["fields"]
        self.assertEqual((found["text"], found["answer"]), ("prompt", "completion"))


if __name__ == "__main__":
    unittest.main()
