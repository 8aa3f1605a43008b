"""A tiny chat model, and invented inputs with answers that it learns within seconds."""

import csv
import itertools
import json
import shutil
from pathlib import Path

INSTRUCTION = 'Name the "drug" {{ now }}.'
ANSWERS = {"cough": "codeine 30 mg", "fever": "=aspirin", "rash": "cream, twice daily"}
CHATML = ("{% for m in messages %}{{ '<|im_start|>' + m['role'] + '\n' + m['content'] + '<|im_end|>\n' }}{% endfor %}"
          "{% if add_generation_prompt %}{{ '<|im_start|>assistant\n' }}{% endif %}")
#: Full batches without noise leave nothing to chance.
LEARNING = [f"--set={one}" for one in ("privacy.sampling_rate=1", "run.steps_per_round=100",
                                       "training.learning_rate=0.004", "task.max_answer_tokens=16")]


def write_chat_model(toy: Path, folder: Path) -> None:
    shutil.copytree(toy, folder)
    tokenizer = folder / "tokenizer.json"
    tokenizer.write_text(tokenizer.read_text().replace("<|bos|>", "<|im_start|>").replace("<|eos|>", "<|im_end|>"))
    (folder / "tokenizer_config.json").write_text(json.dumps(
        {"chat_template": CHATML, "eos_token": "<|im_end|>", "tokenizer_class": "PreTrainedTokenizerFast"}))


def write_pairs(file: Path) -> None:
    with file.open("w", newline="") as out:
        table = csv.writer(out)
        table.writerow(["patient_id", "split", "complaint", "advice"])
        for at, (sign, answer) in enumerate(list(ANSWERS.items()) * 5):
            table.writerow([f"p{at}", "train" if at < 3 else "heldout", f"She has a {sign}", answer])


def write_many_pairs(file: Path, patients: int) -> None:
    """Writes enough training patients for a run with noise, and 15 held-out ones."""
    with file.open("w", newline="") as out:
        table = csv.writer(out)
        table.writerow(["patient_id", "split", "complaint", "advice"])
        for at, (sign, answer) in zip(range(patients + 15), itertools.cycle(ANSWERS.items())):
            table.writerow([f"p{at}", "train" if at < patients else "heldout", f"She has a {sign}", answer])
