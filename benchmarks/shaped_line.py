"""A TCP relay on the loopback interface with the bandwidth and the round trip of a real line."""

import contextlib
import queue
import socket
import threading
import time


class ShapedLine:
    """Listens on `port`. The shape may change at any time; each connection has it to itself."""

    def __init__(self, target: int) -> None:
        self.mbit = float("inf")
        self.round_trip = 0.0
        self.bytes = 0  # relayed so far, in both directions
        self.bytes_down = 0  # the part of them that came from the target
        self._counting = threading.Lock()
        self._target = target
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        while True:
            near = self._listener.accept()[0]
            try:
                far = socket.create_connection(("127.0.0.1", self._target))
            except ConnectionError:
                near.close()
                continue
            for source, sink in ((near, far), (far, near)):
                sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                pieces: queue.Queue[tuple[float, bytes]] = queue.Queue(64)
                threading.Thread(target=self._take, args=(source, pieces, source is far), daemon=True).start()
                threading.Thread(target=self._give, args=(pieces, sink), daemon=True).start()

    def _take(self, source: socket.socket, pieces: queue.Queue[tuple[float, bytes]], is_down: bool) -> None:
        free_at = 0.0
        with contextlib.suppress(OSError):
            while piece := source.recv(1 << 17):
                with self._counting:
                    self.bytes += len(piece)
                    self.bytes_down += len(piece) if is_down else 0
                free_at = max(free_at, time.monotonic()) + len(piece) * 8e-6 / self.mbit
                pieces.put((free_at + self.round_trip / 2, piece))
        pieces.put((0, b""))

    @staticmethod
    def _give(pieces: queue.Queue[tuple[float, bytes]], sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            for due, piece in iter(pieces.get, (0, b"")):
                if (wait := due - time.monotonic()) > 0:
                    time.sleep(wait)
                sink.sendall(piece)
            sink.shutdown(socket.SHUT_WR)
