"""Invitations with which role holders register a passkey.

An appointment or another officer creates an invitation in the state `waiting`. A job takes it with
`claim_next` and mails a link with a secret token. When the holder follows the link and registers a
passkey, `use_invitation` deletes the invitation. A member has at most one at a time.

An invitation with the cause `setup` comes from the operator. It is valid without a held role.
"""

from collections.abc import Sequence
from datetime import datetime, timedelta
from uuid import UUID, uuid4

from sqlalchemy import ColumnElement, and_, delete, exists, func, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound
from infra.database.idempotent_create import ID_IN_USE
from infra.database.job_records import take_first
from infra.database.paging import Page, page
from infra.database.queries import bool_filter, equality_filters, subtree_condition
from infra.domain.organisation.held_roles import RoleData
from infra.domain.organisation.roles import LEADERS, OFFICER_ROLES
from infra.events import outbox
from infra.events.event import Event
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.link_tokens import digest
from infra.validation.schema import from_attributes
from services.access.invitations.models import Invitation, InvitationIssued, State
from services.access.invitations.schemas import AppointmentData, Holder, HoldersQuery
from services.access.links.revocations import revoke_tokens
from services.access.roles.holders import KnownRole, grant_covers_unit
from services.access.sessions.models import PersonSession
from services.access.sessions.use_cases import after_restore_condition, lock_member, revoke_sessions
from services.access.sign_in.passkeys import Passkey, remove_passkeys

INVITATION_NOT_FOUND = (
    "The invitation is incomplete, used or too old. Ask your chair for a new one."
)


def open_condition() -> ColumnElement[bool]:
    """SQL condition: a passkey invitation is unexpired, and is for a held role or for setup."""
    role_condition = exists().where(
        KnownRole.member_id == Invitation.member_id,
        KnownRole.unit == Invitation.unit,
        KnownRole.held_condition(),
    )
    current_condition = and_(
        Invitation.expires_at > clock.now(), after_restore_condition(Invitation.created_at)
    )
    return current_condition & (role_condition | (Invitation.cause == "setup"))


def find_invitation(session: Session, token: str) -> Invitation:
    """Return the valid invitation with this token, or raise NotFound."""
    invitation = session.scalar(
        select(Invitation).filter_by(digest=digest(token)).where(open_condition())
    )
    if invitation is None:
        raise NotFound(INVITATION_NOT_FOUND)
    return invitation


def list_holders(session: Session, tree: Tree, query: HoldersQuery) -> Page[Holder]:
    """Return a page of held roles, each saying whether its holder has a passkey or is invited.

    The roles are in `query.unit` and below. The optional filter `own` selects those in the unit
    itself, `children` those one level down, and `leaders` those that may appoint officers.
    """
    statement = select(KnownRole).where(
        KnownRole.held_condition(),
        subtree_condition(KnownRole.unit, tree, query.unit),
        bool_filter(KnownRole.unit == query.unit, query.own),
        bool_filter(KnownRole.unit.in_(tree.children(query.unit)), query.children),
        bool_filter(KnownRole.role.in_(LEADERS), query.leaders),
        *equality_filters(KnownRole, query, "role"),
    )
    roles = page(session, statement, (KnownRole.role_id,), query, ascending=True)
    return Page(describe_holders(session, tree, [*roles.items]), roles.next)


def describe_holders(session: Session, tree: Tree, roles: list[KnownRole]) -> list[Holder]:
    """Say for each role whether a passkey or else an invitation covers it, or neither does."""
    ids = {held_role.member_id for held_role in roles}
    passkeys = select(Passkey.member_id, Passkey.reach).where(Passkey.member_id.in_(ids))
    member_and_reach_pairs = {(member_id, reach) for member_id, reach in session.execute(passkeys)}
    query = select(Invitation).where(Invitation.member_id.in_(ids), open_condition())
    invitations = {
        stored_invitation.member_id: stored_invitation
        for stored_invitation in session.scalars(query)
    }
    holders = []
    for held_role in roles:
        invitation = invitations.get(held_role.member_id)
        until = None
        state: State = "uninvited"
        unit_and_above = tree.path(held_role.unit)
        if any((held_role.member_id, unit) in member_and_reach_pairs for unit in unit_and_above):
            state = "passkey"
        elif invitation and grant_covers_unit(tree, invitation.unit, held_role.unit):
            state = invitation.state
            until = invitation.expires_at if state == "invited" else None
        holders.append(from_attributes(Holder, held_role, state=state, invited_until=until))
    return holders


LIFETIME = timedelta(days=7)
SETUP_LIFETIME = timedelta(hours=1)
MAX_APPOINTMENT_AGE = timedelta(days=30)
"""The maximum time since a role began for its holder to be invited automatically to sign in."""

LEASE = timedelta(seconds=30)


