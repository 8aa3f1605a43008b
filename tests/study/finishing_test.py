"""Budget that a run has spent gives a model, after a withdrawal, a lost party or a second start."""

import json
import math
import shutil
import unittest
from collections.abc import Sequence
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from statistics import NormalDist
from typing import Any

from front_end import FrontEndTest
from parties import EVERY_PATIENT, HOSPITALS, INVITATION, Process, StudyTest, free_address
from program import MODEL, PROGRAM, SOURCE
from released_test import ReleasedTest

ROUNDS = 300


def stored(run: Path, file: str = "run.json") -> dict[str, Any]:
    return dict(json.loads((run / file).read_text()))


def stated_epsilon(run: Path) -> float:
    return float(stored(run, "adapter/privacy_statement.json")["epsilon"])


def weights(run: Path) -> bytes:
    return (run / "adapter/adapter_model.safetensors").read_bytes()


def drop_rounds_from_metrics(run: Path, first: int = 1) -> None:
    """Leaves the metrics as a process does that is killed before it has written the event of round `first`."""
    file = run / "metrics.jsonl"
    lines = file.read_text().splitlines(keepends=True)
    events = zip(lines, map(json.loads, lines), strict=True)
    file.write_text("".join(line for line, event in events if event["event"] != "round" or event["round"] < first))


def exact_epsilon(run: Path, steps: int) -> float:
    """Returns the epsilon of the run's Gaussian steps without sampling, by Balle and Wang's formula."""
    record, cdf = stored(run), NormalDist().cdf
    shift, low, high = math.sqrt(steps) / record["noise_multiplier"], 0.0, 50.0
    while high - low > 1e-9:
        middle = (low + high) / 2
        delta = cdf(shift / 2 - middle / shift) - math.exp(middle) * cdf(-shift / 2 - middle / shift)
        low, high = (middle, high) if delta > record["delta"] else (low, middle)
    return high


def readiness(port: str) -> int:
    with closing(HTTPConnection("127.0.0.1", int(port))) as connection:
        connection.request("GET", "/ready")
        return connection.getresponse().status


class OneMachine(FrontEndTest):
    def stop_early(self, command: str = "train") -> Path:
        """Leaves a run that was interrupted, and that a lower budget has then stopped."""
        self.write_notes("notes.csv", patients=12)
        self.write_config("short.toml", {"anna": "notes.csv"}, rounds=ROUNDS)
        first = Process(self, ".", PROGRAM, command, "short.toml")
        first.runs_until(lambda: any(self.folder.glob("runs/short/hospitals/anna/ledger.head")))
        first.process.terminate()
        first.ends(130)
        file = ["short.toml"] if command == "train" else []
        self.start(command, *file, "--resume=short", "--set=privacy.budget=7.5").communicate()
        run = self.folder / "runs/short"
        self.assertIn(stored(run)["rounds"], range(1, ROUNDS))
        return run

    def edit_notes(self, old: str, new: str) -> None:
        notes = self.folder / "notes.csv"
        self.assertIn(old, notes.read_text())
        notes.write_text(notes.read_text().replace(old, new))

    def test_a_run_resumes_without_those_who_withdrew_and_with_no_other_change(self) -> None:
        run = self.stop_early()
        resume = ("train", "short.toml", "--resume=short", "--set=privacy.budget=8")
        self.succeed("withdraw", "notes-3", "notes-4", "--yes")
        self.edit_notes("notes-3,Patient 3 left the ward notes after 3 days.\n", "")
        for old, new in (("Patient 5 left", "Patient 5 entered"), ("notes-6,", "notes-4,")):
            saved = (self.folder / "notes.csv").read_text()
            self.edit_notes(old, new)
            self.assertIn("the withdrawals on record do not explain that", self.refusal(*resume))
            (self.folder / "notes.csv").write_text(saved)
        self.assertIn("continues without 2 patients", " ".join(self.finish(*resume).split()))
        self.assertAlmostEqual(stored(run)["hospitals"][0]["epsilon"], exact_epsilon(run, ROUNDS), delta=0.01)

    def test_a_round_that_was_kept_but_not_reported_counts_after_resuming(self) -> None:
        run = self.stop_early()
        drop_rounds_from_metrics(run, first=stored(run)["rounds"])
        result = json.loads(self.succeed("train", "short.toml", "--resume=short", "--set=privacy.budget=8", "--json"))
        self.assertEqual((result["rounds_paid"], result["rounds_counted"]), (ROUNDS, ROUNDS))

    def test_a_finished_run_states_its_planned_epsilon_and_can_be_a_start(self) -> None:
        for command in ("train", "simulate"):
            with self.subTest(command):
                run = self.stop_early(command)
                (self.folder / "notes.csv").unlink()
                if command == "simulate":  # `train` reports a round before it keeps its model.
                    drop_rounds_from_metrics(run)
                result = json.loads(self.succeed("finish", "short", "--json"))
                self.assertEqual(stored(run)["status"], "finished")
                self.assertEqual(stated_epsilon(run), 8)
                self.assertAlmostEqual(result["epsilon"], exact_epsilon(run, result["rounds_paid"]), delta=0.01)
                self.assertEqual(result["rounds_counted"], result["rounds"])
                self.check_earlier_release_has_condition(run)
                self.assertIn(f"{stated_epsilon(run):.2f}"[:3], (run / "adapter/README.md").read_text())
                self.assertIn("has already finished", self.refusal("finish", "short"))
                self.write_notes("others.csv")
                self.write_config("next.toml", {"berta": "others.csv"})
                self.finish("train", "next.toml", "--set=adapter.start=runs/short")
                for name in ("runs", "accounts"):
                    shutil.rmtree(self.folder / name)
                for marker in self.folder.glob("*.account"):
                    marker.unlink()

    def check_earlier_release_has_condition(self, run: Path) -> None:
        """Release 0.5.0 cut the bound to the steps that were taken."""
        file = run / "adapter/privacy_statement.json"
        saved, statement = file.read_text(), stored(run, "adapter/privacy_statement.json")
        self.assertNotIn("stopped early", self.succeed("budget", "short", "--statement"))
        statement["runs"][0]["bound"]["training"][0][1] = stored(run)["rounds"]
        file.write_text(json.dumps(statement))
        self.assertIn("stopped early", " ".join(self.succeed("budget", "short", "--statement").split()))
        file.write_text(saved)

    def test_the_kept_model_is_the_one_that_the_run_would_have_written(self) -> None:
        self.write_notes("notes.csv")
        self.write_config("whole.toml", {"anna": "notes.csv"}, rounds=2)
        self.finish("simulate", "whole.toml")
        run = self.folder / "runs/whole"
        before = weights(run), stated_epsilon(run)
        shutil.rmtree(run / "adapter")
        (run / "run.json").write_text(json.dumps(stored(run) | {"status": "running"}))
        (run / "best.state").touch()
        self.finish("finish", "whole")
        self.assertEqual((weights(run), stated_epsilon(run)), before)
        self.assertFalse((run / "best.state").exists())


