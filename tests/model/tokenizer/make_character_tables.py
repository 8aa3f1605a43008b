#!/usr/bin/env python3
"""Prints model/tokenizer/pieces/character_tables.hpp, by asking `tokenizers` 0.23 about every character."""

from collections.abc import Callable

from tokenizers import normalizers, pre_tokenizers

HEAD = """#pragma once
// Lists characters as Hugging Face's tokenizers classes them. Its tables are of older versions of
// Unicode than the system's, and the models were trained with them. Each list holds, in turn, the
// first character of a range and the one after it.
// tests/model/tokenizer/make_character_tables.py writes this file.

#include <array>

namespace hippocrypt::model {
"""


def print_table(name: str, holds: Callable[[str], bool]) -> None:
    edges: list[str] = []
    for code in range(0x110000):
        if (not 0xD800 <= code < 0xE000 and holds(chr(code))) != (len(edges) % 2 == 1):
            edges.append(f"0x{code:05X}")
    print(f"inline constexpr std::array<char32_t, {len(edges)}> {name}{{{', '.join(edges)}}};\n")


def main() -> None:
    clean = normalizers.BertNormalizer(True, False, False, False).normalize_str
    strip = normalizers.BertNormalizer(False, False, True, False).normalize_str
    strip_marks = normalizers.StripAccents().normalize_str
    decompose = normalizers.NFKD().normalize_str
    divide = pre_tokenizers.BertPreTokenizer().pre_tokenize_str
    print(HEAD)
    print_table("control_characters", lambda c: not clean(c))
    print_table("punctuation_characters", lambda c: len(divide(f"a{c}a")) == 3)
    print_table("nonspacing_marks", lambda c: not strip(c))
    print_table("combining_marks", lambda c: not strip_marks(c))
    print("/// These characters have a decomposition or a combining class.")
    print_table("normalizable_characters", lambda c: decompose(f"\u0345{c}\u0334") != f"\u0345{c}\u0334")
    print("}  // namespace hippocrypt::model")


if __name__ == "__main__":
    main()
