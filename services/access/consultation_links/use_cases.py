from collections.abc import Collection
from datetime import timedelta
from uuid import UUID

from sqlalchemy import delete, insert, update
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Forbidden, NotFound
from infra.security.url_keys import digest, new_key
from services.access.consultation_links.models import ConsultationLink
from services.access.consultation_links.schemas import ConsultationLinksRequest, MemberKey

LIFETIME = timedelta(days=366)
"""Long enough to answer, and to read the results."""


def create_links(session: Session, request: ConsultationLinksRequest) -> list[MemberKey]:
    """A new link for each member. Earlier links keep working, and ended ones are deleted."""
    now = clock.now()
    session.execute(delete(ConsultationLink).where(ConsultationLink.created_at <= now - LIFETIME))
    links = [MemberKey(member_id=member_id, key=new_key()) for member_id in request.member_ids]
    common = {"consultation_id": request.consultation_id, "created_at": now}
    rows = [{"digest": digest(link.key), "member_id": link.member_id, **common} for link in links]
    session.execute(insert(ConsultationLink), rows)
    return links


def find_link(session: Session, key: str) -> tuple[ConsultationLink, UUID]:
    """The link with this key, and its member; NotFound or Forbidden if it does not work."""
    link = session.get(ConsultationLink, digest(key))
    if link is None or link.created_at + LIFETIME <= clock.now():
        raise NotFound("The link is incomplete, or older than a year. Copy all of it.")
    if link.member_id is None:
        raise Forbidden("The owner of this link is no longer a member.")
    return link, link.member_id


def withdraw_links(session: Session, member_ids: Collection[UUID]) -> None:
    """Withdraw the links of erased or merged members, and remove their member ids."""
    links = update(ConsultationLink).where(ConsultationLink.member_id.in_(member_ids))
    session.execute(links.values(member_id=None))
