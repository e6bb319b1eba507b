"""Records bounces, and has an e-mail address flagged when it keeps bouncing."""

import re
from dataclasses import dataclass
from datetime import datetime, timedelta
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.events import outbox
from infra.localisation import clock
from services.mail.events import MailEvent
from services.mail.messages.course_offers import CourseOfferBounced, publish_offer
from services.mail.messages.deliveries import Delivery, settle
from services.mail.messages.households import share_bounce

BOUNCES_TO_FLAG_ADDRESS = 3
"""How many consecutive bounces, at least a day apart, mark an e-mail address as not working.

Two would be too few, because large providers have rejected valid addresses for two days.
"""

BOUNCES_TO_BLAME_RELAY = 5
"""The number of bounces of one message at which the SMTP relay is blamed, not the recipients.

The relay is blamed only if most of the message's deliveries have bounced.
"""

MIN_BOUNCE_INTERVAL = timedelta(days=1)
EVIDENCE_RETENTION = timedelta(days=365)

NO_SUCH_ADDRESS = re.compile(r"5\.(1\.(1|2|3|6|10)|4\.4)")
"""Status codes for an unknown mailbox or domain, a malformed address, or a moved mailbox."""

BLOCKED = re.compile(r"[45]\.(6\.\d+|7\.(?!13$)\d+|1\.[78]|2\.3|3\.4|4\.5)")
"""Status codes that blame the sender's reputation, address or quota, or the message itself.

5.7.13 is left out, because it means that the recipient's account is disabled.
"""


@dataclass(frozen=True, kw_only=True)
class AddressBounced(MailEvent, subject="person/{person_id}"):
    """Mail to a member or prospect bounced on three occasions in a row, the first at `since`.

    `address_id` is an opaque id of the e-mail address, which only the membership service can use.

    This event is published again if more mail to the same e-mail address bounces.
    """

    person_id: UUID
    address_id: UUID
    since: datetime


def reason_of(status: str | None) -> str:
    """Return a bounced delivery's reason for a status code (RFC 3463), such as `5.1.1`."""
    if NO_SUCH_ADDRESS.fullmatch(status or ""):
        return "no_such_address"
    return "blocked" if BLOCKED.fullmatch(status or "") else "returned"


def record_bounce(session: Session, delivery: Delivery, reason: str) -> None:
    """Record that a locked delivery was refused or came back."""
    settle(session, delivery, "bounced", reason)
    publish_offer(session, CourseOfferBounced, delivery)
    for bounced_delivery in (delivery, *share_bounce(session, delivery)):
        _judge_address(session, bounced_delivery)


def _judge_address(session: Session, delivery: Delivery) -> None:
    """Publish `AddressBounced` if the delivery's e-mail address has now bounced often enough."""
    if not (delivery.addressee_id and delivery.address_id) or delivery.reason == "blocked":
        return
    run = _find_run(session, delivery)
    if len(run) < BOUNCES_TO_FLAG_ADDRESS:
        return
    counted_times = _counted_times(session, run)
    if len(counted_times) >= BOUNCES_TO_FLAG_ADDRESS:
        latest_times = counted_times[:BOUNCES_TO_FLAG_ADDRESS]
        bounced = AddressBounced(
            person_id=delivery.addressee_id,
            address_id=delivery.address_id,
            since=min(latest_times),
        )
        outbox.append(session, bounced)


def _counted_times(session: Session, run: list[tuple[UUID, datetime]]) -> list[datetime]:
    """Return the times of the bounces that count against the e-mail address, newest first.

    For example, two bounces on Monday morning and one on Friday count as two. A message that
    bounced for most of its recipients does not count, because that points to the SMTP relay.
    """
    times: list[datetime] = []
    for message_id, at in run:
        is_a_day_apart = not times or times[-1] - at >= MIN_BOUNCE_INTERVAL
        if is_a_day_apart and not _has_mostly_returned(session, message_id):
            times.append(at)
    return times


def _has_mostly_returned(session: Session, message_id: UUID) -> bool:
    """Whether a message has BOUNCES_TO_BLAME_RELAY bounces or more, and fewer sent mails."""
    count = select(func.count()).where(Delivery.message_id == message_id)
    returned = session.scalar(count.where(Delivery.state == "bounced")) or 0
    if returned < BOUNCES_TO_BLAME_RELAY:
        return False
    return returned > (session.scalar(count.where(Delivery.state == "sent")) or 0)


def _find_run(session: Session, delivery: Delivery) -> list[tuple[UUID, datetime]]:
    """Return (message id, time) for the recipient's unbroken series of bounces, newest first.

    The series is the one that includes `delivery`. For example, mails 1 to 5 were sent, bounced,
    bounced, sent and bounced. If `delivery` is mail 2, the series is mails 3 and 2.

    Blocked messages are ignored, because one wrong DNS record would otherwise flag the e-mail
    addresses of all of a provider's users.
    """
    session.flush()
    # A delivery that the relay refused has no `sent_at`.
    tried_at = func.coalesce(Delivery.sent_at, Delivery.due_at)
    query = select(Delivery.message_id, Delivery.state, Delivery.reason, tried_at).where(
        Delivery.addressee_id == delivery.addressee_id,
        Delivery.address_id == delivery.address_id,
        Delivery.state.in_(("sent", "bounced")),
        tried_at > clock.now() - EVIDENCE_RETENTION,
    )
    run: list[tuple[UUID, datetime]] = []
    run_has_delivery = False
    for message_id, state, reason, at in session.execute(query.order_by(tried_at.desc())):
        if message_id == delivery.message_id:
            run_has_delivery = True
        if state == "bounced":
            if reason != "blocked":
                run.append((message_id, at))
        elif run_has_delivery:
            break  # This mail arrived, so the series began after it.
        else:
            run.clear()  # This mail arrived, so the newer bounces are another series.
    return run
