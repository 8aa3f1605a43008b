#!/usr/bin/env python3
"""Small models are downloaded from the real Hub and used. This needs the network and 500 MB of disk."""

import json
import os
import struct
import unittest
from pathlib import Path

from program import ProgramTest

NAME = "HuggingFaceTB/SmolLM2-135M"


class RealHubTest(ProgramTest):
    def download(self, name: str) -> Path:
        self.environment = dict(os.environ) | {"HF_HUB_CACHE": str(self.cache), "HF_HUB_DISABLE_IMPLICIT_TOKEN": "1"}
        process = self.start("model", "download", name, "--json")
        output, errors = process.communicate()
        is_offline = "the connection to" in errors or "HF_HUB_OFFLINE" in errors
        if is_offline and os.environ.get("CI") != "true":
            self.skipTest("the Hugging Face Hub cannot be reached: " + errors)
        self.assertEqual(process.returncode, 0, errors)
        return Path(json.loads(output)["path"])

    def test_a_downloaded_model_is_found_by_its_name(self) -> None:
        self.download(NAME)
        text = self.succeed("generate", "--model", NAME, "--greedy", "--max-tokens=2", "--prompt=one, two, three,")
        self.assertIn("four", text)

    def test_minilm_classifies_as_in_transformers_once_it_has_a_head(self) -> None:
        model = self.download("sentence-transformers/all-MiniLM-L6-v2")
        (self.folder / "notes.jsonl").write_text('{"text": "Fever and a dry cough since Monday."}')
        command = ["classify", "notes.jsonl", f"--model={model}", "--backend=plain-fp32", "--format=jsonl"]
        self.assertIn("without a head", self.refusal(*command))
        weights, config = model / "model.safetensors", model / "config.json"
        whole, ones = weights.read_bytes(), struct.pack("<f", 1) * 384
        size = 8 + int.from_bytes(whole[:8], "little")
        head = {"dtype": "F32", "shape": [1, 384], "data_offsets": [len(whole) - size, len(whole) - size + len(ones)]}
        header = json.dumps(json.loads(whole[8:size]) | {"classifier.weight": head}).encode()
        weights.write_bytes(len(header).to_bytes(8, "little") + header + whole[size:] + ones)
        config.write_text(config.read_text().replace("BertModel", "BertForSequenceClassification"))
        self.assertAlmostEqual(json.loads(self.succeed(*command))["p_LABEL_0"], 0.55851, delta=1e-4)


if __name__ == "__main__":
    unittest.main(verbosity=2)
