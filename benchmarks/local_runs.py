"""The files that go into a training run of the program, and the metrics that come out."""

import dataclasses
import datetime
import json
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from measured_run import MeasuredRun, measure

ROOT = Path(__file__).resolve().parent.parent
RANK, ALPHA, NOTE_TOKENS = 8, 16, 128

Note = dict[str, str]


def read_notes(corpus: Path, split: str) -> list[Note]:
    with corpus.open(encoding="utf-8") as file:
        notes = [note for note in map(json.loads, file) if note.get("split") == split]
    if not notes or not all({"patient_id", "prompt", "completion"} <= set(note) for note in notes):
        raise SystemExit(f'{corpus} needs lines with "split": "{split}", a patient_id, a prompt '
                         "and a completion")
    return notes


def write_notes(file: Path, notes: Iterable[Note]) -> Path:
    file.write_text("".join(json.dumps(note) + "\n" for note in notes))
    return file


@dataclasses.dataclass
class TrainingRun:
    process: MeasuredRun
    folder: Path

    def events(self, kind: str) -> list[dict[str, Any]]:
        lines = (self.folder / "metrics.jsonl").read_text().splitlines()
        return [event for event in map(json.loads, lines) if event["event"] == kind]

    def times(self, kind: str) -> list[float]:
        """Returns when events of this kind happened, in seconds since the process began."""
        return [datetime.datetime.fromisoformat(event["time"]).timestamp() - self.process.began
                for event in self.events(kind)]


@dataclasses.dataclass
class Program:
    path: Path
    folder: Path  # for runs, ledgers and other files of a measurement

    def run(self, *words: object, **variables: object) -> MeasuredRun:
        return measure(self.path, *words, HIPPOCRYPT_HOME=self.folder / "ledgers", **variables)

    def party_variables(self) -> dict[str, str]:
        """Returns the environment variables for parties that share this machine's processors."""
        return {"HIPPOCRYPT_HOME": str(self.folder / "ledgers"), "OMP_WAIT_POLICY": "passive"}

    def train(self, *words: object, **variables: object) -> TrainingRun:
        """Runs `train` or `simulate`."""
        runs = Path(tempfile.mkdtemp(prefix="runs-", dir=self.folder))
        process = self.run(*words, "--runs", runs, "--json", **variables)
        folders = (metrics.parent for metrics in runs.glob("*/metrics.jsonl"))
        return TrainingRun(process, next(folder for folder in folders if not folder.name.startswith("start-")))

    def configure(self, model: object, notes: list[Note], *settings: str) -> Path:
        """Writes a hospital whose every step takes all `notes`, each as a patient of its own."""
        patients = [note | {"patient_id": str(i), "split": "train"} for i, note in enumerate(notes)]
        heldout = {"patient_id": "heldout", "split": "heldout", "prompt": "No", "completion": "."}
        write_notes(self.folder / "notes.jsonl", [*patients, heldout])
        lines = [f"model.path = {json.dumps(str(model))}", "run.rounds = 1",
                 f"adapter.rank = {RANK}", f"adapter.alpha = {ALPHA}",
                 'training.loss = "completion"', "training.log_every = 1",
                 f"training.max_note_tokens = {NOTE_TOKENS}", "privacy.sampling_rate = 1.0",
                 f"privacy.patients = {len(notes)}", 'privacy.ledger = "run"',
                 'hospital = [{name = "st-anna", notes = "notes.jsonl"}]', *settings]
        config = self.folder / "hospital.toml"
        config.write_text("\n".join(lines))
        return config
