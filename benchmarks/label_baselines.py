"""Baselines for classification on the split that training uses. It needs scikit-learn.

NOTES is what `hippocrypt notes convert` writes. The script prints accuracy and macro F1 on the held-out notes for
TF-IDF with logistic regression, and for several ways to combine the windows of a document.
"""

import argparse
import csv
import json
from collections import defaultdict
from collections.abc import Callable
from pathlib import Path
from typing import Any

import numpy as np
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.linear_model import LogisticRegression
from sklearn.metrics import accuracy_score, f1_score
from sklearn.model_selection import GridSearchCV

Note = dict[str, Any]
# Each takes the probabilities of a document's windows, one row for each, and their tokens. It scores each label.
RULES: dict[str, Callable[[Any, Any], Any]] = {
    "first window": lambda p, _: p[0],
    "most confident window": lambda p, _: p[p.max(axis=1).argmax()],
    "mean of probabilities": lambda p, tokens: tokens @ p,
    "mean of log-probabilities, as in classify": lambda p, tokens: tokens @ np.log(p + 1e-300),
}


def report(name: str, heldout: list[Note], predicted: list[str]) -> None:
    true = [note["labels"][0] for note in heldout]
    print(f"{name}: accuracy {100 * accuracy_score(true, predicted):.1f}, "
          f"macro F1 {100 * f1_score(true, predicted, average='macro'):.1f}")


def tfidf_labels(train: list[Note], heldout: list[Note]) -> list[str]:
    """Chooses the regularisation and the weights of the classes by cross-validation on the training notes."""
    words = TfidfVectorizer(sublinear_tf=True, min_df=2)
    search = GridSearchCV(LogisticRegression(max_iter=300), {"C": [0.3, 3, 30], "class_weight": [None, "balanced"]},
                          scoring="f1_macro", cv=3)
    search.fit(words.fit_transform(note["text"] for note in train), [note["labels"][0] for note in train])
    print("cross-validation chose", search.best_params_)
    return list(search.predict(words.transform(note["text"] for note in heldout)))


def report_rules(table: Path, heldout: list[Note]) -> None:
    windows = defaultdict(list)
    with table.open(encoding="utf-8", newline="") as file:
        reader = csv.DictReader(file)
        columns = [name for name in reader.fieldnames or [] if name.startswith("p_")]
        for row in reader:
            windows[row["patient"], row["note"]].append([float(row[name]) for name in ["tokens", *columns]])
    documents = [np.array(windows[note["patient_id"], note["note_id"]]) for note in heldout]
    for name, rule in RULES.items():
        report(name, heldout, [columns[rule(rows[:, 1:], rows[:, 0]).argmax()][2:] for rows in documents])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("notes", type=Path, metavar="NOTES")
    parser.add_argument("--windows", type=Path, help="table that `classify --per window` wrote for the held-out notes")
    arguments = parser.parse_args()
    with arguments.notes.open(encoding="utf-8") as file:
        notes = [note for note in map(json.loads, file) if note.get("labels")]
    train, heldout = ([note for note in notes if note["split"] == split] for split in ("train", "heldout"))
    print(f"{len(train)} notes for training, {len(heldout)} held out")
    report("TF-IDF with logistic regression", heldout, tfidf_labels(train, heldout))
    if arguments.windows:
        report_rules(arguments.windows, heldout)


if __name__ == "__main__":
    main()