class KilledRun(FrontEndTest):
    copy_sample = ReleasedTest.copy_sample

    def test_the_steps_in_the_journal_of_release_0_4_0_are_applied_and_not_charged_again(self) -> None:
        self.copy_sample("10c0b9bb")
        shutil.copytree(SOURCE / "data/model", self.folder / "decoder", dirs_exist_ok=True)
        config = self.folder / "cut.toml"
        config.write_text(config.read_text().replace("/srv/study", str(self.folder)))
        before = self.succeed("ledger", "export", "cut")
        self.assertEqual(json.loads(self.succeed("finish", "cut", "--json"))["rounds"], 20)
        self.assertEqual(self.succeed("ledger", "export", "cut"), before)
        self.assertIn("clinic", self.succeed("generate", "--run=cut", "--prompt=A rash.").lower())


class ServedStudy(StudyTest):
    """The first hospital has only a client part, and computes through a blind server."""

    def set_up_with_server(self, *flags: str, hospitals: Sequence[str] = HOSPITALS) -> Process:
        self.create("--server", free_address(), "--set=training.hidden_states=keep",
                    "--set=encryption.tile_tokens=256", *flags, hospitals=hospitals)
        self.at("st-anna", "model", "client-part", MODEL, "part", "--study", INVITATION)
        self.assertNotIn("client part:", self.at("st-anna", *self.acceptance("st-anna")[:-1], "part", "--yes"))
        for name in hospitals[1:]:
            self.at(name, *self.acceptance(name), "--yes")
        self.at("server", "study", "accept", INVITATION, "--role=server", "--model", MODEL, "--yes")
        self.approve(*hospitals, "server")
        self.at("server", "study", "accept", "../centre/server.answer")
        return Process(self, "server", PROGRAM.parent / "server/hippocrypt-server", "server.toml",
                       "--set=listen.address=127.0.0.1").says("listening on")

    def run_of(self, party: str) -> Path:
        return next((self.folder / party).rglob("run.json")).parent


