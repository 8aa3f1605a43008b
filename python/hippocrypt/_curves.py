"""Writes learning curves for TensorBoard."""

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

TAGS = {"loss": "train/loss", "heldout_loss": "eval/loss", "epsilon": "privacy/epsilon"}


def write_tensorboard(folder: Path, points: Iterable[Mapping[str, Any]]) -> None:
    """Writes a scalar for each known value of each round."""
    try:
        from tensorboard.summary import Writer  # noqa: PLC0415
    except ImportError as error:
        raise ImportError("this needs TensorBoard; install it with `pip install tensorboard`") from error
    folder.mkdir(parents=True, exist_ok=True)
    if any(folder.glob("events.out.tfevents.*")):
        raise FileExistsError(f"{folder} already has curves, which TensorBoard would mix with these; name a new folder")
    writer = Writer(str(folder))
    try:
        for point in points:
            for key, tag in TAGS.items():
                if point.get(key) is not None:
                    writer.add_scalar(tag, point[key], point["round"])
    finally:
        writer.close()
