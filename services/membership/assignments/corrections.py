"""Corrects assignments that were started or ended by mistake, or that a duplicate holds."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date
from uuid import UUID

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.database.queries import get_row
from infra.errors import Conflict, Problem
from infra.events import outbox
from infra.organisation.posts import POSTS
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.assignments.events import (
    AssignmentEnded,
    AssignmentStarted,
    AssignmentVoided,
)
from services.membership.assignments.holders import check_chair_remains
from services.membership.assignments.models import Assignment
from services.membership.assignments.queries import lock_open_assignments
from services.membership.assignments.use_cases import check_post_is_free
from services.membership.audit.use_cases import record_posts
from services.membership.checks import check_open_unit
from services.membership.facts.fact_counts import EVER, note_changes
from services.membership.tasks.use_cases import lock_task_of_unit

Refusals = dict[UUID, str]
"""Maps an assignment or mentorship id to the reason why it could not be reopened."""


def void_assignment(session: Session, assignment_id: UUID) -> tuple[Assignment, bool]:
    """Void an assignment. Return (assignment, changed).

    `changed` is False if the assignment was already voided. If the voided assignment was marked as
    the member's first, the earliest remaining assignment is marked instead.
    """
    assignment = get_row(session, Assignment, assignment_id, lock=True)
    if assignment.voided:
        return assignment, False
    check_chair_remains(session, [assignment])
    with corrected_assignment(session, assignment):
        # Clear `post` and give the assignment zero length, so that lists and conflict checks ignore
        # it.
        assignment.voided, assignment.first, assignment.post = True, False, None
        assignment.ended_on = assignment.started_on
    record_posts(session, "post_voided", assignment)
    mark_first(session, assignment.member_id)
    return assignment, True


def resume_assignments(
    session: Session, tree: Tree, member_id: UUID, home: str, left_on: date
) -> Refusals:
    """Reopen the assignments that ended when the member left the party on `left_on`.

    `home` is the code of the member's unit. Returns an error message, by assignment id, for each
    assignment that could not be reopened.
    """
    refusals = {}
    query = select(Assignment).where(
        Assignment.member_id == member_id,
        Assignment.ended_by_leave == left_on,
        ~Assignment.voided,
    )
    for assignment in session.scalars(query.order_by(Assignment.id).with_for_update()).all():
        try:
            if not tree.within(home, assignment.unit):
                raise Conflict("The member no longer belongs to the unit.")
            check_open_unit(tree, assignment.unit)
            if assignment.task_id is not None:
                lock_task_of_unit(session, assignment.task_id, assignment.unit)
            check_post_is_free(session, assignment)
        except Problem as problem:
            refusals[assignment.id] = problem.detail
        else:
            with corrected_assignment(session, assignment):
                assignment.ended_on = assignment.ended_by_leave = None
            record_posts(session, "post_resumed", assignment)
    return refusals


def reassign_assignments(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Move one member's assignments to another, leaving the `first` flags unchanged."""
    moved, own = (lock_open_assignments(session, each) for each in (from_id, into_id))
    # Passkeys stay with the record, so a chair who is merged away cannot sign in.
    check_chair_remains(session, moved)
    own_posts = {(each.unit, each.role) for each in own if each.role in POSTS}
    if any((each.unit, each.role) in own_posts for each in moved):
        raise Conflict("Both members hold the same post. End or void one of the two first.")
    record_posts(session, "post_ended", *moved)
    for post in (each for each in moved if each.role in POSTS):
        # With a new revision, access finds the holder in whatever order the events arrive.
        with corrected_assignment(session, post):
            post.member_id = into_id
    assignments = update(Assignment).where(Assignment.member_id == from_id)
    session.execute(assignments.values(member_id=into_id))
    record_posts(session, "post_started", *moved)


@contextmanager
def corrected_assignment(session: Session, assignment: Assignment) -> Iterator[None]:
    """Publish the events for a correction made to an assignment in the `with` block.

    AssignmentVoided is published before the block. The start and end events are published again
    after the block, unless the assignment is now voided.

    The caller must hold the row lock on the assignment.
    """
    assignment.revision = (assignment.revision or 0) + 1
    about = {"assignment_id": assignment.id}
    outbox.append(session, from_attributes(AssignmentVoided, assignment, **about))
    yield
    session.flush()
    if not assignment.voided:
        outbox.append(
            session, from_attributes(AssignmentStarted, assignment, imported=None, **about)
        )
        if assignment.ended_on is not None:
            outbox.append(session, from_attributes(AssignmentEnded, assignment, **about))
    note_changes(session, [(assignment.unit, EVER)])


def mark_first(session: Session, member_id: UUID) -> None:
    """Mark the member's earliest assignment as their first, unless one is already marked."""
    query = select(Assignment).where(Assignment.member_id == member_id, ~Assignment.voided)
    ordered = query.order_by(Assignment.started_on, Assignment.id)
    assignments = session.scalars(ordered.with_for_update()).all()
    if assignments and not any(assignment.first for assignment in assignments):
        with corrected_assignment(session, assignments[0]):
            assignments[0].first = True
