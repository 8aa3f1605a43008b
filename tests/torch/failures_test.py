"""A worker that fails costs one sentence and at most one batch."""

import contextlib
import os
import shlex
import shutil
import signal
import sys
import unittest
from pathlib import Path

import warm_worker
from parties import HOSPITALS, INVITATION, Process, free_address
from program import MODEL, PROGRAM
from with_torch import PYTHON, TORCH, TorchTest, flags

FAULTY = Path(__file__).resolve().with_name("faulty_worker.py")


def faulty(fault: str, batch: int) -> str:
    """Returns the command of a worker that fails in this batch. Batch 0 is the trial, which is not charged."""
    return warm_worker.command(FAULTY, fault, batch)


def with_descendants(process: int) -> list[int]:
    found = [process]
    for status in Path("/proc").glob("[0-9]*/status"):
        with contextlib.suppress(OSError):
            if f"\nPPid:\t{process}\n" in status.read_text(errors="replace"):
                found += with_descendants(int(status.parent.name))
    return found


class FailuresTest(TorchTest):
    is_verbose = True

    def setUp(self) -> None:
        super().setUp()
        self.environment["HIPPOCRYPT_PYTHON"] = warm_worker.command()
        self.write_notes("a.csv")
        self.write_config("study.toml", {"a": "a.csv"}, "epsilon = 3\nbudget = 30\nsampling_rate = 0.6", rounds=6)

    def charged(self) -> int:
        return self.charged_steps(self.succeed("budget", "study", "--statement", "--json"))

    def test_every_fault_wastes_one_batch_and_either_engine_resumes(self) -> None:
        too_large = self.refusal("train", "study.toml", *TORCH, HIPPOCRYPT_PYTHON=faulty("memory", 0))
        self.assertIn("out of memory", too_large)
        shutil.rmtree(self.folder / "runs")
        causes = {"kill": "killed by signal 9", "memory": "out of memory", "length": "sent 3 values",
                  "hang": "did not answer for 25 s"}
        for done, (fault, cause) in enumerate(causes.items()):
            run = ("--resume", "study") if done else ("study.toml", *TORCH, *flags("engine.timeout_s=25"))
            self.assertIn(cause, self.refusal("train", *run, HIPPOCRYPT_PYTHON=faulty(fault, 2)))
            self.assertEqual(self.charged(), 2 * (done + 1))
        self.assertEqual(self.result("train", "--resume", "study", "--engine", "builtin")["steps"], 6)
        self.assertEqual(self.charged(), 6 + 2, "only two wasted batches are drawn again")

    def test_a_signal_to_all_processes_keeps_the_charged_batch(self) -> None:
        torchrun = [PYTHON, "-m", "torch.distributed.run", "--standalone", "--local-addr=127.0.0.1",
                    "--nproc-per-node=2", FAULTY, "pause", 2]
        self.environment |= {"HIPPOCRYPT_PYTHON": shlex.join(map(str, torchrun)), "GLOO_SOCKET_IFNAME": "lo"}
        hospital = Process(self, ".", PROGRAM, "train", "study.toml", *TORCH)
        hospital.runs_until((self.folder / "paused").exists)
        processes = with_descendants(hospital.process.pid)
        self.assertGreaterEqual(len(processes), 4)
        with (self.folder / "paused").open("w"):
            for process in processes:
                os.kill(process, signal.SIGTERM)
            hospital.says("stopping after the current step")
        hospital.ends(130)
        self.assertEqual(self.charged(), 2)
        self.assertEqual(self.result("train", "--resume", "study", "--engine", "builtin")["steps"], 6)
        self.assertEqual(self.charged(), 6, "no batch is drawn again")

    def test_what_is_missing_is_named_before_a_run_begins(self) -> None:
        for python, cause in ((f"{sys.executable} -S", "lacks the package torch"), ("no-python", "is not installed"),
                              (f"{sys.executable} -I -S", "is not installed")):
            self.assertIn(cause, self.refusal("train", "study.toml", *TORCH, HIPPOCRYPT_PYTHON=python))
        self.assertIn("no device cuda:0", self.refusal("train", "study.toml", *TORCH, *flags("engine.device=cuda")))
        self.assertIn("engine.type", self.refusal("train", "study.toml", *flags("engine.device=cuda")))
        self.assertFalse((self.folder / "runs").exists())

    def test_three_kinds_of_hospital_finish_a_run_although_the_worker_is_killed(self) -> None:
        self.create("--server", free_address(), "--backend", "auto", "--budget", "9",
                    *flags("privacy.sampling_rate=0.6", "encryption.server_blocks=99", "run.steps_per_round=1"))
        for name in HOSPITALS:
            self.at(name, *self.acceptance(name), "--yes", *(flags("engine.type=torch") if name == "st-anna" else ()))
        local = self.folder / "riverside/federation.toml"
        local.write_text(local.read_text().replace("server_blocks = 99", "server_blocks = 0"))
        self.at("server", "study", "accept", INVITATION, "--role", "server", "--model", MODEL, "--yes")
        self.approve("server", *HOSPITALS)
        self.at("server", "study", "accept", "../centre/server.answer")
        Process(self, "server", PROGRAM.parent / "server/hippocrypt-server", "server.toml",
                *flags("listen.address=127.0.0.1")).says("listening on")
        aggregator, riverside, northgate = self.aggregator(), self.join("riverside"), self.join("northgate")
        killed = Process(self, "st-anna", "env", "HIPPOCRYPT_PYTHON=" + faulty("kill", 2), PROGRAM, "join",
                         "../centre/st-anna.answer", "--first-use")
        self.assertIn("killed by signal 9", killed.ends(1).splitlines()[-1])
        self.assertIn("with PyTorch", self.join("st-anna").ends())
        self.assertIn("all layers locally", riverside.ends())
        self.assertIn("all layers on the blind server", northgate.ends())
        self.assertRegex(aggregator.ends(), "loss after round 2: .* at 3 hospitals")
        self.assertNotIn("PyTorch", aggregator.ends())
        adapters = [path.read_bytes() for path in self.folder.rglob("adapter/adapter_model.safetensors")]
        self.assertEqual((len(adapters), len(set(adapters))), (4, 1))
        self.assertEqual(self.charged_steps(self.at("st-anna", "budget", "heart", "--statement", "--json")), 3)

    def test_a_coordinator_cannot_choose_the_engine(self) -> None:
        with self.assertRaisesRegex(AssertionError, "each hospital chooses its own engine"):
            self.create(*flags("engine.type=torch"))


if __name__ == "__main__":
    unittest.main()
