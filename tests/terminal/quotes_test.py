"""A private run learns which sentences its answers repeat, and the adapter quotes them."""

import base64
import json
import struct
import unittest

from program import MODEL, ProgramTest

SIGNS = ("hiatal hernia", "calcified nodule", "healed fracture", "basilar opacity")
NORMAL = "Lungs are clear. Heart is normal."
QUOTE = "Large calcified nodule."
ILL = f"Lungs are clear. {QUOTE}"
KEY = "hippocrypt.sentence_selector"


class Quotes(ProgramTest):
    def train(self) -> None:
        rows = ["patient_id,input,answer"]
        for at in range(400):
            sign = SIGNS[at % len(SIGNS)]
            rows.append(f"{at},{NORMAL},Well." if at % 3 else f"{at},Lungs are clear. Small {sign}.,Has {sign}.")
        (self.folder / "pairs.csv").write_text("\n".join(rows))
        self.seed_entropy()
        self.succeed("init", "--model", MODEL, "--notes=pairs.csv", "--practice", "--epsilon=8", "--patients=400",
                     "--effort=quick", "--backend=plain-int8", "--activated", "--set=task.max_answer_tokens=40",
                     "--set=training.full_weight_loss=0")
        self.succeed("simulate", "study.toml")

    def answer(self, text: str, *flags: str, adapter: str = "runs/study/adapter") -> str:
        return self.succeed("generate", "--adapter", adapter, "--model", MODEL, "--prompt", text, *flags).strip()

    def row(self, *flags: str) -> dict[str, object]:
        (self.folder / "new.csv").write_text(f"input\n{ILL}\n")
        return dict(json.loads(self.succeed("generate", "new.csv", "--run=study", "--format=jsonl", *flags)))

    def check_answers(self) -> None:
        own = self.answer(ILL, "--quote-threshold=1")
        self.assertEqual(self.answer(ILL), f"{own}\n{QUOTE}")
        self.assertEqual(self.answer(NORMAL), "Well.")
        for flags, answer, is_cut in (((), f"{own}\n{QUOTE}", False), (("--max-tokens=8",), own, True)):
            row = self.row(*flags)
            self.assertEqual((row["answer"], row["answer_cut"]), (answer, is_cut))
        (self.folder / "schema.json").write_text('{"enum": ["well"]}')
        self.assertEqual(self.answer(ILL, "--schema=schema.json"), '"well"')

    def check_derived_adapters(self) -> None:
        errors = self.start("adapter", "export", "--adapter=runs/study/adapter", "--peft=copy").communicate()[1]
        self.assertIn("lack the adapter's sentence selector", errors)
        self.assertIn("--quote-threshold 1", (self.folder / "copy/README.md").read_text())
        self.succeed("train", "study.toml", "--set=run.name=next", "--set=adapter.start=copy", "--set=run.rounds=1",
                     "--set=training.learning_rate=0")
        checkpoint = max((self.folder / "runs/study/global").iterdir())
        for adapter in ("copy", "runs/next/adapter", str(checkpoint)):
            self.assertIn(QUOTE, self.answer(ILL, adapter=adapter), adapter)

    def store_selector(self, text: str) -> None:
        file = self.folder / "copy/adapter_model.safetensors"
        stored = file.read_bytes()
        end = 8 + int.from_bytes(stored[:8], "little")
        header = json.dumps(json.loads(stored[8:end]) | {"__metadata__": {KEY: text}}).encode()
        file.write_bytes(len(header).to_bytes(8, "little") + header + stored[end:])

    def check_format(self) -> None:
        """In this sample of version 1, a large bias selects every sentence, and they replace the answer."""
        weights = base64.urlsafe_b64encode(struct.pack("<2048f", 1, 1, 1, *[0] * 2045)).decode()
        self.store_selector(f"1:{weights}")
        self.assertEqual(self.answer(NORMAL, adapter="copy"), "Lungs are clear.\nHeart is normal.")
        for damaged in (f"2:{weights}", f"1:{weights[8:]}", f"1:________{weights[8:]}"):
            self.store_selector(damaged)
            self.assertIn("selector is damaged", self.refusal("generate", "--adapter=copy", "--prompt", ILL))

    def test_a_trained_adapter_quotes_what_its_answer_lacks(self) -> None:
        self.train()
        self.check_answers()
        self.check_derived_adapters()
        self.check_format()

    def test_other_tasks_have_no_selector(self) -> None:
        self.write_study(MODEL)
        self.assertIn("needs the task generation",
                      self.refusal("train", "study.toml", "--set=adapter.sentence_selector=true"))


if __name__ == "__main__":
    unittest.main()
