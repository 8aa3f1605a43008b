"""An adapter knows its task and its base model, and a run's checkpoints are adapters too."""

import json
import shutil
import struct
import unittest
from pathlib import Path
from typing import Any

from program import MODEL, SOURCE, ProgramTest

RECORD = "adapter_record.json"
ADAPTER = "runs/study/adapter"
OTHER_MODEL = SOURCE / "data/extraction/model"
TASK = 'task = {type = "classification", labels = ["heart", "lung"], template = "Note: {text}\\nOrgan:", window = 24}'
NOTE = "She has a cough."


def write_q4_gguf(model: Path, file: Path) -> None:
    """Writes the shape, the vocabulary and the sampled tensors of a shipped model, with matrices in 4 bits (Q4_0)."""
    def text(value: str) -> bytes:
        return struct.pack("<Q", len(value.encode())) + value.encode()

    def block(values: tuple[float, ...]) -> bytes:
        scale = max(values, key=abs) / -8 or 1.0
        codes = [min(15, int(value / scale + 8.5)) for value in values]
        return struct.pack("<e", scale) + bytes(codes[i] | codes[i + 16] << 4 for i in range(16))

    config, tokenizer = (json.loads((model / name).read_text()) for name in ("config.json", "tokenizer.json"))
    ids = tokenizer["model"]["vocab"] | {token["content"]: token["id"] for token in tokenizer["added_tokens"]}
    tokens = b"".join(text(token) for token in sorted(ids, key=ids.get))
    pairs = [text("general.architecture") + struct.pack("<I", 8) + text("llama"),
             text("llama.attention.layer_norm_rms_epsilon") + struct.pack("<If", 6, config["rms_norm_eps"]),
             text("tokenizer.ggml.tokens") + struct.pack("<IIQ", 9, 8, len(ids)) + tokens]
    for key, name in (("block_count", "num_hidden_layers"), ("context_length", "max_position_embeddings"),
                      ("embedding_length", "hidden_size"), ("feed_forward_length", "intermediate_size"),
                      ("attention.head_count", "num_attention_heads"),
                      ("attention.head_count_kv", "num_key_value_heads")):
        pairs.append(text(f"llama.{key}") + struct.pack("<II", 4, config[name]))
    stored = (model / "model.safetensors").read_bytes()
    begin = 8 + int.from_bytes(stored[:8], "little")
    names = {"token_embd": "embed_tokens", "output_norm": "norm", "blk.3.attn_v": "layers.3.self_attn.v_proj",
             "blk.3.ffn_down": "layers.3.mlp.down_proj"}
    head, data = b"GGUF" + struct.pack("<IQQ", 3, len(names), len(pairs)) + b"".join(pairs), b""
    for name, source in names.items():
        tensor = json.loads(stored[8:begin])[f"model.{source}.weight"]
        shape, raw = tensor["shape"], stored[begin + tensor["data_offsets"][0]:begin + tensor["data_offsets"][1]]
        is_matrix = len(shape) == 2
        head += text(f"{name}.weight")
        head += struct.pack(f"<I{len(shape)}QIQ", len(shape), *shape[::-1], 2 * is_matrix, len(data))
        data += b"".join(map(block, struct.iter_unpack("<32f", raw))) if is_matrix else raw
    file.write_bytes(head + bytes(-len(head) % 32) + data)


