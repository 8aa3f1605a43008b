"""Published annotated corpora and doccano's examples agree with an independent reading."""

import collections
import json
import os
import tarfile
import unittest
from pathlib import Path, PurePosixPath
from typing import Any

from program import SOURCE, ProgramTest

SHARED = SOURCE.parent / "shared"
QUESTION = "\nFacts:"
Mention = tuple[int, int, str, str]  # start, end, kind, value


def mentions_of(annotations: str) -> set[Mention]:
    """Reads an .ann file whose only attributes with a meaning are PHEE's Negated and Speculated."""
    rows = [line.split("\t") for line in annotations.splitlines() if line]
    flags = {tuple(row[1].split()[:2]) for row in rows if row[0][0] == "A"}
    prefixes: dict[str, list[str]] = collections.defaultdict(list)
    for row in rows:
        if row[0][0] == "E":
            prefix = "absent_" * (("Negated", row[0]) in flags) + "possible_" * (("Speculated", row[0]) in flags)
            prefixes[row[1].split()[0].split(":")[1]].append(prefix)
    mentions = set()
    for row in rows:
        if row[0][0] == "T":
            kind, *places = row[1].replace(";", " ").split()
            offsets = list(map(int, places))
            for prefix in prefixes[row[0]] or [""]:
                mentions.add((min(offsets), max(offsets), prefix + kind.lower(), row[2]))
    return mentions


def facts_of(note: dict[str, Any]) -> set[tuple[str, str]]:
    return {(kind, value) for kind, values in json.loads(note["completion"]).items() for value in values}


class AnnotationsTest(ProgramTest):
    def shared(self, name: str) -> Path:
        if not (SHARED / name).exists() and os.environ.get("CI") != "true":
            self.skipTest(f"{SHARED / name} is absent")
        return SHARED / name

    def convert(self, path: Path, *flags: str, output: str = "out.jsonl") -> list[dict[str, Any]]:
        (self.folder / output).unlink(missing_ok=True)
        self.succeed("notes", "convert", path, "-o", output, *flags)
        return [json.loads(line) for line in (self.folder / output).read_bytes().splitlines()]

    def test_brat_archives_give_every_mention_at_its_place(self) -> None:
        for name in ("phee/phee-brat.tar.gz", "ncbi-disease/ncbi-disease-brat.tar.gz"):
            path = self.shared(f"corpora/{name}")
            files = {}
            with tarfile.open(path) as archive:
                for member in archive:
                    if content := archive.extractfile(member):
                        files["/".join(PurePosixPath(member.name).parts[-2:])] = content.read().decode()
            notes = self.convert(path)
            self.assertEqual(2 * len(notes), len(files))
            for note in notes:
                file = "/".join(PurePosixPath(note["note_id"]).parts[-2:])
                prompt = note["prompt"]
                self.assertEqual(prompt, files[file].rstrip("\n") + QUESTION)
                expected = mentions_of(files[file.removesuffix(".txt") + ".ann"])
                spans = {(s["start"], s["end"], s["kind"], s.get("value", prompt[s["start"]:s["end"]]))
                         for s in note.get("spans", [])}
                self.assertEqual(spans, expected, file)
                self.assertEqual(facts_of(note), {mention[2:] for mention in expected}, file)
            again = self.convert(self.folder / "out.jsonl", output="again.jsonl")
            self.assertEqual([note.get("spans") for note in again], [note.get("spans") for note in notes])

    def test_kinds_merge_the_diseases_of_ncbi(self) -> None:
        notes = self.convert(self.shared("corpora/ncbi-disease/ncbi-disease-brat.tar.gz"), "--kind", "*=disease")
        self.assertEqual(collections.Counter(span["kind"] for note in notes for span in note.get("spans", [])),
                         {"disease": 6892})

    def test_doccanos_examples(self) -> None:
        folder = self.shared("formats/doccano")
        [note] = self.convert(folder / "relation_extraction/example.jsonl")
        record = json.loads((folder / "relation_extraction/example.jsonl").read_bytes())
        self.assertEqual(facts_of(note), {(s["label"].lower(), record["text"][s["start_offset"]:s["end_offset"]])
                                          for s in record["entities"]})
        notes = self.convert(folder / "sequence_labeling/example.jsonl", "--empty-annotations", "keep")
        self.assertEqual([(note["prompt"], facts_of(note)) for note in notes],
                         [("exampleA" + QUESTION, {("loc", "e")}), ("exampleB" + QUESTION, set())])
        path = folder / "text_classification/example.jsonl"
        self.assertEqual([(note["text"], note.get("labels", [])) for note in self.convert(path)],
                         [(row["text"], row["labels"]) for row in map(json.loads, path.read_bytes().splitlines())])


if __name__ == "__main__":
    unittest.main()
