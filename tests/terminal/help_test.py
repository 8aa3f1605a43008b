"""The help of every command, and the suggestions for mistakes."""

import json
import re
import subprocess
import unittest
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

from program import MODEL, PROGRAM, SOURCE, ProgramTest

GROUPS = ["Simulate a federation", "Run a real one", "Inspect the privacy budget", "More training", "Inference", "Runs",
          "Privacy", "Deployment", "Data", "Models", "Help", "Research"]
OTHER_PROGRAMS = [PROGRAM.parent / "server/hippocrypt-server", PROGRAM.parent / "hippocrypt-aggregator"]
NOTES = SOURCE / "data/hospitals/st-anna.jsonl"
# Words that readers would not search for, each with the one to write.
REPLACED = {
    r"who multiplies|oracles?": "compute backend", r"at home": "locally", r"lots?": "batch",
    r"(an?|each|per|one) pass|passes of": "micro-batch", r"blocks?": "layer", r"(fast|slow) lines?": "network link",
    r"round trips?": "latency", r"the promise": "the privacy guarantee",
    r"trainings|a training(?=[,.;:]|$)": "training run",
    r"follows? from": "is derived from", r"go(es)? on": "resumes", r"s[ia]ts? out": "skips the round",
    r"facts (out )?of notes": "information extraction", r"nobody's|invented notes": "synthetic notes",
}


@cache
def output_of(*command: str | Path) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def commands() -> list[str]:
    """Returns every command and subcommand, as the completion lists them."""
    return re.findall(r'^  \["hippocrypt ([^"]*)"\]', output_of(PROGRAM, "completion", "bash"), re.M)


def helps(flag: str = "--help-all") -> dict[str, str]:
    return ({"hippocrypt": output_of(PROGRAM, flag)}
            | {command: output_of(PROGRAM, *command.split(), flag) for command in commands()}
            | {program.name: output_of(program, flag) for program in OTHER_PROGRAMS})


def flag_lists(text: str) -> list[list[str]]:
    """Returns the names of each flag in a help."""
    return [names.split(", ") for names in re.findall(r"^  (-[\w-]+(?:, -[\w-]+)*)", text, re.M)]


def replaced_words(text: str) -> list[str]:
    """Returns the replaced words in prose; flags, keys, code and link targets keep their released names."""
    prose = " ".join(re.sub(r"`[^`]*`|\]\([^)]*\)|--[\w-]+|\w+(\.\w+)+", "_", text).split())
    return [f"{found[0]!r}: write {better!r}" for words, better in REPLACED.items()
            for found in re.finditer(rf"\b({words})\b", prose, re.I)]


def settings_in(schema: dict[str, Any], prefix: str = "") -> Iterator[tuple[str, dict[str, Any]]]:
    for key, rule in schema.get("items", schema).get("properties", {}).items():
        yield prefix + key, rule
        yield from settings_in(rule, f"{prefix}{key}.")


