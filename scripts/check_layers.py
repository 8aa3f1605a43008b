#!/usr/bin/env python3
"""Checks the house rules that a compiler does not: who may include whom, sizes, READMEs.

Prints "path:line: sentence" for every violation and exits 1 if there is one.
"""

import argparse
import functools
import pathlib
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import PurePath

from layer_table import LAYERS, LIBRARY

# The core's includes of clinical/, by the file that has them. They are the only way in which two of
# the ten folders include each other. This list may only shrink: to reach more of clinical/, widen
# an interface such as task/notes/reading/clinical_readers.hpp.
INTO_CLINICAL: dict[str, list[str]] = {
    "app/api/model.cpp": [
        "classification/label_task", "pipeline/case_labels", "pipeline/label_evidence"],
    "app/compare/own_model.cpp": ["classification/cases"],
    "app/compare/yardstick.cpp": ["heads/trained_head"],
    "app/drafting/notes_survey.hpp": ["drafting/terms"],
    "app/drafting/task_choice.cpp": ["drafting/labels"],
    "app/inference/pipeline/pipeline.cpp": [
        "classification/cases", "classification/label_task", "extraction/mention_links",
        "pipeline/case_labels"],
    "app/inference/pipeline/pipeline_models.cpp": ["terms/term_list"],
    "app/inference/pipeline/pipeline_models.hpp": ["pipeline/term_lists"],
    "app/inference/scoring/count_details.cpp": ["extraction/assertion"],
    "app/inference/scoring/error_list.cpp": ["classification/label_task"],
    "app/inference/scoring/evaluation.cpp": [
        "classification/cases", "extraction/link_scores", "review/answer_trade",
        "review/answered_cases"],
    "app/inference/scoring/evaluation_plan.cpp": ["pipeline/term_lists"],
    "app/inference/scoring/heldout_scores.cpp": [
        "pipeline/cross_validation", "registry/reviewed_labels"],
    "app/inference/scoring/heldout_scores.hpp": ["review/triage"],
    "app/inference/scoring/seen_patients.cpp": ["registry/reviewed_labels"],
    "app/inference/scoring/unit_counts.cpp": ["classification/cases"],
    "app/inference/scoring/unit_counts.hpp": ["pipeline/mention_coder"],
    "app/inference/serve/model_service.cpp": ["writers/labeling_interface"],
    "app/inference/serve/note_request.cpp": ["review/triage"],
    "app/inference/serve/openapi.cpp": ["writers/labeling_interface"],
    "app/inference/session/model_session.cpp": ["heads/window_batch"],
    "app/inference/tables/note_table.cpp": [
        "pipeline/case_labels", "review/triage", "writers/brat_folder", "writers/label_studio",
        "writers/note_nlp", "writers/suggested_spans"],
    "app/inference/tables/table_checks.cpp": ["writers/suggested_spans"],
    "app/inference/tables/table_lines.cpp": ["writers/suggested_spans"],
    "app/inference/tables/table_lines.hpp": ["writers/label_studio", "writers/note_nlp"],
    "app/inference/tables/table_notes.cpp": ["pipeline/case_labels"],
    "app/inference/tables/table_summary.cpp": ["extraction/assertion"],
    "app/inference/writers/answer_columns.hpp": ["writers/label_columns"],
    "app/inference/writers/result_rows.cpp": ["writers/link_columns"],
    "app/inference/writers/result_rows.hpp": ["writers/label_columns"],
    "app/patients/stored_notes.cpp": ["review/review_queue"],
    "app/planning/encoder_plan.cpp": ["heads/head_probabilities"],
    "app/study/next_run.cpp": ["heads/names/name_table"],
    "app/training/heldout_sample.cpp": ["classification/cases"],
    "cli/commands/init_report.cpp": ["drafting/labels"],
    "cli/commands/table_flags.cpp": ["pipeline/term_tally"],
    "cli/console/workplace.cpp": ["review/review_queue"],
    "cli/python/python_requests.cpp": ["registry/case_columns", "writers/note_nlp"],
    "federation/client/data/hospital_data.cpp": ["heads/head_sequences"],
    "federation/client/data/value_check.cpp": ["classification/unlisted_values"],
    "federation/client/evaluation/patient_counter.cpp": ["classification/label_task"],
    "federation/client/features/synthetic_units.cpp": ["heads/head_sequences"],
    "federation/client/training/feature_sources.cpp": ["heads/head_loss"],
    "task/answers/answer_report.cpp": ["terms/answer_findings"],
}
# Public headers that count as a part of base/.
PUBLIC_BASE = [f"include/hippocrypt/{name}.hpp"
               for name in ("check", "code_match", "events", "generation", "gradient_engine",
                            "note_source", "notice", "result", "strategy")]
