#!/usr/bin/env python3
"""A researcher compares strategies in Python, and ours aggregate as Flower's do."""

import json
import os
import types
import unittest
import warnings
from collections.abc import Callable
from typing import Any

import flwr
import numpy
import safetensors.numpy
from module_scratch import ModuleScratch
from scratch import SOURCE
from tensorboard.backend.event_processing.event_accumulator import EventAccumulator

import hippocrypt  # isort: skip (module_scratch makes it importable)

HOSPITALS = ("st-anna", "riverside", "northgate")
ADAM = {"eta": 0.02, "beta_1": 0.8, "beta_2": 0.95, "tau": 1e-4}


class FlowerStrategy(hippocrypt.Strategy):
    """Hands each hospital's update to a strategy of Flower."""

    needs_each_update = True

    def __init__(self, name: str, **settings: float) -> None:
        self.name, self.settings = name, settings
        self.inner: Any = None

    def apply(self, values: Any, contributions: hippocrypt.Contributions) -> Any:  # noqa: ANN401
        packed = flwr.common.ndarrays_to_parameters
        if self.inner is None:
            self.inner = getattr(flwr.server.strategy, self.name)(initial_parameters=packed([values]), **self.settings)
        results = [(None, flwr.common.FitRes(flwr.common.Status(flwr.common.Code.OK, ""), packed([values + update]),
                                             weight, {}))
                   for update, weight in zip(contributions.updates, contributions.weights, strict=True)]
        return flwr.common.parameters_to_ndarrays(self.inner.aggregate_fit(contributions.round, results, [])[0])[0]


class Momentum(hippocrypt.Strategy):
    velocity: Any = 0

    def __init__(self, failing_round: int = 0) -> None:
        self.failing_round = failing_round

    def apply(self, values: Any, contributions: hippocrypt.Contributions) -> Any:  # noqa: ANN401
        if contributions.round == self.failing_round:
            raise ZeroDivisionError("a mistake of the researcher")
        assert contributions.summed and len(contributions.updates) == 1
        self.velocity = numpy.float32(0.5 * self.velocity + contributions.mean())
        return values + self.velocity

    def save(self) -> bytes:
        return bytes(self.velocity.tobytes())

    def restore(self, state: bytes) -> None:
        self.velocity = numpy.frombuffer(state, numpy.float32)


class PlainMomentum(hippocrypt.Strategy):
    """Has no save(), and keeps its velocity in `holder`."""

    def __init__(self, holder: object) -> None:
        self.holder, self.rounds = holder, 0

    def apply(self, values: Any, contributions: hippocrypt.Contributions) -> Any:  # noqa: ANN401
        state = self.holder if isinstance(self.holder, dict) else vars(self.holder)
        state["velocity"] = 0.9 * state.get("velocity", 0) + contributions.mean()
        self.rounds += 1
        return values + state["velocity"] / self.rounds


def interrupt(finished: hippocrypt.Round) -> None:
    raise KeyboardInterrupt


def values_of(run: hippocrypt.Run) -> Any:  # noqa: ANN401
    tensors = safetensors.numpy.load_file(run.adapter / "adapter_model.safetensors")
    return numpy.concatenate([tensors[name].ravel() for name in sorted(tensors)])


