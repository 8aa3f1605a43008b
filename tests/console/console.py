"""A console in a folder of its own, and a browser that looks at it."""

import contextlib
import http.client
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import tomllib
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar
from urllib.parse import urlsplit

try:
    from selenium import webdriver
    from selenium.common.exceptions import ElementClickInterceptedException, StaleElementReferenceException
    from selenium.webdriver.chrome.service import Service
    from selenium.webdriver.common.by import By
    from selenium.webdriver.remote.webelement import WebElement
except ImportError:  # The tests of the terminal use Console without a browser.
    webdriver = None

SOURCE = Path(__file__).resolve().parents[2]
PROGRAM = Path(sys.argv.pop(1)).resolve() / "cli/hippocrypt" if len(sys.argv) > 1 else Path("hippocrypt")
Found = TypeVar("Found")
# Clears aimedAt when that element is clicked, and keeps a stray click from reaching another one.
WATCH_CLICK = """
window.aimedAt = arguments[0];
window.watchClick ??= (event) => {
  if (!window.aimedAt) return;
  if (window.aimedAt.contains(event.target)) {
    window.aimedAt = null;
  } else {
    event.preventDefault();
    event.stopPropagation();
  }
};
addEventListener("click", window.watchClick, true);
"""


def need_a_browser() -> None:
    """Skips what cannot run here; on the machine that checks every change, that is a failure."""
    missing = [name for name in ("chromium", "chromedriver") if shutil.which(name) is None]
    assert webdriver is not None, "selenium is not installed; run this test with scripts/test console"
    if missing and os.environ.get("CI") == "true":
        raise AssertionError(f"{', '.join(missing)}: not installed; scripts/setup --test does it")
    if missing:
        raise unittest.SkipTest(f"{', '.join(missing)}: not installed")


class Console:
    """`hippocrypt console`, until it is closed."""

    def __init__(self, program: Path, *flags: str, folder: Path | None = None,
                 environment: dict[str, str] | None = None) -> None:
        self._scratch = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        self.folder = folder or Path(self._scratch.name)
        self.process = subprocess.Popen([program, "console", "--port=0", *flags], cwd=self.folder, text=True,
                                        stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                        env=os.environ | {"HIPPOCRYPT_HOME": str(self.folder / "home")}
                                        | (environment or {}))
        assert self.process.stdout is not None
        self.link = self.process.stdout.readline().removeprefix("console: ").strip()

    def send(self, method: str, path: str, body: object = None,
             headers: dict[str, str] | None = None) -> tuple[int, bytes]:
        """Asks as a program does, with the link's token."""
        link = urlsplit(self.link)
        with contextlib.closing(http.client.HTTPConnection(link.netloc, timeout=300)) as connection:
            connection.request(method, path, body if body is None or isinstance(body, bytes) else json.dumps(body),
                               {"Authorization": "Bearer " + link.query.removeprefix("token=")} | (headers or {}))
            answer = connection.getresponse()
            return answer.status, answer.read()

    def ask(self, path: str, body: object = None) -> dict[str, Any]:
        status, text = self.send("GET" if body is None else "POST", path, body)
        assert status == 200, (path, status, text)
        found: dict[str, Any] = json.loads(text)
        return found

    def until(self, path: str, holds: Callable[[dict[str, Any]], object]) -> dict[str, Any]:
        end = time.monotonic() + 300
        while not holds(state := self.ask(path)):
            assert time.monotonic() < end and state.get("status") != "failed", state
            time.sleep(0.1)
        return state

    def finished(self, path: str) -> dict[str, Any]:
        return self.until(path, lambda state: state["status"] == "finished")

    def signal_background(self, number: int) -> None:
        """Signals the jobs and parties that this console has started and that still run."""
        for file in self.folder.rglob("*log.pid"):
            with contextlib.suppress(OSError):
                if Path(f"/proc/{file.read_text()}/fd/1").samefile(file.with_suffix("")):
                    os.kill(int(file.read_text()), number)

    def interrupt(self) -> None:
        if self.process.returncode is None:
            self.process.send_signal(signal.SIGINT)
            self.process.communicate(timeout=20)

    def close(self) -> None:
        self.interrupt()
        self.signal_background(signal.SIGKILL)
        self._scratch.cleanup()


