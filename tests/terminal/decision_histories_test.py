"""Mixes decisions, addenda, new models, deleted runs, nightly jobs and kills, and follows each case's newest decision.

HIPPOCRYPT_SEEDS=0-20 plays other histories.
"""

import os
import random
import shutil
import time
import unittest

from doubtful_registry import SITES, STAGES
from reviewed_registry import ReviewedRegistry, Task


class DecisionHistory(ReviewedRegistry):
    def __init__(self, seed: int) -> None:
        super().__init__("play")
        self.seed = seed
        self.dice = random.Random(seed)
        self.runs = ["study"]
        self.known_tasks: dict[str, Task] = {}
        self.newest: dict[tuple[str, str], str] = {}

    def __str__(self) -> str:
        return f"decision history {self.seed}"

    def run_despite_kill(self, *command: str) -> None:
        """The moment of a kill depends on the machine, and every moment must give the same end."""
        if self.dice.random() < 0.4:
            process = self.start(*command)
            time.sleep(self.dice.uniform(0, 0.12))
            process.kill()
            process.communicate()
        self.succeed(*command)

    def run_job(self, ids: list[str]) -> None:
        self.export(ids)
        self.run_despite_kill(*self.job(self.runs[-1]))
        self.load()
        for note in ids:
            for field in ("site", "p_stage"):
                if value := self.newest.get((self.notes[note]["patient_id"], field)):
                    self.assertEqual(self.database[note][field], value, (note, field))

    def run_partial_job(self) -> None:
        self.run_job(self.dice.sample(list(self.notes), self.dice.randint(1, len(self.notes))))

    def decide(self) -> None:
        """Decides or corrects a task, which may show an outdated text or come from a deleted run."""
        self.known_tasks |= {task["data"]["hippocrypt_case"]: task for task in self.tasks(self.runs[-1])}
        task = self.dice.choice(list(self.known_tasks.values()))
        field, values = self.dice.choice((("site", SITES), ("p_stage", STAGES)))
        value = self.newest[task["data"]["patient_id"], field] = self.dice.choice(list(values))
        self.run_despite_kill(*self.annotation(task, {field: value}, self.runs[-1]), "--replace")

    def add_text(self) -> None:
        note = self.dice.choice(list(self.notes.values()))
        if self.dice.random() < 0.5:
            note = note | {"note_id": f"added{len(self.notes)}"}
        self.notes[note["note_id"]] = note | {"text": f"{note['text']} Addendum {self.dice.randrange(1000)}."}

    def classify_cases(self) -> None:
        self.export(list(self.notes))
        rows = self.rows(self.runs[-1])
        self.assertEqual({key: rows[key[0]][key[1]] for key in self.newest}, self.newest)

    def replace_model(self) -> None:
        if self.dice.random() < 0.7:
            shutil.rmtree(self.folder / "runs" / self.runs[-1])
        self.runs.append(f"model{len(self.runs)}")
        self.train(self.runs[-1])
        self.run_partial_job()

    def play(self) -> None:
        self.notes = dict(list(self.notes.items())[:12])
        self.run_job(list(self.notes))
        steps = [*[self.decide] * 12, *[self.add_text] * 8, *[self.run_partial_job] * 8, *[self.classify_cases] * 2,
                 *[self.replace_model] * 2]
        for step in self.dice.sample(steps, len(steps)):
            step()
        self.run_job(list(self.notes))
        self.assertEqual(set(self.database), set(self.notes))


def load_tests(*_: object) -> unittest.TestSuite:
    first, _dash, last = os.environ.get("HIPPOCRYPT_SEEDS", "1").partition("-")
    return unittest.TestSuite(map(DecisionHistory, range(int(first), int(last or first) + 1)))


if __name__ == "__main__":
    unittest.main()
