"""Finds the mentions and assertions that `hippocrypt extract` finds, with transformers alone.

It reads each sentence or list item behind its heading. The model is the adapter or the merged model
in this file's folder. An adapter also needs PEFT.

    python mentions.py NOTE.txt [BASE_MODEL]

Each word has five outputs for each kind: for being inside a mention, its first word, its last word,
the word before it and the word after it. They are the scores of a linear-chain CRF.
"""

from __future__ import annotations

import json
import math
import re
import sys
import unicodedata
from pathlib import Path
from typing import Any, Iterator, NamedTuple

import torch
from note_structure import SPACE, Sentence, find_sentences
from transformers import AutoModelForTokenClassification, AutoTokenizer

ASSERTIONS = ("absent", "possible", "conditional", "hypothetical", "family", "nonpatient", "past")
PREFIXES = re.compile("".join(f"(?:{name}_(?=.))?" for name in ASSERTIONS))
# A word ends at punctuation, after digits, and at each token of a script that has no spaces.
SEPARATE = r"[\t-/:-@\[-`{-\xa9\xab-\xb1\xbb-\xbf\u0e00-\u109f\u2010-\u205f\u2e80-\u9fff\uff00-\uff0f\uff1a-\uff20]"
WORD_END = re.compile(f"{SEPARATE}.|.{SEPARATE}|[0-9][^0-9]", re.S)


class Word(NamedTuple):
    begin: int  # Characters; white space alone has begin == end.
    end: int
    token: int
    token_end: int


def words_of(text: str, encoding: Any, limit: int) -> list[Word]:  # noqa: ANN401
    words: list[Word] = []
    ids = encoding.word_ids()
    for t, (start, stop) in enumerate(encoding["offset_mapping"]):
        begin = stop - len(text[start:stop].lstrip())
        piece = Word(begin, begin + len(text[start:stop].strip()), t, t + 1)
        if t == 0 or ids[t] != ids[t - 1] or t - words[-1].token == limit:
            words.append(piece)
        elif words[-1].begin == words[-1].end:
            words[-1] = piece._replace(token=words[-1].token)
        elif piece.end > begin >= words[-1].end and WORD_END.match(text, begin - 1):
            words.append(piece)
        else:
            end = max(words[-1].end, piece.end if piece.end > begin else 0)
            words[-1] = words[-1]._replace(end=end, token_end=t + 1)
    return words


def flowed(note: str, sentence: Sentence) -> tuple[str, int, list[int]]:
    """Returns the line that the encoder reads, where the sentence begins in it, and the origins of its characters."""
    heading = " ".join(sentence.heading.split()[-24:])
    text = heading + (" " if heading.endswith(":") else ": ") if heading else ""
    begin, origins = len(text), []
    for part in re.finditer(f"[{SPACE}]+|.", note[sentence.begin:sentence.end], re.S):
        if not (re.search("[\r\n]", part[0]) and re.search("[A-Za-z0-9]-$", text[-2:])):
            text += " " if part[0][0] in SPACE else part[0]
            origins.append(sentence.begin + part.start())
    return text + ("." if re.match("[A-Za-z0-9)]", text[-1]) else ""), begin, origins


def tokens_in(words: list[Word]) -> int:
    return words[-1].token_end - words[0].token if words else 0


def halves(text: str, words: list[Word], limit: int) -> list[list[Word]]:
    """Divides what is too long at the break nearest to its middle: behind a clause, else at a space."""
    def merit(w: int) -> tuple[bool, bool, int]:
        shorter = min(words[w - 1].token_end - words[0].token, words[-1].token_end - words[w].token)
        is_space = words[w - 1].end < words[w].begin and 8 * shorter >= tokens_in(words)
        return is_space and text[words[w - 1].end - 1] in ",;", is_space, shorter

    if tokens_in(words) <= limit:
        return [words]
    middle = max(range(1, len(words)), key=merit)
    return halves(text, words[:middle], limit) + halves(text, words[middle:], limit)


