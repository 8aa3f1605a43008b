"""Runs the program in an empty folder, with an environment that knows no cache, token or proxy of the user."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from seeded import seeded_entropy

SOURCE = Path(__file__).resolve().parents[2]
PROGRAM = Path(sys.argv.pop(1)).resolve() if len(sys.argv) > 1 else SOURCE / "build/dev/cli/hippocrypt"
MODEL = SOURCE / "data/model"
TESTING_PROGRAM = PROGRAM.parents[1] / "tests/testing_program/hippocrypt-testing"


class ProgramTest(unittest.TestCase):
    is_verbose = False  # Tests see what users see, unless they check the lines of --verbose.

    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name).resolve()
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder / "home"),
                            "HIPPOCRYPT_HOME": str(self.folder / "accounts"), "OMP_WAIT_POLICY": "passive"}
        if self.is_verbose:
            self.environment["HIPPOCRYPT_VERBOSE"] = "1"
        self.cache = self.folder / "home/.cache/huggingface/hub"

    def seed_entropy(self) -> None:
        """Makes later commands draw the same noise and keys in every run of the test."""
        self.environment |= seeded_entropy(PROGRAM)

    def start(self, *arguments: str | Path, **variables: str) -> subprocess.Popen[str]:
        process = subprocess.Popen([PROGRAM, *arguments], cwd=self.folder, env=self.environment | variables, text=True,
                                   stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def succeed(self, *arguments: str | Path, **variables: str) -> str:
        """Returns the standard output of a command that must succeed."""
        process = self.start(*arguments, **variables)
        output, errors = process.communicate()
        self.assertEqual(process.returncode, 0, errors)
        return output

    def refusal(self, *arguments: str | Path, **variables: str) -> str:
        """Returns the one error line of a command that must fail."""
        process = self.start(*arguments, **variables)
        _, errors = process.communicate()
        self.assertGreater(process.returncode, 0, errors)
        self.assertEqual(errors.count("error: "), 1, errors)
        self.assertTrue(errors.splitlines()[-1].startswith("error: "), errors)
        return errors.splitlines()[-1]

    def seeded_loss_ratio(self, config: str) -> float:
        """Returns the held-out loss after a run over that before it. The run's noise is derived from run.seed."""
        runs = Path(tempfile.mkdtemp(dir=self.folder))
        subprocess.run([TESTING_PROGRAM, config, runs], cwd=self.folder, env=self.environment, check=True)
        (hospital,) = json.loads(next(runs.glob("*/run.json")).read_text())["hospitals"]
        return float(hospital["loss_after"] / hospital["loss_before"])

    def write_study(self, model: str | Path, hospitals: int = 1, output: str = "study.toml",
                    is_brief: bool = False) -> None:
        """Writes the configuration of a short run on the shipped notes, or with `is_brief` on their first words."""
        brief = ("--set", "training.max_note_tokens=16", "--set", "training.max_patient_tokens=16") if is_brief else ()
        notes = sorted((SOURCE / "data/hospitals").glob("*.jsonl"))[:hospitals]
        self.succeed("init", "--model", model, "--notes", *notes, "--epsilon", "8", "--patients", "500",
                     "--rounds", "2", "--practice", "--backend", "plain-int8", "--set", "run.steps_per_round=2",
                     "--set", "privacy.sampling_rate=0.04", *brief, "--output", output)