class AdapterTest(ProgramTest):
    def train(self, *settings: str, command: str = "train", task: str = "", model: str | Path = "base") -> None:
        """Runs four steps on a copy of the shipped model."""
        if not (self.folder / "base").exists():
            shutil.copytree(MODEL, self.folder / "base")
        notes = [{"patient_id": f"p{i}", "text": [NOTE, "He has chest pain."][i % 2], "label": ["lung", "heart"][i % 2],
                  "split": "train" if i > 1 else "heldout"} for i in range(12)]
        (self.folder / "notes.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))
        second = ', {name = "b", notes = "notes.jsonl"}' if command == "simulate" else ""
        (self.folder / "study.toml").write_text(f"""
            run = {{name = "study", rounds = 2, steps_per_round = 2, seed = 7}}
            model.path = "{model}"
            {task}
            training = {{learning_rate = 0.02, checkpoint_every = 2}}
            encryption.oracle = "plain-int8"
            secagg.enabled = false
            privacy = {{ledger = "run", noise_multiplier = 2.0, budget = inf, sampling_rate = 0.5}}
            hospital = [{{name = "a", notes = "notes.jsonl"}}{second}]
            """)
        self.succeed(command, "study.toml", *(f"--set={setting}" for setting in settings))

    def generate(self, *flags: str | Path, prompt: str = NOTE) -> tuple[Any, str]:
        """Returns the number of prompt tokens with the answer, and the messages."""
        process = self.start("generate", "--greedy", "--max-tokens=6", "--threads=1", "--json", f"--prompt={prompt}",
                             *flags)
        output, errors = process.communicate()
        self.assertEqual(process.returncode, 0, errors)
        result = json.loads(output)
        return (result["prompt_tokens"], result["outputs"]), errors

    def read(self, file: str) -> dict[str, Any]:
        return dict(json.loads((self.folder / file).read_text()))

    def weights(self, adapter: str) -> bytes:
        return (self.folder / adapter / "adapter_model.safetensors").read_bytes()


class BaseModelTest(AdapterTest):
    def test_a_run_or_an_adapter_is_enough(self) -> None:
        self.train()
        expected = self.generate("--model", MODEL, "--adapter", ADAPTER)
        self.assertEqual(expected[1], "")
        self.assertNotEqual(self.generate("--model", MODEL), expected)
        shutil.copytree(self.folder / ADAPTER, self.folder / "sent")
        for flags in (("--run", "study"), ("--adapter", "runs/study"), ("--adapter", "sent")):
            self.assertEqual(self.generate(*flags), expected, flags)
        self.assertIsNone(self.read(f"sent/{RECORD}")["task"])
        (self.folder / "base").rename(self.folder / "moved")
        self.assertRegex(self.refusal("generate", "--run", "study", "--prompt", NOTE), "/base, .* with --model")
        self.assertEqual(self.generate("--run", "study", "--model", "moved"), expected)
        self.succeed("model", "client-part", "moved", "base")
        self.assertIn("--site", self.refusal("generate", "--adapter", "sent", "--prompt", NOTE))

    def test_an_adapter_without_a_record_is_used_as_before(self) -> None:
        self.train(task=TASK)
        expected = self.generate("--run", "study", "--raw-prompt")
        (self.folder / ADAPTER / RECORD).unlink()
        self.assertEqual(self.generate("--adapter", ADAPTER), expected)
        self.assertEqual(self.generate("--adapter", ADAPTER, "--model", OTHER_MODEL)[1], "")

    def test_a_wrong_base_model_is_named(self) -> None:
        self.train()
        self.succeed("merge", "--adapter", ADAPTER, "-o", "merged")
        shutil.copytree(MODEL, self.folder / "retokenized")
        shutil.copy(OTHER_MODEL / "tokenizer.json", self.folder / "retokenized")
        for model, what in ((OTHER_MODEL, "weights and tokenizer"), ("merged", "weights"),
                            ("retokenized", "tokenizer")):
            self.assertRegex(self.generate("--run", "study", "--model", model)[1],
                             f"^warning: the adapter {ADAPTER} .*{self.folder}/base, .* {model}, .* its {what};")

    def test_a_replaced_base_model_is_used_only_if_it_is_named(self) -> None:
        self.train(task=TASK)
        for file, what in (("tokenizer.json", "tokenizer"), ("model.safetensors", "weights and tokenizer")):
            shutil.copy(OTHER_MODEL / file, self.folder / "base")
            for command in (("classify", "notes.jsonl", "--run=study", "-o", "out"), ("serve", "--run=study"),
                            ("eval", "classification", "--run=study"), ("merge", "--adapter", ADAPTER, "-o", "out")):
                self.assertIn(f"in its {what}; restore", self.refusal(*command))
        self.assertFalse((self.folder / "out").exists())
        self.assertIn("may be meaningless", self.generate("--run=study", "--model=base")[1])

    def export_messages(self, model: str) -> str:
        process = self.start("adapter", "export", "--model", model, "--adapter", ADAPTER, "--peft", "out")
        errors = process.communicate()[1]
        self.assertEqual(process.returncode, 0, errors)
        return errors

    def test_a_rounded_or_quantised_copy_and_a_hospitals_part_are_the_same_model(self) -> None:
        self.train("training.learning_rate=0")  # Merging then only converts the model.
        for dtype in ("f16", "bf16"):
            self.succeed("merge", "--adapter", ADAPTER, "--dtype", dtype, "-o", dtype)
        for name, source in (("same", MODEL), ("other", OTHER_MODEL)):
            self.succeed("model", "client-part", source, name)
            write_q4_gguf(source, self.folder / f"{name}.gguf")
        for model in ("f16", "bf16", "same", "same.gguf"):
            self.assertEqual(self.export_messages(model), "", model)
            self.assertEqual(self.read(f"out/{RECORD}")["base_model"]["path"], str(self.folder / model))
        for model in ("other", "other.gguf"):
            self.assertIn("weights and tokenizer", self.export_messages(model))
            self.assertEqual(self.read(f"out/{RECORD}"), self.read(f"{ADAPTER}/{RECORD}"))

    def test_no_output_replaces_what_a_run_implies(self) -> None:
        self.train()
        for flags in (("--gguf", "base/model.safetensors"), ("--peft", ADAPTER)):
            self.assertIn("overwritten", self.refusal("adapter", "export", "--adapter", "runs/study", *flags))

    def test_a_record_of_version_1_is_read_and_a_damaged_one_is_named(self) -> None:
        self.train()
        sample = (SOURCE / "tests/terminal/adapter_record_1.json").read_text()
        record = self.folder / ADAPTER / RECORD
        record.write_text(sample)
        self.assertRegex(self.generate("--run", "study")[1], "^the prompt was put .* classification.*\n$")
        self.assertIn("weights and tokenizer", self.generate("--run", "study", "--model", OTHER_MODEL)[1])
        for old, new, cause in (("{text}", "", "damaged"), ('"window": 24', '"window": -1', "damaged"),
                                ('"label_names": []', '"label_names": ["a"]', "damaged"), ("}", "", "damaged"),
                                ('"version": 1', '"version": 99', "version 99")):
            record.write_text(sample.replace(old, new))
            self.assertRegex(self.refusal("generate", "--run", "study", "--prompt", NOTE), f"{RECORD}.*{cause}")


class TaskTest(AdapterTest):
    def test_a_document_is_put_into_the_template(self) -> None:
        self.train(task=TASK)
        whole = f"Note: {NOTE}\nOrgan:"
        expected, messages = self.generate("--run", "study", prompt=whole)
        self.assertEqual(messages, "")
        self.assertEqual(self.generate("--run", "study", "--raw-prompt", prompt=whole)[0], expected)
        for prompt in (NOTE, f"{NOTE}\r\n", f"Note: {NOTE}"):
            self.assertEqual(self.generate("--run", "study", prompt=prompt)[0], expected, prompt)
        self.assertEqual(self.generate("--run", "study", prompt=whole + " lu")[1], "")
        self.assertLess(self.generate("--run", "study", "--raw-prompt")[0][0], expected[0])
        self.assertIn("windows of 24", self.generate("--run", "study", prompt=NOTE * 10)[1])

    def test_exports_and_merged_models_keep_the_task(self) -> None:
        self.train(task=TASK, command="simulate")
        task = self.read(f"{ADAPTER}/{RECORD}")["task"]
        self.assertEqual(task, {"type": "classification", "kinds": [], "labels": ["heart", "lung"], "label_names": [],
                                "multi_label": False, "template": "Note: {text}\nOrgan:", "window": 24,
                                "answer": "json"})
        self.succeed("adapter", "export", "--adapter", "runs/study/global/round_0001.bin", "--peft", "out")
        self.assertEqual(self.read(f"out/{RECORD}")["task"], task)
        self.succeed("merge", "--adapter", ADAPTER, "-o", "merged")
        self.assertIn("template", self.generate("--model", "merged")[1])
        (self.folder / ADAPTER / RECORD).unlink()
        self.succeed("merge", "--adapter", ADAPTER, "-o", "merged")
        self.assertEqual(self.generate("--model", "merged")[1], "")


class CheckpointTest(AdapterTest):
    def test_the_last_state_is_the_runs_adapter(self) -> None:
        for command, state, settings in (
                ("train", "checkpoints/step_000000000004.ckpt",
                 ("adapter.blocks=last:2", 'adapter.targets=["v", "up"]')),
                ("train", "checkpoints/step_000000000004.ckpt", ("adapter.mode=fed-sb", "adapter.alpha=2.5")),
                ("simulate", "global/round_0002.bin", ("adapter.mode=lora", "training.optimizer=sgd"))):
            self.train(*settings, command=command)
            (self.folder / "study.toml").unlink()
            self.succeed("adapter", "export", "--adapter", f"runs/study/{state}", "--peft", "out")
            self.assertEqual(self.weights("out"), self.weights(ADAPTER), settings)
            self.assertEqual(self.read(f"out/{RECORD}"), self.read(f"{ADAPTER}/{RECORD}"))
            exported = self.read("out/privacy_statement.json")
            exported["runs"][0].pop("id", None)
            self.assertEqual(exported, self.read(f"{ADAPTER}/privacy_statement.json"))
            self.assertEqual(self.read("out/adapter_config.json")["lora_alpha"],
                             self.read(f"{ADAPTER}/adapter_config.json")["lora_alpha"])
            shutil.rmtree(self.folder / "runs")

    def test_an_earlier_checkpoint_of_an_unfinished_run_is_used_and_stated(self) -> None:
        self.train(task=TASK)
        final, last = self.read(f"{ADAPTER}/privacy_statement.json"), self.weights(ADAPTER)
        shutil.rmtree(self.folder / ADAPTER)
        run = self.folder / "runs/study/run.json"
        run.write_text(run.read_text().replace('"finished"', '"running"'))
        for flags in (("--run", "study"), ("--adapter", "runs/study/checkpoints/step_3.ckpt"),
                      ("--adapter", "runs/study/checkpoints/")):
            self.assertIn("--adapter runs/study/checkpoints/step_000000000004.ckpt",
                          self.refusal("generate", "--prompt", NOTE, *flags))
        earlier = "runs/study/checkpoints/step_000000000002.ckpt"
        self.succeed("adapter", "export", "--adapter", earlier, "--peft", "out")
        self.assertNotEqual(self.weights("out"), last)
        self.assertEqual(self.generate("--adapter", earlier), self.generate("--adapter", "out"))
        stated = self.read("out/privacy_statement.json")
        self.assertEqual((stated["status"], stated["epsilon"]), ("unconfirmed", final["epsilon"]))
        shutil.copy(self.folder / earlier, self.folder / "copy.ckpt")
        self.assertIn("adapter export",
                      self.refusal("generate", "--model", MODEL, "--adapter", "copy.ckpt", "--prompt", NOTE))

    def test_a_picked_checkpoint_and_all_that_descends_from_it_are_not_called_private(self) -> None:
        def caveats(folder: str) -> list[str]:
            return [one["code"] for one in self.read(f"{folder}/privacy_statement.json")["reservations"]]

        for command, earlier in (("train", "checkpoints/step_000000000002.ckpt"),
                                 ("simulate", "global/round_0001.bin")):
            self.train(command=command)
            self.assertNotIn("chosen_checkpoint", caveats(ADAPTER))
            self.succeed("adapter", "export", "--adapter", f"runs/study/{earlier}", "--peft", "picked")
            self.succeed("merge", "--adapter", f"runs/study/{earlier}", "-o", "merged")
            self.succeed("train", "study.toml", "--hospital=a", "--set=run.name=next", "--set=adapter.start=picked")
            for folder in ("picked", "merged", "runs/next/adapter"):
                self.assertIn("chosen_checkpoint", caveats(folder), folder)
                self.assertEqual(self.read(f"{folder}/privacy_statement.json")["version"], 5)
            shutil.rmtree(self.folder / "runs")

    def test_a_statement_of_version_5_keeps_its_caveat(self) -> None:
        self.train()
        stored = json.loads((SOURCE / "tests/guarantee/privacy_statement_5.json").read_text())
        stored["adapter_sha256"] = self.read(f"{ADAPTER}/privacy_statement.json")["adapter_sha256"]
        (self.folder / ADAPTER / "privacy_statement.json").write_text(json.dumps(stored))
        self.succeed("adapter", "export", "--adapter", ADAPTER, "--peft", "out")
        stated = self.read("out/privacy_statement.json")
        self.assertEqual([one["code"] for one in stated["reservations"]], ["chosen_checkpoint"])
        self.assertAlmostEqual(stated["epsilon"], stored["epsilon"])

    def test_a_run_does_not_start_from_an_adapter_of_another_base_model(self) -> None:
        self.train(command="simulate")
        self.succeed("merge", "--adapter", ADAPTER, "-o", "merged")
        for start in ("--set=adapter.start=runs/study", "--from-adapter=study"):
            self.assertIn("differs from model.path in its weights",
                          self.refusal("simulate", "study.toml", "--set=model.path=merged", start))
        self.assertEqual([run.name for run in (self.folder / "runs").glob("study*")], ["study"])

    def test_a_checkpoint_without_noise_is_not_called_private(self) -> None:
        self.train("privacy.noise_multiplier=0")
        earlier = "runs/study/checkpoints/step_000000000002.ckpt"
        self.assertIn("without noise", self.generate("--adapter", earlier)[1])
        shutil.copy(self.folder / earlier, self.folder / "copy.ckpt")
        for checkpoint, status in ((earlier, "not_private"), ("copy.ckpt", "unconfirmed")):
            self.succeed("adapter", "export", "--model", MODEL, "--adapter", checkpoint, "--peft", "out")
            self.assertEqual(self.read("out/privacy_statement.json")["status"], status)


if __name__ == "__main__":
    unittest.main()
