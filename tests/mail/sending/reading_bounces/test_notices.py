import time
from typing import NamedTuple
from uuid import UUID, uuid4

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.mail.sending.reading_bounces.imap import MAX_MESSAGE_BYTES
from services.mail.sending.reading_bounces.notices import BounceNotice, read_bounce_notice
from services.mail.sending.reading_bounces.use_cases import find_delivery_id
from tests.mail.sending.reading_bounces.samples import (
    BOUNCE_ADDRESS,
    complaint,
    notification,
    plain_notice,
)

ID = UUID("0f6b1c1e-52f1-4a4b-9d55-7f0c2a3b4c5d")
POSTFIX = notification("postfix", ID)


OTHER = BounceNotice("other")
DAEMON = "From: MAILER-DAEMON@post.example"
PERSON = "From: asa@post.example"


class ParsedBounce(NamedTuple):
    delivery_id: UUID | None
    notice: BounceNotice


def parse_bounce(raw: bytes) -> ParsedBounce:
    notice = read_bounce_notice(raw)
    return ParsedBounce(find_delivery_id(raw, notice, BOUNCE_ADDRESS), notice)


@pytest.mark.parametrize(
    ("name", "notice"),
    [
        ("postfix", BounceNotice("failure", "5.1.1")),
        ("gmail_full", BounceNotice("failure", "5.2.2")),
        ("microsoft", BounceNotice("failure", "5.1.10")),
        ("exim", BounceNotice("failure", "5.7.1")),
        ("delay", OTHER),
        ("holiday", OTHER),
    ],
)
def test_only_failures_have_a_status(name: str, notice: BounceNotice) -> None:
    bounce = parse_bounce(notification(name, ID))
    assert bounce.delivery_id == ID
    assert bounce.notice == notice


@pytest.mark.parametrize(
    ("action", "notice"), [(b"failed", BounceNotice("failure", "4.4.1")), (b"relayed", OTHER)]
)
def test_action_decides_over_status(action: bytes, notice: BounceNotice) -> None:
    assert read_bounce_notice(notification("delay", ID).replace(b"delayed", action)) == notice


@pytest.mark.parametrize(
    ("headers", "text", "status"),
    [
        (DAEMON, "Sorry, no mailbox here by that name. (#5.1.1)", "5.1.1"),
        (f"{DAEMON}\nAuto-Submitted: auto-replied\nIn-Reply-To: <a@b>", "Unrouteable", None),
        ("From: system@post.example\nSubject: Fel", "Brevet kom inte fram.", None),
        (DAEMON, "554 Service not available. IP address is block listed.", "5.7.1"),
        (DAEMON, "Gone.\n\nReceived: by relay\n\nItem 5.7.1 has been delayed.", None),
    ],
)
def test_unknown_format_is_a_failure(headers: str, text: str, status: str | None) -> None:
    assert read_bounce_notice(plain_notice(ID, headers, text)) == BounceNotice("failure", status)


@pytest.mark.parametrize(
    ("headers", "text"),
    [
        (f"{DAEMON}\nSubject: Warning: message 1a delayed 24 hours", "451 4.7.1"),
        (f"{DAEMON}\nSubject: Delivery Status Notification (Delay)", "451 4.2.2"),
        (DAEMON, "This is a warning only. You need not do anything."),
        (f"{PERSON}\nAuto-Submitted: auto-replied", "Semester"),
        (f"{PERSON}\nSubject: Autosvar: Nytt", "Semester"),
        (f"{PERSON}\nIn-Reply-To: <a@parti.example>", "Tack!"),
        (f"{PERSON}\nContent-Type: message/disposition-notification", "Disposition: displayed"),
    ],
)
def test_warnings_replies_and_receipts_are_no_failures(headers: str, text: str) -> None:
    assert read_bounce_notice(plain_notice(ID, headers, text)) == OTHER


@pytest.mark.parametrize(
    ("feedback", "delivery_id", "notice"),
    [
        ("abuse", ID, BounceNotice("complaint")),
        ("auth-failure", None, OTHER),
        ("not-spam", None, OTHER),
    ],
)
def test_complaint_names_its_delivery_in_the_body(
    feedback: str, delivery_id: UUID | None, notice: BounceNotice
) -> None:
    bounce = parse_bounce(complaint(ID, feedback))
    assert bounce.delivery_id == delivery_id
    assert bounce.notice == notice


def test_outlook_complaint_needs_no_feedback_part() -> None:
    text = "--b\nContent-Type: message/rfc822\n\nX-HmXmrOriginalRecipient: asa@post.example"
    raw = plain_notice(ID, "Content-Type: multipart/mixed; boundary=b", text)
    assert read_bounce_notice(raw) == BounceNotice("complaint")


def test_return_address_may_change_case() -> None:
    bounce = parse_bounce(f"To: STUDS+{ID.hex.upper()}@Parti.Example\r\n\r\n".encode())
    assert bounce.delivery_id == ID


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
    assert parse_bounce(headers + b"\r\n\r\n" + body).delivery_id is None


def test_attached_notification_is_ignored() -> None:
    own_id = uuid4()
    start = (
        f"To: studs+{own_id.hex}@parti.example\r\nContent-Type: multipart/mixed; boundary=b\r\n"
        "Auto-Submitted: auto-replied\r\n\r\n--b\r\nContent-Type: message/rfc822\r\n\r\n"
    )
    bounce = parse_bounce(start.encode() + POSTFIX + b"\r\n--b--\r\n")
    assert bounce.delivery_id == own_id
    assert bounce.notice == OTHER


@pytest.mark.slow
def test_hostile_structure_is_read_quickly() -> None:
    level = b"Content-Type: multipart/report; boundary=%d\n\n--%d\n"
    nested = b"".join(level % (depth, depth) for depth in range(2000))
    parameters = b'Content-Type: multipart/report; boundary="' + b";" * MAX_MESSAGE_BYTES
    started = time.process_time()
    for raw in (
        nested.ljust(MAX_MESSAGE_BYTES, b"\n"),
        parameters,
        b"\n--a" * 60_000,
        b"\n" * MAX_MESSAGE_BYTES,
    ):
        assert parse_bounce(raw).delivery_id is None
    assert time.process_time() - started < 5


@pytest.mark.parametrize(
    "parameter",
    [b"boundary*=x''%ff", b"boundary*=idna''%ff", b"boundary*0=a; boundary*=b", b"\xff"],
)
def test_malformed_boundary_is_ignored(parameter: bytes) -> None:
    bounce = parse_bounce(b"Content-Type: multipart/report; " + parameter + b"\r\n\r\n--a")
    assert bounce.delivery_id is None


@given(st.integers(0, len(POSTFIX)), st.integers(0, 200), st.binary(max_size=20))
def test_damaged_notification_raises_nothing(start: int, length: int, noise: bytes) -> None:
    bounce = parse_bounce(POSTFIX[:start] + noise + POSTFIX[start + length :])
    assert bounce.delivery_id in (ID, None)
