"""Compares the text of HTML with Python's parser, and checks that markup hides no name from masking."""

import base64
import csv
import gzip
import html.entities
import json
import os
import random
import subprocess
import unittest
from html.parser import HTMLParser

from program import PROGRAM, SOURCE, ProgramTest

CORPORA = SOURCE.parent / "shared/corpora"
RTF = r"{\rtf1\ansi{\fonttbl{\f0 Arial;}}Mrs M\'fc{\b ller} has gout.\par}"
HTML = "<p>Mrs&nbsp;M&uuml;<b>ller</b> has gout.</p>"
BLOCKS = ["p", "div", "h2", "blockquote", "td"]


class Words(HTMLParser):
    """Collects the words of a page."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.text = ""
        self.is_shown = True
        self.feed(page)
        self.close()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.handle_endtag(tag)
        self.is_shown = tag not in ("style", "script")

    def handle_endtag(self, tag: str) -> None:
        self.is_shown = True
        self.text += " " if tag in [*BLOCKS, "br"] else ""

    def handle_data(self, data: str) -> None:
        self.text += data if self.is_shown else ""


def random_html(draw: random.Random, depth: int = 4) -> str:
    if depth == 0:
        return draw.choice(["gout", " ", "\n", "Na &lt; 130", "<5 mm", "&#181;g", "&#x2265;", "&nbsp;", "é",
                            "<br>", "H&P ", "<!-- <p>x</p> -->", "<style>p > b {}</style>",
                            "<script>if (a<b) c();</script>"])
    tag = draw.choice([*BLOCKS, "b", "SPAN", "font", "a"])
    attribute = draw.choice(["", " class=x", ' title="a > b"', "\n style='color: red' "])
    return f"<{tag}{attribute}>{''.join(random_html(draw, draw.randrange(depth)) for _ in range(4))}</{tag}>"


class MarkupTest(ProgramTest):
    def write_notes(self, name: str, texts: list[str]) -> None:
        lines = [json.dumps({"patient_id": f"p{i}", "text": text}) + "\n" for i, text in enumerate(texts)]
        (self.folder / name).write_text("".join(lines))

    def converted(self, texts: list[str]) -> list[str]:
        self.write_notes("in.jsonl", texts)
        self.succeed("notes", "convert", "in.jsonl", "-o", "out.jsonl")
        return [json.loads(line)["text"] for line in (self.folder / "out.jsonl").read_bytes().splitlines()]

    def test_random_pages_have_the_words_that_python_finds(self) -> None:
        draw = random.Random(1)
        pages = [f"<html><body>Note {random_html(draw)}</body></html>" for _ in range(300)]
        for page, text in zip(pages, self.converted(pages), strict=True):
            self.assertEqual(text.split(), Words(page).text.split(), page)

    def test_every_named_entity_is_known(self) -> None:
        names = list(html.entities.html5)
        plain = str.maketrans({"\xad": "", "\u200b": "", "\u200e": "", "\u200f": "", "\u2060": ""})
        for name, text in zip(names, self.converted([f"<p>(&{name})</p>" for name in names]), strict=True):
            self.assertEqual(text.split(), f"({html.entities.html5[name]})".translate(plain).split(), name)

    def test_published_plain_texts_stay_as_they_are(self) -> None:
        if not CORPORA.is_dir() and os.environ.get("CI") != "true":
            self.skipTest(f"{CORPORA} is absent")
        csv.field_size_limit(1 << 22)
        texts = []
        for name, column in [("tcga-reports/T14_test.csv", "text"),
                             ("mts-dialog/MTS-Dialog-TrainingSet.csv", "dialogue"),
                             ("medical-abstracts/medical_tc_test.csv", "medical_abstract")]:
            with (CORPORA / name).open(encoding="utf-8", newline="") as file:
                texts += [row[column] for row in csv.DictReader(file)]
        self.assertEqual([text for text, read in zip(texts, self.converted(texts), strict=True) if text != read], [])

    def test_deidentify_reads_packed_and_health_formats_from_a_pipe(self) -> None:
        self.write_notes("notes.jsonl", [RTF, HTML])
        packed = gzip.compress((self.folder / "notes.jsonl").read_bytes())
        fhir = "".join(json.dumps({
            "resourceType": "DocumentReference", "id": str(i), "status": "current",
            "subject": {"reference": f"Patient/{i}"},
            "text": {"status": "generated", "div": "<div>A document</div>"},
            "content": [{"attachment": {"contentType": kind, "data": base64.b64encode(text.encode()).decode()}}],
        }) + "\n" for i, (kind, text) in enumerate([("text/rtf", RTF), ("text/html", HTML)])).encode()
        for data in packed, fhir:
            for name in "-", "/dev/stdin":
                done = subprocess.run([PROGRAM, "deidentify", name], input=data, env=self.environment,
                                      capture_output=True, check=False)
                self.assertEqual([json.loads(line)["text"] for line in done.stdout.splitlines()],
                                 ["Mrs [NAME] has gout."] * 2, done.stderr)
                self.assertIn(b"1 from RTF, 1 from HTML", done.stderr)


if __name__ == "__main__":
    unittest.main()
