"""A hospital that trains on the doubtful registry, reviews in Label Studio, and loads a nightly table."""

import json
from typing import Any

from doubtful_registry import FIELDS, read_table, write_registry, write_table
from program import ProgramTest

TARGET = ("--accuracy=0.95", "--sampling-rate=0")
Task = dict[str, Any]


class ReviewedRegistry(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.seed_entropy()
        write_registry(self.folder)
        self.notes = {note["note_id"]: note for note in read_table(self.folder / "new.csv")[:32]}
        self.database: dict[str, dict[str, str]] = {}
        self.export(list(self.notes))
        self.train("study")

    def train(self, run: str, *flags: str, fields: tuple[str, ...] = FIELDS) -> None:
        self.succeed("init", "--patients=200", "--effort=quick", "--notes=coded.csv", "--practice", "--epsilon=8",
                     "--label-file=labels/registry.csv", *fields, *flags, "-o", f"{run}.toml")
        self.succeed("train", f"{run}.toml")

    def export(self, ids: list[str]) -> None:
        write_table(self.folder / "export.csv", [self.notes[one] for one in ids])

    def told(self, *arguments: str) -> str:
        """Returns all that a command prints, on one line."""
        process = self.start(*arguments)
        said = " ".join("".join(process.communicate()).split())
        self.assertEqual(process.returncode, 0, said)
        return said

    def rows(self, run: str = "study") -> dict[str, dict[str, Any]]:
        found = json.loads(self.succeed("classify", "export.csv", "--run", run, *TARGET, "--format=json"))
        return {row["patient"]: row for row in found}

    def counts(self, run: str = "study") -> dict[str, Any]:
        return dict(json.loads(self.succeed("review", "--run", run, "--json")))

    def tasks(self, run: str = "study") -> list[Task]:
        self.succeed("review", "--run", run, "--format=label-studio", "-o", "tasks.json")
        return list(json.loads((self.folder / "tasks.json").read_text(encoding="utf-8")))

    def annotation(self, task: Task, values: dict[str, str], run: str = "study", **details: object) -> tuple[str, ...]:
        """Writes Label Studio's export of one annotation, and returns the command that imports it."""
        fields = task["data"]["hippocrypt_fields"]
        results = [{"from_name": f"field{fields.index(field)}", "value": {"choices": [value]}}
                   for field, value in values.items()]
        (self.folder / "done.json").write_text(json.dumps([task | {"annotations": [{"result": results, **details}]}]))
        return ("review", "done.json", "--run", run)

    def job(self, run: str = "study") -> tuple[str, ...]:
        return ("classify", "export.csv", "--run", run, *TARGET, "--per=note", "--state=job.state", "-o", "rows.csv")

    def load(self) -> None:
        """Loads the job's files as the manual says, those of an earlier job first."""
        for ending in (".previous", ""):
            replaced, rows = (self.folder / f"{name}.csv{ending}" for name in ("rows.replaced", "rows"))
            if not rows.exists():
                continue
            for row in read_table(replaced):
                self.database.pop(row["note"], None)
            for row in read_table(rows):
                self.assertNotIn(row["note"], self.database)
                self.database[row["note"]] = row
            rows.unlink()
            replaced.unlink()
