"""The content of written answers in a rehearsal, a comparison and a private evaluation."""

import json
import re
import shutil
import tomllib
import unittest

from program import MODEL, ProgramTest

SIGNS = ("dry cough", "itchy rash", "high fever")


class Content(ProgramTest):
    def write_notes(self, name: str, patients: int, header: str = "complaint,advice") -> None:
        rows = (f"{name}{at},The {name} patient of bed {at} has severe {SIGNS[at % 3]},Treat severe {SIGNS[at % 3]}.\n"
                for at in range(patients))
        (self.folder / f"{name}.csv").write_text(f"patient_id,{header}\n" + "".join(rows))

    def init(self, *flags: str, patients: int = 30) -> str:
        return self.succeed("init", "--model", MODEL, "--text=complaint", "--answer=advice", "--epsilon=8",
                            f"--patients={patients}", "--rounds=1", "--backend=plain-int8",
                            "--set=task.max_answer_tokens=4", *flags)

    def test_a_rehearsal_has_the_real_noise_and_charges_no_account(self) -> None:
        for name in ("a", "b", "c"):
            self.write_notes(name, 20)
        self.write_notes("invented", 150, "question,reply")
        self.init("--notes", "a.csv", "b.csv", "c.csv", "--hospital", "a", "b", "c")
        for name in ("a", "b", "c"):
            (self.folder / f"{name}.csv").unlink()
        result = json.loads(self.succeed("rehearse", "study.toml", "--notes=invented.csv", "--text=question",
                                         "--answer=reply", "--json"))
        self.assertIn("content score", result["verdict"]["sentence"])
        self.assertEqual(list((self.folder / "accounts").rglob("*.csv")), [])
        self.assertEqual(list(self.folder.glob("*.account")), [])
        real, rehearsed = (tomllib.loads((self.folder / f"{name}.toml").read_text())
                           for name in ("study", "study-rehearsal"))
        self.assertEqual(rehearsed["privacy"], real["privacy"] | {"ledger": "run"})
        self.assertEqual((rehearsed["group"][0]["count"], rehearsed["group"][0]["patients"]), (3, 30))

    def test_a_rehearsal_refuses_real_notes_and_overwrites_only_its_own_file(self) -> None:
        self.write_notes("real", 20)
        self.write_notes("few", 15)
        self.init("--notes=real.csv", "--hospital=a")
        self.assertIn("the real run uses", self.refusal("rehearse", "study.toml", "--notes=./real.csv"))
        self.succeed("train", "study.toml", "--first-use")
        shutil.copy(self.folder / "real.csv", self.folder / "copy.csv")
        self.assertIn("a privacy account knows", self.refusal("rehearse", "study.toml", "--notes=copy.csv"))
        for _ in range(2):
            process = self.start("rehearse", "study.toml", "--notes=few.csv")
            self.assertIn("give more notes", process.communicate()[1])
            self.assertEqual(process.returncode, 0)
        (self.folder / "site.toml").write_text('[site]\nrole = "hospital"\n')
        self.assertIn("federation.toml", self.refusal("rehearse", "site.toml", "--notes=few.csv"))
        (self.folder / "study-rehearsal.toml").write_text("# Mine.\n")
        self.assertIn("rename it", self.refusal("rehearse", "study.toml", "--notes=few.csv"))
        self.succeed("init", "--model", MODEL, "--notes=real.csv", "--text=complaint", "--answer=advice", "--internal",
                     "--backend=plain-int8", "--output=own.toml")
        self.assertIn("needs no rehearsal", self.refusal("rehearse", "own.toml", "--notes=few.csv"))

    def test_the_forecast_promises_only_the_form(self) -> None:
        self.write_notes("real", 20)
        self.init("--notes=real.csv", "--hospital=a")
        plan = self.succeed("plan", "study.toml", "--no-calibration", "--set=privacy.patients=5000",
                            "--set=run.rounds=24")
        self.assertRegex(" ".join(plan.split()), "learn the form of its answers.* `hippocrypt rehearse`")

    def test_more_patients_get_more_rounds(self) -> None:
        self.write_notes("invented", 20)
        self.init("--notes=invented.csv", "--practice")
        study = self.folder / "study.toml"
        study.write_text(re.sub(r"(?m)^rounds = .*\n", "", study.read_text()))
        for patients, setting, rounds in ((700, "effort=standard", "24"), (6000, "effort=standard", "48"),
                                          (90000, "effort=standard", "96"), (6000, "effort=thorough", "90"),
                                          (6000, "effort=quick", "16")):
            plan = json.loads(self.succeed("plan", "study.toml", "--no-calibration", "--json",
                                           "--set=head.output_tokens=0", f"--set=privacy.patients={patients}",
                                           f"--set=training.{setting}"))
            derived = {row["key"]: row["value"] for row in plan["derived"]}
            self.assertEqual(derived["run.rounds"], rounds, (patients, setting))

    def test_a_comparison_has_the_content_score(self) -> None:
        self.write_notes("invented", 30)
        self.init("--notes=invented.csv", "--practice")
        compare = ("compare", "study.toml", "--epsilon=8,16", "--seeds=2")
        self.assertRegex(self.succeed(*compare), "(?s)exact matches in %.*ROUGE-L in %.*content score in %")
        notes = self.folder / "invented.csv"
        notes.write_text(notes.read_text().replace(".\n", "\n"))  # Without a full stop, an answer is a value.
        shown = self.succeed("compare", "study.toml", "--epsilon=8,16", "--seeds=1")
        self.assertRegex(shown, "(?s)F1 of items in %.*exact matches in %")
        self.assertNotIn("ROUGE", shown)
        self.assertIn(",rouge,", (self.folder / "comparisons/study/runs.csv").read_text())

    def test_a_private_evaluation_counts_the_copied_phrases(self) -> None:
        self.write_notes("invented", 200)
        self.init("--notes=invented.csv", "--practice", "--set=evaluation.epsilon=200", "--set=privacy.budget=1000",
                  patients=200)
        self.seed_entropy()
        self.succeed("train", "study.toml")
        result = json.loads((self.folder / "runs/study/adapter/evaluation.json").read_text())
        right, wrong, copied, missed = result["evaluations"][0]["counts"]
        # The toy model copies nothing, and two of three references have copied two phrases.
        self.assertAlmostEqual(copied, 0, delta=0.6)
        self.assertAlmostEqual(missed / (right + wrong), 5 / 3 / 8, delta=0.06)
        self.assertIn("F1 of copied phrases went from", result["sentence"])
        self.assertIn("count in ROUGE-L by the F1 of their whole items", result["sentence"])


if __name__ == "__main__":
    unittest.main()
