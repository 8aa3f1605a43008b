#!/usr/bin/env python3
"""Runs the programs in the networks, machines and sizes that operators have.

usage: environments_test.py FOLDER_OF_THE_PROGRAMS [UNITTEST OPTIONS...]
"""

import base64
import contextlib
import http.server
import json
import os
import pathlib
import select
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from collections.abc import Sequence

ROOT = pathlib.Path(__file__).resolve().parents[2]
PATIENCE_S = 120


class Proxy(http.server.BaseHTTPRequestHandler):
    """Wants a login, refuses with a page, and leads every tunnel to this machine."""

    def do_CONNECT(self) -> None:
        if self.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(b"anna:open sesame").decode():
            self.send_error(407)
            return
        port = int(self.path.rpartition(":")[2])
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as far:
            self.send_response(200)
            self.end_headers()
            other = {far: self.connection, self.connection: far}
            while True:
                ready = select.select(list(other), [], [])[0][0]
                if not (data := ready.recv(65536)):
                    return
                other[ready].sendall(data)


class ProgramTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {name: value for name, value in os.environ.items() if "proxy" not in name.lower()}
        self.environment["HIPPOCRYPT_HOME"] = str(self.folder / "home")

    def run_to_end(self, *words: str | pathlib.Path, code: int = 0) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(words, cwd=self.folder, env=self.environment, capture_output=True, text=True,
                              timeout=PATIENCE_S, check=False)
        self.assertEqual(done.returncode, code, done.stderr[-2000:])
        return done

    def small_run(self, hospitals: str) -> pathlib.Path:
        config = self.folder / "small.toml"
        config.write_text(
            f'[run]\nname = "small"\nrounds = 1\nsteps_per_round = 1\n[model]\npath = "{ROOT}/data/model"\n'
            '[adapter]\nrank = 1\ntargets = ["o"]\n[training]\nmax_note_tokens = 16\nmax_patient_tokens = 16\n'
            '[privacy]\nnoise_multiplier = 3.0\nsampling_rate = 0.5\nexpected_lot = 1\ndelta = 1e-3\nledger = "run"\n'
            '[encryption]\noracle = "plain-int8"\ntile_tokens = 64\ntrain_tiles = 1\neval_tiles = 1\n' + hospitals)
        return config

    @staticmethod
    def group(name: str, count: int) -> str:
        notes = json.dumps([f"{ROOT}/data/hospitals/{each}.jsonl" for each in ("st-anna", "riverside", "northgate")])
        return f'[[group]]\nname = "{name}"\ncount = {count}\npatients = 2\nnotes = {notes}\n'


class NetworkTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        with socket.socket() as one, socket.socket() as two:
            one.bind(("127.0.0.1", 0))
            two.bind(("127.0.0.1", 0))
            self.make = [f"{ROOT}/scripts/make_federation", ".", "--aggregator", f"localhost:{one.getsockname()[1]}",
                         "--server", f"localhost:{two.getsockname()[1]}"]
        self.run_to_end(*self.make)

    def start(self, party: str, *settings: str) -> subprocess.Popen[bytes]:
        program = ["hippocrypt-aggregator"] if party == "aggregator" else ["hippocrypt", "join"]
        flags = [word for setting in settings for word in ("--set", setting)]
        with (self.folder / f"{party}.log").open("wb") as log:
            process = subprocess.Popen([*program, f"{party}/site.toml", *flags], cwd=self.folder, env=self.environment,
                                       stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def expect(self, party: str, text: str) -> None:
        log, end = self.folder / f"{party}.log", time.monotonic() + 30
        while text not in log.read_text() and time.monotonic() < end:
            time.sleep(0.05)
        self.assertIn(text, log.read_text())

    def test_a_federation_that_was_left_half_made_is_completed(self) -> None:
        (self.folder / "authority/complete").unlink()
        (self.folder / "aggregator/certificates/northgate.crt").unlink()
        self.run_to_end(*self.make)
        self.start("aggregator")
        self.start("northgate")
        self.expect("northgate", "connected to the aggregator")

    def test_a_proxys_page_is_named_and_a_login_gets_through(self) -> None:
        proxy = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy))
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)
        self.start("aggregator")
        self.start("riverside", f'aggregator.proxy="http://127.0.0.1:{proxy.server_port}"')
        self.expect("riverside", "407 Proxy Authentication Required; it wants a login")
        password = self.folder / "password"
        password.write_bytes(b"open sesame\r\n")
        password.chmod(0o600)
        self.start("st-anna", f'aggregator.proxy="http://anna@127.0.0.1:{proxy.server_port}"',
                   f'aggregator.proxy_password="{password}"')
        self.expect("st-anna", "connected to the aggregator")

    def test_hospitals_come_by_ipv6_and_ipv4(self) -> None:
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("this machine has no IPv6")
        self.start("aggregator", 'listen.address="::"')  # Its certificate names only localhost.
        for party, host in (("st-anna", "::1"), ("riverside", "127.0.0.1")):
            self.start(party, f'aggregator.host="{host}"', 'aggregator.server_name="localhost"')
            self.expect(party, "connected to the aggregator")

    def test_the_revocation_list_names_its_authoritys_key_for_other_software(self) -> None:
        shown = self.run_to_end("openssl", "crl", "-in", "authority/revoked.crl", "-noout", "-text")
        self.assertIn("Authority Key Identifier", shown.stdout)

    def test_sigterm_ends_a_hospital_that_waits_for_its_server(self) -> None:
        self.start("aggregator")
        hospital = self.start("st-anna")
        self.expect("st-anna", "cannot be reached yet")
        time.sleep(2)  # by now it has asked for the setup
        hospital.terminate()
        self.assertEqual(hospital.wait(20), 130)


