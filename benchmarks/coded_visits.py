#!/usr/bin/env python3
"""Measures private fine-tuning on NEISS's coded emergency visits; README.md describes the commands."""

import argparse
import collections
import os
from pathlib import Path

from local_parties import Parties
from local_runs import ROOT, Note, Program, TrainingRun, write_notes
from measured_run import measure
from written_answers import MODEL, read_rows, write_rows

INSTRUCTION = "Code the visit as: diagnosis; body part; product."
COLUMNS = ("--text=input", "--answer=answer", "--patient=id")
#: A run's own verdict needs a few held-out visits. The scores come from the whole development split.
VERDICT_VISITS = 8
#: So few visits cannot choose the best model of a run without noise.
KEEP_LAST = "--set=evaluation.every=0"
ANSWER_TOKENS = 48


def add_visit_arguments(parser: argparse.ArgumentParser) -> None:
    """Adds the arguments that every benchmark on the visits has."""
    parser.add_argument("corpora", type=lambda path: Path(path).resolve(), help="folder with neiss/")
    parser.add_argument("work", type=Path, help="new folder for the runs")
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    parser.add_argument("--model", default=MODEL)
    parser.add_argument("--visits", type=int, help="train on only so many")
    parser.add_argument("--every", type=int, default=1, help="score only every n-th development visit")
    parser.add_argument("--lists", action="store_true", help="keep to neiss/lists.csv, and start on invented pairs")
    parser.add_argument("--patterns", action="store_true", help="also invent that start from neiss/patterns.txt")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="a further setting")


class Visits:
    def __init__(self, program: Program, flags: argparse.Namespace) -> None:
        rows = read_rows(flags.corpora / "neiss/pairs.csv")
        self.program, self.flags = program, flags
        self.training = [row for row in rows if row["split"] == "train"][:flags.visits]
        self.development = [row for row in rows if row["split"] == "development"][::flags.every]

    def configure(self, name: str, rows: list[Note], *flags: object) -> Path:
        config = Path(f"{name}.toml")
        config.unlink(missing_ok=True)
        if self.flags.lists or self.flags.patterns:
            flags += ("--names", self.flags.corpora / "neiss/lists.csv")
        if self.flags.patterns and "--start" not in flags:
            flags += ("--patterns", self.flags.corpora / "neiss/patterns.txt")
        self.program.run("init", "--output", config, "--notes", write_rows(Path(f"{name}.csv"), rows), *COLUMNS,
                         f"--model={self.flags.model}", f"--instruction={INSTRUCTION}", f"--effort={self.flags.effort}",
                         "--examples", self.flags.corpora / "neiss/examples.csv",
                         f"--set=task.max_answer_tokens={ANSWER_TOKENS}", *flags, *self.settings())
        return config

    def settings(self) -> list[str]:
        return [f"--set={one}" for one in self.flags.set]

    def private_flags(self) -> tuple[str, ...]:
        """Returns the flags for all training visits at one hospital."""
        return "--practice", f"--epsilon={self.flags.epsilon}", f"--patients={-(-len(self.training) // 100) * 100}"

    def train(self, name: str, rows: list[Note], *flags: object, command: str = "train") -> TrainingRun:
        run = self.program.train(command, self.configure(name, rows, *flags))
        print(f"{name}: {run.process}; the adapter is {run.folder / 'adapter'}", flush=True)
        return run

    def print_score(self, name: str, adapter: Path) -> None:
        table = Path(f"{name}-answers.csv")
        table.unlink(missing_ok=True)
        inputs = write_rows(Path("inputs.csv"), [{"input": row["input"]} for row in self.development])
        self.program.run("generate", inputs, "--model", self.flags.model, "--adapter", adapter, "-o", table)
        self.print_exact(name, [row["answer"] for row in read_rows(table)])

    def print_exact(self, name: str, answers: list[str]) -> None:
        exact = sum(answer == row["answer"] for answer, row in zip(answers, self.development, strict=True))
        print(f"{name}: {100 * exact / len(self.development):.1f} % of {len(self.development)} answers are exact",
              flush=True)


def one_hospital(visits: Visits) -> None:
    run = visits.train("one", visits.training + visits.development[:VERDICT_VISITS], *visits.private_flags(),
                       "--backend=plain-int8")
    steps = run.times("step")
    print(f"the first step ended after {steps[0]:.0f} s, and the others took {steps[-1] - steps[0]:.0f} s")
    visits.print_score("one", run.folder / "adapter")


def blind(visits: Visits) -> None:
    """Trains as `one` does, at a hospital that has only a client part, with a server and an aggregator over TLS."""
    programs = visits.program.path.parent
    os.environ["PATH"] = os.pathsep.join([str(programs), str(programs / "server"), os.environ["PATH"]])
    os.environ.update(visits.program.party_variables())
    rows = visits.training + visits.development[:1]
    settings = visits.configure("blind", rows, *visits.private_flags(), "--backend=encrypted",
                                "--set=secagg.enabled=false").read_text().split("[[hospital]]")[0]
    parties, part = Parties(visits.program.folder / "parties"), visits.program.folder / "part"
    print(visits.program.run("model", "client-part", visits.flags.model, part, "--study=blind.toml").output)
    settings = settings.replace(f'"{visits.flags.model}"', f'"{part}"')
    parties.write_federation(settings + '[[hospital]]\nname = "st-anna"\n')
    write_notes(parties.site.parent / "notes.jsonl",
                ({"patient_id": row["id"], "input": row["input"], "answer": row["answer"],
                  "split": "train" if row["split"] == "train" else "heldout"} for row in rows))
    with parties.server(visits.flags.model), parties.aggregator():
        hospital = visits.program.run("join", parties.site)
    print(f"the hospital: {hospital}; {parties.line.bytes / 1e9:.1f} GB of traffic", flush=True)
    visits.print_score("blind", next(parties.site.parent.glob("state/*/adapter")))


