"""A hospital sees how its label file is joined before it accepts a study."""

import unittest

from parties import StudyTest


class LabelJoinTest(StudyTest):
    def test_the_review_shows_a_doubtful_join(self) -> None:
        self.create(hospitals=("north", "south"))
        command = self.acceptance("north")
        (self.folder / "north.csv").write_text("mrn,text\n" + "".join(f"{i},Seen on day {i}.\n" for i in range(1, 31)))
        (self.folder / "codes.csv").write_text("mrn,tumour_id,site\n1,1,lung\n1,2,colon\n")
        review = " ".join(self.at("north", *command, "--label-file", "../codes.csv", "--yes").split())
        self.assertIn("notes without a row: 29", review)
        self.assertIn("differ in tumour_id", review)


if __name__ == "__main__":
    unittest.main()
