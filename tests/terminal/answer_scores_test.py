"""`eval generation` on codes, lists and JSON, beside a comparison of strings and scikit-learn."""

import csv
import os
import random
import unittest
from collections.abc import Sequence

from measures_test import Json, MeasuresTest, succeeds
from program import SOURCE

CORPORA = SOURCE.parent / "shared/corpora"
SCIKIT_LEARN = """
import json, sys
from sklearn.metrics import f1_score
from sklearn.preprocessing import MultiLabelBinarizer

def measure(references, answers):
    binarizer = MultiLabelBinarizer(sparse_output=True).fit(references + answers)
    return {"f1": f1_score(binarizer.transform(references), binarizer.transform(answers), average="samples")}

json.dump([measure(**case) for case in json.load(sys.stdin)], sys.stdout)
"""


def items_of(texts: list[str]) -> list[list[str]]:
    return [text.split("; ") for text in texts]


class AnswerScores(MeasuresTest):
    def score(self, references: Sequence[object], answers: Sequence[object], *flags: str) -> Json:
        self.write("notes.jsonl", [{"patient_id": f"p{at}", "input": f"Visit {at}.", "answer": reference}
                                   for at, reference in enumerate(references)])
        self.write("answers.jsonl", [{"patient": f"p{at}", "answer": answer} for at, answer in enumerate(answers)])
        return self.of_table("generation", "answers.jsonl", *flags)

    def column(self, file: str, name: str) -> list[str]:
        if not (CORPORA / file).exists() and os.environ.get("CI") != "true":
            self.skipTest(f"{CORPORA / file} is absent")
        with (CORPORA / file).open(newline="", encoding="utf-8") as table:
            return [row[name] for row in csv.DictReader(table)]

    def test_coded_visits_agree_with_strings_and_scikit_learn(self) -> None:
        everybody = self.column("neiss/pairs.csv", "answer")
        references = everybody[:1000]
        draw = random.Random(7)
        answers = []
        for own in items_of(references):
            other = draw.choice(everybody).split("; ")
            items = [wrong if draw.random() < 0.2 else right for right, wrong in zip(own, other, strict=False)]
            layouts = [items, items, items, items[::-1], items[:2], items[-1:], items + other[:1]]
            answers.append("; ".join(draw.choice(layouts)))
        scores = self.score(references, answers)
        ours = scores["models"][0]
        equal = sum(answer == reference for answer, reference in zip(answers, references, strict=True))
        self.assertEqual((scores["measure"], ours["exact_matches"]), ("F1 of items", equal))
        python = "/usr/bin/python3"
        (theirs,) = self.ask(succeeds(python, "-c", "import sklearn"), "python3-sklearn", python, SCIKIT_LEARN,
                             [{"references": items_of(references), "answers": items_of(answers)}])
        self.assertAlmostEqual(ours["item_f1"]["value"], theirs["f1"], 9)

    def test_summaries_and_impressions_are_prose(self) -> None:
        for file, name in (("meqsum/questions.csv", "summary"), ("open-i/pairs.csv", "impression"),
                           ("mts-dialog/MTS-Dialog-ValidationSet.csv", "section_text")):
            references = self.column(file, name)[:30]
            self.assertEqual(self.score(references, references)["measure"], "ROUGE-L", file)

    def test_opposite_signs_earn_nothing(self) -> None:
        verdict = self.score(["ER+ PR+", "eGFR <15"] * 6, ["ER- PR-", "eGFR >15"] * 6)["verdict"]
        self.assertRegex(verdict, r"^The model's F1 of items is 0.0 %.* Exact matches: 0 of 12\.$")
        self.assertNotIn("It beats", verdict)

    def test_predictions_in_json_are_compared_by_value(self) -> None:
        scores = self.score([{"code": "S10.0", "mg": 5}, ["I10", "E11"], [], {"mg": 1}],
                            [{"mg": 5.0, "code": "S10.0"}, '[ "I10", "E11" ]', [], None])["models"][0]
        self.assertEqual((scores["exact_matches"], scores["valid_json"], scores["item_f1"]["value"]), (3, 3, 0.75))

    def test_the_verdict_counts_blank_answers(self) -> None:
        references, answers = ["zinc", "", "", "iron"], ["zinc", "zinc", "", "iron"]
        self.assertIn('Exact matches: 3 of 4. Blank references, which mean "none": 2 of 4',
                      self.score(references, answers, "--uncoded=none")["verdict"])
        self.assertRegex(self.score(references, answers, "--uncoded=unknown")["verdict"],
                         "Exact matches: 2 of 2.* blank or unknown: 2")


if __name__ == "__main__":
    unittest.main()
