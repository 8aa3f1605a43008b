#!/usr/bin/env python3
"""Every command reads notes with the user's options, and none spends a budget on a doubted patient."""

import gzip
import json
import shutil
import socket
import tomllib
import unittest

from front_end import FrontEndTest
from program import MODEL

PATIENTS = "st-anna: patient_id gives 40 patients; notes per patient: median 1, largest 1"
KEEP = ("--set", 'hospital.0.notes={path = "notes.csv", markup = "keep"}')


class ReadingTest(FrontEndTest):
    def setUp(self) -> None:
        super().setUp()
        self.write_notes("notes.csv")
        self.write_config("federation.toml", {"st-anna": "notes.csv"})

    def write_rtf(self, file: str = "notes.csv") -> None:
        rows = "".join(f"p{i},{{\\rtf1\\ansi Patient {i} left the ward after {i % 7} days.\\par}}\n" for i in range(40))
        (self.folder / file).write_text("patient_id,text\n" + rows)

    def write_similar_ids(self) -> None:
        with (self.folder / "notes.csv").open("a") as table:
            table.write("0004711,The first visit went well.\n4711,The second visit went well too.\n")


class OptionsTest(ReadingTest):
    is_verbose = True

    def test_every_command_that_reads_notes_has_every_option_of_the_configuration(self) -> None:
        schema = json.loads(self.succeed("config", "schema"))
        keys = schema["properties"]["hospital"]["items"]["properties"]["notes"]["properties"].keys() - {"path"}
        self.assertIn("similar_ids", keys)
        for command in ("notes check", "notes convert", "init", "extract", "eval perplexity", "eval extraction",
                        "embed", "pretrain", "train-tokenizer", "cipher keygen", "cipher encode",
                        "attack token-cipher", "deidentify"):
            flags = self.succeed(*command.split(), "--help-all").partition("Reading notes:")[2]
            for key in keys:
                flag = (key[:-1] if key in ("kinds", "attributes", "label_names") else key).replace("_", "-")
                self.assertRegex(flags, f"--(notes-)?{flag} ", command)

    def test_init_writes_the_options_and_training_reads_with_them(self) -> None:
        self.write_similar_ids()
        self.succeed("init", "--model", MODEL, "--notes", "notes.csv", "--hospital", "st-anna", "--epsilon", "8",
                     "--patients", "50", "--rounds", "1", "--backend", "plain-int8", "--set", "run.steps_per_round=1",
                     "--similar-ids", "same")
        written = tomllib.loads((self.folder / "study.toml").read_text())["hospital"][0]["notes"]
        self.assertEqual(written, {"path": "notes.csv", "similar_ids": "same"})
        self.assertIn("41 patients; notes per patient: median 1, largest 2", self.finish("train", "study.toml"))
        self.succeed("init", "--role", "hospital", "--name", "st-anna", "--aggregator", "localhost",
                     "--kind", "Drug", "--kind", "*=other", "--patient-pattern", r"^\d+")
        written = tomllib.loads((self.folder / "site.toml").read_text())["hospital"]["notes"]
        self.assertEqual(written, {"path": "notes.csv", "patient_pattern": r"^\d+", "kinds": ["Drug", "*=other"]})

    def test_a_compressed_export_names_the_same_hospital(self) -> None:
        (self.folder / "notes.csv.gz").write_bytes(gzip.compress((self.folder / "notes.csv").read_bytes()))
        self.succeed("init", "--model", MODEL, "--notes", "notes.csv.gz", "--epsilon=8", "--patients=50", "--practice")
        self.assertEqual(tomllib.loads((self.folder / "study.toml").read_text())["hospital"][0]["name"], "notes")

    def test_a_wrong_option_is_refused_with_the_right_ones(self) -> None:
        for option, answer in (('similar_id = "same"', "did you mean 'similar_ids'"), ('quotes = "no"', "backslash")):
            setting = f'hospital.0.notes={{path = "notes.csv", {option}}}'
            self.assertIn(answer, self.refusal("train", "federation.toml", "--set", setting))

    def test_a_group_reads_its_files_with_options(self) -> None:
        self.write_similar_ids()
        self.write_config("group.toml", {}, 'epsilon = 8\nledger = "run"')
        with (self.folder / "group.toml").open("a") as config:
            config.write('[[group]]\nname = "ward"\ncount = 1\nnotes = ["notes.csv"]\n')
        self.assertIn("similar_ids", self.refusal("simulate", "group.toml"))
        self.finish("simulate", "group.toml", "--set", 'group.0.notes={path = ["notes.csv"], similar_ids = "same"}')

    def test_a_doubt_is_a_warning_where_no_guarantee_rests_on_the_patient(self) -> None:
        self.write_similar_ids()
        self.write_config("federation.toml", {"st-anna": "notes.csv"},
                          'unit = "note"\nnoise_multiplier = 2\nexpected_lot = 1\nsampling_rate = 0.02\nledger = "run"')
        config = self.folder / "federation.toml"
        config.write_text(config.read_text().replace("patients = 50\n", ""))
        for command in (("eval", "perplexity", "--model", str(MODEL), "--text", "notes.csv"),
                        ("train-tokenizer", "--notes", "notes.csv", "--vocab", "260", "-o", "tokenizer.json"),
                        ("simulate", "federation.toml")):
            self.assertRegex(self.finish(*command), "warning: .*notes.csv: .*--similar-ids")

    def test_an_error_names_the_flag_that_the_command_has(self) -> None:
        (self.folder / "odd.csv").write_text("patient_id,first,second\n1,Chest clear.,Home tomorrow.\n")
        command = ("eval", "perplexity", "--model", str(MODEL), "--text", "odd.csv")
        self.assertIn("--notes-text ", self.refusal(*command))
        self.succeed(*command, "--notes-text", "second")

    def test_the_summary_counts_patients_and_findings(self) -> None:
        self.write_rtf()
        summary = json.loads(self.succeed("notes", "check", "notes.csv", "--json"))
        self.assertEqual([summary[key] for key in ("container", "median_notes", "most_notes", "findings")],
                         [None, 1, 1, {"rtf": 40}])


