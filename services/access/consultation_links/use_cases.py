from collections.abc import Collection
from datetime import timedelta
from uuid import UUID

from sqlalchemy import delete, insert, update
from sqlalchemy.orm import Session

from infra import clock
from infra.correspondence.recipients import AnswerLink, AnswerLinks, AnswerLinksRequest
from infra.errors import Forbidden, NotFound
from infra.security.url_keys import digest, new_key
from services.access.consultation_links.models import ConsultationLink

LIFETIME = timedelta(days=366)
"""A link stays valid long enough for the member to answer and read the results."""


def create_links(session: Session, request: AnswerLinksRequest) -> AnswerLinks:
    """Create a link for each member, and delete expired links.

    The members' earlier links keep working.
    """
    now = clock.now()
    session.execute(delete(ConsultationLink).where(ConsultationLink.created_at <= now - LIFETIME))
    keys = {member_id: new_key() for member_id in request.member_ids}
    common = {"consultation_id": request.question_id, "created_at": now}
    rows = [{"digest": digest(key), "member_id": each, **common} for each, key in keys.items()]
    session.execute(insert(ConsultationLink), rows)
    links = [AnswerLink(member_id=each, path=f"/svara#r={key}") for each, key in keys.items()]
    return AnswerLinks(links=links)


def find_link(session: Session, key: str) -> tuple[ConsultationLink, UUID]:
    """Return the link with this key and its member's id.

    Raises NotFound if the link is unknown or expired, and Forbidden if the member was erased or
    merged.
    """
    link = session.get(ConsultationLink, digest(key))
    if link is None or link.created_at + LIFETIME <= clock.now():
        raise NotFound("The link is incomplete, or older than a year. Copy all of it.")
    if link.member_id is None:
        raise Forbidden("The owner of this link is no longer a member.")
    return link, link.member_id


def withdraw_links(session: Session, member_ids: Collection[UUID]) -> None:
    """Revoke the links of erased or merged members by clearing their member ids."""
    links = update(ConsultationLink).where(ConsultationLink.member_id.in_(member_ids))
    session.execute(links.values(member_id=None))
