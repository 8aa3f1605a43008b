#!/usr/bin/env python3
"""scripts/setup on systems that are imitated by the programs on its PATH."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from scratch import SOURCE, need

TOOLS = ("bash", "cat", "dpkg", "grep", "mktemp", "rm", "sed", "tail")
DEBIAN = {"uname": '[ "$1" = -s ] && echo Linux || echo aarch64', "id": "echo 0",
          "apt-get": 'echo "$@" >>calls', "apt-cache": "exit 100", "dpkg-query": "exit 1",
          "cmake": "echo cmake version 4.10.1", "g++": "echo 'g++ (Debian 16.2.0-1) 16.2.0'",
          "python3": "echo Python 3.15.1"}


def setup(changes: dict[str, str], *flags: str, **variables: str) -> tuple[int, str, str]:
    """Returns the exit code, the messages and the calls of apt-get. An empty program is absent."""
    need(*TOOLS)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for tool in TOOLS:
            (folder / tool).symlink_to(str(shutil.which(tool)))
        for tool, code in {**DEBIAN, **changes}.items():
            if code:
                (folder / tool).write_text(f"#!/bin/sh\n{code}\n", encoding="utf-8")
                (folder / tool).chmod(0o755)
        (folder / "calls").touch()
        done = subprocess.run([SOURCE / "scripts/setup", *flags], env={"PATH": name, **variables},
                              cwd=folder, capture_output=True, text=True, check=False)
        return done.returncode, done.stderr, (folder / "calls").read_text(encoding="utf-8")


class Setup(unittest.TestCase):
    def test_a_system_that_cannot_build_is_sent_to_the_container(self) -> None:
        systems = {
            "not on Darwin": {"uname": "echo Darwin", "apt-get": ""},
            "no apt": {"apt-get": ""},
            "cmake 4.4 or later, but this system has 3.25": {"cmake": "echo cmake version 3.25.1"},
            "g++ 16 or later, but this system has none, so run scripts/setup-toolchain": {"g++": ""},
            "python3 3.14 or later, but this system has 3.9": {"python3": "echo Python 3.9.2"},
        }
        for cause, changes in systems.items():
            with self.subTest(cause):
                code, said, calls = setup(changes)
                self.assertEqual(code, 1)
                self.assertIn(cause, said)
                self.assertIn("packaging/Containerfile", said)
                self.assertNotIn("install", calls)

    def test_libraries_that_were_installed_by_hand_can_be_used(self) -> None:
        self.assertEqual(setup({"apt-get": ""}, HIPPOCRYPT_SKIP_SETUP="1"), (0, "", ""))

    def test_a_recent_system_gets_the_libraries_and_clang(self) -> None:
        code, _, calls = setup({}, "--dev")
        self.assertEqual(code, 0)
        self.assertLessEqual({"install", "libcaf-dev", "clang-tidy-22"}, set(calls.split()))

    def test_runtime_libraries_have_the_names_of_the_distribution(self) -> None:
        depends = 'printf "  Depends: %s\\n" libc6-dev libcurl4t64 libcaf-io0.17 libcaf-core0.17'
        code, _, calls = setup({"apt-cache": depends + ' "${3%-dev}-77"'}, "--runtime")
        self.assertEqual(code, 0)
        self.assertLessEqual({"libcurl4t64", "libcaf-core0.17", "libre2-77"}, set(calls.split()))
        self.assertNotRegex(calls, "-dev|libcaf-io")


if __name__ == "__main__":
    unittest.main()
