"""Hospitals fine-tune a language model together without showing anyone their text.

>>> import hippocrypt
>>> run = hippocrypt.simulate("three_hospitals", settings={"run.rounds": 2})
>>> run.budget()
>>> hippocrypt.Model("my-run").predict(["Chest pain.", "A seizure."])

Notes may be pandas DataFrames or Parquet files, and results become DataFrames by .to_pandas(). call() runs every other
command of the program.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from hippocrypt._compare import Comparison, compare
from hippocrypt._config import configuration
from hippocrypt._model import Model
from hippocrypt._notes import HospitalNotes, NoteFiles, ReadOptions, by_hospital
from hippocrypt._program import HippocryptError, HippocryptWarning, call
from hippocrypt._run import (
    BudgetEvent,
    HospitalBudget,
    HospitalResult,
    Report,
    Round,
    RoundBudget,
    RoundReader,
    Run,
    Table,
    number,
)
from hippocrypt._settings import Settings
from hippocrypt._strategy import Contributions, Strategy, StrategyServer
from hippocrypt._tasks import classify, evaluate, extract, generate_table

__version__ = "0.6.0"
__all__ = ["BudgetEvent", "Comparison", "Contributions", "HippocryptError", "HippocryptWarning", "HospitalBudget",
           "HospitalResult", "Model", "Plan", "Report", "Round", "RoundBudget", "Run", "Strategy", "Table", "call",
           "classify", "compare", "download", "evaluate", "extract", "generate", "generate_table", "plan",
           "print_round", "simulate", "train"]


@dataclass(frozen=True)
class Plan:
    """What a run will cost."""

    run: str
    rounds: int
    epsilon: float  #: the highest of a hospital, if no crash wastes a batch
    seconds: float
    memory_bytes: int
    server_bytes_up: int  #: from all hospitals to the blind server, in the whole run
    server_bytes_down: int
    warnings: tuple[str, ...]
    #: each with "code", "level" and "text"
    notices: tuple[dict[str, str], ...] = field(default=(), compare=False, repr=False)
    epsilon_at_most: float = float("inf")  #: the same after any crashes
    collusion_epsilon: float | None = None  #: with shared noise: `epsilon_at_most` if all other hospitals collude
    headline: str = ""  #: what the model's statement will say; the epsilons above are what ledgers will have spent
    epochs: float | None = None  #: like the next two, it is None for a run that only evaluates
    batch_size: float | None = None
    learning_rate: float | None = None


def print_round(found: Round) -> None:
    """One line."""
    parts = [f"round {found.round}: {found.contributed} contributed"]
    if found.outcome != "closed":
        parts = [f"round {found.round}: {found.outcome}"]
    if found.absent:
        parts.append(f"without {found.absent}")
    if found.loss is not None:
        parts.append(f"training loss {found.loss:.4f}")
    if found.epsilon is not None:
        parts.append(f"epsilon {found.epsilon_text or found.epsilon} spent")
    if found.collusion_epsilon is not None:
        parts.append(f"{found.collusion_epsilon_text} if all other hospitals collude")
    print("; ".join([*parts, f"{found.seconds:.0f} s"]), flush=True)


def simulate(config: str | Path | None = None, *, notes: HospitalNotes | None = None,  # noqa: PLR0913
             settings: Settings | None = None, resume: str | Path | Run | None = None,
             from_adapter: str | Path | Run | None = None, runs: str | Path = "runs",
             on_round: Callable[[Round], None] | None = print_round, first_use: bool = False,
             read_options: ReadOptions | None = None, allow_overlap: bool = False, allow_not_private: bool = False,
             allow_infinite_account: bool = False, **study: object) -> Run:
    """Runs a whole federation on this machine, or resumes one that was stopped.

    `config` is a TOML file or the name of an example; `settings` replace those in it, as {"run.rounds": 2} does.
    Without it, give `notes`, model=, epsilon= and patients=, a public upper bound on the patients of a hospital.
    name= names that run, and other keywords are flags of `hippocrypt init`, such as labels=[...] and effort="quick".
    With hospitals=, partition_by= or dirichlet=, `notes` is one table, which is divided among simulated hospitals.
    `notes` replace the notes of its hospitals: a DataFrame with a column "hospital", or {name: DataFrame or path}.
    DataFrames and Parquet are copied to `runs`/.notes, readable only by you, to resume and audit the run.
    `read_options` say how `notes` are read, as {"patient": "PATNR", "similar_ids": "same"} does.
    The setting "aggregation.strategy" may be a Strategy of your own, which a resumed run needs again.
    `from_adapter` starts from the adapter of an earlier run.
    `allow_overlap` trains although another account may have the same patients, and records that with both.
    `allow_not_private` accepts a result that depends on a model without noise, and so is not private.
    `allow_infinite_account` charges a run without noise to the privacy account, which no epsilon then bounds.
    `first_use` is accepted, but does not override an overlap.
    """
    flags = run_flags(resume, runs, study) + consent_flags(allow_not_private, allow_infinite_account)
    if from_adapter is not None:
        flags += ["--from-adapter", from_adapter.adapter if isinstance(from_adapter, Run) else from_adapter]
    server = StrategyServer()
    with NoteFiles(runs, allow_overlap=allow_overlap) as files:
        words = configuration(config, study, server.named(settings), files, notes, several=True,
                              read_options=read_options)
        with server as connection:
            return start(["simulate", *words, *flags], files, on_round, first_use=first_use,
                         allow_overlap=allow_overlap, connection=connection)


def train(config: str | Path | Run | None = None, *, notes: HospitalNotes | None = None,  # noqa: PLR0913
          hospital: str | None = None, settings: Settings | None = None, resume: str | Path | Run | None = None,
          runs: str | Path = "runs", on_round: Callable[[Round], None] | None = print_round,
          first_use: bool = False, read_options: ReadOptions | None = None, allow_overlap: bool = False,
          allow_not_private: bool = False, allow_infinite_account: bool = False, internal: bool = False,
          server: str | Path | None = None, public: bool = False, **study: object) -> Run:
    """Fine-tunes an adapter at one hospital, without a federation, or resumes a run that was stopped.

    `notes` is a DataFrame or a path. `hospital` chooses one if `config` names several; without `config`, it names
    the privacy account. With `internal`, the model has no noise, charges nothing and must stay in the hospital;
    `config` may then be a study's run, and Run.own_model compares with it. `server` is the pairing file of a
    remote blind server. With `public`, you declare that the notes are public or synthetic: the run has no noise, and
    a private run may start from it. The rest is as for simulate().
    """
    config = config.folder if isinstance(config, Run) else config
    if server is not None and study:
        study = {"server": server, **study}
    if internal and study:
        study = {"internal": True, "epsilon": "inf", **study}
    elif public and study:
        study = {"practice": True, "epsilon": "inf", **study}
    flags = run_flags(resume, runs, study) + consent_flags(allow_not_private, allow_infinite_account)
    flags += ["--internal"] if internal else []
    flags += ["--public"] if public else []
    if server is not None and not study:
        flags += ["--server", server]
    if hospital is not None and not study:
        flags += ["--hospital", hospital]
    with NoteFiles(runs, allow_overlap=allow_overlap) as files:
        if study and len(by_hospital(notes, hospital)) > 1:
            raise ValueError("the notes are of several hospitals; choose one with hospital=, or use simulate")
        words = configuration(config, study, settings, files, notes, hospital=hospital, read_options=read_options)
        return start(["train", *words, *flags], files, on_round, first_use=first_use, allow_overlap=allow_overlap)


def run_flags(resume: str | Path | Run | None, runs: str | Path, study: Settings) -> list[object]:
    """Returns the arguments that simulate and train share."""
    if resume is None:
        return ["--runs", runs]
    if study:
        raise TypeError(f"a resumed run keeps its settings; leave out {next(iter(study))}=")
    return ["--resume", resume.folder if isinstance(resume, Run) else Run(resume, runs).folder, "--runs", runs]


def consent_flags(not_private: bool, infinite_account: bool) -> list[object]:
    wanted = {"--allow-not-private": not_private, "--allow-infinite-account": infinite_account}
    return [flag for flag, is_set in wanted.items() if is_set]


def start(arguments: list[object], files: NoteFiles, on_round: Callable[[Round], None] | None, *,  # noqa: PLR0913
          first_use: bool, allow_overlap: bool, connection: dict[str, Any] | None = None) -> Run:
    """Runs simulate or train to its end. `connection` has further keywords of call()."""
    reader = RoundReader()

    def hear(event: dict[str, Any]) -> None:
        if event["event"] == "run_start":
            files.keep()
        found = reader.read(event)
        if found is not None and on_round is not None:
            on_round(found)

    try:
        result = call(*arguments, *(["--first-use"] if first_use else []),
                      *(["--allow-overlap"] if allow_overlap else []), on_event=hear, **(connection or {}))
    except HippocryptError:
        raise
    except BaseException:
        files.keep()  # The run may have begun while it was being interrupted.
        raise
    files.keep()
    return Run(Path(result["adapter"]).parent)


def plan(config: str | Path | None = None, *, notes: HospitalNotes | None = None, settings: Settings | None = None,
         runs: str | Path = "runs", read_options: ReadOptions | None = None, **study: object) -> Plan:
    """Forecasts what a run will cost. It times a few steps, which takes some seconds, and keeps no copy of `notes`."""
    with NoteFiles(runs) as files:
        forecast = call("plan", *configuration(config, study, settings, files, notes, read_options=read_options))
    hospitals = forecast["hospitals"]
    traffic = forecast["server"]["run"]
    return Plan(forecast["run"], forecast["rounds"],
                max((number(one["privacy"]["end"]["epsilon"]) for one in hospitals), default=0.0),
                forecast["time"]["run_seconds"], forecast["memory"]["peak_bytes"], traffic["up"], traffic["down"],
                tuple(f"{one['name']}: {text}" for one in hospitals for text in one["warnings"]),
                tuple(forecast.get("notices", ())),
                max((number(one["privacy"]["at_most"]) for one in hospitals), default=0.0),
                max((number(one["privacy"]["collusion_at_most"]) for one in hospitals
                     if "collusion_at_most" in one["privacy"]), default=None),
                forecast["privacy"]["headline"], **(forecast["training"] or {}))


def download(name: str) -> Path:
    """Downloads a model into the Hugging Face cache, where its name then finds it, and returns its folder."""
    return Path(call("model", "download", name)["path"])


def generate(prompt: str, *, model: str | Path | None = None, adapter: str | Path | Run | None = None,
             max_tokens: int | None = None, greedy: bool = False) -> str:
    """Continues a prompt, or answers it if the adapter writes answers. generate_table() takes many notes.

    `model` is a folder, a GGUF file, a Hugging Face name or ollama:NAME. The default is the base model that the
    adapter records, or else the one that ships with the program. `max_tokens` is the adapter's limit, or else 256.
    """
    arguments: list[str | Path] = ["generate", f"--prompt={prompt}"]
    if max_tokens is not None:
        arguments.append(f"--max-tokens={max_tokens}")
    folder = adapter.adapter if isinstance(adapter, Run) else adapter
    if folder is not None:
        arguments += ["--adapter", folder]
    if model is not None:
        arguments += ["--model", model]
    elif folder is None or not (Path(folder).is_file() or Path(folder, "adapter_record.json").is_file()):
        arguments += ["--model", "data/model"]
    if greedy:
        arguments.append("--greedy")
    text: str = call(*arguments)["outputs"][0]["text"]
    return text
