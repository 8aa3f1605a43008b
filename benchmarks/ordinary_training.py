#!/usr/bin/env python3
"""Measures fine-tuning without noise on NEISS's coded visits; README.md describes the commands."""

import argparse
import json
import statistics
from pathlib import Path

from coded_visits import (
    ANSWER_TOKENS,
    COLUMNS,
    INSTRUCTION,
    KEEP_LAST,
    VERDICT_VISITS,
    Visits,
    add_visit_arguments,
    open_visits,
)
from local_runs import Note, TrainingRun
from written_answers import write_rows

EPOCHS, BATCH_SIZE, LEARNING_RATE = 3, 8, 1e-3


def train(visits: Visits, name: str, rows: list[Note], *flags: str) -> TrainingRun:
    config = Path(f"{name}.toml")
    config.unlink(missing_ok=True)
    notes = write_rows(Path(f"{name}.csv"), rows)
    visits.program.run("init", "--output", config, "--notes", notes, *COLUMNS, f"--model={visits.flags.model}",
                       f"--instruction={INSTRUCTION}", f"--set=task.max_answer_tokens={ANSWER_TOKENS}", "--internal",
                       *flags, *visits.settings())
    return visits.program.train("train", config)


def train_and_score(visits: Visits, name: str, rows: list[Note], *flags: str) -> None:
    run = train(visits, name, rows, *flags)
    verdict = json.loads((run.folder / "verdict.json").read_text(encoding="utf-8"))
    curve = ", ".join(f"{event['heldout_loss']:.3f}" for event in run.events("evaluation"))
    print(f"{name}: {run.process}; held-out losses {curve}. {verdict['sentence']}", flush=True)
    visits.print_score(name, run.folder / "adapter")


def defaults(visits: Visits) -> None:
    """Holds out a twentieth of the training visits, so that the scored ones do not choose the model."""
    rows = [{**row, "split": "train" if number % 20 else "heldout"} for number, row in enumerate(visits.training)]
    train_and_score(visits, "defaults", rows)


def as_trl(visits: Visits) -> None:
    """Delivers the last model, as TRL does."""
    train_and_score(visits, "as-trl", visits.training + visits.development[:VERDICT_VISITS], f"--epochs={EPOCHS}",
                    f"--batch-size={BATCH_SIZE}", f"--learning-rate={LEARNING_RATE}", KEEP_LAST)


def trl_peer(visits: Visits) -> None:
    from ordinary_training_trl import TrlPeer  # noqa: PLC0415 (only this command needs TRL)

    peer = TrlPeer(visits.flags.model, INSTRUCTION)
    peer.train(visits.training, EPOCHS, BATCH_SIZE, LEARNING_RATE)
    answers = peer.answers(visits.development, ANSWER_TOKENS)
    write_rows(Path("trl-answers.csv"), [{"answer": answer} for answer in answers])
    visits.print_exact("TRL", answers)


def batches(visits: Visits) -> None:
    """Times steps of 8 and of 64 visits, and leaves out the first quarter of each run."""
    speeds = {}
    for size, steps in ((8, 48), (64, 8)):
        run = train(visits, f"batch-{size}", visits.training[:1000] + visits.development[:1], f"--batch-size={size}",
                    "--rounds=1", f"--set=run.steps_per_round={steps}", f"--set=training.log_every={steps // 8}",
                    KEEP_LAST)
        speeds[size] = statistics.median(event["tokens_per_second"] for event in run.events("steps")[2:])
        print(f"batches of {size}: {speeds[size]:.0f} tokens/s", flush=True)
    print(f"a token takes {speeds[64] / speeds[8]:.2f} times as long in the small batches")


def main() -> None:
    commands = {"defaults": defaults, "as-trl": as_trl, "trl": trl_peer, "batches": batches}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=commands)
    add_visit_arguments(parser)
    flags = parser.parse_args()
    commands[flags.command](open_visits(flags))


if __name__ == "__main__":
    main()
