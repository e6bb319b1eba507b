"""Gives the recipients of harassment reports a passkey, also if they hold no other post."""

from collections.abc import Sequence
from datetime import datetime
from uuid import uuid5

from sqlalchemy.orm import Session

from infra import clock
from infra.events.event import Event
from infra.organisation.tree import ROOT, Tree
from services.access.invitations.use_cases import history_end, invite_uninvited
from services.access.member_changes.schemas import RecipientData
from services.access.posts.models import RECIPIENT, Post
from services.access.sessions.use_cases import lock_member


def follow_recipients(session: Session, tree: Tree, events: Sequence[Event[RecipientData]]) -> None:
    """Start or end each member's post as a recipient. A late event changes nothing."""
    for event in events:
        member_id, at = event.data.member_id, datetime.fromisoformat(event.time)
        key, day = uuid5(member_id, RECIPIENT), clock.day_of(at)
        lock_member(session, member_id)
        post = session.get(Post, key)
        if post is None and event.data.is_recipient:
            post = Post(assignment_id=key, member_id=member_id, unit=ROOT, role=RECIPIENT)
            session.add(post)
        elif post is None or at < post.changed_at:
            continue
        post.changed_at = at
        if not event.data.is_recipient:
            post.ended_on = day
            continue
        post.started_on, post.ended_on = day, None
        if at >= history_end(session):
            invite_uninvited(session, tree, post)
