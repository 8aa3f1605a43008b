"""Computes epsilons with Google's dp-accounting, which shares no code with the program."""

import functools
import itertools
from collections import Counter
from collections.abc import Iterable
from typing import Any

from dp_accounting import NeighboringRelation
from dp_accounting.pld import privacy_loss_distribution as pld

DELTA = 1e-5
GRID = 2e-3
Row = dict[str, str]
Step = tuple[float, float, str]  # sampling rate, noise multiplier, relation


@functools.cache
def loss_of(step: Step) -> pld.PrivacyLossDistribution:
    rate, noise, relation = step
    neighbours = NeighboringRelation.REPLACE_ONE if relation == "replace_one" else NeighboringRelation.ADD_OR_REMOVE_ONE
    return pld.from_gaussian_mechanism(noise, sampling_prob=rate, neighboring_relation=neighbours,
                                       value_discretization_interval=GRID)


def epsilon_of(steps: Iterable[Step], delta: float = DELTA) -> float:
    total = pld.identity(GRID)
    for step, count in Counter(steps).items():
        total = total.compose(loss_of(step).self_compose(count))
    return float(total.get_epsilon_for_delta(delta))


def charged_epsilon(rows: list[Row], delta: float = DELTA) -> float:
    """Returns what rows of a ledger cost, by the rules of docs/explanation/evaluation.md."""
    training: list[Step] = []
    scoring: list[Step] = []
    is_parallel = all(row["split"] == "id_hash" for row in rows) or len({row["run"] for row in rows}) == 1
    for row in rows:
        step = float(row["q"]), float(row["noise_multiplier"]), row["relation"]
        (scoring if row["mechanism"] == "evaluation_gaussian" else training).extend([step] * int(row["steps"]))
    if is_parallel:
        return max(epsilon_of(training, delta), epsilon_of(scoring, delta))
    return epsilon_of(training + scoring, delta)


def trainings_within(bound: dict[str, Any]) -> list[list[Step]]:
    """Returns the most steps that a stated run allows a hospital below the cap, and one above it."""
    def steps(relation: str, least_noise: float = 0) -> list[Step]:
        return [(bound["sampling_rate"], max(noise, least_noise), relation)
                for noise, count in bound["training"] for _ in range(count)]

    if not bound["capped_epsilon"]:
        return [steps("replace_one" if bound["has_cap"] else "add_remove")]
    low = bound["training"][0][0]
    high = 2 * low
    while high - low > 2e-3 * low:
        middle = (low + high) / 2
        is_enough = epsilon_of(steps("replace_one", middle)) <= bound["capped_epsilon"]
        low, high = (low, middle) if is_enough else (middle, high)
    return [steps("add_remove"), steps("replace_one", high)]


def worst_epsilon(bounds: list[dict[str, Any]]) -> float:
    """Returns the most that the runs of a statement allow."""
    scoring = [(1.0, bound["evaluation_noise"], "add_remove") for bound in bounds for _ in range(bound["evaluations"])]
    if len(bounds) == 1:
        return max(map(epsilon_of, [scoring, *trainings_within(bounds[0])]))
    return max(epsilon_of(itertools.chain(scoring, *choice))
               for choice in itertools.product(*map(trainings_within, bounds)))
