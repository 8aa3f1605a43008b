"""Asks a `hippocrypt serve` that was started with TOKEN_FLAG in a test's folder."""

import urllib.request
from pathlib import Path

TOKEN_FLAG = "--token-file=token"


def token_header(folder: Path) -> dict[str, str]:
    return {"Authorization": "Bearer " + (folder / "token").read_text().strip()}


def token_opener(folder: Path) -> urllib.request.OpenerDirector:
    """Returns a client that sends the token, and uses no proxy."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    opener.addheaders = list(token_header(folder).items())
    return opener
