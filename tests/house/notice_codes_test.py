#!/usr/bin/env python3
"""The manual lists exactly the codes of notices that the source has."""

import re
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]


class NoticeCodesTest(unittest.TestCase):
    def test_the_manual_lists_the_codes_of_the_source(self) -> None:
        folders = [file.parent for file in SOURCE.glob("*/README.md") if file.parent.name != "tests"]
        source = "".join(file.read_text(encoding="utf-8") for folder in folders for file in folder.rglob("*.[ch]pp"))
        table = (SOURCE / "docs/reference/notices.md").read_text(encoding="utf-8").split("## Codes")[1]
        self.assertEqual(set(re.findall(r'Notice::(?:info|warning)\(\s*"(\w+)"', source)),
                         set(re.findall(r"`(\w+)`", table)))


if __name__ == "__main__":
    unittest.main()
