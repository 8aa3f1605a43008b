#!/usr/bin/env python3
"""What `cmake --install` copies works in any folder: the programs, and the C++ library with its examples."""

import json
import os
import re
import shutil
import sqlite3
import unittest
from contextlib import closing
from pathlib import Path

from scratch import BUILD, ONE_STEP, SOURCE, Scratch, need, output_of, temporary_folder

PLACE = Path(unittest.enterModuleContext(temporary_folder()))
PREFIX = PLACE / "moved"


def setUpModule() -> None:
    output_of("cmake", "--install", BUILD, "--prefix", PLACE / "first")
    # Programs and library find their data relative to themselves.
    (PLACE / "first").rename(PREFIX)


class Install(Scratch):
    def test_programs_work_where_they_were_put(self) -> None:
        user = self.folder / "user"
        user.mkdir()
        text = output_of(PREFIX / "bin/hippocrypt", "simulate", "three_hospitals", *ONE_STEP, folder=user)
        self.assertIn("outcome: finished", text)
        self.assertTrue((user / "runs/three_hospitals/adapter/adapter_model.safetensors").is_file())
        self.assertIn("are joined on patient_id", output_of(
            PREFIX / "bin/hippocrypt", "init", "--notes", "data/registry/reports.csv.gz",
            "--label-file", "data/registry/registry.csv", "--label", "site,t,grade",
            "--names", "data/registry/names.csv", "--effort", "quick", "--epsilon", "8", "--patients", "4000",
            "--practice", "-o", "registry.toml", folder=user))
        for program in ("hippocrypt-server", "hippocrypt-aggregator"):
            self.assertIn("hippocrypt ", output_of(PREFIX / "bin" / program, "--version"))
        for unit in (PREFIX / "lib/systemd/system").glob("*.service"):
            self.assertRegex(unit.read_text(encoding="utf-8"), rf"ExecStart={PLACE}/first/bin/hippocrypt")

    def test_a_project_that_asks_for_an_earlier_version_finds_the_package(self) -> None:
        (self.folder / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 3.20)\nproject(user NONE)\nfind_package(Hippocrypt 0.1 REQUIRED)\n",
            encoding="utf-8")
        output_of("cmake", "-S", ".", "-B", "build", "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={PREFIX}", folder=self.folder)

    def test_every_command_has_a_page_in_the_manual(self) -> None:
        need("help2man")
        pages = {page.name.removesuffix(".1.gz") for page in (PREFIX / "share/man/man1").iterdir()}
        program = BUILD / "cli/hippocrypt"
        commands = re.findall(r"^  ([a-z-]+) {2,}\S", output_of(program, "--help").split("Options:")[0], re.M)
        self.assertGreater(len(commands), 20)
        self.assertLessEqual({f"hippocrypt-{command}" for command in commands}, pages)
        self.assertLessEqual({"hippocrypt-eval-choice", "hippocrypt-server", "hippocrypt-aggregator"}, pages)


def symbols(library: Path, *flags: str) -> set[str]:
    return {line.split(maxsplit=2)[2] for line in output_of("nm", "-C", "--defined-only", *flags, library).splitlines()}


def needed_by(file: Path) -> set[str]:
    return set(re.findall(r"\(NEEDED\).*\[(.+)\]", output_of("readelf", "--dynamic", file)))


