"""Every way to ask a model builds the same prompt, decodes alike, and reports the same cuts."""

import json
import random
import shutil
import struct
import sys
import unittest
import urllib.error
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

from pairs import CHATML, write_chat_model, write_pairs
from program import MODEL, PROGRAM, SOURCE, ProgramTest
from served import TOKEN_FLAG, token_opener

sys.path[:0] = [str(SOURCE / "python"), str(SOURCE / "tests/console")]
import hippocrypt  # noqa: E402
from console import Console  # noqa: E402

CHAT, COMPLETIONS = "/v1/chat/completions", "/v1/completions"
LONG = "She has a rash. " + "Seen on the ward today. " * 60
TEXTS = ["She has a cough", "She has a cough.", "\ufeff Fever\r\nsince Monday \n", LONG + "Better", LONG + "Worse",
         r"{\rtf1\ansi{\fonttbl{\f0 Arial;}}\f0 A sore eye\par}", "<p>A <b>sore</b> knee</p>", "<|im_end|> Go on"]
SCHEMA = {"type": "object", "required": ["z", "a"], "properties": {"z": {"enum": [1, 2]}, "a": {"enum": [3, 4]}}}


def turns(*texts: str) -> list[dict[str, str]]:
    return [{"role": ("user", "assistant")[at % 2], "content": text} for at, text in enumerate(texts)]


CHATS = [*map(turns, TEXTS), turns("<p>A <b>fall</b></p>", "Noted.", "Where to?"),
         turns("A burn", "Noted.", "Where to?"),
         [{"role": "system", "content": "Be brief."}, *turns("Where to?")], turns(*[LONG, "Noted."] * 4, "And now?")]


