"""Assigns areas to volunteers, and ends the assignments.

An area has one active assignment at a time. The assignment ends when somebody releases the area, or
expires at `until`. A job sets `ended_at` shortly after the expiry, so an assignment without
`ended_at` may already have expired.

The volunteer is the `assignee`, a text that holds a member's id, the subject of a phone's token, or
another system's number for the person.
"""

from collections.abc import Collection, Sequence
from datetime import UTC, datetime
from typing import Literal
from uuid import UUID

from sqlalchemy import ColumnElement, Uuid, func, literal, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid, recheck_after_pending_events
from infra.database import Created, Updated
from infra.database.idempotent_create import create_one, matches_request
from infra.database.job_records import take_batch
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import HEX_ID
from infra.validation.schema import from_attributes
from services.campaign.areas.events import AreaAssigned, AreaReleased
from services.campaign.areas.models import (
    ERASED_ASSIGNEE,
    MAX_BACKDATING,
    MAX_DURATION,
    Area,
    AreaAssignment,
)
from services.campaign.areas.progress import AreaRound, advance_round, has_waiting_doors
from services.campaign.areas.queries import assigned_conflict
from services.campaign.areas.schemas import AreaAssignmentRequest, ReleaseRequest
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.known_members import has_left


def assign_area(
    session: Session,
    tree: Tree,
    area: Area,
    request: AreaAssignmentRequest,
    *,
    activity_id: UUID | None = None,
    campaign_id: UUID | None = None,
    canvass_started_at: datetime | None = None,
) -> Created[AreaAssignment]:
    """Assign an area to a volunteer.

    The caller must lock the area. Raises Conflict if the area is already assigned.

    The assignment belongs to `campaign_id`, or by default to the area's campaign. It gets no
    campaign if the chosen one has ended.
    """
    assigned_at = (request.assigned_at or clock.now()).astimezone(UTC)
    assignment = AreaAssignment(
        id=request.id,
        area_id=area.id,
        unit=area.unit,
        assignee=request.assignee,
        mode=request.mode or area.mode,
        assigned_at=assigned_at,
        activity_id=activity_id,
        campaign_id=_campaign_unless_over(session, campaign_id or area.campaign_id, assigned_at),
        canvass_started_at=canvass_started_at,
    )

    def prepare() -> None:
        check_assignment(tree, area.unit, request.assigned_at, request.until)
        _check_assignee_has_not_left(session, request.assignee)
        _make_area_ready(session, area, request.assigned_at)
        # The round is read only now, because `_make_area_ready` may have begun a new round.
        assignment.round = area.round
        # Converting a time in the year 9999 can overflow, so this waits for `check_assignment`.
        assignment.until = request.until.astimezone(UTC)

    # `create_one` calls `prepare` just before the insert, and not at all for a replay.
    created = create_one(
        session,
        assignment,
        check=prepare,
        is_replay=lambda stored: stored.area_id == area.id and is_replay(stored, request),
    )
    if created.is_new:
        stored = created.value
        outbox.append(session, from_attributes(AreaAssigned, stored, assignment_id=stored.id))
    return created


def _campaign_unless_over(
    session: Session, campaign_id: UUID | None, instant: datetime
) -> UUID | None:
    campaign = session.get(Campaign, campaign_id) if campaign_id else None
    if campaign is None or campaign.is_over(clock.day_of(instant)):
        return None
    return campaign.id


def is_replay(assignment: AreaAssignment, request: AreaAssignmentRequest) -> bool:
    """Return whether the request is the one that created the assignment.

    The fields in `if_sent` are compared only if the request has them, because the service otherwise
    fills them in. Only `HandOutRequest`, a subclass of this request, has a `unit`.
    """
    return matches_request(assignment, request, if_sent=["mode", "assigned_at", "unit"])


def check_assignment(tree: Tree, unit: str, assigned_at: datetime | None, until: datetime) -> None:
    """Raise Invalid for an inactive unit or a forbidden period. `assigned_at` defaults to now."""
    now = clock.now()
    tree.check_active_on(unit, clock.day_of(now))
    if assigned_at is not None and not now - MAX_BACKDATING <= assigned_at <= now:
        message = f"Not within the last {MAX_BACKDATING.days} days. Leave it out to begin now."
        raise invalid("assigned_at", message)
    if until <= (assigned_at or now):
        raise invalid("until", "The assignment ends before it begins. Use a later instant.")
    if until - now > MAX_DURATION:
        raise invalid("until", f"More than {MAX_DURATION.days} days away. Use an earlier instant.")


