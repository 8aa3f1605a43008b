"""Gives the labels that `hippocrypt classify` gives, with the adapter in this file's folder.

    python labels.py NOTE.txt [MORE_NOTES_OF_THE_CASE.txt ...]

A model without an encoder needs only the standard library. One with an encoder also needs transformers. It then
cuts long notes into windows by a simpler rule than Hippocrypt, which changes their probabilities a little.
"""

from __future__ import annotations

import json
import math
import re
import sys
import unicodedata
from array import array
from collections import Counter, defaultdict
from pathlib import Path
from typing import Any, Iterator

FEATURES = 6  # The share in the note, the best sentence, all sentences, a whole name, an affirmed name, a pattern.
SLICES, SLICE_SLOTS, SLOTS = 16, 64, 2048
WORD = re.compile(r"([a-z\x80-\U0010ffff]+)([0-9]*)|([0-9]+(?:\.[0-9]+)?)")
PIECE = re.compile(r"([^ \t\r\n].*?(?:(?<=[.!?])(?=[ \t])|(?=[\r\n])|\Z))[ \t\r\n]*", re.S)


def folded(character: str) -> str:
    letters = ""
    for part in unicodedata.normalize("NFKD", character):
        kind, small = unicodedata.category(part), part.lower()
        if kind[0] == "L" or kind == "Mc":
            letters += f" {small} " if small >= "\u2e80" else small
        elif kind not in ("Mn", "Cf"):
            letters += small if small.isascii() else " "
    return letters


def words_of(text: str) -> list[str]:
    """Returns stems without case and accents. "pT3aN0" has pt, t3, an and n0."""
    words = []
    for letters, digits, number in WORD.findall(re.sub(r"[^\0-\x7f]", lambda one: folded(one[0]), text).lower()):
        words += [number] if number else [letters] * (not digits or len(letters) > 1)
        words += [letters[-1:] + digits] * bool(digits)
    return [re.sub(r"(?<=...)s$", "", word)[:12] for word in words]


STOP = set(words_of("a an and or of the in on to with by for from at as is are was were be due other unspecified nos "
                    "specified elsewhere classified de del la el los las y o en con por"))
NEGATING = set(words_of("no not without negative denies denied absence absent free neither nor never sin niega "
                        "negativo negativa ausencia ni"))


def sentences_of(text: str) -> Iterator[tuple[str, list[str]]]:
    begin = None
    words: list[str] = []
    for piece in PIECE.finditer(text):
        begin, words = piece.start() if begin is None else begin, words + words_of(piece[1])
        if "a" <= text[piece.end():piece.end() + 1] <= "z" and len(words) < 50:
            continue
        if words:
            yield text[begin:piece.end(1)].strip(" \t"), words
        begin, words = None, []


def bucket_of(word: str) -> int:
    state = 0xCBF29CE484222325
    for letter in word:
        state = (state ^ ord(letter)) * 0x100000001B3 % 2**64
    return (state ^ state >> 32) * 0x9E3779B97F4A7C15 % 2**64 >> 48


def stored(value: float) -> float:
    return min(255, int(64 * value + 0.5)) / 64


def read_tensors(path: Path) -> dict[str, array[float]]:
    data = path.read_bytes()
    start = 8 + int.from_bytes(data[:8], "little")
    return {name.replace("base_model.model.", ""): array("f", data[start:][slice(*entry["data_offsets"])])
            for name, entry in json.loads(data[8:start]).items() if name != "__metadata__"}


