"""Three hospitals train with the file that `init` writes, and the result is scored."""

import argparse
from pathlib import Path

from local_runs import Note, Program, read_notes, write_notes

HOSPITALS = ("st-anna", "riverside", "northgate")


def deal(notes: list[Note], folder: Path) -> list[Path]:
    """Deals the patients to the hospitals in turn, and returns their files."""
    patients = dict.fromkeys(note["patient_id"] for note in notes)
    hospital_of = {patient: HOSPITALS[i % len(HOSPITALS)] for i, patient in enumerate(patients)}
    return [write_notes(folder / f"{name}.jsonl",
                        (note for note in notes if hospital_of[note["patient_id"]] == name))
            for name in HOSPITALS]


def main(program: Program, arguments: argparse.Namespace) -> None:
    model = Path(arguments.model).resolve() if Path(arguments.model).exists() else arguments.model
    train, heldout = (read_notes(arguments.corpus, split)[:arguments.sentences]
                      for split in ("train", "heldout"))
    config = program.folder / "federation.toml"
    program.run("init", "--output", config, "--model", model, "--epsilon", 8, "--patients", 1000,
                "--practice", "--task", "none", "--set", "training.recipe=0",
                "--set", "training.loss=completion", "--notes", *deal(train + heldout, program.folder))
    overrides = [word for setting in arguments.set for word in ("--set", setting)]
    run = program.train("simulate", config, *overrides)
    print(f"simulate, {len(train)} sentences: {run.process}")
    test = write_notes(program.folder / "test.jsonl", heldout[::4])
    evaluation = program.run("eval", "extraction", "--model", model, "--data", test,
                             "--adapter", run.folder / "adapter", "--json")
    print(f"eval extraction, {evaluation.result()['notes']} sentences: {evaluation}")
    for each in evaluation.result()["models"]:
        f1, low, high = (100 * each["all"]["strict"][key] for key in ("f1", "f1_low", "f1_high"))
        print(f"  {each['model']}: strict F1 {f1:.1f} ({low:.1f} to {high:.1f})")
