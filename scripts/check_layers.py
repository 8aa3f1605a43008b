#!/usr/bin/env python3
"""Checks the house rules that a compiler does not: who may include whom, sizes, READMEs.

Prints "path:line: sentence" for every violation and exits 1 if there is one.
"""

import argparse
import pathlib
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import PurePath

ENGINE = ["base", "crypto", "model", "notes", "task", "privacy", "protocol", "federation", "net",
          "actors"]
# The library's folders, lowest first. Each may include the engine and the folders before it, so no
# two of them include each other. They share the namespace hippocrypt::app.
LIBRARY = ["common", "settings", "settings/network",
           *(f"records/{name}" for name in ("page", "plot", "result", "runs", "report")),
           *(f"inference/{name}" for name in ("session", "text", "weights", "pipeline", "review",
                                              "writers", "tables", "scoring", "serve")),
           *(f"app/{name}" for name in ("hub", "deidentify", "embedding", "planning", "provision",
                                        "preflight", "audit", "patients", "training", "compare",
                                        "study", "api"))]
MODEL_MATH = ["model/core", "model/linear", "model/lora", "model/transformer", "model/training"]
# Folder -> what its files may include besides their own folder. "a" is all below a/, "a/*" only the
# files right in a/, "a/b.hpp" that file. The blind server's side (crypto/server, protocol/server)
# and the aggregator name no client folder: what they cannot include, they cannot decrypt.
LAYERS: dict[str, list[str]] = {
    "base": [],
    "crypto/core": ["base"],
    "crypto/client": ["base", "crypto/core"],
    "crypto/server": ["base", "crypto/core"],
    "crypto/server/gpu": ["base", "crypto/core", "crypto/server"],
    "crypto/lwe/core": ["base", "crypto/core"],
    "crypto/lwe/client": ["base", "crypto/core", "crypto/client/tile_cipher.hpp",
                          "crypto/lwe/core"],
    "crypto/lwe/server": ["base", "crypto/core", "crypto/server/*", "crypto/lwe/core"],
    "crypto/tfhe/core": ["base", "crypto/core"],
    "crypto/tfhe/client": ["base", "crypto/core", "crypto/tfhe/core"],
    "crypto/tfhe/server": ["base", "crypto/core", "crypto/tfhe/core"],
    "model/core": ["base"],
    "model/linear": ["base", "model/core", "model/transformer/block.hpp",
                     "model/transformer/head.hpp"],
    "model/lora": ["base", "model/core"],
    "model/transformer": ["base", "model/core", "model/lora"],
    "model/training": ["base", *MODEL_MATH],
    "model/files": ["base", *MODEL_MATH, "model/tokenizer/gguf_vocabulary.hpp"],
    "model/tokenizer": ["base", "model/files/json.hpp", "model/files/mistaken_file.hpp"],
    "model/inference": ["base", *MODEL_MATH, "model/files/json.hpp",
                        "model/tokenizer/normalize.hpp", "model/tokenizer/tokenizer.hpp",
                        "model/tokenizer/white_space.hpp"],
    "model/engine": ["base", *MODEL_MATH, "model/files"],
    "model/source": ["base", *MODEL_MATH, "model/files", "model/tokenizer"],
    "notes": ["base"],
    "task": ["base", "model", "notes", "task/config", "privacy/deidentify/lexicon.hpp"],
    "task/config": ["base", "notes/origin_marks.hpp", "notes/read_options.hpp"],
    "privacy/accounting": ["base", "privacy/ledger/dp_sgd_choices.hpp"],
    "privacy/statement": ["base", "privacy/accounting"],
    "privacy/ledger": ["base", "privacy/accounting", "privacy/statement"],
    "privacy/deidentify": ["base", "notes"],
    "privacy/registry": ["base", "privacy/accounting/collusion.hpp", "privacy/ledger",
                         "privacy/statement"],
    "privacy/dp_sgd": ["base", "privacy/accounting", "privacy/ledger", "privacy/statement"],
    "privacy/audit": ["base"],
    "privacy/audit/engine": ["base", "privacy/audit", "privacy/dp_sgd", "privacy/ledger"],
    "privacy/token_cipher": ["base"],
    "privacy/token_cipher/attack": ["base", "privacy/token_cipher"],
    "privacy/dp_forward": ["base", "privacy/accounting", "privacy/ledger", "privacy/statement",
                           "privacy/dp_sgd/discrete_gaussian.hpp",
                           "privacy/dp_sgd/noise_grid.hpp"],
    "protocol": ["base", "crypto/core", "protocol/core", "protocol/server"],
    "protocol/core": ["base", "crypto/core", "crypto/lwe/core"],
    "protocol/client": ["base", "crypto/core", "crypto/client", "crypto/lwe/core",
                        "crypto/lwe/client", "protocol/core",
                        "model/core/config.hpp", "model/core/linear_oracle.hpp",
                        "model/core/frozen_weights.hpp", "model/core/weights.hpp"],
    "protocol/server": ["base", "crypto/core", "crypto/server", "crypto/lwe/core",
                        "crypto/lwe/server", "protocol/core", "model/core/frozen_weights.hpp",
                        "model/core/weights.hpp"],
    "federation/common": ["base", "crypto/core", "protocol/core", "notes/read_options.hpp",
                          "task/config", "model/training/schedule.hpp",
                          "model/files/open_weights.hpp", "model/lora/lora_config.hpp",
                          "model/transformer/transformer_options.hpp",
                          "privacy/accounting/cohort_limit.hpp",
                          "privacy/accounting/noise_sharing.hpp",
                          "privacy/accounting/collusion.hpp", "privacy/statement/figures.hpp",
                          "privacy/ledger/dp_sgd_choices.hpp", "privacy/statement/clauses.hpp",
                          "privacy/statement/spending.hpp"],
    "federation/evaluation": ["base", "task/config", "federation/common",
                              "privacy/statement/spending.hpp"],
    "federation/report": ["base", "federation/common", "federation/secagg/common/signatures.hpp",
                          "privacy/statement/figures.hpp"],
    "federation/adapter": ["base", *MODEL_MATH, "model/files/adapter_lora.hpp", "federation/common",
                           "model/files/hub_cache.hpp", "model/files/model_sample.hpp",
                           "model/files/ollama_store.hpp", "model/files/open_weights.hpp",
                           "model/files/gguf/own_metadata.hpp",
                           "task/config", "privacy/accounting", "privacy/statement",
                           "federation/report/reported_budgets.hpp"],
    "federation/server": ["base", "crypto/core", "crypto/server/gpu", "protocol/core",
                          "protocol/server", *MODEL_MATH, "model/files", "federation/common"],
    "federation/client": ["base", "crypto/core", "protocol/core", "protocol/client", "model",
                          "notes", "task", "privacy", "federation/common", "federation/adapter",
                          "federation/optimizer", "federation/evaluation"],
    "federation/plan": ["base", "crypto/core", "protocol/core", *MODEL_MATH, "privacy",
                        "federation/common", "federation/adapter", "federation/client",
                        "model/files/hospital_part.hpp",
                        "federation/secagg/common", "net/link/block.hpp", "net/link/link.hpp"],
    "federation/optimizer": ["base", *MODEL_MATH, "task/config", "federation/common",
                             "federation/adapter", "federation/aggregator/strategies",
                             "federation/secagg/common"],
    "federation/journal": ["base", "federation/common"],
    "federation/session": ["base", "protocol/core", "federation/common", "federation/journal",
                           "federation/secagg/common", "federation/secagg/client",
                           "privacy/dp_sgd/noise_share.hpp"],
    "federation/aggregator": ["base", "protocol/core", "federation/common", "federation/journal",
                              "federation/aggregator/strategies", "federation/evaluation"],
    "federation/aggregator/strategies": ["base", "federation/common"],
    "federation/secagg/common": ["base", "protocol/core", "federation/common"],
    "federation/secagg/client": ["base", "protocol/core", "federation/common",
                                 "federation/secagg/common"],
    "federation/secagg/aggregator": ["base", "protocol/core", "federation/common",
                                     "federation/secagg/common",
                                     "federation/aggregator/collector.hpp"],
    "net/http": ["base"],
    "net/identity": ["base"],
    "net/link": ["base", "net/identity"],
    "net/probe": ["base", "net/identity", "net/link"],
    "net/provision": ["base", "net/identity"],
    "actors": ["base", "crypto", "model", "notes", "task", "privacy", "protocol", "federation"],
    "actors/gateways": ["base", "protocol", "federation", "net/identity", "net/link", "net/probe",
                        "actors/*"],
    "actors/processes": ["base", "model", "protocol", "federation", "net/identity", "net/link",
                         "actors/*", "actors/gateways"],
    **{folder: [*ENGINE, "include", *LIBRARY[:place]] for place, folder in enumerate(LIBRARY)},
    "records/plot": ["base", "privacy/statement/figures.hpp", "privacy/statement/spending.hpp"],
    "cli": [*ENGINE, "include", *LIBRARY],
    "include": [],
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
# Each is missing from one of the two compilers that must accept the code.
FORBIDDEN_HEADERS = {"format", "expected", "source_location"}
FORBIDDEN_CODE = re.compile(r"\bstd::(ranges::)?views\b")
# It deletes the test for NaN on which clipping relies.
FORBIDDEN_FLAGS = re.compile(
    r"-?ffast-math|-Ofast|-fassociative-math|-ffinite-math-only|\"fast-math")


def layer_of(path: PurePath) -> str | None:
    """The longest folder of LAYERS that holds the file, or None."""
    for folder in path.parents:
        if folder.as_posix() in LAYERS:
            return folder.as_posix()
    return None


def is_under(path: PurePath, folders: Iterable[str]) -> bool:
    return any(path.is_relative_to(folder) for folder in folders)


def allows(rule: str, target: PurePath) -> bool:
    if rule.endswith("/*"):
        return target.parent.as_posix() == rule[:-2]
    return target.as_posix() == rule or target.is_relative_to(rule)


class Checker:
    def __init__(self, root: pathlib.Path) -> None:
        self.root = root
        self.violations: list[str] = []
        self.caf_headers: dict[PurePath, bool] = {}

    def complain(self, path: PurePath, line: int, sentence: str) -> None:
        self.violations.append(f"{path}:{line}: {sentence}")

    def files(self) -> Iterator[PurePath]:
        for path in sorted(self.root.rglob("*")):
            relative = path.relative_to(self.root)
            if relative.parts[0] not in SKIPPED and path.is_file():
                yield relative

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
            # One README describes the parts of inference/, and one those of records/.
            described = [folder, folder.parent] if folder.as_posix() in LIBRARY else [folder]
            has_readme = any((self.root / one / "README.md").is_file() for one in described)
            if is_layer and not has_readme:
                self.complain(folder, 1, "the folder is a layer but has no README.md")
        return self.violations

    def text(self, path: PurePath) -> str:
        return (self.root / path).read_text(encoding="utf-8")

    def check_cpp(self, path: PurePath) -> None:
        text = self.text(path)
        self.check_size(path, text)
        if layer_of(path) is None and not is_under(path, FREE):
            self.complain(path, 1, "no layer is known for this folder; add it to the table in "
                          "scripts/check_layers.py")
        for number, line in enumerate(text.splitlines(), 1):
            match = INCLUDE.match(line)
            if match and match[1] == '"':
                self.check_own_include(path, number, pathlib.PurePosixPath(match[2]))
            elif match:
                self.check_foreign_include(path, number, match[2])
        # Comments become blank, but keep their line ends, so that the line numbers hold.
        code = COMMENT.sub(lambda found: "\n" * found[0].count("\n"), text)
        self.check_flags(path, code)
        for number, line in enumerate(code.splitlines(), 1):
            if FORBIDDEN_CODE.search(line):
                self.complain(path, number, "std::views is not in clang 14's library")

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
        if not any(allows(rule, target) for rule in LAYERS[source_layer]):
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
        if header in FORBIDDEN_HEADERS:
            self.complain(path, number, f"<{header}> is not in both compilers' libraries")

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
