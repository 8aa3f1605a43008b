#!/usr/bin/env python3
"""The Python module with Parquet files and with options for reading. with_package.sh provides pyarrow."""

import csv
import json
import os
import stat
import subprocess
import sys
import unittest
import warnings
from decimal import Decimal
from pathlib import Path
from typing import Any
from unittest import mock

import pyarrow
import pyarrow.parquet
from module_scratch import ModuleScratch
from scratch import SOURCE

# isort: split
import hippocrypt
from hippocrypt import HippocryptError, HippocryptWarning
from hippocrypt.parquet import convert

SAMPLES = SOURCE.parent / "shared/formats/tables"
CONFIG = f"""
model.path = "{SOURCE}/data/model"
run = {{rounds = 1, steps_per_round = 1}}
adapter = {{rank = 2, targets = ["o"]}}
training = {{max_note_tokens = 16, max_patient_tokens = 16}}
privacy = {{noise_multiplier = 2.0, sampling_rate = 0.3, expected_lot = 30, delta = 1e-5, budget = 8}}
encryption.oracle = "plain-int8"
secagg.enabled = false
[[hospital]]
name = "north"
"""


def write(path: str, **columns: object) -> str:
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    pyarrow.parquet.write_table(pyarrow.table(columns), path, row_group_size=700)
    return path


def notes_of(source: str | Path) -> list[dict[str, Any]]:
    """Returns the notes that the program reads from the converted file."""
    convert(source, "rows.jsonl")
    Path("notes.jsonl").unlink(missing_ok=True)
    hippocrypt.call("notes", "convert", "rows.jsonl", "-o", "notes.jsonl")
    return [json.loads(line) for line in Path("notes.jsonl").read_bytes().splitlines()]


def pairs_of(source: str | Path) -> list[tuple[str, str]]:
    return [(note["patient_id"], note["text"]) for note in notes_of(source)]


