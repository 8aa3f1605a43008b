"""Times the review page in a browser, with 100,000 waiting cases of six fields, and prints medians in milliseconds.

usage: build/dev/tests/console/selenium/bin/python tests/console/worklist_speed.py BUILD CORPORA WORK

It is a measurement and no test. It repeats the reports of CORPORA/tcga-registry under new IDs, and keeps them in WORK.
"""

import csv
import gzip
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path

from console import PROGRAM, Browser, Console

CASES, REPEATS = 100_000, 9
# Runs an action, and waits for the frame that is drawn after the page's text has changed.
TIMED = """
const [action, selector, done] = arguments;
const text = () => document.querySelector(selector)?.textContent;
const [before, began] = [text(), performance.now()];
const look = () => requestAnimationFrame(text() && text() !== before
  ? () => setTimeout(() => done(performance.now() - began)) : look);
const [kind, value] = action;
if (kind === "go") location.hash = value;
if (kind === "key") document.body.dispatchEvent(new KeyboardEvent("keydown", { key: value, bubbles: true }));
const box = document.querySelector("[name=search]");
if (kind === "search") Object.assign(box, { value }).dispatchEvent(new Event("input"));
look();
"""


def fill_queue(corpus: Path, work: Path) -> None:
    def call(*words: str | Path) -> None:
        environment = os.environ | {"HIPPOCRYPT_HOME": str(work / "home")}
        subprocess.run([PROGRAM, *words], cwd=work, check=True, env=environment)

    with gzip.open(corpus / "reports.csv.gz", "rt", newline="") as file:
        texts = [row["text"] for row in csv.DictReader(file)]
    with (work / "cases.csv").open("w", newline="") as file:
        csv.writer(file).writerows([("patient_id", "note_id", "text"),
                                    *((f"P{i:06}", i, texts[i % len(texts)]) for i in range(CASES))])
    call("init", "--notes", corpus / "reports.csv.gz", "--split=none", "--label-file", corpus / "registry.csv",
         "--label=type,site,t,n,grade,side", "--names", corpus / "names.csv", "--effort=quick", "--internal")
    call("train", "study.toml")
    began = time.monotonic()
    call("classify", "cases.csv", "--run=study", "--accuracy=0.9,t=0.999", "-o", "rows.csv")
    print(f"classifying took {time.monotonic() - began:.0f} s")


def measure(browser: Browser) -> dict[str, list[float]]:
    times: dict[str, list[float]] = {}

    def timed(name: str, selector: str, *action: str) -> None:
        times.setdefault(name, []).append(browser.driver.execute_async_script(TIMED, action, selector))

    for turn in range(REPEATS):
        timed("the worklist", "main tbody", "go", "#/review/study/list")
        timed("a search", "main tbody", "search", f"p09{turn}99")
        timed("clearing the search", "main tbody", "search", "")
        timed("the first case", "main h2", "go", "#/review/study")
        timed("the next case", "main h2", "key", "s")
        timed("a decision", ".review", "key", "-")  # A random check has no answer that Enter could accept.
    return times


def main() -> None:
    corpora, work = (Path(word).resolve() for word in sys.argv[1:])
    work.mkdir(parents=True, exist_ok=True)
    if not (work / "rows.csv").exists():
        fill_queue(corpora / "tcga-registry", work)
    console, browser = Console(PROGRAM, folder=work), Browser(1366)
    try:
        browser.open(console)
        for name, times in measure(browser).items():
            print(f"| {name} | {statistics.median(times):.0f} | {max(times):.0f} |")
    finally:
        browser.close()
        console.close()


if __name__ == "__main__":
    main()
