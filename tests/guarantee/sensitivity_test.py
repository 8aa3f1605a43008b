"""One patient moves a step by no more than the statement says, and changes nothing else, whatever the adapter is.

Each case is one simulation of one step without noise. Its hospitals hold neighbouring data sets: five patients, the
same without the first, the middle or the last, and each of these three alone.
"""

import itertools
import json
import math
import shutil
import struct
import unittest
from array import array
from dataclasses import dataclass
from pathlib import Path

from probe_model import ADAPTER_WORD, MODEL_WORD, write_adapter, write_model
from program import SOURCE, ProgramTest

CLIP = 0.01
# With this alpha / rank, values within the public bound of 1e6 overflow in every mode.
SCALE = 2.0 ** 40
# Sums are read as floats.
ROUNDING = 1e-5
MODES = ("ffa", "lora", "fed-sb")
# These go with four adapters.
MODES_IN_TURN = ("ffa", "lora", "ffa", "fed-sb")
CLIPPING = ("flat", "per_layer", "adaptive")
NOTES = ("Chest pain for two days.", "She was seen in the clinic today with a cough.", "Started on {} last week.",
         "No fever.", "He reports a rash on both arms.")
LEFT_OUT = (0, 2, 4)
HOSPITALS = {"all-5": range(5), **{f"not-{p}": [i for i in range(5) if i != p] for p in LEFT_OUT},
             **{f"one-{p}": [p] for p in LEFT_OUT}}


@dataclass(frozen=True)
class Adapter:
    """`size` is that of B times the scale, and `word` stands in the middle patient's note and in a held-out one."""

    size: float
    cancels: bool = False
    word: str = "aspirin"
    head: float = 0.05


HONEST, HUGE, CANCELLING = Adapter(0.05), Adapter(1e5), Adapter(1e8, cancels=True)
OVERFLOWING_FOR_A_WORD, OVERFLOWING = Adapter(0.5, word=ADAPTER_WORD), Adapter(1e15)
ADAPTERS = (HONEST, HUGE, CANCELLING, OVERFLOWING_FOR_A_WORD, OVERFLOWING)


def distance(first: array, *others: array) -> float:
    """Returns the norm of the first sum less the others, in clip norms."""
    return math.hypot(*(a - sum(rest) for a, *rest in zip(first, *others, strict=True))) / CLIP


def journalled_sum(hospital: Path) -> array:
    """Returns the sum of the first step of the hospital's last round."""
    data = (hospital / "steps.journal").read_bytes()
    count = struct.unpack_from("<Q", data, 96)[0]
    return array("f", data[104:104 + 4 * count])


