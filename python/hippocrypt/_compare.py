"""Compares simulations that differ in some of their settings."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from hippocrypt._config import configuration
from hippocrypt._curves import write_tensorboard
from hippocrypt._notes import HospitalNotes, NoteFiles, ReadOptions
from hippocrypt._program import call
from hippocrypt._run import Report, Table
from hippocrypt._settings import Settings, toml_of
from hippocrypt._strategy import StrategyServer

MEASURES = ("loss", "f1", "exact", "rouge", "content", "accuracy", "epsilon", "bytes", "seconds")


@dataclass(frozen=True)
class Comparison:
    """The results of compare(). A notebook shows its page."""

    folder: Path
    result: dict[str, Any] = field(repr=False)  #: as `hippocrypt compare --json` prints it

    def runs(self) -> Table[dict[str, Any]]:
        """Returns a row for each arm and seed, with its measures and the settings that the recipe has varied."""
        return Table({**self._names(arm, seed), **{key: arm[key]["values"][seed] for key in MEASURES if key in arm},
                      **arm["derived"]}
                     for arm in self.result["arms"] for seed in range(self.result["seeds"]))

    def curves(self) -> Table[dict[str, Any]]:
        """Returns a row for each arm, seed and round, with the training loss and the held-out loss after the round."""
        return Table({**self._names(arm, seed), **point}
                     for arm in self.result["arms"] for seed, curve in enumerate(arm["curves"]) for point in curve)

    def to_tensorboard(self, folder: str | Path) -> Path:
        """Writes the learning curves for `tensorboard --logdir`, with a run for each arm and seed."""
        for arm in self.result["arms"]:
            for seed, curve in enumerate(arm["curves"], self.result["first_seed"]):
                name = arm["name"].replace("/", "-").lstrip(".")
                write_tensorboard(Path(folder, f"{name}, seed {seed}"), curve)
        return Path(folder)

    def _names(self, arm: Mapping[str, Any], seed: int) -> dict[str, Any]:
        target = arm["target_epsilon"]
        return {"arm": arm["name"], "target_epsilon": None if target is None else float(target),
                "seed": self.result["first_seed"] + seed}

    def _repr_html_(self) -> str:
        return Report(self.folder / "comparison.html")._repr_html_()


def compare(config: str | Path | None = None, *, arms: Mapping[str, Settings] | None = None,  # noqa: PLR0913
            epsilons: Iterable[float] | None = None, seeds: int | None = None, measures: Iterable[str] | None = None,
            notes: HospitalNotes | None = None, settings: Settings | None = None, output: str | Path | None = None,
            runs: str | Path = "runs", read_options: ReadOptions | None = None, **study: object) -> Comparison:
    """Simulates every arm with several seeds, on synthetic or public notes.

    `arms` gives each arm's name and the settings that it changes, and the first is the baseline. With `epsilons`,
    every arm runs at each of them. Without `arms`, `config` may be a comparison's file. `output` is the folder of
    the results, whose finished runs a second call with the same `config` file uses again.
    The rest is as for simulate().
    """
    budgets = [] if epsilons is None else [float(one) for one in epsilons]
    if study:
        study = {"practice": True, **({"epsilon": min(budgets)} if budgets else {}), **study}
    name = str(study.get("name") or Path(config or "study").stem)
    folder = Path(output) if output is not None else Path("comparisons", name)
    server = StrategyServer()
    flags: list[object] = [f"--output={folder}", *(f"--epsilon={one}" for one in budgets),
                           *(f"--measures={one}" for one in measures or ()),
                           *([] if seeds is None else [f"--seeds={seeds}"])]
    for arm, changes in (arms or {}).items():
        flags.append(f"--arm={arm_of(arm, server.named(changes))}")
    with NoteFiles(runs) as files:
        words = configuration(config, study, server.named(settings), files, notes, several=True,
                              read_options=read_options)
        with server as connection:
            return Comparison(folder, call("compare", *words, *flags, **connection))


def arm_of(name: str, changes: Settings) -> str:
    """Returns the TOML table of an arm. Its key "hospitals" says how they train, and the others are settings."""
    settings = dict(changes)
    hospitals = settings.pop("hospitals", "federated")
    return toml_of({"name": str(name), "hospitals": hospitals, "set": settings})
