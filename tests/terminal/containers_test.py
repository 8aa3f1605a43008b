"""Archives and compressed files, as Python's own modules write and read them."""

import bz2
import collections
import gzip
import io
import json
import lzma
import os
import struct
import tarfile
import unittest
import zipfile
import zlib
from pathlib import Path, PurePosixPath

from program import SOURCE, ProgramTest

SHARED = SOURCE.parent / "shared"
TABLE = "mrn,text\n1,Größe 180 cm.\n2,Better.\n".encode()


class ContainersTest(ProgramTest):
    def notes(self, path: str | Path, *flags: str) -> list[dict[str, str]]:
        output = self.folder / "out.jsonl"
        output.unlink(missing_ok=True)
        self.succeed("notes", "convert", path, "-o", output, *flags)
        return [json.loads(line) for line in output.read_bytes().splitlines()]

    def shared(self, name: str) -> Path:
        if not (SHARED / name).exists() and os.environ.get("CI") != "true":
            self.skipTest(f"{SHARED / name} is absent")
        return SHARED / name

    def test_brat_archives_have_their_published_splits(self) -> None:
        for name, dev, sizes in (
            ("phee/phee-brat.tar.gz", "dev", (2898, 961, 968)),
            ("ncbi-disease/ncbi-disease-brat.tar.gz", "devel", (593, 100, 100)),
        ):
            path = self.shared(f"corpora/{name}")
            texts: dict[str, set[str]] = collections.defaultdict(set)
            with tarfile.open(path) as archive:
                for member in map(PurePosixPath, archive.getnames()):
                    if member.suffix == ".txt":
                        texts[member.parent.name].add(f"{member.parent.name}/{member.name}")
            self.assertEqual((len(texts["train"]), len(texts[dev]), len(texts["test"])), sizes)
            for flags, held_out in (
                ((), texts[dev] | texts["test"]),
                (("--heldout", "dev"), texts[dev]),
                (("--heldout", "test"), texts["test"]),
            ):
                with self.subTest(name=name, flags=flags):
                    notes = self.notes(path, *flags)
                    for split, expected in (("train", texts["train"]), ("heldout", held_out)):
                        self.assertEqual({note["note_id"] for note in notes if note["split"] == split}, expected)

    def test_folders_of_exports_and_their_archives_give_the_same_notes(self) -> None:
        for name in ("fhir-bulk", "hl7v2", "c-cda"):
            with self.subTest(name):
                folder = self.shared(f"formats/{name}")
                with zipfile.ZipFile(self.folder / "a.zip", "w", zipfile.ZIP_DEFLATED) as archive:
                    for file in sorted(folder.rglob("*"), reverse=True):
                        archive.write(file, file.relative_to(folder.parent))
                self.assertEqual(self.notes("a.zip"), self.notes(folder))

    def test_compressed_tables(self) -> None:
        (self.folder / "plain").write_bytes(TABLE)
        expected = self.notes("plain")
        for packed in (gzip.compress(TABLE), lzma.compress(TABLE), bz2.compress(TABLE)):
            (self.folder / "packed").write_bytes(packed)
            self.assertEqual(self.notes("packed"), expected)

    def test_names_in_utf8_survive_the_c_locale(self) -> None:
        files = {"Müller/a.txt": b"A.", "Möller/a.txt": b"B."}
        with zipfile.ZipFile(self.folder / "a.zip", "w") as as_zip, tarfile.open(self.folder / "a.tar", "w") as as_tar:
            for name, text in files.items():
                as_zip.writestr(name, text)
                member = tarfile.TarInfo(name)
                member.size = len(text)
                as_tar.addfile(member, io.BytesIO(text))
        for name in ("a.zip", "a.tar"):
            self.assertEqual([note["patient_id"] for note in self.notes(name)], ["Möller", "Müller"])

    def test_a_zip_is_refused_by_its_declared_size(self) -> None:
        with zipfile.ZipFile(self.folder / "a.zip", "w", zipfile.ZIP_DEFLATED) as archive:
            archive.writestr("a.csv", TABLE)
        honest = (self.folder / "a.zip").read_bytes()
        (self.folder / "a.zip").write_bytes(honest.replace(struct.pack("<I", len(TABLE)), struct.pack("<I", 2**31)))
        self.assertIn("500 times its size", self.refusal("notes", "check", "a.zip"))

    def test_an_xz_header_cannot_demand_gigabytes(self) -> None:
        packed = bytearray(lzma.compress(TABLE))
        packed[16] = 40  # the size of the dictionary in the first block's header: 4 GiB
        packed[20:24] = struct.pack("<I", zlib.crc32(packed[12:20]))
        (self.folder / "a.xz").write_bytes(packed)
        self.assertIn("256 MiB of memory", self.refusal("notes", "check", "a.xz"))

    def test_a_zip_method_without_a_bound_on_memory_is_refused_by_name(self) -> None:
        with zipfile.ZipFile(self.folder / "a.zip", "w", zipfile.ZIP_LZMA) as archive:
            archive.writestr("a.csv", TABLE)
        self.assertIn("LZMA", self.refusal("notes", "check", "a.zip"))


if __name__ == "__main__":
    unittest.main()
