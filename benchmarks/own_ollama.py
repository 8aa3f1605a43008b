"""Starts an Ollama with a port and a home folder of its own."""

import os
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager

from local_parties import free_port


@contextmanager
def own_ollama() -> Iterator[dict[str, str]]:
    """Yields the environment in which `ollama` reaches that server."""
    with tempfile.TemporaryDirectory() as home:
        environment = os.environ | {"HOME": home, "OLLAMA_MODELS": home, "OLLAMA_NO_CLOUD": "1",
                                    "OLLAMA_HOST": f"127.0.0.1:{free_port()}"}
        with subprocess.Popen(["ollama", "serve"], env=environment, stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL) as server:
            try:
                while subprocess.run(["ollama", "list"], env=environment, capture_output=True, check=False).returncode:
                    assert server.poll() is None, "Ollama's server has ended"
                    time.sleep(1)
                yield environment
            finally:
                server.terminate()
