#!/usr/bin/env python3
"""No product code decides by the wording of an error or a notice, and errors keep their reasons."""

import re
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]

SEARCH = r"\s*\.\s*(?:r?find|starts_with|ends_with|contains|compare)\("
MESSAGE = r"(?:detail_?|sentence|failure\)?|(?:notice|warning|check)(?:\.|->)text)"
CPP = re.compile(rf'\b{MESSAGE}{SEARCH}|\b{MESSAGE} [!=]= "[^"]|regex_(?:search|match)\([^,]*\b{MESSAGE}')
SCRIPT_MESSAGE = r"(?:message|sentence|failure|detail|(?:notice|warning|check)\.text)"
JAVASCRIPT = re.compile(rf"\b{SCRIPT_MESSAGE}\??\.(?:includes|startsWith|endsWith|match|search)\("
                        rf"|/\.(?:test|exec)\([^)]*\b{SCRIPT_MESSAGE}\)")
PYTHON_MESSAGE = r'(?:message\b|str\((?:error|warning)\)|\w+\["(?:text|error|sentence)"\])'
PYTHON = re.compile(rf'" (?:not )?in {PYTHON_MESSAGE}|\b{PYTHON_MESSAGE}\.(?:startswith|endswith|find)\(')
PATTERNS = {".cpp": CPP, ".hpp": CPP, ".js": JAVASCRIPT, ".py": PYTHON}
# Error::with_detail keeps the reason, which an Error that is built from another's code loses.
REBUILT = re.compile(r"\{\s*(?:\w+\.error\(\)|error)\.code,")

# Each of these files may search once, for the reason beside it.
ALLOWED = {
    "actors/gateways/hospital_gateway.cpp": "The sentence is a part of the wire format.",
    "app/compare/arms.cpp": "It removes a flag's name from the sentence, and decides nothing.",
    "cli/console/page/form_words.js": "It finds the setting that a sentence names, to show it beside that field.",
    "cli/console/study_routes.cpp": "It searches for a path.",
    "app/common/shipped_files.cpp": "It cuts the comment of an example file.",
    "federation/server/served_models.cpp": "It searches for a model's name.",
    "model/files/json.cpp": "The message is the JSON library's.",
    "python/hippocrypt/torch_worker/devices.py": "The message is PyTorch's.",
    "python/hippocrypt/torch_worker/loading.py": "The message is that of Transformers.",
}


def product_files() -> dict[str, str]:
    folders = [file.parent for file in SOURCE.glob("*/README.md") if file.parent.name not in ("tests", "benchmarks")]
    return {file.relative_to(SOURCE).as_posix(): file.read_text(encoding="utf-8")
            for folder in folders for file in folder.rglob("*") if file.suffix in PATTERNS}


def searching_lines(name: str, text: str) -> list[int]:
    return sorted({text.count("\n", 0, match.start()) + 1 for match in PATTERNS[Path(name).suffix].finditer(text)})


class MessageMatchingTest(unittest.TestCase):
    files = product_files()

    def test_no_code_searches_a_message(self) -> None:
        found = {name: lines for name, text in self.files.items() if (lines := searching_lines(name, text))}
        self.assertEqual({name: lines for name, lines in found.items() if len(lines) > (name in ALLOWED)}, {},
                         "test an ErrorReason, a notice's code or a field instead")
        self.assertEqual(set(ALLOWED) - set(found), set(), "these exceptions are no longer needed")

    def test_a_reworded_error_keeps_its_reason(self) -> None:
        self.assertEqual([name for name, text in self.files.items() if REBUILT.search(text)], [],
                         "use Error::with_detail")

    def test_the_manual_lists_the_reasons(self) -> None:
        reasons = self.files["include/hippocrypt/result.hpp"].split("enum class ErrorReason")[1].split("};")[0]
        manual = (SOURCE / "docs/reference/notices.md").read_text(encoding="utf-8").split("## Codes")[0]
        self.assertEqual(set(re.findall(r"^  (\w+),", reasons, re.MULTILINE)) - {"none"},
                         set(re.findall(r"^\| `(\w+)` \|", manual, re.MULTILINE)))

    def test_planted_violations_are_found(self) -> None:
        for name, line in [("a.cpp", 'if (result.error().detail.find("runs with") != npos) retry();'),
                           ("a.cpp", 'return error.detail\n    .starts_with("a quote");'),
                           ("a.hpp", 'return notice.text.ends_with("left");'),
                           ("a.cpp", 'if (error.detail == "stopped") return;'),
                           ("a.cpp", "std::regex_search(error.detail, pattern)"),
                           ("a.js", 'result.sentence?.startsWith("The ")'),
                           ("a.js", "/--first-use/.test(role.process.failure)"),
                           ("a.py", 'if "no account" in str(error):'),
                           ("a.py", 'notice["text"].startswith("left out")')]:
            self.assertEqual(searching_lines(name, "\n" + line), [2], line)
        self.assertEqual(searching_lines("a.cpp", 'note.text.find("\\n"); error.detail.empty();'), [])
        self.assertRegex("return Error{read.error().code, name + read.error().detail};", REBUILT)


if __name__ == "__main__":
    unittest.main()
