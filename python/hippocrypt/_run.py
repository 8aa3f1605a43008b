"""A run, and what it left in its folder."""

from __future__ import annotations

import html
import json
from collections.abc import Iterable
from dataclasses import asdict, dataclass, field, fields, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any, TypeVar

from hippocrypt._curves import write_tensorboard
from hippocrypt._program import HippocryptError, call

if TYPE_CHECKING:
    import pandas

Row = TypeVar("Row")


class Table(list[Row]):
    """A list of results that is also a table: to_pandas() gives a DataFrame, and a notebook shows it as one."""

    def __init__(self, rows: Iterable[Row] = (), kind: type | None = None) -> None:
        super().__init__(rows)
        #: the names of the columns, also of an empty table; None: whichever the rows have
        self.columns = None if kind is None else [one.name for one in fields(kind)]

    def to_pandas(self) -> pandas.DataFrame:
        """Returns a DataFrame with a column for each field, but for those of shared noise only if it was used.

        It needs pandas.
        """
        import pandas  # noqa: PLC0415

        columns = self.columns
        if columns and all(getattr(row, "collusion_epsilon", None) is None for row in self):
            columns = [name for name in columns if not name.startswith("collusion_")]
        return pandas.DataFrame(list(self), columns=columns)

    def _repr_html_(self) -> str | None:
        try:
            page: str | None = self.to_pandas()._repr_html_()
        except ImportError:
            return None
        return page


@dataclass(frozen=True)
class Round:
    """A round, or an attempt that was given up."""

    round: int
    outcome: str  #: closed, retried or skipped
    contributed: int  #: hospitals
    absent: str  #: the others, each with the cause
    loss: float | None  #: mean of the training losses
    epsilon: float | None  #: the highest that a hospital has spent by now
    seconds: float
    bytes_up: int  #: from all hospitals to the aggregator
    bytes_down: int
    epsilon_text: str = ""  #: as the program rounds it; empty for runs of earlier releases
    collusion_epsilon: float | None = None  #: with shared noise: the epsilon if all other hospitals collude
    collusion_epsilon_text: str = ""
    #: after the round, if it was measured; only Run.metrics() knows it, so two rounds may be equal without it
    heldout_loss: float | None = field(default=None, compare=False)


@dataclass(frozen=True)
class HospitalResult:
    """How well the model knows a hospital's held-out notes before and after the run."""

    hospital: str
    loss_before: float | None
    loss_after: float | None
    epsilon: float
    steps: int
    rounds_sat_out: int
    failure: str  #: empty: none
    collusion_epsilon: float | None = None  #: with shared noise: the epsilon if all other hospitals collude
    score: float | None = None  #: the verdict's measure on its notes, from 0 to 1, in a run of several hospitals


@dataclass(frozen=True)
class HospitalBudget:
    """What a hospital has spent in all its runs on the same notes."""

    hospital: str
    epsilon: float
    budget: float
    delta: float
    unit: str  #: what is protected: a patient or a note
    rounds_left: int | None
    collusion_epsilon: float | None = None  #: with shared noise: the epsilon if all other hospitals collude


@dataclass(frozen=True)
class RoundBudget:
    """What a hospital had spent after a round."""

    hospital: str
    run: str
    round: int
    epsilon: float
    steps: int
    noise_multiplier: float
    sampling_rate: float
    collusion_epsilon: float | None = None  #: with shared noise: the epsilon if all other hospitals collude


@dataclass(frozen=True)
class BudgetEvent:
    """What a hospital had spent after an event of its account. Later events never change it."""

    hospital: str
    event: str  #: "round", "evaluation", "overlap" or "limit"
    run: str
    round: int  #: of an evaluation: the round that follows it
    epsilon: float
    delta: float
    limit: float  #: of that time; infinite if there was none, or none is on record
    reason: str | None = None  #: why an event that charges nothing has changed the figures
    collusion_epsilon: float | None = None  #: with shared noise: the epsilon if all other hospitals collude


@dataclass(frozen=True)
class Report:
    """A run as one HTML page; a notebook shows it."""

    path: Path

    def _repr_html_(self) -> str:
        page = html.escape(self.path.read_text(encoding="utf-8"))
        return f'<iframe srcdoc="{page}" style="width: 100%; height: 40em; border: 1px solid #ccc"></iframe>'


