"""Applies changes in the member register to sessions, passkeys, invitations and links.

An event can arrive late or twice, so it never revokes a sign-in that is newer than the event.
Tokens and mailed links are revoked whatever their age.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from sqlalchemy import and_, delete, select, union
from sqlalchemy.orm import Session

from infra.domain.organisation.erasures import store_erasures
from infra.events.event import Event
from infra.programme.tree import Tree
from services.access.invitations.models import Invitation
from services.access.links.canvasses import erase_creators
from services.access.links.consultations import revoke_links
from services.access.links.revocations import revoke_tokens
from services.access.members.owners import erase_owners
from services.access.roles.holders import KnownRole
from services.access.sessions.models import PersonSession
from services.access.sessions.use_cases import lock_member, revoke_sessions
from services.access.sign_in.passkeys import Passkey, remove_passkeys


@dataclass(frozen=True, kw_only=True)
class MemberData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class LeftData(MemberData):
    rejoined: bool | None = None


@dataclass(frozen=True, kw_only=True)
class AddressData(MemberData):
    cause: str


Events = Sequence[Event[MemberData]]


def revoke_sign_ins(session: Session, events: Events) -> None:
    """Revoke the sessions, passkeys and invitations of former members."""
    for member_id, at in _lock_affected_members(session, events):
        revoke_sessions(
            session, PersonSession.member_id == member_id, PersonSession.opened_at <= at
        )
        remove_passkeys(session, Passkey.member_id == member_id, Passkey.created_at <= at)
        invitations = delete(Invitation).filter_by(member_id=member_id)
        session.execute(invitations.where(Invitation.created_at <= at))


def erase_members(session: Session, events: Events) -> None:
    member_ids = {event.data.member_id for event in events}
    store_erasures(session, member_ids)
    revoke_sign_ins(session, events)
    revoke_links(session, member_ids)
    erase_creators(session, [str(member_id) for member_id in member_ids])
    session.flush()
    session.execute(delete(KnownRole).where(KnownRole.member_id.in_(member_ids)))
    # An invitation is newer than the erasure if the appointment was handled late.
    session.execute(delete(Invitation).where(Invitation.member_id.in_(member_ids)))
    erase_owners(session, member_ids)


def revoke_mailed_sign_ins(session: Session, tree: Tree, events: Events) -> None:
    """Revoke the sessions, invitations and tokens obtained through a former e-mail address."""
    for member_id, at in _lock_affected_members(session, events):
        by_code_condition = and_(
            PersonSession.member_id == member_id, PersonSession.method == "code"
        )
        revoke_sessions(session, by_code_condition, PersonSession.opened_at <= at)
        invitations = delete(Invitation).filter_by(member_id=member_id)
        session.execute(invitations.where(Invitation.cause != "setup", Invitation.created_at <= at))
    for member_id in sorted({event.data.member_id for event in events}):
        revoke_tokens(session, tree, member_id, "address")


def revoke_single_sign_on_sessions(session: Session, tree: Tree, events: Events) -> None:
    """Revoke the single sign-on sessions and the tokens of members whose member number changed."""
    for member_id, at in _lock_affected_members(session, events):
        single_sign_on_condition = and_(
            PersonSession.member_id == member_id, PersonSession.method == "single_sign_on"
        )
        revoke_sessions(session, single_sign_on_condition, PersonSession.opened_at <= at)
    # As after a change of e-mail address, somebody else may have been signed in as the member.
    for member_id in sorted({event.data.member_id for event in events}):
        revoke_tokens(session, tree, member_id, "address")


def _lock_affected_members(session: Session, events: Events) -> list[tuple[UUID, datetime]]:
    """Lock the members with a session, passkey or invitation. Returns (member id, event time)."""
    ids = {event.data.member_id for event in events}
    columns = (PersonSession.member_id, Passkey.member_id, Invitation.member_id)
    known = set(
        session.scalars(union(*(select(column).where(column.in_(ids)) for column in columns)))
    )
    for member_id in sorted(known):
        lock_member(session, member_id)
    return [
        (event.data.member_id, datetime.fromisoformat(event.time))
        for event in events
        if event.data.member_id in known
    ]
