"""Chats with a model whose template has a thinking mode."""

import json
import shutil
import unittest

from program import MODEL, ProgramTest

TEMPLATE = ("{% for m in messages %}<|im_start|>{{ m.role }}\n"
            "{{ m.content if loop.last else m.content.split('</think>')[-1].lstrip() }}<|im_end|>\n{% endfor %}"
            "{% if add_generation_prompt %}<|im_start|>assistant\n"
            "{% if enable_thinking is false %}<think>\n\n</think>\n\n{% endif %}{% endif %}")
GENERATE = ("generate", "--model", "chat", "--max-tokens", "2", "--json")


class ThinkingTest(ProgramTest):
    def write_model(self, template: str) -> None:
        shutil.copytree(MODEL, self.folder / "chat")
        (self.folder / "chat/chat_template.jinja").write_text(template)

    def prompt_tokens(self, *flags: str) -> int:
        return int(json.loads(self.succeed(*GENERATE, "--message=Dose?", *flags))["prompt_tokens"])

    def test_a_schema_switches_thinking_off_by_default(self) -> None:
        self.write_model(TEMPLATE)
        (self.folder / "schema.json").write_text('{"const": 1}')
        on, off = self.prompt_tokens(), self.prompt_tokens("--thinking=off")
        self.assertGreater(off, on)
        self.assertEqual(self.prompt_tokens("--schema=schema.json"), off)
        self.assertEqual(self.prompt_tokens("--schema=schema.json", "--thinking=on"), on)
        self.assertIn("--thinking needs", self.refusal(*GENERATE, "--prompt=Dose?", "--thinking=off"))

    def test_a_template_that_only_resembles_a_format_is_rendered_with_thinking_off(self) -> None:
        self.write_model(TEMPLATE.replace("assistant", "bot"))
        self.assertEqual(self.prompt_tokens(), self.prompt_tokens("--thinking=off"))
        self.assertGreater(self.prompt_tokens(), self.prompt_tokens("--thinking=on"))

    def test_an_unusable_template_leaves_prompts(self) -> None:
        self.write_model(TEMPLATE.replace("m.role", "m.role | wordwrap"))
        self.assertIn('"wordwrap" is not supported', self.refusal(*GENERATE, "--message=Dose?"))
        self.succeed(*GENERATE, "--prompt=Dose?")


if __name__ == "__main__":
    unittest.main()
