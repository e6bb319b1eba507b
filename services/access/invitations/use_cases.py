from collections.abc import Sequence
from datetime import datetime, timedelta
from uuid import UUID, uuid4

from sqlalchemy import ColumnElement, delete, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.queries import is_within
from infra.events import outbox
from infra.events.event import Event
from infra.events.feed_table import FeedHead
from infra.organisation.assignments import AssignmentData
from infra.organisation.posts import POSTS
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.access.invitations.events import InvitationIssued
from services.access.invitations.models import Invitation
from services.access.invitations.queries import describe_holders, is_open
from services.access.invitations.schemas import AppointmentData
from services.access.links.use_cases import end_links_of
from services.access.passkeys.models import Passkey
from services.access.passkeys.use_cases import remove_passkeys
from services.access.posts.models import Post
from services.access.sessions.models import PersonSession
from services.access.sessions.use_cases import end_sessions, lock_member

LIFETIME = timedelta(days=7)
SETUP_LIFETIME = timedelta(hours=1)
RECENT = timedelta(days=30)
"""A post that began earlier is history that somebody imports, and its holder is not invited."""

LEASE = timedelta(seconds=30)


def invite(session: Session, post: Post, cause: str, sender_id: UUID | None = None) -> Invitation:
    """Replace the holder's invitation. The caller must hold `lock_member`."""
    session.execute(delete(Invitation).filter_by(member_id=post.member_id))
    now = clock.now()
    invitation = Invitation(
        id=uuid4(),
        member_id=post.member_id,
        unit=post.unit,
        role=post.role,
        cause=cause,
        state="waiting",
        created_at=now,
        due_at=now,
        expires_at=now + (SETUP_LIFETIME if cause == "setup" else LIFETIME),
    )
    session.add(invitation)
    about = {"invitation_id": invitation.id, "sender_id": sender_id}
    outbox.append(session, from_attributes(InvitationIssued, invitation, **about))
    return invitation


def invite_appointed(session: Session, tree: Tree, events: Sequence[Event[AssignmentData]]) -> None:
    """Invite the holders of new posts that no passkey or open invitation of theirs opens.

    Corrections and imports invite nobody, and nor do events from before this database.
    """
    earliest = history_end(session)
    for event in events:
        data = event.data
        if not isinstance(data, AppointmentData) or data.role not in POSTS or data.revision:
            continue
        if (
            data.imported
            or data.started_on < clock.today() - RECENT
            or datetime.fromisoformat(event.time) < earliest
        ):
            continue
        lock_member(session, data.member_id)
        query = select(Post).filter_by(assignment_id=data.assignment_id).where(Post.is_held())
        if post := session.scalar(query):
            invite_uninvited(session, tree, post)


def history_end(session: Session) -> datetime:
    """Return when this database was created or restored. Earlier events invite nobody."""
    query = select(func.coalesce(FeedHead.restored_at, FeedHead.created_at))
    return session.scalars(query).one()


def invite_uninvited(session: Session, tree: Tree, post: Post) -> None:
    """Invite the holder, unless a passkey or invitation opens the post. Needs `lock_member`."""
    if describe_holders(session, tree, [post])[0].state == "uninvited":
        invite(session, post, "appointment")


def reset(session: Session, member_id: UUID) -> None:
    """End all that a lost or stolen passkey could have left: passkeys, sessions and links."""
    remove_passkeys(session, Passkey.member_id == member_id)
    end_sessions(session, PersonSession.member_id == member_id)
    end_links_of(session, str(member_id))


def use_invitation(session: Session, tree: Tree, invitation: Invitation) -> None:
    """Delete the invitation, and the passkeys that its own passkey replaces."""
    session.delete(invitation)
    is_lower = is_within(Passkey.reach, tree, invitation.unit)
    remove_passkeys(session, Passkey.member_id == invitation.member_id, is_lower)


def claim_next(session: Session) -> Invitation | None:
    """Lease an invitation that waits to be handed to mail."""
    query = select(Invitation).where(is_due()).order_by(Invitation.due_at).limit(1)
    invitation = session.scalar(query.with_for_update(skip_locked=True, of=Invitation))
    if invitation is not None:
        invitation.due_at = clock.now() + LEASE
    return invitation


def is_due() -> ColumnElement[bool]:
    return (Invitation.state == "waiting") & (Invitation.due_at <= clock.now()) & is_open()