def _check_assignee_has_not_left(session: Session, assignee: str) -> None:
    # Only an assignee in the form of a UUID can be a member's id.
    is_uuid = HEX_ID.match(assignee) is not None
    if is_uuid and has_left(session, UUID(assignee)):
        raise recheck_after_pending_events(
            invalid("assignee", "The member has left. Choose another volunteer.")
        )


def _make_area_ready(session: Session, area: Area, backdated_to: datetime | None) -> None:
    """Check that the area is free, and make sure that its round accepts visits.

    `backdated_to` is the start of an assignment that is recorded afterwards, and otherwise None.
    The area must have been free ever since that start.
    """
    _end_previous_assignment(session, area.id)
    if backdated_to is not None:
        _check_free_since(session, area.id, backdated_to)
    _advance_closed_round(session, area)


def _end_previous_assignment(session: Session, area_id: UUID) -> None:
    """End an assignment that has expired since the job last ran. Raise Conflict if it is active."""
    query = select(AreaAssignment).where(
        AreaAssignment.area_id == area_id, AreaAssignment.ended_at.is_(None)
    )
    previous = session.scalars(query.with_for_update()).one_or_none()
    if previous is None:
        return
    if previous.is_active(clock.now()):
        raise assigned_conflict(previous)
    _mark_expired(session, [previous])


def _advance_closed_round(session: Session, area: Area) -> None:
    """Begin the area's next round if the current round accepts no more visits.

    That is so once the round's visits have been deleted, at the end of their retention period.
    """
    current_round = session.get(AreaRound, (area.id, area.round))
    if current_round is not None and current_round.outcomes_deleted:
        advance_round(session, area)


def _check_free_since(session: Session, area_id: UUID, instant: datetime) -> None:
    end = select(func.max(AreaAssignment.ended_at)).where(AreaAssignment.area_id == area_id)
    ended_at = session.scalar(end)
    if ended_at is not None and ended_at > instant:
        message = f"The area was assigned until {clock.rfc3339(ended_at)}. Begin then or later."
        raise invalid("assigned_at", message)


def release_area(
    session: Session, area: Area, request: ReleaseRequest, *, is_from_phone: bool = False
) -> Updated[AreaAssignment]:
    """End an area's assignment early. The caller must hold the area's row lock.

    If the request has no `assignment_id`, the area's latest assignment is released. `has_changed`
    is false if it had already been released.

    A phone does not know what others have reported or voided, so its `done` is stored as
    `unfinished` if a door is waiting.
    """
    may_be_unfinished = is_from_phone and request.reason == "done"
    now = clock.now()
    assignment = _find_assignment(session, area.id, request.assignment_id)
    if assignment.is_active(now):
        is_unfinished = may_be_unfinished and has_waiting_doors(session, area, assignment)
        assignment.release_reason = "unfinished" if is_unfinished else request.reason
        release_assignments(session, [assignment], now)
        return Updated(assignment, has_changed=True)
    if assignment.end_reason != "released":
        raise Conflict(
            "area_not_assigned",
            "The assignment has expired, and the area is free. There is nothing to release.",
        )
    was_unfinished = may_be_unfinished and assignment.release_reason == "unfinished"
    if assignment.release_reason != request.reason and not was_unfinished:
        raise Conflict(
            "already_recorded",
            "The area was released before, for another reason. The first reason stays.",
        )
    return Updated(assignment, has_changed=False)


def _find_assignment(session: Session, area_id: UUID, assignment_id: UUID | None) -> AreaAssignment:
    query = select(AreaAssignment).where(AreaAssignment.area_id == area_id)
    if assignment_id is not None:
        query = query.where(AreaAssignment.id == assignment_id)
    query = query.order_by(AreaAssignment.assigned_at.desc()).limit(1)
    assignment = session.scalars(query.with_for_update()).one_or_none()
    if assignment is not None:
        return assignment
    if assignment_id is None:
        raise Conflict(
            "area_not_assigned", "The area was never assigned. There is nothing to release."
        )
    raise invalid("assignment_id", "The area has no such assignment.")


