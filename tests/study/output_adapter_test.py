"""A study trains an output adapter over the network, and a hospital with a client part needs no layer."""

import json
import re
import unittest

from pairs import ANSWERS, write_many_pairs
from parties import HOSPITALS, INVITATION, Process, StudyTest, free_address
from program import MODEL, PROGRAM

SETTINGS = ("head.output_tokens=32", "head.rounds=24", "privacy.sampling_rate=1", "task.max_answer_tokens=16",
            "training.max_note_tokens=48", "training.max_hospital_tokens=1000", "encryption.tile_tokens=256")


class OutputAdapterStudy(StudyTest):
    def test_three_hospitals_share_the_noise_and_one_has_only_a_client_part(self) -> None:
        self.seed_entropy()
        self.at("centre", "study", "create", "heart", "--aggregator", free_address(), "--server", free_address(),
                "--hospital", *HOSPITALS, "--model", MODEL, "--instruction=Advise.", "--epsilon=60", "--patients=30",
                "--noise=shared", *(f"--set={one}" for one in SETTINGS))
        self.assertIn("none of the frozen weights",
                      self.at("st-anna", "model", "client-part", MODEL, "part", "--study", INVITATION))
        for name in HOSPITALS:
            write_many_pairs(self.folder / f"{name}.csv", 30)
            self.at(name, "study", "accept", INVITATION, "--yes", "--name", name, f"--notes=../{name}.csv",
                    "--text=complaint", "--answer=advice", "--model", "part" if name == "st-anna" else MODEL)
        self.at("server", "study", "accept", INVITATION, "--role=server", "--model", MODEL, "--yes")
        (roster,) = set(re.findall(r"(?:[0-9a-f]{4} ){15}[0-9a-f]{4}", self.approve(*HOSPITALS, "server")))
        self.at("server", "study", "accept", "../centre/server.answer")
        for name in HOSPITALS:
            self.at(name, "study", "accept", INVITATION, f"../centre/{name}.answer", "--yes",
                    f"--shared-noise={roster}")
        Process(self, "server", PROGRAM.parent / "server/hippocrypt-server", "server.toml",
                "--set=listen.address=127.0.0.1").says("listening on")
        parties = [self.aggregator(), *(Process(self, name, PROGRAM, "join", "site.toml", "--first-use")
                                        for name in HOSPITALS)]
        for party in parties:
            party.ends()

        (run,) = (self.folder / "st-anna").glob("state/heart*")
        self.assertGreater(json.loads((run / "run.json").read_text())["bytes_up"], 0)
        self.assertEqual(list(self.folder.glob("**/features.sealed")), [])
        for sign, answer in ANSWERS.items():
            written = self.succeed("generate", "--model", MODEL, "--adapter", run / "adapter",
                                   f"--prompt=She has a {sign}", "--json")
            self.assertEqual(json.loads(written)["outputs"][0]["text"].strip(), answer)


if __name__ == "__main__":
    unittest.main()
