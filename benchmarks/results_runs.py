"""Trains and scores one row of the results page with one seed."""

import dataclasses
import json
import os
import resource
import sys
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

from local_federation import HOSPITALS
from local_parties import Parties
from local_runs import Program, write_notes
from measured_run import MeasuredRun, measure
from results_clinical import cantemist_folders, coded_mentions, write_training_terms
from results_corpora import PHRASE_CORPORA, deal, part, read_corpus, read_lines, text_of

MINILM, BERT = "sentence-transformers/all-MiniLM-L6-v2", "google-bert/bert-base-uncased"
MULTILINGUAL = "sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2"
PATIENTS = {"phee": 3000, "ncbi": 6000, "ncbi-abstracts": 600, "negex": 1100, "nubes": 7000, "cantemist": 500}

Figures = dict[str, float]


@dataclasses.dataclass
class Row:
    name: str
    title: str
    corpus: str = "phee"
    model: str = MINILM
    effort: str = "standard"
    epsilon: str = "8"
    hospitals: int = 1
    alone: int | None = None  # the only one of the hospitals that trains
    patients: int | None = None  # keeps only so many training notes
    pooled: bool = False  # one hospital gets the notes of all
    peer: str | None = None
    blind: bool = False
    settings: tuple[str, ...] = ()
    own_kind: str | None = None  # only the first hospital annotates this kind
    calibration: bool = False


def cost_of(process: MeasuredRun) -> Figures:
    return {"minutes": process.processor_seconds / 60, "memory, GB": process.peak_bytes / 1e9}


