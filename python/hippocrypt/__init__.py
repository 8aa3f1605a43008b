"""Hospitals fine-tune a language model together without showing anyone their text.

>>> import hippocrypt
>>> run = hippocrypt.simulate("three_hospitals", settings={"run.rounds": 2})
>>> run.budget()

Results are dataclasses, so that pandas.DataFrame(run.budget()) is a table. call() runs every other command of the
program.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Mapping

from hippocrypt._program import HippocryptError, call
from hippocrypt._run import (
    HospitalBudget,
    HospitalResult,
    Report,
    Round,
    RoundBudget,
    RoundReader,
    Run,
    number,
)

__all__ = ["HippocryptError", "HospitalBudget", "HospitalResult", "Plan", "Report", "Round", "RoundBudget", "Run",
           "call", "download", "generate", "plan", "print_round", "simulate"]

Settings = Mapping[str, object]


@dataclass(frozen=True)
class Plan:
    """What a run will cost."""

    run: str
    rounds: int
    epsilon: float  #: the highest of a hospital
    seconds: float
    memory_bytes: int
    server_bytes_up: int  #: from all hospitals to the blind server, in the whole run
    server_bytes_down: int
    warnings: tuple[str, ...]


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
        parts.append(f"epsilon {found.epsilon:.2f}")
    print("; ".join([*parts, f"{found.seconds:.0f} s"]), flush=True)


def simulate(config: str | Path | None = None, *, settings: Settings | None = None,  # noqa: PLR0913
             resume: str | Path | Run | None = None, runs: str | Path = "runs",
             on_round: Callable[[Round], None] | None = print_round, first_use: bool = False) -> Run:
    """Runs a whole federation on this machine, or continues one that was stopped.

    `config` is a TOML file or the name of an example; `settings` replace those in it, as {"run.rounds": 2} does.
    `first_use` states that a new account's patients were never trained on, although its notes overlap another's.
    """
    arguments: list[str | Path] = ["simulate", "--runs", runs, *flags_of(settings)]
    if config is not None:
        arguments.append(config)
    if first_use:
        arguments.append("--first-use")
    if resume is not None:
        arguments += ["--resume", resume.folder if isinstance(resume, Run) else Run(resume, runs).folder]
    reader = RoundReader()

    def hear(event: dict[str, Any]) -> None:
        found = reader.read(event)
        if found is not None and on_round is not None:
            on_round(found)

    return Run(Path(call(*arguments, on_event=hear)["adapter"]).parent)


def plan(config: str | Path, *, settings: Settings | None = None) -> Plan:
    """Forecasts what a run will cost. It times a few steps, which takes some seconds."""
    forecast = call("plan", config, *flags_of(settings))
    hospitals = forecast["hospitals"]
    traffic = forecast["server"]["run"]
    return Plan(forecast["run"], forecast["rounds"], max(number(one["privacy"]["end"]["epsilon"]) for one in hospitals),
                forecast["time"]["run_seconds"], forecast["memory"]["peak_bytes"], traffic["up"], traffic["down"],
                tuple(f"{one['name']}: {text}" for one in hospitals for text in one["warnings"]))


def download(name: str) -> Path:
    """Downloads a model into the Hugging Face cache, where its name then finds it, and returns its folder."""
    return Path(call("model", "download", name)["path"])


def generate(prompt: str, *, model: str | Path = "data/model", adapter: str | Path | Run | None = None,
             max_tokens: int = 256, greedy: bool = False) -> str:
    """Continues a prompt.

    `model` is a folder, a GGUF file, a Hugging Face name or ollama:NAME; the default ships with the program.
    """
    arguments: list[str | Path] = ["generate", "--model", model, "--max-tokens", str(max_tokens), f"--prompt={prompt}"]
    if adapter is not None:
        arguments += ["--adapter", adapter.adapter if isinstance(adapter, Run) else adapter]
    if greedy:
        arguments.append("--greedy")
    text: str = call(*arguments)["outputs"][0]["text"]
    return text


def flags_of(settings: Settings | None) -> list[str]:
    """The settings as --set takes them: values are TOML, which writes most as JSON does."""
    flags = []
    for key, value in (settings or {}).items():
        text = str(value) if isinstance(value, float) else json.dumps(value, default=str)
        flags += ["--set", f"{key}={text}"]
    return flags
