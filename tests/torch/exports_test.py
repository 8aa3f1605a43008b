"""Every family, with each kind of adapter, answers in transformers, PEFT and llama-server as it does here."""

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import unittest
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pairs import ANSWERS, write_many_pairs
from parties import PATIENCE_S, free_address
from program import PROGRAM
from with_torch import PYTHON, TorchTest, flags

if __name__ == "__main__" and sys.executable != str(PYTHON):
    os.execve(PYTHON, [PYTHON, __file__, PROGRAM, *sys.argv[1:]], os.environ | {"OMP_NUM_THREADS": "1"})

import peft
import torch
import transformers
from decoder_models import ALL_FAMILIES, write_decoder
from safetensors.torch import save_file

transformers.logging.set_verbosity_error()
transformers.logging.disable_progress_bar()

SEARCHED = os.pathsep.join([str(PROGRAM.parent), str(PYTHON.parents[1] / "llama.cpp/bin"), os.environ["PATH"]])
NOTE = "She has a rash"
CHAT = [{"role": "user", "content": NOTE}]
#: Some chat templates write the date, which must not change what the models learn.
TASK = flags("privacy.sampling_rate=1", "task.max_answer_tokens=16", "evaluation.every=0",
             'task.chat_date="2025-03-04"', 'task.example_inputs=["Well"]', 'task.example_answers=["rest"]')
LORA = ("--internal", "--rounds=1", *flags("run.steps_per_round=150", "training.learning_rate=0.004"))
KINDS = {"lora": LORA, "activated": (*LORA, "--activated"),
         "output": ("--practice", "--epsilon=inf", "--patients=3",
                    *flags("head.output_tokens=32", "head.rounds=24", "head.learning_rate=10"))}
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
TOKEN = "for-models-without-noise"  # llama-server ignores it.
DIRECT.addheaders = [("Authorization", f"Bearer {TOKEN}")]


@dataclass
class Reply:
    prompt_tokens: int
    logprobs: list[float]  #: These are of the five likeliest first tokens.
    text: str


def post(address: str, route: str, body: dict[str, Any]) -> dict[str, Any]:
    request = urllib.request.Request(f"http://{address}{route}", json.dumps(body).encode(),
                                     {"Content-Type": "application/json"})
    with DIRECT.open(request, timeout=PATIENCE_S) as reply:
        return dict(json.load(reply))


def reply_of_server(address: str) -> Reply:
    """The limit is above the trained one, so that only the end token can end the answer."""
    reply = post(address, "/v1/chat/completions",
                 {"messages": CHAT, "logprobs": True, "top_logprobs": 5, "max_tokens": 32})
    (choice,) = reply["choices"]
    likeliest = [one["logprob"] for one in choice["logprobs"]["content"][0]["top_logprobs"]]
    return Reply(reply["usage"]["prompt_tokens"], likeliest, choice["message"]["content"].strip())


def first_logprobs(model: torch.nn.Module, ids: list[int]) -> list[float]:
    return model(input_ids=torch.tensor([ids])).logits[0, -1].log_softmax(0).topk(5).values.tolist()


