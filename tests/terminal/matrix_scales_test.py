#!/usr/bin/env python3
"""The recipe trains models alike that compute the same function with matrices of other sizes."""

import array
import json
import shutil
import tomllib
import unittest

from program import MODEL, SOURCE, ProgramTest

NOTES = SOURCE / "data/hospitals/lakeview.jsonl"
FACTORS = {"1.self_attn.v_proj": 1 / 16, "1.self_attn.o_proj": 16, "2.mlp.up_proj": 8, "2.mlp.down_proj": 1 / 8}
STUDY = """
model = {path = "model"}
training = {effort = "quick", max_note_tokens = 16, max_patient_tokens = 16}
privacy = {patients = 400, epsilon = 8, ledger = "run"}
encryption = {oracle = "plain-fp32"}
hospital = [{name = "clinic", notes = "notes.jsonl"}]
"""


class MatrixScales(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        file = shutil.copytree(MODEL, self.folder / "model") / "model.safetensors"
        data = bytearray(file.read_bytes())
        start = 8 + int.from_bytes(data[:8], "little")
        tensors = json.loads(data[8:start])
        for name, factor in FACTORS.items():
            place = slice(*(start + at for at in tensors[f"model.layers.{name}.weight"]["data_offsets"]))
            data[place] = array.array("f", (factor * value for value in array.array("f", data[place]))).tobytes()
        file.write_bytes(data)
        (self.folder / "notes.jsonl").write_text("".join(NOTES.read_text().splitlines(keepends=True)[:500]))
        (self.folder / "study.toml").write_text(STUDY)

    def derived(self, file: str, *settings: str) -> set[str]:
        plan = self.succeed("plan", file, "--no-calibration", "--json", *(f"--set={one}" for one in settings))
        return {row["key"] for row in json.loads(plan)["derived"]}

    def test_it_trains_a_model_with_uneven_matrices(self) -> None:
        self.assertIn("model.matrix_scales", self.derived("study.toml"))
        self.assertLess(self.seeded_loss_ratio("study.toml"), 0.97)

    def test_init_writes_the_scales_and_wrong_ones_are_measured_again(self) -> None:
        self.succeed("init", "--model=model", "--notes=notes.jsonl", "--epsilon=8", "--patients=400", "--practice",
                     "--backend=plain-int8", "--output=new.toml")
        scales = tomllib.loads((self.folder / "new.toml").read_text())["model"]["matrix_scales"]
        self.assertEqual(scales, ["1.o_proj=8", "1.v_proj=0.03125", "2.down_proj=0.125", "2.up_proj=8"])
        self.assertNotIn("model.matrix_scales", self.derived("new.toml"))
        self.assertIn("model.matrix_scales", self.derived("new.toml", "model.matrix_scales=[]"))
        for entry in ("v_proj=2", "0.v_proj=0", "0.v_proj=nan", "0.v_proj"):
            self.assertIn("must be a layer", self.refusal("plan", "new.toml", f"--set=model.matrix_scales=['{entry}']"))


if __name__ == "__main__":
    unittest.main()
