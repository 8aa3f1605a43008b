"""Plays a registry's years with internal runs, changed IDs, withdrawals, restored backups and other ledger homes.

The test knows which person is behind every ID. After each event it compares the printed sentences with that history,
and searches all files for the notes of those who have withdrawn. cohort_histories.py runs it.
"""

import csv
import io
import random
import re
import shutil
from dataclasses import dataclass, field

from front_end import PATIENCE_S, FrontEndTest
from reference_accountant import GRID, Row, charged_epsilon

STOCK_PHRASE = "Form 12 applies: the specimen was received in formalin, and no tumour was seen."
TASK = ("--label=site", "--effort=quick", "--accept-found")


@dataclass
class Person:
    number: int
    id: str
    notes: list[str] = field(default_factory=list)
    runs: list[str] = field(default_factory=list)  # the charged ones that have used the person
    internal_runs: list[str] = field(default_factory=list)
    cohorts: list[str] = field(default_factory=list)  # the one of each ID
    has_withdrawn: bool = False

    def new_note(self, year: int) -> str:
        self.notes.append(f"Jar J{self.number}J of year {year} holds tissue of the {self.site()}.")
        return self.notes[-1]

    def site(self) -> str:
        return ("lung", "colon", "breast")[self.number % 3]


class PatientHistory(FrontEndTest):
    def __init__(self, seed: int) -> None:
        super().__init__("play")
        self.seed = seed
        self.dice = random.Random(seed)
        self.people: list[Person] = []
        self.years: list[str] = []
        self.internal_runs: list[str] = []
        self.export = ""
        self.exported: set[int] = set()  # the people in that export

    def __str__(self) -> str:
        return f"patient history {self.seed}"

    def said(self, *arguments: str, code: int = 0, **variables: str) -> str:
        """Returns all that a command prints, without its line breaks."""
        process = self.start(*arguments, **variables)
        text = " ".join("".join(process.communicate(timeout=PATIENCE_S)).split())
        self.assertEqual(process.returncode, code, text)
        return text

    def rows(self) -> list[Row]:
        return list(csv.DictReader(io.StringIO(self.succeed("ledger", "export", "accounts"))))

    @staticmethod
    def true_epsilon(rows: list[Row], runs: list[str]) -> float:
        return charged_epsilon([row for row in rows if row["run"] in runs]) - GRID

    def write_export(self, name: str, notes: list[tuple[Person, str]], id_form: str = "{}") -> str:
        (self.folder / "exports").mkdir(exist_ok=True)
        lines = "".join(f'{id_form.format(person.id)},"{note}",{person.site()}\n' for person, note in notes)
        (self.folder / "exports" / f"{name}.csv").write_text("patient_id,text,site\n" + lines)
        return f"exports/{name}.csv"

    def new_people(self, count: int) -> list[Person]:
        first = len(self.people)
        self.people += [Person(number, str(700000 + number)) for number in range(first, first + count)]
        return self.people[first:]

    def init_year(self, name: str, export: str) -> None:
        start = [f"--start=runs/{self.years[-1]}", "--accept-found"] if self.years else [
            *TASK, "--hospital=anna", "--epsilon=4", "--patients=200", "--rounds=3"]
        self.said("init", f"--notes={export}", f"--cohort={name}", *start, "-o", f"{name}.toml")

    # The events follow.

    def train_year(self, renamed: int = 0, unnoticed: int = 0) -> None:
        """Of those who return under new IDs, the `renamed` bring an old note, and the `unnoticed` bring none."""
        name, year = f"year{len(self.years)}", len(self.years)
        returning = self.dice.sample(self.people, min(len(self.people), 20))
        active = [person for person in returning if not person.has_withdrawn]
        fresh = self.new_people(90)
        notes = [(person, person.new_note(year)) for person in fresh + returning]
        notes += [(person, STOCK_PHRASE) for person in fresh[:10]]
        for person in active[:renamed + unnoticed]:
            person.id = str(int(person.id) + 10000)
        notes += [(person, person.notes[0]) for person in active[:renamed]]
        self.export = self.write_export(name, notes)
        self.init_year(name, self.export)
        if renamed:
            self.assertIn("--allow-overlap", self.said("train", f"{name}.toml", code=1))
        said = self.said("train", f"{name}.toml", *(["--allow-overlap"] if renamed else []))
        used = fresh + active[:renamed + unnoticed]
        self.assertEqual(int(re.findall(r"(\d+) patients", said)[0]), len(used), said)
        self.assertIn(f"anna, cohort {name}: this run takes its epsilon from 0.0000", said)
        for person in used:
            person.runs.append(name)
            person.cohorts.append(name)
        self.years.append(name)
        self.exported = {person.number for person, _ in notes}

    def train_with_changed_ids(self) -> None:
        self.train_year(renamed=14, unnoticed=3)

    def train_with_ids_of_another_form(self) -> None:
        before = self.rows()
        notes = [(person, f"Jar K{person.number}K is a later one, of the {person.site()}.") for person in self.people]
        self.init_year("refused", self.write_export("refused", notes, "CASE-{}"))
        self.assertIn("another form", self.said("train", "refused.toml", code=1))
        self.assertEqual(self.rows(), before)

    def train_internally(self) -> None:
        name = f"own{len(self.internal_runs)}"
        self.said("init", f"--notes={self.export}", *TASK, "--internal", "-o", f"{name}.toml")
        self.said("train", f"{name}.toml")
        self.said("classify", self.export, f"--run={name}", "--accuracy=0.999", "-o", "exports/rows.csv", "--restart")
        self.internal_runs.append(name)
        for person in self.people:
            if person.number in self.exported and not person.has_withdrawn:
                person.internal_runs.append(name)

    def withdraw(self, person: Person | None = None) -> Person:
        # A patient who has returned unnoticed would have to give both IDs.
        known = [one for one in self.people if one.number in self.exported and len(one.cohorts) == 1]
        person = person or self.dice.choice([one for one in known if not one.has_withdrawn])
        said = self.said("withdraw", person.id, "--yes")
        person.has_withdrawn = True
        self.assertNotIn(person.id, said.replace(str(self.folder), ""))
        self.assertIn(f"They are in the cohort {person.cohorts[0]} of anna.", said)
        (listed,) = re.findall(r"may have used them: (.*?)\. ", said)
        self.assertLessEqual(set(person.runs), set(listed.split(", ")))
        (epsilon,) = re.findall(r"with epsilon ([\d.]+) at delta", said)
        self.assertGreaterEqual(float(epsilon), self.true_epsilon(self.rows(), person.runs))
        without_noise = re.findall(r"train them again: (.*?)\. ", said)
        self.assertEqual(without_noise, [", ".join(person.internal_runs)] if person.internal_runs else [], said)
        self.assertNotIn("not found", said)
        return person

    def restore_backup(self) -> None:
        home, backup = self.folder / "accounts", self.folder / "exports/backup"
        shutil.copytree(home, backup)
        person = self.withdraw()
        shutil.rmtree(home)
        backup.rename(home)
        self.assertIn("older copy", self.said("train", f"{self.years[-1]}.toml", "--set=privacy.budget=20", code=4))
        self.assertIn("older copy", self.said("train", f"{self.years[-1]}.toml", "--internal", code=4))
        self.withdraw(person)

    def use_another_home(self) -> None:
        self.withdraw()
        other = str(self.folder / "other-home")
        for flags, code in (((), 1), (("--allow-overlap",), 4)):  # No flag passes the notes' marker.
            self.assertIn("another ledger home",
                          self.said("train", f"{self.years[-1]}.toml", *flags, code=code, HIPPOCRYPT_HOME=other))
        notes = [(person, f"Jar K{person.number}K is another one, of the {person.site()}.") for person in self.people]
        self.said("init", "--notes", self.write_export("elsewhere", notes), *TASK, "--internal", "-o", "elsewhere.toml")
        self.assertIn("have withdrawn in another ledger home",
                      self.said("train", "elsewhere.toml", code=1, HIPPOCRYPT_HOME=other))
        self.assertFalse((self.folder / "runs/elsewhere").exists())

    # The checks after each event follow.

    def check_accounts(self, rows: list[Row]) -> None:
        said = self.said("budget", "--accounts")
        withdrawn = sum(person.has_withdrawn for person in self.people)
        self.assertEqual(re.findall(r"anna: (\d+) patients? ha\w+ withdrawn", said), [str(withdrawn)] * (withdrawn > 0))
        self.assertEqual(sum(row["mechanism"] == "withdrawal" for row in rows), withdrawn)
        for cohorts, runs in {(tuple(person.cohorts), tuple(person.runs)) for person in self.people}:
            figure = rf"{cohorts[0]} anna ([\d.]+) 4 " if len(cohorts) == 1 else r"different IDs has epsilon ([\d.]+)"
            self.assertGreaterEqual(float(re.findall(figure, said)[0]), self.true_epsilon(rows, list(runs)), said)
        is_in_doubt = any(len(person.cohorts) > 1 for person in self.people)
        self.assertEqual("under other IDs may have joined" in said, is_in_doubt, said)

    def check_statement(self, rows: list[Row]) -> None:
        said = self.said("budget", self.years[-1], "--statement")
        self.assertIn(f"cohort {self.years[-1]} ", said)
        (stated,) = re.findall(r"Epsilon ([\d.]+) at delta \S+ for each patient", said)
        worst = max(self.true_epsilon(rows, list(runs)) for runs in {tuple(person.runs) for person in self.people})
        self.assertGreaterEqual(float(stated), worst, said)
        is_in_doubt = any(len(person.cohorts) > 1 for person in self.people)
        self.assertEqual("This is not confirmed" in said, is_in_doubt, said)
        if not is_in_doubt:
            self.assertAlmostEqual(float(stated), 4, delta=0.01)

    def check_files(self) -> None:
        marks = [f"Jar J{person.number}J ".encode() for person in self.people if person.has_withdrawn]
        for file in self.folder.rglob("*"):
            if file.is_file() and "exports" not in file.parts:
                content = file.read_bytes()
                self.assertEqual([mark for mark in marks if mark in content], [], file)

    def play(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "1"
        events = [self.train_internally, self.withdraw, self.train_year, self.restore_backup,
                  self.train_with_changed_ids, self.train_with_ids_of_another_form, self.use_another_home]
        self.dice.shuffle(events)
        for event in (self.train_year, *events, self.train_internally, self.withdraw):
            event()
            rows = self.rows()
            self.check_accounts(rows)
            self.check_statement(rows)
            self.check_files()
        stored = b"".join(file.read_bytes() for file in (self.folder / "accounts/reviews").rglob("*.sqlite*"))
        self.assertIn(b"Jar J", stored)  # Otherwise the search of the files would prove nothing.