def windows(text: str, words: list[Word], begin: int, limit: int) -> Iterator[tuple[list[Word], list[Word]]]:
    """Yields the context and the own words of each window. Later windows repeat the sentence's first words."""
    context, own = [word for word in words if word.begin < begin], [word for word in words if word.begin >= begin]
    while tokens_in(context) > limit // 4:
        context = context[1:]
    fits, lead = tokens_in(context) + tokens_in(own) <= limit, context + own
    for run in [own] if fits else halves(text, own, limit - limit // 4):
        yield context, run
        context = [word for word in lead if word.token_end <= min(run[-1].token_end, lead[0].token + limit // 4)] if run else []


def likely_runs(outputs: torch.Tensor, skipped: int, least: float) -> Iterator[tuple[float, int, int]]:
    """Takes one kind's outputs (words, 5), and yields the probability, first word and end of mentions."""
    edges = outputs[:, 1:] + 48
    inside, first, last = 0.5 * outputs[:, 0] - 1.5, 0.5 * edges[:, 0] - 2.8, 0.5 * edges[:, 1]
    first[1:] += 0.4 * edges[:-1, 2]
    last[:-1] += 0.4 * edges[1:, 3]
    inside, first, last = inside[skipped:], first[skipped:], last[skipped:]
    begins, ends, carried = [], [], 0.0
    for stay, enter, leave in (torch.stack([inside, first, last], 1) / 1.5).clamp(-30, 30).exp().tolist():
        weight = (carried + enter) * stay
        begins.append(enter / (carried + enter))
        ends.append(weight * leave / (1 + weight * leave))
        carried = weight / (1 + weight * leave)
    continued = 0.0
    for end in range(len(ends), 0, -1):
        rest = ends[end - 1] * (1 - continued)
        continued = (rest + continued) * (1 - begins[end - 1])
        for begin in range(end - 1, -1, -1):
            if rest * begins[begin] >= least:
                yield rest * begins[begin], skipped + begin, skipped + end
            rest *= 1 - begins[begin]


def open_scope(outputs: list[float]) -> float:
    """Returns the probability that a cue's scope is open behind words with these outputs."""
    is_open = 0.0
    for opens, stays in torch.sigmoid((torch.tensor(outputs)[:, None] - torch.tensor([6, -11])) / 1.2).tolist():
        is_open = opens + (1 - opens) * stays * is_open
    return is_open


def is_asserted(outputs: torch.Tensor, begin: int, end: int) -> bool:
    """Pools one assertion's outputs (words, 3) for the words inside, before and after a mention."""
    inside, before, after = (outputs + 200).T.tolist()
    end = min(end, begin + 255)
    score: float = 0.35 * math.fsum(inside[begin:end]) / (end - begin) - 3
    score += sum(0.075 * 0.88 ** k * output for k, output in enumerate(before[begin::-1][:33]))
    score += sum(0.25 * 0.7 ** k * output for k, output in enumerate(after[end:end + 32]))
    return score + 8 * open_scope(before[:begin + 1]) + 6 * open_scope(after[end:end + 12][::-1]) > 0


def begins_cell(note: str, before: Word, word: Word) -> bool:
    gap = note[before.end:word.begin]
    is_wide = (len(gap.encode()) >= 4 or "\t" in gap) and not re.search("[\r\n]", gap)
    return is_wide or "|" in (note[before.begin:before.end], note[word.begin:word.end])


class MentionFinder:
    def __init__(self, folder: str | Path = Path(__file__).parent, base: str | None = None) -> None:
        """An adapter's `base` is a name or a folder; by default it is the one that it was trained on."""
        record, head = (json.loads(Path(folder, name).read_bytes()) for name in ("adapter_record.json", "head.json"))
        self.task = record["task"]
        is_adapter = Path(folder, "adapter_config.json").exists()
        source = (base or record["base_model"]["name"] or record["base_model"]["path"]) if is_adapter else folder
        self.tokenizer = AutoTokenizer.from_pretrained(source, split_special_tokens=True,
                                                       **record["base_model"].get("tokenizer", {}))
        self.model = AutoModelForTokenClassification.from_pretrained(
            source, id2label=dict(enumerate(head["outputs"])), ignore_mismatched_sizes=True, dtype="float32",
            **head["model_options"])
        if is_adapter:  # transformers has reported the classifier as missing, and PEFT now loads it.
            from peft import PeftModel  # noqa: PLC0415
            self.model = PeftModel.from_pretrained(self.model, folder)
        self.model.eval()

    def find(self, text: str, threshold: float = 0.3) -> list[dict[str, Any]]:
        """Returns the mentions in order. Assertions are prefixes of the kind, as in absent_finding."""
        found = [mention for sentence in find_sentences(text) for words, outputs in self.read(text, sentence)
                 for mention in self.decode(text, words, outputs, threshold)]
        return sorted(found, key=lambda one: (one["begin"], one["kind"]))

    def read(self, note: str, sentence: Sentence) -> Iterator[tuple[list[Word], torch.Tensor]]:
        """Yields each window's words with their places in the note, and their outputs. Its context has no place."""
        text, begin, origins = flowed(note, sentence)
        encoding = self.tokenizer(text, add_special_tokens=False, return_offsets_mapping=True, verbose=False)
        limit, frame, end = self.task["window"], self.tokenizer("")["input_ids"], begin + len(origins)
        for context, own in windows(text, words_of(text, encoding, limit - limit // 4), begin, limit):
            ids, words = frame[:1], []
            for i, word in enumerate(context + own):
                if word.begin < min(word.end, end):
                    first, last = word.begin - begin, min(word.end, end) - begin - 1
                    place = (0, 0) if i < len(context) else (origins[first], origins[last] + 1)
                    words.append(Word(*place, len(ids), len(ids) + word.token_end - word.token))
                ids = ids + encoding["input_ids"][word.token:word.token_end]
            if any(word.end for word in words):
                with torch.no_grad():
                    tensor = torch.tensor([ids + frame[1:]]).to(self.model.device)
                    logits = self.model(input_ids=tensor).logits[0].cpu().double()
                yield words, torch.stack([logits[word.token:word.token_end].mean(0) for word in words])

    def decode(self, text: str, words: list[Word], outputs: torch.Tensor, threshold: float) -> Iterator[dict[str, Any]]:
        kinds, assertions = self.task["kinds"], self.task.get("assertions", [])
        context = sum(word.end == 0 for word in words)
        cells = [w for w in range(context + 1, len(words)) if begins_cell(text, words[w - 1], words[w])]
        runs = [(probability, at + begin, at + end, kind)
                for k, kind in enumerate(kinds) for at, stop in zip([0, *cells], [*cells, len(words)])
                for probability, begin, end
                in likely_runs(outputs[at:stop, 1 + 5 * k:6 + 5 * k], 0 if at else context, max(threshold, 0.05))]
        taken: set[tuple[str, int]] = set()
        for confidence, begin, end, kind in sorted(runs, reverse=True):
            start, stop = words[begin].begin, words[end - 1].end
            while "\u0300" <= text[stop:stop + 1] < "\u0370":
                stop += 1
            value = text[start:stop]
            covered = {(PREFIXES.sub("", kind, 1), w) for w in range(begin, end)}
            if covered & taken or all(c.isspace() or (unicodedata.category(c)[0] == "P" and c != "%") for c in value):
                continue
            taken |= covered
            held = {name for i, name in enumerate(assertions)
                    if is_asserted(outputs[:, 1 + 5 * len(kinds) + 3 * i:][:, :3], begin, end)}
            yield {"kind": "".join(f"{name}_" for name in ASSERTIONS if name in held) + kind, "value": value,
                   "begin": start, "end": stop, "confidence": confidence}


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit("usage: python mentions.py NOTE.txt [BASE_MODEL]")
    finder = MentionFinder(base=sys.argv[2] if len(sys.argv) == 3 else None)
    for mention in finder.find(Path(sys.argv[1]).read_bytes().decode("utf-8-sig")):
        print(json.dumps(mention))
