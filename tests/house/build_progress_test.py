#!/usr/bin/env python3
"""The time left of a build is estimated from the work that remains, not from its steps."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))
from build_progress import BASE_WEIGHT, logged_seconds, pending_objects, progress_line, weight_of

RULES = """\
rule compile
  command = touch $out
  description = Building CXX object $out
build large.cxx.o: compile large.cxx
build small.cpp.o: compile
build program: phony large.cxx.o small.cpp.o
"""


class BuildProgressTest(unittest.TestCase):
    def test_many_small_steps_take_little_time(self) -> None:
        weights = {"a": 500, "b": 500} | {f"small{number}": 2 for number in range(100)}
        self.assertEqual(progress_line(weights, {"a": 600, "b": 600}, 2, 600), "building: 83 %, about 2 min left")

    def test_the_largest_step_bounds_a_wide_build(self) -> None:
        self.assertEqual(progress_line({"a": 900, "b": 100}, {"b": 60}, 64, 60), "building: 10 %, about 8 min left")

    def test_there_is_no_estimate_at_first_and_no_line_without_work(self) -> None:
        self.assertEqual(progress_line({"a": 900, "b": 1}, {"b": 1}, 2, 1), "building")
        self.assertEqual(progress_line({}, {}, 2, 1), "")

    def test_it_reads_what_ninja_plans_and_logs(self) -> None:
        with tempfile.TemporaryDirectory() as name:
            build = Path(name)
            (build / "build.ninja").write_text(RULES)
            (build / "source.cpp").write_text("#include <map>\n#include <set>\n")
            (build / "large.cxx").write_text(f'#include "{build}/source.cpp"\n')
            subprocess.run(["ninja", "-C", name, "small.cpp.o"], check=True, capture_output=True)
            self.assertEqual(pending_objects(build, "program"), ["large.cxx.o"])
            self.assertEqual(list(logged_seconds(build)), ["small.cpp.o"])
            self.assertEqual(weight_of(build, "large.cxx.o"), BASE_WEIGHT + 2)


if __name__ == "__main__":
    unittest.main()
