"""A hospital without new patients takes part like the others, and a blind server gets the same bytes from it."""

import json
import unittest
from typing import Any

from front_end import FrontEndTest
from program import MODEL, SOURCE

DECODER = (f"--model={MODEL}", "--effort=quick", "--set=adapter.blocks=last:1", "--set=adapter.frozen_factor=[]",
           "--set=training.max_note_tokens=128", "--set=training.max_patient_tokens=128",
           "--set=training.notes_per_patient=1")
ANSWERS = (*DECODER, "--task=generation", "--set=task.max_answer_tokens=8")
KEPT = ("--set=training.hidden_states=keep", "--set=training.max_hospital_tokens=1600")
ENCODER = (f"--model={SOURCE / 'data/encoder'}", "--set=head.tokens=600")


def record_of(task: str, visitor: str, sign: str) -> dict[str, Any]:
    text = f"Visitor {visitor} has a {sign}."
    if task == "generation":
        return {"input": text, "answer": f"The {sign} clinic."}
    start = text.index(sign)
    annotations = {"classification": {"label": sign},
                   "extraction": {"entities": [{"start": start, "end": start + len(sign), "label": "sign"}]}}
    return {"text": text} | annotations.get(task, {})


class EmptyCohort(FrontEndTest):
    def write_records(self, task: str, hospital: str, year: int) -> None:
        visitors = (f"{hospital}{year}x{i}" for i in range(12))
        records = ({"patient_id": one} | record_of(task, one, ("cough", "rash")[i % 2])
                   for i, one in enumerate(visitors))
        (self.folder / f"{hospital}.jsonl").write_text("".join(json.dumps(one) + "\n" for one in records))

    def simulate(self, task: str, year: int, backend: str) -> tuple[int, int]:
        """Gives only the hospital a new patients after the first year, and returns the bytes of the blind server."""
        self.write_records(task, "a", year)
        self.finish("simulate", "study.toml", f"--set=run.name=year{year}", f"--set=privacy.cohorts=[{year}]",
                    f"--set=encryption.oracle={backend}")
        run = self.folder / f"runs/year{year}"
        events = [json.loads(line) for line in (run / "metrics.jsonl").read_text().splitlines()]
        self.assertEqual("empty_cohort" in [one.get("code") for one in events], year > 1)
        parts = {name: [(one["status"], one.get("bytes_up"), one.get("bytes_down"), one["epsilon"])
                        for one in events if one["event"] == "hospital" and one["hospital"] == name] for name in "ab"}
        self.assertEqual(parts["a"], parts["b"])
        self.assertEqual({part[0] for part in parts["b"]}, {"contributed"})
        record = json.loads((run / "run.json").read_text())
        return record["bytes_up"], record["bytes_down"]

    def play(self, task: str, *flags: str, local_backend: str = "plain-int8") -> None:
        for hospital in "ab":
            self.write_records(task, hospital, 1)
        self.finish("init", "--notes", "a.jsonl", "b.jsonl", "--hospital", "a", "b", "--epsilon=8", "--patients=12",
                    "--rounds=2", "--accept-found", "--set=privacy.sampling_rate=1", "--backend=encrypted", *flags)
        with_patients = self.simulate(task, 1, "encrypted")
        self.assertGreater(min(with_patients), 0)
        self.assertEqual(self.simulate(task, 2, "encrypted"), with_patients)
        self.simulate(task, 3, local_backend)

    def test_text(self) -> None:
        self.play("text", *DECODER, *KEPT, "--task=none", local_backend="plain-fp32")

    def test_generation(self) -> None:
        self.play("generation", *ANSWERS)

    def test_generation_with_kept_states_and_a_private_score(self) -> None:
        self.play("generation", *ANSWERS, *KEPT, "--set=evaluation.epsilon=1")

    def test_activated_generation(self) -> None:
        self.play("generation", *ANSWERS, *KEPT, "--activated")

    def test_classification_by_a_decoder(self) -> None:
        self.play("classification", *DECODER, *KEPT)

    def test_extraction_by_a_decoder(self) -> None:
        self.play("extraction", *DECODER, *KEPT)

    def test_classification_by_an_encoder(self) -> None:
        self.play("classification", *ENCODER)

    def test_extraction_by_an_encoder(self) -> None:
        self.play("extraction", *ENCODER, "--set=evaluation.epsilon=1")


if __name__ == "__main__":
    unittest.main()
