"""Learns labels from their names and from selected words, without an encoder and with one."""

import csv
import json
import random
import runpy
import shutil
import unittest
from pathlib import Path
from typing import Any

from program import SOURCE, ProgramTest

SITES = {"C34": "Tumour of the BRONCHUS", "C50": "Lesion in the\nleft bréast", "C18": "Polyp of the ｃｏｌｏｎ"}  # noqa: RUF001
NAMES = """Field;Value;Name;Pattern
site;c34;Malignant neoplasm of bronchus (any lobe)
site;C50;Malignant neoplasm of breasts
site;C18;"Malignant neoplasm
of colon"
site;C99;Not among the labels
t;T4;;invades (the )?wall
"""
#: No name tells this field, so only selected words can.
HABITS = {"current": "Qorvath daily", "former": "Stopped zelmint"}
FILLERS = ("Slides were reviewed.", "The margin is 3.5 mm away.", "Block 7 holds 脂肪 tissue.", "No colon is seen!")
QUICK = ("init", "--effort", "quick", "--label", "site,t,habit", "--patients", "150")
SAMPLE = SOURCE / "tests/terminal/adapter_names"  # record 4 and head 2


def write_rows(path: Path, rows: list[dict[str, str]]) -> None:
    with path.open("w", newline="", encoding="utf-8") as file:
        table = csv.DictWriter(file, list(rows[0]))
        table.writeheader()
        table.writerows(rows)


def reports(patients: range) -> list[dict[str, str]]:
    """Gives each patient one case of two notes."""
    notes = []
    for patient in patients:
        draw = random.Random(patient)
        site, stage, habit = draw.choice(list(SITES)), draw.randint(1, 4), draw.choice(list(HABITS))
        stated = "It invades the wall." if stage == 4 else f"Staged as pT{stage}aN0."
        known = {"site": site, "t": f"T{stage}", "habit": habit, "split": "train" if patient % 5 else "heldout"}
        first = [f"{SITES[site]}.", stated, f"{HABITS[habit]}.", *draw.sample(FILLERS, 2)]
        notes += [{"patient_id": f"p{patient}", "note_id": f"n{patient}-{i}", "text": text, **known}
                  for i, text in enumerate(["Phoned to move the appointment.", " ".join(draw.sample(first, 5))])]
    return notes


