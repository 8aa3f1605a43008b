#!/usr/bin/env python3
"""Commands find a model by its name in a Hugging Face cache, and adapters name their base by it."""

import json
import shutil
import unittest
import urllib.request
from pathlib import Path

from program import MODEL, SOURCE, ProgramTest

NAME = "clinic/tiny"
COMMAND = "hippocrypt model download " + NAME


def fill(cache: Path) -> Path:
    """Writes a model with a broken old snapshot beside the one that refs/main names, and returns its folder."""
    folder = cache / "models--clinic--tiny"
    shutil.copytree(MODEL, folder / "snapshots/9fff")
    (folder / "snapshots/1aaa").mkdir()
    (folder / "snapshots/1aaa/config.json").write_text("old")
    (folder / "refs").mkdir()
    (folder / "refs/main").write_text("9fff")
    return folder


class NamesTest(ProgramTest):
    def base_of(self, adapter: str) -> str:
        return str(json.loads((self.folder / adapter / "adapter_config.json").read_text())["base_model_name_or_path"])

    def test_each_variable_wins_over_the_next(self) -> None:
        fill(self.cache)
        self.succeed("model", "inspect", NAME)
        variables: dict[str, str] = {}
        for variable, below in (("XDG_CACHE_HOME", "huggingface/hub"), ("HF_HOME", "hub"),
                                ("HUGGINGFACE_HUB_CACHE", ""), ("HF_HUB_CACHE", "")):
            variables[variable] = "~/" + variable
            self.assertIn(COMMAND, self.refusal("model", "inspect", NAME, **variables))
            fill(self.folder / "home" / variable / below)
            self.succeed("model", "inspect", NAME, **variables)

    def test_a_models_folder_stands_for_its_snapshot(self) -> None:
        folder = fill(self.folder / "copied")
        self.succeed("model", "inspect", f"{folder}/")
        self.write_study(folder.relative_to(self.folder))
        self.succeed("plan", "study.toml", "--no-calibration")

    def test_an_existing_path_wins(self) -> None:
        fill(self.cache)
        (self.folder / NAME).mkdir(parents=True)
        self.assertIn(NAME + ": has no config.json", self.refusal("model", "inspect", NAME))

    def test_a_configuration_looks_beside_itself_and_then_in_the_cache(self) -> None:
        fill(self.cache)
        self.write_study(NAME, output="sub/study.toml")
        self.assertRegex((self.folder / "sub/study.toml").read_text(), f"path = .{NAME}.\n")
        (self.folder / NAME).mkdir(parents=True)
        self.succeed("plan", "sub/study.toml", "--no-calibration")
        (self.folder / "sub" / NAME).mkdir(parents=True)
        self.assertIn("has no config.json", self.refusal("plan", "sub/study.toml", "--no-calibration"))
        shutil.rmtree(self.folder / "sub/clinic")
        shutil.rmtree(self.cache)
        self.assertIn(COMMAND, self.refusal("plan", "sub/study.toml"))

    def test_a_broken_cache_names_the_command(self) -> None:
        folder = fill(self.cache)
        for ref in ("", "../../..", "absent", "9" * 1000):
            (folder / "refs/main").write_text(ref)
            self.assertIn(COMMAND, self.refusal("model", "inspect", NAME))
        (folder / "refs/main").unlink()
        self.assertIn("which snapshot", self.refusal("model", "inspect", NAME))
        shutil.rmtree(folder / "snapshots/1aaa")
        self.succeed("model", "inspect", NAME)
        for name in ("model.safetensors", "config.json"):
            (folder / "snapshots/9fff" / name).unlink()
            self.assertIn(COMMAND, self.refusal("model", "inspect", NAME))

    def test_adapters_name_their_base(self) -> None:
        snapshot = fill(self.cache) / "snapshots/9fff"
        self.write_study(NAME, hospitals=3, is_brief=True)
        self.succeed("simulate", "study.toml")
        self.assertEqual(self.base_of("runs/study/adapter"), NAME)
        base_model = json.loads((self.folder / "runs/study/adapter/adapter_record.json").read_text())["base_model"]
        self.assertEqual((base_model["name"], base_model["path"]), (NAME, ""))
        shutil.copytree(self.folder / "runs/study/adapter", self.folder / "sent")
        generate = ("generate", "--adapter", "sent", "--prompt", "The", "--max-tokens", "1")
        self.succeed(*generate)
        self.assertIn(COMMAND, self.refusal(*generate, HF_HUB_CACHE="empty"))
        for path, revision in ((shutil.copytree(snapshot, snapshot.with_name("5ccc")), "5ccc"), (snapshot, None)):
            self.succeed("adapter", "export", "--model", path, "--adapter", "sent", "--peft", "pinned")
            self.assertEqual(json.loads((self.folder / "pinned/adapter_config.json").read_text())["revision"], revision)
        (self.folder / "link").symlink_to(snapshot)
        for model, base in ((f"{snapshot}/", NAME), ("link", NAME), (str(MODEL), str(MODEL))):
            self.succeed("adapter", "export", "--model", model, "--adapter", "runs/study/adapter", "--peft", "out")
            self.assertEqual(self.base_of("out"), base)
            shutil.rmtree(self.folder / "out")

    def test_an_arm_of_a_comparison_takes_a_name(self) -> None:
        self.write_study(MODEL, hospitals=3)
        (self.folder / "arms.toml").write_text(
            '[compare]\nconfig = "study.toml"\n[[arm]]\nname = "shipped"\n'
            f'[[arm]]\nname = "named"\nset = {{ model.path = "{NAME}" }}\n')
        self.assertIn(COMMAND, self.refusal("compare", "arms.toml"))

    def test_the_console_offers_cached_models_and_finds_the_base_of_a_run(self) -> None:
        fill(self.cache)
        (self.cache / "models--clinic--unfinished").mkdir()
        snapshot = fill(self.folder / "other") / "snapshots/9fff"
        self.write_study(snapshot, is_brief=True)
        self.succeed("train", "study.toml")
        console = self.start("console", "--port=0")
        assert console.stdout is not None
        address, token = console.stdout.readline().removeprefix("console: ").strip().split("?token=")
        request = urllib.request.Request(address + "api/models", headers={"Authorization": "Bearer " + token})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as reply:
            offered = json.load(reply)
        self.assertEqual([name for name in offered["models"] if name.startswith("clinic/")], [NAME])
        self.assertEqual(offered["adapters"][0]["model"], str(snapshot))

    def test_a_servers_file_takes_a_name(self) -> None:
        self.succeed("init", "--role", "server", "--name", "blind", "--model", NAME)
        self.write_study(SOURCE / "data/model", hospitals=3, output="federation.toml")
        for name in ("blind.crt", "blind.key", "authority.crt", "revoked.crl"):
            (self.folder / name).touch()
        self.assertIn(COMMAND, "".join(self.start("preflight", "server.toml").communicate()))
        fill(self.cache)
        self.assertRegex("".join(self.start("preflight", "server.toml").communicate()), "PASSED +model")


if __name__ == "__main__":
    unittest.main()