class ExportsTest(TorchTest):
    def test_every_family_and_kind(self) -> None:
        write_many_pairs(self.folder / "pairs.csv", 3)
        for name, family in ALL_FAMILIES.items():
            base = self.folder / name / "base"
            write_decoder(family, (self.folder / "pairs.csv").read_text(), base)
            self.convert(base)
            for kind, settings in KINDS.items():
                with self.subTest(family=name, kind=kind), torch.no_grad():
                    run = f"{name}-{kind}"
                    self.succeed("init", "--model", base, "--notes=pairs.csv", "--text=complaint", "--answer=advice",
                                 "--hospital=a", "--instruction=Advise.", "--template=Note: {text}\nDrug:",
                                 "--backend=plain-fp32", f"--output={run}.toml", *TASK, *settings)
                    self.succeed("train", f"{run}.toml")
                    self.compare(base, self.folder / "runs" / run / "adapter")

    def convert(self, base: Path) -> None:
        """Writes the base model as GGUF, by merging an adapter of zeros."""
        zeros = base.with_name("zeros")
        zeros.mkdir()
        peft.LoraConfig(r=1, target_modules=["o_proj"]).save_pretrained(zeros)
        stem = "base_model.model.model.layers.0.self_attn.o_proj"
        save_file({f"{stem}.lora_A.weight": torch.zeros(1, 64), f"{stem}.lora_B.weight": torch.zeros(64, 1)},
                  zeros / "adapter_model.safetensors")
        self.succeed("merge", "--model", base, "--adapter", zeros, "-o", base.with_name("base.gguf"), "--dtype=f32")

    @contextlib.contextmanager
    def server(self, lines: str, folder: Path) -> Iterator[str]:
        """Runs shell lines that end with a server, and returns its address."""
        address = free_address()
        port = address.split(":")[1]
        variables = {"PATH": SEARCHED, "LLAMA_ARG_PORT": port, "LLAMA_ARG_THREADS": "1", "LLAMA_ARG_FIT": "off"}
        with (folder / "server.log").open("w+") as log, subprocess.Popen(
                ["bash", "-ec", lines], cwd=folder, env=self.environment | variables, stdout=log, stderr=log,
                start_new_session=True) as process:
            try:
                self.wait_for(f"http://{address}/v1/models", process, folder / "server.log")
                yield address
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)

    def wait_for(self, url: str, process: subprocess.Popen[bytes], log: Path) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while process.poll() is None and time.monotonic() < deadline:
            with contextlib.suppress(OSError), DIRECT.open(url, timeout=PATIENCE_S):
                return
            time.sleep(0.02)
        self.fail(log.read_text())

    def our_reply(self, source: str, folder: Path) -> Reply:
        (folder / "token").write_text(TOKEN)
        command = f"hippocrypt serve {source} --backend plain-fp32 --token-file token --port $LLAMA_ARG_PORT"
        with self.server(command, folder) as address:
            return reply_of_server(address)

    def llama_reply(self, lines: str, folder: Path, ids: list[int]) -> Reply:
        with self.server(lines, folder) as address:
            prompt = post(address, "/apply-template", {"messages": CHAT})["prompt"]
            self.assertEqual(post(address, "/tokenize", {"content": prompt, "add_special": True})["tokens"], ids)
            return reply_of_server(address)

    def assert_same(self, theirs: Reply, ours: Reply, tolerance: float) -> None:
        self.assertEqual((theirs.prompt_tokens, theirs.text), (ours.prompt_tokens, ours.text))
        torch.testing.assert_close(theirs.logprobs, ours.logprobs, atol=tolerance, rtol=tolerance)

    def compare(self, base: Path, adapter: Path) -> None:
        work = adapter.parent / "elsewhere"
        work.mkdir()
        for name, target in {"ADAPTER": adapter, "BASE": base, "base.gguf": base.with_name("base.gguf")}.items():
            (work / name).symlink_to(target)
        ours = self.our_reply("--adapter ADAPTER", work)
        self.assertEqual(ours.text, ANSWERS["rash"])
        card = (adapter / "README.md").read_text()
        recipes = dict(re.findall(r"^## With (\S+)\n.*?^```\w*\n(.*?)^```", card, re.M | re.S))
        names: dict[str, Any] = {"BASE": base, "ADAPTER": adapter, "NOTE": NOTE}
        exec(recipes["transformers"], names)
        model, ids = names["model"], names["ids"]
        self.assert_same(Reply(len(ids), first_logprobs(model, ids), names["answer"]), ours, 1e-3)
        if invocation := model.peft_config["default"].alora_invocation_tokens:
            # As the card says, llama-server activates the adapter one token earlier.
            model.peft_config["default"].alora_invocation_tokens = ids[-len(invocation) - 1:]
            exec(recipes["transformers"][recipes["transformers"].index("output ="):], names)
            ours = Reply(len(ids), first_logprobs(model, ids), names["answer"])
        self.assert_same(self.llama_reply(recipes["llama.cpp"], work, ids), ours, 0.03)
        if not invocation:
            self.compare_merged(work, ids, ours)

    def compare_merged(self, work: Path, ids: list[int], ours: Reply) -> None:
        merged = work / "merged"
        self.succeed("merge", "--adapter", work / "ADAPTER", "-o", merged, "--dtype=f32")
        tokenizer = transformers.AutoTokenizer.from_pretrained(merged)
        model = transformers.AutoModelForCausalLM.from_pretrained(merged)
        self.assertEqual(tokenizer.apply_chat_template(CHAT, add_generation_prompt=True, return_dict=False), ids)
        written = model.generate(torch.tensor([ids]), max_new_tokens=32)[0, len(ids):]
        answer = tokenizer.decode(written, skip_special_tokens=True).strip()
        self.assert_same(Reply(len(ids), first_logprobs(model, ids), answer), ours, 1e-3)
        self.assert_same(self.llama_reply("llama-server -m merged/model.gguf --jinja", work, ids), ours, 0.03)
        for source in ("merged", "merged/model.gguf"):
            self.assert_same(self.our_reply(f"--model {source}", work), ours, 0.03)


if __name__ == "__main__":
    if not shutil.which("llama-server", path=SEARCHED):
        print("skipped: llama-server is not there; run scripts/setup-torch with micromamba, or install llama.cpp")
        sys.exit(77)
    unittest.main()
