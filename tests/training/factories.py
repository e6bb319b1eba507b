"""Helpers that create test data for the training service and read the results."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from pathlib import Path
from typing import Any, TypeVar
from uuid import UUID, uuid4

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Created, Database
from infra.database.queries import get_row
from infra.domain.organisation import units
from infra.domain.organisation.departures import LeftData, MemberData
from infra.domain.organisation.held_roles import EndedData, RoleData, StartedData
from infra.domain.organisation.merges import MergeData
from infra.domain.organisation.units import UnitData
from infra.events.event import Event
from infra.programme.tree import Tree
from services.training.completions.schemas import CompletionRequest
from services.training.completions.use_cases import complete_course
from services.training.courses.catalogue import create_course
from services.training.courses.course_schemas import CourseRequest
from services.training.courses.models import Course, CourseSession
from services.training.courses.session_schemas import SessionRequest
from services.training.courses.sessions import plan_session
from services.training.enrolments.models import Enrolment
from services.training.enrolments.use_cases import enrol_members
from services.training.known_members import lock_and_follow_merges
from services.training.members.changes import ErasedData, TransferredData
from services.training.obligations.member_state import member_states
from services.training.obligations.models import Obligation
from services.training.obligations.offers import record_offer
from services.training.obligations.records import Completion
from services.training.obligations.schemas import JoinedSourceData, OfferRequest
from services.training.service import TrainingService
from tests.support.changed_records import OTHER_EVENTS
from tests.support.databases import new_database
from tests.support.typed_requests import request_of

INTRODUCTION = "digital_introduction"
EDUCATION = "member_education"
MEMBER = UUID("11111111-1111-4111-8111-111111111111")
OTHER = UUID("22222222-2222-4222-8222-222222222222")


Data = TypeVar("Data")
Revised = TypeVar("Revised", bound=MemberData | RoleData)


def membership_event(
    kind: str,
    data: Data,
    time: str = "2026-03-01T12:00:00.000000Z",
    event_id: UUID | None = None,
) -> Event[Data]:
    return Event(
        id=event_id or uuid4(),
        source="membership",
        type=f"membership.{kind}.v1",
        time=time,
        data=data,
        position=1,
        epoch="one",
        correlation_id="the-request",
    )


def registered(
    code: str, kind: str, parent: str | None, *, is_open: bool = True
) -> Event[UnitData]:
    data = UnitData(
        code=code,
        name=code.title(),
        kind=kind,
        parent=parent,
        open=is_open,
        version=1,
        valid_from=date(2015, 1, 1),
    )
    return membership_event("unit_registered", data)


def joined(
    joined_on: date,
    member_id: UUID = MEMBER,
    *,
    unit: str = "1280",
    source: str = "digital",
    previous_left_on: date | None = None,
    time: str = "2026-03-01T12:00:00.000000Z",
) -> Event[JoinedSourceData]:
    data = JoinedSourceData(
        member_id=member_id,
        unit=unit,
        joined_on=joined_on,
        source=source,
        previous_left_on=previous_left_on,
    )
    return membership_event("member_joined", data, time)


def left(left_on: date, member_id: UUID = MEMBER, *, rejoined: bool = False) -> Event[LeftData]:
    data = LeftData(member_id=member_id, left_on=left_on, rejoined=rejoined)
    return membership_event("member_left", data)


def merged(member_id: UUID = MEMBER, into_id: UUID = OTHER) -> Event[MergeData]:
    return membership_event("member_merged", MergeData(member_id=member_id, into_id=into_id))


def erased(member_id: UUID = MEMBER) -> Event[ErasedData]:
    return membership_event("member_erased", ErasedData(member_id=member_id))


def transferred(
    on: date, to_unit: str, member_id: UUID = MEMBER, *, number: int = 1
) -> Event[TransferredData]:
    """Build a `member_transferred` event.

    `number` is a sequence number that decides the order of transfers on the same day.
    """
    data = TransferredData(member_id=member_id, to_unit=to_unit, on=on)
    event_id = UUID(int=(number << 64) + member_id.int % 2**64)
    return membership_event("member_transferred", data, event_id=event_id)


def elected(
    started_on: date,
    role_id: UUID,
    member_id: UUID = MEMBER,
    *,
    unit: str = "1280",
    role: str = "elected_office",
) -> Event[StartedData]:
    data = StartedData(
        role_id=role_id,
        member_id=member_id,
        unit=unit,
        role=role,
        started_on=started_on,
    )
    return membership_event("role_started", data)


def resigned(
    ended_on: date,
    role_id: UUID,
    member_id: UUID = MEMBER,
    *,
    unit: str = "1280",
    role: str = "elected_office",
) -> Event[EndedData]:
    data = EndedData(role_id=role_id, member_id=member_id, unit=unit, role=role, ended_on=ended_on)
    return membership_event("role_ended", data)


def deliver(session: Session, events: Sequence[Event[object]]) -> None:
    """Pass each event in a batch to the handler for its type, as the subscription does."""
    for handler, names in HANDLERS:
        batch = [event for event in events if event.type.split(".")[1] in names]
        if batch:
            handler(session, batch)


SERVICE = TrainingService()
HANDLERS: list[tuple[Callable[[Session, list[Event[Any]]], None], tuple[str, ...]]] = [
    (SERVICE.open_obligations, ("member_joined",)),
    (SERVICE.cancel_obligations, ("member_left",)),
    (SERVICE.move_obligations, ("member_transferred",)),
    (SERVICE.merge_members, ("member_merged",)),
    (SERVICE.void_merges, ("merge_voided",)),
    (SERVICE.follow_offices, ("role_started", "role_ended", "role_term_changed", "role_voided")),
    (SERVICE.erase_members, ("member_erased",)),
    (SERVICE.record_mailed_offers, ("course_offered",)),
    (SERVICE.withdraw_bounced_offers, ("course_offer_bounced",)),
]


def create_open_course(session: Session, kind: str = EDUCATION) -> UUID:
    """Create a course that is always open, and return the id of its session."""
    return course(session, units.load_tree(session), kind=kind, always_open=True).id


def offer_training(
    session: Session, on: date, kind: str = EDUCATION, member_id: UUID = MEMBER
) -> UUID:
    """Record that the member was offered training, and return the offer's id."""
    request = OfferRequest(
        member_id=member_id, session_id=create_open_course(session, kind), offered_on=on
    )
    offer = record_offer(session, lambda unit: True, request).value
    return offer.id


