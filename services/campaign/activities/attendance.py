"""Records who attended an activity. Members and prospects have ids; other guests are counted.

Each member's attendance is published as ActivityAttended, and taken back with AttendanceVoided. A
prospect's attendance is published only once they have joined, under their new member id.

A member's row keeps the id that was sent in `recorded_for`. That is also the *published id*, which
its event and any void name. It differs from `member_id` only after a merge, which can also leave a
member with two rows for one activity (see `attendance_merges.py`).
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import ColumnElement, ForeignKey, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import invalid
from infra.database import Base, insert_ignore
from infra.database.changes import track_changes
from infra.events import outbox
from infra.events.versions import next_version
from infra.localisation import clock
from infra.validation.schema import from_attributes
from services.campaign.activities.events import ActivityAttended, ActivityReopened, AttendanceVoided
from services.campaign.activities.models import Activity
from services.campaign.activities.publishing import publish_new_version, update_conference_year
from services.campaign.activities.schemas import AttendanceRequest
from services.campaign.known_members import resolve_known_members
from services.campaign.member_merges import resolve_member_ids


class Attendance(Base):
    """A member's attendance. A merge changes `member_id`, whereas events name `recorded_for`."""

    __tablename__ = "attendance"

    activity_id: Mapped[UUID] = mapped_column(ForeignKey("activity.id"), primary_key=True)
    member_id: Mapped[UUID]
    recorded_for: Mapped[UUID] = mapped_column(primary_key=True)


