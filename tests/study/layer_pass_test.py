"""A hospital takes its notes through a blind server layer by layer, and leaves nothing on its disk."""

import json
import unittest

from parties import EVERY_PATIENT, INVITATION, Process, StudyTest, free_address
from program import MODEL, PROGRAM


class LayerPassTest(StudyTest):
    sampling = EVERY_PATIENT

    def server_hints(self, *flags: str) -> list[str]:
        listed = json.loads(self.at("server", "model", "hints", "kept", "--json", *flags))
        return [one["status"] for one in listed["hints"]]

    def test_the_plan_holds_and_only_the_server_keeps_hints(self) -> None:
        self.create("--server", free_address(), "--backend=encrypted", "--set=training.hidden_states=keep",
                    "--set=encryption.local_layers=1", "--set=encryption.tile_tokens=256", hospitals=["st-anna"])
        self.at("st-anna", *self.acceptance("st-anna"), "--yes")
        self.at("server", "study", "accept", INVITATION, "--role=server", "--model", MODEL, "--yes")
        self.approve("st-anna", "server")
        for party in ("st-anna", "server"):
            self.at(party, "study", "accept", f"../centre/{party}.answer")
        with (self.folder / "server/federation.toml").open("a") as settings:
            settings.write('[server]\nhint_cache = "kept"\n')
        server = Process(self, "server", PROGRAM.parent / "server/hippocrypt-server", "server.toml",
                         "--set=listen.address=127.0.0.1").says("listening on")
        plan = json.loads(self.succeed("plan", "st-anna/site.toml", "--no-calibration", "--json"))
        self.train(self.aggregator(), hospitals=["st-anna"])

        run = json.loads(next(self.folder.glob("st-anna/*/*/run.json")).read_text())
        self.assertEqual({"up": run["bytes_up"], "down": run["bytes_down"]}, plan["server"]["run"])
        self.assertGreater(plan["server"]["preparation_hints"]["down"], 0)
        self.assertEqual([*self.folder.glob("st-anna/**/*.hints*"), *self.folder.glob("**/*.states*")], [])

        self.assertEqual(self.server_hints("--remove", "--days=0"), ["in use"])
        server.process.kill()
        server.process.wait()
        self.assertEqual(self.server_hints("--remove"), ["recent"])
        self.assertEqual(self.server_hints("--days=0"), ["unused"])
        self.assertEqual(self.server_hints("--remove", "--days=0"), ["removed"])
        self.assertEqual(self.server_hints(), [])
        self.assertEqual(len(list(self.folder.glob("server/kept/*.masks.json"))), 1)


if __name__ == "__main__":
    unittest.main()
