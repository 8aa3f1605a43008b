"""Runs configs/smollm2_blind.toml as five processes over TLS, and measures each of them."""

import contextlib
import dataclasses
import json
import os
import re
import subprocess
import time
from pathlib import Path

from local_parties import free_port, run
from local_runs import ROOT, Program

HOSPITALS = ("st-anna", "riverside", "northgate")


@dataclasses.dataclass
class Party:
    process: subprocess.Popen[bytes]
    log: Path
    private_bytes: int = 0  # the most so far, without mapped files
    resident_bytes: int = 0
    processor_seconds: float = 0

    def look(self) -> int:
        """Updates the figures, and returns the private memory of this moment."""
        if self.process.poll() not in (None, 0):
            raise SystemExit(self.log.read_text())
        with contextlib.suppress(OSError, KeyError):  # The process may just have ended.
            proc = Path(f"/proc/{self.process.pid}")
            sizes = dict(re.findall(r"(\w+):\s+(\d+) kB", (proc / "status").read_text()))
            private = 1024 * int(sizes["RssAnon"])
            self.private_bytes = max(self.private_bytes, private)
            self.resident_bytes = 1024 * int(sizes["VmHWM"])
            ticks = sum(map(int, (proc / "stat").read_text().split()[13:15]))
            self.processor_seconds = ticks / os.sysconf("SC_CLK_TCK")
            return private
        return 0


def make_parties(program: Program, model: str) -> None:
    """Gives the first hospital the whole model, and the others a part of it."""
    folder = program.folder
    run(ROOT / "scripts/make_federation", folder, "--server", f"localhost:{free_port()}",
        "--aggregator", f"localhost:{free_port()}")
    settings = re.sub(r"(?m)^notes = .*\n", "", (ROOT / "configs/smollm2_blind.toml").read_text())
    for party in (*HOSPITALS, "server", "aggregator"):
        own = model
        if party in HOSPITALS[1:]:
            own = str(folder / party / "part")
            program.run("model", "client-part", model, "--out", own, "--local-layers", 6)
        (folder / party / "federation.toml").write_text(re.sub(r"(?m)^path = .*", f'path = "{own}"', settings))
        site = folder / party / "site.toml"
        text = site.read_text().replace('path = "model"', f'path = "{model}"')
        site.write_text(text.replace("[hospital]\n", '[hospital]\nhint_source = "download"\n'))


def train(program: Program, stack: contextlib.ExitStack) -> dict[str, Party]:
    """Returns when the hospitals have ended. The server runs as long as `stack` is open."""
    parties: dict[str, Party] = {}
    together = 0

    def start(name: str, *words: str) -> None:
        log = program.folder / f"{name}.log"
        process = subprocess.Popen([*words, str(program.folder / name / "site.toml")], stdin=subprocess.DEVNULL,
                                   stdout=stack.enter_context(log.open("w")), stderr=subprocess.STDOUT)
        stack.enter_context(process)
        stack.callback(process.terminate)
        parties[name] = Party(process, log)

    def look() -> None:
        nonlocal together
        time.sleep(0.1)
        together = max(together, sum(party.look() for party in parties.values()))

    began = time.monotonic()
    start("server", "hippocrypt-server", "--set", "listen.address=127.0.0.1")
    while "listening on" not in parties["server"].log.read_text():
        look()
    print(f"the server is ready after {time.monotonic() - began:.0f} s")
    start("aggregator", "hippocrypt-aggregator", "--set", "listen.address=127.0.0.1")
    for name in HOSPITALS:
        start(name, str(program.path), "join")
    while any(parties[name].process.poll() is None for name in HOSPITALS):
        look()
    look()
    print(f"two rounds are over after {time.monotonic() - began:.0f} s; "
          f"the five processes had {together / 1e9:.2f} GB together, without mapped files")
    return parties


def report(program: Program, parties: dict[str, Party]) -> None:
    for name, party in parties.items():
        print(f"{name}: {party.processor_seconds:.0f} s of processor time, {party.private_bytes / 1e9:.2f} GB, "
              f"{party.resident_bytes / 1e9:.2f} GB with mapped files")
        if name not in HOSPITALS:
            continue
        plan = program.run("plan", program.folder / name / "site.toml", "--no-calibration", "--json").result()
        sent = json.loads(next((program.folder / name).glob("state/*/run.json")).read_text())
        print(f"  memory in the plan: {plan['memory']['peak_bytes'] / 1e9:.2f} GB\n"
              f"  products and hints: {(sent['bytes_up'] + sent['bytes_down']) / 1e9:.3f} GB, "
              f"in the plan {sum(plan['server']['run'].values()) / 1e9:.3f} GB")


def main(program: Program, model: str) -> Path:
    """Returns the folder of the adapter."""
    make_parties(program, model)
    with contextlib.ExitStack() as stack:
        report(program, train(program, stack))
        adapter = next((program.folder / HOSPITALS[0]).glob("state/*/adapter"))
        answer = program.run("generate", "--site", program.folder / HOSPITALS[0] / "site.toml", "--adapter", adapter,
                             "--prompt", "The patient was admitted with", "--max-tokens", 8)
        print(f"generate --site: {answer.output.strip()!r}; {answer}")
    return adapter
