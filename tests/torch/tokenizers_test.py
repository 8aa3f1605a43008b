"""Token IDs, offsets and words equal those of Hugging Face's tokenizers on seeded random Unicode."""

import os
import subprocess
import unittest
from pathlib import Path

from with_torch import PYTHON, TorchTest

HERE = Path(__file__).parent


class TokenizersTest(TorchTest):
    def test_every_shape_of_tokenizer_agrees(self) -> None:
        folder = self.folder / "tokenizers"
        folder.mkdir()
        subprocess.check_call([PYTHON, HERE / "write_tokenizers.py", folder],
                              env=os.environ | {"HF_HUB_CACHE": str(self.cache)})
        subprocess.check_call([PYTHON, HERE / "compare_tokenizers.py", "--random=1000", os.environ["LOCATE_TOKENS"],
                               *sorted(folder.iterdir())])


if __name__ == "__main__":
    unittest.main()
