"""What torch.save writes gives the same weights as safetensors, or is refused with its cause."""

import subprocess
import unittest
from pathlib import Path

from program import SOURCE
from with_torch import PYTHON, TorchTest


class CheckpointsTest(TorchTest):
    def weights_of(self, name: str) -> bytes:
        self.succeed("model", "convert", name, f"{name}-copy")
        return (self.folder / f"{name}-copy/model.safetensors").read_bytes()

    def test_every_container_and_layout_is_read(self) -> None:
        subprocess.check_call([PYTHON, Path(__file__).with_name("write_checkpoints.py"), SOURCE / "data/model",
                               self.folder])
        expected = self.weights_of("safetensors")
        for name in ("zip", "old", "parameters", "views", "shards", "zip64"):
            self.assertTrue(self.weights_of(name) == expected, name)
        causes = {"module": "needs torch.nn.modules.linear.Linear", "training": "entry 'epoch'",
                  "compressed": "compressed or encrypted", "cut": "download it again",
                  "zip/pytorch_model.bin": "give the model's folder"}
        for name, cause in causes.items():
            self.assertIn(cause, self.refusal("generate", "--model", name, "--prompt=The"))
        (self.folder / "safetensors/adapter_model.bin").touch()
        for name in ("module", "shards", "safetensors"):
            self.assertIn("no pickles", self.refusal("generate", "--model", name, "--prompt=The", "--engine=torch"))


if __name__ == "__main__":
    unittest.main()
