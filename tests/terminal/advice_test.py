"""The commands that errors and `next:` lines print work when they are followed."""

import re
import shutil
import signal
import subprocess
import unittest
from collections.abc import Iterator
from functools import cache

from paired_server import SERVER, PairedServerTest, free_port, wait_until
from pairs import write_many_pairs
from program import MODEL, PROGRAM, SOURCE

PROGRAMS = {program.name: program for program in (PROGRAM, SERVER, PROGRAM.parent / "hippocrypt-aggregator")}
#: A command ends at punctuation, at a comment, or with its line.
COMMAND = re.compile(r"(?<![\w/.-])hippocrypt(?:-server|-aggregator)?(?: (?:'[^' ][^']*'|[^\s`'(),;#]+))+")
PLACEHOLDER = re.compile(r" [A-Z]{3,}\b")
SMALL = ("--model", str(MODEL), "--effort=quick", "--rounds=2", "--set=adapter.frozen_factor=[]",
         "--set=adapter.blocks=last:1", "--set=task.max_answer_tokens=8", "--set=training.max_note_tokens=48",
         "--set=training.notes_per_patient=1")
COLUMNS = ("--text=complaint", "--answer=advice")


def advised_commands(output: str) -> list[str]:
    """Returns the commands in the errors and `next:` lines of an output, unless a person must complete them."""
    advice = re.findall(r"^error: .*|^next: .*(?:\n +.*)*", output, re.M)
    return [command for part in advice for command in COMMAND.findall(part) if not PLACEHOLDER.search(command)]


@cache
def help_of(program: str, *words: str) -> str:
    return subprocess.run([PROGRAMS[program], *words, "--help-all"], capture_output=True, text=True, check=False).stdout


def quoted_commands() -> Iterator[tuple[str, list[str]]]:
    """Yields each command that the source puts in quotes or into an example, with the name of its file."""
    folders = [file.parent for file in SOURCE.glob("*/README.md") if file.parent.name != "tests"]
    for file in (file for folder in folders for file in folder.rglob("*.[ch]pp")):
        for literals in re.findall(r'(?:"(?:[^"\\\n]|\\.)*"\s*)+', file.read_text(encoding="utf-8")):
            text = "".join(re.findall(r'"((?:[^"\\\n]|\\.)*)"', literals)).replace("\\\\\\n", "").replace("\\n", "\n")
            for command in re.findall(r"(?:[`'(]|next: |  )(hippocrypt(?:-server|-aggregator)? [^`'),;|\n]*)", text):
                yield file.name, command.split()


class SourceTest(unittest.TestCase):
    def test_every_quoted_command_exists_with_its_flags(self) -> None:
        commands = list(quoted_commands())
        self.assertGreater(len(commands), 200)
        for file, (program, *words) in commands:
            path: list[str] = []
            while len(path) < len(words) and re.search(rf"^  {re.escape(words[len(path)])} ",
                                                       help_of(program, *path).split("Options:")[0], re.M):
                path.append(words[len(path)])
            text, rest = help_of(program, *path), words[len(path):]
            if rest and "{" in rest[0] and "COMMAND" in text:
                continue  # The command is filled in when the message is printed.
            with self.subTest(file=file, command=" ".join(words)):
                self.assertFalse(rest and re.fullmatch(r"[a-z][a-z-]*", rest[0]) and " COMMAND [OPTIONS]" in text)
                flags = re.findall(r"(?<!\S)--[a-z-]+", " ".join(rest))
                self.assertEqual([flag for flag in flags if not re.search(rf"{flag}\b(?!-)", text)], [])


