"""Finds the sentences, list items and headings of a note, as Hippocrypt does for a trained head."""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import dataclass
from typing import Iterator, NamedTuple

SPACE = " \t\r\n\f\v\xa0"
MARKER = re.compile(r"(?:[-*•·▪●○◦\u2013]|[0-9]{1,2}[.)])(?=[^\W\d_])|"
                    r"(?:[-*•·▪●○◦\u2013]|#+|[0-9]{1,2}\.|\(?(?:[0-9]{1,2}|[a-z])\))[ \t\xa0]+(?=.)")
RULE = re.compile(r"[-=_*~+| ]{3,}")
LABEL = re.compile(r"[^\W\d_][^\s:.,;()]*(?: [^\s:.,;()]+){0,4}:(?=\s|$)")
STOP = re.compile(r"""[.!?][)\]"']*(?=[ \t\r\n\f\v\xa0]|$)|[\u3002\uff01\uff1f]""")
ABBREVIATIONS = frozenset(
    "al approx ca cf dr dra dres e.g fig figs hr i.e inc incl mme mr mrs ms prof pt resp sp spp sr sra st vs "
    "z.b".split())
LINKING_WORDS = frozenset(
    "a an and any as at by for from of or than that the to with without con de del el en la las los ni o para por que "
    "sin un una y das der die für mit oder ohne und von avec des du et le les ou pour sans une".split())
TITLES = frozenset((
    "allergies", "assessment", "assessment and plan", "chief complaint", "current medications", "denies", "diagnoses",
    "family history", "findings", "history of present illness", "impression", "medications", "past medical history",
    "physical examination", "plan", "review of systems", "social history"))


class Sentence(NamedTuple):
    begin: int
    end: int
    heading: str  # It governs the sentence, and may be empty.


@dataclass
class Line:
    begin: int
    body: int  # The text behind a list marker begins here.
    text: str
    indent: int
    paragraph: int
    is_underlined: bool = False
    is_full: bool = False  # The next line's first word would not have fitted.
    is_prose: bool = False  # It is full, and so are the next lines, until a sentence ends.

    @property
    def width(self) -> int:
        return self.indent + len(self.text)

    @property
    def behind_marker(self) -> str:
        return self.text[self.body - self.begin:]

    @property
    def has_marker(self) -> bool:
        return self.body > self.begin


def is_capitalised(text: str) -> bool:
    return text[:1].isupper() and text[1:2].islower()


def ends_sentence(before: str, after: str) -> bool:
    """Takes the text on both sides of a full stop."""
    *_, earlier, word = "", "", *before[-40:].split()
    word = word.lstrip("([")
    if word.lower() in ABBREVIATIONS or (not earlier and word.isdigit()):
        return False
    if len(word) == 1 and word.isalpha():
        return is_capitalised(after) and len(earlier) >= 5 and earlier[0].islower()
    if word[-2:-1] == "." and word[-1].isalpha():
        return is_capitalised(after)
    return not (after[:1].islower() and len(word) <= 3 and not before[:1].islower())


def sentence_ends(text: str) -> Iterator[int]:
    begin = 0
    for stop in STOP.finditer(text):
        after = text[stop.end():stop.end() + 200].lstrip(SPACE)
        if stop[0][0] != "." or ends_sentence(text[begin:stop.start()].lstrip(SPACE), after):
            yield (begin := stop.end())


def lines_of(note: str) -> list[Line]:
    lines: list[Line] = []
    paragraph = 0
    for match in re.finditer(r"([^\r\n]*)(?:\r{0,2}\n|\r|$)", note):
        text = match[1].strip(SPACE)
        if not text or RULE.fullmatch(text):
            if text and lines and lines[-1].paragraph == paragraph:
                lines[-1].is_underlined = True
            paragraph += 1
            continue
        indent, marker = match[1].index(text), MARKER.match(text)
        begin = match.start() + indent
        lines.append(Line(begin, begin + (marker.end() if marker else 0), text, indent, paragraph))
    return lines


def is_open(text: str) -> bool:
    """Returns whether no item can end like this."""
    word = text.split()[-1]
    if word[-1] == ".":
        return word[:-1].lower() in ABBREVIATIONS
    is_linking = word != text and (word if len(word) == 1 else word.lower()) in LINKING_WORDS
    return is_linking or re.search("([,(]|[A-Za-z]-)$", word) is not None


