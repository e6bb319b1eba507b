"""Tests that AMQP frames and message bodies are reassembled from partial socket reads."""

import socket
from collections.abc import Iterator
from struct import pack
from typing import Any
from unittest.mock import Mock

import amqp
import pytest

from infra.rabbitmq.body_reader import DELIVER, Address, BufferedTransport, body_handler

HEARTBEAT = (8, 0, b"")
CANCEL = (1, 1, pack(">HH", 60, 30) + b"\x03tag\x01")


def frame(kind: int, channel: int, payload: bytes) -> bytes:
    return pack(">BHI", kind, channel, len(payload)) + payload + b"\xce"


def content(body: bytes, piece: int = 100, *, again: bool = False) -> list[tuple[int, int, bytes]]:
    """Return the AMQP frames that deliver `body`."""
    names = b"\x0fcampaign.events\x07visited"
    deliver = (1, 1, DELIVER + b"\x03tag" + pack(">Q?", 1, again) + names)
    header = (2, 1, pack(">HHQH", 60, 0, len(body), 0))
    return [deliver, header, *((3, 1, body[at : at + piece]) for at in range(0, len(body), piece))]


@pytest.fixture
def ends() -> Iterator[tuple[socket.socket, BufferedTransport]]:
    ours, theirs = socket.socketpair()
    ours.settimeout(0.05)
    transport = BufferedTransport("nowhere", 1)
    transport.sock = ours
    transport.connected = True
    with ours, theirs:
        yield theirs, transport


@pytest.mark.slow
def test_frames_are_reassembled_from_partial_reads(ends: Any) -> None:
    theirs, transport = ends
    frames = [*content(b"x" * 250), HEARTBEAT, *content(b"")]
    sent = b"".join(frame(*one) for one in frames)
    found = []
    for start in range(0, len(sent), 7):
        theirs.sendall(sent[start : start + 7])
        try:
            while True:
                found.append(transport.read_frame())
        except TimeoutError:
            pass
    assert found == frames


def test_frame_larger_than_read_buffer_is_read_whole(ends: Any) -> None:
    theirs, transport = ends
    large = (3, 1, bytes(131_064))
    theirs.setblocking(False)
    rest, found = memoryview(frame(*large)), None
    while found is None:
        if rest:
            rest = rest[theirs.send(rest) :]
        try:
            found = transport.read_frame()
        except TimeoutError:
            continue
    assert found == large


def test_frame_with_wrong_end_byte_is_rejected(ends: Any) -> None:
    theirs, transport = ends
    theirs.sendall(frame(*HEARTBEAT)[:-1] + b"\x00")
    with pytest.raises(amqp.UnexpectedFrame):
        transport.read_frame()


def test_read_raises_after_broker_closes_connection(ends: Any) -> None:
    theirs, transport = ends
    theirs.sendall(frame(*HEARTBEAT))
    theirs.close()
    assert transport.read_frame() == HEARTBEAT
    with pytest.raises(OSError, match="closed"):
        transport.read_frame()
    assert not transport.connected


def test_message_bodies_are_assembled_from_frames() -> None:
    connection = Mock(bytes_recv=0)
    others = Mock()
    bodies: list[tuple[bytes, Address, bool]] = []
    handle = body_handler(lambda *body: bodies.append(body), connection, others)
    frames = [*content(b"a" * 250), HEARTBEAT, *content(b""), CANCEL, *content(b"c", again=True)]
    ready = [handle(one) for one in frames]
    address = ("campaign.events", "visited")
    assert bodies == [(b"a" * 250, address, False), (b"", address, False), (b"c", address, True)]
    assert [call.args[1] for call in others.call_args_list] == [(60, 30)]
    assert ready == [False] * 4 + [True, False] + [False, True, True] + [False, False, True]
    assert connection.bytes_recv == len(frames)
