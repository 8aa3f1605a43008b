#!/usr/bin/env python3
"""Plants broken links and outdated examples in small pages and expects them to be found."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "scripts" / "check_docs.py"


class CheckDocsTest(unittest.TestCase):
    def setUp(self) -> None:
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.folder = pathlib.Path(temporary.name).resolve()

    def check(self, *arguments: str | pathlib.Path) -> tuple[int, str]:
        result = subprocess.run([sys.executable, str(SCRIPT), *map(str, arguments)],
                                capture_output=True, text=True, check=False)
        self.assertEqual(result.stderr, "")
        return result.returncode, result.stdout

    def links(self, text: str) -> tuple[int, str]:
        (self.folder / "other.md").write_text("# A `b`: c, d!\n## Twice\n## Twice\n",
                                              encoding="utf-8")
        (self.folder / "page.md").write_text(text, encoding="utf-8")
        return self.check("links", "--root", self.folder)

    def example(self, text: str) -> tuple[int, str]:
        """`text` in a console block, run with a program that prints its arguments."""
        program = self.folder / "program"
        program.write_text('#!/bin/sh\nprintf "%s\\n" "$@"\n[ "$1" != error: ]\n',
                           encoding="utf-8")
        program.chmod(0o755)
        page = self.folder / "page.md"
        page.write_text(text, encoding="utf-8")
        return self.check("commands", "--program", program, page)

    def test_sound_links_pass(self) -> None:
        text = ("[a](other.md#a-b-c-d) [b](other.md#twice-1) [c](https://example.org/x) [d](#here)\n"
                "`[e](none)`\n<a id=\"here\"></a>\n```\n[f](none)\n```\n[g]: other.md\n")
        self.assertEqual(self.links(text), (0, ""))

    def test_broken_links_are_found(self) -> None:
        for link in ("none.md", "other.md#none", "#none", "../outside.md"):
            code, output = self.links(f"# Page\n\n[a]({link})\n")
            self.assertEqual(code, 1, link)
            self.assertIn(f"page.md:3: {link}: ", output)
        code, _ = self.links('<img src="none.svg">\n')
        self.assertEqual(code, 1)

    def test_names_of_sources_must_exist(self) -> None:
        (self.folder / "base").mkdir()
        (self.folder / "base" / "here.cpp").touch()
        self.assertEqual(self.links("`base/here.cpp` `base/NAME.cpp`\n"), (0, ""))
        code, output = self.links("`base/gone.cpp`\n")
        self.assertEqual(code, 1)
        self.assertIn("page.md:1: base/gone.cpp: ", output)

    def test_sound_examples_pass(self) -> None:
        code, output = self.example(
            "```console\n$ scripts/run 'loss  1.25' --- x \\\n    'last words'\n"
            "loss 3.5\n-----\n...\nlast ...\n$ hippocrypt error: 2>&1\nerror:\n```\n"
            "<!-- not run -->\n```console\n$ false\n```\n"
            "<!-- file: a.txt -->\n```text\nkept\n```\n```console\n$ cat a.txt\nkept\n```\n"
            "<!-- add: more -->\n```console\n$ hippocrypt one\none\nmore\n```\n")
        self.assertEqual(code, 0, output)

    def test_outdated_examples_are_found(self) -> None:
        for shown in ("other", "", "word\nword", "..."):
            code, output = self.example(f"```console\n$ hippocrypt word\n{shown}\n```\n")
            self.assertEqual(code, 0 if shown == "..." else 1, output)
        code, _ = self.example("```console\n$ hippocrypt error:\n...\n```\n")
        self.assertEqual(code, 1, "it fails where the page shows no error")


if __name__ == "__main__":
    unittest.main()