def invite(
    session: Session,
    held_role: KnownRole,
    cause: str,
    sender_id: UUID | None = None,
    request_id: UUID | None = None,
) -> Invitation:
    """Replace or create the role holder's passkey invitation. Call `lock_member` first."""
    session.execute(delete(Invitation).filter_by(member_id=held_role.member_id))
    now = clock.now()
    invitation = Invitation(
        id=request_id or uuid4(),
        member_id=held_role.member_id,
        unit=held_role.unit,
        role=held_role.role,
        cause=cause,
        state="waiting",
        created_at=now,
        due_at=now,
        expires_at=now + (SETUP_LIFETIME if cause == "setup" else LIFETIME),
    )
    session.add(invitation)
    # An appointment's invitation has no effect until it is mailed, and `mark_mailed` publishes it.
    if cause != "appointment":
        # The event's id is never the caller's choice. The audit log ignores an id that it has seen,
        # so reusing one would hide a reset.
        _publish(session, invitation, uuid4() if request_id else invitation.id, sender_id)
    return invitation


def mark_mailed(session: Session, invitation: Invitation) -> None:
    session.execute(update(Invitation).filter_by(id=invitation.id).values(state="invited"))
    if invitation.cause == "appointment":
        _publish(session, invitation, invitation.id, None)


def _publish(
    session: Session, invitation: Invitation, event_id: UUID, sender_id: UUID | None
) -> None:
    event = from_attributes(
        InvitationIssued, invitation, invitation_id=event_id, sender_id=sender_id
    )
    outbox.append(session, event)


def reset_and_invite(
    session: Session, tree: Tree, held_role: KnownRole, request_id: UUID, sender_id: UUID | None
) -> Invitation:
    """Reset the holder's access and invite them, unless this request has already done that."""
    stored = session.get(Invitation, request_id)
    if stored is None:
        reset_access(session, tree, held_role.member_id)
        return invite(session, held_role, "reset", sender_id, request_id)
    if (stored.member_id, stored.cause) != (held_role.member_id, "reset"):
        raise Conflict("id_in_use", ID_IN_USE)
    return stored


def invite_appointed(session: Session, tree: Tree, events: Sequence[Event[RoleData]]) -> None:
    """Invite each newly appointed officer who has no passkey or invitation for the role yet."""
    earliest = _event_cutoff(session)
    for event in events:
        if not _calls_for_invitation(event, earliest):
            continue
        data = event.data
        lock_member(session, data.member_id)
        query = select(KnownRole).filter_by(role_id=data.role_id).where(KnownRole.held_condition())
        held_role = session.scalar(query)
        if held_role is None:
            continue
        [holder] = describe_holders(session, tree, [held_role])
        if holder.state == "uninvited":
            invite(session, held_role, "appointment")


def _calls_for_invitation(event: Event[RoleData], earliest: datetime) -> bool:
    """Return whether a role event is an officer's new appointment, made at `earliest` or later."""
    data = event.data
    if not isinstance(data, AppointmentData) or data.role not in OFFICER_ROLES:
        return False
    # Membership publishes a role's start again, with a higher revision, when the role is changed.
    if data.revision:
        return False
    # Membership sets this flag to ask for no automatic invitation. It does so for an officer who
    # was imported from a file, or who shares an e-mail address.
    if data.uninvited:
        return False
    has_started_recently = data.started_on >= clock.today() - MAX_APPOINTMENT_AGE
    return has_started_recently and datetime.fromisoformat(event.time) >= earliest


def _event_cutoff(session: Session) -> datetime:
    """Return when this database was created or restored. Earlier appointments invite nobody."""
    query = select(func.coalesce(FeedHead.restored_at, FeedHead.created_at))
    return session.scalars(query).one()


def reset_access(session: Session, tree: Tree, member_id: UUID) -> None:
    """Revoke the member's passkeys, sessions and tokens, in case a passkey was lost or stolen."""
    remove_passkeys(session, Passkey.member_id == member_id)
    revoke_sessions(session, PersonSession.member_id == member_id)
    # As the whole account is in doubt, this also revokes all links made by or for the member.
    revoke_tokens(session, tree, member_id, ended="account")


def use_invitation(session: Session, tree: Tree, invitation: Invitation) -> None:
    """Delete an accepted invitation, and the member's passkeys for its unit and units below."""
    session.delete(invitation)
    within_unit_condition = subtree_condition(Passkey.reach, tree, invitation.unit)
    remove_passkeys(session, Passkey.member_id == invitation.member_id, within_unit_condition)


def claim_next(session: Session) -> Invitation | None:
    """Return the next invitation to mail, and reserve it so that other replicas skip it."""
    query = select(Invitation).where(due_condition()).order_by(Invitation.due_at)
    locked = query.with_for_update(skip_locked=True, of=Invitation)
    invitation = take_first(session, locked, id_column=Invitation.id)
    if invitation is not None:
        invitation.due_at = clock.now() + LEASE
    return invitation


def due_condition() -> ColumnElement[bool]:
    return (Invitation.state == "waiting") & (Invitation.due_at <= clock.now()) & open_condition()
