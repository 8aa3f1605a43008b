#!/usr/bin/env python3
"""The references of notices and of the Python module are current, and their generator reads the sources rightly."""

import ast
import re
import sys
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "scripts"))

import write_references as references  # noqa: E402


class NoticeCodesTest(unittest.TestCase):
    def test_the_manual_lists_the_codes_of_the_source(self) -> None:
        folders = [file.parent for file in SOURCE.glob("*/README.md") if file.parent.name != "tests"]
        source = "".join(file.read_text(encoding="utf-8") for folder in folders for file in folder.rglob("*.[ch]pp"))
        table = (SOURCE / "docs/reference/notices.md").read_text(encoding="utf-8").split("## Codes")[1]
        self.assertEqual(set(re.findall(r'Notice::(?:info|warning)\(\s*"(\w+)"', source)),
                         set(re.findall(r"^\| `(\w+)` \|", table, re.MULTILINE)))

    def test_the_pages_are_current(self) -> None:
        for name, parts in references.parts_from_sources().items():
            page = (references.REFERENCE / name).read_text(encoding="utf-8")
            self.assertTrue(page == references.with_parts(page, parts), f"{name}: run scripts/write_references.py")

    def test_messages_are_read_with_gaps(self) -> None:
        for expression, message in [('"one, "  // why\n "two)"', "one, two)"),
                                    ('name(a, ")") + b + " is \\"late\\""', '… is "late"'),
                                    ('fmt::format("{:g} s of {{{}}}", a, "b") + "!"', "… s of {…}!"),
                                    ('a ? "yes" : "no" + b', "…"),
                                    ("std::move(text)", "…")]:
            self.assertEqual(list(references.notices_in(f'tell(Notice::info("code", {expression}), "x");')),
                             [("code", "info", message)])

    def test_a_signature_keeps_its_defaults_and_keywords(self) -> None:
        function = ast.parse("def f(self, a: int, b: str = 'x', *, c: bool, **d: object) -> int: ...").body[0]
        assert isinstance(function, ast.FunctionDef)
        self.assertEqual(references.signature_of("A.f", function),
                         "A.f(a: int, b: str = 'x', *, c: bool, **d: object) -> int")

    def test_a_page_without_its_marks_is_refused(self) -> None:
        with self.assertRaises(ValueError):
            references.with_parts("# Page\n", {"codes": ""})


if __name__ == "__main__":
    unittest.main()
