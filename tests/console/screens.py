"""Checks what the browser shows at three widths, light and dark. CONSOLE_PICTURES names a folder for screenshots."""

import base64
import functools
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from console import Browser

AXE = "4.14.1"


@functools.cache
def axe_source() -> str:
    """Returns nothing without npm, which one test reports by skipping."""
    if shutil.which("npm") is None:
        return ""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["npm", "install", "--silent", "--no-audit", "--prefix", folder, f"axe-core@{AXE}"], check=True)
        return Path(folder, "node_modules/axe-core/axe.min.js").read_text(encoding="utf-8")


def emulate(browser: Browser, width: int, scheme: str = "light") -> None:
    command = browser.driver.execute_cdp_cmd
    command("Emulation.setDeviceMetricsOverride",
            {"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": False})
    command("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]})


def violations(browser: Browser) -> list[tuple[str, str]]:
    if browser.driver.execute_script("return !window.axe"):
        browser.driver.execute_cdp_cmd("Runtime.evaluate", {"expression": axe_source()})
    browser.driver.set_script_timeout(120)
    found = browser.driver.execute_async_script(
        "axe.run({resultTypes: ['violations']}).then((all) => arguments[0](all.violations))")
    return [(one["id"], one["nodes"][0]["html"][:200]) for one in found]


def check_screen(browser: Browser, name: str) -> None:
    pictures = os.environ.get("CONSOLE_PICTURES")
    views = [(width, scheme) for width in (400, 1900, 1280) for scheme in ("dark", "light")]
    # A scheme changes only colours, so each width is measured once.
    for width, scheme in views if pictures else ((400, "dark"), (1900, "dark"), (1280, "light")):
        emulate(browser, width, scheme)
        if pictures:
            shot = browser.driver.execute_cdp_cmd("Page.captureScreenshot", {"captureBeyondViewport": True})
            Path(pictures, f"{name}-{width}-{scheme}.png").write_bytes(base64.b64decode(shot["data"]))
        needed = browser.driver.execute_script("return document.documentElement.scrollWidth")
        assert needed <= width, f"{name} needs {needed} of {width} pixels"
        if axe_source() and (width, scheme) in {(400, "dark"), (1280, "light")}:
            found = violations(browser)
            assert not found, f"{name}, {width}, {scheme}: {found}"


def printed_pages(browser: Browser, name: str) -> int:
    """Prints on paper that fits both A4 and Letter."""
    printed = browser.driver.execute_cdp_cmd("Page.printToPDF", {"paperWidth": 8.27, "paperHeight": 11})
    document = base64.b64decode(printed["data"])
    if pictures := os.environ.get("CONSOLE_PICTURES"):
        Path(pictures, f"{name}.pdf").write_bytes(document)
    return len(re.findall(rb"/Type /Page\b", document))
