"""One hospital pairs with a blind server in another process, and trains and answers through it."""

import base64
import csv
import json
import re
import signal
import subprocess
import tomllib
import unittest
import urllib.request

from paired_server import PairedServerTest, free_port, wait_until
from pairs import ANSWERS, write_chat_model, write_many_pairs, write_pairs
from program import MODEL
from served import TOKEN_FLAG, token_opener

PAIRS = ("--text=complaint", "--answer=advice", "--set=task.max_answer_tokens=16", "--set=training.max_note_tokens=64",
         "--set=training.notes_per_patient=1", "--set=adapter.frozen_factor=[]", "--set=encryption.eval_tiles=1",
         "--set=encryption.tile_tokens=512")
#: Every step crosses the server, forward and backward.
BRIEF = ("--model", str(MODEL), "--notes=pairs.csv", *PAIRS, "--rounds=4", "--set=run.steps_per_round=1",
         "--set=privacy.sampling_rate=1", "--patients=3")
#: These bytes precede the seed of a key in PKCS #8 (RFC 8410).
ED25519_KEY_PREFIX = "302e020100300506032b657004220420"


class PairingTest(PairedServerTest):
    def setUp(self) -> None:
        super().setUp()
        write_pairs(self.folder / "pairs.csv")
        self.server = self.start_server()

    def init(self, file: str, name: str = "own", home: str = "accounts") -> subprocess.Popen[str]:
        return self.start("init", *BRIEF, "--internal", f"--server={file}", f"--output={name}.toml",
                          HIPPOCRYPT_HOME=str(self.folder / home))

    def expect_pairing(self, file: str, name: str = "own", home: str = "accounts") -> str:
        process = self.init(file, name, home)
        _, messages = process.communicate()
        self.assertEqual(process.returncode, 0, messages)
        return messages

    def expect_refusal(self, file: str, cause: str, home: str = "other") -> None:
        process = self.init(file, "refused", home)
        _, messages = process.communicate()
        self.assertGreater(process.returncode, 0)
        self.assertIn(cause, messages)
        self.assertFalse((self.folder / "refused.toml").exists())

    def test_a_file_admits_one_machine_which_keeps_its_key(self) -> None:
        replaced = (self.folder / self.admit()).rename(self.folder / "old.pairing")
        file = self.admit()
        self.assertEqual((self.operator / file).stat().st_mode & 0o077, 0)
        self.expect_refusal(replaced.name, "has been used or replaced")
        fingerprint = re.findall(r"fingerprint is (.*)", self.expect_pairing(file))[0]
        self.assertIn(fingerprint, self.operate("admit", "river").stdout)
        self.expect_refusal(file, "has been used or replaced")
        self.assertIn("paired already", self.operate("admit", "anna").stderr)
        self.assertRegex(self.operate("hospitals").stdout, r"^anna: paired; .*\nriver: its unused pairing file ")

        (key,) = self.folder.glob("accounts/servers/*/*/anna.key")
        secret = key.read_text().splitlines()[1].encode()
        self.assertFalse([path for path in self.operator.rglob("*") if path.is_file() and secret in path.read_bytes()])
        self.server.kill()
        self.assertIn("already paired", self.expect_pairing(file, "second"))

    def test_a_mistyped_command_is_named(self) -> None:
        self.assertIn("unknown command 'amdit'", self.operate("amdit", "anna").stderr)

    def test_the_one_time_key_computes_nothing(self) -> None:
        pairing = json.loads((self.folder / self.admit()).read_text())
        key = base64.b64encode(bytes.fromhex(ED25519_KEY_PREFIX + pairing["one_time_key"])).decode()
        pairing["key"] = f"-----BEGIN PRIVATE KEY-----\n{key}\n-----END PRIVATE KEY-----\n"
        for name in ("authority", "certificate", "key"):
            (self.folder / name).touch(mode=0o600)
            (self.folder / name).write_text(pairing[name])
        (self.folder / "site.toml").write_text(
            'site = {role = "hospital", name = "pairing.anna"}\nhospital.folder = "state"\n'
            'tls = {authority = "authority", certificate = "certificate", key = "key"}\n'
            f'server = [{{host = "localhost", port = {self.relay.port}}}]\n')
        self.expect_pairing("site.toml")
        messages = self.start("train", "own.toml").stderr or ()
        self.assertTrue(any("only allows to ask for a certificate" in line for line in messages))

    def test_a_file_survives_mail_and_damage_is_named(self) -> None:
        text = (self.folder / self.admit()).read_text()
        (self.folder / "cut.pairing").write_text(text[:len(text) // 2])
        self.expect_refusal("cut.pairing", "is damaged, or is not a pairing file")
        self.expect_refusal("localhost:8441", "--server takes the pairing file")
        (self.folder / "anna (1).txt").write_bytes(text.replace("\n", "\r\n").encode("utf-16"))
        self.expect_pairing("anna (1).txt")

    def test_a_file_stays_valid_while_its_server_is_away(self) -> None:
        file = self.admit()
        self.server.kill()
        self.server.wait()
        self.expect_refusal(file, "pairing with the blind server", home="accounts")
        self.start_server()
        self.expect_pairing(file)

    def test_a_revoked_hospital_stops_and_resumes_once_it_is_admitted_again(self) -> None:
        self.expect_pairing(self.admit())
        training = self.start("train", "own.toml")
        self.relay.allowed_bytes = 30e6
        wait_until(lambda: self.relay.passed_bytes >= self.relay.allowed_bytes, "the traffic")
        self.assertEqual(self.operate("revoke", "anna").returncode, 0)
        wait_until(lambda: "reloaded" in (self.operator / "log").read_text(), "the revocation")
        self.relay.allowed_bytes = float("inf")
        self.assertIn("has revoked this hospital", training.communicate()[1])
        self.assertEqual(self.record("own")["status"], "interrupted")
        self.succeed("train", "--resume=own", f"--server={self.admit()}")
        self.assertEqual(self.record("own")["hospitals"][0]["steps"], 4)


class TrainingTest(PairedServerTest):
    def setUp(self) -> None:
        super().setUp()
        write_pairs(self.folder / "pairs.csv")

    def test_a_client_part_learns_and_answers_through_the_server(self) -> None:
        write_chat_model(MODEL, self.operator / "model")
        self.succeed("model", "client-part", self.operator / "model", "part", "--local-layers=1")
        self.start_server(model=self.operator / "model")
        flags = ("--model=part", "--notes=pairs.csv", *PAIRS, "--internal", "--rounds=1", "--output=own.toml",
                 *(f"--set={one}" for one in ("adapter.blocks=last:1", "training.hidden_states=keep",
                                              "encryption.local_layers=1", "privacy.sampling_rate=1",
                                              "run.steps_per_round=150", "training.learning_rate=0.01")))
        self.assertIn("only a remote blind server", self.refusal("init", *flags))
        drafted = self.succeed("init", *flags, f"--server={self.admit()}")
        traffic = re.findall(r"A hospital exchanges .*? padding", " ".join(drafted.split()))
        self.assertIn(traffic[0], " ".join(self.succeed("plan", "own.toml").split()))
        self.succeed("train", "own.toml")
        plan, record = json.loads(self.succeed("plan", "own.toml", "--json")), self.record("own")
        self.assertAlmostEqual(record["bytes_up"] / plan["server"]["run"]["up"], 1, delta=0.05)

        (self.folder / "three.csv").write_text("complaint\n" + "".join(f"She has a {sign}\n" for sign in ANSWERS))
        self.assertIn("100.0", self.succeed("eval", "generation", "--run=own"))
        (self.folder / "pairs.csv").unlink()
        self.succeed("generate", "three.csv", "--run=own", "--output=answers.csv")
        rows = csv.DictReader((self.folder / "answers.csv").read_text().splitlines())
        self.assertEqual([row["answer"].lstrip("'") for row in rows], list(ANSWERS.values()))
        self.assertEqual(self.served_answer("She has a cough"), ANSWERS["cough"])

    def served_answer(self, text: str) -> str:
        port = free_port()
        service = self.start("serve", TOKEN_FLAG, "--run=own", f"--port={port}")
        self.assertTrue(any(str(port) in line for line in service.stdout or ()))
        request = urllib.request.Request(f"http://127.0.0.1:{port}/v1/generate", json.dumps({"text": text}).encode(),
                                         {"Content-Type": "application/json"})
        with token_opener(self.folder).open(request) as reply:
            return str(json.load(reply)["rows"][0]["answer"])

    def test_two_hospitals_train_at_once_through_two_kills_and_a_cut(self) -> None:
        server = self.start_server()
        self.succeed("init", *BRIEF, "--internal", f"--server={self.admit()}", "--output=own.toml")
        self.succeed("init", *BRIEF, "--epsilon=8", "--hospital=river", "--set=adapter.blocks=last:1",
                     f"--server={self.admit('river')}", "--output=private.toml")
        forecast = json.loads(self.succeed("plan", "own.toml", "--json"))["server"]["run"]
        self.relay.allowed_bytes = stretch = (forecast["up"] + forecast["down"]) / 4
        runs = [self.start("train", f"{name}.toml") for name in ("own", "private")]
        for is_killed in (True, False, True):
            wait_until(lambda: self.relay.passed_bytes >= self.relay.allowed_bytes, "the traffic")
            if is_killed:
                server.kill()
                server.wait()
                server = self.start_server()
            self.relay.cut()
            self.relay.allowed_bytes += stretch
        self.relay.allowed_bytes = float("inf")
        for run in runs:
            messages = run.communicate()[1]
            self.assertEqual(run.returncode, 0, messages)
        self.succeed("train", "own.toml", "--backend=plain-int8", "--set=run.name=local")
        own, private, local = (self.record(name)["hospitals"][0] for name in ("own", "private", "local"))
        self.assertEqual((own["steps"], private["steps"]), (4, 4))
        self.assertLessEqual(private["epsilon"], 8)
        self.assertLess(abs(own["loss_after"] - local["loss_after"]), (own["loss_before"] - own["loss_after"]) / 4)

    def test_ctrl_c_ends_the_wait_for_a_server_and_the_run_resumes(self) -> None:
        server = self.start_server()
        self.succeed("init", *BRIEF, "--internal", f"--server={self.admit()}", "--output=own.toml")
        self.relay.allowed_bytes = 30e6
        training = self.start("train", "own.toml")
        wait_until(lambda: self.relay.passed_bytes >= self.relay.allowed_bytes, "the traffic")
        server.kill()
        self.relay.allowed_bytes = float("inf")
        self.assertTrue(any("no longer reachable" in line for line in training.stderr or ()))
        training.send_signal(signal.SIGINT)
        command = training.communicate()[1].split("continue with: hippocrypt ")[1].split()
        self.start_server()
        self.succeed(*command)
        self.assertEqual(self.record("own")["status"], "finished")

    def test_a_file_without_a_server_gets_one_from_the_flag(self) -> None:
        self.start_server()
        self.succeed("init", *BRIEF, "--internal", "--output=own.toml")
        self.succeed("train", "own.toml", f"--server={self.admit()}", "--set=run.rounds=1")
        self.assertGreater(self.relay.passed_bytes, self.record("own")["bytes_up"])
        self.assertEqual(self.record("own")["oracle"], "encrypted")

    def test_a_refusal_names_the_limit(self) -> None:
        server = self.start_server()
        self.succeed("init", *BRIEF, "--internal", f"--server={self.admit()}", "--output=own.toml")
        for limit in ("hospital_disk=1MB", "hospital_memory=300kB", "hospital_memory=10kB"):
            server.kill()
            server.wait()
            server = self.start_server(f"limits.{limit}")
            self.assertIn("limits." + limit.split("=")[0], self.refusal("train", "own.toml"))

    def test_a_session_counts_against_its_hospital_until_its_process_is_killed(self) -> None:
        self.start_server("limits.hospital_sessions=1")
        self.succeed("init", *BRIEF, "--internal", f"--server={self.admit()}", "--output=own.toml")
        self.succeed("train", "own.toml")
        service = self.start("serve", TOKEN_FLAG, "--run=own", "--site=own.toml", f"--port={free_port()}")
        self.assertTrue(service.stdout and service.stdout.readline())
        training = self.start("train", "own.toml")
        self.assertTrue(any("limits.hospital_sessions" in line for line in training.stderr or ()))
        for process in (training, service):
            process.kill()
            process.wait()
        wait_until(lambda: "lost its connection" in (self.operator / "log").read_text(), "the server's notice")
        self.succeed("train", "own.toml")

    def test_an_internal_run_fits_its_steps_to_the_notes_and_a_private_one_says_how(self) -> None:
        write_many_pairs(self.folder / "many.csv", 150)
        self.start_server()
        flags = ("--model", MODEL, "--notes=many.csv", "--text=complaint", "--answer=advice", "--patients=160",
                 "--set=adapter.frozen_factor=[]", "--set=task.max_answer_tokens=16", f"--server={self.admit()}")

        def step_bytes(*more: str) -> int:
            return int(json.loads(self.succeed("plan", *more, "--json"))["server"]["step"]["up"])

        self.succeed("init", *flags, "--internal", "--output=own.toml")
        messages = self.start("init", *flags, "--epsilon=8", "--hospital=a").communicate()[1]
        self.assertLess(5 * step_bytes("own.toml"), step_bytes("study.toml"))
        advice = re.findall(r"(training\.max_\w+) = (\d+)", " ".join(messages.split()))
        self.assertLess(5 * step_bytes("study.toml", *(f"--set={key}={value}" for key, value in advice)),
                        step_bytes("study.toml"))

    def test_only_a_run_without_a_guarantee_takes_its_bound_from_the_notes(self) -> None:
        write_many_pairs(self.folder / "many.csv", 150)
        flags = ("--model", MODEL, "--notes=many.csv", "--text=complaint", "--answer=advice", "--backend=encrypted",
                 "--set=adapter.frozen_factor=[]", "--set=adapter.blocks=last:1", "--set=training.hidden_states=keep",
                 "--set=encryption.local_layers=1")
        self.succeed("init", *flags, "--internal", "--output=own.toml")
        own = tomllib.loads((self.folder / "own.toml").read_text())
        self.assertEqual(own["privacy"]["patients"], 160)
        self.assertLess(own["training"]["max_hospital_tokens"], 150 * 64)
        messages = self.start("init", *flags, "--epsilon=8", "--patients=200", "--hospital=a").communicate()[1]
        self.assertNotIn("max_hospital_tokens", (self.folder / "study.toml").read_text())
        for text in (messages, self.succeed("plan", "study.toml", "--no-calibration")):
            self.assertRegex(" ".join(text.split()), r"training.max_hospital_tokens = \d+, would cut .*-fold")


if __name__ == "__main__":
    unittest.main()
