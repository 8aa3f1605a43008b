"""Blank answers, from the question of `init` to the verdict and the answers of the trained model."""

import http.client
import json
import os
import pty
import subprocess
import unittest

from pairs import LEARNING
from program import MODEL, PROGRAM, ProgramTest

ANSWERS = {"Takes aspirin.": "<b>aspirin</b>", "Takes no drugs.": ""}
INIT = ("init", "--model", str(MODEL), "--notes=pairs.csv", "--internal", "--hospital=a", "--rounds=1",
        "--backend=plain-fp32", *LEARNING)


class BlankAnswers(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        rows = [f"p{at},{'train' if at < 2 else 'heldout'},{text},{answer}\n"
                for at, (text, answer) in enumerate(list(ANSWERS.items()) * 12)]
        (self.folder / "pairs.csv").write_text("patient_id,split,input,answer\n" + "".join(rows))

    def init_at_a_terminal(self, typed: str) -> str:
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, typed.encode())
        subprocess.run([PROGRAM, *INIT], cwd=self.folder, env=self.environment, stdin=terminal, stderr=terminal,
                       stdout=subprocess.DEVNULL, check=True, timeout=300)
        return " ".join(os.read(keyboard, 4096).decode().split())

    def served_answer(self, text: str) -> str:
        service = self.start("serve", "--port=0", "--token-file=token", "--run=study")
        assert service.stdout is not None
        link = http.client.HTTPConnection("127.0.0.1", int(service.stdout.readline().rpartition(":")[2]))
        self.addCleanup(link.close)
        link.request("POST", "/v1/chat/completions", json.dumps({"messages": [{"role": "user", "content": text}]}),
                     {"Authorization": f"Bearer {(self.folder / 'token').read_text().strip()}"})
        return str(json.load(link.getresponse())["choices"][0]["message"]["content"])

    def test_none_is_learned_and_scored(self) -> None:
        self.assertIn("12 of 24 answers are blank", self.init_at_a_terminal("none\n"))
        output, errors = self.start("train", "study.toml").communicate()
        self.assertIn("blank answers that mean none: 12", " ".join(errors.split()))
        self.assertIn('mean "none": 11 of 22', " ".join(output.split()))
        rows = self.succeed("generate", "pairs.csv", "--run=study", "--json").splitlines()
        self.assertEqual([json.loads(row)["answer"] for row in rows[:2]], list(ANSWERS.values()))
        self.assertEqual(self.served_answer("Takes no drugs."), "")
        scores = json.loads(self.succeed("eval", "generation", "--run=study", "--data=pairs.csv", "--json"))
        self.assertEqual(scores["notes"], 22)

    def test_a_script_must_say_what_many_blanks_mean(self) -> None:
        self.assertEqual(self.start(*INIT).communicate()[1].count("a run will be refused"), 1)
        self.assertRegex(self.refusal("train", "study.toml"), "12 of 24 notes have a blank answer.*--uncoded none")
        self.succeed(*INIT, "--uncoded=unknown", "--set=run.steps_per_round=1", "--output=known.toml")
        self.assertIn("blank or unknown: 12", " ".join(self.succeed("train", "known.toml").split()))


if __name__ == "__main__":
    unittest.main()