class HelpTest(ProgramTest):
    def test_every_command_is_in_one_group(self) -> None:
        listing = helps()["hippocrypt"].split("Options:")[0]
        self.assertEqual(re.findall(r"^([\w ]+):$", listing, re.M), GROUPS)
        listed = re.findall(r"^  ([a-z-]+)  +\S", listing, re.M)
        self.assertCountEqual(listed, [command for command in commands() if " " not in command])
        self.assertGreater(len(listed), 32)

    def test_every_help_is_readable(self) -> None:
        topic = ("reading", output_of(PROGRAM, "help", "reading"))
        for command, text in [*helps().items(), *helps("--help").items(), topic]:
            with self.subTest(command):
                self.assertEqual([line for line in text.splitlines() if len(line) > 100], [])
                self.assertNotRegex(text, r"\b(TEXT|U?INT|FLOAT|POSITIVE|REQUIRED)\b|Excludes:|Needs:")
                self.assertEqual(replaced_words(text), [])

    def test_values_defaults_and_choices_are_named(self) -> None:
        for command, words in (("report", "Usage: hippocrypt report [OPTIONS] RUN\n"), ("simulate", "--resume RUN"),
                               ("simulate", "--set KEY=VALUE..."), ("synth", "--out FILE"), ("merge", "--out PATH"),
                               ("synth", "Number of patients (default: 100)"), ("synth", "to write (required)"),
                               ("ledger export", "--format {csv,json}"), ("generate", "One of --prompt, "),
                               ("init", "--federation FILE"), ("provision init", "--federation NAME"),
                               ("eval perplexity", "--text FILE"), ("model convert", "[OPTIONS] MODEL DIR\n")):
            self.assertIn(words, helps()[command])

    def test_help_is_also_a_command(self) -> None:
        self.assertEqual(self.succeed("help"), helps()["hippocrypt"])
        for command in ("simulate", "eval", "eval choice", "help", "init"):
            self.assertEqual(self.succeed("help", *command.split()), helps("--help")[command])

    def test_commands_leave_most_reading_flags_to_one_topic(self) -> None:
        def reading_flags(text: str) -> list[str]:
            return [names[0].replace("--notes-", "--") for names in flag_lists(text.partition("Reading notes:")[2])]

        topic = reading_flags(self.succeed("help", "reading"))
        self.assertIn("--similar-ids", topic)
        of_training = ["--text", "--answer", "--patient", "--label", "--label-file"]
        for command, whole in helps().items():
            short = helps("--help")[command]
            if reading_flags(whole):
                self.assertCountEqual(reading_flags(whole), topic, command)
                expected = of_training if command in {"init", "study accept", "rehearse"} else ["--text", "--patient"]
                self.assertEqual(reading_flags(short), expected, command)
                self.assertIn("hippocrypt help reading", short)
            else:
                self.assertEqual(short, whole)

    def test_init_shows_the_flags_of_the_main_jobs(self) -> None:
        self.assertCountEqual([names[-1] for names in flag_lists(helps("--help")["init"])],
                              ["--out", "--notes", "--hospital", "--model", "--epsilon", "--patients", "--practice",
                               "--task", "--instruction", "--examples", "--text", "--patient", "--help", "--help-all",
                               "--internal", "--terms", "--codes", "--effort", "--start", "--backend", "--answer",
                               "--label", "--label-file", "--activated", "--hospitals", "--partition-by",
                               "--dirichlet", "--epochs", "--batch-size", "--learning-rate"])

    def test_the_flags_of_the_main_jobs_come_first(self) -> None:
        for command, first in (("classify", ["--run", "--model", "--accuracy", "-o"]),
                               ("generate", ["--run", "--prompt", "--model", "-o"]),
                               ("init", ["--notes", "--hospital", "--model", "--epsilon"])):
            self.assertEqual([names[0] for names in flag_lists(helps("--help")[command])][:4], first)
        flags = [names[0] for names in flag_lists(helps("--help")["classify"])]
        self.assertLess(flags.index("--min-uncertainty"), flags.index("--pad-mib"))

    def test_init_names_a_missing_start_instead_of_asking_for_its_model(self) -> None:
        self.assertIn("runs/year2024", self.refusal("init", "--start", "runs/year2024", "--notes", NOTES))

    def test_a_typed_answer_may_name_a_bundled_file(self) -> None:
        self.succeed("study", "create", "heart", "--hospital", "a", "b", "c", "--aggregator=localhost:8443",
                     "--model=data/model", "--task=text", "--epsilon=8", "--patients=1000", "--practice")
        accept = [str(PROGRAM), "study", "accept", "heart.invitation", "--folder=a", "--name=a", "--practice", "--yes"]
        done = subprocess.run(accept, cwd=self.folder, env=self.environment, text=True, capture_output=True,
                              input="data/hospitals/st-anna.jsonl\ndata/model\n", check=False)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_the_completion_knows_what_the_short_help_leaves_out(self) -> None:
        words = dict(re.findall(r'"hippocrypt ([^"]*)"\]="(.*)"', output_of(PROGRAM, "completion", "bash")))
        self.assertLessEqual({"--role", "--sheet", "--help-all"}, set(words["init"].split()))
        self.assertIn("reading", words["help"].split())

    def test_a_subcommand_shows_its_own_examples(self) -> None:
        self.assertIn("  hippocrypt ledger verify three_hospitals\n", helps()["ledger verify"])
        self.assertNotIn("ledger export", helps()["ledger verify"])

    def test_mistakes_get_a_suggestion_and_exit_code_2(self) -> None:
        for line, expected in {
            "simlate three_hospitals": "unknown command 'simlate', did you mean 'simulate'? See hippocrypt --help",
            "simlate --help": "did you mean 'simulate'?",
            "sim runs": "did you mean 'simulate'?",
            "perplexity": "did you mean 'eval perplexity'?",
            "ledger verfy x": "unknown command 'verfy', did you mean 'verify'? See hippocrypt ledger --help",
            "help ledger verfy": "did you mean 'verify'?",
            "ledger": "add verify, show, export or recognise; see hippocrypt ledger --help",
            "xyzzy": "unknown command 'xyzzy'; see hippocrypt --help",
            "--verison": "unknown flag '--verison', did you mean '--version'?",
            "synth --speciality cardiology --ouput=x": "unknown flag '--ouput', did you mean '--output'?",
            "ledger show x --jsno": "did you mean '--json'? See hippocrypt ledger show --help",
            "generate --promt x": "did you mean '--prompt'?",
            "generate --oracle auto": "unknown flag '--oracle', did you mean '--backend'?",
            "simulate a.toml --continue first": "did you mean '--from-adapter'?",
            "train a.toml --site site.toml": "did you mean '--server'?",
            "runs --oracle": "unknown flag '--oracle'; see hippocrypt runs --help",
            "notes check a.hl7 --rules 1": "unknown flag '--rules'; leave it out",
            "runs --xyzzy": "unknown flag '--xyzzy'; see hippocrypt runs --help",
            "stop a b": "unexpected argument 'b'",
        }.items():
            with self.subTest(line):
                process = self.start(*line.split())
                output, errors = process.communicate()
                self.assertEqual((process.returncode, output, errors.count("\n")), (2, "", 1), errors)
                self.assertIn(expected, errors)
        for program in OTHER_PROGRAMS:
            done = subprocess.run([program, "site.toml", "--metrics-prot", "0"],
                                  capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 2)
            self.assertIn(f"did you mean '--metrics-port'? See {program.name} --help", done.stderr)


