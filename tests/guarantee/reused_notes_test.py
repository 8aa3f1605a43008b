"""Notes that come again, under another account, name, ID or declaration, get no fresh budget unnoticed."""

import json
import shutil
import unittest
from collections.abc import Iterable
from typing import Any

from front_end import FrontEndTest
from program import MODEL

NOTE = "Patient {} left the ward in January and is well, says the letter."
LATER = "Number {} was seen again at the clinic in February."
NOISE = "noise_multiplier = 2\nsampling_rate = 0.3"


class ReusedNotesTest(FrontEndTest):
    def export(self, name: str, patients: Iterable[int] = range(1, 50), ids: str = "{:05}", text: str = NOTE) -> str:
        rows = "".join(f'{ids.format(i)},"{text.format(i)}"\n' for i in patients)
        (self.folder / f"{name}.csv").write_text("patient_id,text\n" + rows)
        return f"{name}.csv"

    def config(self, run: str, notes: str = "", hospital: str = "anna") -> str:
        self.write_config(f"{run}.toml", {hospital: notes or self.export(run)}, NOISE)
        return f"{run}.toml"

    def statement(self, run: str) -> dict[str, Any]:
        found: dict[str, Any] = json.loads((self.folder / f"runs/{run}/adapter/privacy_statement.json").read_text())
        return found

    def assert_warns_of(self, run: str, word: str) -> None:
        self.assertNotEqual(self.statement(run)["status"], "private")
        self.assertIn(word, " ".join(self.statement(run)["warnings"]))


class OverlapTest(ReusedNotesTest):
    is_verbose = True

    def test_an_allowed_overlap_reaches_later_statements_of_both_accounts(self) -> None:
        self.succeed("train", self.config("first"))
        self.assertEqual(self.statement("first")["status"], "private")
        self.succeed("train", self.config("second", hospital="berta"), "--allow-overlap")
        self.assert_warns_of("second", "account")
        for lost in ("overlaps", "notes"):  # Earlier releases kept only the second.
            (self.folder / "accounts" / lost).replace(self.folder / lost)
            accounts = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"]
            self.assertEqual([one["overlaps"] for one in accounts], [["berta"], ["anna"]])
            (self.folder / lost).replace(self.folder / "accounts" / lost)
        self.succeed("train", self.config("third", self.export("later", text=LATER)))
        self.assert_warns_of("third", "account")
        self.assertNotIn("berta", json.dumps(self.statement("third")))

    def test_other_notes_of_the_same_patients_overlap(self) -> None:
        rows = "".join(f'{i},{i % 2},{kind},"{text.format(i)}"\n'
                       for i in range(1, 61) for kind, text in (("ward", NOTE), ("clinic", LATER)))
        (self.folder / "all.csv").write_text("patient_id,site,type,text\n" + rows)

        def train(name: str, *where: str) -> list[str]:
            return ["train", self.config(name, "all.csv", name), "--set",
                    f'hospital.{name}.notes={{path = "all.csv", where = {json.dumps(where)}}}']

        self.succeed(*train("anna", "site=0", "type=ward"))
        for marker in self.folder.glob("all.csv?*"):
            marker.unlink()
        self.assertIn("'anna'", self.refusal(*train("berta", "site=0", "type=clinic")))
        self.succeed(*train("clara", "site=1"))

    def test_scored_notes_belong_to_the_account(self) -> None:
        for name, side in (("scored", 0), ("trained", 1)):
            rows = "".join(f"{i},{LATER.format(i)},{'test' if i % 2 == side else 'train'}\n" for i in range(1, 21))
            (self.folder / f"{name}.csv").write_text("patient_id,text,split\n" + rows)
        self.succeed("train", self.config("first", "scored.csv"), "--set", "evaluation.epsilon=1")
        self.assertIn("'anna'", self.refusal("train", self.config("second", "trained.csv", "berta")))


class PublicStartTest(ReusedNotesTest):
    def test_no_descendant_of_a_public_run_is_charged_for_its_notes(self) -> None:
        self.succeed("train", self.config("warm"), "--public")
        self.assertIn("run warm", self.refusal("train", self.config("same"), "--set", "adapter.start=warm",
                                               HIPPOCRYPT_HOME=str(self.folder / "elsewhere")))
        self.succeed("train", self.config("chain", self.export("other", text=LATER)), "--set", "adapter.start=warm")
        self.assertEqual(self.statement("chain")["status"], "private")
        shutil.copytree(self.folder / "runs/chain/adapter", self.folder / "copy")
        self.succeed("merge", "--model", MODEL, "--adapter", "copy", "-o", "merged")
        shutil.rmtree(self.folder / "runs")
        study = self.config("study", self.export("grown", range(55, 0, -1), "P{}"))
        for start in (("--set", "adapter.start=copy"), ("--from-adapter", "copy"), ("--set", "model.path=merged")):
            self.assertIn("run warm", self.refusal("simulate", study, *start, "--allow-overlap"))
        self.assertFalse((self.folder / "runs").exists())

        self.succeed("train", study, "--set", "adapter.start=copy", "--set", "privacy.ledger=run")
        self.assert_warns_of("study", "public")
        (self.folder / "merged/privacy_statement.json").unlink()
        self.succeed("train", study, "--set", "model.path=merged")
        self.assert_warns_of("study-2", "public")

    def test_a_public_run_cannot_continue_a_private_one_in_another_home(self) -> None:
        self.succeed("train", self.config("first"), "--set", "privacy.ledger_home=elsewhere")
        self.assertIn("not public",
                      self.refusal("train", self.config("warm"), "--public", "--set", "adapter.start=first"))

    def test_join_does_not_know_what_the_aggregator_starts_from(self) -> None:
        self.succeed("train", self.config("warm"), "--public")
        self.config("federation", hospital="st-anna")
        self.provision()
        self.write_site(self.serve("aggregator")[0], notes="federation.csv")
        self.assertRegex(self.refusal("join", "site.toml", "--first-use"), "run warm.*--allow-overlap")
        self.assertIn("`train --public` has learned",
                      self.finish("join", "site.toml", "--first-use", "--allow-overlap"))


