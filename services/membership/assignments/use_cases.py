from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from uuid import UUID

from sqlalchemy import delete, exists, or_, select
from sqlalchemy.orm import Session

from infra.database.idempotent_create import ID_IN_USE, create_one, matches_request
from infra.database.queries import get_row
from infra.errors import Conflict
from infra.events import outbox
from infra.organisation.posts import POSTS
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_before
from infra.validation.schema import from_attributes
from services.membership.assignments.events import AssignmentEnded, AssignmentStarted
from services.membership.assignments.holders import check_chair_remains
from services.membership.assignments.models import Assignment
from services.membership.assignments.roles import check_role, post_of
from services.membership.assignments.schemas import AssignmentRequest, AssignmentResponse
from services.membership.assignments.shared_addresses import check_own_address
from services.membership.audit.use_cases import record_posts
from services.membership.checks import check_open_unit
from services.membership.facts.fact_counts import EVER, note_changes
from services.membership.members.queries import lock_eligible_member
from services.membership.personal_data.vault import Vault
from services.membership.tasks.use_cases import lock_task_of_unit


def start_assignment(
    session: Session, tree: Tree, request: AssignmentRequest, *, imported: bool = False
) -> tuple[Assignment, bool]:
    requested = Assignment(**vars(request), post=post_of(request), voided=False)
    try:
        assignment, new = create_one(
            session,
            requested,
            check=lambda: _check(session, tree, request, requested, imported),
            is_replay=lambda stored: matches_request(stored, _with_title_of_task(request, stored)),
        )
    except Conflict as conflict:
        # A concurrent transaction may have given the position to another member. If so, raise that
        # more specific error.
        if conflict.detail == ID_IN_USE:
            check_post_is_free(session, requested)
        raise
    if new:
        event = from_attributes(
            AssignmentStarted, assignment, assignment_id=assignment.id, imported=imported or None
        )
        outbox.append(session, event)
        record_posts(session, "post_started", assignment)
        note_changes(session, [(assignment.unit, EVER)])
    return assignment, new


def end_assignment(
    session: Session, assignment_id: UUID, ended_on: date
) -> tuple[Assignment, bool]:
    """End an assignment. Return (assignment, changed).

    `changed` is False if the assignment had already ended on that day.
    """
    assignment = get_row(session, Assignment, assignment_id, lock=True)
    check_chair_remains(session, [assignment])
    new = assignment.end(ended_on)
    if new:
        outbox.append(session, _ended(assignment))
        record_posts(session, "post_ended", assignment)
        note_changes(session, [(assignment.unit, EVER)])
    return assignment, new


def end_assignments(session: Session, assignments: Sequence[Assignment], on: date) -> None:
    """End open assignments on the given day.

    An assignment that starts after that day is ended on its start date.
    """
    check_chair_remains(session, assignments)
    for assignment in assignments:
        assignment.ended_on = max(on, assignment.started_on)
    outbox.append(session, *map(_ended, assignments))
    record_posts(session, "post_ended", *assignments)
    note_changes(session, {(assignment.unit, EVER) for assignment in assignments})


def end_assignments_of_unit(session: Session, unit: str, on: date) -> None:
    query = select(Assignment).where(Assignment.unit == unit, Assignment.ended_on.is_(None))
    assignments = session.scalars(query.order_by(Assignment.id).with_for_update()).all()
    end_assignments(session, assignments, on)


def export_assignments(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(Assignment).where(Assignment.member_id == member_id)
    rows: list[Mapping[str, object]] = []
    for assignment in session.scalars(query.order_by(Assignment.started_on, Assignment.id)):
        row = dict(vars(from_attributes(AssignmentResponse, assignment)))
        del row["member_id"]
        rows.append(row)
    return rows


def erase_assignments(session: Session, member_id: UUID) -> None:
    session.execute(delete(Assignment).where(Assignment.member_id == member_id))


def _check(
    session: Session, tree: Tree, request: AssignmentRequest, assignment: Assignment, imported: bool
) -> None:
    """Validate a new assignment, and fill in the fields derived from its member and task."""
    check_role(request)
    check_open_unit(tree, request.unit)
    # An import gives a hidden member a post only in the row that creates or protects them.
    member = lock_eligible_member(
        session,
        tree,
        request.member_id,
        request.unit,
        "member_id",
        request.started_on,
        may_be_hidden=imported,
    )
    check_not_before(
        "mandate_until", request.mandate_until, request.started_on, "the assignment starts"
    )
    if request.task_id is not None:
        task = lock_task_of_unit(session, request.task_id, request.unit)
        assignment.title = request.title or task.title
    check_post_is_free(session, assignment)
    if request.role in POSTS:
        check_own_address(session, member.id, "member_id")
    earlier = exists().where(Assignment.member_id == member.id, ~Assignment.voided)
    assignment.first = not session.scalar(select(earlier))
    assignment.days_since_joined = (request.started_on - member.joined_on).days


def _with_title_of_task(request: AssignmentRequest, stored: Assignment) -> AssignmentRequest:
    """Fill in the request's default title, so that a replay can be recognised.

    The default is the task's title, but the task may have been renamed since the first request. The
    title is therefore copied from the stored assignment.
    """
    has_title = request.title is not None or request.task_id is None
    return request if has_title else replace(request, title=stored.title)


def check_post_is_free(session: Session, assignment: Assignment) -> None:
    overlapping = exists().where(
        Assignment.id != assignment.id,
        Assignment.unit == assignment.unit,
        or_(Assignment.ended_on.is_(None), Assignment.ended_on > assignment.started_on),
    )
    own = overlapping.where(
        Assignment.member_id == assignment.member_id,
        Assignment.role == assignment.role,
        ~Assignment.voided,
    )
    if assignment.role in POSTS and session.scalar(select(own)):
        raise Conflict("The member already holds this post in the unit at that time.")
    rival = overlapping.where(Assignment.post == assignment.post)
    if assignment.post is not None and session.scalar(select(rival)):
        raise Conflict("Another member holds this post at that time. End that assignment first.")


def _ended(assignment: Assignment) -> AssignmentEnded:
    return from_attributes(AssignmentEnded, assignment, assignment_id=assignment.id)
