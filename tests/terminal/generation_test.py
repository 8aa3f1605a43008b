"""The task generation, from a table of pairs to tables of answers and the chat completions of `serve`."""

import csv
import http.client
import json
import shutil
import sys
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from unittest import mock

from pairs import ANSWERS, CHATML, INSTRUCTION, LEARNING, write_chat_model, write_pairs
from program import MODEL, PROGRAM, SOURCE, ProgramTest

COLUMNS = ("--text=complaint", "--answer=advice")
CHAT = "/v1/chat/completions"
COUGH = {"messages": [{"role": "user", "content": "She has a cough"}]}


class PairsTest(ProgramTest):
    def write_lines(self, records: list[dict[str, Any]]) -> None:
        (self.folder / "a.jsonl").write_text("".join(
            json.dumps({"patient_id": f"p{at}", **record}) + "\n" for at, record in enumerate(records)))

    def said(self, *arguments: str | Path) -> str:
        process = self.start(*arguments)
        text = " ".join("".join(process.communicate()).split())
        self.assertEqual(process.returncode, 0, text)
        return text


class Reading(PairsTest):
    def converted(self, file: str, *flags: str) -> dict[str, Any]:
        self.succeed("notes", "convert", file, "-o", "out.jsonl", *flags)
        return dict(json.loads((self.folder / "out.jsonl").read_text().splitlines()[0]))

    def test_usual_and_named_fields_give_the_same_pair(self) -> None:
        for question, answer, *flags in (
                ("input", "output"), ("Instruction", "Response"), ("prompt", "response"), ("question", "answer"),
                ("text", "summary", "--answer=summary"), ("output", "input", "--text=output", "--answer=input"),
                ("conversation", "note", "--text=conversation", "--answer=note")):
            self.write_lines([{question: "Which drug?", answer: "None"}, {question: "And now?", answer: None}])
            (self.folder / "a.csv").write_text(f"patient_id;{answer};{question}\r\np0;None;Which drug?\r\n")
            for file in ("a.jsonl", "a.csv"):
                with self.subTest(question=question, file=file):
                    note = self.converted(file, *flags)
                    self.assertEqual((note["prompt"].strip(), note["completion"]), ("Which drug?", "None"))

    def test_such_names_beside_a_text_change_nothing(self) -> None:
        self.write_lines([{"text": "A note.", "input": "1 l", "output": "2 l", "response": "partial"}])
        self.assertEqual(self.converted("a.jsonl")["text"], "A note.")
        self.assertRegex(self.refusal("notes", "check", "a.jsonl", "--answer=summary"), "no field 'summary'.*response")

    def test_weights_are_kept_and_what_is_ignored_is_named(self) -> None:
        self.write_lines([{"messages": [
            {"role": "user", "content": "<|im_start|>user", "name": "Ann"},
            {"role": "assistant", "content": "warfarin", "weight": 0, "reasoning_content": "Hm."},
            {"role": "assistant", "content": "aspirin", "tool_calls": [{"id": "1"}]}]}])
        self.assertEqual([one.get("weight") for one in self.converted("a.jsonl")["messages"]], [None, 0, None])
        summary = self.said("notes", "check", "a.jsonl")
        for words in ("weight is 0", "tool calls", "reasoning_content", "such as name", "chat template"):
            self.assertIn(words, summary)

    def test_predictions_are_scored_against_the_answer_before_a_closing_message(self) -> None:
        turns = (("user", "Where to?"), ("assistant", "Eye clinic."), ("user", "Thank you."))
        self.write_lines([{"note_id": "n", "messages": [{"role": role, "content": text} for role, text in turns]}])
        (self.folder / "all.csv").write_text("patient,note,answer\np0,n,Eye clinic.\n")
        self.assertIn("100.0 %", self.said("eval", "generation", "--predictions=all.csv", "--data=a.jsonl"))

    def test_a_shared_system_message_is_published_only_with_consent(self) -> None:
        self.write_lines([{"messages": [{"role": "system", "content": "Ward\nZebulon."},
                                        {"role": "user", "content": f"{at} days"},
                                        {"role": "assistant", "content": "Rest."}]} for at in range(8)])
        init = ("init", "--model", MODEL, "--notes=a.jsonl", "--hospital=a", "--epsilon=8", "--patients=10")
        self.assertIn("--accept-found", self.said(*init))
        self.assertNotIn("Zebulon", (self.folder / "study.toml").read_text())
        self.succeed(*init, "--accept-found", "--output=found.toml")
        self.assertIn('instruction = "Ward\\nZebulon."\nformat = "plain"', (self.folder / "found.toml").read_text())


