import time
from uuid import UUID, uuid4

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.mail.sending.bounces import failure_statuses, find_delivery_id, parse_headers
from services.mail.sending.imap import MAX_MESSAGE_BYTES
from tests.mail.sending.samples import BOUNCE_ADDRESS, notification

ID = UUID("0f6b1c1e-52f1-4a4b-9d55-7f0c2a3b4c5d")
POSTFIX = notification("postfix", ID)


def parse_bounce(raw: bytes) -> tuple[UUID | None, list[str]]:
    message = parse_headers(raw)
    return find_delivery_id(message, BOUNCE_ADDRESS), failure_statuses(message)


@pytest.mark.parametrize(
    ("name", "statuses"),
    [
        ("postfix", ["5.1.1"]),
        ("gmail_full", ["5.2.2"]),
        ("microsoft", ["5.1.10"]),
        ("exim", ["5.7.1"]),
        ("delay", []),
        ("holiday", []),
    ],
)
def test_only_failures_have_a_status(name: str, statuses: list[str]) -> None:
    assert parse_bounce(notification(name, ID)) == (ID, statuses)


def test_failed_action_with_temporary_status_is_a_failure() -> None:
    assert parse_bounce(notification("delay", ID).replace(b"delayed", b"failed")) == (ID, ["4.4.1"])


def test_return_address_may_change_case() -> None:
    assert parse_bounce(f"To: STUDS+{ID.hex.upper()}@Parti.Example\r\n\r\n".encode())[0] == ID


@pytest.mark.parametrize(
    "address",
    [
        "studs@parti.example",
        f"studs+{ID.hex}0@parti.example",
        f"annan.studs+{ID.hex}@parti.example",
        f"studs+{ID.hex}@parti.example.org",
    ],
)
def test_return_address_in_body_identifies_no_delivery(address: str) -> None:
    headers, _, body = POSTFIX.partition(b"\r\n\r\n")
    headers = headers.replace(f"studs+{ID.hex}@parti.example".encode(), address.encode())
    assert parse_bounce(headers + b"\r\n\r\n" + body)[0] is None


def test_attached_notification_is_ignored() -> None:
    own_id = uuid4()
    start = (
        f"To: studs+{own_id.hex}@parti.example\r\nContent-Type: multipart/mixed; boundary=b\r\n"
        "\r\n--b\r\nContent-Type: message/rfc822\r\n\r\n"
    )
    assert parse_bounce(start.encode() + POSTFIX + b"\r\n--b--\r\n") == (own_id, [])


def test_hostile_structure_is_read_quickly() -> None:
    level = b"Content-Type: multipart/report; boundary=%d\n\n--%d\n"
    nested = b"".join(level % (depth, depth) for depth in range(2000))
    parameters = b'Content-Type: multipart/report; boundary="' + b";" * MAX_MESSAGE_BYTES
    started = time.process_time()
    for raw in (nested.ljust(MAX_MESSAGE_BYTES, b"\n"), parameters):
        assert parse_bounce(raw) == (None, [])
    assert time.process_time() - started < 5


@pytest.mark.parametrize(
    "parameter",
    [b"boundary*=x''%ff", b"boundary*=idna''%ff", b"boundary*0=a; boundary*=b", b"\xff"],
)
def test_malformed_boundary_is_ignored(parameter: bytes) -> None:
    assert parse_bounce(b"Content-Type: multipart/report; " + parameter + b"\r\n\r\n--a") == (
        None,
        [],
    )


@given(st.integers(0, len(POSTFIX)), st.integers(0, 200), st.binary(max_size=20))
def test_damaged_notification_raises_nothing(start: int, length: int, noise: bytes) -> None:
    assert parse_bounce(POSTFIX[:start] + noise + POSTFIX[start + length :])[0] in (ID, None)
