"""Starts, ends, lists and corrects the roles and tasks that members hold in units."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import Select, delete, exists, func, or_, select, update
from sqlalchemy.orm import Session

from infra import context
from infra.database.idempotent_create import create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import agrees, is_within, matches
from infra.errors import Conflict, Invalid, Problem
from infra.events import outbox
from infra.ids import new_id
from infra.domain.organisation.posts import LEADERS, POSTS
from infra.domain.tree import ROOT, Tree, check_open_unit
from infra.domain.organisation.units import Unit
from infra.domain.programme.current import PROGRAMME
from infra.domain.programme.vocabulary import TASK_ROLES
from infra.domain.date_checks import check_not_before
from infra.validation.fields import Count, NewId, QueryFlag, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, from_attributes
from infra.validation.text_fields import Label
from services.membership.commitment_queue import EVER, note_changes
from services.membership.member_details.audit_log import record_posts
from services.membership.member_details.confirmation import check_matches_decided, confirm_member
from services.membership.member_details.member import Member
from services.membership.member_details.queries import lock_eligible_member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import ContactResponse
from services.membership.posts.events import (
    ROLES,
    SPHERES,
    AssignmentEnded,
    AssignmentStarted,
    AssignmentVoided,
    Role,
)
from services.membership.posts.holders import check_chair_remains, is_shared
from services.membership.posts.models import Assignment
from services.membership.posts.tasks import lock_task_of_unit

FIELDS_OF_ROLES = {
    "title": ("elected_post", "local"),
    "sphere": ("elected_post",),
    "mandate_until": ("elected_post",),
    "task_id": ("local",),
}
"""Fields that only some roles have."""


REQUIRED_FIELDS = ("title", "sphere")
"""Fields that are mandatory for every role that has them (see FIELDS_OF_ROLES)."""


Refusals = dict[UUID, str]
"""Maps an assignment or mentorship id to the reason why it could not be reopened."""


@dataclass(frozen=True, kw_only=True)
class AssignmentRequest:
    """A new assignment. With a `task_id`, `title` defaults to the task's title."""

    id: NewId = field(default_factory=new_id)
    member_id: UUID
    unit: UnitCode
    role: Annotated[str, Word(*ROLES)]
    """The post, position or kind of task."""
    title: Annotated[str | None, Label()] = None
    """The name of an elected post or a local task."""
    sphere: Annotated[str | None, Word(*SPHERES)] = None
    """Whether an elected post is on the unit's board (`party`), outside it, or a public office."""
    area: Annotated[str | None, Label()] = None
    """The area that the assignment concerns."""
    question: Annotated[str | None, Label()] = None
    """The political issue that the assignment concerns."""
    task_id: UUID | None = None
    started_on: date
    """The assignment's first day."""
    mandate_until: date | None = None
    """The last day of an elected post's mandate."""


@dataclass(frozen=True, kw_only=True)
class AssignmentResponse(AssignmentRequest):
    """A member's role or task in a unit."""

    role: Role
    """The post, position or kind of task. An ended post can be one of an earlier programme."""
    is_start_known: bool
    """False if `started_on` is only the day on which a file brought the assignment."""
    ended_on: date | None
    """The day on which the assignment ended, or null while it lasts."""
    grade: int | None
    """An evaluation of the role, from 1 to 5."""
    experience: str | None
    """An evaluation of the role, in words."""
    voided: bool
    """Whether the assignment was entered by mistake. Lists omit those."""


@dataclass(frozen=True, kw_only=True)
class ListedAssignment(AssignmentResponse):
    contact: ContactResponse = UNSET
    """Needs `X-Purpose`. Without the scope `membership:contacts`, it has only the name."""
    shares_address: bool = UNSET
    """Whether the e-mail address is shared. Needs `X-Purpose` and `membership:appoint`."""


@dataclass(frozen=True, kw_only=True)
class EndRequest:
    ended_on: date


@dataclass(frozen=True, kw_only=True)
class AssignmentEvaluationRequest:
    """An evaluation of a role. Write about the role, not about the person."""

    grade: Annotated[int, Count(1, 5)]
    experience: Annotated[str | None, Label(high=1000)] = None