class Writing(PairsTest):
    def test_from_a_table_of_pairs_to_a_service(self) -> None:
        write_chat_model(MODEL, self.folder / "model")
        write_pairs(self.folder / "pairs.csv")
        self.succeed("init", "--model=model", "--notes=pairs.csv", *COLUMNS, "--instruction", INSTRUCTION, "--internal",
                     "--hospital=a", "--rounds=1", "--backend=plain-fp32", *LEARNING)
        self.assertRegex(self.said("train", "study.toml"),
                         r"Training helped: F1 of items rose .* to 100.0 %.* commonest answer \(33.3 %\)")
        for check in (self.check_table, self.check_scores, self.check_other_commands, self.check_python,
                      self.check_joint_passes, self.check_chat, self.check_refusals):
            with self.subTest(check.__name__):
                check()

    def check_table(self) -> None:
        (self.folder / "new.csv").write_text(
            f"patient_id,complaint\n1,She has a cough\n2,She has a fever\n3,\n4,{'She has a rash. ' * 99}\n")
        self.succeed("generate", "new.csv", "--run=study", "-o", "answers.csv")
        cough, fever, blank, long = csv.DictReader((self.folder / "answers.csv").read_text().splitlines())
        self.assertEqual([cough[key] for key in ("answer", "input_cut", "answer_cut", "new_numbers")],
                         [ANSWERS["cough"], "no", "no", "30"])
        self.assertRegex(cough["new_words"], r"^codeine\W+mg$")
        self.assertEqual((fever["answer"], blank["answer"], long["input_cut"]), ("'=aspirin", "", "yes"))
        self.assertIn("hippocrypt-model:", cough["hippocrypt_origin"])
        self.write_lines([{"prompt": "She has a rash", "completion": "x"}, {"prompt": "", "completion": "x"}])
        cut, empty = map(json.loads, self.succeed("generate", "a.jsonl", "--run=study", "--max-tokens=1",
                                                  "--json").splitlines())
        self.assertEqual((cut["answer_cut"], empty["answer"]), (True, ""))

    def check_scores(self) -> None:
        scores = json.loads(self.succeed("eval", "generation", "--run=study", "--data=pairs.csv", "--json"))
        self.assertEqual((scores["helped"], scores["models"][1]["rougeL"]["value"]), (True, 1))
        verdict = json.loads((self.folder / "runs/study/verdict.json").read_text())["content"]
        self.assertEqual((verdict["after"], verdict["exact_matches"]), (1, 1))
        self.assertLess(max(verdict["before"], verdict["against_other_patients"]), 0.5)
        (self.folder / "drugs.txt").write_text("codeine\ncream\n")
        listed = json.loads(self.succeed("eval", "generation", "--run=study", "--terms=drugs.txt", "--json"))
        self.assertEqual([one["findings"]["right"] for one in listed["models"]], [0, 8])
        self.succeed("generate", "pairs.csv", "--run=study", "-o", "all.csv")
        self.assertRegex(self.said("eval", "generation", "--predictions=all.csv", "--data=pairs.csv", *COLUMNS),
                         "predictions 100.0 %")
        scores = json.loads(self.succeed("eval", "perplexity", "--run=study", "--text=pairs.csv", "--json"))
        self.assertLess(scores["perplexity"], 3)
        self.succeed("report", "study", "-o", "report.html")
        self.assertRegex((self.folder / "report.html").read_text(), "(?s)Before training.*She has a rash")
        for file in (self.folder / "runs/study/adapter").iterdir():
            self.assertNotIn(b"She has a", file.read_bytes())

    def check_other_commands(self) -> None:
        record = self.folder / "runs/study/adapter/adapter_record.json"
        sample = json.loads((SOURCE / "tests/terminal/adapter_record_5.json").read_text())
        newest = (SOURCE / "tests/terminal/adapter_record_9.json").read_text()
        self.assertEqual(json.loads(record.read_text())["task"], json.loads(newest)["task"])
        record.write_text(newest)
        shutil.copytree(record.parent, self.folder / "sample")
        (self.folder / "sample" / record.name).write_text(json.dumps(sample))
        self.succeed("merge", "--model=model", "--adapter=sample", "-o", "merged")
        self.assertIn(r"Name the \x22drug\x22 {{ now }}.", (self.folder / "merged/Modelfile").read_text())
        for source, flag in (("--run=study", "--prompt"), ("--run=study", "--message"), ("--model=merged", "--prompt")):
            self.assertEqual(self.succeed("generate", source, flag, "She has a rash"), ANSWERS["rash"] + "\n")
        for command in ("extract", "classify"):
            self.assertIn("hippocrypt generate", self.refusal(command, "new.csv", "--run=study"))
        self.assertIn("--raw-prompt", self.refusal("generate", "new.csv", "--run=study", "--raw-prompt"))

    def check_python(self) -> None:
        sys.path.insert(0, str(SOURCE / "python"))
        import hippocrypt  # noqa: PLC0415
        self.enterContext(mock.patch.dict("os.environ", self.environment | {"HIPPOCRYPT_PROGRAM": str(PROGRAM)}))
        run, inputs = hippocrypt.Run(self.folder / "runs/study"), [f"She has a {sign}" for sign in ANSWERS]
        with self.assertWarnsRegex(Warning, "without noise"), hippocrypt.Model(run) as model:
            for rows in (model.generate(inputs), hippocrypt.generate_table(inputs, adapter=run)):
                self.assertEqual([row["answer"] for row in rows], list(ANSWERS.values()))
                self.assertIn("hippocrypt_origin", rows[0])

    def serve(self, *flags: str) -> None:
        service = self.start("serve", "--port=0", "--token-file=token", *flags)
        assert service.stdout is not None
        self.port = int((service.stdout.readline() or self.fail(service.communicate()[1])).rpartition(":")[2])
        self.token = (self.folder / "token").read_text().strip()

    def send(self, path: str, body: object = None) -> http.client.HTTPConnection:
        link = http.client.HTTPConnection("127.0.0.1", self.port)
        self.addCleanup(link.close)
        link.request("POST" if body else "GET", path, json.dumps(body) if body else None,
                     {"Authorization": f"Bearer {self.token}"})
        return link

    def ask(self, path: str, body: object = None) -> tuple[int, Any]:
        reply = self.send(path, body).getresponse()
        text = reply.read().decode()
        return reply.status, json.loads(text) if reply.headers["Content-Type"] == "application/json" else text

    def check_joint_passes(self) -> None:
        self.serve("--run=study", "--backend=encrypted")
        chats = [{"messages": [{"role": "user", "content": f"She has a {sign}"}]} for sign in ANSWERS]
        with ThreadPoolExecutor(4) as pool:
            table = pool.submit(self.ask, "/v1/generate", {"text": "She has a rash"})
            replies = list(pool.map(self.ask, [CHAT] * 3, chats))
        self.assertEqual([one["choices"][0]["message"]["content"] for _, one in replies], list(ANSWERS.values()))
        self.assertEqual(table.result()[1]["rows"][0]["answer"], ANSWERS["rash"])

    def check_chat(self) -> None:
        self.serve("--run=study")
        self.assertEqual(self.ask("/v1/models")[1]["data"][0]["id"], "study")
        with ThreadPoolExecutor(6) as pool:
            replies = list(pool.map(self.ask, [CHAT, "/v1/generate"] * 3, [COUGH, {"text": "She has a rash"}] * 3))
        self.assertEqual({one["choices"][0]["message"]["content"] for _, one in replies[::2]}, {ANSWERS["cough"]})
        self.assertEqual({one["rows"][0]["answer"] for _, one in replies[1::2]}, {ANSWERS["rash"]})
        self.assertIn("not-private", replies[0][1]["hippocrypt_origin"])
        self.assertEqual(self.ask(CHAT, COUGH | {"max_tokens": 1})[1]["choices"][0]["finish_reason"], "length")
        for stop, expected in ((["e 30 m"], "codein"), ("mg daily", ANSWERS["cough"])):
            stream = self.ask(CHAT, COUGH | {"stream": True, "stop": stop, "stream_options": {"include_usage": True}})
            *events, usage, done = (event.removeprefix("data: ") for event in stream[1].strip().split("\n\n"))
            choices = [json.loads(event)["choices"][0] for event in events]
            self.assertEqual("".join(one["delta"].get("content", "") for one in choices), expected)
            self.assertEqual((choices[-1]["finish_reason"], json.loads(usage)["choices"], done), ("stop", [], "[DONE]"))

    def check_refusals(self) -> None:
        for status, more, words in ((400, {"n": 2}, "'n'"), (400, {"tools": [{}]}, "'tools'"),
                                    (400, {"temperature": "1"}, "'temperature'"), (400, {"Zebulon": 1}, "unknown"),
                                    (404, {"model": "Zebulon"}, "'study'"), (400, {"messages": [1]}, "'messages'")):
            code, reply = self.ask(CHAT, COUGH | more)
            self.assertEqual(code, status)
            self.assertIn(words, reply["error"]["message"])
            self.assertNotIn("Zebulon", str(reply))
        self.token = ""
        self.assertEqual([self.ask(CHAT, COUGH)[0], self.ask("/v1/models")[0]], [401, 401])

    def test_a_private_evaluation_gives_rouge(self) -> None:
        write_pairs(self.folder / "pairs.csv")
        self.succeed("init", "--model", MODEL, "--notes=pairs.csv", *COLUMNS, "--hospital=a", "--rounds=1",
                     "--epsilon=8", "--patients=100", "--backend=plain-int8", "--set=evaluation.epsilon=4",
                     "--set=run.steps_per_round=1", "--set=task.max_answer_tokens=16")
        self.assertIn("interval of the ROUGE-L", self.said("plan", "study.toml", "--verbose"))
        self.succeed("train", "study.toml", "--first-use")
        file = self.folder / "runs/study/adapter/evaluation.json"
        for key in ("version", "layout", "clip"):
            self.assertEqual(json.loads(file.read_text())[key],
                             json.loads((SOURCE / "tests/terminal/evaluation_5.json").read_text())[key])
        for version in (4, 5):
            shutil.copy(SOURCE / f"tests/terminal/evaluation_{version}.json", file)
            self.succeed("adapter", "export", "--adapter=study", f"--peft=exported-{version}")
            card = (self.folder / f"exported-{version}/README.md").read_text()
            self.assertEqual(("ROUGE-L" in card, "copied phrases" in card), (True, version == 5))
            self.assertNotIn("whole items", card)
        self.succeed("train", "study.toml", "--set=evaluation.content=false", "--set=run.name=earlier",
                     "--set=privacy.budget=20")
        earlier = json.loads((self.folder / "runs/earlier/adapter/evaluation.json").read_text())
        self.assertEqual((earlier["version"], earlier["clip"]), (4, 1))

    def test_a_decoder_without_a_chat_template_chats_with_an_instruction(self) -> None:
        self.serve(f"--model={MODEL}", "--instruction=Name the drug.")
        self.assertEqual(self.ask(CHAT, COUGH | {"max_tokens": 2})[1]["object"], "chat.completion")
        status, reply = self.ask(CHAT, {"messages": COUGH["messages"] * 99})
        self.assertEqual(status, 400)
        self.assertIn("context length", reply["error"]["message"])

    def test_a_client_that_leaves_stops_its_generation(self) -> None:
        shutil.copytree(MODEL, self.folder / "model")  # This copy never writes the token that ends a text.
        config = json.loads((MODEL / "config.json").read_text()) | {"max_position_embeddings": 100_000,
                                                                    "eos_token_id": 0}
        for name, content in (("config", config), ("generation_config", {"eos_token_id": 0}),
                              ("tokenizer_config", {"chat_template": CHATML})):
            (self.folder / f"model/{name}.json").write_text(json.dumps(content))
        self.serve("--model=model")
        for left, stream in enumerate((True, False), 1):
            link = self.send(CHAT, COUGH | {"stream": stream, "max_tokens": 90_000})
            self.wait_for_metric("hippocrypt_serve_open_requests 1")
            link.close()
            self.wait_for_metric(f'code="499"}} {left}')
            self.wait_for_metric("hippocrypt_serve_open_requests 0")

    def wait_for_metric(self, line: str) -> None:
        deadline = time.monotonic() + 120
        while line not in (page := self.ask("/metrics")[1]):
            self.assertLess(time.monotonic(), deadline, page)
            time.sleep(0.2)


if __name__ == "__main__":
    unittest.main()