def obligation_statuses(session: Session, member_id: UUID = MEMBER) -> dict[str, str]:
    """Return the status of the member's obligations, keyed by kind."""
    query = select(Obligation).where(Obligation.member_id == member_id)
    return {
        obligation.kind: obligation.status
        for obligation in session.scalars(query.order_by("opened_on"))
    }


def get_obligation(session: Session, kind: str, member_id: UUID = MEMBER) -> Obligation:
    """Return the member's training obligation of this kind. There must be exactly one."""
    query = select(Obligation).where(Obligation.member_id == member_id, Obligation.kind == kind)
    return session.scalars(query).one()


def envelopes(session: Session) -> Iterator[dict[str, Any]]:
    """The events that use cases have published, in order."""
    for row in session.scalars(OTHER_EVENTS):
        yield orjson.loads(row.body)


def published(session: Session, kind: str | None = None) -> list[tuple[str, dict[str, Any]]]:
    """Return (name, data) for each event in the outbox, optionally for one training kind."""
    return [
        (envelope["type"].split(".")[1], envelope["data"])
        for envelope in envelopes(session)
        if kind is None or envelope["data"]["kind"] == kind
    ]


UNITS = [
    registered("SE", "party", None),
    registered("skane", "district", "SE"),
    registered("1280", "branch", "skane"),
    registered("1281", "branch", "skane"),
    registered("stockholms-lan", "district", "SE"),
    registered("0180", "branch", "stockholms-lan"),
    registered("0181", "branch", "stockholms-lan", is_open=False),
    registered("ssu", "side_organisation", "SE"),
]