# Folders outside the layers: they may include everything, also by a path that starts in their own
# folder, and need no README.md.
FREE = ["tests", "benchmarks", "examples"]
CAF_FOLDERS = ["actors", "benchmarks", "tests/actors", "tests/app", "tests/cli"]

CPP = {".hpp", ".cpp", ".inl"}
SKIPPED = {"build", ".git", ".cache", "runs"}
MAX_LINES = 400
MAX_COLUMNS = 100

INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')
COMMENT = re.compile(r"/\*.*?\*/|//[^\n]*", re.DOTALL)
# It deletes the test for NaN on which clipping relies.
FORBIDDEN_FLAGS = re.compile(
    r"-?ffast-math|-Ofast|-fassociative-math|-ffinite-math-only|\"fast-math")


@functools.cache
def layer_of(path: PurePath) -> str | None:
    """The longest folder of LAYERS that holds the file, or None."""
    for folder in path.parents:
        if folder.as_posix() in LAYERS:
            return folder.as_posix()
    return None


def is_under(path: PurePath, folders: Iterable[str]) -> bool:
    return f"{path.as_posix()}/".startswith(tuple(f"{folder}/" for folder in folders))


@functools.cache
def allows(rule: str, target: PurePath) -> bool:
    if rule.endswith("/*"):
        return target.parent.as_posix() == rule[:-2]
    if rule == "base" and target.is_relative_to("base/net"):
        return False  # Only a folder that names it may open a connection.
    return target.as_posix() == rule or target.is_relative_to(rule)


def listed_includes(path: PurePath) -> list[str]:
    """Returns the headers of clinical/ that a file of the core may still include."""
    return [f"clinical/{header}.hpp" for header in INTO_CLINICAL.get(path.as_posix(), [])]