class Federation(ServedStudy):
    sampling = (*EVERY_PATIENT, "--set=run.steps_per_round=1")
    rounds = 30

    def stop_for_want_of_a_hospital(self, *flags: str) -> None:
        """The last hospital returns with a budget that ends in mid-run, and secure aggregation needs all three."""
        self.set_up_with_server(*flags)
        parties = [self.aggregator("--verbose"), *map(self.join, HOSPITALS)]
        parties[0].runs_until(lambda: any(self.folder.glob(f"{HOSPITALS[2]}/state/*/global/*")))
        parties[3].process.terminate()
        parties[3].ends(130)
        parties[3] = Process(self, HOSPITALS[2], PROGRAM, "join", "site.toml", "--set=hospital.budget=2.5")
        for party in parties:
            self.assertNotEqual(party.process.wait(120), 0, party.log.read_text())
        self.assertIn(f"--finish {self.run_of('centre').name}", " ".join(parties[0].log.read_text().split()))

    def check_one_model(self, parties: Sequence[str]) -> list[Path]:
        runs = [self.run_of(party) for party in parties]
        self.assertIn(stored(runs[0])["rounds"], range(1, self.rounds))
        for run in runs:
            self.assertEqual((stored(run)["status"], stored(run)["rounds"]), ("finished", stored(runs[0])["rounds"]))
            self.assertEqual(weights(run), weights(runs[0]))
        return runs

    def test_the_coordinator_finishes_without_a_hospital_that_never_returns(self) -> None:
        self.stop_for_want_of_a_hospital("--set=evaluation.epsilon=1")
        drop_rounds_from_metrics(self.run_of("centre"))
        aggregator = self.aggregator("--finish", "heart")
        for process in [Process(self, name, PROGRAM, "join", "site.toml") for name in HOSPITALS[:2]]:
            process.ends()
        aggregator.process.terminate()
        summary = " ".join(aggregator.ends().split())
        for run in self.check_one_model([*HOSPITALS[:2], "centre"]):
            self.assertEqual(stated_epsilon(run), 3)
        self.assertIn(f"each counted in {stored(run)['rounds']} ", summary)
        (curve,) = json.loads(self.at("centre", "budget", "heart", "--json"))["curves"]
        self.assertEqual(len(curve["epsilons"]), stored(run)["rounds"])
        for steps, epsilon in enumerate(curve["epsilons"], 1):
            self.assertAlmostEqual(epsilon, exact_epsilon(run, steps), delta=0.01)

    def test_each_party_finishes_alone_and_scores_between_rounds_keep_the_planned_epsilon(self) -> None:
        self.stop_for_want_of_a_hospital("--set=evaluation.epsilon=1", "--set=evaluation.every=4")
        for party in HOSPITALS:
            self.at(party, "finish", "heart")
        self.at("centre", "finish", self.run_of("centre"))
        centre = self.run_of("centre")
        runs = self.check_one_model(HOSPITALS)
        self.assertEqual([stated_epsilon(run) for run in [*runs, centre]], [3] * 4)
        # Only the aggregator has the scores, which may favour an earlier round.
        self.assertEqual(weights(centre) != weights(runs[0]), (centre / "adapter/evaluation.json").exists())

    def test_the_study_goes_on_after_a_withdrawal(self) -> None:
        self.set_up_with_server()
        aggregator, first = self.aggregator(), self.join("st-anna")
        first.runs_until(lambda: any(self.folder.glob("st-anna/**/rounds.state")))
        self.at("st-anna", "withdraw", "st-anna-3", "--yes")
        hospitals = [first, *map(self.join, HOSPITALS[1:])]
        said = [process.ends() for process in [*hospitals, aggregator]]
        self.assertEqual(["withdraw" in text for text in said], [True, False, False, False])
        self.assertIn("continues without 1 patient", said[0])
        for run in map(self.run_of, HOSPITALS):
            own = stored(run)["hospitals"][0]
            self.assertAlmostEqual(own["epsilon"], exact_epsilon(run, own["steps"]), delta=0.01)

    def test_a_study_that_would_lose_its_quorum_does_not_begin(self) -> None:
        self.set_up()
        aggregator, others = self.aggregator(), [self.join(name).says("connected") for name in HOSPITALS[:2]]
        short = Process(self, HOSPITALS[2], PROGRAM, "join", f"../centre/{HOSPITALS[2]}.answer", "--first-use",
                        "--set=hospital.budget=1.6")
        self.assertIn(f"{HOSPITALS[2]} cannot pay for all 30 rounds", " ".join(aggregator.ends(3).split()))
        for name, party in zip(HOSPITALS, [*others, short], strict=True):
            self.assertNotEqual(party.process.wait(120), 0)
            for ledger in (self.folder / name).glob("accounts/hospitals/*/*.sqlite"):
                self.assertNotIn("poisson", self.succeed("ledger", "export", ledger))

    def test_a_waiting_run_reserves_its_budget_until_it_is_killed(self) -> None:
        self.set_up()
        waiting = self.join("st-anna").says("cannot be reached")
        self.write_config("beside.toml", {"st-anna": "st-anna.csv"}, "epsilon = 2\nsampling_rate = 1\nbudget = 3", 4)
        refused = Process(self, "st-anna", PROGRAM, "train", "../beside.toml").ends(3)
        self.assertIn("the budget of st-anna is reserved", refused)
        self.assertFalse((self.folder / "st-anna/runs").exists())
        waiting.process.kill()
        waiting.process.wait()
        self.at("st-anna", "train", "../beside.toml")
        self.assertEqual(list((self.folder / "st-anna/accounts/reservations/st-anna").iterdir()), [])