class Browser:
    """What a user does: looks for words, and clicks."""

    def __init__(self, width: int = 1100) -> None:
        options = webdriver.ChromeOptions()
        for flag in ("--headless=new", "--no-sandbox", "--disable-dev-shm-usage", f"--window-size={width},1400",
                     "--hide-scrollbars", "--disable-gpu", "--disable-background-networking",
                     "--disable-component-update"):
            options.add_argument(flag)
        options.accept_insecure_certs = True
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        self.driver = webdriver.Chrome(options=options, service=Service("/usr/bin/chromedriver"))
        self.clicks = 0
        self._downloads = tempfile.TemporaryDirectory()
        self.driver.execute_cdp_cmd("Browser.setDownloadBehavior",
                                    {"behavior": "allow", "downloadPath": self._downloads.name})

    def close(self) -> None:
        self.driver.quit()
        self._downloads.cleanup()

    def open(self, console: Console, page: str = "#/") -> None:
        self.driver.get(console.link)
        self.see("Training runs")
        self.go(page)

    def go(self, page: str) -> None:
        self.driver.execute_script("location.hash = arguments[0]", page)

    def wait(self, look: Callable[[], Found | None], what: str, seconds: float = 120) -> Found:
        end, pause = time.monotonic() + seconds, 0.03
        while time.monotonic() < end:
            try:
                found = look()
            except (StaleElementReferenceException, ElementClickInterceptedException):
                found = None
            if found:
                return found
            time.sleep(pause)
            pause = min(1.5 * pause, 0.5)  # Each look takes processor time from the work that it waits for.
        raise AssertionError(f"no {what} after {seconds} s; the page says:\n{self.text()[:2000]}")

    def text(self) -> str:
        return str(self.driver.find_element(By.TAG_NAME, "html").text)

    def see(self, words: str, seconds: float = 120) -> str:
        return self.wait(lambda: text if words in (text := self.text()) else None, f"'{words}'", seconds)

    def click(self, words: str, seconds: float = 120) -> None:
        """A button, link or choice with these words."""
        path = f"//*[self::button or self::a or self::label or self::summary][contains(normalize-space(), \"{words}\")]"

        def clicked() -> WebElement | None:
            # A live page may redraw the element before the click, which is then tried again.
            found = self.driver.find_elements(By.XPATH, path)
            ready = next((one for one in found if one.is_displayed() and one.is_enabled()), None)
            return ready if ready and self._hits(ready) else None

        self.wait(clicked, f"'{words}' to click", seconds)
        self.clicks += 1

    def _hits(self, target: WebElement) -> bool:
        """Clicks, and returns False if the page moved or replaced the target while the mouse was on its way."""
        self.driver.execute_script(WATCH_CLICK, target)
        try:
            target.click()
        finally:
            missed = self.driver.execute_script("const target = window.aimedAt; window.aimedAt = null; return !!target")
        return not missed

    def find(self, selector: str) -> WebElement:
        return self.wait(lambda: next(iter(self.driver.find_elements(By.CSS_SELECTOR, selector)), None), selector)

    def texts(self, selector: str) -> list[str]:
        script = "return [...document.querySelectorAll(arguments[0])].map((one) => one.textContent)"
        return list(self.driver.execute_script(script, selector))

    def choose_file(self, path: Path, name: str = "notes") -> None:
        self.find(f"input[type=file][name={name}]").send_keys(str(path))

    def choose(self, name: str, value: str) -> None:
        """Picks a value from a list."""
        self.wait(lambda: not self.find(f'select[name="{name}"] option[value="{value}"]').click(), value)

    def download(self, words: str, pattern: str) -> Path:
        self.click(words)
        folder = Path(self._downloads.name)
        return self.wait(lambda: next((one for one in folder.glob(pattern) if one.stat().st_size), None), pattern)

    def answer(self, label: str, value: str) -> None:
        """Types into the box with this label, and leaves it."""
        path = f"//label[contains(., \"{label}\")]//input"
        box = self.wait(lambda: next(iter(self.driver.find_elements(By.XPATH, path)), None), f"box '{label}'")
        box.send_keys(value + "\t")

    def fill(self, name: str, value: str) -> None:
        box = self.wait(lambda: next(iter(self.driver.find_elements(By.NAME, name)), None), f"box '{name}'")
        box.clear()
        box.send_keys(value)

    def configuration(self) -> dict[str, Any]:
        """Returns the draft that the wizard's last step shows."""
        text = self.wait(lambda: next((one for one in self.texts("pre") if "[run]" in one), None), "configuration")
        return tomllib.loads(text)

    def complaints(self) -> list[str]:
        """What the browser itself found wrong, such as what the Content-Security-Policy forbids."""
        return [entry["message"] for entry in self.driver.get_log("browser")]