class BeforeChargingTest(ReadingTest):
    is_verbose = True

    def test_the_patients_are_named_before_the_forecast_and_are_not_shared(self) -> None:
        for command in ("train", "simulate"):
            errors = self.finish(command, "federation.toml")
            self.assertLess(errors.index(PATIENTS), errors.index("this run takes its epsilon"))
        self.succeed("report", "federation", "--shareable", "-o", "shared.html")
        for file in (self.folder / "shared.html", self.folder / "runs/federation/adapter/privacy_statement.json"):
            self.assertNotRegex(file.read_text(), "40 patients|patient_id|median")

    def test_a_doubt_about_one_hospital_stops_the_run(self) -> None:
        self.write_similar_ids()
        self.write_notes("other.csv")
        self.write_config("federation.toml", {"riverside": "other.csv", "st-anna": "notes.csv"})
        self.assertIn("similar_ids", self.refusal("simulate", "federation.toml"))
        self.assertIn("similar_ids", self.refusal("train", "federation.toml", "--hospital", "st-anna"))
        for name in ("runs", "other.csv.account", "accounts/hospitals/riverside"):
            self.assertFalse((self.folder / name).exists(), name)

    def test_a_hospital_with_a_doubt_contacts_nobody(self) -> None:
        self.write_similar_ids()
        self.provision()
        with socket.create_server(("127.0.0.1", 0)) as aggregator:
            self.write_site(aggregator.getsockname()[1])
            self.assertIn("similar_ids", self.refusal("join", "site.toml", "--first-use"))
            aggregator.setblocking(False)
            self.assertRaises(BlockingIOError, aggregator.accept)