class ClientPart(ServedStudy):
    sampling = EVERY_PATIENT

    def write_notes(self, file: str, ward: str = "", patients: int = 90) -> None:
        parts = ["eye", "ear", "knee"]
        rows = [f"{ward}p{i},Bed {i}: a sore {parts[i % 3]}.,{parts[i % 3]} clinic" for i in range(patients)]
        (self.folder / file).write_text("\n".join(["patient_id,input,answer", *rows]))

    def test_accepting_warns_of_a_part_that_does_not_fit(self) -> None:
        self.create("--server", free_address(), "--set=training.hidden_states=keep", hospitals=["st-anna"])
        for flag, warning in (("--local-layers=0", "0 of the 1 layers"), ("--exact-channels=3", "3 exact channels")):
            self.at("st-anna", "model", "client-part", MODEL, "part", flag)
            said = self.at("st-anna", *self.acceptance("st-anna")[:-1], "part", "--yes")
            self.assertRegex(" ".join(said.split()), f"client part: .*{warning}.* --study FILE")

    def test_accepting_names_only_what_applies_to_a_client_part_and_to_practice(self) -> None:
        self.task = ("--task=generation", "--set=adapter.frozen_factor=[]", "--set=evaluation.epsilon=4")
        self.create("--server", free_address(), "--set=training.hidden_states=keep", "--practice", "--budget=4",
                    "--set=training.max_note_tokens=48", "--set=training.max_patient_tokens=48")
        self.at("st-anna", "model", "client-part", MODEL, "part", "--study", INVITATION)
        with_part = self.at("st-anna", *self.acceptance("st-anna")[:-1], "part", "--yes", "--practice")
        with_model = self.at(HOSPITALS[1], *self.acceptance(HOSPITALS[1]), "--yes", "--practice")
        self.assertIn("you skip this", " ".join(with_part.split()))
        self.assertIn("You score the adapter", with_model)
        self.assertNotIn("you skip this", " ".join(with_model.split()))
        self.assertNotIn("--first-use", with_model)

    def test_the_terms_say_that_a_client_part_cannot_only_evaluate(self) -> None:
        self.task = ("--task=generation", "--set=adapter.frozen_factor=[]", "--set=evaluation.only=true")
        self.create("--practice", "--set=evaluation.epsilon=2",
                    "--set=training.max_note_tokens=48", "--set=training.max_patient_tokens=48")
        self.at("st-anna", "model", "client-part", MODEL, "part")
        said = " ".join(self.at("st-anna", *self.acceptance("st-anna")[:-1], "part", "--yes", "--practice").split())
        self.assertIn("need the whole model to take part", said)
        self.assertNotIn("you skip this", said)

    def test_its_run_reaches_the_blind_server_without_a_flag_and_says_when_that_is_gone(self) -> None:
        self.task = ("--task=generation", "--set=adapter.frozen_factor=[]", "--set=task.max_answer_tokens=6")
        server = self.set_up_with_server("--backend=encrypted", "--set=encryption.local_layers=1",
                                         "--set=training.max_note_tokens=48", "--set=training.max_patient_tokens=48",
                                         hospitals=["st-anna"])
        aggregator = self.aggregator()
        said = " ".join(self.join("st-anna").ends().split())
        self.assertNotIn("train --internal", said)
        self.assertIn("a model of the answers that ignores the note", said)
        aggregator.ends()
        self.at("st-anna", "generate", "--run=heart", "--prompt=The ward", "--max-tokens=2")

        port = free_address().partition(":")[2]
        service = Process(self, "st-anna", PROGRAM, "serve", "--run=heart", "--port", port)
        service.says("serving:")
        self.assertEqual(readiness(port), 200)
        server.process.kill()
        service.says("no longer reachable")
        self.assertEqual(readiness(port), 503)


if __name__ == "__main__":
    del ReleasedTest  # Its own file runs it.
    unittest.main()