def measure_lines(lines: list[Line]) -> bool:
    """Marks the full lines, and returns whether the note is wrapped at a fixed width."""
    pairs = [(a, b) for a, b in zip(lines, lines[1:]) if a.paragraph == b.paragraph]
    width, wrapped = max((line.width for pair in pairs for line in pair), default=0), 0
    for a, b in reversed(pairs):
        a.is_full = width >= 20 and a.width + 1 + len(b.text.split()[0]) > width
        a.is_prose = a.is_full and (b.is_prose or STOP.search(b.behind_marker) is not None)
        wrapped += a.is_prose and a.text[-1] not in ".:" and not b.has_marker and not is_capitalised(b.text)
    markers = Counter(line.paragraph for line in lines if line.has_marker)
    for a, b in pairs:  # In wrapped prose, a number or a dash may begin a line by chance.
        if wrapped >= 3 and markers[b.paragraph] == 1 and a.is_prose and a.text[-1] not in ".:":
            b.body = b.begin
    return wrapped >= 3


def is_wrapped(first: Line, a: Line, b: Line, has_width: bool) -> bool:
    """Returns whether `b` continues the item that reaches from `first` to `a`."""
    if a.paragraph != b.paragraph or b.has_marker:
        return False
    is_regular, is_new = a.is_prose and has_width, is_capitalised(b.text)
    goes_on = b.text[0].islower() and first.behind_marker[0].isupper() and a.text[-1] != "."
    if LABEL.match(b.text) and not goes_on and not (is_regular and a.text[-1] != "."):
        return False
    if is_open(a.text):
        return True
    if a.text[-1] == ":" or (a.text[-1] in ";)" and is_new):
        return is_regular
    if first.has_marker and (b.indent > first.indent) + a.is_full + (not is_new) >= 2:
        return True
    if goes_on and a.width >= (40 if a.is_full else 50):
        return True
    return is_regular or (a.is_prose and a.width >= (50 if is_new else 25))


def is_title(line: Line, following: Line | None, opens_paragraph: bool) -> bool:
    """Returns whether an item of one line is a heading, although it has no colon."""
    text = line.behind_marker
    if len(text.split()) > 6 or STOP.search(text) or ":" in text:
        return False
    if line.is_underlined or (line.has_marker and line.text.startswith("##")):
        return True
    if line.has_marker or following is None:
        return False
    is_capitals = len(text) >= 5 and text.isupper() and any(c.islower() for c in following.text)
    return text.strip("*").lower() in TITLES or (opens_paragraph and (following.has_marker or is_capitals))


def ends_heading(heading: Line, governed: Line | None, line: Line, opens_paragraph: bool) -> bool:
    """A heading reaches to the end of the list or the paragraph under it, whose first line is `governed`."""
    is_beside = line.indent <= heading.indent
    if is_beside and heading.has_marker and line.has_marker and heading.text[0] != "#":
        return True
    if governed is None or (is_beside and governed.indent > heading.indent):
        return governed is not None
    if governed.has_marker:
        return not line.has_marker and line.indent <= governed.indent
    return opens_paragraph or bool(LABEL.match(line.behind_marker) and not LABEL.match(governed.behind_marker))


def items_of(lines: list[Line]) -> Iterator[tuple[int, int]]:
    has_width, begin = measure_lines(lines), 0
    for end in range(1, len(lines) + 1):
        if end == len(lines) or not is_wrapped(lines[begin], lines[end - 1], lines[end], has_width):
            yield begin, end
            begin = end


def find_sentences(note: str) -> Iterator[Sentence]:
    lines, heading = lines_of(note), ""
    heading_line = governed = None
    for at, end in items_of(lines):
        first, opens_paragraph = lines[at], at == 0 or lines[at - 1].paragraph != lines[at].paragraph
        is_heading = end == at + 1 and is_title(first, lines[end] if end < len(lines) else None, opens_paragraph)
        if heading_line and ends_heading(heading_line, governed, first, opens_paragraph):
            heading = ""
        governed = governed or first
        text, begin, label = note[first.body:lines[end - 1].begin + len(lines[end - 1].text)], 0, ""
        for stop in sorted({*sentence_ends(text), len(text)}):
            own, begin = text[begin:stop].lstrip(SPACE), stop
            place, match = (first.body + stop - len(own), first.body + stop), LABEL.match(own)
            if is_heading or own[-1] == ":":
                heading, heading_line, governed = own, first, None
                yield Sentence(*place, "")
            else:
                yield Sentence(*place, heading if match or not label else label)
                label = match[0] if match else label
