"""Compares the files of mentions_test.py with transformers and with PyTorch's autograd."""

import json
import sys
from pathlib import Path

import torch
from safetensors.torch import load_file


def check_mentions(lines: str, folder: str) -> None:
    sys.modules.pop("mentions", None)
    ours = [row for row in map(json.loads, Path("ours.jsonl").read_text().splitlines()) if row["kind"]]
    assert len(ours) > 50 and any(row["assertion"] == "absent" for row in ours)
    same = total = 0
    for note in map(json.loads, Path("new.jsonl").read_text().splitlines()):
        names = {"ADAPTER": folder, "BASE": sys.argv[1], "NOTE": note["text"]}
        exec(lines, names)
        expected, found = ({(row["kind"], row["value"], row["begin"], row["end"]): row["confidence"] for row in rows}
                           for rows in ([row for row in ours if row["note"] == note["note_id"]], names["answer"]))
        same += sum(abs(found.get(key, -1) - confidence) < 2e-3 for key, confidence in expected.items())
        total += len(expected.keys() | found.keys())
    assert same >= total - 1, (same, total)  # Rounding may move one across the threshold.


def chain_loss(outputs: torch.Tensor, marked: list[tuple[int, int]]) -> torch.Tensor:
    """Sums over the last mention's first word, which is another recursion than ours."""
    count, edges = len(outputs), outputs + 48
    margins = torch.tensor([0.7 * any(begin <= w < end for begin, end in marked) for w in range(count)])

    def score(begin: int, end: int) -> torch.Tensor:
        own = (0.5 * outputs[begin:end, 0] - 1.2 - margins[begin:end]).sum() - 2.8
        beside = (edges[begin - 1, 3] if begin else 0) + (edges[end, 4] if end < count else 0)
        return own + 0.5 * (edges[begin, 1] + edges[end - 1, 2]) + 0.4 * beside

    sums = [outputs.new_zeros(())]
    for end in range(1, count + 1):
        sums.append(torch.stack([sums[-1], *(sums[begin] + score(begin, end) for begin in range(end))]).logsumexp(0))
    return 4 * (sums[-1] - sum(score(*mention) for mention in marked))


def check_gradient() -> None:
    finder = sys.modules["mentions"].MentionFinder("merged")
    encoding = finder.tokenizer("takes aspirin daily for chest pain.")  # The item is read with a full stop.
    logits = finder.model(input_ids=torch.tensor([encoding["input_ids"]])).logits[0].double()
    words = torch.stack([logits[slice(*encoding.word_to_tokens(w))].mean(0) for w in range(6)])
    kinds = finder.task["kinds"]
    for k, kind in enumerate(kinds):
        chain_loss(words[:, 1 + 5 * k:6 + 5 * k], [(1, 3)] * (kind == "drug")).backward(retain_graph=True)
    before, after = (load_file(f"runs/{name}/adapter/adapter_model.safetensors")["base_model.model.classifier.weight"]
                     for name in ("study", "step"))
    rows = slice(1 + 5 * len(kinds))
    ours, theirs = (before - after)[rows] / 0.001, finder.model.classifier.weight.grad[rows]
    assert theirs.norm() > 1 and (ours - theirs).norm() < 0.005 * theirs.norm(), ((ours - theirs).norm(), theirs.norm())


if __name__ == "__main__":
    check_mentions(Path("card.txt").read_text(), "runs/study/adapter")
    check_mentions(Path("manual.txt").read_text(), "merged")
    check_gradient()
