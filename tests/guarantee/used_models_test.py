"""What origin_histories.py does not play: unknown models, changed weights, accounts, consent and permissions."""

import base64
import json
import shutil
import unittest
import zlib
from typing import Any

from front_end import PATIENCE_S, FrontEndTest
from program import MODEL, SOURCE

NOISE = "noise_multiplier = 4\nsampling_rate = 1\n"
NO_NOISE = "noise_multiplier = 0\nsampling_rate = 1\n"


class UsedModelsTest(FrontEndTest):
    is_verbose = True

    def train(self, run: str, notes: str, privacy: str = NOISE, *flags: str) -> str:
        self.write_config(f"{run}.toml", {run: notes}, privacy)
        return self.finish("train", f"{run}.toml", *flags)

    def statement(self, run: str) -> dict[str, Any]:
        return dict(json.loads((self.folder / f"runs/{run}/adapter/privacy_statement.json").read_text()))

    def write_tasks(self, file: str, data: dict[str, str], **annotation: object) -> None:
        tasks = [{"data": {"patient_id": f"{file}{i}", "text": f"Fever on day {i} in {file}.", **data},
                  "annotations": [{"result": [], **annotation}]} for i in range(20)]
        (self.folder / file).write_text(json.dumps(tasks))

    def test_predictions_of_an_unknown_model_are_a_named_assumption(self) -> None:
        self.write_tasks("a.json", {}, parent_prediction=1, lead_time=2)
        tasks = json.loads((self.folder / "a.json").read_text())
        tasks[0]["annotations"][0]["lead_time"] = None  # Label Studio's bulk action leaves it so.
        (self.folder / "a.json").write_text(json.dumps(tasks))
        self.assertRegex(self.train("foreign", "a.json"), "nobody has reviewed.*: 1")
        self.write_tasks("b.json", {"hippocrypt_model": "Hippocrypt 0.1.0 0123456789ab"}, lead_time=3)
        self.assertNotIn("nobody has reviewed", self.train("earlier", "b.json"))
        for run, name in (("foreign", "annotation tool"), ("earlier", "0123456789ab")):
            statement = self.statement(run)
            self.assertEqual((statement["status"], statement["assumptions"][-1]["code"]), ("private", "unknown_model"))
            self.assertIn(name, statement["assumptions"][-1]["text"])
            self.assertIn(name, (self.folder / f"runs/{run}/adapter/README.md").read_text())

    def test_a_mark_of_version_1_is_read_and_a_damaged_one_confirms_nothing(self) -> None:
        mark = (SOURCE / "tests/guarantee/model_mark_1.txt").read_text().strip()
        for run, text in (("whole", mark), ("cut", mark[:-9])):
            self.write_tasks(f"{run}.json", {"hippocrypt_origin": text})
            self.train(run, f"{run}.json")
        self.assertEqual([run["run"] for run in self.statement("whole")["runs"]], ["first", "whole"])
        self.assertEqual([one["code"] for one in self.statement("cut")["reservations"]], ["unknown_origin"])

    def test_a_merged_statement_holds_only_for_its_weights(self) -> None:
        self.write_notes("a.csv")
        self.write_notes("b.csv")
        self.train("first", "a.csv")
        self.succeed("merge", "--adapter", "first", "-o", "merged")
        shutil.copy(MODEL / "model.safetensors", self.folder / "merged")
        self.assertIn("origin", self.train("later", "b.csv", NOISE, "--set", "model.path=merged"))
        self.assertEqual((self.statement("later")["status"], self.statement("later")["epsilon"]), ("unconfirmed", None))

    def test_masked_notes_keep_their_account_under_any_name(self) -> None:
        rows = "".join(f"p{i},Mr. Miller was seen on 03/{i + 1:02}/2021 and left after {i} days.\n" for i in range(25))
        (self.folder / "a.csv").write_text("patient_id,text\n" + rows)
        self.train("anna", "a.csv")
        shutil.copy(self.folder / "a.csv", self.folder / "copy.csv")
        (self.folder / "piped.jsonl").write_text(self.succeed("deidentify", "copy.csv"))
        self.succeed("deidentify", "a.csv", "-o", "masked.jsonl")
        self.assertNotIn("anna", (self.folder / "masked.jsonl").read_text())
        self.assertEqual((self.folder / "masked.jsonl").stat().st_mode & 0o77, 0)
        for notes in ("masked.jsonl", "piped.jsonl"):
            self.write_config("other.toml", {"other": notes}, NOISE)
            self.assertIn("not public", self.refusal("train", "other.toml", "--public"))
            self.assertIn("not public", self.refusal("train", "other.toml", "--public", HIPPOCRYPT_HOME="elsewhere"))
            self.assertIn("'anna'", self.refusal("train", "other.toml"))
        self.write_config("again.toml", {"anna": "piped.jsonl"}, NOISE)
        self.finish("train", "again.toml")
        self.assertEqual(self.statement("again")["status"], "private")
        self.assertIn("would not charge it", self.refusal("train", "again.toml", "--set=privacy.ledger=run"))
        self.succeed("pretrain", "--notes", "piped.jsonl", "--tokenizer", MODEL / "tokenizer.json", "--steps", "1",
                     "--layers", "1", "-o", "pretrained")
        self.assertIn("without noise", self.refusal("train", "again.toml", "--set", "model.path=pretrained"))

    def test_only_its_own_flag_makes_an_account_infinite(self) -> None:
        self.write_notes("a.csv")
        self.train("anna", "a.csv", NOISE + "[evaluation]\nepsilon = 30")
        account = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"][0]
        self.assertEqual(account["runs"][-1]["epsilon"], account["epsilon"])
        self.assertGreater(account["epsilon"], 20, "the evaluation counts")
        self.write_config("anna.toml", {"anna": "a.csv"}, NO_NOISE)
        self.assertIn("--internal", self.refusal("train", "anna.toml", "--set=privacy.ledger=run"))
        refusal = self.refusal("train", "anna.toml", "--yes", "--allow-not-private", "--first-use")
        self.assertIn("infinite for good", refusal)
        self.assertIn("infinite for good", self.refusal("train", "anna.toml", "--set=privacy.noise_multiplier=1e-200"))
        self.assertNotIn("infinite", self.succeed("budget", "--accounts"))
        self.finish("train", "anna.toml", "--allow-infinite-account")
        self.assertIn("infinite", self.succeed("budget", "--accounts"))

    def test_only_the_site_file_allows_a_start_without_noise(self) -> None:
        self.write_notes("a.csv")
        self.write_notes("b.csv")
        self.train("open", "b.csv", NO_NOISE + 'ledger = "run"')
        for target in (("--gguf", "open.gguf"), ("--peft", "exported")):
            self.assertIn("without noise", self.finish("adapter", "export", "--adapter", "open", *target))
        for card in ("open.gguf.md", "exported/README.md"):
            self.assertIn("not private", (self.folder / card).read_text())
        self.write_config("federation.toml", {"st-anna": "a.csv"}, NOISE + "allow_not_private = true")
        self.assertIn("allow_not_private", self.refusal("train", "federation.toml"))
        self.write_config("federation.toml", {"st-anna": "a.csv"}, NOISE + "[evaluation]\nepsilon = 2")
        self.provision()
        port, log = self.serve("aggregator", "--from-adapter", str(self.folder / "runs/open"), "--allow-not-private")
        self.write_site(port, notes="a.csv")
        self.assertIn("site file", self.refusal("study", "accept", "--yes"))
        self.assertIn("site file", self.refusal("join", "site.toml", "--first-use"))
        accounts = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"]
        self.assertFalse([account for account in accounts if account["runs"]])
        said = self.succeed("join", "site.toml", "--first-use", "--set", "hospital.allow_not_private=true")
        self.assertEqual(self.service.wait(PATIENCE_S), 0)
        for text in (said, log.read_text()):
            self.assertIn("NOT private", text)
            self.assertNotIn("may be shared", text)

    def test_one_hospital_cannot_end_the_guarantee_of_a_study(self) -> None:
        self.write_notes("a.csv")
        self.write_notes("b.csv")
        self.train("open", "a.csv", NOISE, "--internal")
        self.succeed("merge", "--adapter", "open", "-o", "merged")
        shutil.copy(MODEL / "model.safetensors", self.folder / "merged")
        self.write_config("federation.toml", {"st-anna": "a.csv", "riverside": "b.csv"}, NOISE)
        self.assertIn("without noise", self.refusal("simulate", "federation.toml", "--set", "model.path=merged"))
        self.provision()
        self.succeed("provision", "request", "--federation", "study", "--role", "hospital", "--name", "riverside", ".")
        self.succeed("provision", "sign", "--authority", "ca", "riverside.csr")
        shutil.copy(self.folder / "riverside.crt", self.folder / "hospitals")
        port, log = self.serve("aggregator")
        model = self.statement("open") | {"name": "open", "model_version": "Hippocrypt 0.1.0 0123456789ab"}
        mark = base64.urlsafe_b64encode(zlib.compress(json.dumps(model).encode())).decode()
        self.write_tasks("suggested.json", {"hippocrypt_origin": "hippocrypt-model:" + mark.rstrip("=")})
        self.write_site(port, notes="suggested.json")
        refusal = self.refusal("join", "site.toml", "--first-use", "--set", "hospital.allow_not_private=true")
        self.assertIn("ask the coordinator", refusal)
        self.assertNotIn("without noise", log.read_text())


if __name__ == "__main__":
    unittest.main()