class Research(ModuleScratch):
    def setUp(self) -> None:
        self.enterContext(warnings.catch_warnings())
        warnings.simplefilter("ignore", hippocrypt.HippocryptWarning)

    def simulate(self, settings: dict[str, object], hospitals: tuple[str, ...] = HOSPITALS,
                 rounds: int = 3, on_round: Callable[[hippocrypt.Round], None] | None = None) -> hippocrypt.Run:
        """Takes five local steps in a round, without noise."""
        usual = {"run.steps_per_round": 5, "adapter.blocks": "last:1", "evaluation.every": 0, "secagg.enabled": False,
                 "task.max_answer_tokens": 4}
        return hippocrypt.simulate(notes={name: self.notes(name) for name in hospitals}, model=SOURCE / "data/model",
                                   practice=True, epsilon="inf", patients=40, rounds=rounds, on_round=on_round,
                                   settings=usual | settings)

    def notes(self, name: str) -> str:
        rows = (SOURCE / f"data/referrals/{name}.csv").read_text(encoding="utf-8").splitlines()
        kept = [rows[0], *[row for row in rows if ",train," in row][:40], *[row for row in rows if ",held" in row][:3]]
        (self.folder / f"{name}.csv").write_text("\n".join(kept), encoding="utf-8")
        return f"{name}.csv"

    def test_fedavg_and_fedadam_give_the_adapters_of_flower(self) -> None:
        adam = {"aggregation.strategy": "fedadam", "aggregation.learning_rate": ADAM["eta"],
                "aggregation.beta1": ADAM["beta_1"], "aggregation.beta2": ADAM["beta_2"],
                "aggregation.tau": ADAM["tau"]}
        weights: dict[str, object] = {"hospital.riverside.weight": 3, "encryption.oracle": "plain-fp32"}
        for ours, theirs in (({}, FlowerStrategy("FedAvg")), (adam, FlowerStrategy("FedAdam", **ADAM))):
            numpy.testing.assert_allclose(values_of(self.simulate({**ours, **weights})),
                                          values_of(self.simulate({"aggregation.strategy": theirs, **weights})),
                                          atol=2e-4)

    def test_fedprox_gives_the_adapter_of_flower(self) -> None:
        """A federation of one hospital shows that hospital's update."""
        fedprox: dict[str, object] = {"aggregation.strategy": "fedprox", "aggregation.proximal": 10}
        alone = numpy.stack([values_of(self.simulate(fedprox, (name,), rounds=1)) for name in HOSPITALS])
        theirs = FlowerStrategy("FedProx", proximal_mu=10).apply(
            numpy.zeros_like(alone[0]), hippocrypt.Contributions(1, list(HOSPITALS), [1, 1, 1], False, alone))
        numpy.testing.assert_allclose(values_of(self.simulate(fedprox, rounds=1)), theirs, atol=1e-6)
        self.assertGreater(abs(values_of(self.simulate({}, rounds=1)) - theirs).max(), 1e-4)

    def test_an_own_strategy_follows_the_rules_of_secure_aggregation(self) -> None:
        with self.assertRaisesRegex(hippocrypt.HippocryptError, "needs every hospital's own update"):
            self.simulate({"aggregation.strategy": FlowerStrategy("FedAvg"), "secagg.enabled": True})
        run = self.simulate({"aggregation.strategy": Momentum(), "secagg.enabled": True})
        ours = self.simulate({"aggregation.strategy": "fedavgm", "aggregation.momentum": 0.5, "secagg.enabled": True,
                              "aggregation.learning_rate": 1})
        numpy.testing.assert_allclose(values_of(run), values_of(ours), atol=1e-3)
        self.assertIn("Learning curve", run.report().path.read_text(encoding="utf-8"))
        with hippocrypt.Model(run) as model:
            self.assertIn("answer", model.generate("A man has a wheeze."))

    def test_an_exception_stops_the_run_which_then_resumes(self) -> None:
        with self.assertRaisesRegex(ZeroDivisionError, "of the researcher"):
            self.simulate({"aggregation.strategy": Momentum(failing_round=2), "run.name": "failing"}, rounds=30)
        run = hippocrypt.simulate(resume="failing", settings={"aggregation.strategy": Momentum()}, on_round=None)
        self.assertEqual((run.metrics()[-1].round, run.metrics()[-1].outcome), (30, "closed"))

    def test_a_strategy_without_save_resumes_to_the_same_weights(self) -> None:
        settings: dict[str, object] = {"aggregation.strategy": PlainMomentum({})}
        with self.assertRaises(KeyboardInterrupt):
            self.simulate(settings | {"run.name": "parted"}, HOSPITALS[:1], 8, interrupt)
        parted = hippocrypt.Run("parted")
        if not (parted.folder / "adapter").exists():  # A busy machine may miss the moment.
            parted = hippocrypt.simulate(resume="parted", settings=settings, on_round=None)
        numpy.testing.assert_array_equal(values_of(parted), values_of(self.simulate(settings, HOSPITALS[:1], 8)))

    def test_a_state_that_was_not_saved_refuses_to_resume_before_any_step(self) -> None:
        settings: dict[str, object] = {"aggregation.strategy": PlainMomentum(types.SimpleNamespace())}
        with self.assertRaises(KeyboardInterrupt):
            self.simulate(settings | {"run.name": "lost"}, HOSPITALS[:1], 300, interrupt)
        metrics = hippocrypt.Run("lost").folder / "metrics.jsonl"
        steps = metrics.read_text().count('"event":"step"')
        with self.assertRaisesRegex(TypeError, r"no save\(\) and its attribute 'holder'"):
            hippocrypt.simulate(resume="lost", settings=settings, on_round=None)
        self.assertGreater(steps, 0)
        self.assertEqual(metrics.read_text().count('"event":"step"'), steps)

    def test_a_broken_strategy_is_refused_before_a_run_begins(self) -> None:
        works = {"apply": PlainMomentum.apply}
        for methods, said in (({"aggregate_fit": Momentum.apply}, "needs a method apply"),
                              ({"apply": Momentum.restore}, r"called as apply\(values, contributions\)"),
                              (works | {"save": Momentum.save}, "needs both save"),
                              (works | {"save": lambda _: {}, "restore": Momentum.restore}, "must return bytes")):
            with self.assertRaisesRegex(TypeError, said):
                self.simulate({"aggregation.strategy": type("Own", (hippocrypt.Strategy,), methods), "run.name": "bad"})
        self.assertFalse((self.folder / "runs/bad").exists())

    def test_curves_reach_metrics_and_tensorboard(self) -> None:
        run = self.simulate({"simulation.evaluate_every": 2})
        losses = {one.round: one.heldout_loss for one in run.metrics() if one.heldout_loss is not None}
        self.assertEqual(list(losses), [2, 3])
        self.assertAlmostEqual(losses[3], run.hospitals().to_pandas()["loss_after"].mean())
        board = EventAccumulator(str(run.to_tensorboard("board") / run.folder.name)).Reload()
        self.assertEqual([one.step for one in board.Tensors("eval/loss")], [0, 2, 3])

    def test_the_notebook_plots_six_curves(self) -> None:
        notebook = json.loads((SOURCE / "python/examples/strategies.ipynb").read_text(encoding="utf-8"))
        code = "\n".join("".join(cell["source"]) for cell in notebook["cells"] if cell["cell_type"] == "code")
        self.assertLessEqual(len([line for line in code.splitlines() if line.strip()]), 30)
        (self.folder / "data").symlink_to(SOURCE / "data")
        os.environ["MPLBACKEND"] = "agg"
        names: dict[str, Any] = {}
        exec(code + "\nimport matplotlib.pyplot\nlines = matplotlib.pyplot.gca().lines", names)
        self.assertEqual([len(line.get_xdata()) for line in names["lines"]], [5] * 6)
        self.assertEqual(len(names["comparison"].runs().to_pandas()), 6)
        self.assertEqual(len(list(names["comparison"].to_tensorboard("arms").iterdir())), 6)


if __name__ == "__main__":
    unittest.main()
