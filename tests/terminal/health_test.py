#!/usr/bin/env python3
"""FHIR, HL7 v2 and C-CDA samples give the patients and texts that independent readers find in them."""

import base64
import json
import os
import subprocess
import unittest
from collections.abc import Callable
from pathlib import Path
from xml.etree import ElementTree

from program import SOURCE, ProgramTest

FORMATS = SOURCE.parent / "shared/formats"
# Debian installs python3-hl7 for its own interpreter.
PRINT_HL7_NOTES = """
import hl7, json, sys
message = hl7.parse("\\r".join(open(sys.argv[1], encoding="utf-8-sig").read().strip().splitlines()))
lines = []
for s in message:
    kind = str(s[2]) if str(s[0]) == "OBX" else str(s[0])
    if kind in ("TX", "FT", "ST"):
        lines.append(message.unescape(str(s[5])))
    elif kind == "CWE":
        lines.append(f"{s[3][0][1]}: {s[5][0][1]} {s[6][0][0]} ({s[8][0][1]})")
    elif kind == "NM":
        lines.append(f"{s[3][0][1]}: {', '.join(map(str, s[5]))}")
    elif kind == "NTE" and "|CWE|" in str(message):
        lines.append(message.unescape(str(s[3])))
if message["MSH.F9.R1.C1"] == "ADT":
    lines = []
print(json.dumps([[message["PID.F3.R1.C1"], "\\n".join(lines)]] if lines else []))
"""
Notes = list[tuple[str, str]]


def fhir_notes(path: Path) -> Notes:
    resources = [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines()]
    return [(resource["subject"]["reference"].removeprefix("Patient/"),
             base64.b64decode(resource["content"][0]["attachment"]["data"]).decode())
            for resource in resources if resource["resourceType"] == "DocumentReference"]


def hl7_notes(path: Path) -> Notes:
    output = subprocess.check_output(["/usr/bin/python3", "-c", PRINT_HL7_NOTES, path], text=True)
    return [(patient, text) for patient, text in json.loads(output)]


def cda_notes(path: Path) -> Notes:
    """Returns the words of the narrative; a section by itself has no patient."""
    root = ElementTree.parse(path).getroot()
    for element in root.iter():
        element.tag = element.tag.rpartition("}")[2]
        if element.tag in ("title", "text", "paragraph", "item", "caption", "td", "th", "br"):
            element.text, element.tail = f" {element.text or ''}", f" {element.tail or ''}"
    ids = sorted(root.findall("recordTarget/patientRole/id"), key=lambda i: i.get("root") == "2.16.840.1.113883.4.1")
    text = "".join(piece for section in root.iter("section") for part in section if part.tag in ("title", "text")
                   for piece in part.itertext())
    return [(ids[0].attrib["extension"] if ids else "", " ".join(text.split()))]


class HealthFormats(ProgramTest):
    def need(self, is_there: bool, what: object) -> None:
        if not is_there:
            raise (AssertionError if os.environ.get("CI") == "true" else unittest.SkipTest)(f"{what} is missing")

    def converted(self, path: Path, layout: Callable[[str], str]) -> Notes:
        output = self.folder / f"{path.name}.jsonl"
        self.succeed("notes", "convert", path, "-o", output)
        notes = [json.loads(line) for line in output.read_bytes().splitlines()]
        return sorted((note.get("patient_id", ""), layout(note["text"])) for note in notes)

    def compare(self, name: str, pattern: str, read: Callable[[Path], Notes],
                layout: Callable[[str], str] = str) -> None:
        self.need((FORMATS / name).is_dir(), FORMATS / name)
        everything: Notes = []
        for path in sorted((FORMATS / name).rglob(pattern)):
            expected = read(path)
            everything += [note for note in expected if note[0]]
            with self.subTest(path.name):
                if expected:
                    self.assertEqual(self.converted(path, layout), sorted(expected))
                else:
                    self.assertRegex(self.refusal("notes", "check", path), "no notes; .*(FHIR|HL7|attachments)")
        self.assertGreater(len(everything), 2)
        self.assertEqual(self.converted(FORMATS / name, layout), sorted(everything))

    def test_fhir(self) -> None:
        self.compare("fhir-bulk", "*.ndjson", fhir_notes)

    def test_hl7(self) -> None:
        self.need(subprocess.run(["/usr/bin/python3", "-c", "import hl7"], check=False).returncode == 0, "python3-hl7")
        self.compare("hl7v2", "*.hl7", hl7_notes)

    def test_cda(self) -> None:
        self.compare("c-cda", "*.xml", cda_notes, lambda text: " ".join(text.split()))


if __name__ == "__main__":
    unittest.main()
