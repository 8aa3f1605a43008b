"""Copies what a release stored to where a test may change it."""

import os
import shutil

from program import SOURCE, ProgramTest

SAMPLES = SOURCE.parent / "shared/released"


class SampleTest(ProgramTest):
    def copy_sample(self, release: str) -> None:
        if not SAMPLES.is_dir() and os.environ.get("CI") != "true":
            self.skipTest("the data of the releases is not here")
        shutil.copytree(SAMPLES / release, self.folder, dirs_exist_ok=True, copy_function=shutil.copyfile)
        for path in (self.folder, *self.folder.rglob("*")):
            path.chmod(0o700 if path.is_dir() else 0o600)
        for path in (*self.folder.rglob("*.json"), *self.folder.rglob("*.toml")):
            path.write_text(path.read_text().replace("/srv/study", str(self.folder)))
        self.environment["HIPPOCRYPT_HOME"] = str(self.folder / "home")