class AdviceTest(PairedServerTest):
    def setUp(self) -> None:
        super().setUp()
        self.environment["PATH"] = f"{PROGRAM.parent}:{SERVER.parent}:{self.environment['PATH']}"
        write_many_pairs(self.folder / "pairs.csv", 20)

    def begin(self, command: str) -> subprocess.Popen[str]:
        process = subprocess.Popen(["bash", "-c", f"exec {command}"], cwd=self.folder, env=self.environment, text=True,
                                   stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def output_of(self, command: str) -> str:
        process = self.begin(command)
        output = process.communicate()[0]
        self.assertEqual(process.returncode, 0, f"{command}\n{output}")
        return output

    def follow(self, output: str) -> list[str]:
        """Runs the advice in an output, and then the advice that this prints. Returns the commands' names."""
        names = []
        for command in advised_commands(output):
            names += [command.split()[1], *self.follow(self.output_of(command))]
        return names

    def test_from_init_to_the_budget(self) -> None:
        for name in ("b", "c"):
            write_many_pairs(self.folder / f"{name}.csv", 20)
        self.start_server()
        local = ("--backend=plain-int8", "--epsilon=8", "--patients=20")
        for command, flags in (
                ("simulate", (*local, "--practice", "--notes", "pairs.csv", "b.csv", "c.csv")),
                ("train", (*local, "--notes=pairs.csv", "--hospital=anna", "--output=my first run.toml")),
                ("train", ("--internal", "--notes=pairs.csv", f"--server={self.admit()}", "--output=remote.toml"))):
            with self.subTest(flags):
                self.assertEqual(self.follow(self.succeed("init", *SMALL, *COLUMNS, *flags)),
                                 ["plan", command, "eval", "budget"])

    def test_after_mistakes(self) -> None:
        self.start_server()
        self.assertEqual(advised_commands(self.refusal("budget", "nothing")), [])  # There are no runs to list.
        for folder in ("runs", "old runs"):
            (self.folder / folder).mkdir()
        for mistake in ("hippocrypt budget nothing", "hippocrypt train --resume nothing --runs 'old runs'",
                        "hippocrypt train nothing.toml", "hippocrypt config explain zzzz",
                        "hippocrypt train --zzzz", "hippocrypt budget", "hippocrypt-server --set a=b",
                        "hippocrypt-server revoke nobody --folder operator/blind-server"):
            with self.subTest(mistake):
                self.assertEqual(len(self.follow(self.begin(mistake).communicate()[0])), 1)

    def wait_for_file(self, pattern: str) -> None:
        wait_until(lambda: list(self.folder.glob(pattern)), pattern)

    def test_after_ctrl_c(self) -> None:
        self.succeed("init", *SMALL, *COLUMNS, "--notes=pairs.csv", "--practice", "--epsilon=8", "--patients=20",
                     "--backend=plain-int8", "--output=a study.toml")
        for command in ("train", "simulate"):
            with self.subTest(command):
                process = self.begin(f"hippocrypt {command} 'a study.toml' --runs 'old {command}' --set run.rounds=60")
                self.wait_for_file(f"old {command}/*/metrics.jsonl")
                process.send_signal(signal.SIGINT)
                output = process.communicate()[0]
                # On a busy machine, the run may have finished before the signal.
                self.assertEqual(self.follow(output)[-2:], ["eval", "budget"], output)

    def test_through_a_study(self) -> None:
        created = self.succeed("study", "create", "heart", "--folder=the centre", "--hospital=anna", "--practice",
                               f"--aggregator=localhost:{free_port()}", "--task=generation", "--epsilon=8",
                               "--patients=20", "--backend=plain-int8", "--set=evaluation.epsilon=0", *SMALL)
        accepted = self.succeed("study", "accept", "the centre/heart.invitation", "--name=anna", "--notes=pairs.csv",
                                *COLUMNS, "--model", MODEL, "--practice", "--yes")
        # People confirm the fingerprints, and send the files.
        (approve,) = advised_commands(created)
        (aggregate,) = advised_commands(self.output_of(f"{approve} --yes"))
        shutil.copy(self.folder / "the centre/anna.answer", self.folder)
        aggregator = self.begin(aggregate)
        self.assertEqual(self.follow(accepted)[0], "join")
        aggregator.communicate()
        self.assertEqual(aggregator.returncode, 0)


if __name__ == "__main__":
    unittest.main()
