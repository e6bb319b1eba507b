"""Ends what a change in the register makes void.

An event can arrive late or again, so each function leaves alone what was created after it.
"""

from collections.abc import Sequence
from datetime import datetime
from uuid import UUID

from sqlalchemy import delete, select, union
from sqlalchemy.orm import Session

from infra.events.event import Event
from services.access.consultation_links.use_cases import withdraw_links
from services.access.invitations.models import Invitation
from services.access.links.use_cases import erase_creators
from services.access.member_changes.schemas import MemberData
from services.access.passkeys.models import Passkey
from services.access.passkeys.use_cases import remove_passkeys
from services.access.posts.models import Post
from services.access.sessions.models import PersonSession
from services.access.sessions.use_cases import end_sessions, lock_member

Events = Sequence[Event[MemberData]]


def end_sign_ins(session: Session, events: Events) -> None:
    """End the sessions, passkeys and invitations of those who are no longer members."""
    for member_id, at in _concerning(session, events):
        end_sessions(session, PersonSession.member_id == member_id, PersonSession.opened_at <= at)
        remove_passkeys(session, Passkey.member_id == member_id, Passkey.created_at <= at)
        invitations = delete(Invitation).filter_by(member_id=member_id)
        session.execute(invitations.where(Invitation.created_at <= at))


def erase_members(session: Session, events: Events) -> None:
    member_ids = {event.data.member_id for event in events}
    end_sign_ins(session, events)
    withdraw_links(session, member_ids)
    erase_creators(session, [str(each) for each in member_ids])
    session.flush()
    session.execute(delete(Post).where(Post.member_id.in_(member_ids)))


def end_mailed_sign_ins(session: Session, events: Events) -> None:
    """End the sessions and invitations that came through a member's former address."""
    for member_id, at in _concerning(session, events):
        by_code = (PersonSession.member_id == member_id) & (PersonSession.method == "code")
        end_sessions(session, by_code, PersonSession.opened_at <= at)
        invitations = delete(Invitation).filter_by(member_id=member_id)
        session.execute(invitations.where(Invitation.cause != "setup", Invitation.created_at <= at))


def _concerning(session: Session, events: Events) -> list[tuple[UUID, datetime]]:
    """Lock the members who have anything to end. An import's many others cost one query."""
    ids = {event.data.member_id for event in events}
    columns = (PersonSession.member_id, Passkey.member_id, Invitation.member_id)
    known = set(session.scalars(union(*(select(each).where(each.in_(ids)) for each in columns))))
    for member_id in sorted(known):
        lock_member(session, member_id)
    return [
        (event.data.member_id, datetime.fromisoformat(event.time))
        for event in events
        if event.data.member_id in known
    ]
