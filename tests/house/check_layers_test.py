#!/usr/bin/env python3
"""Plants one violation of each house rule in a sound little tree and expects it to be found."""

import pathlib
import runpy
import subprocess
import sys
import tempfile
import unittest
from typing import Any
from unittest import mock

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "scripts" / "check_layers.py"
MOST_INTO_CLINICAL = 61  # Lower it when the list shrinks, and never raise it.

SOUND = {
    "base/CMakeLists.txt": "# -ffast-math is not used here\n",
    "base/README.md": "# base\n",
    "base/result.hpp": "#pragma once\n#include <string>\n// -ffast-math is not used here\n",
    **{f"{layer}/README.md": "" for layer in
       ("actors", "crypto/client", "crypto/server", "model/core", "model/files",
        "federation/protocol/server")},
    "model/README.md": "# model\n",
    "model/core/config.hpp": '#pragma once\n#include "base/result.hpp"\n',
    "model/core/weights.hpp": '#pragma once\n#include "model/core/config.hpp"\n',
    "model/core/ops.hpp": "#pragma once\n",
    "model/files/json.hpp": "#pragma once\n",
    "model/files/half.hpp": "#pragma once\n",
    "crypto/client/key.hpp": "#pragma once\n",
    "crypto/server/product.hpp": "#pragma once\n",
    "federation/protocol/server/service.cpp": '#include "crypto/server/product.hpp"\n'
                                   '#include "model/core/weights.hpp"\n',
    "actors/messages.hpp": "#pragma once\n#include <caf/all.hpp>\n",
    "tests/actors/actors_test.cpp": "#include <caf/all.hpp>\n",
    "tests/base/base_test.cpp": '#include "model/core/config.hpp"\n',
}


def plant(folder: str, planted: dict[str, str | None]) -> None:
    """Writes the sound tree with these changes. None leaves a file out."""
    for name, text in {**SOUND, **planted}.items():
        if text is None:
            continue
        path = pathlib.Path(folder) / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")


def script_globals() -> dict[str, Any]:
    with mock.patch.object(sys, "path", [str(SCRIPT.parent), *sys.path]):
        return runpy.run_path(str(SCRIPT))