class EarlierReadingTest(ReadingTest):
    """With markup = "keep", notes are read as release 522d9b0 read them."""

    def setUp(self) -> None:
        super().setUp()
        self.write_rtf()

    def test_a_run_resumes_only_under_its_reading(self) -> None:
        self.finish("train", "federation.toml", *KEEP)
        shutil.rmtree(self.folder / "runs/federation/adapter")  # as if it was killed after its last step
        resume = ("train", "federation.toml", "--resume", "federation")
        self.assertRegex(self.refusal(*resume), 'run federation cannot resume: .*RTF: 40.*markup = "keep"')
        self.assertIn("continues after step 1", self.finish(*resume, *KEEP))

    def test_a_simulation_is_neither_resumed_nor_evaluated_under_another_reading(self) -> None:
        self.finish("simulate", "federation.toml", *KEEP)
        convert = KEEP[1].replace("keep", "convert")
        self.assertRegex(self.refusal("simulate", "--resume", "federation", "--set", convert),
                         "run federation cannot resume: .*RTF: 40")
        self.assertIn("run federation may have trained on patients that are now held out",
                      self.refusal("eval", "extraction", "--run", "federation", "--markup", "convert"))

    def test_converted_notes_open_no_second_account(self) -> None:
        self.finish("train", "federation.toml", *KEEP)
        self.write_rtf("copy.csv")
        self.write_config("copy.toml", {"riverside": "copy.csv"})
        self.assertIn("overlap those of 'st-anna'", self.refusal("train", "copy.toml"))

    def test_converted_notes_get_no_second_budget_for_embeddings(self) -> None:
        embed = ("embed", "--model", str(MODEL), "--notes", "notes.csv", "--tokens", "8", "--epsilon", "4",
                 "--budget", "5")
        self.assertIn("gives 40 patients", self.finish(*embed, "--markup", "keep", "-o", "first"))
        self.assertIn("budget", self.refusal(*embed, "-o", "second"))


class FirstRulesTest(FrontEndTest):
    """The first reading rules leave out the measurements and the merge of these messages."""

    is_verbose = True
    FIRST = ("--set", 'hospital.0.notes={path = "notes.hl7", rules = "1"}')
    HEADER = "MSH|^~\\&|LAB||||20240101||ORU^R01|m|P|2.5\r"
    MERGE = f"{HEADER}PID|||p1\rMRG|p2\r"

    def setUp(self) -> None:
        """Leaves the run that the first rules made of the export."""
        super().setUp()
        self.notes = self.folder / "notes.hl7"
        reports = [f"{self.HEADER}PID|||p{i}\rOBX|1|TX|||Biopsy {i}.\r" for i in range(40)]
        self.notes.write_text("".join(reports))
        self.write_config("federation.toml", {"st-anna": "notes.hl7"}, "epsilon = 4\nbudget = 20")
        self.finish("train", "federation.toml")
        (self.folder / "runs/federation/reading_rules_3").unlink()
        self.export = "".join(f"{report}OBX|2|NM|^Size||{i}|mm\r" for i, report in enumerate(reports))
        self.notes.write_text(self.export)

    def test_only_the_stored_run_has_them_and_a_copy_gets_no_account(self) -> None:
        for setting in ((), self.FIRST):
            shutil.rmtree(self.folder / "runs/federation/adapter")
            self.assertIn("continues after step 1",
                          self.finish("train", "federation.toml", "--resume", "federation", *setting))
        self.assertIn("no key `rules`; remove it", self.refusal("train", "federation.toml", *self.FIRST))
        (self.folder / "copy.hl7").write_text(self.export)
        self.write_config("copy.toml", {"riverside": "copy.hl7"})
        self.assertIn("overlap those of 'st-anna'", self.refusal("train", "copy.toml"))

    def test_joined_patients_end_parallel_composition_and_hide_no_withdrawal(self) -> None:
        self.notes.write_text(self.export + self.MERGE)
        self.assertNotIn("now held out", self.refusal("eval", "extraction", "--run", "federation"))
        self.assertIn("other patients may be held out", self.finish("train", "federation.toml"))
        self.succeed("withdraw", "p2", "--yes")
        self.assertIn("withdrawn under IDs that it links", self.refusal("train", "federation.toml"))

    def test_a_withdrawal_does_not_explain_a_change_of_unknown_rules(self) -> None:
        self.succeed("withdraw", "p7", "--yes")
        self.notes.write_text(self.export.replace("Biopsy", "Smear") + self.MERGE)
        self.assertIn("patients that are now held out", self.refusal("eval", "extraction", "--run", "federation"))


if __name__ == "__main__":
    unittest.main()
