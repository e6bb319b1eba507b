"""Says why mail waits. No answer depends on sign-in codes, since only members are sent those."""

from dataclasses import dataclass
from datetime import datetime
from typing import Literal

from sqlalchemy.orm import Session

from infra.config.mail_settings import Quota
from infra.observability import outages
from services.mail.sending.quota import count_remaining, find_renewal
from services.mail.sending.relay_pauses import find_paused_relay


@dataclass(frozen=True, kw_only=True)
class Pause:
    """Why mail waits: the SMTP relay is `down` or keeps `refusing`, or the `quota` is used up.

    `reply` is the last refusal, without e-mail addresses. Sending is tried again from `until`.
    """

    reason: Literal["down", "refusing", "quota"]
    reply: str | None = None
    since: datetime | None = None
    until: datetime | None = None


def find_pause(session: Session, quota: Quota | None, priority: int) -> Pause | None:
    """Return why mail of a priority waits, if it does."""
    if quota and not count_remaining(session, quota)[priority]:
        return Pause(reason="quota", until=find_renewal(session, quota))
    if outages.mail_server().is_down:
        return Pause(reason="down")
    if relay := find_paused_relay(session):
        return Pause(
            reason="refusing", reply=relay.reply, since=relay.started_at, until=relay.paused_until
        )
    return None