def hospitals(visits: Visits) -> None:
    """Gives each hospital one held-out visit, which is a copy, so that all training visits stay."""
    sizes = collections.Counter(row["hospital"] for row in visits.training)
    heldout = [visits.development[0] | {"id": f"held-{name}", "hospital": name} for name in sizes]
    run = visits.train("study", visits.training + heldout, "--practice", f"--epsilon={visits.flags.epsilon}",
                       f"--patients={max(sizes.values())}", f"--hospitals={len(sizes)}", "--partition-by=hospital",
                       "--backend=plain-int8", "--set=privacy.noise=shared", command="simulate")
    visits.print_score("study", run.folder / "adapter")


def alone(visits: Visits) -> None:
    """Trains without noise at the largest hospital and a median one, or with --start at the largest."""
    sizes = collections.Counter(row["hospital"] for row in visits.training).most_common()
    start = ("--start", visits.flags.start) if visits.flags.start else ()
    for hospital, size in sizes[:1] if start else (sizes[0], sizes[len(sizes) // 2]):
        rows = [row for row in visits.training if row["hospital"] == hospital]
        run = visits.train(f"alone-{size}", rows + visits.development[:VERDICT_VISITS], "--internal", *start,
                           "--backend=plain-int8", KEEP_LAST)
        visits.print_score(f"alone-{size}", run.folder / "adapter")


def diagnoses(visits: Visits) -> None:
    """Classifies 1,500 visits into the six commonest diagnoses, and prints the verdict on 300 others."""
    rows = [{"id": row["id"], "split": row["split"], "text": row["input"], "label": row["answer"].split(";")[0]}
            for row in visits.training + visits.development]
    common = dict(collections.Counter(row["label"] for row in rows).most_common(6))
    splits = [[row for row in rows if row["label"] in common and row["split"] == split][:size]
              for split, size in (("train", 1500), ("development", 300))]
    flags, config = visits.flags, Path("diagnoses.toml")
    config.unlink(missing_ok=True)
    visits.program.run("init", "--output", config, "--notes", write_rows(Path("diagnoses.csv"), splits[0] + splits[1]),
                       "--text=text", "--label=label", "--patient=id", f"--model={flags.model}", "--practice",
                       f"--epsilon={flags.epsilon}", "--patients=1500", f"--effort={flags.effort}",
                       "--backend=plain-int8", *visits.settings())
    print(visits.program.run("train", config).output)


def llama_speed(visits: Visits) -> None:
    """Prints how fast llama.cpp reads a prompt of 512 tokens with the same model in Q8_0."""
    from gguf_files import write_q8_0  # noqa: PLC0415 (only this command needs PyTorch)
    from model_files import ModelFiles  # noqa: PLC0415

    write_q8_0(Path("q8_0.gguf"), ModelFiles(visits.flags.model))
    (peer,) = measure("llama-bench", "-m", "q8_0.gguf", "-p", 512, "-n", 0, "-r", 5, "-ngl", 0,
                      "-t", len(os.sched_getaffinity(0)), "-o", "json").result()
    print(f"llama.cpp, build {peer['build_number']}: {peer['avg_ts']:.0f} tokens/s")


def opacus_peer(visits: Visits) -> None:
    from coded_visits_opacus import OpacusPeer, Trial  # noqa: PLC0415 (only this command needs Opacus)

    flags = visits.flags
    examples = read_rows(flags.corpora / "neiss/examples.csv") if flags.few_shot else []
    peer = OpacusPeer(flags.model, INSTRUCTION, examples)
    peer.train(visits.training, Trial(float(flags.epsilon), flags.batch_size, flags.learning_rate, 60 * flags.minutes))
    answers = peer.answers(visits.development, ANSWER_TOKENS)
    write_rows(Path("opacus-answers.csv"), [{"answer": answer} for answer in answers])
    visits.print_exact("Opacus", answers)


def open_visits(flags: argparse.Namespace) -> Visits:
    """Enters the work folder, and downloads the model."""
    program = Program(flags.program.resolve(), flags.work.resolve())
    program.folder.mkdir(parents=True, exist_ok=True)
    os.chdir(program.folder)
    program.run("model", "download", flags.model)
    return Visits(program, flags)


def main() -> None:
    commands = {"one": one_hospital, "blind": blind, "hospitals": hospitals, "alone": alone,
                "diagnoses": diagnoses, "llama": llama_speed, "opacus": opacus_peer}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=commands)
    add_visit_arguments(parser)
    parser.add_argument("--epsilon", default="8")
    parser.add_argument("--effort", default="standard")
    parser.add_argument("--start", type=lambda path: Path(path).resolve(), help="adapter from which `alone` starts")
    parser.add_argument("--minutes", type=float, default=8, help="processor time for the steps of Opacus")
    parser.add_argument("--batch-size", type=int, default=128, help="expected size of a batch in Opacus")
    parser.add_argument("--learning-rate", type=float, default=3e-3, help="of Adam in Opacus")
    parser.add_argument("--few-shot", action="store_true", help="put the examples into the prompts of Opacus")
    flags = parser.parse_args()
    commands[flags.command](open_visits(flags))


if __name__ == "__main__":
    main()