class ProspectAttendance(Base):
    __tablename__ = "prospect_attendance"

    activity_id: Mapped[UUID] = mapped_column(ForeignKey("activity.id"), primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(primary_key=True)


# Publish ActivityChanged whenever a row of these two tables changes.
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


def record_attendance(session: Session, activity: Activity, request: AttendanceRequest) -> None:
    """Record attendees and the guest count, and mark the activity as held.

    The caller must have locked the activity. Repeated calls add or remove attendees, and replace
    the guest count.
    """
    _check_request(activity, request)
    if request.version is not None and not is_recorded(session, activity, request):
        activity.check_attendance_seen(request.version)
    if request.signatures is not None:
        activity.signatures = request.signatures
    is_first_report = activity.hold(request.held_on)
    present = _resolve_present_members(session, activity, request)

    before = published_id_by_member(session, activity)
    if request.absent:
        _remove_and_void_prospects(
            session, activity, ProspectAttendance.prospect_id.in_(request.absent)
        )
        _remove_members(session, activity, request.absent, set(present.values()))
    _add_members(session, activity, present, before.keys())
    published_ids = set(published_id_by_member(session, activity).values())
    voided_ids = set(before.values()) - published_ids
    new_member_ids = published_ids - set(before.values())
    new_prospect_ids = _add_prospects(session, activity, request.prospect_ids)

    guests = activity.guests if request.guests is None else request.guests
    if is_first_report or new_member_ids or voided_ids or guests != activity.guests:
        activity.members += len(new_member_ids) - len(voided_ids)
        activity.guests = guests
        publish_new_version(session, activity, corrected=not is_first_report)
        publish_attendees(session, AttendanceVoided, activity, voided_ids)
        publish_attendees(session, ActivityAttended, activity, new_member_ids)
    # The request's `guests` already includes the prospects, so naming one changes no number. A
    # prospect who has joined since the activity is published at once.
    joined_ids = _member_ids_of_joined(session, new_prospect_ids)
    publish_attendees(session, ActivityAttended, activity, joined_ids)


def is_recorded(session: Session, activity: Activity, request: AttendanceRequest) -> bool:
    """Return whether the request would change nothing, as when it is repeated."""
    attendees = get_attendees(session, activity)
    recorded_ids = {*attendees.member_ids, *attendees.prospect_ids}
    present = _resolve_present_members(session, activity, request)
    present_ids = {*present.values(), *request.prospect_ids}
    return (
        activity.status == "held"
        and present_ids <= recorded_ids
        and recorded_ids.isdisjoint(request.absent)
        and request.guests in (None, activity.guests)
        and request.signatures in (None, activity.signatures)
    )


def _check_request(activity: Activity, request: AttendanceRequest) -> None:
    if request.signatures is not None and not activity.rules.signatures:
        raise invalid("signatures", "Only a petition has signatures. Leave the field out.")
    named_as_present = {*request.member_ids, *request.prospect_ids}
    if not named_as_present.isdisjoint(request.absent):
        raise invalid("absent", "A person is both present and absent. Name them only once.")


def _resolve_present_members(
    session: Session, activity: Activity, request: AttendanceRequest
) -> dict[UUID, UUID]:
    """Map each named member's id to the id after merges. Refuses unknown ids.

    Erased members are left out, and so are those who are counted as guests, and have joined since.
    """
    ids = {f"member_ids.{index}": member_id for index, member_id in enumerate(request.member_ids)}
    current_ids = resolve_known_members(session, ids)
    stored = select(ProspectAttendance.prospect_id).filter_by(activity_id=activity.id)
    guest_ids = {*session.scalars(stored), *request.prospect_ids} - set(request.absent)
    joined_ids = resolve_member_ids(session, set(_member_ids_of_joined(session, guest_ids)))
    return {
        record_id: member_id
        for record_id, member_id in current_ids.items()
        if member_id and member_id not in joined_ids.values()
    }


def _add_members(
    session: Session,
    activity: Activity,
    present: Mapping[UUID, UUID],
    counted_ids: Collection[UUID],
) -> None:
    """Store the attendance of each record that was named, and has none yet.

    The attendance list shows a merged duplicate's attendance under the remaining record's id. So
    that id, if already counted, only repeats the list, and gives the remaining record no row.
    """
    rows = [
        {"activity_id": activity.id, "member_id": member_id, "recorded_for": record_id}
        for record_id, member_id in present.items()
        if record_id not in counted_ids
    ]
    insert_ignore(session, Attendance, rows, returning="member_id")


def _add_prospects(
    session: Session, activity: Activity, prospect_ids: Sequence[UUID]
) -> Collection[UUID]:
    """Store these prospects' attendance, and return the ids of those who had none before."""
    rows = [
        {"activity_id": activity.id, "prospect_id": prospect_id} for prospect_id in prospect_ids
    ]
    return insert_ignore(session, ProspectAttendance, rows, returning="prospect_id")


def link_prospects(session: Session, member_by_prospect: Mapping[UUID, UUID]) -> None:
    """Link prospects to the members they became, and publish events for their past attendance."""
    links = [
        {"prospect_id": prospect_id, "member_id": member_id}
        for prospect_id, member_id in member_by_prospect.items()
    ]
    newly_linked = insert_ignore(session, JoinedProspect, links, returning="prospect_id")
    query = select(Activity, ProspectAttendance.prospect_id).join_from(Activity, ProspectAttendance)
    attended = session.execute(query.where(ProspectAttendance.prospect_id.in_(newly_linked)))
    for activity, prospect_id in attended.all():
        publish_attendees(session, ActivityAttended, activity, [member_by_prospect[prospect_id]])


def move_prospect_attendance(session: Session, prospect_id: UUID, into_id: UUID) -> None:
    """Give a prospect's attendance to another prospect, who may have joined since."""
    rows = delete(ProspectAttendance).filter_by(prospect_id=prospect_id)
    for activity_id in session.scalars(rows.returning(ProspectAttendance.activity_id)).all():
        activity = session.get_one(Activity, activity_id)
        joined_ids = _member_ids_of_joined(session, _add_prospects(session, activity, [into_id]))
        publish_attendees(session, ActivityAttended, activity, joined_ids)


def _member_ids_of_joined(session: Session, prospect_ids: Collection[UUID]) -> Sequence[UUID]:
    """Return the member ids of those among the prospects who have joined the party."""
    if not prospect_ids:
        return []
    query = select(JoinedProspect.member_id).where(JoinedProspect.prospect_id.in_(prospect_ids))
    return session.scalars(query).all()


def _remove_and_void_prospects(
    session: Session, activity: Activity, *conditions: ColumnElement[bool]
) -> None:
    """Delete the matching prospects' attendance, and void it for those who have joined since."""
    rows = delete(ProspectAttendance).filter_by(activity_id=activity.id).where(*conditions)
    removed = session.scalars(rows.returning(ProspectAttendance.prospect_id)).all()
    publish_attendees(session, AttendanceVoided, activity, _member_ids_of_joined(session, removed))


def _remove_members(
    session: Session, activity: Activity, absent_ids: list[UUID], present_ids: set[UUID]
) -> None:
    """Delete the absent members' attendance.

    If Anna was merged into Bo, and a request has Anna as absent and Bo as present, Bo is kept.
    """
    current_ids = set(resolve_member_ids(session, set(absent_ids)).values())
    removed_ids = current_ids - {None} - present_ids  # An erased member resolves to None.
    rows = delete(Attendance).filter_by(activity_id=activity.id)
    session.execute(rows.where(Attendance.member_id.in_(removed_ids)))


def published_id_by_member(session: Session, activity: Activity) -> dict[UUID, UUID]:
    """Map each member who attended to their published id. Of two, only the lowest counts."""
    query = select(Attendance.member_id, Attendance.recorded_for).filter_by(activity_id=activity.id)
    # A member's lowest `recorded_for` comes last, and so overwrites the others in the dict.
    return dict(session.execute(query.order_by(Attendance.recorded_for.desc())).all())


def void_attendance(session: Session, activity: Activity) -> None:
    """Delete the attendance and evaluation of a held activity, which is then planned again.

    The caller must have locked the activity. Does nothing if the activity is not held.
    """
    if activity.status != "held":
        return
    member_ids = published_id_by_member(session, activity).values()
    session.execute(delete(Attendance).where(Attendance.activity_id == activity.id))
    _remove_and_void_prospects(session, activity)
    activity.reopen()
    activity.version = next_version(session, activity.version)
    outbox.append(session, from_attributes(ActivityReopened, activity, activity_id=activity.id))
    publish_attendees(session, AttendanceVoided, activity, member_ids)
    # The events above name the day on which the attendance counted, so reset the day only now.
    activity.held_on = clock.day_of(activity.starts_at)
    if activity.rules.conference:
        update_conference_year(session, activity)


def publish_attendees(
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
