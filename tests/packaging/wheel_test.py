#!/usr/bin/env python3
"""The wheel works in a clean environment, and the notebook that comes with it runs."""

import json
import os
import platform
import subprocess
import unittest
import urllib.request
import venv
from pathlib import Path

from licences import licensed_parts
from scratch import BUILD, SHORT, SOURCE, Scratch, output_of

WITHOUT_PANDAS = f"""
import hippocrypt
settings = dict({SHORT}, **{{"run.rounds": 1, "training.warmup_steps": 0}})
budget = hippocrypt.train("train_one_hospital", settings=settings).budget_by_round()
assert budget._repr_html_() is None
print(budget)
"""


class Wheel(Scratch):
    def test_programs_and_notebook_run_from_it(self) -> None:
        output_of(SOURCE / "scripts/package", "wheel", self.folder / "wheels", BUILD)
        wheel = next((self.folder / "wheels").glob(f"*-py3-none-linux_{platform.machine()}.whl"))
        venv.create(self.folder / "user")
        programs = self.folder / "user/bin"
        install = (SOURCE / "build/python-tools/bin/pip", "--python", programs / "python", "install", "--no-compile",
                   "--disable-pip-version-check")
        output_of(*install, wheel)
        self.assertIn("RoundBudget(hospital='st-anna'",
                      output_of(programs / "python", "-c", WITHOUT_PANDAS, folder=self.folder))
        output_of(*install, "nbclient", "ipykernel", "pandas")

        package = next(self.folder.glob("user/lib/python*/site-packages/hippocrypt"))
        libraries = {library.name for library in package.glob("lib/*")}
        self.assertLessEqual({"libc.so.6", "libcurl.so.4", "libnghttp2.so.14"}, libraries)
        self.assertTrue(libraries & {"ld-linux-x86-64.so.2", "ld-linux-aarch64.so.1"})
        self.assertEqual(libraries - licensed_parts(package / "licenses"), set())
        self.assertTrue(list(package.parent.glob("hippocrypt-*.dist-info/licenses/NOTICE")))
        for program in ("hippocrypt", "hippocrypt-server", "hippocrypt-aggregator"):
            self.assertIn("hippocrypt ", output_of(programs / program, "--version", folder=self.folder))

        self.check_console(programs / "hippocrypt")
        self.check_character_sets(programs / "hippocrypt")
        self.check_worker(programs / "hippocrypt")

        notebook = json.loads((SOURCE / "python/examples/three_hospitals.ipynb").read_text(encoding="utf-8"))
        first = next(cell for cell in notebook["cells"] if cell["cell_type"] == "code")
        short = repr({**SHORT, "run.rounds": 2})
        first["source"] = [line.replace('{"run.rounds": 2}', short) for line in first["source"]]
        (self.folder / "short.ipynb").write_text(json.dumps(notebook), encoding="utf-8")
        output_of(programs / "jupyter", "execute", "--inplace", "short.ipynb", folder=self.folder)
        cells = json.loads((self.folder / "short.ipynb").read_text(encoding="utf-8"))["cells"]
        shown = json.dumps([cell["outputs"] for cell in cells if cell["cell_type"] == "code"])
        for part in ("round 2: 3 contributed", "loss_after", "northgate", "<iframe srcdoc="):
            self.assertIn(part, shown)

    def check_worker(self, program: Path) -> None:
        """It comes with the wheel and starts in the wheel's Python, which has no PyTorch."""
        done = subprocess.run([program, "generate", "--model=data/model", "--prompt=On", "--engine=torch"],
                              cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertIn("lacks the package torch", done.stderr)

    def check_character_sets(self, program: Path) -> None:
        """They come from the wheel, and not from the system."""
        (self.folder / "windows.csv").write_text("patient_id,text\n1,Frau Müller hat Fieber.\n", encoding="cp1252")
        done = subprocess.run([program, "notes", "convert", "windows.csv", "--encoding=cp1252", "-o", "windows.jsonl"],
                              cwd=self.folder, env={**os.environ, "LD_DEBUG": "files"}, capture_output=True, text=True,
                              check=True)
        self.assertIn("hippocrypt/lib/gconv/CP1252.so", done.stderr)
        self.assertIn("Müller", (self.folder / "windows.jsonl").read_text(encoding="utf-8"))

    def check_console(self, program: Path) -> None:
        """It starts the program again, through the loader that comes with it."""
        with subprocess.Popen([program, "console", "--port=0"], cwd=self.folder, stdout=subprocess.PIPE,
                              text=True) as console:
            assert console.stdout is not None
            address, token = console.stdout.readline().split()[-1].split("?token=")
            request = urllib.request.Request(address + "api/notes/check", headers={"Authorization": f"Bearer {token}"},
                                             data=b'{"path": "data/hospitals/lakeview.jsonl"}')
            with urllib.request.urlopen(request) as answer:
                self.assertEqual(json.load(answer)["notes"], 923)
            console.terminate()


if __name__ == "__main__":
    unittest.main()