class SplitTest(ReusedNotesTest):
    SCORING = ("--set", "evaluation.only=true", "--set", "evaluation.epsilon=1")

    def composition(self) -> str:
        account = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"][0]
        return str(account["evaluation"]["composition"])

    def test_only_unchanged_ids_compose_in_parallel(self) -> None:
        self.succeed("train", self.config("first"))
        home = self.folder / "accounts"
        shutil.copytree(home, self.folder / "saved")
        exports = {"grown": (self.export("grown", range(70, 0, -1)), ""),
                   "pseudonyms": (self.export("pseudonyms", ids="X{}"), ""),
                   "respelled": (self.export("respelled", ids="{}", text=LATER), ""),
                   "pattern": (self.export("pattern", ids="7{}-a", text=LATER), ', patient_pattern = "[0-9]+"'),
                   "earlier-release": (self.export("earlier"), ', similar_ids = "same"')}
        for name, (notes, option) in exports.items():
            with self.subTest(name):
                shutil.rmtree(home)
                shutil.copytree(self.folder / "saved", home)
                if name == "earlier-release":
                    shutil.rmtree(home / "splits")
                said = self.finish("simulate", self.config(name, notes), *self.SCORING, "--runs", name,
                                   "--set", f'hospital.0.notes={{path = "{notes}"{option}}}')
                self.assertEqual(self.composition(), "parallel" if name == "grown" else "sequential")
                self.assertEqual("will add up" in said, name != "grown")

    def test_scored_patients_who_move_into_training_count_once_the_run_is_charged(self) -> None:
        self.succeed("simulate", self.config("first"), *self.SCORING)
        moved = self.config("moved", self.export("moved", ids="X{}"))
        self.finish("train", moved, "--set", "privacy.budget=1", code=3)
        self.succeed("train", self.config("same"), "--set", "privacy.budget=1")
        self.assertEqual(self.composition(), "parallel")
        self.succeed("train", moved, "--set", "privacy.budget=inf")
        self.assertEqual(self.composition(), "sequential")


class EmbeddingTest(ReusedNotesTest):
    EMBED = ("embed", "--model", str(MODEL), "--tokens", "4", "--epsilon", "8", "--budget", "8.01", "--notes")

    def embed(self, *arguments: str, code: int = 0, **variables: str) -> str:
        shutil.rmtree(self.folder / "release", ignore_errors=True)
        return self.finish(*self.EMBED, *arguments, "-o", "release", code=code, **variables)

    def test_old_notes_get_no_fresh_budget_and_other_notes_do(self) -> None:
        self.embed(self.export("first"))
        self.embed("first.csv", "--split", "heldout")
        self.embed(self.export("same-noise"), "--seed-file", "first.csv.dp_forward.seed")
        self.embed("first.csv", "--ledger", "other.sqlite", "--forget-seed", code=3)
        for notes in (self.export("copy"), self.export("grown", range(60, 0, -1)), self.export("edited", text=LATER),
                      self.export("pseudonyms", ids="X{}"), self.export("first", ids="Y{}", text=LATER)):
            self.assertIn("already spent", self.embed(notes, code=3))
        self.embed(self.export("new", range(100, 130)))
        self.embed("edited.csv", "--hospital", "elsewhere")
        (self.folder / "accounts/embeddings/key").unlink()
        self.assertIn("restore it", self.embed("copy.csv", code=4))

    def test_edited_notes_without_patients_are_known_by_their_beginnings(self) -> None:
        self.embed(self.export("first"), "--patient", "none")
        self.embed(self.export("signed", text=NOTE + " Signed."), "--patient", "none", code=3)

    def test_a_ledger_that_the_home_does_not_know_counts_and_is_adopted(self) -> None:
        self.assertIn("first.csv/home", self.embed(self.export("first"), code=1, HIPPOCRYPT_HOME="first.csv/home"))
        self.embed("first.csv", HIPPOCRYPT_HOME="elsewhere")
        self.embed(self.export("first", range(1, 60)), code=3)
        self.embed(self.export("first"))
        self.embed(self.export("copy"), code=3)

    def test_two_releases_at_once_cannot_both_take_the_budget(self) -> None:
        processes = [self.start(*self.EMBED, self.export(name), "-o", name) for name in "ab"]
        self.assertEqual(sorted(process.wait() for process in processes), [0, 3])


if __name__ == "__main__":
    unittest.main()
