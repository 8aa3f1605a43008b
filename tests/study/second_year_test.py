"""A study's second year, with new patients, a new value and a further hospital."""

import json
import unittest

from parties import INVITATION, Process, StudyTest, free_address
from program import PROGRAM
from yearly_registry import SITES, write_export

FOUNDERS = ["east", "west", "north", "south"]
LABELS = "site=lung,site=colon,site=breast,t=T1,t=T2,t=T3"


class SecondYear(StudyTest):
    def export(self, hospital: str, year: str, first: int, sites: tuple[str, ...] = SITES) -> tuple[str, ...]:
        write_export(self.folder / f"{hospital}-{year}", range(first, first + 200), sites)
        return f"--notes=../{hospital}-{year}.csv", f"--label-file=../{hospital}-{year}-registry.csv"

    def create_registry(self) -> None:
        self.at("centre", "study", "create", "heart", "--aggregator", free_address(), "--hospital", *FOUNDERS,
                "--fields=site,t", f"--labels={LABELS}", "--effort=quick", "--epsilon=8", "--patients=200",
                "--rounds=6", "--set=task.case=patient")

    def test_it_takes_thirteen_commands_and_keeps_the_model(self) -> None:
        self.create_registry()
        for name in FOUNDERS:
            self.at(name, "study", "accept", INVITATION, f"--name={name}", *self.export(name, "one", 0),
                    "--where=status=final", "--yes")
        self.approve(*FOUNDERS)
        self.train(self.aggregator(), hospitals=FOUNDERS)
        self.assertIn("need a budget of about", self.at("centre", "study", "update", "--run=second"))

        said = self.at("centre", "study", "update", "--run=second", "--cohort=2025", "--labels=site=liver",
                       "--hospital", *FOUNDERS, "lakeside")
        self.assertRegex(said, r"aggregator.toml --from-adapter heart")
        self.assertNotIn("need a budget", said)
        sites = (*SITES, "liver")
        self.at("lakeside", "study", "accept", INVITATION, "--name=lakeside",
                *self.export("lakeside", "two", 0, sites), "--yes")
        self.approve("lakeside")
        aggregator = self.aggregator("--from-adapter=heart")
        for name in FOUNDERS:  # All patients of the south have been there before.
            terms = self.at(name, "study", "accept", *self.export(name, "two", 0 if name == "south" else 150, sites),
                            "--yes")
            self.assertIn('adds "site=liver"', terms)
            self.assertIn("Only the cohort 2025 is used", terms)
            self.assertIn("status=final", (self.folder / name / "site.toml").read_text())
        joined = [Process(self, name, PROGRAM, "join", "site.toml") for name in FOUNDERS]
        self.train(aggregator, *joined, hospitals=["lakeside"])

        self.assertIn("sends only noise", joined[-1].log.read_text())
        self.assertNotIn("1 patients", joined[-1].log.read_text())
        for party in ("centre", "east", "south", "lakeside"):
            model = json.loads(self.at(party, "budget", "second", "--statement", "--json"))["model"]
            self.assertEqual(model["status"], "private")
            self.assertAlmostEqual(model["epsilon"], 8, delta=0.01)
        self.assertIn("p_site=liver", self.at("lakeside", "classify", "../lakeside-two.csv", "--run=second"))

    def test_a_hospital_maps_its_spellings_before_it_consents(self) -> None:
        (self.folder / "names.csv").write_text("field,value,name\nsite,lung,\nt,T1,\nsite,colon,large bowel\n"
                                               "site,breast,\nt,T2,\nt,T3,\nt,,tumour stage\n")
        self.at("centre", "study", "create", "heart", "--aggregator", free_address(), "--hospital", *FOUNDERS,
                "--names=../names.csv", "--effort=quick", "--epsilon=8", "--patients=200", "--set=task.case=patient")
        accept = ("study", "accept", INVITATION, "--name=east", "--yes", *self.export("east", "one", 0))
        registry = self.folder / "east-one-registry.csv"
        registry.write_text(registry.read_text().replace(",T1", ",pT1").replace(",T2", ",2").replace(",T3", ",T3a"))
        self.refuses("east", "'pT1' for 'T1'.*--value-map", *accept)
        self.assertIn("proposal for 3", Process(self, "east", PROGRAM, *accept, "--value-map=values.csv").ends(2))
        self.assertFalse((self.folder / "east/site.toml").exists())
        rows = (self.folder / "east/values.csv").read_text().splitlines()
        self.assertCountEqual([row.rpartition(",")[0] for row in rows[1:]], ["t,pT1,T1", "t,2,T2", "t,T3a,T3"])
        self.assertNotIn("does not list", self.at("east", *accept, "--value-map=values.csv"))
        self.assertIn("values.csv", (self.folder / "east/site.toml").read_text())
        self.assertIn("site=colon: large bowel", (self.folder / "east/federation.toml").read_text())

    def test_every_flag_of_accept_is_used_or_refused(self) -> None:
        self.create_registry()
        accept = ("study", "accept", INVITATION, "--yes")
        self.at("east", *accept, "--name=east", *self.export("east", "one", 0), "--where=status=final")
        site = self.folder / "east/site.toml"
        self.at("east", *accept, self.export("east", "corrected", 0)[1])
        self.assertRegex(site.read_text(), r"east-corrected-registry.*east-one\.csv.*status=final")
        self.at("east", *accept, "--where", "")
        self.assertNotIn("status=final", site.read_text())
        self.refuses("east", "leave out --start", *accept, "--start=adapter")
        self.approve("east")
        answer = ("study", "accept", "../centre/east.answer")
        self.refuses("east", "an answer changes no settings", *answer, "--where=status=final")
        self.refuses("east", "another fingerprint", *answer, "--fingerprint=0000")
        self.refuses("east", "that of east", *answer, "--name=west")


if __name__ == "__main__":
    unittest.main()
