"""Private counts of patients, in simulations and in a study."""

import json
import shutil
import unittest
from collections import Counter
from pathlib import Path

from parties import HOSPITALS, StudyTest
from program import SOURCE

NEARLY_EXACT = ("evaluation.count_epsilon=5000", "privacy.budget=inf", "privacy.ledger=run")
LABELS = ["<b>x", "y"]
TASK = ("task.type=classification", f"task.labels={json.dumps(LABELS)}", f"model.path={SOURCE}/data/encoder",
        "training.max_note_tokens=64", "training.max_patient_tokens=64")


class CountsTest(StudyTest):
    def simulate(self, *settings: str) -> dict:
        flags = [f"--set={one}" for one in settings]
        return json.loads(self.succeed("simulate", "study.toml", "--json", "--allow-not-private", *flags))

    def test_annotations_and_then_predictions_on_plain_notes(self) -> None:
        texts = [f"{'Stable angina' if i % 4 else 'No fever'} on day {i}." for i in range(20)]
        rows = (f"{i},{text},{LABELS[i % 4 == 0]},{'test' if i < 4 else 'train'}\n" for i, text in enumerate(texts))
        (self.folder / "a.csv").write_text("patient_id,text,label,split\n" + "".join(rows))
        (self.folder / "b.csv").write_text("patient_id,text\n" + "".join(f"b{i},{texts[i]}\n" for i in range(9)))
        self.write_config("study.toml", {"a": "a.csv"}, "noise_multiplier = 0\nsampling_rate = 1", rounds=2)
        count = self.simulate(*NEARLY_EXACT, *TASK, "evaluation.count=annotations")["evaluation"]["count"]
        self.assertEqual([one["value"] for one in (count["all"], count["usable"], *count["entries"])], [20, 16, 15, 5])
        page = self.succeed("report", "study", "--shareable", "-o", "-")
        self.assertEqual((page.count("<rect"), page.count("<b>x")), (4, 0))
        shutil.copy(Path(__file__).with_name("samples") / "evaluation_2.json",
                    self.folder / "runs/study/adapter/evaluation.json")
        self.assertIn("so the study is", self.succeed("report", "study", "--shareable", "-o", "-"))

        self.simulate(*NEARLY_EXACT, *TASK, "evaluation.count=none", "run.name=trained")
        count = self.simulate(*NEARLY_EXACT, *TASK, "evaluation.count=predictions", "adapter.start=trained",
                              "hospital.a.notes=b.csv")["evaluation"]["count"]
        table = self.succeed("classify", "b.csv", "--run", "trained", "--format", "jsonl")
        self.assertEqual(Counter({one["name"]: one["value"] for one in count["entries"]}),
                         Counter(json.loads(line)["label"] for line in table.splitlines()))

    def test_a_study_counts_and_then_trains_within_the_budget_that_it_was_told(self) -> None:
        hospitals = HOSPITALS[:2]
        self.set_up(hospitals=hospitals)
        for name in hospitals:
            self.at(name, "study", "accept", f"../centre/{name}.answer")
        update = ("study", "update", "--run=count", "--set=evaluation.count=annotations")
        budget = self.refuses("centre", "set privacy.budget", *update).split("a budget of ")[1].split()[0]
        for command in ((*update, "--budget", budget),
                        ("study", "update", "--run=heart", "--set=evaluation.count=none")):
            self.at("centre", *command)
            aggregator = self.aggregator()
            for name in hospitals:
                self.at(name, "study", "accept", "--yes")
            self.train(aggregator, hospitals=hospitals)
        results = [path.read_text() for path in self.folder.rglob("count-*/adapter/evaluation.json")]
        self.assertEqual((len(results), len(set(results))), (3, 1))
        self.assertIn("patients at 2 hospitals", results[0])
        trained = json.loads(next(self.folder.glob("centre/**/heart-*/adapter/evaluation.json")).read_text())
        self.assertEqual([one["scored_by"] for one in trained["evaluations"]], [2, 2])


if __name__ == "__main__":
    unittest.main()
