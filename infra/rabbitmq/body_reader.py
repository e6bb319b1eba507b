"""Speeds up py-amqp by buffering reads and skipping message properties.

py-amqp makes nine system calls per message, and decodes properties that no subscription uses. This
module doubles the read rate (docs/performance.md). It uses no private API: it overrides
`read_frame` and passes a `frame_handler` to the connection.
"""

from collections.abc import Callable
from functools import lru_cache
from struct import pack, unpack_from
from typing import Any

import amqp
from amqp import method_framing, spec
from amqp.transport import TCPTransport
from kombu.transport import pyamqp

READ_BYTES = 64 * 1024
HEADER_BYTES, FRAME_END = 7, 0xCE
METHOD, HEADER, BODY = 1, 2, 3
DELIVER = pack(">HH", *spec.Basic.Deliver)

Frame = tuple[int, int, bytes]
"""An AMQP frame as (type, channel, payload)."""

Address = tuple[str, str]
"""The exchange and the routing key that a message was published with."""

OnBody = Callable[[bytes, Address, bool], None]
"""A callback that receives a message's body, address and redelivered flag."""


class BufferedTransport(TCPTransport):
    _unread = b""
    _next = 0

    def read_frame(self, unpack: Any = unpack_from) -> Frame:
        """Read the next frame. After a timeout, the next call resumes the same frame."""
        while True:
            start = self._next + HEADER_BYTES
            if len(self._unread) >= start:
                kind, channel, size = unpack(">BHI", self._unread, self._next)
                end = start + size
                if len(self._unread) > end:
                    break
            self._read_more()
        if self._unread[end] != FRAME_END:
            raise amqp.UnexpectedFrame(f"A frame ends in {self._unread[end]:#04x}.")
        self._next = end + 1
        return kind, channel, self._unread[start:end]

    def _read_more(self) -> None:
        received = self.sock.recv(READ_BYTES)
        if not received:
            self.connected = False
            raise OSError("The broker closed the connection.")
        self._unread = self._unread[self._next :] + received
        self._next = 0


class BufferedConnection(pyamqp.Connection):
    """A connection that uses BufferedTransport. TLS connections are already buffered."""

    def Transport(  # noqa: N802
        self, host: str, connect_timeout: float, ssl: Any = False, *limits: Any, **more: Any
    ) -> Any:
        if ssl:
            return super().Transport(host, connect_timeout, ssl, *limits, **more)
        return BufferedTransport(host, connect_timeout, *limits, **more)


class BodyTransport(pyamqp.Transport):
    Connection = BufferedConnection


def read_frames(connection: amqp.Connection) -> None:
    """Handle frames until the connection fails."""
    # `drain_events` does the same, but sets a timeout for each frame.
    read_frame = connection.transport.read_frame
    handle = connection.on_inbound_frame
    while True:
        handle(read_frame())


def body_handler(
    on_body: OnBody, connection: amqp.Connection, callback: Callable[..., None]
) -> Callable[[Frame], bool]:
    """Build a py-amqp `frame_handler` that passes each message body to `on_body`.

    Frames that are not part of a delivered message go to py-amqp's default handler.

    Use the connection only for consuming, and with only one channel. The handler assumes that the
    frames of different messages are never interleaved.
    """
    handle_other = method_framing.frame_handler(connection, callback)
    parts: list[bytes] = []
    missing_bytes = 0
    address = ("", "")
    is_redelivered = False

    def on_frame(frame: Frame) -> bool:
        nonlocal missing_bytes, address, is_redelivered
        kind, _, payload = frame
        if kind == METHOD and payload.startswith(DELIVER):
            # The redelivered flag follows the consumer tag (length in payload[4]) and the 8-byte
            # delivery tag.
            flag = 5 + payload[4] + 8
            is_redelivered = bool(payload[flag])
            address = _parse_address(payload[flag + 1 :])
        elif kind == HEADER:
            missing_bytes = unpack_from(">Q", payload, 4)[0]
        elif kind == BODY:
            parts.append(payload)
            missing_bytes -= len(payload)
        else:
            return bool(handle_other(frame))
        connection.bytes_recv += 1
        if kind == METHOD or missing_bytes:
            return False
        on_body(b"".join(parts), address, is_redelivered)
        parts.clear()
        return True

    return on_frame


@lru_cache(1024)
def _parse_address(names: bytes) -> Address:
    """Parse the exchange and the routing key, each prefixed with a length byte."""
    key = names[0] + 2
    return names[1 : key - 1].decode(errors="replace"), names[key:].decode(errors="replace")