class Parquet(ModuleScratch):
    def setUp(self) -> None:
        place = self.folder / self._testMethodName
        place.mkdir()
        os.chdir(place)
        os.environ["HIPPOCRYPT_HOME"] = str(place / "home")
        self.enterContext(warnings.catch_warnings(action="ignore", category=HippocryptWarning))

    def test_the_samples_hold_the_reports_of_the_omop_table(self) -> None:
        if not SAMPLES.is_dir() and os.environ.get("CI") != "true":
            self.skipTest(f"{SAMPLES} is not there")
        with (SAMPLES / "omop_NOTE.csv").open(encoding="utf-8", newline="") as table:
            reports = [row["note_text"].strip() for row in csv.DictReader(table)]
        for packing in ("snappy", "zstd"):
            file = SAMPLES / f"train-00000-of-00001.{packing}.parquet"
            found = pairs_of(file)
            self.assertEqual([text.strip() for _, text in found], reports)
            self.assertEqual([patient for patient, _ in found],
                             pyarrow.parquet.read_table(file)["patient_id"].to_pylist())

    def test_ids_keep_their_digits_beside_nulls(self) -> None:
        long = 2**53 + 1
        cases = [(pyarrow.array([long, None, 7]), [str(long), "7"]),
                 (pyarrow.array([4711.0, float("nan"), 1e15]), ["4711", "1000000000000000"]),
                 (pyarrow.array([Decimal(10**26 + 1), None, Decimal(70)], pyarrow.decimal128(38, 10)),
                  [str(10**26 + 1), "70"]),
                 (pyarrow.array(["0004711", None, "ä1"]).dictionary_encode(), ["0004711", "ä1"]),
                 (pyarrow.array([b"\xff\x00", None, b"\xff\x01"], pyarrow.binary(2)), ["ff00", "ff01"])]
        for ids, expected in cases:
            write("notes", patient_id=ids, text=[b"F\xc3\xbcr", b"Nobody's", b'a\n"b"'],
                  seen=pyarrow.array([1, None, 3], pyarrow.timestamp("ns", "Europe/Berlin")))
            self.assertEqual(pairs_of("notes"), list(zip(expected, ["Für", 'a\n"b"'], strict=True)))

    def test_conversations_and_many_batches_are_read(self) -> None:
        turns = [[{"role": "user", "content": f"Q{n}"}, {"role": "assistant", "content": "A"}] for n in range(2500)]
        self.assertEqual([note["messages"] for note in notes_of(write("chat", messages=turns))], turns)

    def test_the_names_of_parts_give_the_split_and_the_patient(self) -> None:
        write("hub/data/train-00000-of-00002.parquet", mrn=[1], text=["a"])
        write("hub/data/train-00001-of-00002.parquet", mrn=[2], text=["b"])
        Path("hub/README.md").write_text("A card.", encoding="utf-8")
        self.assertCountEqual([note["split"] for note in notes_of("hub")], ["train", "heldout"])
        write("hub/data/test-00000-of-00001.parquet", mrn=[3], text=["c"])
        self.assertEqual([(note["text"], note["split"]) for note in notes_of("hub")],
                         [("c", "heldout"), ("a", "train"), ("b", "train")])
        write("spark/patient_id=007/part-0.parquet", text=["a", "b"])
        write("spark/patient_id=A%2F1/part-0.parquet", text=["c"])
        write("spark/patient_id=__HIVE_DEFAULT_PARTITION__/part-0.parquet", text=["d"])
        Path("spark/_SUCCESS").touch()
        self.assertEqual(pairs_of("spark"), [("007", "a"), ("007", "b"), ("A/1", "c")])
        Path("spark/_delta_log").mkdir()
        with self.assertRaisesRegex(ValueError, "Delta Lake"):
            convert("spark", "rows.jsonl")

    def test_the_command_that_the_program_names_converts_the_file(self) -> None:
        write("export", mrn=[1, 2], text=["a", "b"], scan=[b"\xff", b""])
        with self.assertRaisesRegex(HippocryptError, "python3 -m hippocrypt.parquet"):
            hippocrypt.call("notes", "check", "export")

        def run(*flags: str) -> str:
            return subprocess.run([sys.executable, "-m", "hippocrypt.parquet", "export", *flags], text=True,
                                  check=False, env={"PYTHONPATH": str(SOURCE / "python")}, capture_output=True).stderr

        self.assertRegex(run("-o", "out"), "^error: export: the column 'scan' .* --columns")
        self.assertRegex(run("-o", "out", "--columns", "mrm"), "no column 'mrm'")
        self.assertRegex(run("-o", "export"), "other than the input")
        self.assertEqual([file.name for file in Path().iterdir() if file.is_file()], ["export"])
        self.assertEqual(run("-o", "out", "--columns", "mrn", "text"), "")
        self.assertEqual(Path("out").read_bytes(), b'{"mrn": 1, "text": "a"}\n{"mrn": 2, "text": "b"}\n')
        self.assertEqual(stat.S_IMODE(Path("out").stat().st_mode), 0o600)

    def test_a_cut_file_and_a_missing_pyarrow_are_named(self) -> None:
        whole = Path(write("export", mrn=[1], text=["a"]))
        Path("cut").write_bytes(whole.read_bytes()[:-9])
        with self.assertRaisesRegex(ValueError, "cut: the Parquet file is damaged"):
            hippocrypt.plan("three_hospitals", notes="cut")
        with mock.patch.dict(sys.modules, pyarrow=None), self.assertRaisesRegex(ImportError, "pip install pyarrow"):
            hippocrypt.plan("three_hospitals", notes=whole)
        self.assertEqual(list(Path("runs/.notes").glob("*.jsonl")), [])

    def test_training_takes_parquet_and_options_for_reading(self) -> None:
        Path("one.toml").write_text(CONFIG, encoding="utf-8")
        write("export", who=[*map(str, range(100)), "07"], finding=[f"Fever for {n} days." for n in range(101)])
        options = {"patient": "who", "text": "finding"}
        with self.assertRaisesRegex(HippocryptError, "similar_ids"):
            hippocrypt.train("one.toml", notes="export", read_options=options, on_round=None)
        with self.assertRaisesRegex(ValueError, "pass the notes too"):
            hippocrypt.train("one.toml", read_options=options)
        run = hippocrypt.train("one.toml", notes="export", read_options={**options, "similar_ids": "same"},
                               on_round=None)
        self.assertGreater(run.budget()[0].epsilon, 0)
        self.assertEqual(len(list(Path("runs/.notes").glob("*.jsonl"))), 1)


if __name__ == "__main__":
    unittest.main()
