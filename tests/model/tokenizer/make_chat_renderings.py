"""Prints chat_renderings.json: sample conversations as transformers renders them with published templates.

usage: make_chat_renderings.py FOLDER

FOLDER holds FORMAT.jinja for each format, the chat template of the model that MODELS names.
"""

import importlib
import json
import sys
from pathlib import Path

MODELS = {
    "chatml": "OpenHermes-2.5-Mistral-7B", "llama3": "Llama 3", "llama3_dated": "Llama-3.1-8B-Instruct",
    "llama2": "Llama 2, as in transformers 4.40", "zephyr": "zephyr-7b-beta",
    "mistral": "Mistral-7B-Instruct-v0.1, first template", "mistral_v02": "Mistral-7B-Instruct-v0.2, first template",
    "mistral_v1": "Mistral-7B-Instruct-v0.2", "mistral_v3": "Mistral-Large-Instruct-2407",
    "mistral_nemo": "Mistral-Nemo-Instruct-2407", "phi3": "Phi-3.5-mini-instruct", "phi4": "phi-4",
    "phi4_mini": "Phi-4-mini", "gemma": "Gemma 3", "qwq": "QwQ-32B", "qwen3": "Qwen3-0.6B",
}
THOUGHT = "<think>\nAspirin.\n</think>\n\n75 mg."
CONVERSATIONS = [
    [("user", " Dose?\n"), ("assistant", "\n75 µg. "), ("user", "")],
    [("system", " Be brief. "), ("user", "Dose?"), ("assistant", THOUGHT), ("user", "When?")],
    [("user", "Dose?"), ("assistant", THOUGHT), ("user", "When?"), ("assistant", "Daily.")],
    [("user", "Dose?"), ("assistant", THOUGHT)],
]


def render(template: str, turns: list[tuple[str, str]]) -> str | None:
    """Returns the text without the first BOS, or None if the template rejects the conversation."""
    templates = importlib.import_module("transformers.utils.chat_template_utils")
    try:
        texts, _ = templates.render_jinja_template(
            [[{"role": role, "content": content} for role, content in turns]], chat_template=template,
            add_generation_prompt=turns[-1][0] == "user", bos_token="<s>", eos_token="</s>", enable_thinking=True)
    except importlib.import_module("jinja2").TemplateError:
        return None
    return str(texts[0]).removeprefix("<s>")


def main() -> None:
    texts = {name: [render(Path(sys.argv[1], name + ".jinja").read_text(), turns) for turns in CONVERSATIONS]
             for name in MODELS}
    print(json.dumps({"conversations": CONVERSATIONS, "texts": texts}, indent=1))


if __name__ == "__main__":
    main()