def release_assignments(
    session: Session, assignments: Sequence[AreaAssignment], now: datetime
) -> None:
    """End active assignments before their expiry. The caller must hold their row locks."""
    for assignment in assignments:
        assignment.ended_at = now
    _record_ends(session, assignments, "released")


def _mark_expired(session: Session, assignments: Sequence[AreaAssignment]) -> None:
    for assignment in assignments:
        assignment.ended_at = assignment.until
    _record_ends(session, assignments, "expired")


def _record_ends(session: Session, assignments: Sequence[AreaAssignment], reason: str) -> None:
    """Store why the assignments ended, and publish AreaReleased, even for an expiry."""
    events = []
    for assignment in assignments:
        assignment.end_reason = reason
        events.append(
            from_attributes(AreaReleased, assignment, assignment_id=assignment.id, reason=reason)
        )
    outbox.append(session, *events)


def expire_assignments(session: Session, now: datetime, limit: int) -> int:
    """Mark up to `limit` expired area assignments as ended, and return how many were marked.

    An area is free as soon as its assignment expires, even before this function has run.
    """
    query = (
        select(AreaAssignment)
        .where(AreaAssignment.ended_at.is_(None), AreaAssignment.until <= now)
        .order_by(AreaAssignment.until)
        .limit(limit)
    )
    assignments = take_batch(
        session, query.with_for_update(skip_locked=True), id_column=AreaAssignment.id
    )
    _mark_expired(session, assignments)
    return len(assignments)


def release_areas_of(session: Session, member_ids: Collection[UUID]) -> list[AreaAssignment]:
    """Release and return the members' assignments. Expired ones are left to the job."""
    query = select(AreaAssignment).where(
        _assigned_to_condition(member_ids), AreaAssignment.ended_at.is_(None)
    )
    assignments = session.scalars(query.order_by(AreaAssignment.id).with_for_update()).all()
    now = clock.now()
    active = [assignment for assignment in assignments if assignment.is_active(now)]
    release_assignments(session, active, now)
    return active


def reopen_assignment(
    session: Session, assignment_id: UUID
) -> Literal["reopened", "expired", "taken"]:
    """Undo a release, unless the area has since been assigned, deleted or given a new round."""
    assignment = session.get(AreaAssignment, assignment_id)
    if assignment is None or assignment.until <= clock.now():
        return "expired"
    area = session.get_one(Area, assignment.area_id, with_for_update=True, populate_existing=True)
    later = select(AreaAssignment.id).where(
        AreaAssignment.area_id == area.id,
        AreaAssignment.ended_at.is_(None) | (AreaAssignment.ended_at > assignment.ended_at),
    )
    if area.round != assignment.round or session.scalar(later.limit(1)):
        return "taken"
    assignment.ended_at = None
    assignment.end_reason = None
    outbox.append(session, from_attributes(AreaAssigned, assignment, assignment_id=assignment.id))
    return "reopened"


def erase_assignees(session: Session, member_ids: Collection[UUID]) -> None:
    """Release the members' areas, and remove the member ids from all area assignments."""
    release_areas_of(session, member_ids)
    of_members = update(AreaAssignment).where(_assigned_to_condition(member_ids))
    session.execute(of_members.values(assignee=ERASED_ASSIGNEE, recorded_for=None))


def _assigned_to_condition(member_ids: Collection[UUID]) -> ColumnElement[bool]:
    return AreaAssignment.assignee.in_([str(member_id) for member_id in member_ids])


def reassign_areas(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Give a duplicate's assignments to the member that it was merged into."""
    of_member = update(AreaAssignment).where(AreaAssignment.assignee == str(member_id))
    owner = func.coalesce(AreaAssignment.recorded_for, literal(member_id, Uuid))
    session.execute(of_member.values(assignee=str(into_id), recorded_for=owner))


def return_areas(
    session: Session, own_ids: Collection[UUID], member_id: UUID, holder_id: UUID
) -> list[UUID]:
    """Give the member the assignments that were made for `own_ids`, and return their ids."""
    query = select(AreaAssignment).where(
        _assigned_to_condition([holder_id]), AreaAssignment.recorded_for.in_(own_ids)
    )
    assignments = session.scalars(query.order_by(AreaAssignment.id).with_for_update()).all()
    for assignment in assignments:
        assignment.assignee = str(member_id)
        if assignment.recorded_for == member_id:
            assignment.recorded_for = None
    return [assignment.id for assignment in assignments]
