#!/usr/bin/env python3
"""Only privacy/statement words the guarantee, and one page of the manual repeats its clauses."""

import re
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
STATEMENT = SOURCE / "privacy/statement"
PAGE = SOURCE / "docs/reference/guarantee.md"
LISTS = {"covered": "Covered", "not_covered": "Not covered", "own_noise_assumptions": "Assumed",
         "shared_noise_assumptions": "Assumed with shared noise", "possible_reservations": "Reservations",
         "assumptions_with_subject": "Assumed of a named model"}
# These phrases define a guarantee or its scope. Naming the guarantee, or linking to it, is allowed.
WORDING = re.compile(
    r"e\^epsilon|times as likely|except with probability|\(epsilon, delta\)-(locally )?differentially"
    r"|(guarantee|epsilon) (does not cover|covers all|assumes|bounds|holds for|is for each)", re.IGNORECASE)
# The manual may also describe mechanisms and measurements in these words.
MESSAGE_WORDING = re.compile(r"differential(ly)? priva|adding or removing one", re.IGNORECASE)
OWN_ROUNDING = re.compile(r"\b(epsilon|eps|ε) (is |from )?\{[\w.]*:\.\df\}|figure_text\([\w.>-]*epsilon\b"
                          r"|\$\{number\([\w.]*epsilon\b|epsilon\.to(Fixed|Precision)")


def without_comments(source: str) -> str:
    """Also joins the parts of a string that spans several lines."""
    code = re.sub(r"(^|\s)(//|# ).*|/\*\*.*\*/", "", source, flags=re.MULTILINE)
    return re.sub(r'"\s*\n\s*"', "", code).replace("\\n", " ")


def offences(source: str) -> list[str]:
    code = without_comments(source)
    return [found[0] for rule in (WORDING, MESSAGE_WORDING, OWN_ROUNDING) for found in rule.finditer(code)]


def clause_rows(function: str) -> list[str]:
    code = without_comments((STATEMENT / "clauses.cpp").read_text(encoding="utf-8"))
    body = code.split(f"Clauses& {function}()")[1].split("return all;")[0]
    return [f"| `{name}` | {text[0].upper()}{text[1:]}. |".replace('\\"', '"')
            for name, text in re.findall(r'\{"(\w+)",\s*"((?:[^"\\]|\\.)*)"', body)]


class GuaranteeWordingTest(unittest.TestCase):
    def test_no_other_source_file_words_or_rounds_a_guarantee(self) -> None:
        folders = {file.parent for file in SOURCE.glob("*/README.md")}
        files = [file for folder in folders if folder.name not in {"tests", "benchmarks"} for file in folder.rglob("*")
                 if file.suffix in {".cpp", ".hpp", ".js", ".html", ".py"} and file.parent != STATEMENT]
        self.assertGreater(len(files), 500)
        self.assertFalse({str(file): found for file in files if (found := offences(file.read_text(encoding="utf-8")))})

    def test_no_other_page_words_it(self) -> None:
        pages = {*SOURCE.glob("*.md"), *SOURCE.glob("docs/**/*.md")} - {PAGE}
        prose = {str(page): re.sub(r"(?s)```.*?```|\*", "", page.read_text(encoding="utf-8")) for page in pages}
        self.assertFalse({page: found[0] for page, text in prose.items()
                          if (found := WORDING.search(" ".join(text.split())))})

    def test_the_page_has_exactly_the_clauses_of_the_source(self) -> None:
        for function, heading in LISTS.items():
            section = PAGE.read_text(encoding="utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]
            self.assertEqual([line for line in section.splitlines() if line.startswith("| `")], clause_rows(function))

    def test_planted_wordings_are_found(self) -> None:
        for source in ('say("Epsilon does not "\n    "cover time");', 'format("epsilon {:.2f}", spent);',
                       "`ε ${number(run.epsilon)}`", 'print("It is differentially private.")'):
            self.assertTrue(offences(source), source)
        self.assertFalse(offences("int steps;  // Epsilon bounds them."))


if __name__ == "__main__":
    unittest.main()
