#!/usr/bin/env python3
"""Links are read, learned with the mentions or made by the rule, and reach every output."""

import csv
import itertools
import json
import unittest
from typing import Any

from program import SOURCE, ProgramTest

INIT = ("init", "--model", SOURCE / "data/encoder", "--notes=notes.jsonl", "--patients=100", "--output=run.toml",
        "--practice", "--link=dosage=dose:drug", "--rounds=12", "--set=head.rounds=11")
DRUGS, DOSES = ("aspirin", "warfarin", "insulin"), ("75 mg", "5 mg", "20 mg")


def note(patient: int, first: str, dose: str, second: str) -> dict[str, Any]:
    """Puts a dose as near to the drug before it, which the rule prefers, as to its own drug after it."""
    text = f"Stop {first} for {dose} of {second} daily."
    spans = [{"id": number, "start": text.index(value), "end": text.index(value) + len(value), "kind": kind}
             for number, (value, kind) in enumerate(((first, "drug"), (dose, "dose"), (second, "drug")))]
    return {"patient_id": str(patient), "split": "train" if patient % 5 else "heldout", "text": text, "spans": spans,
            "links": [{"name": "Dosage", "from": 2, "to": 1}]}


class LinksTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        cases = list(itertools.product(itertools.permutations(DRUGS, 2), DOSES)) * 4
        (self.folder / "notes.jsonl").write_text("".join(
            json.dumps(note(i, first, dose, second)) + "\n" for i, ((first, second), dose) in enumerate(cases)))
        (self.folder / "new.csv").write_text("patient_id,note_id,text\n1,1,Stop insulin for 5 mg of aspirin daily.\n")

    def medication(self, *flags: str) -> list[tuple[str, str, str]]:
        table = self.succeed("extract", "new.csv", "--format=jsonl", "--kind=drug", *flags)
        return [(row["value"], row["link_dosage"] or "", row["linked_by"] or "")
                for row in map(json.loads, table.splitlines())]

    def check_that_the_rule_is_scored_where_it_is_right(self) -> None:
        nearest = note(0, "insulin", "5 mg", "aspirin") | {"links": [{"name": "near", "from": 1, "to": 0}]}
        (self.folder / "near.jsonl").write_text(json.dumps(nearest) + "\n")
        result = self.succeed("eval", "extraction", "--run=run", "--data=near.jsonl", "--link=near=dose:drug", "--json")
        scores = json.loads(result)["models"][-1]["links"]["near"]
        self.assertEqual([scores[name]["f1"] for name in ("marked_mentions", "end_to_end")], [1, 1])

    def check_errors_and_crowded_outputs(self) -> None:
        self.succeed("eval", "extraction", "--run=run", "--link=dosage=dose:drug", "--errors=errors.csv")
        for error in ("missed", "spurious"):
            self.assertRegex((self.folder / "errors.csv").read_text(), rf"{error} link,dosage,\d+ mg → ")
        rules = [f"--link={name * 190}=dose:drug" for name in "abcdefghijkl"]
        table = self.succeed("extract", "new.csv", "--run=run", "--format=omop", *rules)
        drug, dose, _ = (row["term_modifiers"] for row in csv.DictReader(table.splitlines()))
        self.assertRegex(drug, "^.{1700,1985};links_cut=true$")
        self.assertIn("insulin%3B insulin", dose)
        (task,) = json.loads(self.succeed("extract", "new.csv", "--run=run", "--format=label-studio", *rules))
        relations = [one for one in task["predictions"][0]["result"] if one["type"] == "relation"]
        self.assertCountEqual([len(one["labels"]) for one in relations], [1, 12])

    def test_learned_links_beat_the_rule_and_reach_the_outputs(self) -> None:
        self.succeed(*INIT, "--epsilon=inf")
        self.succeed("train", "run.toml")
        self.assertEqual(self.medication("--run=run"), [("insulin", "", ""), ("aspirin", "5 mg", "learned")])
        self.assertEqual(self.medication("--run=run", "--link=dosage=dose:drug"),
                         [("insulin", "5 mg", "rule"), ("aspirin", "", "")])
        scores = json.loads(self.succeed("eval", "extraction", "--run=run", "--json"))["models"][-1]["all_links"]
        self.assertEqual([scores[name]["f1"] for name in ("marked_mentions", "nearest_mention", "end_to_end")],
                         [1, 0, 1])
        by_rule = json.loads(self.succeed("eval", "extraction", "--run=run", "--link=dosage=dose:drug", "--json"))
        scores = by_rule["models"][-1]["all_links"]
        self.assertEqual([scores[name]["f1"] for name in ("marked_mentions", "nearest_mention", "end_to_end")],
                         [0, 0, 0])
        (stored,) = self.folder.rglob("extraction.json")
        self.assertEqual(json.loads(stored.read_text())["models"][-1]["all_links"]["end_to_end"]["f1"], 1)
        self.assertIn("route", self.refusal("eval", "extraction", "--run=run", "--link=route:drug"))
        self.assertIn("--dtype f32", self.refusal("merge", "--adapter=run", "--output=short", "--dtype=bf16"))
        self.assertEqual(json.loads(stored.read_text())["models"][-1]["model"], "federated")
        self.assertRegex(self.succeed("eval", "extraction", "--run=run"), r"(?m)^trained model ")
        self.check_that_the_rule_is_scored_where_it_is_right()
        self.check_errors_and_crowded_outputs()
        self.assertIn("link_dosage=5 mg", self.succeed("extract", "new.csv", "--run=run", "--format=omop"))
        for form, output in (("label-studio", "tasks.json"), ("doccano", "doccano.jsonl"), ("brat", "brat")):
            self.succeed("extract", "new.csv", "--run=run", "--format", form, "--output", output)
        (task,) = json.loads((self.folder / "tasks.json").read_text())
        task["annotations"] = task.pop("predictions")
        (self.folder / "tasks.json").write_text(json.dumps([task]))
        read = json.loads(self.succeed("notes", "convert", "tasks.json", "--patient=none", "--output=-"))
        self.assertEqual([span["start"] for span in read["spans"]], [5, 17, 25])
        self.assertEqual(read["links"], [{"name": "dosage", "from": 2, "to": 3}])
        doccano = json.loads((self.folder / "doccano.jsonl").read_text())
        starts, (relation,) = {one["id"]: one["start_offset"] for one in doccano["entities"]}, doccano["relations"]
        self.assertEqual((relation["type"], starts[relation["from_id"]], starts[relation["to_id"]]), ("dosage", 17, 25))
        self.assertRegex(next(self.folder.rglob("*.ann")).read_text(), r"(T\d)\tdose 17 [^R]*R1\tdosage Arg1:\1 ")

    def test_a_link_that_no_note_marks_gets_a_warning(self) -> None:
        said = self.start(*INIT, "--epsilon=8", "--link=dose:drug").communicate()[1]
        self.assertRegex(said, "warning: .*never mark the link 'dose'.*'dosage'")
        self.assertEqual(said.count("never mark"), 1)

    def test_events_and_relations_by_offsets_are_read_and_others_are_named(self) -> None:
        (self.folder / "brat").mkdir()
        (self.folder / "brat/a.txt").write_text("ASA 5 mg")
        (self.folder / "brat/a.ann").write_text(
            "T1\tFa\u0301rmaco 0 3\tASA\nT2\tDose 4 8\t5 mg\nE1\tDrug:T1 Dose2:T2 Route:T9\n")
        drug, dose = {"start": 0, "end": 3, "label": "fármaco"}, {"start": 4, "end": 8, "label": "dose"}
        (self.folder / "prodigy.jsonl").write_text(json.dumps({"text": "ASA 5 mg", "spans": [drug, dose], "relations": [
            {"head_span": dose, "child_span": drug, "label": "DOSE"}, {"head": 0, "child": 7, "label": "Route"}]}))
        for name in ("brat", "prodigy.jsonl"):
            output, said = self.start("notes", "convert", name, "--patient=none", "--output=-").communicate()
            self.assertEqual(json.loads(output)["links"], [{"name": "dose", "from": 2, "to": 1}])
            self.assertEqual(json.loads(output)["spans"][0]["kind"], "fármaco")
            self.assertRegex(said, "relations left out.*: 1")
            self.assertIn("'Route'", "".join(self.start("notes", "check", name, "--patient=none").communicate()))

    def test_a_link_needs_kinds_of_the_task(self) -> None:
        self.assertIn("route", self.refusal(*INIT, "--epsilon=8", "--kinds", "dose", "drug", "--link=route:drug"))


if __name__ == "__main__":
    unittest.main()
