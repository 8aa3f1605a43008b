"""Finds the mentions and assertions that `hippocrypt extract` finds, with transformers alone.

The model is the adapter or the merged model in this file's folder. An adapter also needs PEFT.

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
from transformers import AutoModelForTokenClassification, AutoTokenizer

ASSERTIONS = ("absent", "possible", "conditional", "hypothetical", "family", "nonpatient", "past")
PREFIXES = re.compile("".join(f"(?:{name}_(?=.))?" for name in ASSERTIONS))
ABBREVIATION = re.compile(r"([A-Z]|(?i:dr|mr|mrs|ms|prof|st|vs|fig|e\.g|i\.e|al))\.")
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


def line_breaks(gap: str) -> int:
    return max(gap.count("\n"), gap.count("\r"))


def sentence_starts(text: str) -> Iterator[int]:
    is_first = True
    for match in re.finditer(r"(\S+)(\s+|$)(?=(.?))", text, re.A | re.S):
        if is_first:
            yield match.start()
        word, lines, is_lower = match[1].rstrip(")]\"'"), line_breaks(match[2]), "a" <= match[3] <= "z"
        is_short = ABBREVIATION.fullmatch(word) or (is_first and re.fullmatch(r"[0-9]{0,4}\.", word))
        has_stop = word.endswith((".", "!", "?"))
        is_first = lines > 1 or (has_stop or not is_lower if lines else has_stop and not is_lower and not is_short)


def break_ranks(text: str, words: list[Word]) -> list[int]:
    """Ranks the break before each word: none, space, clause, sentence, line, paragraph."""
    ranks, end, starts = [0] * len(words), 0, list(sentence_starts(text))[::-1]
    for w, word in enumerate(words):
        if word.begin == word.end:
            continue
        last = text[end - 1] if end else " "
        if end < word.begin:
            ranks[w] = 2 if last in ",;:" else 1
        while starts and starts[-1] < word.end:
            starts.pop()
            if last not in ":,":  # A line that ends like "Denies:" also speaks of the next.
                ranks[w] = 3 + min(line_breaks(text[end:word.begin]), 2)
        end = word.end
    return ranks


def windows(words: list[Word], ranks: list[int], begin: int, end: int, limit: int) -> Iterator[range]:
    """Halves what is too long at its highest break. In a long note, several lines share only half a window."""
    if all(word.begin == word.end for word in words[begin:end]):
        return
    first, last = words[begin].token, words[end - 1].token_end
    has_lines = words[-1].token_end > limit and max(ranks[begin + 1:end], default=0) >= 4
    if last - first <= (limit // 2 if has_lines else limit):
        yield range(begin, end)
        return
    middle = max(range(begin + 1, end), key=lambda w: (ranks[w], min(words[w].token - first, last - words[w].token)))
    yield from windows(words, ranks, begin, middle, limit)
    yield from windows(words, ranks, middle, end, limit)


def likely_runs(outputs: torch.Tensor, least: float) -> Iterator[tuple[float, int, int]]:
    """Takes one kind's outputs (words, 5), and yields the probability, first word and end of mentions."""
    edges = outputs[:, 1:] + 48
    inside, first, last = 0.5 * outputs[:, 0] - 1.5, 0.5 * edges[:, 0] - 2.8, 0.5 * edges[:, 1]
    first[1:] += 0.4 * edges[:-1, 2]
    last[:-1] += 0.4 * edges[1:, 3]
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
                yield rest * begins[begin], begin, end
            rest *= 1 - begins[begin]


def is_asserted(outputs: torch.Tensor, sentence: range, begin: int, end: int) -> bool:
    """Pools one assertion's outputs (words, 3) for the words inside, before and after a mention."""
    inside, before, after = (outputs + 200).T.tolist()
    end = min(end, sentence.stop, begin + 255)
    score: float = 0.5 * math.fsum(inside[begin:end]) / (end - begin) - 1
    score += sum(0.25 * 0.88 ** (begin - w) * before[w] for w in range(max(sentence.start, begin - 32), begin + 1))
    score += sum(0.25 * 0.7 ** (w - end) * after[w] for w in range(end, min(sentence.stop, end + 32)))
    return score > 0


