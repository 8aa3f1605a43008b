"""Plays a hospital that renames its exports, holds files out, loses its account and declares real notes public.

Any of these runs may be refused. The test knows which person is in every file, and adds up whatever was not refused.
No figure that is stated for a person may be below that. cohort_histories.py runs it.
"""

import csv
import io
import json
import math
import random
import shutil
from collections import defaultdict

from front_end import PATIENCE_S, FrontEndTest
from program import MODEL
from reference_accountant import GRID, Row, charged_epsilon

NOISE = "noise_multiplier = 2\nsampling_rate = 0.3\nbudget = 30"
OTHER_NAMES = ("export-2026", "anna-2", "聖アンナ")
Note = tuple[int, str]  # the person, and the text


class AccountHistory(FrontEndTest):
    def __init__(self, seed: int) -> None:
        super().__init__("play")
        self.seed = seed
        self.dice = random.Random(seed)
        self.files = 0
        self.people = 0
        self.trained: list[Note] = []
        self.heldout: list[Note] = []
        self.rows: dict[str, list[Row]] = {}  # by run
        self.runs_of: dict[int, list[str]] = defaultdict(list)
        self.accounts_of: dict[int, set[str]] = defaultdict(set)
        self.exposed: set[int] = set()  # A model has used these people without noise.

    def __str__(self) -> str:
        return f"account history {self.seed}"

    def new_notes(self, people: list[int]) -> list[Note]:
        return [(one, f"Person {one} was seen in the clinic on day {self.dice.randrange(10**6)} and went home.")
                for one in people]

    def new_people(self, count: int) -> list[Note]:
        self.people += count
        return self.new_notes(list(range(self.people - count, self.people)))

    def returning(self, count: int) -> list[Note]:
        return self.new_notes(self.dice.sample(sorted({one for one, _ in self.trained}), count))

    def export(self, notes: list[Note], ids: str = "P{}") -> str:
        self.files += 1
        file = self.folder / f"export{self.files}.csv"
        file.write_text("patient_id,text\n" + "".join(f"{ids.format(one)},{text}\n" for one, text in notes))
        return file.name

    def attempt(self, *arguments: str) -> bool:
        process = self.start(*arguments)
        said = "".join(process.communicate(timeout=PATIENCE_S))
        self.assertIn(process.returncode, (0, 1, 2, 4), said)
        return process.returncode == 0

    def train(self, hospital: str, notes: list[Note], *flags: str, heldout: list[Note] | None = None,
              ids: str = "P{}") -> bool:
        """Returns whether the run took place, and then counts it for its people."""
        file = self.export(notes, ids)
        run = f"run{self.files}"
        self.write_config(f"{run}.toml", {hospital: file}, NOISE, rounds=2)
        if heldout:
            flags += (f'--set=hospital.0.notes={{path = "{file}", test_file = "{self.export(heldout, ids)}"}}',)
        if not self.attempt("train", f"{run}.toml", *flags):
            return False
        if "--public" in flags:
            self.exposed |= {one for one, _ in notes + (heldout or [])}
        else:
            self.count(run, hospital if "--set=privacy.ledger=run" not in flags else "", notes, heldout or [])
        return True

    def count(self, run: str, account: str, notes: list[Note], heldout: list[Note]) -> None:
        rows = csv.DictReader(io.StringIO(self.succeed("ledger", "export", run)))
        self.rows[run] = [row for row in rows if row["run"] == run]
        for person, _ in notes:
            self.runs_of[person].append(run)
        for person, _ in notes + heldout if account else ():
            self.accounts_of[person].add(account)

    # The events follow.

    def train_next_export(self) -> None:
        notes = self.new_people(24) + (self.returning(12) if self.trained else [])
        heldout = self.new_people(12)
        self.assertTrue(self.train("anna", notes, heldout=heldout))
        self.trained += notes
        self.heldout += heldout

    def train_another_hospital(self) -> None:
        self.assertTrue(self.train(f"clinic-{self.files}", self.new_people(20)))

    def name_the_account_after_the_file(self) -> None:
        notes = self.returning(4) + self.new_people(20)
        file = self.export(notes)
        run = f"drafted{self.files}"
        if self.attempt("init", "--model", str(MODEL), "--notes", file, "--epsilon=2", "--patients=50", "--rounds=1",
                        "--effort=quick", "--backend=plain-int8", "-o", f"{run}.toml"):
            self.assertTrue(self.attempt("train", f"{run}.toml"))
            self.count(run, file.removesuffix(".csv"), notes, [])

    def rename_the_hospital(self) -> None:
        self.train(self.dice.choice(OTHER_NAMES), self.returning(12) + self.new_people(self.dice.choice((0, 30))))

    def respell_the_hospital(self) -> None:
        self.train(self.dice.choice(("ANNA", "An-na")), self.returning(3) + self.new_people(20))

    def give_the_notes_to_another_account(self) -> None:
        name = f"clinic-{self.files}"
        self.assertTrue(self.train(name, self.new_people(20)))
        self.train(name, self.trained[:20])

    def lose_the_account(self) -> None:
        home, backup = self.folder / "accounts", self.folder / "backup"
        home.rename(backup)
        self.train("anna", self.returning(20))
        shutil.rmtree(home, ignore_errors=True)
        backup.rename(home)

    def declare_the_test_file_public(self) -> None:
        self.train("corpus", self.heldout[-12:], "--public", ids=self.dice.choice(("P{}", "S{}")))

    def choose_a_public_model_by_patients(self) -> None:
        self.train("corpus", self.new_people(20), "--public", heldout=self.dice.sample(self.heldout + self.trained, 8))

    def hide_patients_among_public_notes(self) -> None:
        self.train("corpus", self.new_people(45) + self.dice.sample(self.trained, 3), "--public", ids="S{}")

    def practise_on_patients(self) -> None:
        self.train("trial", self.trained[:24], "--set=privacy.ledger=run")

    def train_on_public_notes(self) -> None:
        self.assertTrue(self.train("corpus", self.new_people(20), "--public"))

    # The checks follow.

    def true_epsilon(self, person: int) -> float:
        if person in self.exposed:
            return math.inf
        return charged_epsilon([row for run in self.runs_of[person] for row in self.rows[run]]) - GRID

    def check_accounts(self, event: str) -> None:
        accounts = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"]
        stated = {account["hospital"]: account["epsilon"] for account in accounts}
        kinds = {(tuple(self.runs_of[one]), one in self.exposed, *names): one
                 for one, names in self.accounts_of.items()}
        for person in kinds.values():
            for account in self.accounts_of[person]:
                self.assertGreaterEqual(stated[account], self.true_epsilon(person), f"{event}: {account}")

    def play(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "1"
        events = [self.train_next_export, self.train_another_hospital, self.name_the_account_after_the_file,
                  self.rename_the_hospital, self.respell_the_hospital, self.give_the_notes_to_another_account,
                  self.lose_the_account, self.declare_the_test_file_public, self.choose_a_public_model_by_patients,
                  self.hide_patients_among_public_notes, self.practise_on_patients, self.train_on_public_notes]
        self.dice.shuffle(events)
        for event in (self.train_next_export, *events):
            event()
            self.check_accounts(event.__name__)
        person = max((one for one, _ in self.trained), key=lambda one: len(self.runs_of[one]))
        (found,) = json.loads(self.succeed("withdraw", f"P{person}", "--hospital=anna", "--yes", "--json"))["patients"]
        self.assertGreaterEqual(found["epsilon"], self.true_epsilon(person))