class SettingsTest(ProgramTest):
    def init(self, *flags: str) -> list[str | Path]:
        return ["init", "--model", MODEL, "--notes", NOTES, "--hospital", "st-anna", "--patients", "800", *flags]

    def test_the_reference_has_no_replaced_word(self) -> None:
        self.assertEqual(replaced_words("a lot of `expected_lot`, --oracle"), ["'lot': write 'batch'"])
        for flags in ([], ["--site"]):
            self.assertEqual(replaced_words(self.succeed("config", "reference", *flags)), [])

    def test_the_same_few_settings_are_basic_everywhere(self) -> None:
        basic = [one["key"] for one in json.loads(self.succeed("config", "explain", "--json"))["settings"]]
        self.assertEqual(len(basic), 14)
        schema = dict(settings_in(json.loads(self.succeed("config", "schema"))))
        self.assertEqual([key for key, rule in schema.items() if rule.get("x-basic")], basic)
        marked = re.findall(r"`(\w+)` \*\*\(basic\)", self.succeed("config", "reference"))
        self.assertEqual(marked, [key.split(".")[1] for key in basic])
        self.assertNotIn("(basic)", self.succeed("config", "reference", "--site"))
        self.assertIn("basic setting", self.succeed("config", "explain", "privacy.epsilon"))
        self.assertNotIn("basic", self.succeed("config", "explain", "training.beta1"))

    def test_backend_is_an_alias_of_the_key_oracle(self) -> None:
        self.assertEqual(self.succeed("config", "explain", "backend"),
                         self.succeed("config", "explain", "encryption.oracle"))
        self.succeed(*self.init("--epsilon", "8", "--practice", "--set", "encryption.backend=plain-fp32"))
        plan = ["plan", "study.toml", "--no-calibration", "--json"]
        self.assertEqual(json.loads(self.succeed(*plan))["oracle"], "plain-fp32")
        for flags in (["--set", "encryption.backend=plain-int8"], ["--backend", "plain-int8"]):
            self.assertEqual(json.loads(self.succeed(*plan, *flags))["oracle"], "plain-int8")
        study = self.folder / "study.toml"
        study.write_text(study.read_text().replace("[encryption]\n", '[encryption]\noracle = "encrypted"\n'))
        self.assertIn("only one", self.refusal(*plan))

    def test_init_writes_a_baseline_without_noise_for_synthetic_notes_only(self) -> None:
        self.assertIn("--practice", self.refusal(*self.init("--epsilon", "inf")))
        self.assertFalse((self.folder / "study.toml").exists())
        self.succeed(*self.init("--epsilon", "inf", "--practice"))
        self.assertRegex((self.folder / "study.toml").read_text(), r"\[privacy\]\nnoise_multiplier = 0 ")
        self.assertIn("noise_multiplier = 0", self.refusal("plan", "study.toml", "--set", "privacy.epsilon=inf"))


if __name__ == "__main__":
    unittest.main()
