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

    def test_a_how_to_page_opens_with_a_command(self) -> None:
        page = self.folder / "docs/how-to/job.md"
        page.parent.mkdir(parents=True)
        command = "```sh\nhippocrypt train\n```\n"
        for opening, expected in (("One sentence.", 0), ("## Section", 1), ("| a table |", 1)):
            page.write_text(f"# Job\n\n{opening}\n\n{command}", encoding="utf-8")
            self.assertEqual(self.links("")[0], expected, opening)

    def test_names_of_sources_must_exist(self) -> None:
        (self.folder / "base").mkdir()
        (self.folder / "base" / "here.cpp").touch()
        self.assertEqual(self.links("`base/here.cpp` `base/NAME.cpp`\n"), (0, ""))
        code, output = self.links("`base/gone.cpp`\n")
        self.assertEqual(code, 1)
        self.assertIn("page.md:1: base/gone.cpp: ", output)

    def test_bare_names_of_sources_must_exist_somewhere(self) -> None:
        (self.folder / "app" / "runs").mkdir(parents=True)
        (self.folder / "app" / "runs" / "here.hpp").touch()
        self.assertEqual(self.links("`here.hpp`\n"), (0, ""))
        self.assertIn("page.md:1: gone.hpp: ", self.links("`gone.hpp`\n")[1])

    def test_libraries_must_be_cmake_targets(self) -> None:
        (self.folder / "CMakeLists.txt").write_text("hippocrypt_library(here HOT .)\n",
                                                    encoding="utf-8")
        table = "| folder | library |\n|---|---|\n| `a` | `{}` |\n\n| b | `no_target` |\n"
        self.assertEqual(self.links(table.format("here")), (0, ""))
        code, output = self.links(table.format("hippocrypt::here"))
        self.assertEqual(code, 1)
        self.assertIn("page.md:3: hippocrypt::here: ", output)

    def test_outdated_terms_are_found_in_the_prose_of_the_manual(self) -> None:
        readme = self.folder / "README.md"
        readme.write_text("`encryption.oracle` saves a lot of slots.\n", encoding="utf-8")
        self.assertEqual(self.links("A folder's README may say oracle.\n"), (0, ""))
        readme.write_text("Each lot is charged.\n", encoding="utf-8")
        code, output = self.links("")
        self.assertEqual(code, 1)
        self.assertIn('README.md:1: lot: the manual says "batch"', output)

    def test_the_manual_has_at_most_50000_written_words(self) -> None:
        reference = self.folder / "docs/reference"
        reference.mkdir(parents=True)
        generated = "<!-- generated: help -->\nfree words\n<!-- end of generated -->\n"
        (reference.parent / "long.md").write_text("word\n" * 49_999, encoding="utf-8")
        (reference / "commands.md").write_text("written\n" + generated, encoding="utf-8")
        self.assertEqual(self.links("Words outside of the manual do not count.\n"), (0, ""))
        (reference / "commands.md").write_text(f"written\n{generated}between\n{generated}", encoding="utf-8")
        code, output = self.links("")
        self.assertEqual(code, 1)
        self.assertIn("docs: 50,001 written words", output)
        (reference / "commands.md").rename(reference / "other.md")
        self.assertIn("docs: 50,023 written words", self.links("")[1], "only four pages are generated")

    def test_exact_examples_compare_numbers(self) -> None:
        block = "<!-- exact -->\n```console\n$ hippocrypt '780  MB'\n{} MB\n```\n"
        self.assertEqual(self.example(block.format(780))[0], 0)
        self.assertEqual(self.example(block.format(781))[0], 1)

    def test_sound_examples_pass(self) -> None:
        code, output = self.example(
            "```console\n$ scripts/run 'loss  1.25' --- x \\\n    'last words'\n"
            "loss 3.5\n-----\n...\nlast ...\n$ hippocrypt error: 2>&1\nerror:\n```\n"
            "<!-- not run -->\n```console\n$ false\n```\n"
            "<!-- file: a.txt -->\n```text\nkept\n```\n```console\n$ cat a.txt\nkept\n```\n"
            "<!-- add: more -->\n```console\n$ hippocrypt one\none\nmore\n```\n")
        self.assertEqual(code, 0, output)

    def test_dots_may_follow_a_number(self) -> None:
        block = "```console\n$ hippocrypt drug,0.93,unknown\n{},0.78,...\n```\n"
        self.assertEqual(self.example(block.format("drug"))[0], 0)
        self.assertEqual(self.example(block.format("effect"))[0], 1)

    def test_outdated_examples_are_found(self) -> None:
        for shown in ("other", "", "word\nword", "..."):
            code, output = self.example(f"```console\n$ hippocrypt word\n{shown}\n```\n")
            self.assertEqual(code, 0 if shown == "..." else 1, output)
        code, _ = self.example("```console\n$ hippocrypt error:\n...\n```\n")
        self.assertEqual(code, 1, "it fails where the page shows no error")


if __name__ == "__main__":
    unittest.main()
