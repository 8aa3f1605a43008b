#!/usr/bin/env python3
"""The everyday tests leave out no folder, no released sample, and of the guarantee only its long histories."""

import json
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
BUILD = Path(sys.argv.pop(1)).resolve() if len(sys.argv) > 1 else SOURCE / "build/dev"


def labels_by_test() -> dict[str, list[str]]:
    with tempfile.TemporaryDirectory() as folder:  # CTest would replace the log of the run that this test is in.
        (Path(folder) / "CTestTestfile.cmake").write_text(f'subdirs("{BUILD}")\n')
        listing = subprocess.check_output(["ctest", "--show-only=json-v1"], cwd=folder)
    return {test["name"]: [label for one in test["properties"] if one["name"] == "LABELS" for label in one["value"]]
            for test in json.loads(listing)["tests"]}


class EverydayTest(unittest.TestCase):
    tests = labels_by_test()

    def test_every_folder_with_a_slow_group_has_other_tests_too(self) -> None:
        def folders(is_long: bool) -> set[str]:
            return {label for labels in self.tests.values() if ("long" in labels) == is_long
                    for label in labels if label.startswith("tests/")}

        self.assertEqual([name for name, labels in self.tests.items() if "tests/" not in " ".join(labels)], [])
        self.assertEqual(folders(True) - folders(False), set())

    def test_of_the_guarantee_only_the_long_histories_are_left_out(self) -> None:
        left_out = [name for name, labels in self.tests.items() if {"long", "tests/guarantee"} <= set(labels)]
        histories = ("histories", "origins", "headlines", "cohorts", "years", "empty_cohort", "released_runs")
        self.assertCountEqual(left_out, [f"Guarantee.{name}" for name in histories])

    def test_what_reads_a_released_sample_always_runs(self) -> None:
        readers = [file for file in SOURCE.glob("tests/**/*_test.*") if "shared/" + "released" in file.read_text()]
        self.assertGreaterEqual(len(readers), 3)
        for file in readers:
            names = [f"{file.parent.name.title()}.{file.stem.removesuffix('_test')}",
                     *map(".".join, re.findall(r"^TEST(?:_F)?\((\w+),\s+(\w+)", file.read_text(), re.M))]
            self.assertEqual([name for name in names if "long" in self.tests.get(name, [])], [])


if __name__ == "__main__":
    unittest.main()