@dataclass(frozen=True, kw_only=True)
class VoidRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class AssignmentsQuery(UnitPageQuery):
    own: QueryFlag | None = None
    """Whether the assignment is in the unit itself, and not in a descendant."""
    children: QueryFlag | None = None
    """Whether the assignment is in a unit directly below."""
    posts: QueryFlag | None = None
    """Whether the role is a post, which gives rights."""
    leaders: QueryFlag | None = None
    """Whether the role is a post that appoints."""
    tasks: QueryFlag | None = None
    """Whether the role is a volunteer task."""
    role: Annotated[str | None, Word(*ROLES)] = None
    """Only assignments with this role."""
    member_id: UUID | None = None
    """Only this member's assignments."""
    open: QueryFlag | None = None
    """Whether the assignment has not ended."""


def check_role(request: AssignmentRequest) -> None:
    """Raise Invalid if a field is missing or not allowed for the role."""
    errors = {}
    for name, roles in FIELDS_OF_ROLES.items():
        value = getattr(request, name)
        if value is not None and request.role not in roles:
            errors[name] = ["This role does not have the field. Leave it out."]
        elif (
            value is None
            and name in REQUIRED_FIELDS
            and request.role in roles
            and request.task_id is None
        ):
            errors[name] = ["This role requires the field."]
    if errors:
        raise Invalid("Some fields do not fit the role.", errors)


def post_of(request: AssignmentRequest) -> str | None:
    """Return a key for a position that only one member can hold, or None for other roles.

    An elected position is identified by its title, ignoring case and spacing. Only head office
    has several holders of a `single` post.
    """
    post = PROGRAMME.posts.get(request.role)
    if post and post.single and request.unit != ROOT:
        return request.role
    if request.role == "elected_post" and request.title is not None:
        return f"{request.sphere}/{' '.join(request.title.casefold().split())}"
    return None if request.task_id is None else f"task/{request.task_id}"


def lock_open_assignments(session: Session, member_id: UUID) -> Sequence[Assignment]:
    """The member's open assignments, locked until the commit."""
    query = select(Assignment).where(
        Assignment.member_id == member_id, Assignment.ended_on.is_(None)
    )
    return session.scalars(query.order_by(Assignment.id).with_for_update()).all()


def first_assignment_day(session: Session, member_id: UUID) -> date | None:
    query = select(func.min(Assignment.started_on))
    return session.scalar(query.where(Assignment.member_id == member_id, ~Assignment.voided))


def list_assignments(session: Session, tree: Tree, query: AssignmentsQuery) -> Page[Assignment]:
    """Return the assignments of a unit and its descendants, latest start first."""
    statement = select_assignments(tree, query)
    return page(session, statement, (Assignment.started_on, Assignment.id), query)


def select_assignments(tree: Tree, query: AssignmentsQuery) -> Select[Assignment]:
    children = select(Unit.code).where(Unit.parent == query.unit)
    return select(Assignment).where(
        is_within(Assignment.unit, tree, query.unit),
        ~Assignment.voided,
        agrees(Assignment.ended_on.is_(None), query.open),
        agrees(Assignment.unit == query.unit, query.own),
        agrees(Assignment.unit.in_(children), query.children),
        agrees(Assignment.role.in_(POSTS), query.posts),
        agrees(Assignment.role.in_(LEADERS), query.leaders),
        agrees(Assignment.role.in_(TASK_ROLES), query.tasks),
        *matches(Assignment, query, "role", "member_id"),
    )


def start_assignment(
    session: Session,
    tree: Tree,
    request: AssignmentRequest,
    *,
    imported: bool = False,
    is_start_known: bool = True,
    veteran: bool = False,
) -> tuple[Assignment, bool]:
    requested = Assignment(**vars(request), post=post_of(request), voided=False)
    requested.is_start_known, requested.veteran = is_start_known, veteran or None
    try:
        assignment, new = create_one(
            session,
            requested,
            check=lambda: _check_start(session, tree, request, requested),
            is_replay=lambda stored: matches_request(stored, _with_title_of_task(request, stored)),
        )
    except Conflict as conflict:
        # A concurrent transaction may have given the position to another member. If so, raise that
        # more specific error.
        if conflict.code == "id_in_use":
            check_post_is_free(session, requested)
        raise
    if new:
        uninvited = imported or (request.role in POSTS and is_shared(session, request.member_id))
        event = from_attributes(
            AssignmentStarted, assignment, assignment_id=assignment.id, uninvited=uninvited or None
        )
        outbox.append(session, event)
        record_posts(session, "post_started", assignment)
        confirm_member(session, session.get_one(Member, assignment.member_id))
        note_changes(session, [(assignment.unit, EVER)])
    return assignment, new