def number(value: float | str | None) -> float:
    """A number of the program's JSON, in which some have no end."""
    return float("inf") if value is None or value == "unlimited" else float(value)


def _collusion_epsilon(figures: dict[str, Any]) -> float | None:
    return number(figures["collusion_epsilon"]) if "collusion_epsilon" in figures else None


class RoundReader:
    """Makes rounds of the lines of metrics.jsonl."""

    def __init__(self) -> None:
        self._epsilon: float | None = None
        self._epsilon_text = ""
        self._collusion: tuple[float | None, str] = (None, "")

    def read(self, event: dict[str, Any]) -> Round | None:
        if event["event"] == "hospital" and event["epsilon"] is not None:
            self._epsilon = max(self._epsilon or 0.0, number(event["epsilon"]))
            if self._epsilon == number(event["epsilon"]):
                self._epsilon_text = event.get("epsilon_text", "")
            second = _collusion_epsilon(event)
            if second is not None and second >= (self._collusion[0] or 0.0):
                self._collusion = (second, event["collusion_epsilon_text"])
        if event["event"] != "round":
            return None
        absent = ", ".join(f"{name} ({why['cause']})" for name, why in event["absent"].items())
        return Round(event["round"], event["outcome"], len(event["contributed"]), absent, event["loss"], self._epsilon,
                     event["seconds"], event["bytes_up"], event["bytes_down"], self._epsilon_text, *self._collusion)