def create_database(folder: Path) -> Database:
    """A migrated database in `folder`, with a few units."""
    database = new_database(f"sqlite:///{folder}/training.db", "training")
    with database.transaction() as session:
        units.apply_unit_events(session, UNITS)
    return database


NOW = datetime(2026, 6, 1, 12, tzinfo=UTC)
STARTS = NOW + timedelta(days=10)
LONG_AGO = date(2019, 1, 1)


def people(number: int) -> list[UUID]:
    return [UUID(int=0xA000 + index) for index in range(number)]


def join(session: Session, *members: UUID) -> None:
    """Deliver a `member_joined` event dated `LONG_AGO` for each member."""
    deliver(session, [joined(LONG_AGO, member_id) for member_id in members])


def course(session: Session, tree: Tree, *required: UUID, **changes: Any) -> Course:
    """Create a course. The default is a party-wide member education course."""
    fields = {"kind": EDUCATION, "title": "Grundkurs", "unit": "SE"}
    request = request_of(CourseRequest, {**fields, "required": list(required), **changes})
    return get_row(session, Course, create_course(session, tree, request).value.id)


def session_fields(course_id: UUID, **changes: Any) -> dict[str, Any]:
    return {
        "course_id": course_id,
        "unit": "1280",
        "starts_on": None,
        "starts_at": STARTS,
        "ends_at": STARTS + timedelta(hours=3),
        "mode": "physical",
        "place": None,
        "link": None,
        "capacity": None,
        **changes,
    }


def plan(session: Session, tree: Tree, course: Course, **changes: Any) -> CourseSession:
    request = request_of(SessionRequest, session_fields(course.id, **changes))
    return get_row(session, CourseSession, plan_session(session, tree, request).value.id)


def plan_day(
    session: Session, tree: Tree, course: Course, day: date, **changes: Any
) -> CourseSession:
    """Plan a course session that has a date but no start or end time."""
    return plan(session, tree, course, starts_on=day, starts_at=None, ends_at=None, **changes)


def create_enrolments(
    session: Session, course_session: CourseSession, members: Sequence[UUID]
) -> list[Enrolment]:
    return enrol_members(session, course_session, members, member_states(session, members))


def enrol(session: Session, course_session: CourseSession, *members: UUID) -> list[str]:
    """Enrol the members in a course session, and return their enrolment states."""
    current_ids = lock_and_follow_merges(session, members)
    enrolments = create_enrolments(
        session, course_session, [current_ids[member_id] for member_id in members]
    )
    return [enrolment.state for enrolment in enrolments]


def enrolment_states(session: Session, course_session: CourseSession) -> dict[UUID | None, str]:
    """Return each member's enrolment state in the course session, in enrolment order."""
    query = (
        select(Enrolment)
        .where(Enrolment.session_id == course_session.id)
        .order_by(Enrolment.number)
    )
    return {enrolment.member_id: enrolment.state for enrolment in session.scalars(query)}


def record_completion(
    session: Session,
    course_session: CourseSession,
    member_id: UUID,
    on: date,
    key: UUID | None = None,
) -> Created[Completion]:
    return complete_course(
        session,
        lambda _: True,
        course_session,
        request_of(CompletionRequest, {"id": key, "member_id": member_id, "completed_on": on}),
    )


def completions(session: Session) -> Iterator[tuple[UUID, UUID]]:
    """Yield (member id, course id) for every stored completion."""
    for completion in session.scalars(select(Completion)):
        yield completion.member_id, completion.course_id


def revised(event: Event[Revised], revision: int = 1, **changes: Any) -> Event[Revised]:
    """Return a corrected copy of the event, with a new id and the given revision."""
    return event._replace(id=uuid4(), data=replace(event.data, **changes, revision=revision))