class MentionFinder:
    def __init__(self, folder: str | Path = Path(__file__).parent, base: str | None = None) -> None:
        """An adapter's `base` is a name or a folder; by default it is the one that it was trained on."""
        record, head = (json.loads(Path(folder, name).read_bytes()) for name in ("adapter_record.json", "head.json"))
        self.task = record["task"]
        is_adapter = Path(folder, "adapter_config.json").exists()
        source = (base or record["base_model"]["name"] or record["base_model"]["path"]) if is_adapter else folder
        self.tokenizer = AutoTokenizer.from_pretrained(source, split_special_tokens=True)
        self.model = AutoModelForTokenClassification.from_pretrained(
            source, id2label=dict(enumerate(head["outputs"])), ignore_mismatched_sizes=True, dtype="float32",
            **head["model_options"])
        if is_adapter:  # transformers has reported the classifier as missing, and PEFT now loads it.
            from peft import PeftModel  # noqa: PLC0415
            self.model = PeftModel.from_pretrained(self.model, folder)
        self.model.eval()

    def find(self, text: str, threshold: float = 0.3) -> list[dict[str, Any]]:
        """Returns the mentions in order. Assertions are prefixes of the kind, as in absent_finding."""
        encoding = self.tokenizer(text, add_special_tokens=False, return_offsets_mapping=True, verbose=False)
        words = words_of(text, encoding, self.task["window"])
        ranks = break_ranks(text, words)
        found: list[dict[str, Any]] = []
        frame = self.tokenizer("")["input_ids"]
        for window in windows(words, ranks, 0, len(words), self.task["window"]):
            first, last = words[window[0]].token, words[window[-1]].token_end
            with torch.no_grad():
                ids = torch.tensor([frame[:1] + encoding["input_ids"][first:last] + frame[1:]])
                logits = self.model(input_ids=ids.to(self.model.device)).logits[0, 1:].cpu().double()
            visible = [w for w in window if words[w].begin < words[w].end]
            outputs = torch.stack([logits[words[w].token - first:words[w].token_end - first].mean(0) for w in visible])
            found += self.decode(text, [words[w] for w in visible], [ranks[w] for w in visible], outputs, threshold)
        return sorted(found, key=lambda one: (one["begin"], one["kind"]))

    def decode(self, text: str, words: list[Word], ranks: list[int], outputs: torch.Tensor,
               threshold: float) -> Iterator[dict[str, Any]]:
        kinds, assertions = self.task["kinds"], self.task.get("assertions", [])
        runs = [(*run, kind) for k, kind in enumerate(kinds)
                for run in likely_runs(outputs[:, 1 + 5 * k:6 + 5 * k], max(threshold, 0.05))]
        starts = [0, *(w for w in range(1, len(words)) if ranks[w] >= 3)]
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
            sentence = range(max(w for w in starts if w <= begin), min([len(words), *(w for w in starts if w > begin)]))
            held = {name for i, name in enumerate(assertions)
                    if is_asserted(outputs[:, 1 + 5 * len(kinds) + 3 * i:][:, :3], sentence, begin, end)}
            yield {"kind": "".join(f"{name}_" for name in ASSERTIONS if name in held) + kind, "value": value,
                   "begin": start, "end": stop, "confidence": confidence}


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit("usage: python mentions.py NOTE.txt [BASE_MODEL]")
    finder = MentionFinder(base=sys.argv[2] if len(sys.argv) == 3 else None)
    for mention in finder.find(Path(sys.argv[1]).read_bytes().decode("utf-8-sig")):
        print(json.dumps(mention))
