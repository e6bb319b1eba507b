"""Personal links that let members answer a consultation."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Annotated
from uuid import UUID

from sqlalchemy import LargeBinary, delete, insert, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.recipients import AnswerLink, AnswerLinks, AnswerLinksRequest
from infra.core.errors import Forbidden, NotFound
from infra.database import Base, UtcDateTime
from infra.database.clock_leaps import trusted_now
from infra.localisation import clock
from infra.localisation.texts import ADDRESSES
from infra.security.link_tokens import digest, new_token
from infra.validation.fields import Text


class ConsultationLink(Base):
    """A link that lets one member answer a consultation.

    Only the hash of the link's token is stored. `member_id` is cleared when the link is revoked. If
    the member leaves the party, the link remains, but the campaign service rejects the answer.
    """

    __tablename__ = "consultation_link"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    consultation_id: Mapped[UUID]
    member_id: Mapped[UUID | None]
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)


@dataclass(frozen=True, kw_only=True)
class LinkTokenRequest:
    token: Annotated[str, Text(max_length=100)]


@dataclass(frozen=True, kw_only=True)
class AnswerTokenResponse:
    """A ten-minute token that lets the member read and answer this consultation."""

    consultation_id: UUID
    token: Annotated[str, Text(max_length=8000)]


LIFETIME = timedelta(days=366)
"""How long a consultation link is valid: long enough to answer and to read the results."""


def create_links(session: Session, request: AnswerLinksRequest) -> AnswerLinks:
    """Create a link for each member, and delete expired links.

    The members' earlier links keep working.
    """
    now = clock.now()
    expired_condition = ConsultationLink.created_at <= trusted_now(session) - LIFETIME
    session.execute(delete(ConsultationLink).where(expired_condition))
    tokens = {member_id: new_token() for member_id in request.member_ids}
    common = {"consultation_id": request.question_id, "created_at": now}
    rows = [
        {"digest": digest(token), "member_id": member_id, **common}
        for member_id, token in tokens.items()
    ]
    session.execute(insert(ConsultationLink), rows)
    links = [
        AnswerLink(member_id=member_id, path=f"{ADDRESSES['answer']}#r={token}")
        for member_id, token in tokens.items()
    ]
    return AnswerLinks(links=links)


def find_link(session: Session, token: str) -> tuple[ConsultationLink, UUID]:
    """Return the link with this token and its member's id.

    Raises NotFound if the link is unknown or expired, and Forbidden if it was revoked.
    """
    link = session.get(ConsultationLink, digest(token))
    if link is None or link.created_at + LIFETIME <= clock.now():
        raise NotFound("The link is incomplete, or older than a year. Copy all of it.")
    if link.member_id is None:
        raise Forbidden(
            "The link ended with its address or membership. Sign in to answer.",
            code="access_ended",
        )
    return link, link.member_id


def revoke_links(session: Session, member_ids: Collection[UUID]) -> None:
    """Revoke the members' links by clearing their member ids."""
    links = update(ConsultationLink).where(ConsultationLink.member_id.in_(member_ids))
    session.execute(links.values(member_id=None))
