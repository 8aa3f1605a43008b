#!/usr/bin/env python3
"""A slow group runs when something that it uses has changed. A small project is really built and tested to show it."""

import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parents[2] / "scripts"
TESTS = """
add_test(NAME {0}.quick COMMAND true)
add_test(NAME {0}.slow COMMAND {1})
set_tests_properties({0}.slow PROPERTIES LABELS long SKIP_RETURN_CODE 77)
set_property(DIRECTORY PROPERTY LABELS tests/{0})
"""
PROJECT = {
    ".gitignore": "/build/\n__pycache__/\n",
    "CMakeLists.txt": """
        cmake_minimum_required(VERSION 4.4)
        set(CMAKE_CXX_COMPILER_WORKS ON)
        project(small CXX)
        enable_testing()
        add_library(cipher cipher.cpp)
        add_library(other other.cpp)
        add_subdirectory(tests/cipher)
        add_subdirectory(tests/page)
        """,
    "cipher.hpp": "#define FAULT 0\n",
    "cipher.cpp": '#include "cipher.hpp"\nint cipher() { return FAULT; }\n',
    "other.cpp": "int other() { return 0; }\n",
    "data/keys.txt": "1\n",
    "page.js": "works\n",
    "docs/example.md": "Tests run this page.\n",
    "docs/reasons.md": "No test reads this page.\n",
    "tests/cipher/test.cpp": 'int cipher();\nint main() { return cipher(); }  // in_source("data")\n',
    "tests/cipher/CMakeLists.txt": "add_executable(cipher_test test.cpp)\ntarget_link_libraries(cipher_test cipher)"
                                   + TESTS.format("cipher", "cipher_test --gtest_filter=All"),
    "tests/page/test.sh": 'grep -q skip "$1/page.js" && exit 77\ngrep -q works "$1/page.js" "$1/docs/example.md"\n',
    "tests/page/CMakeLists.txt": "add_custom_target(programs ALL)\nadd_dependencies(programs other)"
                                 + TESTS.format("page", "sh ${CMAKE_CURRENT_SOURCE_DIR}/test.sh ${PROJECT_SOURCE_DIR}"),
}


class SlowGroupsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())) / "first clone"
        for name, text in PROJECT.items():
            self.write(name, text)
        (self.root / "scripts").mkdir()
        for script in ("run_tests.py", "slow_groups.py"):
            shutil.copy(SCRIPTS / script, self.root / "scripts")
        self.call("git", "init")
        self.call("git", "-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "--allow-empty", "-m", "a")

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        with (self.root / name).open("a") as file:
            file.write(text)

    def call(self, *command: str) -> None:
        subprocess.run(command, cwd=self.root, check=True, capture_output=True)

    def ran(self, tier: str = "due", passes: bool = True, began: float | None = None) -> set[str]:
        """Builds and tests the project, and returns the groups that ran."""
        began = began or time.time()
        if not (self.root / "build").exists():
            self.call("cmake", "-G", "Ninja", "-B", "build")
        self.call("cmake", "--build", "build")
        done = subprocess.run([sys.executable, "scripts/run_tests.py", "build", tier, str(began)], cwd=self.root,
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode == 0, passes, done.stdout + done.stderr)
        self.assertEqual(len(re.findall(r"Start +\d+: \w+\.quick", done.stdout)), 2)
        groups = set(re.findall(r"Start +\d+: (\w+)\.slow", done.stdout))
        for name in {"cipher", "page"} - groups:
            self.assertRegex(done.stdout, rf"left out.*{name} \(1\).*\n.*\n\n\d+% tests passed")
        return groups

    def test_a_group_runs_after_a_change_of_what_it_uses(self) -> None:
        self.assertEqual(self.ran("everyday"), set())
        self.assertEqual(self.ran(), {"cipher", "page"})
        self.assertEqual(self.ran(), set())
        self.assertEqual(self.ran("all"), {"cipher", "page"})
        for file, groups in {"cipher.hpp": {"cipher"}, "other.cpp": {"page"}, "page.js": {"page"},
                             "data/keys.txt": {"cipher", "page"}, "unknown/new.bin": {"page"},
                             "docs/example.md": {"page"}, "docs/reasons.md": set(),
                             "CMakeLists.txt": {"cipher", "page"}}.items():
            self.write(file, "\n")
            self.assertEqual(self.ran(), groups, file)
        (self.root / "unknown/new.bin").unlink()
        self.assertEqual(self.ran(), {"page"})

    def test_only_a_pass_of_the_present_files_counts(self) -> None:
        self.assertEqual(self.ran(began=time.time() - 3600), {"cipher", "page"})
        self.assertEqual(self.ran(), {"cipher", "page"}, "the files were edited during the first run")
        self.write("cipher.hpp", "#undef FAULT\n#define FAULT 1\n")
        self.write("page.js", "skip\n")
        for _ in range(2):
            self.assertEqual(self.ran(passes=False), {"cipher", "page"})

    def test_another_clone_starts_from_the_committed_record(self) -> None:
        self.ran()
        self.write(".ci/passed", "<<<<<<< damaged\n" + (self.root / "build/passed").read_text())
        shutil.rmtree(self.root / "build")
        self.root = self.root.rename(self.root.with_name("second"))
        self.assertEqual(self.ran(), set())
        shutil.rmtree(self.root / ".git")
        self.assertEqual(self.ran(), {"cipher", "page"}, "without git, nobody knows the files")


if __name__ == "__main__":
    unittest.main()