class Run:
    """A run by its folder, or by its name: under `runs`, or wherever the commands find it."""

    def __init__(self, name: str | Path, runs: str | Path = "runs") -> None:
        named = Path(runs) / name
        self.folder = named if named.is_dir() else Path(name)
        if (self.folder / "metrics.jsonl").is_file():
            return
        try:
            self.folder = Path(call("runs", f"--runs={runs}", "--", name)["runs"][0]["folder"])
        except HippocryptError as error:
            if error.code != "not_found":
                raise
            raise FileNotFoundError(f"there is no run {name} in {runs} or in a study here, "
                                    "nor is it a run's folder") from None

    def __repr__(self) -> str:
        return f"Run({str(self.folder)!r})"

    @property
    def adapter(self) -> Path:
        """The folder of the trained adapter, in PEFT's layout."""
        return self.folder / "adapter"

    @property
    def verdict(self) -> str | None:
        """The sentence that says whether the run helped; None if it has not finished."""
        file = self.folder / "verdict.json"
        return str(json.loads(file.read_text(encoding="utf-8"))["sentence"]) if file.is_file() else None

    @property
    def evaluation(self) -> dict[str, Any] | None:
        """The result of the private evaluation; None if the run has none."""
        file = self.adapter / "evaluation.json"
        return dict(json.loads(file.read_text(encoding="utf-8"))) if file.is_file() else None

    @property
    def own_model(self) -> dict[str, Any] | None:
        """How an internal model from a study compares with the study's and with one alone; None for other runs."""
        file = self.folder / "own_model.json"
        return dict(json.loads(file.read_text(encoding="utf-8"))) if file.is_file() else None

    def hospitals(self) -> Table[HospitalResult]:
        """One for each hospital. Epsilon is NaN at an aggregator, which has no ledgers."""
        file = self.folder / "verdict.json"
        scores = json.loads(file.read_text(encoding="utf-8")).get("hospitals", {}) if file.is_file() else {}
        return Table((HospitalResult(one["name"], one["loss_before"], one["loss_after"],
                                     number(one["epsilon"]) if one["ledger"] else float("nan"),
                                     one["steps"], one["rounds_sat_out"], one["failure"], _collusion_epsilon(one),
                                     scores.get(one["name"], {}).get("value"))
                      for one in self._record()["hospitals"]), HospitalResult)

    def events(self, kind: str | None = None) -> Table[dict[str, Any]]:
        """The lines of metrics.jsonl: all, or those of one kind, such as "step"."""
        events: Table[dict[str, Any]] = Table()
        with (self.folder / "metrics.jsonl").open("rb") as lines:
            for line in lines:
                try:
                    event = json.loads(line)
                except ValueError:
                    continue  # a crash cut it short
                if kind in (None, event["event"]):
                    events.append(event)
        return events

    def metrics(self) -> Table[Round]:
        """One for each round, in order."""
        rounds = {found.round: found for found in map(RoundReader().read, self.events()) if found is not None}
        heldout = self._heldout_losses()
        return Table((replace(one, heldout_loss=heldout.get(one.round)) for one in rounds.values()), Round)

    def to_tensorboard(self, folder: str | Path) -> Path:
        """Writes the losses and epsilon by round for `tensorboard --logdir`, as a run with this one's name."""
        start = {"round": 0, "heldout_loss": self._heldout_losses().get(0)}
        write_tensorboard(Path(folder, self.folder.name), [start, *map(asdict, self.metrics())])
        return Path(folder)

    def budget(self) -> Table[HospitalBudget]:
        """One for each hospital whose ledger is here, so none at an aggregator: see statement()."""
        return Table((HospitalBudget(one["name"], number(one["epsilon"]), number(one["budget"]), one["delta_total"],
                                     one["unit"], one.get("rounds_left"), _collusion_epsilon(one))
                      for one in self._budgets()), HospitalBudget)

    def budget_by_round(self) -> Table[RoundBudget]:
        """One for each hospital and round."""
        return Table((RoundBudget(one["name"], row["run"], row["round"], number(row["epsilon"]), row["steps"],
                                  row["sigma"], row["q"], _collusion_epsilon(row))
                      for one in self._budgets() for row in one["rounds"]), RoundBudget)

    def budget_history(self) -> Table[BudgetEvent]:
        """One for each hospital and event: the rounds, and also evaluations, overlaps and new limits."""
        return Table((BudgetEvent(one["name"], row["event"], row["run"], row["round"], number(row["epsilon"]),
                                  row["delta"], number(row["limit"]), row.get("reason"), _collusion_epsilon(row))
                      for one in self._budgets() for row in one["history"]), BudgetEvent)

    def errors(self) -> Table[dict[str, Any]]:
        """The model's errors in all held-out notes, the most frequent first, as `eval --errors` lists them."""
        verdict = self.folder / "verdict.json"
        task = json.loads(verdict.read_text(encoding="utf-8"))["evaluation"] if verdict.is_file() else ""
        if not task:
            raise ValueError(f"{self.folder} is no finished run of extraction or classification on notes here")
        listed = self.folder / "errors.jsonl"
        call("eval", task, f"--run={self.folder}", f"--errors={listed}")
        with listed.open(encoding="utf-8") as lines:
            return Table(map(json.loads, lines))

    def statement(self) -> dict[str, Any]:
        """The privacy statement of the model as a whole; its "headline" is the sentence to quote."""
        return dict(call("budget", self.folder, "--statement")["model"])

    def report(self, *, shareable: bool = False) -> Report:
        """Writes the internal report, or with `shareable` the one that may leave the hospital."""
        flags = ["--shareable"] if shareable else []
        return Report(Path(call("report", self.folder, *flags)["report"]))

    def _record(self) -> dict[str, Any]:
        return dict(json.loads((self.folder / "run.json").read_text(encoding="utf-8")))

    def _heldout_losses(self) -> dict[int, float]:
        """Returns the hospitals' mean by the rounds that were over."""
        record = self._record() if (self.folder / "run.json").is_file() else {"hospitals": []}
        losses = {}
        for event in self.events():
            if event.get("heldout_loss") is None:
                continue
            if event["event"] == "round":
                losses[event["round"] - 1] = event["heldout_loss"]
            elif event["event"] == "evaluation":
                losses[event["step"] // record.get("steps_per_round", 1)] = event["heldout_loss"]
        for key, rounds in (("loss_before", 0), ("loss_after", record.get("rounds", 0))):
            known = [one[key] for one in record["hospitals"] if one[key] is not None]
            if known and (key == "loss_before" or "kept_round" not in record):
                losses[rounds] = sum(known) / len(known)
        return losses

    def _budgets(self) -> list[dict[str, Any]]:
        hospitals: list[dict[str, Any]] = call("budget", self.folder).get("hospitals", [])
        return hospitals
