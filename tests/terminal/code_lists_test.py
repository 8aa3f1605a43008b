"""Takes the labels from a published list of codes, and learns many of them."""

import csv
import io
import json
import random
import runpy
import unittest
from typing import Any

from label_names_test import write_rows
from program import SOURCE, ProgramTest

HARMS = {"59": "laceration", "51": "burn, thermal", "53": "bruise", "70": "insect sting"}
PARTS = {"77": "eye", "35": "knee", "94": "ear", "80": "upper arm"}
PRIVATE = ("--effort=quick", "--epsilon=8", "--patients=300")
SAMPLE = SOURCE / "tests/terminal/adapter_phrases"  # record 11


def visits(count: int, *, as_codes: bool = False) -> list[dict[str, str]]:
    """No visit has the last value of either list, and only the first has the third."""
    rows = []
    for i in range(count):
        harm, part = (list(values.items())[2 if i == 0 else i // step % 2] for values, step in ((HARMS, 1), (PARTS, 2)))
        rows.append({"patient_id": f"p{i}", "text": f"Visit {i} for a {harm[1]} of the {part[1]}.",
                     "harm": harm[not as_codes], "body_part": part[not as_codes]})
    return rows


def product(number: int) -> str:
    return "".join(random.Random(number).choices("bcdfghklmnpqrtvwxz", k=7))


class CodeLists(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.seed_entropy()
        write_rows(self.folder / "list.csv", [{"Field": field, "Code": code, "Name": name} for field, values in
                                              (("harm", HARMS), ("body part", PARTS)) for code, name in values.items()])

    def init(self, notes: list[dict[str, str]], *flags: str, label: str = "harm,body_part") -> str:
        """Returns the messages, and leaves study.toml."""
        write_rows(self.folder / "visits.csv", notes)
        (self.folder / "study.toml").unlink(missing_ok=True)
        process = self.start("init", "--notes=visits.csv", f"--label={label}", "--names=list.csv", *flags)
        messages = "".join(process.communicate())
        self.assertEqual(process.returncode, 0, messages)
        return messages

    def labels(self, config: str = "study.toml") -> list[str]:
        line = next(line for line in (self.folder / config).read_text().splitlines() if line.startswith("labels = "))
        return list(json.loads(line.removeprefix("labels = ").split("  #")[0]))

    def rows(self, *texts: str, model: str = "--run=study") -> list[dict[str, Any]]:
        write_rows(self.folder / "new.csv", [{"patient_id": f"x{i}", "text": text} for i, text in enumerate(texts)])
        return list(json.loads(self.succeed("classify", "new.csv", model, "--format=json")))

    def test_every_listed_value_is_a_label_without_a_warning(self) -> None:
        messages = self.init(visits(200), *PRIVATE, "--hospital=a")
        self.assertNotIn("warning", messages)
        self.assertEqual(self.labels(), [f"{field}={name}" for field, values in (("harm", HARMS), ("body_part", PARTS))
                                         for name in [*values.values(), "(none)"]])
        self.assertIn("(names alone)", " ".join(self.succeed("train", "study.toml").split()))
        row = self.rows("An insect sting on the upper arm.")[0]
        self.assertEqual([row[key] for key in ("harm", "harm_code", "body_part", "body_part_code")],
                         ["insect sting", "70", "upper arm", "80"])
        self.assertEqual(row["harm_confidence"], row["p_harm=insect sting"])

    def test_a_rare_value_outside_the_list_stays_private(self) -> None:
        notes = visits(200)
        notes[7]["harm"] = "bitten by Rex"
        messages = self.init(notes, *PRIVATE, "--hospital=a")
        self.assertIn("'bitten by Rex'", messages)
        self.assertNotIn("Rex", (self.folder / "study.toml").read_text())
        self.assertIn("harm=bruise", self.labels())

    def test_one_patient_cannot_decide_how_the_public_labels_are_spelled(self) -> None:
        coded = [row | {"patient_id": f"c{i}"} for i, row in enumerate(visits(100, as_codes=True))]
        for named, label in ((20, "harm=59"), (180, "harm=laceration")):
            self.init(visits(named) + coded, *PRIVATE, "--hospital=a")
            self.assertEqual(self.labels()[0], label)
        for named in (99, 101):
            write_rows(self.folder / "visits.csv", visits(named) + coded)
            self.assertIn("--accept-found", self.refusal(
                "init", "--notes=visits.csv", "--label=harm,body_part", "--names=list.csv", *PRIVATE,
                "--hospital=a", "-o", "narrow.toml"))

    def test_notes_may_have_the_codes_or_the_names(self) -> None:
        self.init(visits(60, as_codes=True), "--effort=quick", "--internal", "--rounds=4")
        self.assertEqual(self.labels()[:4], [f"harm={code}" for code in HARMS])
        self.succeed("train", "study.toml")
        row = self.rows("A thermal burn of the upper arm.")[0]
        self.assertEqual([row[key] for key in ("harm", "harm_name", "body_part", "body_part_name")],
                         ["51", "burn, thermal", "80", "upper arm"])
        write_rows(self.folder / "named.csv", [row | {"patient_id": f"other{i}"} for i, row in enumerate(visits(20))])
        self.assertIn("100.0 % of the 20 rows are right",
                      " ".join(self.succeed("eval", "classification", "--run=study", "--data=named.csv").split()))

    def test_a_study_and_init_take_the_same_labels(self) -> None:
        self.init(visits(60), *PRIVATE, "--practice")
        self.succeed("study", "create", "codes", "--folder=centre", "--hospital", "a", "b", "c", "--practice",
                     "--aggregator=localhost:21399", *PRIVATE, "--names=list.csv")
        self.assertEqual([label.replace("body part", "body_part")
                          for label in self.labels("centre/aggregator/federation.toml")], self.labels())

    def test_a_list_of_one_field_may_have_codes_or_names_or_both(self) -> None:
        both = io.StringIO()
        csv.writer(both, delimiter=";").writerows([("Injury code", "Long description"), *HARMS.items()])
        for table, as_codes, labels in ((both.getvalue(), False, HARMS.values()), (both.getvalue(), True, HARMS),
                                        ("code\n" + "\n".join(HARMS), True, HARMS),
                                        ("name\n" + "\n".join(f'"{name}"' for name in HARMS.values()), False,
                                         HARMS.values())):
            (self.folder / "list.csv").write_text(table, "utf-8-sig")
            self.init(visits(60, as_codes=as_codes), *PRIVATE, "--practice", label="harm")
            self.assertEqual(self.labels(), list(labels), table)

    def test_many_labels_learn_from_counted_words_and_the_script_agrees(self) -> None:
        write_rows(self.folder / "list.csv", [{"code": str(i), "name": f"{product(i)}s or {product(i + 500)} (other)"}
                                              for i in range(140)])
        # No name has the word by which notes call the first product.
        notes = [{"patient_id": f"p{i}", "text": f"Fell over a {product(i % 70) if i % 4 else 'gizmo'} at home.",
                  "product": str(i % 70 if i % 4 else 0)} for i in range(400)]
        self.init(notes, "--effort=quick", "--practice", "--epsilon=30", "--patients=400", "--rounds=16",
                  label="product")
        self.assertIn("the first 4 select words", self.succeed("plan", "study.toml", "--verbose"))
        self.succeed("train", "study.toml")
        texts = ["Hit by a gizmo.", f"Cut by {product(639)[:4]} {product(639)[4:]}ing. Seen at home.",
                 f"No {product(5)}, 3 {product(7)[:6]}"]
        rows = self.rows(*texts)
        self.assertEqual([row["label"] for row in rows[:2]], ["0", "139"])
        twin = runpy.run_path(str(self.folder / "runs/study/adapter/labels.py"))["Classifier"]()
        for row, text in zip(rows, texts, strict=True):
            self.assertAlmostEqual(twin.classify(text)[row["label"]], row["confidence"], 4)
        # A run that continues the model begins with its answers.
        self.init(notes, "--internal", "--start=runs/study", "--rounds=1", "--set=head.learning_rate=1e-9",
                  "--set=run.name=next", label="product")
        self.succeed("train", "study.toml")
        for row, later in zip(rows, self.rows(*texts, model="--run=next"), strict=True):
            self.assertAlmostEqual(row["confidence"], later["confidence"], 4)

    def test_a_further_field_with_several_values_keeps_how_much_a_word_counts(self) -> None:
        write_rows(self.folder / "list.csv", [{"field": "product", "name": product(i)} for i in range(140)])
        # Each word is common, and so has a small rarity. It tells the product in three of five notes.
        notes = [{"patient_id": f"p{i}", "text": product(1000 + i % 4),
                  "product": product(i % (4 if i % 5 < 3 else 70)),
                  "side": ("left", "right")[i // 70 % 2], "harms": "cut; bruise"} for i in range(280)]
        self.init(notes, "--effort=quick", "--internal", "--rounds=16", label="product,side")
        self.succeed("train", "study.toml")
        self.init(notes, "--internal", "--start=runs/study", "--rounds=1", "--set=head.learning_rate=1e-9",
                  "--set=run.name=next", label="product,side,harms")
        self.succeed("train", "study.toml")
        before, after = (self.rows(product(1003), model=f"--run={run}")[0] for run in ("study", "next"))
        self.assertEqual(after["product"], product(3))
        self.assertAlmostEqual(after["product_confidence"], before["product_confidence"], delta=0.05)

    def test_hospitals_learn_which_of_two_names_counts_from_the_words_beside_them(self) -> None:
        def fall(cause: int, ground: int, is_reversed: bool) -> str:
            parts = [f"Fell off {product(cause)} today.", f"Lay on {product(ground)} today."]
            return " ".join([*(parts[::-1] if is_reversed else parts), "Seen at 10 by the nurse of the ward."])

        write_rows(self.folder / "list.csv", [{"code": str(i), "name": product(i)} for i in range(140)])
        pairs = [random.Random(i).sample(range(120), 2) for i in range(400)]
        notes = [{"patient_id": f"p{i}", "hospital": "abc"[i % 3], "text": fall(cause, ground, i % 2 == 0),
                  "product": str(cause)} for i, (cause, ground) in enumerate(pairs)]
        self.init(notes, "--effort=quick", "--practice", "--epsilon=30", "--patients=140", "--rounds=16",
                  "--hospitals=3", "--partition-by=hospital", "--set=privacy.noise=shared", label="product")
        self.succeed("simulate", "study.toml")
        # No patient has any of these values.
        asked = [(120 + i, 130 + i, is_reversed) for i in range(10) for is_reversed in (False, True)]
        rows = self.rows(*(fall(*one) for one in asked))
        self.assertEqual([row["label"] for row in rows], [str(cause) for cause, _, _ in asked])
        twin = runpy.run_path(str(self.folder / "runs/study/adapter/labels.py"))["Classifier"]()
        for row, one in zip(rows, asked, strict=True):
            self.assertAlmostEqual(twin.classify(fall(*one))[row["label"]], row["confidence"], 4)

    def test_many_values_are_worth_sharing_the_noise(self) -> None:
        for values, advice in ((140, "Shared noise is recommended"), (20, "Own noise is recommended")):
            write_rows(self.folder / "list.csv", [{"code": str(i), "name": product(i)} for i in range(values)])
            notes = [{"patient_id": f"p{i}", "text": f"Visit {i}.", "product": str(i % 10)} for i in range(400)]
            self.init(notes, *PRIVATE, "--practice", "--hospitals=20", label="product")
            self.assertIn(advice, self.succeed("plan", "study.toml", "--verbose", "--no-calibration"))

    def test_a_small_hospital_that_shares_the_noise_draws_no_warning(self) -> None:
        notes = [row | {"hospital": "ab"[i % 2] if i > 20 else "c"} for i, row in enumerate(visits(400))]
        for noise, warns in (("shared", False), ("own", True)):
            self.init(notes, *PRIVATE, "--practice", "--hospitals=3", "--partition-by=hospital",
                      f"--set=privacy.noise={noise}")
            messages = "".join(self.start("plan", "study.toml", "--no-calibration").communicate())
            self.assertEqual("the expected batch size" in " ".join(messages.split()), warns, messages)

    def test_init_says_when_answers_are_codes(self) -> None:
        write_rows(self.folder / "visits.csv", [row | {"advice": product(i)} for i, row in enumerate(visits(60))])
        write = ("init", "--notes=visits.csv", "--model", SOURCE / "data/extraction/model", "--internal")
        self.assertIn("--label harm,body_part --names LIST",
                      " ".join(self.succeed(*write, "--answer={harm}; {body_part}", "-o", "codes.toml").split()))
        self.assertNotIn("look like codes", self.succeed(*write, "--answer=advice", "-o", "others.toml"))

    def test_a_stored_adapter_gives_its_row(self) -> None:
        row = self.rows("Visit for a bruised, lacerated upperarm.", model=f"--adapter={SAMPLE}")[0]
        self.assertEqual([row[key] for key in ("harm_code", "body_part_code")], ["53", "80"])
        self.assertAlmostEqual(row["harm_confidence"], 0.470634, 5)


if __name__ == "__main__":
    unittest.main()
