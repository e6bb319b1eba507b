"""Records who attended an activity. Members and prospects have ids; other guests are counted."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta
from uuid import UUID

from sqlalchemy import ColumnElement, ForeignKey, delete, func, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import invalid
from infra.database import Base, insert_ignore
from infra.database.changes import track_changes
from infra.domain.organisation.departures import departed
from infra.events import outbox
from infra.events.versions import next_version
from infra.localisation import clock
from infra.validation.schema import from_attributes
from services.campaign.activities.events import ActivityAttended, ActivityReopened, AttendanceVoided
from services.campaign.activities.models import Activity
from services.campaign.activities.queries import get_activity
from services.campaign.activities.schemas import AttendanceRequest
from services.campaign.activities.use_cases import publish_activity, reserve_conference_year
from services.campaign.known_members import (
    MemberDeparture,
    resolve_known_members,
    resolve_member_ids,
    with_merged_ids,
)

MAX_REGULARS = 40
REGULARS_PERIOD = timedelta(days=365)


class Attendance(Base):
    """A member's attendance. A merge changes `member_id`, whereas events name `recorded_for`.

    If two merged members both attended, both rows stay, so that the merge can be undone. Only the
    row with the lowest `recorded_for` then counts.
    """

    __tablename__ = "attendance"

    activity_id: Mapped[UUID] = mapped_column(ForeignKey("activity.id"), primary_key=True)
    member_id: Mapped[UUID]
    recorded_for: Mapped[UUID] = mapped_column(primary_key=True)


class ProspectAttendance(Base):
    __tablename__ = "prospect_attendance"

    activity_id: Mapped[UUID] = mapped_column(ForeignKey("activity.id"), primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(primary_key=True)


track_changes(Activity, Attendance.activity_id, "member_id")
track_changes(Activity, ProspectAttendance.activity_id, "prospect_id")


class JoinedProspect(Base):
    """Maps a prospect to the member they became. Past activities still count them as a guest."""

    __tablename__ = "joined_prospect"

    prospect_id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID] = mapped_column(index=True)


@dataclass(frozen=True)
class Attendees:
    """The ids of the people who attended an activity, except people whose data was erased."""

    member_ids: list[UUID]
    """The ids of the members."""
    prospect_ids: list[UUID]
    """The ids of the prospects."""


@dataclass(frozen=True)
class Regulars:
    members: list[UUID]
    """The ids of the members, starting with those who attend most often."""


def record_attendance(session: Session, activity: Activity, request: AttendanceRequest) -> None:
    """Record attendees and the guest count, and mark the activity as held.

    The caller must have locked the activity. Repeated calls add or remove attendees, and replace
    the guest count.
    """
    if request.signatures is not None:
        if not activity.rules.signatures:
            raise invalid("signatures", "Only a petition has signatures. Leave the field out.")
        activity.signatures = request.signatures
    if not {*request.member_ids, *request.prospect_ids}.isdisjoint(request.absent):
        raise invalid("absent", "A person is both present and absent. Name them only once.")
    is_first = activity.hold(request.held_on)
    ids_by_field = {
        f"member_ids.{index}": member_id for index, member_id in enumerate(request.member_ids)
    }
    members = set(resolve_known_members(session, ids_by_field).values()) - {None}
    removed = _remove_attendees(session, activity, request.absent, members)
    members -= _counted_attendance(session, activity).keys()
    rows = [
        {"activity_id": activity.id, "member_id": member_id, "recorded_for": member_id}
        for member_id in members
    ]
    new_members = insert_ignore(session, Attendance, rows, returning="member_id")
    prospects = [
        {"activity_id": activity.id, "prospect_id": prospect_id}
        for prospect_id in request.prospect_ids
    ]
    new_prospects = insert_ignore(session, ProspectAttendance, prospects, returning="prospect_id")
    guests = activity.guests if request.guests is None else request.guests
    if is_first or new_members or removed or guests != activity.guests:
        activity.members += len(new_members) - len(removed)
        activity.guests = guests
        publish_activity(session, activity, corrected=not is_first)
        _publish_attendees(session, AttendanceVoided, activity, removed)
        _publish_attendees(session, ActivityAttended, activity, new_members)
    _publish_attendees(session, ActivityAttended, activity, _joined(session, new_prospects))


def link_prospects(session: Session, member_ids: Mapping[UUID, UUID]) -> None:
    """Link prospects to the members they became, and publish events for their past attendance."""
    links = [{"prospect_id": old, "member_id": new} for old, new in member_ids.items()]
    linked = insert_ignore(session, JoinedProspect, links, returning="prospect_id")
    query = select(Activity, ProspectAttendance.prospect_id).join_from(Activity, ProspectAttendance)
    attended = session.execute(query.where(ProspectAttendance.prospect_id.in_(linked)))
    for activity, prospect_id in attended.all():
        _publish_attendees(session, ActivityAttended, activity, [member_ids[prospect_id]])


def _joined(session: Session, prospect_ids: Collection[UUID]) -> Sequence[UUID]:
    if not prospect_ids:
        return []
    query = select(JoinedProspect.member_id).where(JoinedProspect.prospect_id.in_(prospect_ids))
    return session.scalars(query).all()


def _remove_prospects(
    session: Session, activity: Activity, *conditions: ColumnElement[bool]
) -> None:
    rows = delete(ProspectAttendance).filter_by(activity_id=activity.id).where(*conditions)
    removed = session.scalars(rows.returning(ProspectAttendance.prospect_id)).all()
    _publish_attendees(session, AttendanceVoided, activity, _joined(session, removed))


def _remove_attendees(
    session: Session, activity: Activity, ids: list[UUID], present: set[UUID | None]
) -> Sequence[UUID]:
    """Delete these people's attendance, and return the member ids that it was published under.

    Members in `present` are kept, even if `ids` has one of their ids, such as a merged duplicate's.
    """
    if not ids:
        return []
    _remove_prospects(session, activity, ProspectAttendance.prospect_id.in_(ids))
    member_ids = set(resolve_member_ids(session, set(ids)).values()) - {None} - present
    counted = _counted_attendance(session, activity)
    members = delete(Attendance).filter_by(activity_id=activity.id)
    session.execute(members.where(Attendance.member_id.in_(member_ids)))
    return [counted[member_id] for member_id in counted if member_id in member_ids]


def _counted_attendance(session: Session, activity: Activity) -> dict[UUID, UUID]:
    """Map each member who attended to the id under which their attendance is published."""
    query = select(Attendance.member_id, Attendance.recorded_for).filter_by(activity_id=activity.id)
    return dict(session.execute(query.order_by(Attendance.recorded_for.desc())).all())


def void_attendance(session: Session, activity: Activity) -> None:
    """Delete the attendance and evaluation of a held activity, which is then planned again.

    The caller must have locked the activity. Does nothing if the activity is not held.
    """
    if activity.status != "held":
        return
    member_ids = _counted_attendance(session, activity).values()
    session.execute(delete(Attendance).where(Attendance.activity_id == activity.id))
    _remove_prospects(session, activity)
    activity.reopen()
    activity.version = next_version(session, activity.version)
    outbox.append(session, from_attributes(ActivityReopened, activity, activity_id=activity.id))
    _publish_attendees(session, AttendanceVoided, activity, member_ids)
    activity.held_on = clock.day_of(activity.starts_at)
    if activity.rules.conference:
        reserve_conference_year(session, activity.id, activity.held_on)


def _publish_attendees(
    session: Session, event: type[ActivityAttended], activity: Activity, member_ids: Iterable[UUID]
) -> None:
    events = (
        from_attributes(event, activity, activity_id=activity.id, member_id=member_id)
        for member_id in sorted(member_ids)
    )
    outbox.append(session, *events)


def get_attendees(session: Session, activity: Activity) -> Attendees:
    members = select(Attendance.member_id).filter_by(activity_id=activity.id).distinct()
    prospects = select(ProspectAttendance.prospect_id).filter_by(activity_id=activity.id)
    return Attendees(sorted(session.scalars(members)), sorted(session.scalars(prospects)))


def list_regulars(session: Session, activity: Activity) -> Regulars:
    """Return the current members who came most often to the unit's activities in the past year.

    Members who came to the same series as `activity` are listed first. Board meetings are counted
    separately from other activities, because only the board may know who came to them.
    """
    attended = func.count(Activity.id.distinct())
    in_series = attended.filter(
        Activity.series_id.is_not(None), Activity.series_id == activity.series_id
    )
    query = (
        select(Attendance.member_id)
        .join(Activity)
        .where(
            Activity.unit == activity.unit,
            Activity.board_only == activity.board_only,
            Activity.held_on >= activity.held_on - REGULARS_PERIOD,
            Activity.id != activity.id,
        )
        .group_by(Attendance.member_id)
        .order_by(in_series.desc(), attended.desc(), func.max(Activity.held_on).desc())
    )
    member_ids = session.scalars(query.order_by(Attendance.member_id).limit(MAX_REGULARS)).all()
    former = departed(session, MemberDeparture, member_ids)
    return Regulars([member_id for member_id in member_ids if member_id not in former])


def erase_attendance(session: Session, member_ids: Collection[UUID]) -> None:
    """Delete the attendance rows of these members or prospects.

    The activities' attendance counts do not change.
    """
    session.execute(delete(Attendance).where(Attendance.member_id.in_(member_ids)))
    prospects_condition = ProspectAttendance.prospect_id.in_(member_ids)
    session.execute(delete(ProspectAttendance).where(prospects_condition))
    linked_condition = JoinedProspect.member_id.in_(
        with_merged_ids(session, member_ids)
    ) | JoinedProspect.prospect_id.in_(member_ids)
    session.execute(delete(JoinedProspect).where(linked_condition))


def reassign_attendance(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Move a merged member's attendance to the surviving member, `into_id`.

    If both members attended the same activity, the duplicate attendance is voided.
    """
    _move_attendance(session, Attendance.member_id == member_id, into_id)


def return_attendance(session: Session, member_id: UUID) -> None:
    """Give a member their attendance back, and let it count, after their merge is undone."""
    own_condition = Attendance.recorded_for.in_(with_merged_ids(session, [member_id]))
    _move_attendance(session, own_condition, member_id)


def _move_attendance(session: Session, condition: ColumnElement[bool], member_id: UUID) -> None:
    query = select(Attendance.activity_id).where(condition).distinct()
    for activity_id in session.scalars(query.order_by(Attendance.activity_id)).all():
        activity = get_activity(session, activity_id, lock=True)
        before = set(_counted_attendance(session, activity).values())
        moved = update(Attendance).where(condition, Attendance.activity_id == activity_id)
        session.execute(moved.values(member_id=member_id))
        after = set(_counted_attendance(session, activity).values())
        if after != before:
            activity.members += len(after) - len(before)
            publish_activity(session, activity, corrected=True)
            _publish_attendees(session, AttendanceVoided, activity, before - after)
            _publish_attendees(session, ActivityAttended, activity, after - before)