class LabelNames(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.seed_entropy()
        self.notes = reports(range(150))
        write_rows(self.folder / "notes.csv", self.notes)
        (self.folder / "names.csv").write_text(NAMES, "utf-8-sig")

    def init(self, *answers: str | Path) -> str:
        return self.succeed(*QUICK, "--case", "patient", "--names", "names.csv", *answers)

    def rows(self, *model: str | Path) -> list[dict[str, Any]]:
        return list(json.loads(self.succeed("classify", "notes.csv", *model, "--format", "json")))

    def check_answers(self, rows: list[dict[str, Any]], fields: tuple[str, ...] = ("site", "t", "habit")) -> None:
        # A label is spelled as in the table of names, which has c34.
        self.assertEqual([[row[field].upper() for field in fields] for row in rows],
                         [[note[field].upper() for field in fields] for note in self.notes[::2]])

    def test_quick_needs_no_model_and_shows_its_evidence(self) -> None:
        self.init("--notes", "notes.csv", "--internal")
        self.assertIn('path = "none"', (self.folder / "study.toml").read_text())
        self.assertIn("the first 16 select words", self.succeed("plan", "study.toml", "--verbose"))
        self.succeed("train", "study.toml")
        rows = self.rows("--run", "study")
        self.check_answers(rows)
        self.assertRegex(self.succeed("eval", "classification", "--run", "study"), "names alone +own model")
        adapter = self.folder / "runs/study/adapter"
        twin = runpy.run_path(str(adapter / "labels.py"))["Classifier"]()
        for row, phone, note in zip(rows, self.notes[::2], self.notes[1::2], strict=True):
            for field, words in (("site", SITES[note["site"]]), ("habit", HABITS[note["habit"]]),
                                 ("t", "wall" if note["t"] == "T4" else note["t"])):
                self.assertIn(words, row[f"{field}_evidence"])
                self.assertEqual(row[f"{field}_evidence_note"], note["note_id"])
                self.assertEqual(note["text"][row[f"{field}_evidence_begin"]:row[f"{field}_evidence_end"]],
                                 row[f"{field}_evidence"])
            for label, probability in twin.classify(phone["text"], note["text"]).items():
                self.assertAlmostEqual(probability, row[f"p_{label}"], 5)
        for file in adapter.iterdir():
            self.assertNotIn(b"qorvath", file.read_bytes().lower(), file.name)
        self.assertIsNone(self.rows("--run", "study", "--per", "note")[0]["t_evidence_begin"])
        self.assertIn("labels.py", self.refusal("merge", "--adapter", adapter, "-o", "merged"))
        wrapped = "THERE IS NO EVIDENCE OF\nSTAGE T3 AT THIS TIME."
        write_rows(self.folder / "notes.csv", [{"patient_id": "p", "text": f"Slides were reviewed. {wrapped}"}])
        self.assertEqual(self.rows("--run", "study")[0]["t_evidence"], wrapped)
        write_rows(self.folder / "notes.csv", [{"patient_id": "p", "text": "Reviewed. It is susp. T3 so far."}])
        self.assertEqual(self.rows("--run", "study")[0]["t_evidence"], "It is susp. T3 so far.")

    def test_several_labels_have_the_odds_of_the_notes_unless_the_record_is_older(self) -> None:
        # The notes say nothing, so the right probability of a label is its share: 0.4 and 0.1.
        write_rows(self.folder / "notes.csv", [
            {"patient_id": f"p{at}", "text": "Seen today.", "split": "train" if at < 100 else "heldout",
             "label": ";".join(["always", *["often"] * (at % 10 < 4), *["seldom"] * (at % 10 == 9)])}
            for at in range(120)])
        self.succeed("init", "--effort=quick", "--notes=notes.csv", "--multi-label", "--internal")
        self.succeed("train", "study.toml")
        adapter = self.folder / "runs/study/adapter"
        record = json.loads((adapter / "adapter_record.json").read_text())
        for expected in (0.4, 2 / 3):
            row = self.rows("--adapter", adapter)[0]
            self.assertAlmostEqual(row["p_often"], expected, delta=0.08)
            twin = runpy.run_path(str(adapter / "labels.py"))["Classifier"]().classify("Seen today.")
            self.assertEqual((sorted(twin), row["label"]), (["always", "often"],) * 2)
            self.assertAlmostEqual(twin["often"], row["p_often"], 5)
            record["task"].pop("corrects_odds", None)
            (adapter / "adapter_record.json").write_text(json.dumps(record))

    def test_a_hospital_without_heldout_notes_trains(self) -> None:
        write_rows(self.folder / "notes.csv", [note | {"split": "train"} for note in self.notes])
        self.init("--notes", "notes.csv", "--internal")
        self.assertIn("no usable note is held out", self.start("train", "study.toml").communicate()[1])
        self.check_answers(self.rows("--run", "study"))

    def test_the_script_reads_patterns_as_the_program_does(self) -> None:
        patterns = ["(?-i)ADV", r"\bgröße\b", r"[à-ü]\d{2}", r"(?i)x\w+(?-i:Y)"]
        draw = random.Random(1)
        atoms = ["a", "é", "ß", "1", r"\d", r"\w", r"\s", r"\W", "[a-é]", "[^b]", "(b|Ä)", "."]
        patterns += [draw.choice(["", r"\b", "(?-i)"]) + "q" + "".join(
            atom + draw.choice(["", "", "+", "?", "{2}"]) for atom in draw.sample(atoms, 3)) + "z" for _ in range(12)]
        adapter = Path(shutil.copytree(SAMPLE, self.folder / "adapter"))
        record = json.loads((adapter / "adapter_record.json").read_text())
        first = record["task"]["labels"][0]
        record["task"]["names"] += [f"{first}: /{pattern}/" for pattern in patterns]
        (adapter / "adapter_record.json").write_text(json.dumps(record))
        texts = ["ADV", "adv", "GRÖßE", "größeé", "größer", "É12", "E12", "XaY", "Xay", "xéY"]
        texts += [draw.choice(["q", "Q", "éq", "aq"]) + "".join(draw.choices("aAbéÉäß1٣ -", k=3)) + "z"
                  for _ in range(200)]
        write_rows(self.folder / "notes.csv", [{"patient_id": f"p{i}", "text": text} for i, text in enumerate(texts)])
        twin = runpy.run_path(str(SOURCE / "python/adapter/labels.py"))["Classifier"](adapter)
        rows = self.rows("--adapter", adapter)
        self.assertNotEqual(rows[0][f"p_{first}"], rows[1][f"p_{first}"])
        for row, text in zip(rows, texts, strict=True):
            for label, probability in twin.classify(text).items():
                self.assertAlmostEqual(probability, row[f"p_{label}"], 5, text)

    def test_a_run_resumes_within_the_selection(self) -> None:
        self.init("--notes", "notes.csv", "--internal", "--rounds", "32", "--set", "training.checkpoint_every=7",
                  "--set", "training.checkpoints_kept=9")
        self.succeed("train", "study.toml")
        run = self.folder / "runs/study"
        weights = (run / "adapter/adapter_model.safetensors").read_bytes()
        shutil.rmtree(run / "adapter")
        for later in sorted(run.glob("checkpoints/*.ckpt"))[1:]:
            later.unlink()
        self.succeed("train", "--resume", "study")
        self.assertEqual((run / "adapter/adapter_model.safetensors").read_bytes(), weights)

    def test_hospitals_select_words_with_own_and_shared_noise(self) -> None:
        for i in range(3):
            write_rows(self.folder / f"h{i}.csv", reports(range(1000 * i, 1000 * i + 150)))
        for noise in ("own", "shared"):
            self.init("--notes", "h0.csv", "h1.csv", "h2.csv", "--practice", "--epsilon", "30", "--rounds", "32",
                      "--set", f"privacy.noise={noise}", "--set", "task.selected_words=true", "-o", f"{noise}.toml")
            self.succeed("simulate", f"{noise}.toml")
            self.check_answers(self.rows("--run", noise))
        self.assertNotIn("FAIL", self.succeed("audit", "shared", "--quick", "--hospital", "h0"))
        self.succeed("train", "--internal", "shared", "--hospital", "h1")
        self.check_answers(self.rows("--run", "shared-h1-own"))

    def test_the_mean_of_an_encoder_comes_through_a_blind_server(self) -> None:
        self.init("--notes", "notes.csv", "--practice", "--epsilon", "30", "--model", SOURCE / "data/encoder",
                  "--backend", "encrypted", "--accept-found", "--rounds", "14", "--set", "head.rounds=13",
                  "--set", "head.layer=1", "--set", "privacy.sampling_rate=0.1")
        self.succeed("train", "study.toml")
        self.check_answers(self.rows("--run", "study"), ("t",))

    def test_a_terminology_names_thousands_of_codes(self) -> None:
        def name(code: int) -> str:
            return "".join(chr(ord("a") + int(digit)) for digit in f"{code:04}") + "itis"

        codes = [f"{chr(ord('A') + i // 100)}{i % 100:02}" for i in range(1200)]
        write_rows(self.folder / "terms.csv", [{"code": f"{code}.1", "term": f"Acute {name(i)}"}
                                               for i, code in enumerate(codes)])
        write_rows(self.folder / "notes.csv", [
            {"patient_id": str(p), "text": f"She has acute {name(p)}. Also acute {name(p + 500)}.",
             "label": f"{codes[p]}; {codes[p + 500]}", "split": "train" if p < 80 else "heldout"} for p in range(100)])
        self.succeed("init", "--effort", "quick", "--notes", "notes.csv", "--labels", ",".join(codes), "--multi-label",
                     "--codes", "terms.csv", "--internal")
        self.succeed("train", "study.toml")
        # No training patient has these two codes.
        self.assertEqual(self.rows("--run", "study")[-1]["label"], ["A99", "F99"])

    def test_unusable_names_are_refused_with_the_cause(self) -> None:
        for table, cause in (("value,name\nX9,other\n", "names none of the labels"),
                             ("value,pattern\nT1,(?<=p)T1\n", "no lookaround"),
                             ("value,pattern\nT1,x*\n", "matches every text"),
                             ("value,name\nC18,colon, left\n", "names.csv:2: the row has more cells"),
                             ("a,b\n1,2\n", "'value' and 'name'")):
            (self.folder / "names.csv").write_text(table)
            self.assertIn(cause, self.refusal(*QUICK, "--notes", "notes.csv", "--internal", "--names", "names.csv"))

    def test_a_stored_adapter_gives_its_rows(self) -> None:
        self.check_answers(self.rows("--adapter", SAMPLE))


if __name__ == "__main__":
    unittest.main()