class MachineTest(ProgramTest):
    def in_group(self, membership: str, files: dict[str, str]) -> list[str]:
        """The words before a program that sees these files of a control group, in mounts of its own."""
        top = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        for name, text in (files | {"membership": membership}).items():
            (top / name).parent.mkdir(parents=True, exist_ok=True)
            (top / name).write_text(text + "\n")
        script = 'mount --bind "$0" /sys/fs/cgroup && mount --bind "$0/membership" /proc/$$/cgroup && exec "$@"'
        words = ["unshare", "--mount", "sh", "-c", script, str(top)]
        if subprocess.run([*words, "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("this user may not make mounts of its own")
        return words

    def processors(self, before: Sequence[str]) -> int:
        done = self.run_to_end(*before, "hippocrypt", "plan", self.small_run(self.group("town", 3)), "--json")
        return int(json.loads(done.stdout)["time"]["processors"])

    def test_threads_follow_cpusets_and_quotas(self) -> None:
        if self.processors([]) == 1:
            self.skipTest("this machine has one processor anyway")
        self.assertEqual(self.processors(["taskset", "-c", str(min(os.sched_getaffinity(0)))]), 1)
        self.assertEqual(self.processors(self.in_group("0::/pod", {"pod/cpu.max": "100000 100000"})), 1)
        first_version = {"cpu/cpu.cfs_quota_us": "50000", "cpu/cpu.cfs_period_us": "100000"}
        self.assertEqual(self.processors(self.in_group("1:cpu:/", first_version)), 1)

    def test_a_model_beyond_the_memory_is_refused_but_the_page_cache_is_room(self) -> None:
        if len(pathlib.Path("/proc/swaps").read_text().splitlines()) > 1:
            self.skipTest("swap counts as room")
        generate = ["hippocrypt", "generate", "--model", f"{ROOT}/data/model", "--backend", "plain-fp32", "--prompt=A"]
        full = {"memory.max": "1001000000", "memory.current": "1000000000"}
        self.assertRegex(self.run_to_end(*self.in_group("0::/", full), *generate, code=1).stderr, r"\d MB.*\d MB")
        self.run_to_end(*self.in_group("0::/", full | {"memory.stat": "inactive_file 900000000"}), *generate)


class SizeTest(ProgramTest):
    def test_a_simulation_of_three_waits_for_one_that_is_offline(self) -> None:
        config = self.small_run(self.group("town", 2) + self.group("island", 1) + 'failures = ["offline@2-2"]\n')
        done = self.run_to_end("hippocrypt", "simulate", config, "--set", "run.rounds=3", "--json")
        self.assertEqual([hospital["steps"] for hospital in json.loads(done.stdout)["hospitals"]], [3, 3, 3])

    def test_more_than_255_hospitals_are_planned_and_summed_in_groups(self) -> None:
        config = self.small_run(self.group("town", 256))
        plan = json.loads(self.run_to_end("hippocrypt", "plan", config, "--json").stdout)
        self.assertEqual(len(plan["hospitals"]), 256)
        done = self.run_to_end("hippocrypt", "simulate", config, "--verbose")
        self.assertIn("in each of 3 groups", done.stdout + done.stderr)
        self.assertIn("256 contributed", done.stdout + done.stderr)


if __name__ == "__main__":
    os.environ["PATH"] = f"{pathlib.Path(sys.argv.pop(1)).resolve()}:{os.environ['PATH']}"
    unittest.main()