def end_assignment(
    session: Session, assignment: Assignment, ended_on: date
) -> tuple[Assignment, bool]:
    """End an assignment. Return (assignment, changed).

    `changed` is False if the assignment had already ended on that day.

    The assignment must be locked.
    """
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
    person = context.current().person
    if person and any(each.role not in TASK_ROLES for each in assignments):
        person.require_confirmation()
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


def _check_start(
    session: Session, tree: Tree, request: AssignmentRequest, assignment: Assignment
) -> None:
    """Validate a new assignment, and fill in the fields derived from its member and task."""
    check_role(request)
    check_open_unit(tree, request.unit)
    member = lock_eligible_member(
        session, tree, request.member_id, request.unit, "member_id", request.started_on
    )
    check_not_before(
        "mandate_until", request.mandate_until, request.started_on, "the assignment starts"
    )
    if request.task_id is not None:
        task = lock_task_of_unit(session, request.task_id, request.unit)
        assignment.title = request.title or task.title
    check_post_is_free(session, assignment)
    check_matches_decided(session, member)
    earlier = exists().where(Assignment.member_id == member.id, ~Assignment.voided)
    assignment.first = not session.scalar(select(earlier))
    assignment.days_since_joined = member.days_since_joined(request.started_on)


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
    if assignment.role in PROGRAMME.posts and session.scalar(select(own)):
        raise Conflict(
            "role_already_held", "The member already holds this post in the unit at that time."
        )
    # A post can have become `single` after its holder was appointed.
    is_rival = (Assignment.post == assignment.post) | (Assignment.role == assignment.post)
    rival = overlapping.where(is_rival, ~Assignment.voided)
    if assignment.post is not None and session.scalar(select(rival)):
        raise Conflict(
            "role_taken", "Another member holds this post at that time. End that assignment first."
        )


def _ended(assignment: Assignment) -> AssignmentEnded:
    return from_attributes(AssignmentEnded, assignment, assignment_id=assignment.id)


def void_assignment(session: Session, assignment: Assignment) -> tuple[Assignment, bool]:
    """Void an assignment. Return (assignment, changed).

    `changed` is False if the assignment was already voided. If the voided assignment was marked as
    the member's first, the earliest remaining assignment is marked instead.

    The assignment must be locked.
    """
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
        Assignment.ended_by_departure == left_on,
        ~Assignment.voided,
    )
    for assignment in session.scalars(query.order_by(Assignment.id).with_for_update()).all():
        try:
            if not tree.within(home, assignment.unit):
                raise Conflict("member_moved", "The member no longer belongs to the unit.")
            check_open_unit(tree, assignment.unit)
            if assignment.task_id is not None:
                lock_task_of_unit(session, assignment.task_id, assignment.unit)
            check_post_is_free(session, assignment)
        except Problem as problem:
            refusals[assignment.id] = problem.detail
        else:
            with corrected_assignment(session, assignment):
                assignment.ended_on = assignment.ended_by_departure = None
            record_posts(session, "post_resumed", assignment)
    return refusals


def reassign_assignments(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Move one member's assignments to another, leaving the `first` flags unchanged."""
    moved, own = (lock_open_assignments(session, each) for each in (from_id, into_id))
    # Passkeys stay with the record, so a chair who is merged away cannot sign in.
    check_chair_remains(session, moved)
    own_posts = {(each.unit, each.role) for each in own if each.role in POSTS}
    if any((each.unit, each.role) in own_posts for each in moved):
        raise Conflict(
            "role_held_by_both",
            "Both members hold the same post. End or void one of the two first.",
        )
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
            session, from_attributes(AssignmentStarted, assignment, uninvited=None, **about)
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
