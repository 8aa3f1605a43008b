"""A bad invitation, request or answer gets one sentence and changes nothing."""

import json
import random
import re
import shutil
import subprocess
import time
import unittest
from pathlib import Path

from parties import EVERY_PATIENT, StudyTest
from program import MODEL

SAMPLES = Path(__file__).with_name("samples")
AUTHORITY_KEY = "centre/authority/authority.key"
INVITATION, REQUEST, ANSWER = "centre/heart.invitation", "st-anna/st-anna.request", "centre/st-anna.answer"


class FilesTest(StudyTest):
    sampling = EVERY_PATIENT

    def setUp(self) -> None:
        super().setUp()
        self.set_up(hospitals=["st-anna", "riverside"])
        self.received = self.folder / "received.answer"
        self.readers = {INVITATION: ["new", *self.acceptance("st-anna", str(self.received)), "--yes"],
                        REQUEST: ["centre", "study", "approve", "--yes", "../riverside/riverside.request",
                                  str(self.received)],
                        ANSWER: ["st-anna", "join", str(self.received), "--first-use"]}

    def refused(self, kind: str, content: bytes, cause: str) -> str:
        self.received.write_bytes(content)
        party, *command = self.readers[kind]
        return self.refuses(party, cause, *command)

    def read(self, file: str) -> bytes:
        return (self.folder / file).read_bytes()

    def signed(self, file: str, key: str = AUTHORITY_KEY, **changes: str) -> bytes:
        """Returns the file as the holder of its key could also have written it."""
        fields = json.loads(self.read(file)) | changes
        del fields["signature"]
        (self.folder / "message").write_text(json.dumps(fields, sort_keys=True, separators=(",", ":")))
        signature = subprocess.check_output(["openssl", "pkeyutl", "-sign", "-rawin", "-inkey", key, "-in", "message"],
                                            cwd=self.folder)
        return json.dumps(fields | {"signature": signature.hex()}).encode()

    def with_privacy(self, line: str) -> bytes:
        settings = json.loads(self.read(INVITATION))["settings"]
        return self.signed(INVITATION, settings=settings.replace("[privacy]\n", f"[privacy]\n{line}\n"))

    def test_damaged_and_oversized_files(self) -> None:
        chance = random.Random(1)
        for kind in self.readers:
            whole = self.read(kind)
            for content in (b"", whole[:-40], b"[" * 100_000, b"[1]", chance.randbytes(500),
                            whole.replace(b'"version": 1', b'"version": -1e99')):
                self.refused(kind, content, "damaged")
            self.refused(kind, whole + b" " * (288 << 20), "larger|limit")
            self.refused(kind, whole.replace(b'"version": 1', b'"version": 2'), "version 2, but .* version 1")
            for place in chance.sample(range(len(whole)), 15):
                changed = whole[:place] + bytes([whole[place] ^ 1]) + whole[place + 1:]
                self.refused(kind, changed, "damaged|changed after it was signed|version")

    def test_files_as_mail_and_editors_save_them(self) -> None:
        text = self.read(ANSWER).decode().replace("\n", "\r\n")
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            (self.folder / "answer (1).txt").write_bytes(text.encode(encoding))
            self.assertIn("is approved", self.at("st-anna", "study", "accept", "../answer (1).txt"))

    def test_expired_files(self) -> None:
        past = "2020-01-01T00:00:00Z"
        self.refused(INVITATION, self.signed(INVITATION, expires=past), "expired")
        self.refused(REQUEST, self.signed(REQUEST, "st-anna/st-anna.key", expires=past), "expired")
        old = subprocess.check_output(
            ["openssl", "x509", "-req", "-in", "st-anna/st-anna.csr", "-CA", "centre/authority/authority.crt",
             "-CAkey", AUTHORITY_KEY, "-days", "0"], cwd=self.folder, text=True)
        time.sleep(1)
        self.refused(ANSWER, self.signed(ANSWER, certificate=old), "has expired")

    def test_samples_of_version_1_are_read_and_are_of_another_study(self) -> None:
        self.refused(REQUEST, (SAMPLES / "request_1.json").read_bytes(), "another study")
        self.refused(ANSWER, (SAMPLES / "answer_1.json").read_bytes(), "another study")
        accept = [*self.acceptance("st-anna", str(SAMPLES / "invitation_1.json")), "--yes"]
        self.refuses("st-anna", "another study", *accept)
        self.assertIn("wrote st-anna.request", self.at("new", *accept))

    def test_files_for_somebody_else(self) -> None:
        self.refused(INVITATION, self.read(REQUEST), "is a request")
        self.refused(ANSWER, self.read(INVITATION), "is an invitation")
        self.refused(ANSWER, self.read("centre/riverside.answer"), "answer for hospital riverside")
        self.refuses("new", "no hospital 'lakeview' is invited", *self.acceptance("lakeview"), "--yes")
        self.refuses("st-anna", "another party's", *self.acceptance("riverside"), "--yes")
        self.at("twin", *self.acceptance("riverside"), "--yes")
        self.refused(REQUEST, self.read("twin/riverside.request"), "second request")
        self.refuses("twin", "another key", "join", "../centre/riverside.answer")

    def test_names_and_addresses_that_cannot_work(self) -> None:
        settings = json.loads(self.read(INVITATION))["settings"].replace("riverside", "authority")
        self.refused(INVITATION, self.signed(INVITATION, settings=settings), "cannot be named 'authority'")
        self.refused(INVITATION, self.signed(INVITATION, server="a b:1"), "not an address")
        self.refuses("centre", "cannot be named 'server'", "study", "update", "--hospital", "server")
        self.refuses("st-anna", "no settings", "study", "accept", f"../{ANSWER}", "--set", "hospital.budget=1")

    def test_a_hospital_cannot_become_the_aggregator(self) -> None:
        self.at("st-anna", "provision", "request", "--federation", "heart", "--role", "aggregator", "--name", "st-anna",
                "--dns", "localhost", "other")
        request = self.read("st-anna/other/st-anna.csr").decode()
        self.refused(REQUEST, self.signed(REQUEST, "st-anna/other/st-anna.key", certificate_request=request),
                     "not invited")

    def test_a_coordinator_cannot_weaken_the_guarantee_unseen(self) -> None:
        self.refused(INVITATION, self.with_privacy('ledger_home = "fresh"'), "privacy.ledger_home")
        for key in ("terminology", "assertion"):
            self.refused(INVITATION, self.signed(INVITATION, settings=f'evaluation.{key} = "x"'), f"evaluation.{key}")
        self.refused(INVITATION, self.with_privacy('ledger = "run"'), "--practice")
        self.refused(INVITATION, self.with_privacy("public = true"), "--practice")
        self.refused(INVITATION, self.with_privacy("a." * 200_000 + "a = 1"), "too long")
        self.assertNotIn("\x1b", self.refused(INVITATION, self.with_privacy('"\\u001b[2J" = 1'), "unknown"))
        self.received.write_bytes(self.with_privacy("noise_multiplier = 0.3\nbudget = 1000"))
        shown = " ".join(self.at(*self.readers[INVITATION]).split())
        self.assertGreater(float(re.findall(r"takes epsilon from \S+ to (\S+)", shown)[0]), 10)
        self.assertIn("UNMASKED", shown)

    def test_other_weights_and_unusable_notes_are_refused_before_any_key_is_made(self) -> None:
        weights = shutil.copytree(MODEL, self.folder / "model") / "model.safetensors"
        content = weights.read_bytes()
        middle = len(content) // 8 * 4
        weights.write_bytes(content[:middle] + bytes(4096) + content[middle + 4096:])
        accept = self.acceptance("st-anna")
        self.refuses("new", "other weights", *accept[:-1], "../model", "--yes")
        (self.folder / "st-anna.csv").write_text("patient_id,text\n")
        self.refuses("new", "st-anna.csv", *accept, "--yes")

    def test_an_old_file_does_not_undo_a_revocation(self) -> None:
        self.at("centre", "study", "revoke", "riverside")
        revoked = self.read("centre/authority/revoked.crl")
        (self.folder / "st-anna/revoked.crl").write_bytes(revoked)
        for file in (INVITATION, ANSWER):
            self.at("st-anna", "study", "accept", f"../{file}", "--yes")
        self.assertEqual(self.read("st-anna/revoked.crl"), revoked)


if __name__ == "__main__":
    unittest.main()