class CheckLayersTest(unittest.TestCase):
    def check(self, planted: dict[str, str | None]) -> subprocess.CompletedProcess[str]:
        with tempfile.TemporaryDirectory() as folder:
            plant(folder, planted)
            return subprocess.run([sys.executable, str(SCRIPT), "--root", folder],
                                  capture_output=True, text=True, check=False)

    def expect_found(self, planted: dict[str, str | None], *parts: str) -> None:
        result = self.check(planted)
        self.assertEqual(result.returncode, 1, result.stdout + result.stderr)
        self.assertIn("1 violations", result.stdout)
        for part in parts:
            self.assertIn(part, result.stdout)

    def test_a_sound_tree_passes(self) -> None:
        result = self.check({})
        self.assertEqual((result.returncode, result.stdout), (0, ""), result.stderr)

    def test_an_upward_include_is_found(self) -> None:
        self.expect_found({"base/bytes.cpp": '\n#include "model/core/config.hpp"\n'},
                          "base/bytes.cpp:2: base may not include model/core/config.hpp")

    def test_the_server_may_not_include_the_client(self) -> None:
        self.expect_found({"crypto/server/product.cpp": '#include "crypto/client/key.hpp"\n'},
                          "crypto/server may not include crypto/client/key.hpp")
        self.expect_found({"federation/protocol/server/leak.cpp": '#include "crypto/client/key.hpp"\n'},
                          "federation/protocol/server may not include")

    def test_single_headers_are_allowed_one_by_one(self) -> None:
        self.expect_found({"federation/protocol/server/ops.cpp": '#include "model/core/ops.hpp"\n'},
                          "federation/protocol/server may not include model/core/ops.hpp")
        self.expect_found({"model/tokenizer/README.md": "",
                           "model/tokenizer/bpe.cpp": '#include "model/files/half.hpp"\n'},
                          "model/tokenizer may not include model/files/half.hpp")

    def test_the_folder_above_may_not_include_its_parts(self) -> None:
        self.expect_found({"model/core/load.cpp": '#include "model/files/half.hpp"\n'},
                          "model/core may not include model/files/half.hpp")

    def test_two_folders_of_the_library_may_not_include_each_other(self) -> None:
        self.expect_found({"app/README.md": "",
                           "app/training/run.hpp": '#include "app/planning/plan.hpp"\n',
                           "app/planning/plan.hpp": '#include "app/training/run.hpp"\n'},
                          "app/planning may not include app/training/run.hpp")

    def test_the_core_includes_only_the_listed_headers_of_clinical(self) -> None:
        tree: dict[str, str | None] = {"clinical/README.md": "", "task/README.md": "",
                                       "clinical/terms/answer_findings.hpp": "", "clinical/terms/other.hpp": ""}
        listed = '#include "clinical/terms/answer_findings.hpp"\n'
        self.assertEqual(self.check({**tree, "task/answers/answer_report.cpp": listed}).stdout, "")
        self.expect_found({**tree, "task/answers/answer_report.cpp": listed + '#include "clinical/terms/other.hpp"\n'},
                          "task may not include clinical/terms/other.hpp")
        self.expect_found({**tree, "task/answers/rouge.cpp": listed}, "task may not include")
        self.expect_found({**tree, "task/answers/answer_report.cpp": ""}, "is no longer included")

    def test_the_list_of_includes_of_clinical_only_shrinks(self) -> None:
        listed = script_globals()["INTO_CLINICAL"]
        self.assertLessEqual(sum(map(len, listed.values())), MOST_INTO_CLINICAL)
        self.assertEqual([name for name in listed if not (SCRIPT.parents[1] / name).is_file()], [])

    def test_two_top_level_folders_may_not_include_each_other_even_if_the_table_allows_it(self) -> None:
        script = script_globals()
        with tempfile.TemporaryDirectory() as folder, mock.patch.dict(script["LAYERS"], {"base": ["model"]}):
            plant(folder, {"base/bytes.cpp": '#include "model/core/config.hpp"\n'})
            self.assertEqual(script["Checker"](pathlib.Path(folder)).run(),
                             ["base/bytes.cpp:1: base/ and model/ include each other"])

    def test_only_a_folder_that_names_the_network_may_include_it(self) -> None:
        self.expect_found({"base/net/link/README.md": "", "base/net/link/link.hpp": "",
                           "model/core/a.cpp": '#include "base/net/link/link.hpp"\n'},
                          "model/core may not include base/net/link/link.hpp")

    def test_a_new_folder_of_the_library_needs_its_place(self) -> None:
        self.expect_found({"app/other/a.hpp": "#pragma once\n"}, "no layer is known")

    def test_caf_outside_of_the_actors_is_found(self) -> None:
        self.expect_found({"model/core/actor.cpp": "#include <caf/actor.hpp>\n"},
                          "only actors/ may include <caf/actor.hpp>")
        self.expect_found({"tests/base/b_test.cpp": "#include <caf/actor.hpp>\n"},
                          "only actors/ may include <caf/actor.hpp>")

    def test_caf_behind_headers_of_the_actors_is_found(self) -> None:
        tree: dict[str, str | None] = {
            "cli/README.md": "", "actors/frame.hpp": '#include "base/result.hpp"\n',
            "actors/process.hpp": '#include "actors/messages.hpp"\n',
            "cli/main.cpp": '#include "actors/frame.hpp"\n#include "actors/process.hpp"\n'}
        self.expect_found(tree, "cli/main.cpp:2: only actors/ may include actors/process.hpp")

    def test_an_include_that_starts_elsewhere_is_found(self) -> None:
        self.expect_found({"model/core/a.cpp": '#include "config.hpp"\n'}, "is no file of the repository")

    def test_a_folder_without_a_layer_is_found(self) -> None:
        self.expect_found({"utils/a.hpp": "#pragma once\n"}, "no layer is known")

    def test_fast_math_is_found(self) -> None:
        self.expect_found({"base/CMakeLists.txt": "\nadd_compile_options(-ffast-math)\n"},
                          "base/CMakeLists.txt:2: fast-math")
        self.expect_found({"base/a.cpp": '#pragma GCC optimize("fast-math")\n'}, "fast-math")
        self.expect_found({"CMakePresets.json": '{"CMAKE_CXX_FLAGS": "-Ofast"}\n'}, "fast-math")

    def test_long_files_and_lines_are_found(self) -> None:
        self.expect_found({"base/a.cpp": "\n" * 401}, "401 lines")
        self.expect_found({"base/a.cpp": "//" + "x" * 99 + "\n"}, "base/a.cpp:1: 101 columns")
        self.expect_found({"scripts/a": "#" * 101 + "\n"}, "scripts/a:1: 101 columns")
        self.assertEqual(self.check({"base/a.cpp": "//" + "é" * 98 + "\n"}).returncode, 0)

    def test_a_layer_without_a_readme_is_found(self) -> None:
        self.expect_found({"base/README.md": None}, "base:1: the folder is a layer but has no")


if __name__ == "__main__":
    unittest.main()
