"""A run is trained and asked in the model's own chat template, or is told why it cannot be."""

import datetime
import json
import shutil
import tomllib
import unittest
from typing import Any

from pairs import CHATML, write_chat_model, write_pairs
from program import MODEL, SOURCE, ProgramTest

DATED = "{{ strftime_now('%d %B %Y') }}" + CHATML
INIT = ("init", "--model=model", "--notes=pairs.csv", "--text=complaint", "--answer=advice", "--internal",
        "--hospital=a", "--rounds=1", "--backend=plain-fp32", "--set=run.steps_per_round=1",
        "--set=task.max_answer_tokens=4")


class ChatTemplate(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.model = self.folder / "model"
        write_chat_model(MODEL, self.model)
        write_pairs(self.folder / "pairs.csv")

    def use_template(self, text: str) -> None:
        (self.model / "chat_template.jinja").write_text(text)

    def new_task(self, name: str, *flags: str) -> dict[str, Any]:
        self.succeed(*INIT, f"--output={name}.toml", *flags)
        return dict(tomllib.loads((self.folder / f"{name}.toml").read_text())["task"])

    def exported_prompt(self, run: str) -> str:
        self.succeed("merge", "--model=model", f"--adapter=runs/{run}/adapter", "-o", "a.gguf")
        return (self.folder / "a.gguf.Modelfile").read_text()

    def test_the_date_is_recorded_and_passed_on(self) -> None:
        self.assertNotIn("chat_date", self.new_task("undated"))
        self.use_template(DATED)
        began = datetime.datetime.now(datetime.UTC).date().isoformat()
        self.assertGreaterEqual(self.new_task("first")["chat_date"], began)
        self.assertIn("must be a date", self.refusal("train", "first.toml", "--set=task.chat_date=2026-02-30"))
        self.succeed("train", "first.toml", "--set=task.chat_date=2026-03-01")
        self.new_task("second", "--start=runs/first")
        self.succeed("train", "second.toml")
        self.assertIn("01 March 2026<|im_start|>user", self.exported_prompt("second"))

        record = self.folder / "runs/first/adapter/adapter_record.json"
        self.assertEqual(json.loads(record.read_text())["version"], 12)
        shutil.copy(SOURCE / "tests/terminal/adapter_record_10.json", record)
        record.with_name("chat_template.jinja").unlink()  # The release that wrote this record stored no prompt.
        self.assertIn("02 January 2027<|im_start|>system", self.exported_prompt("first"))

    def test_the_settings_of_a_released_adapter_keep_the_built_in_format(self) -> None:
        self.use_template(CHATML + "{{ '!' if strftime_now is defined }}")
        for reading, ending in ((1, r'assistant\n"'), (2, r'assistant\n!"')):
            self.new_task(f"run{reading}", f"--set=task.reading={reading}")
            self.succeed("train", f"run{reading}.toml")
            self.assertIn(ending, self.exported_prompt(f"run{reading}"))

    def test_an_unusable_template_is_an_error_whose_remedy_works(self) -> None:
        self.use_template("{% include 'turns' %}")
        self.assertIn("--set task.format=plain", self.refusal(*INIT))
        self.assertEqual(self.new_task("plain", "--set", "task.format=plain")["format"], "plain")
        _, warnings = self.start("generate", "pairs.csv", "--model=model", "--text=complaint",
                                 "--max-tokens=1").communicate()
        self.assertIn("the prompts are plain text", warnings)
        _, warnings = self.start("eval", "generation", "--data=pairs.csv", "--model=model", "--text=complaint",
                                 "--answer=advice", "--max-tokens=1").communicate()
        self.assertEqual(warnings.count("the prompts are plain text"), 1)

    def test_a_model_that_cannot_end_a_turn_gets_plain_prompts(self) -> None:
        self.use_template(CHATML.replace("<|im_end|>", "<|im_start|>"))  # That is token 0, which ends no text.
        self.assertNotIn("format", self.new_task("trained"))
        weights = self.model / "model.safetensors"
        data = bytearray(weights.read_bytes())
        start = 8 + int.from_bytes(data[:8], "little")
        table = json.loads(data[8:start])["model.embed_tokens.weight"]
        begin, size = start + table["data_offsets"][0], 4 * table["shape"][1]
        data[begin:begin + size] = bytes(size)
        weights.write_bytes(data)
        self.assertEqual(self.new_task("untrained")["format"], "plain")
        _, warnings = self.start(*INIT, "--set=task.format=chat").communicate()
        self.assertIn("may never end", warnings)


if __name__ == "__main__":
    unittest.main()