class Library(Scratch):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        os.environ.pop("HIPPOCRYPT_HOME", None)
        os.environ["XDG_DATA_HOME"] = str(cls.folder / "default")
        # Most of the examples' time would go to the held-out loss, for which a few notes are enough.
        for file in (PREFIX / "share/hippocrypt/data/hospitals").glob("*.jsonl"):
            lines = file.read_bytes().splitlines(keepends=True)
            surplus = {*[line for line in lines if json.loads(line)["split"] == "heldout"][12:]}
            file.write_bytes(b"".join(line for line in lines if line not in surplus))
        shutil.copytree(PREFIX / "share/doc/hippocrypt-dev/examples", cls.folder / "examples")
        cache = (BUILD / "CMakeCache.txt").read_text(encoding="utf-8")
        sanitizers = [f"-fsanitize={names}" for names in re.findall(r"^HIPPOCRYPT_SANITIZE:\w+=(.+)", cache, re.M)]
        output_of("cmake", "-S", "examples", "-B", "build", "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={PREFIX}",
                  "-DCMAKE_CXX_FLAGS=" + " ".join(["-Wall", "-Wextra", "-Werror", *sanitizers]), folder=cls.folder)
        output_of("cmake", "--build", "build", "--parallel", "2", folder=cls.folder)

    def example(self, name: str, *arguments: str) -> str:
        return output_of(self.folder / "build" / name, *arguments, folder=self.folder)

    def losses(self, text: str) -> list[tuple[float, float]]:
        return [(float(before), float(after)) for before, after in re.findall(r"loss ([\d.]+) -> ([\d.]+)", text)]

    def test_a_simulation_prints_the_budget_of_each_round(self) -> None:
        text = self.example("01_simulate")
        self.assertRegex(text, r"round 2: training loss \d")
        for hospital in ("st-anna", "riverside", "northgate"):
            first, second = map(float, re.findall(rf"^{hospital} +round \d: epsilon (\S+) of 8 spent$", text, re.M))
            self.assertTrue(0 < first < second < 8, text)

    def test_a_strategy_of_under_40_lines_moves_the_adapter(self) -> None:
        self.assertLess(len((SOURCE / "examples/02_strategy.cpp").read_bytes().splitlines()), 40)
        losses = self.losses(self.example("02_strategy"))
        self.assertEqual([before != after for before, after in losses], [True] * 3)
        self.assertTrue(any(b'"sign-step"' in file.read_bytes() for file in self.folder.glob("runs/*/metrics.jsonl")))

    def test_notes_come_from_a_database_and_need_a_named_ledger_home(self) -> None:
        self.assertEqual(len(self.losses(self.example("03_sqlite_notes"))), 1)
        with closing(sqlite3.connect(self.folder / "notes.db")) as database, database:
            database.execute("CREATE TABLE notes (patient_id, text)")
            database.executemany("INSERT INTO notes VALUES (?, ?)", [(n, f"Fever for {n} days.") for n in range(100)])
        config = self.folder / "own.toml"
        config.write_text(f"""model.path = "{PREFIX}/share/hippocrypt/data/model"
            run = {{rounds = 1, steps_per_round = 1}}
            encryption.oracle = "plain-int8"
            hospital = [{{name = "north"}}]
            [privacy]
            epsilon = 8
            patients = 100
            """, encoding="utf-8")
        with self.assertRaisesRegex(AssertionError, "privacy.ledger_home"):
            self.example("03_sqlite_notes", "notes.db", "own.toml")
        config.write_text(config.read_text(encoding="utf-8") + 'ledger_home = "home"\n', encoding="utf-8")
        self.assertIn("north: loss", self.example("03_sqlite_notes", "notes.db", "own.toml"))
        self.assertTrue((self.folder / "home/hospitals/north/ledger.sqlite").is_file())

    def test_a_metric_is_evaluated_before_and_after(self) -> None:
        values = dict(re.findall(r"st-anna: median_perplexity after (\d) rounds: ([\d.]+)", self.example("04_metric")))
        self.assertEqual(list(values), ["0", "2"])
        self.assertNotEqual(values["0"], values["2"])

    def test_each_header_compiles_alone_with_the_standard_library(self) -> None:
        headers = sorted((PREFIX / "include/hippocrypt").iterdir())
        self.assertEqual(len(headers), len(list(SOURCE.glob("include/hippocrypt/*"))))
        for header in headers:
            for name in re.findall(r'^\s*#\s*include\s*[<"](.+?)[>"]', header.read_text(encoding="utf-8"), re.M):
                self.assertRegex(name, r"^([a-z_]+|hippocrypt/\w+\.hpp)$", header.name)
            (self.folder / f"{header.stem}.cpp").write_text(f"#include <hippocrypt/{header.name}>\n", encoding="utf-8")
        output_of("c++", "-std=c++20", "-fsyntax-only", "-I", PREFIX / "include",
                  *(f"{header.stem}.cpp" for header in headers), folder=self.folder)

    def test_the_library_exports_the_api_and_nothing_else(self) -> None:
        library = PREFIX / "lib/libhippocrypt.so.0.6"
        text = "".join(header.read_text(encoding="utf-8") for header in (PREFIX / "include/hippocrypt").iterdir())
        functions = set(re.findall(r"^[\w\[][^(=\n]*[ *&](\w+)\(", text, re.M)) - {"get"}  # It is a template.
        classes = set(re.findall(r"^(?:class|struct) (\w+) \{", text, re.M))
        exported = symbols(library, "--dynamic")
        names = {re.sub(r"^hippocrypt::(?:detail::)?(\w+).*", r"\1", symbol) for symbol in exported}
        self.assertLessEqual(functions, names)
        self.assertLessEqual(names, functions | classes)
        # A member that is defined out of line is a strong symbol of the static library.
        strong = re.findall(r" T hippocrypt::(\w+)::", output_of("nm", "-C", BUILD / "app/libapp_hospital.a"))
        self.assertLessEqual(classes.intersection(strong), names)

    def test_the_library_needs_what_its_debian_package_depends_on(self) -> None:
        extra = needed_by(PREFIX / "lib/libhippocrypt.so") - needed_by(PREFIX / "bin/hippocrypt")
        self.assertLessEqual(extra, {"libgomp.so.1", "ld-linux-x86-64.so.2", "ld-linux-aarch64.so.1"})


if __name__ == "__main__":
    unittest.main()
