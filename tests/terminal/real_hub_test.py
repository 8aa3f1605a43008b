#!/usr/bin/env python3
"""A small model is downloaded from the real Hub and writes text. It needs the network and 300 MB of disk."""

import os
import unittest

from program import ProgramTest

NAME = "HuggingFaceTB/SmolLM2-135M"


class RealHubTest(ProgramTest):
    def test_a_downloaded_model_is_found_by_its_name(self) -> None:
        self.environment = dict(os.environ) | {"HF_HUB_CACHE": str(self.cache), "HF_HUB_DISABLE_IMPLICIT_TOKEN": "1"}
        process = self.start("model", "download", NAME)
        errors = process.communicate()[1]
        is_offline = "the connection to" in errors or "HF_HUB_OFFLINE" in errors
        if is_offline and os.environ.get("CI") != "true":
            self.skipTest("the Hugging Face Hub cannot be reached: " + errors)
        self.assertEqual(process.returncode, 0, errors)
        text = self.succeed("generate", "--model", NAME, "--greedy", "--max-tokens=2", "--prompt=one, two, three,")
        self.assertIn("four", text)


if __name__ == "__main__":
    unittest.main(verbosity=2)