class Trial:
    def __init__(self, program: Program, row: Row, seed: int, corpora: Path, heldout: str) -> None:
        notes = read_corpus(program, row.corpus, corpora, heldout)
        self.corpora, self.heldout = corpora, heldout
        self.program, self.row, self.notes, self.seed = program, row, notes, seed
        self.data = write_notes(program.folder / "all.jsonl", notes)
        self.config = program.folder / "study.toml"

    def run(self) -> Figures:
        if self.row.peer:
            return self.run_peer()
        files = self.hospital_files()
        self.init(files)
        if self.row.own_kind:
            self.declare_annotated(files[1:])
        if self.row.blind:
            return self.run_blind(files)
        run = self.program.train("simulate" if len(files) > 1 else "train", self.config)
        figures = cost_of(run.process) | self.score_run(run.folder)
        private = run.process.result().get("evaluation")
        if private and (after := private["after"]):
            figures |= {"private F1": 100 * after["value"], "±": 50 * (after["high"] - after["low"])}
        return figures

    def hospital_files(self) -> list[Path]:
        row = self.row
        are_many = row.hospitals > len(HOSPITALS)
        shares = [part(share, "train")[:row.patients] + part(share, "heldout")[:1 if are_many else row.patients]
                  for share in deal(self.notes, row.hospitals, self.seed)]
        if row.alone is not None:
            shares = [shares[row.alone]]
        if row.pooled:
            shares = [[note for share in shares for note in share]]
        names = [f"site-{i + 1}" for i in range(len(shares))] if are_many else HOSPITALS
        return [write_notes(self.program.folder / f"{name}.jsonl", share)
                for name, share in zip(names, shares, strict=False)]

    def init(self, files: list[Path]) -> None:
        row = self.row
        kinds = sorted({span["kind"] for note in self.notes for span in note.get("spans", [])})
        task = ["--task", "assertion"] if row.corpus in PHRASE_CORPORA else ["--kinds", *kinds]
        patients = row.patients or PATIENTS[row.corpus] // row.hospitals
        self.program.run(
            "init", "--output", self.config, "--notes", *files, "--model", row.model, "--practice",
            "--epsilon", row.epsilon, "--effort", row.effort, "--accept-found",
            "--patients", patients * (row.hospitals if row.pooled else 1),
            *task, *self.reading(),
            "--backend", "encrypted" if row.blind else "auto",
            *(f"--set={setting}" for setting in (f"run.seed={self.seed}", *row.settings)))

    def declare_annotated(self, files: list[Path]) -> None:
        kinds = sorted({span["kind"] for note in self.notes for span in note.get("spans", [])} - {self.row.own_kind})
        text = self.config.read_text()
        for file in files:
            text = text.replace(f'notes = "{file}"', f'notes = {{path = "{file}", annotated = {json.dumps(kinds)}}}')
        self.config.write_text(text)

    def reading(self) -> list[str]:
        return [] if "patient_id" in self.notes[0] else ["--patient", "none"]

    def score_run(self, run: Path) -> Figures:
        if self.row.corpus in PHRASE_CORPORA:
            return self.score_assertion(run)
        figures = self.score("--no-base", "--adapter", run / "adapter")
        if self.row.calibration:
            figures |= self.score_confidences(run)
        return figures | self.score_codes(run) if self.row.corpus == "cantemist" else figures

    def score_confidences(self, run: Path) -> Figures:
        """Returns the expected calibration error in ten bins. A mention is right if its kind and offsets are."""
        notes, table = part(self.notes, "heldout"), self.program.folder / "found.jsonl"
        texts = write_notes(self.program.folder / "texts.jsonl",
                            ({"note_id": str(i), "text": text_of(note)} for i, note in enumerate(notes)))
        self.program.run("extract", "--run", run, texts, "--output", table)
        marked = {(str(i), span["kind"], span["start"], span["end"])
                  for i, note in enumerate(notes) for span in note.get("spans", [])}
        found, gaps = [row for row in read_lines(table) if row["kind"]], [0.0] * 10
        for row in found:
            is_right = (row["note"], row["kind"], row["begin"], row["end"]) in marked
            gaps[min(int(10 * row["confidence"]), 9)] += row["confidence"] - is_right
        return {"calibration error": 100 * sum(map(abs, gaps)) / len(found)}

    def score_assertion(self, run: Path) -> Figures:
        scored = self.program.run("eval", "assertion", "--run", run, "--data", self.data, "--json")
        classes = scored.result()["models"][-1]["assertions"]
        return ({f"F1 of {name}": 100 * classes[name]["f1"] for name in ("absent", "possible") if name in classes}
                | {name: 100 * classes["absent"][name] for name in ("precision", "recall")})

    def score_codes(self, run: Path) -> Figures:
        """A mention is right if both its offsets and its code are. One without a code is wrong."""
        terms = write_training_terms(self.corpora, self.program.folder)
        cases = write_notes(self.program.folder / "cases.jsonl", (
            {"patient_id": file.stem, "text": file.read_bytes().decode()}
            for folder in cantemist_folders(self.corpora, self.heldout) for file in folder.glob("*.txt")))
        table = self.program.folder / "coded.jsonl"
        self.program.run("extract", "--run", run, cases, "--codes", terms, "--output", table)
        found = {(row["patient"], row["begin"], row["end"], row["code"])
                 for row in read_lines(table) if row["kind"]}
        marked = {(m.note, m.start, m.end, m.code) for m in coded_mentions(self.corpora, self.heldout)}
        return {"F1 with the code": 200 * len(found & marked) / (len(found) + len(marked))}

    def score(self, *source: object) -> Figures:
        scored = self.program.run("eval", "extraction", *source, "--data", self.data, *self.reading(), "--json")
        model = scored.result()["models"][-1]
        strict = model["all"]["strict"]
        return {"strict F1": 100 * strict["f1"], "precision": 100 * strict["precision"],
                "recall": 100 * strict["recall"]} | {
                    f"F1 of {kind}": 100 * own["strict"]["f1"] for kind, own in model["kinds"].items()}

    def run_peer(self) -> Figures:
        row, table = self.row, self.program.folder / "predictions.jsonl"
        process = measure(sys.executable, Path(__file__).with_name("results_peers.py"), row.peer,
                          self.data, table, "--model", row.model, "--epsilon", row.epsilon,
                          "--seed", self.seed, OMP_NUM_THREADS=1)
        process.processor_seconds = process.result()
        return cost_of(process) | self.score("--predictions", table)

    def run_blind(self, files: list[Path]) -> Figures:
        """Every party is a process, and a relay counts the bytes to and from the server."""
        built = self.program.path.parent
        os.environ["PATH"] = os.pathsep.join([str(built), str(built / "server"), os.environ["PATH"]])
        parties = Parties(self.program.folder / "parties", HOSPITALS)
        shared = [line for line in self.config.read_text().splitlines() if not line.startswith("notes =")]
        for file in parties.folder.glob("*/federation.toml"):
            file.write_text("\n".join(shared))
        for file in files:
            file.replace(parties.folder / file.stem / "notes.jsonl")
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        with ThreadPoolExecutor() as pool, parties.server(Path(self.row.model)), \
                parties.aggregator() as aggregator:
            joins = [pool.submit(self.program.run, "join", parties.folder / name / "site.toml")
                     for name in HOSPITALS]
            peak = max(join.result().peak_bytes for join in as_completed(joins))
            aggregator.wait()
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        seconds = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
        adapter = next(parties.folder.glob("aggregator/state/runs/*/adapter"))
        return self.score("--no-base", "--model", self.row.model, "--adapter", adapter) | {
            "minutes": seconds / 60, "memory, GB": peak / 1e9, "traffic, GB": parties.line.bytes / 1e9}
