#!/usr/bin/env python3
"""Only privacy/statement words the guarantee, and one page of the manual repeats its clauses."""

import functools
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
# A source states an epsilon of its own if it puts a value behind the word, calls a result private, or composes bounds.
OWN_FIGURE = re.compile(r"\b(epsilon|eps|ε):?( (is|of|from|to|then|will|be|at|most|least|spent:?))* "
                        r"(\$?\{|%\.|\" *(\+|<<))"
                        r"|\b(model|result|run|adapter) is (not )?private\b"
                        r"|\bbound_(epsilon|collusion)\(", re.IGNORECASE)
ROUNDED_CELL = re.compile(r"\b(epsilon_text|budget_figure)\(")
# These are all the exceptions. None of them states the guarantee of a model.
OTHER_FIGURES = {
    "the arithmetic, and each run's entry in a history": (
        "privacy/accounting/run_bound.cpp privacy/accounting/run_bound.hpp federation/adapter/adapter_output.cpp"),
    "a target that the user has typed": (
        "app/compare/arms.cpp cli/commands/budget_plan.cpp cli/commands/budget_what_if.cpp "
        "privacy/accounting/calibration.cpp app/study/limits.cpp"),
    "the budget that a study's next run needs": "app/study/next_run.cpp",
    "an audit's measurement": "privacy/audit/canaries.cpp app/audit/audit_report.hpp app/audit/run_audit.cpp",
    "what is spent, in users' programs": "examples/01_simulate.cpp examples/03_sqlite_notes.cpp",
    "the help of a setting": "federation/common/settings/site_settings.cpp",
    "what is spent, in the text that the program has sent": (
        "cli/console/page/accounts.js cli/console/page/answers.js cli/console/page/budget.js "
        "cli/console/page/standing.js python/hippocrypt/__init__.py"),
    "another meaning of the word": "model/training/optimizer.cpp app/hub/hub_client.cpp",
}
CELLS = {
    "tables and plots of what ledgers have spent or will spend": (
        "app/planning/planned_budgets.cpp cli/commands/budget_accounts.cpp cli/commands/budget_statement.cpp "
        "cli/console/statement_page.cpp "
        "app/records/plot/epsilon_plot.cpp app/records/plot/terminal_plot.cpp app/records/runs/forward_accounts.cpp "
        "app/records/runs/budget_tables.cpp app/records/runs/history_views.cpp "
        "app/common/quantities.cpp app/common/quantities.hpp"),
    "a table of planned statements": "app/planning/noise_advice.cpp",
    "the calculator and the audit": "cli/commands/budget_plan.cpp app/audit/audit_report.cpp",
    "fields for other programs": (
        "cli/console/privacy_texts.cpp federation/common/collusion_fields.cpp federation/report/metrics_json.cpp"),
}


def without_comments(source: str) -> str:
    """Also joins the parts of a string that spans several lines."""
    code = re.sub(r"(^|\s)(//|# ).*|/\*\*.*\*/", "", source, flags=re.MULTILINE)
    return re.sub(r'"\s*\n\s*"', "", code).replace("\\n", " ")


@functools.cache
def other_sources() -> dict[str, str]:
    folders = {file.parent for file in SOURCE.glob("*/README.md")}
    return {str(file.relative_to(SOURCE)): without_comments(file.read_text(encoding="utf-8"))
            for folder in folders if folder.name not in {"tests", "benchmarks"} for file in folder.rglob("*")
            if file.suffix in {".cpp", ".hpp", ".js", ".html", ".py"} and file.parent != STATEMENT}


def offences(code: str) -> list[str]:
    return [found[0] for rule in (WORDING, MESSAGE_WORDING, OWN_ROUNDING) for found in rule.finditer(code)]


def clause_rows(function: str) -> list[str]:
    code = without_comments((STATEMENT / "clauses.cpp").read_text(encoding="utf-8"))
    body = code.split(f"Clauses& {function}()")[1].split("return all;")[0]
    return [f"| `{name}` | {text[0].upper()}{text[1:]}. |".replace('\\"', '"')
            for name, text in re.findall(r'\{"(\w+)",\s*"((?:[^"\\]|\\.)*)"', body)]


class GuaranteeWordingTest(unittest.TestCase):
    def test_no_other_source_file_words_or_rounds_a_guarantee(self) -> None:
        self.assertGreater(len(other_sources()), 500)
        self.assertFalse({file: found for file, code in other_sources().items() if (found := offences(code))})

    def test_every_other_place_that_prints_an_epsilon_is_listed(self) -> None:
        for rule, listed in ((OWN_FIGURE, OTHER_FIGURES), (ROUNDED_CELL, CELLS)):
            found = {file for file, code in other_sources().items()
                     if any(word in code for word in ("eps", "Eps", "ε", "private", "budget_figure"))
                     and rule.search(code)}
            self.assertEqual(found, set(" ".join(listed.values()).split()), "take the text from privacy/statement")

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
            self.assertTrue(offences(without_comments(source)), source)
        self.assertFalse(offences(without_comments("int steps;  // Epsilon bounds them.")))
        for source in ('format("worst epsilon {} of {}")', '"epsilon is " + text', "`ε ${text}`",
                       '"The model is private."'):
            self.assertRegex(source, OWN_FIGURE)


if __name__ == "__main__":
    unittest.main()