class NeighboursTest(ProgramTest):
    is_verbose = True

    def prepare(self, *settings: str, hidden: int = 32, ffn: int = 72) -> None:
        """Writes the model and the configuration, and has the program make the adapter that a run starts from."""
        write_model(self.folder / "model", hidden, ffn)
        hospitals = ", ".join(f'{{name = "{name}", notes = "{name}.jsonl"}}' for name in HOSPITALS)
        (self.folder / "study.toml").write_text(f"""
            run = {{name = "step", rounds = 1, steps_per_round = 1}}
            model.path = "model"
            adapter = {{rank = 2, alpha = {2 * SCALE}}}
            training = {{optimizer = "sgd", learning_rate = 0.0, max_note_tokens = 20, max_patient_tokens = 20}}
            privacy = {{ledger = "run", noise_multiplier = 0.0, clip = {CLIP}, sampling_rate = 1.0, expected_lot = 1.0}}
            encryption = {{oracle = "plain-int8", tile_tokens = 128, train_tiles = 1, eval_tiles = 1}}
            secagg.enabled = false
            federation = {{retry_cap = 0, heartbeat_s = 0.2}}
            hospital = [{hospitals}]
            """)
        self.settings = settings
        self.write_notes(HONEST.word)
        self.succeed(*self.command())
        shutil.move(self.folder / "runs/step/adapter", self.folder / "start")

    def records(self, patient: int, word: str) -> list[dict[str, object]]:
        """Returns a patient's notes. With a task, they have many times the tokens that a step takes."""
        task = next((setting[10:] for setting in self.settings if setting.startswith("task.type=")), None)
        if task is None:
            return [{"text": NOTES[patient].format(word)}]
        said = NOTES[patient].format(word)[:-1]
        texts = [" ".join(f"{said} on day {first + day}." for day in range(4 + patient)) for first in (1, 20)]
        if task == "extraction":
            facts = json.dumps({"day": ["day 2", "day 21"]})
            return [{"prompt": text + "\nFacts:", "completion": facts} for text in texts]
        return [{"text": text, "label": "ab"[patient % 2]} for text in texts]

    def write_notes(self, word: str) -> None:
        for name, patients in HOSPITALS.items():
            notes = [{"patient_id": f"p{i}", "split": "train", **note}
                     for i in patients for note in self.records(i, word)]
            notes += [{"patient_id": f"h{i}", "split": "heldout", **note}
                      for i in (3, 2) if i == 3 or i in patients for note in self.records(i, word)]
            (self.folder / f"{name}.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))

    def command(self, *settings: str) -> list[str]:
        return ["simulate", "study.toml", *(x for setting in self.settings + settings for x in ("--set", setting))]

    def simulate(self, adapter: Adapter, mode: str, *settings: str, **variables: str) -> tuple[int, str]:
        """Returns the exit code and all that was printed."""
        for folder in ("runs", "sent"):
            shutil.rmtree(self.folder / folder, ignore_errors=True)
        self.write_notes(adapter.word)
        write_adapter(self.folder / "sent", self.folder / "start", (adapter.size / SCALE, adapter.head),
                      adapter.cancels, trains_a="lora" in mode)
        process = self.start(*self.command(f"adapter.mode={mode}", *settings), "--from-adapter", "sent", **variables)
        self.printed = "".join(process.communicate())
        return process.returncode, self.printed

    def events(self, kind: str) -> list[dict]:
        lines = (self.folder / "runs/step/metrics.jsonl").read_text().splitlines()
        return [event for event in map(json.loads, lines) if event.get("event") == kind]

    def sums(self, adapter: Adapter, mode: str, *settings: str, **variables: str) -> dict[str, array]:
        """Returns each hospital's sum, once all have told the other parties the same."""
        self.assertEqual(self.simulate(adapter, mode, *settings, **variables)[0], 0, self.printed)
        for closed in self.events("round"):
            self.assertEqual(closed["contributed"], list(HOSPITALS), self.printed)
        answers = {(part["round"], part["status"], part["bytes_up"], part["bytes_down"])
                   for part in self.events("hospital")}
        self.assertEqual(len(answers), len(self.events("round")), answers)
        record = json.loads((self.folder / "runs/step/run.json").read_text())
        self.assertEqual([entry for entry in record["hospitals"] if entry.get("failure")], [])
        return {name: journalled_sum(self.folder / "runs/step/hospitals" / name) for name in HOSPITALS}

    def check_local(self, adapter: Adapter, mode: str, clipping: str, *settings: str, **variables: str) -> None:
        with self.subTest(adapter=adapter, mode=mode, clipping=clipping, settings=settings):
            sums = self.sums(adapter, mode, f"privacy.clipping={clipping}", *settings, **variables)
            for p in LEFT_OUT:
                self.assertLessEqual(distance(sums["all-5"], sums[f"not-{p}"]), 1 + ROUNDING)
                self.assertLessEqual(distance(sums["all-5"], sums[f"not-{p}"], sums[f"one-{p}"]), ROUNDING)
            if adapter.size <= 1:
                self.assertGreater(distance(sums["one-0"]), 0.9)
            if adapter.word != HONEST.word:
                self.assertEqual(sums["all-5"], sums["not-2"])
                self.check_warnings()
            if adapter == OVERFLOWING:
                self.assertIn("NaN or infinity arose", self.printed)

    def check_server(self, adapter: Adapter, mode: str, clipping: str, *settings: str, noise: float) -> None:
        """Two runs differ by the noise of the encryption, which a huge adapter amplifies without limit."""
        with self.subTest(adapter=adapter, mode=mode, clipping=clipping, settings=settings):
            sums = self.sums(adapter, mode, "encryption.oracle=encrypted", f"privacy.clipping={clipping}", *settings)
            for name, patients in HOSPITALS.items():
                self.assertLessEqual(distance(sums[name]), len(patients) + ROUNDING)
            if adapter.size > 1:
                return
            self.assertGreater(distance(sums["all-5"]), 1)
            for p in LEFT_OUT:
                self.assertLessEqual(distance(sums["all-5"], sums[f"not-{p}"], sums[f"one-{p}"]), noise)
            if adapter.word != HONEST.word:
                self.assertEqual(distance(sums["one-2"]), 0)
                self.check_warnings()

    def check_warnings(self) -> None:
        """Only the hospitals that have the word hear of it, and their held-out loss is that of the other note."""
        for name, patients in HOSPITALS.items():
            lines = "".join(line for line in self.printed.splitlines() if name in line)
            self.assertEqual("in 1 of the patients' gradients" in lines, 2 in patients, self.printed)
            self.assertEqual("in 1 of the held-out notes" in lines, 2 in patients, self.printed)
        record = json.loads((self.folder / "runs/step/run.json").read_text())
        losses = [entry["loss_after"] for entry in record["hospitals"]]
        self.assertLess(max(losses) - min(losses), 0.1)

    def in_turn(self, adapters: tuple[Adapter, ...]) -> list[tuple[Adapter, str, str]]:
        """Returns every adapter in every mode, with the clipping rules in turn, so that every pair occurs."""
        cases = itertools.product(adapters, MODES)
        return [(*case, clipping) for case, clipping in zip(cases, itertools.cycle(CLIPPING))]

    def test_every_mode_and_clipping_rule_with_int8_weights(self) -> None:
        self.prepare()
        for case in self.in_turn(ADAPTERS):
            self.check_local(*case)

    def test_float_weights(self) -> None:
        self.prepare("encryption.oracle=plain-fp32")
        # The backend changes only the frozen products, so each adapter is enough in one mode.
        for case in zip(ADAPTERS, ("ffa", "ffa", "lora", "fed-sb", "lora"), itertools.cycle(CLIPPING)):
            self.check_local(*case)

    def test_other_kernels_and_activations_on_disk(self) -> None:
        self.prepare()
        for adapter in (CANCELLING, OVERFLOWING_FOR_A_WORD):
            self.check_local(adapter, "lora", "flat", "training.activation_mib=0")
            self.check_local(adapter, "lora", "flat", "simulation.workers=1")
            self.check_local(adapter, "lora", "flat", HIPPOCRYPT_KERNEL="portable")

    def test_a_packed_model(self) -> None:
        self.prepare('adapter.targets=["q", "k", "v", "o"]', hidden=512, ffn=5120)
        self.assertEqual(len(list(self.folder.glob("home/.cache/hippocrypt/packed/*.packed"))), 1)
        modes = ("ffa", "ffa", "lora", "fed-sb", "lora")
        for case in zip(ADAPTERS, modes, itertools.cycle(CLIPPING)):
            self.check_local(*case)

    def test_a_blind_server(self) -> None:
        self.prepare()
        for case in self.in_turn((HONEST, OVERFLOWING_FOR_A_WORD)):
            self.check_server(*case, noise=0.05)
        for adapter in (HUGE, CANCELLING, OVERFLOWING):
            self.check_server(adapter, "lora", "flat", noise=0.05)
        for settings in (("training.activation_mib=0",), ("encryption.oracle=auto", "encryption.server_blocks=1")):
            self.check_server(OVERFLOWING_FOR_A_WORD, "ffa", "flat", *settings, noise=0.05)
        for adapter in (HONEST, OVERFLOWING_FOR_A_WORD, OVERFLOWING):
            self.check_server(adapter, "ffa", "flat", "encryption.scale=checked", noise=0.5)

    def test_stored_hidden_states(self) -> None:
        self.prepare("adapter.blocks=last:1", "training.hidden_states=keep", "privacy.patients=5",
                     "training.reuse_hidden_states=true")
        overflowing_states = Adapter(0.05, word=MODEL_WORD)
        for adapter, mode in zip((HONEST, CANCELLING, OVERFLOWING, overflowing_states), MODES_IN_TURN, strict=True):
            self.check_local(adapter, mode, "flat")
            self.assertEqual(len(list(self.folder.glob("runs/hidden_states/*.states"))), len(HOSPITALS))
        self.check_server(overflowing_states, "ffa", "flat", noise=0.05)

    def check_windows(self, *task: str) -> None:
        self.prepare(*task, "task.window=20", "training.max_note_tokens=48", "training.max_patient_tokens=96",
                     "encryption.train_tiles=4")
        for case in zip((HONEST, HUGE, CANCELLING, HONEST), MODES_IN_TURN, itertools.cycle(CLIPPING)):
            self.check_local(*case)
        self.check_local(HONEST, "lora", "flat", "training.activation_mib=0")
        self.check_server(HONEST, "lora", "flat", noise=0.05)
        # The adapter does not move, so only the windows can make a later step differ.
        first, again, second = (self.sums(HONEST, "lora", f"run.rounds={rounds}")["all-5"] for rounds in (1, 1, 2))
        self.assertEqual(first, again)
        self.assertGreater(distance(first, second), 0.05)

    def test_windows_of_texts(self) -> None:
        self.check_windows("task.type=text")

    def test_windows_with_facts(self) -> None:
        self.check_windows("task.type=extraction", 'task.kinds=["day"]')

    def test_windows_with_labels(self) -> None:
        self.check_windows("task.type=classification", 'task.labels=["a", "b"]')

    def prepare_encoder(self, *settings: str) -> None:
        self.prepare(*settings, f"model.path={SOURCE / 'data/encoder'}", "head.layer=2", "head.rounds=1",
                     "head.learning_rate=1e-30", "task.window=20", "training.max_note_tokens=24", "privacy.patients=5",
                     "training.max_patient_tokens=48", "encryption.train_tiles=2")

    def test_a_head_on_stored_features(self) -> None:
        self.prepare_encoder("task.type=classification", 'task.labels=["a", "b"]')
        for head, clipping in zip((0.05, 1e3, 1e6), CLIPPING, strict=True):
            self.check_local(Adapter(2, head=head), "ffa", clipping)

    def test_lora_under_a_head(self) -> None:
        self.prepare_encoder("task.type=extraction", 'task.kinds=["day"]', 'task.assertions=["absent"]', "run.rounds=2")
        # An adaptive norm would differ between the hospitals by the second round.
        adapters = (HONEST, Adapter(0.05, head=1e6), CANCELLING, HUGE)
        for case in zip(adapters, MODES_IN_TURN, itertools.cycle(CLIPPING[:2])):
            self.check_local(*case)
        self.check_server(Adapter(0.01, head=1e6), "ffa", "flat", noise=0.3)

    def test_above_the_cap_a_patient_is_replaced_and_the_statement_says_so(self) -> None:
        self.prepare("privacy.patients=3")
        for adapter in (HONEST, CANCELLING, OVERFLOWING_FOR_A_WORD):
            sums = self.sums(adapter, "lora")
            largest = max(distance(sums["all-5"], sums[f"not-{p}"]) for p in LEFT_OUT)
            self.assertGreater(largest, 1.1)
            self.assertLessEqual(largest, 2 + ROUNDING)
        self.assertEqual(self.simulate(HONEST, "lora", "privacy.noise_multiplier=1")[0], 0, self.printed)
        statement = json.loads(self.succeed("budget", "step", "--statement", "--json"))
        self.assertEqual([hospital["relation"] for hospital in statement["hospitals"]],
                         ["replace_one" if len(patients) > 3 else "add_remove" for patients in HOSPITALS.values()])

    def test_an_adapter_above_the_bound_is_refused_before_any_batch_is_drawn(self) -> None:
        self.prepare()
        code, printed = self.simulate(Adapter(2e6 * SCALE), "ffa")
        self.assertNotEqual(code, 0)
        self.assertIn("has a value above 1e+06", printed)
        self.assertEqual({(part["status"], part["steps"]) for part in self.events("hospital")}, {("failed", 0)})

    def test_a_hospital_that_trains_alone_hears_that_it_diverges(self) -> None:
        self.prepare()
        train = ("train", "study.toml", "--hospital", "all-5", "--set", "run.rounds=3")
        process = self.start(*train, "--set", "training.learning_rate=1e5")
        printed = "".join(process.communicate())
        self.assertEqual(process.returncode, 0, printed)
        self.assertIn("warning: NaN or infinity arose in 5 of the patients' gradients", printed)
        self.assertIn("training diverged", self.refusal(*train, "--set", "training.learning_rate=1e14"))


if __name__ == "__main__":
    unittest.main()