class Checker:
    def __init__(self, root: pathlib.Path) -> None:
        self.root = root
        self.violations: list[str] = []
        self.caf_headers: dict[PurePath, bool] = {}
        # (including, included) top-level folders -> the first such include
        self.crossings: dict[tuple[str, str], tuple[PurePath, int]] = {}

    def complain(self, path: PurePath, line: int, sentence: str) -> None:
        self.violations.append(f"{path}:{line}: {sentence}")

    def files(self) -> Iterator[PurePath]:
        for top in sorted(self.root.iterdir()):
            if top.name in SKIPPED:
                continue  # A build folder can have a hundred thousand files.
            paths = [top, *sorted(top.rglob("*"))]
            yield from (path.relative_to(self.root) for path in paths if path.is_file())

    def run(self) -> list[str]:
        folders = set()
        for path in self.files():
            if path.suffix in CPP:
                self.check_cpp(path)
                folders.add(path.parent)
            elif path.name == "CMakeLists.txt" or path.suffix == ".cmake":
                self.check_flags(path, re.sub(r"#[^\n]*", "", self.text(path)))
            elif path.name == "CMakePresets.json":
                self.check_flags(path, self.text(path))
            elif path.parts[0] == "scripts" and path.suffix in {".py", ".sh", ""}:
                self.check_size(path, self.text(path))
        for folder in sorted(folders):
            is_layer = folder.as_posix() in LAYERS
            # One README may describe all parts of a folder of the library, or of clinical/.
            is_part = folder.as_posix() in LIBRARY or folder.parts[0] == "clinical"
            described = [folder, folder.parent] if is_part else [folder]
            has_readme = any((self.root / one / "README.md").is_file() for one in described)
            if is_layer and not has_readme:
                self.complain(folder, 1, "the folder is a layer but has no README.md")
        for (one, other), (path, number) in self.crossings.items():
            if one < other and (other, one) in self.crossings:
                self.complain(path, number, f"{one}/ and {other}/ include each other")
        return self.violations

    def text(self, path: PurePath) -> str:
        return (self.root / path).read_text(encoding="utf-8")

    def check_cpp(self, path: PurePath) -> None:
        text = self.text(path)
        self.check_size(path, text)
        if layer_of(path) is None and not is_under(path, FREE):
            self.complain(path, 1, "no layer is known for this folder; add it to the table in "
                          "scripts/layer_table.py")
        for number, line in enumerate(text.splitlines(), 1):
            match = INCLUDE.match(line)
            if match and match[1] == '"':
                self.check_own_include(path, number, pathlib.PurePosixPath(match[2]))
            elif match:
                self.check_foreign_include(path, number, match[2])
        for header in INTO_CLINICAL.get(path.as_posix(), []):
            if f'#include "clinical/{header}.hpp"' not in text:
                self.complain(path, 1, f"{header} is no longer included; remove it from "
                              "INTO_CLINICAL in scripts/check_layers.py")
        # Comments become blank, but keep their line ends, so that the line numbers hold.
        code = COMMENT.sub(lambda found: "\n" * found[0].count("\n"), text)
        self.check_flags(path, code)

    def check_own_include(self, path: PurePath, number: int, target: PurePath) -> None:
        if is_under(path, FREE) and (self.root / path.parent / target).is_file():
            return
        if target.parts[0] == "hippocrypt":
            target = "include" / target
        if not (self.root / target).is_file():
            self.complain(path, number, f'"{target}" is no file of the repository; includes start '
                          "at its root")
            return
        source_layer, target_layer = layer_of(path), layer_of(target)
        is_outside = source_layer is not None and not is_under(path, CAF_FOLDERS)
        if is_outside and is_under(target, CAF_FOLDERS) and self.includes_caf(target):
            self.complain(path, number, f"only actors/ may include {target}, which includes CAF")
        if source_layer is None or source_layer == target_layer:
            return
        if "base" in [source_layer, *LAYERS[source_layer]] and target.as_posix() in PUBLIC_BASE:
            return
        if target.as_posix() in listed_includes(path):
            return
        if any(allows(rule, target) for rule in LAYERS[source_layer]):
            self.crossings.setdefault((path.parts[0], target.parts[0]), (path, number))
        else:
            allowed = ", ".join(LAYERS[source_layer]) or "nothing"
            self.complain(path, number, f"{source_layer} may not include {target}; it may include "
                          f"{allowed}")

    def includes_caf(self, header: PurePath) -> bool:
        """Returns whether the header includes CAF, by itself or through other headers."""
        if header not in self.caf_headers:
            self.caf_headers[header] = False  # A cycle of includes ends here.
            lines = self.text(header).splitlines() if (self.root / header).is_file() else []
            self.caf_headers[header] = any(
                self.includes_caf(pathlib.PurePosixPath(match[2])) if match[1] == '"'
                else match[2].startswith("caf/") for match in map(INCLUDE.match, lines) if match)
        return self.caf_headers[header]

    def check_foreign_include(self, path: PurePath, number: int, header: str) -> None:
        if header.startswith("caf/") and not is_under(path, CAF_FOLDERS):
            self.complain(path, number, f"only actors/ may include <{header}>")

    def check_flags(self, path: PurePath, text: str) -> None:
        for number, line in enumerate(text.splitlines(), 1):
            if FORBIDDEN_FLAGS.search(line):
                self.complain(path, number, "fast-math deletes the test for NaN; leave it out")

    def check_size(self, path: PurePath, text: str) -> None:
        lines = text.splitlines()
        if len(lines) > MAX_LINES:
            self.complain(path, MAX_LINES + 1, f"{len(lines)} lines; a file has at most "
                          f"{MAX_LINES}: split it by concept")
        for number, line in enumerate(lines, 1):
            if len(line) > MAX_COLUMNS:
                self.complain(path, number, f"{len(line)} columns; a line has at most "
                              f"{MAX_COLUMNS}")


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--root", type=pathlib.Path,
                        default=pathlib.Path(__file__).resolve().parent.parent,
                        help="the tree to check; default: the one that holds this script")
    violations = Checker(parser.parse_args().root.resolve()).run()
    for violation in violations:
        print(violation)
    if violations:
        print(f"{len(violations)} violations of the house rules")
    return 1 if violations else 0


if __name__ == "__main__":
    sys.exit(main())
