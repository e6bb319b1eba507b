"""The job that ends the lapsed memberships that an officer has asked to end, or restores them.

The request is a `LapseEnding`, with one `EndedLapse` row for each member (see `endings.py`). Each
run processes one batch of rows. While the status is `ending`, a row gets its `left_on` when the
membership has ended. While it is `undoing`, a row is deleted when the membership is restored.
"""

from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager
from datetime import timedelta
from uuid import UUID

from sqlalchemy import ColumnElement, exists, select, text
from sqlalchemy.orm import Session

from infra.database.change_log import ChangeEntry, on_behalf_of
from infra.database.job_records import (
    job_has_failed_records,
    not_skipped_condition,
    take_batch,
    take_first,
)
from infra.programme.tree import Tree
from services.membership.member_details.fee_status import last_paid_day
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.member import Member
from services.membership.register.departure_undo import void_departure
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.lapses.endings import (
    RUNNING_CONDITION,
    EndedLapse,
    LapseEnding,
    endable_condition,
)

BATCH_MEMBERS = 25


def find_running(session: Session) -> LapseEnding | None:
    """Return the oldest ending for which the job still has work to do."""
    query = select(LapseEnding).where(RUNNING_CONDITION).order_by(LapseEnding.started_at)
    if job_has_failed_records():  # Only then can an ending be stuck.
        query = query.where(_not_stuck_condition())
    return take_first(session, query, id_column=LapseEnding.id)


def _not_stuck_condition() -> ColumnElement[bool]:
    """SQL condition: the job can either process one of the ending's members, or finish the ending.

    If a member makes the job fail, `take_batch` skips that member for a while. An ending with only
    such members left is stuck. It must not be marked as finished, nor hold up later endings.
    """
    has_remaining_condition = exists().where(
        EndedLapse.ending_id == LapseEnding.id,
        (LapseEnding.status == "undoing") | EndedLapse.left_on.is_(None),
    )
    has_unskipped_condition = has_remaining_condition.where(
        not_skipped_condition(EndedLapse.member_id)
    )
    return ~has_remaining_condition | has_unskipped_condition


def advance_endings(session: Session, tree: Tree) -> bool:
    """End or restore a batch of memberships. Return False if there was no batch to process."""
    lock_identities(session)
    ending = find_running(session)
    if ending is None:
        return False
    is_ending = ending.status == "ending"
    rows = _take_next_rows(session, ending)
    if not rows:
        ending.status = "ended" if is_ending else "undone"
        return False
    query = select(Member).where(Member.id.in_(rows))
    members = session.scalars(query.order_by(Member.id).with_for_update()).all()
    if is_ending:
        with _logged_for_requester(session, ending, route_name="end_lapses"):
            _end_memberships(session, tree, ending, members, rows)
    else:
        with _logged_for_requester(session, ending, route_name="undo_ended_lapses"):
            _restore_memberships(session, tree, ending, members, rows)
    return True


def _take_next_rows(session: Session, ending: LapseEnding) -> dict[UUID, EndedLapse]:
    """Return the next batch of the ending's rows, by member id."""
    if session.get_bind().dialect.name == "postgresql":
        # PostgreSQL has no statistics yet for rows that were just inserted. It may then choose a
        # bitmap scan, which reads all the ending's remaining rows in order to return one batch.
        session.execute(text("SET LOCAL enable_bitmapscan = off"))
    query = select(EndedLapse).filter_by(ending_id=ending.id).limit(BATCH_MEMBERS)
    if ending.status == "ending":
        query = query.filter_by(left_on=None)
    rows = take_batch(session, query, id_column=EndedLapse.member_id)
    return {row.member_id: row for row in rows}


def _logged_for_requester(
    session: Session, ending: LapseEnding, route_name: str
) -> AbstractContextManager[None]:
    """Make the change log name the officer who called the route, and not the job, as the author."""
    request_entry = select(ChangeEntry).filter_by(operation=route_name, record=str(ending.id))
    return on_behalf_of(session, route_name, session.scalar(request_entry))


def _end_memberships(
    session: Session,
    tree: Tree,
    ending: LapseEnding,
    members: Sequence[Member],
    rows: Mapping[UUID, EndedLapse],
) -> None:
    """End each membership on its last paid day, unless the member no longer counts as lapsed."""
    # The members are locked, so this check sees every payment that has arrived since the preview.
    query = select(Member.id, last_paid_day())
    query = query.where(Member.id.in_(rows), endable_condition(tree, ending.unit))
    last_paid_days = dict(session.execute(query).all())
    for member in members:
        row = rows[member.id]
        day = last_paid_days.get(member.id)
        if day is None:  # The member has paid, moved, left or been appointed since.
            session.delete(row)
            continue
        if day == member.previous_left_on:
            # Two of a person's memberships cannot end on the same day.
            day += timedelta(days=1)
        row.left_on = day
        end_membership(session, member, DepartureRequest(left_on=day, reason="unpaid"))
        ending.ended += 1


def _restore_memberships(
    session: Session,
    tree: Tree,
    ending: LapseEnding,
    members: Sequence[Member],
    rows: Mapping[UUID, EndedLapse],
) -> None:
    """Void each departure, unless it has been changed since, or the member's unit has closed."""
    for member in members:
        row = rows[member.id]
        left_on = row.left_on
        is_unchanged = (member.status, member.left_on, member.reason) == ("left", left_on, "unpaid")
        if left_on and is_unchanged and tree.check_known(member.unit).open:
            void_departure(session, tree, member, left_on, require_access=lambda _: None)
            ending.restored += 1
        session.delete(row)