class Classifier:
    def __init__(self, adapter: str | Path = Path(__file__).parent, base: str | None = None) -> None:
        self.folder = Path(adapter)
        record = json.loads((self.folder / "adapter_record.json").read_text("utf-8"))
        task = self.task = record["task"]
        self.tensors = read_tensors(self.folder / "adapter_model.safetensors")
        self.labels: list[str] = task["labels"]
        self.fields = [([i for i, label in enumerate(self.labels) if not name or label.startswith(name + "=")],
                        task["multi_label"] or name in task.get("multi_label_fields", []))
                       for name in task.get("fields", [""])]
        self.postings: dict[str, list[tuple[tuple[int, int], float]]] = defaultdict(list)
        self.patterns: list[tuple[int, re.Pattern[str]]] = []
        self.index_names()
        slots = self.tensors["head.names"][-SLOTS:] if task["selected_words"] else array("f")
        self.slots = {(round(place) - 1) * SLICES + i // SLICE_SLOTS % SLICES: i
                      for i, place in enumerate(slots) if place > 0.5}
        if task["uses_encoder"]:
            self.open_encoder(base or record["base_model"]["name"] or record["base_model"]["path"])

    def index_names(self) -> None:
        names = {label: [label.split("=", 1)[1] if "fields" in self.task else label, *self.task["label_names"][i:i + 1]]
                 for i, label in enumerate(self.labels)}
        for entry in self.task["names"]:
            label = [entry[:at] for at, sign in enumerate(entry) if sign == ":" and entry[:at] in names][-1]
            names[label].append(entry[len(label) + 1:].strip())
        for members, _ in self.fields:
            words = {}
            for i in members:
                own = names[self.labels[i]]
                for n, name in enumerate(own):
                    if n > len(self.task["label_names"][:1]) and re.fullmatch("/.+/", name):
                        self.patterns.append((i, re.compile(name[1:-1], re.I | re.A)))
                    elif n > 0 or len(own) == 1 or re.search(r"[A-Za-z\x80-\U0010ffff]", name):
                        every = set(words_of(re.sub(r"\([^)]*\)|\[[^]]*\]", " ", name)))
                        words[i, n] = every - STOP or every
            uses = Counter(word for _, word in {(i, word) for (i, _), stems in words.items() for word in stems})
            for key, stems in words.items():
                weights = {word: math.log((len(members) + 1) / uses[word]) for word in stems}
                for word, weight in weights.items():
                    self.postings[word].append((key, weight / sum(weights.values())))

    def shares(self, words: set[str]) -> dict[int, float]:
        of_names: dict[tuple[int, int], float] = defaultdict(float)
        for word in words:
            for name, share in self.postings.get(word, ()):
                of_names[name] += share
        return {label: share for (label, _), share in sorted(of_names.items(), key=lambda item: item[1])}

    def read(self, note: str) -> tuple[list[list[float]], set[str]]:
        """Returns each label's features, and the words of the note."""
        features = [[0.0] * FEATURES for _ in self.labels]
        every: set[str] = set()
        for text, words in sentences_of(note):
            every.update(words)
            fits = {label: 1.0 for label, pattern in self.patterns if pattern.search(text)}
            affirmed = {word for word in words if not NEGATING & set(words[:words.index(word)][-5:])}
            held = {**self.shares(affirmed), **fits}
            for label, share in {**self.shares(set(words)), **fits}.items():
                own = features[label]
                new = (share, share**2, own[2] + share**2, share > 0.999, held.get(label, 0)**2, label in fits)
                features[label] = [max(pair) for pair in zip(own, new)]
        in_note = self.shares(every)
        return [[stored(value) for value in (max(own[0], in_note.get(label, 0)), own[1], 0.6 * math.log1p(own[2]), *own[3:])]
                for label, own in enumerate(features)], every

    def case(self, notes: tuple[str, ...]) -> tuple[list[list[float]], dict[int, float]]:
        """Returns each label's features, and the inputs that all labels weigh: summed matches, then selected words."""
        read = [self.read(note) for note in notes]
        counts = [len(words & self.postings.keys()) for _, words in read]
        related = [one for one, count in zip(read, counts)
                   if 3 * count + 4 >= 2 * max(counts) or any(several for _, several in self.fields)]
        features = [[max(one[i][k] for one, _ in (read if k else related)) for k in range(FEATURES)]
                    for i in range(len(self.labels))]
        for i, own in enumerate(features):
            own[2] = stored(0.6 * math.log1p(sum(math.expm1(one[i][2] / 0.6) for one, _ in related)))
        buckets = {bucket_of(word) for _, words in related for word in words - STOP if word[0] not in "0123456789"}
        slots = [len(features) + self.slots[bucket] for bucket in buckets & self.slots.keys()]
        return features, {**{i: own[2] for i, own in enumerate(features)},
                          **dict.fromkeys(slots, 1 / math.sqrt(len(slots) + 10))}

    def classify(self, *notes: str) -> dict[str, float]:
        """Returns the chosen labels of a case, each with its probability."""
        size, weights = len(self.labels), self.tensors["head.names"]
        logits, (features, inputs) = self.linear_logits(notes), self.case(notes)
        for i, own in enumerate(features):
            logits[i] += sum(value * weights[i * (FEATURES + 1) + k] for k, value in enumerate([*own, 1]))
        for index, value in inputs.items():  # With very many labels, the head has no weights for inputs.
            for i, weight in enumerate(weights[(FEATURES + 1 + index) * size:(FEATURES + 2 + index) * size]):
                logits[i] += value * weight
        answer = {}
        for members, several in self.fields:
            best = max(members, key=logits.__getitem__)
            if several:
                answer.update({self.labels[i]: 1 / (1 + math.exp(-logits[i])) for i in members if logits[i] > 0})
            else:
                answer[self.labels[best]] = 1 / sum(math.exp(logits[i] - logits[best]) for i in members)
        return answer

    def open_encoder(self, base: str) -> None:
        import torch  # noqa: PLC0415
        from transformers import AutoModel, AutoTokenizer  # noqa: PLC0415

        self.tokenizer = AutoTokenizer.from_pretrained(base)
        self.encoder = AutoModel.from_pretrained(base, dtype="float32").requires_grad_(False)
        self.layer = json.loads((self.folder / "head.json").read_text("utf-8"))["layer"]
        lora = json.loads((self.folder / "adapter_config.json").read_text("utf-8"))
        for name in (name for name in self.tensors if ".lora_A." in name):
            weight = self.encoder.get_parameter(name.split(".", 1)[1].replace(".lora_A", ""))
            a, b = (torch.tensor(self.tensors[name.replace("lora_A", factor)]) for factor in ("lora_A", "lora_B"))
            weight += lora["lora_alpha"] / lora["r"] * b.view(-1, lora["r"]) @ a.view(lora["r"], -1)

    def linear_logits(self, notes: tuple[str, ...]) -> list[float]:
        """Applies the linear head to the mean of the encoder's windows."""
        linear = self.tensors["head.linear"]
        width = len(linear) // len(self.labels)
        if not self.task["uses_encoder"]:
            return list(linear[width - 1::width])
        import torch  # noqa: PLC0415

        mean: Any = torch.zeros(width)
        for ids in self.tokenizer(list(notes), max_length=self.task["window"] + 2, truncation=True,
                                  return_overflowing_tokens=True)["input_ids"]:
            states = self.encoder(torch.tensor([ids]), output_hidden_states=True).hidden_states[self.layer][0].mean(0)
            mean += len(ids) * torch.cat([torch.layer_norm(states, states.shape, eps=1e-12), torch.ones(1)])
        return list(map(float, torch.tensor(linear).view(-1, width) @ mean / mean[-1]))


if __name__ == "__main__":
    print(json.dumps(Classifier().classify(*(Path(name).read_text("utf-8-sig") for name in sys.argv[1:])), indent=1))
