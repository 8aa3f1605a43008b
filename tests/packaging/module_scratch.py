"""Makes the Python module importable, over the program of the build folder that the command line names."""

import os
import sys
from pathlib import Path

from scratch import BUILD, SOURCE, Scratch

os.environ["HIPPOCRYPT_PROGRAM"] = str(BUILD / "cli/hippocrypt")
sys.path.insert(0, str(SOURCE / "python"))


class ModuleScratch(Scratch):
    """Tests that work in their shared folder, with a ledger home in it."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.addClassCleanup(os.chdir, Path.cwd())
        os.chdir(cls.folder)
        os.environ["HIPPOCRYPT_HOME"] = str(cls.folder / "home")