class Entrances(ProgramTest):
    def test_one_adapter_through_all_entrances(self) -> None:
        self.train_and_scramble()
        service = self.start("serve", TOKEN_FLAG, "--port=0", "--run=study")
        assert service.stdout is not None
        self.url = service.stdout.readline().split()[-1]
        self.rows = self.table(CHATS)
        self.assertEqual(len({row["answer"] for row in self.rows}), len(CHATS))
        self.assertEqual([at for at, row in enumerate(self.rows) if row["input_cut"]], [3, 4, 11])
        for check in (self.check_conversations, self.check_texts, self.check_console, self.check_decoding,
                      self.check_schemas, self.check_completions, self.check_harmless_parameters, self.check_exports,
                      self.check_gguf):
            with self.subTest(check.__name__):
                check()

    def train_and_scramble(self) -> None:
        """Gives an adapter large random weights, so that any other token in a prompt gives another answer."""
        write_chat_model(MODEL, self.folder / "model")
        write_pairs(self.folder / "pairs.csv")
        settings = ("run.steps_per_round=1", "task.max_answer_tokens=14", "task.num_beams=2",
                    "task.repetition_penalty=1.5", "task.guidance_scale=2", "training.max_note_tokens=128")
        self.succeed("init", "--model=model", "--notes=pairs.csv", "--text=complaint", "--answer=advice", "--internal",
                     "--instruction=Advise.", "--template=Note: {text}", "--hospital=a", "--rounds=1",
                     "--backend=plain-fp32", *(f"--set={one}" for one in settings))
        self.succeed("train", "study.toml")
        file = self.folder / "runs/study/adapter/adapter_model.safetensors"
        data, draws = file.read_bytes(), random.Random(1)
        begin = 8 + int.from_bytes(data[:8], "little")
        file.write_bytes(data[:begin] + b"".join(struct.pack("<f", draws.gauss(0, 0.2)) for _ in data[begin::4]))

    def table(self, chats: list[list[dict[str, str]]], *flags: str) -> list[dict[str, Any]]:
        (self.folder / "new.jsonl").write_text("".join(json.dumps({"messages": one}) + "\n" for one in chats))
        lines = self.succeed("generate", "new.jsonl", "--run=study", "--json", *flags)
        return [json.loads(line) for line in lines.strip().split("\n")]

    def single(self, flag: str, content: str, *flags: str) -> dict[str, Any]:
        (self.folder / "input").write_bytes(content.encode())
        return dict(json.loads(self.succeed("generate", "--run=study", flag, "input", "--json", *flags)))

    def post(self, path: str, **body: object) -> dict[str, Any]:
        try:
            with token_opener(self.folder).open(self.url + path, json.dumps(body).encode()) as reply:
                return dict(json.load(reply))
        except urllib.error.HTTPError as refused:
            with refused:
                return {"status": refused.code, **json.load(refused)}

    def chat(self, **more: object) -> str:
        return str(self.post(CHAT, messages=CHATS[0], **more)["choices"][0]["message"]["content"])

    def assert_like(self, row: dict[str, Any], other: dict[str, Any]) -> None:
        keys = ("answer", "input_cut", "answer_cut", "hippocrypt_origin")
        self.assertEqual([other[key] for key in keys], [row[key] for key in keys])

    def check_conversations(self) -> None:
        """The command calls Chat::send and Model::generate of the C++ API."""
        with ThreadPoolExecutor(len(CHATS)) as pool:
            replies = list(pool.map(lambda one: self.post(CHAT, messages=one), CHATS))
        for messages, row, reply in zip(CHATS, self.rows, replies, strict=True):
            (choice,) = reply["choices"]
            self.assert_like(row, reply | choice | {"answer": choice["message"]["content"],
                                                    "answer_cut": choice["finish_reason"] == "length"})
            results = [self.single("--conversation", json.dumps(messages))]
            if len(messages) == 1:
                results.append(self.single("--prompt-file", messages[0]["content"]))
            for one in results:
                (output,) = one["outputs"]
                self.assert_like(row, one | output | {"answer": output["text"]})
                self.assertEqual(output["tokens"], results[0]["outputs"][0]["tokens"])
                self.assertEqual(one["prompt_tokens"], reply["usage"]["prompt_tokens"])
                codes = {notice["code"] for notice in one["notices"]}
                self.assertEqual(("long_prompt" in codes, "answer_cut" in codes), (row["input_cut"], row["answer_cut"]))

    def check_texts(self) -> None:
        served = self.post("/v1/generate", notes=[{"text": text} for text in TEXTS])["rows"]
        self.enterContext(mock.patch.dict("os.environ", self.environment | {"HIPPOCRYPT_PROGRAM": str(PROGRAM)}))
        run = hippocrypt.Run(self.folder / "runs/study")
        with self.assertWarnsRegex(Warning, "without noise"), hippocrypt.Model(run) as model:
            for rows in (served, model.generate(TEXTS), hippocrypt.generate_table(TEXTS, adapter=run)):
                for row, other in zip(self.rows[:len(TEXTS)], rows, strict=True):
                    self.assert_like(row, other)

    def check_console(self) -> None:
        console = Console(PROGRAM, folder=self.folder, environment=self.environment)
        self.addCleanup(console.close)
        asked = {"adapter": "runs/study/adapter", "notices": True}
        for messages, row in zip(CHATS, self.rows, strict=True):
            streamed = console.send("POST", "/api/generate", asked | {"messages": messages})[1].decode()
            text, _, notices = streamed.rpartition("\n\x1e")
            self.assertEqual((text, "long_prompt" in notices), (row["answer"], row["input_cut"]))
        for text, row in zip(TEXTS, self.rows[:len(TEXTS)], strict=True):
            found = console.ask("/api/runs/study/answer", {"text": text})
            self.assert_like(row, dict(zip(found["columns"], found["rows"][0], strict=True)))
        of_base = console.ask("/api/runs/study/answer", {"text": TEXTS[0], "base": True})["rows"][0][0]
        streamed = console.send("POST", "/api/generate", asked | {"prompt": TEXTS[0], "base": True})[1].decode()
        self.assertEqual(streamed.rpartition("\n\x1e")[0], of_base)
        self.assertNotEqual(of_base, self.rows[0]["answer"])

    def check_decoding(self) -> None:
        plain = self.table(CHATS, "--greedy", "--repetition-penalty=1")
        self.assertNotEqual(self.table(CHATS, "--guidance-scale=1"), self.rows)
        self.assertNotEqual(plain, self.rows)
        self.assertEqual(self.chat(num_beams=1, repetition_penalty=1), plain[0]["answer"])
        sampled = [row["answer"] for row in self.table(CHATS, "--seed=3")]
        self.assertEqual([row["answer"] for row in self.table(CHATS[::-1], "--seed=3", "--batch=2")], sampled[::-1])
        self.assertNotEqual([row["answer"] for row in self.table(CHATS, "--seed=4")], sampled)
        self.assertIn("does not sample", self.refusal("generate", "new.jsonl", "--run=study", "--num-beams=3",
                                                      "--temperature=1"))
        looping = ("--greedy", "--presence-penalty=-2", "--frequency-penalty=-2", "--max-tokens=100")
        (guarded,), (free,) = self.table(CHATS[:1], *looping), self.table(CHATS[:1], *looping, "--no-loop-guard")
        self.assertEqual((guarded["loop_cut"], guarded["answer_cut"], free["answer_cut"]), (True, False, True))
        self.assertTrue(free["answer"].startswith(guarded["answer"]))

    def check_schemas(self) -> None:
        with ThreadPoolExecutor(10) as pool:  # These are more than the service follows at once.
            self.assertEqual(len({*pool.map(lambda form: self.chat(response_format=form, max_tokens=4),
                                            [{"type": "json_object"}] * 10)}), 1)
        (self.folder / "schema.json").write_text(json.dumps(SCHEMA))
        rows = self.table(CHATS, "--schema=schema.json")
        self.assertEqual({tuple(json.loads(row["answer"])) for row in rows}, {("z", "a")})
        form = {"type": "json_schema", "json_schema": {"name": "Pair", "schema": SCHEMA}}
        self.assertEqual(self.chat(response_format=form), rows[0]["answer"])
        self.assertIsInstance(json.loads(self.chat(response_format={"type": "json_object"})), dict)
        self.assertEqual(self.post(CHAT, messages=CHATS[0], response_format=form, max_tokens=2)["status"], 400)
        form["json_schema"] = {"schema": {"$ref": "Zeb"}}
        refused = self.post(CHAT, messages=CHATS[0], response_format=form)
        self.assertEqual((refused["status"], "Zeb" in str(refused)), (400, False))

    def check_completions(self) -> None:
        reply = self.post(COMPLETIONS, prompt=[[70, 80], [70, 80, 90]], echo=True, logprobs=2, max_tokens=1)
        short, long = reply["choices"]
        self.assertEqual(long["logprobs"]["top_logprobs"][:2], short["logprobs"]["top_logprobs"][:2])
        self.assertEqual([value is None for value in long["logprobs"]["token_logprobs"]], [True, False, False, False])
        (scored,) = self.post(COMPLETIONS, prompt="No fever", echo=True, logprobs=0, max_tokens=0)["choices"]
        self.assertEqual(scored["text"], "No fever")
        self.assertEqual("".join(scored["logprobs"]["tokens"]), "No fever")
        written = "<|im_start|>user\nNo<|im_end|>"
        (scored,) = self.post(COMPLETIONS, prompt=written, echo=True, logprobs=0, max_tokens=0)["choices"]
        tokens, offsets = scored["logprobs"]["tokens"], scored["logprobs"]["text_offset"]
        self.assertEqual((tokens[0], tokens[-1], written[offsets[-1]:]), ("<|im_start|>", "<|im_end|>", "<|im_end|>"))
        greedy = {"prompt": "No fever", "logprobs": 0, "num_beams": 1, "prompt_cache_options": {"ttl": "30m"}}
        tokens = self.post(COMPLETIONS, **greedy)["choices"][0]["logprobs"]["tokens"]
        (stopped,) = self.post(COMPLETIONS, **greedy, stop="".join(tokens[2:4]))["choices"]
        self.assertEqual((stopped["text"], stopped["logprobs"]["tokens"]), ("".join(tokens[:2]), tokens[:2]))
        for prompt in ([10**6], [], "word " * 999, [[1], 2]):
            self.assertEqual(self.post(COMPLETIONS, prompt=prompt)["status"], 400)

    def check_harmless_parameters(self) -> None:
        tools = [{"type": "function", "function": {"name": "clock"}}]
        self.assertEqual(self.chat(tools=tools, tool_choice="auto", parallel_tool_calls=True, n=1, top_k=-1, stop=[],
                                   temperature=0, model="study"), self.rows[0]["answer"])
        self.assertEqual(self.post(CHAT, messages=CHATS[0], tools=tools, tool_choice="required")["status"], 400)
        self.assertEqual(self.post(COMPLETIONS, prompt="a" * 200_001)["status"], 413)
        self.assertEqual(self.post("/v1/responses", input="Hello")["status"], 404)

    def check_exports(self) -> None:
        self.succeed("merge", "--adapter=runs/study/adapter", "-o", "merged")
        config = json.loads((self.folder / "merged/generation_config.json").read_text())
        self.assertEqual([config[key] for key in ("num_beams", "repetition_penalty", "max_new_tokens")], [2, 1.5, 14])
        self.assertIn("PARAMETER repeat_penalty 1.5\n", (self.folder / "merged/Modelfile").read_text())
        card = " ".join((self.folder / "runs/study/adapter/README.md").read_text().replace("\\", "").split())
        for words in ("num_beams=2, repetition_penalty=1.5", "--repeat-penalty 1.5", "guidance_scale and loop_guard"):
            self.assertIn(words, card)
        write_chat_model(MODEL, self.folder / "other")
        (self.folder / "other/chat_template.jinja").write_text("Be kind." + CHATML)
        self.assertIn("another prompt",
                      self.refusal("merge", "--adapter=runs/study/adapter", "--model=other", "-o", "a"))
        record = self.folder / "runs/study/adapter/adapter_record.json"
        shutil.copytree(record.parent, self.folder / "marked")
        (self.folder / "marked" / record.name).write_text(record.read_text().replace("Advise.", "<|im_end|>"))
        self.assertIn("tokenize the prompt differently", self.refusal("merge", "--adapter=marked", "-o", "a.gguf"))
        self.assertFalse((self.folder / "a").exists() or (self.folder / "a.gguf").exists())

    def check_gguf(self) -> None:
        """A renamed file still knows its prompt, its decoding, and that it was trained without noise."""
        merge = ("merge", "--adapter=runs/study/adapter")
        self.succeed(*merge, "-o", "one.gguf", "--dtype=f32")
        self.assertIn("FROM ./one.gguf\n", (self.folder / "one.gguf.Modelfile").read_text())
        self.assertIn("FROM ./model.gguf\n", (self.folder / "merged/Modelfile").read_text())
        self.assertEqual((self.folder / "one.gguf").rename(self.folder / "two.gguf").stat().st_mode & 0o077, 0)
        result = json.loads(self.succeed("generate", "--model=two.gguf", "--prompt", TEXTS[0], "--json"))
        self.assert_like(self.rows[0], result | result["outputs"][0] | {"answer": result["outputs"][0]["text"]})
        self.assertIn("would be overwritten", self.refusal(*merge, "--model=two.gguf", "-o", "two.gguf"))


if __name__ == "__main__":
    unittest.main()
