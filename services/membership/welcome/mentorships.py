"""Starts, ends and lists mentorships, in which an experienced member guides a new one.

A mentorship is *open* until it has an `ended_on`. The mentor must hold the role `mentor` in the
mentorship's unit or in a unit above it. A mentor can have many mentees, but a mentee has only one
mentor at a time.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    ForeignKey,
    Row,
    Select,
    String,
    delete,
    exists,
    func,
    or_,
    select,
)
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, invalid
from infra.core.ids import new_id
from infra.database import Created, Updated
from infra.database.idempotent_create import Replayable, create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import bool_filter, subtree_condition
from infra.domain.organisation.units import Unit
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree, check_open_unit
from infra.validation.fields import NewId, QueryBool, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, from_attributes, not_none
from services.membership.events import MailRequested, MembershipEvent
from services.membership.member_details.member import Member
from services.membership.member_details.queries import lock_eligible_member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import ContactResponse
from services.membership.roles.models import HeldRole, Period


class Mentorship(Period, Replayable):
    """Links a mentee to a mentor. A mentee can have only one open mentorship."""

    __tablename__ = "mentorship"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    mentor_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    mentee_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    unit: Mapped[str] = mapped_column(String(64))


@dataclass(frozen=True, kw_only=True)
class MentorshipRequest:
    id: NewId = field(default_factory=new_id)
    mentor_id: UUID
    mentee_id: UUID
    unit: UnitCode
    started_on: date


@dataclass(frozen=True, kw_only=True)
class MentorshipResponse(MentorshipRequest):
    ended_on: date | None


@dataclass(frozen=True, kw_only=True)
class ListedMentorship(MentorshipResponse):
    """A mentorship in a list. The names need `X-Purpose` and the scope `membership:names`."""

    mentor_name: str | None = UNSET
    mentee_name: str | None = UNSET


@dataclass(frozen=True, kw_only=True)
class ListedMentor:
    """A member who holds the role of mentor. `mentees` counts their open mentorships.

    The name requires the `X-Purpose` header and the `membership:names` scope.
    """

    id: UUID
    member_id: UUID
    unit: UnitCode
    started_on: date
    mentees: int
    name: str | None = UNSET


@dataclass(frozen=True, kw_only=True)
class MentorshipsQuery(UnitPageQuery):
    """Filters for listing mentorships. `member_id` matches the mentor or the mentee."""

    member_id: UUID | None = None
    open: QueryBool | None = None


@dataclass(frozen=True, kw_only=True)
class MentorshipStarted(MembershipEvent, subject="mentorship/{mentorship_id}"):
    """A member got a mentor."""

    mentorship_id: UUID
    unit: UnitCode
    started_on: date


@dataclass(frozen=True, kw_only=True)
class MentorshipEnded(MembershipEvent, subject="mentorship/{mentorship_id}"):
    """A mentorship ended."""

    mentorship_id: UUID
    unit: UnitCode
    ended_on: date


@dataclass(frozen=True, kw_only=True)
class MentorshipVoided(MembershipEvent, subject="mentorship/{mentorship_id}"):
    """A mentorship was ended by mistake on `ended_on`, and is reopened or gets another end.

    Subscribers should undo the mentorship's start and end events. New events with the mentorship's
    current state follow.
    """

    mentorship_id: UUID
    unit: UnitCode
    started_on: date
    ended_on: date


def lock_open_mentorships(session: Session, member_id: UUID) -> Sequence[Mentorship]:
    """Lock and return the open mentorships in which the member is mentor or mentee."""
    query = select(Mentorship).where(involved_condition(member_id), Mentorship.ended_on.is_(None))
    return session.scalars(query.order_by(Mentorship.id).with_for_update()).all()


def list_mentorships(session: Session, tree: Tree, query: MentorshipsQuery) -> Page[Mentorship]:
    """Return the mentorships of a unit and its descendants, latest start first."""
    statement = select_mentorships(tree, query)
    return page(session, statement, (Mentorship.started_on, Mentorship.id), query)


def select_mentorships(tree: Tree, query: MentorshipsQuery) -> Select[Mentorship]:
    statement: Select[Mentorship] = select(Mentorship).where(
        subtree_condition(Mentorship.unit, tree, query.unit),
        bool_filter(Mentorship.ended_on.is_(None), query.open),
    )
    if query.member_id is not None:
        statement = statement.where(involved_condition(query.member_id))
    return statement


def count_mentees(
    session: Session, tree: Tree, unit: str, mentor_ids: Collection[UUID]
) -> dict[UUID, int]:
    """Count each mentor's open mentorships in a unit and its descendants."""
    rows = select_mentorships(tree, MentorshipsQuery(unit=unit, open=True)).subquery()
    query = select(rows.c.mentor_id, func.count()).where(rows.c.mentor_id.in_(mentor_ids))
    counts = session.execute(query.group_by(rows.c.mentor_id)).all()
    return dict.fromkeys(mentor_ids, 0) | dict(counts)


def involved_condition(member_id: UUID) -> ColumnElement[bool]:
    return or_(Mentorship.mentor_id == member_id, Mentorship.mentee_id == member_id)


def start_mentorship(
    session: Session, tree: Tree, request: MentorshipRequest
) -> Created[Mentorship]:
    created = create_one(
        session,
        Mentorship(**vars(request)),
        check=lambda: _lock_and_check(session, tree, request),
        is_replay=lambda stored: matches_request(stored, request),
    )
    if created.is_new:
        mail = MailRequested(kind="new_mentee", to_ids=[request.mentor_id])
        outbox.append(session, _started(created.value), mail)
    return created


def end_mentorship(session: Session, mentorship: Mentorship, ended_on: date) -> Updated[Mentorship]:
    """End a mentorship.

    `has_changed` is False if it had already ended on that day. Lock the mentorship first.
    """
    has_changed = mentorship.end(ended_on)
    if has_changed:
        outbox.append(session, _ended(mentorship))
    return Updated(mentorship, has_changed=has_changed)


@dataclass(frozen=True, kw_only=True)
class Mentor:
    """A member who is a mentor in `unit`. `mentees` is the number of people they now mentor."""

    member_id: UUID
    unit: UnitCode
    mentees: int
    contact: ContactResponse = UNSET


@dataclass(frozen=True, kw_only=True)
class MentorsResponse:
    mentors: list[Mentor]


def list_mentors(session: Session, units: Sequence[str]) -> Sequence[Row[UUID, str, int]]:
    """Return the mentors of these units, those with the fewest mentees first."""
    mentee_conditions = Mentorship.mentor_id == HeldRole.member_id, Mentorship.ended_on.is_(None)
    mentees = select(func.count()).where(*mentee_conditions).scalar_subquery().label("mentees")
    query = (
        select(HeldRole.member_id, func.min(HeldRole.unit).label("unit"), mentees)
        .where(HeldRole.role == "mentor", HeldRole.ended_on.is_(None))
        .where(HeldRole.unit.in_(units))
        .group_by(HeldRole.member_id)
    )
    return session.execute(query.order_by(mentees, HeldRole.member_id)).all()


def end_mentorships(session: Session, mentorships: Sequence[Mentorship], on: date) -> None:
    """End open mentorships on the given day.

    A mentorship that starts after that day is ended on its start date.
    """
    for mentorship in mentorships:
        mentorship.ended_on = max(on, mentorship.started_on)
    outbox.append(session, *map(_ended, mentorships))


def resume_mentorships(session: Session, member_id: UUID, left_on: date) -> dict[UUID, str]:
    """Reopen the mentorships that ended because the member left, or was merged, on `left_on`.

    Returns the reason for each mentorship that cannot be reopened.
    """
    refusals = {}
    query = select(Mentorship).where(
        involved_condition(member_id), Mentorship.ended_by_departure == left_on
    )
    for mentorship in session.scalars(query.order_by(Mentorship.id).with_for_update()).all():
        pair_condition = Member.id.in_((mentorship.mentor_id, mentorship.mentee_id))
        current_member_count = select(func.count()).where(pair_condition, Member.status == "member")
        are_both_members = session.scalar(current_member_count) == 2
        if not are_both_members:
            refusals[mentorship.id] = "The other member has left."
        elif not session.get_one(Unit, mentorship.unit).open:
            refusals[mentorship.id] = "The mentorship's unit has closed."
        elif _has_mentor(session, mentorship):
            refusals[mentorship.id] = "The mentee has another mentor."
        else:
            mentorship.ended_by_departure = None
            correct_mentorship_end(session, mentorship, ended_on=None)
    return refusals


def correct_mentorship_end(session: Session, mentorship: Mentorship, ended_on: date | None) -> None:
    """Change the last day of a locked mentorship that has ended. None reopens it."""
    voided = from_attributes(
        MentorshipVoided,
        mentorship,
        mentorship_id=mentorship.id,
        ended_on=not_none(mentorship.ended_on),
    )
    mentorship.ended_on = ended_on
    outbox.append(session, voided, _started(mentorship))
    if ended_on is not None:
        outbox.append(session, _ended(mentorship))


def export_mentorships(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    """The member's mentorships, without the id of the other member."""
    query = select(Mentorship).where(involved_condition(member_id))
    return [
        {
            "id": mentorship.id,
            "as": "mentor" if mentorship.mentor_id == member_id else "mentee",
            "unit": mentorship.unit,
            "started_on": mentorship.started_on,
            "ended_on": mentorship.ended_on,
        }
        for mentorship in session.scalars(query.order_by(Mentorship.started_on, Mentorship.id))
    ]


def erase_mentorships(session: Session, member_id: UUID) -> None:
    session.execute(delete(Mentorship).where(involved_condition(member_id)))


def reassign_mentorships(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Move all mentorships from the member `from_id` to the member `into_id`.

    An open mentorship between these two members is ended. If both members still have a mentor, the
    mentorship of `from_id` is also ended.
    """
    query = select(Mentorship).where(or_(involved_condition(from_id), involved_condition(into_id)))
    mentorships = session.scalars(query.order_by(Mentorship.id).with_for_update()).all()
    open_mentorships = [mentorship for mentorship in mentorships if mentorship.ended_on is None]
    survivor_has_mentor = any(
        mentorship.mentee_id == into_id and mentorship.mentor_id != from_id
        for mentorship in open_mentorships
    )
    ending = []
    for mentorship in open_mentorships:
        would_mentor_self = {mentorship.mentor_id, mentorship.mentee_id} == {from_id, into_id}
        would_be_second_mentor = survivor_has_mentor and mentorship.mentee_id == from_id
        if would_mentor_self or would_be_second_mentor:
            ending.append(mentorship)
            # Despite its name, this column also holds the day of a merge. It lets
            # `resume_mentorships` reopen the mentorship if the merge is voided.
            mentorship.ended_by_departure = clock.today()
    end_mentorships(session, ending, clock.today())
    # Store the ends first, because the database allows a mentee only one open mentorship.
    session.flush()
    for mentorship in mentorships:
        if mentorship.mentor_id == from_id:
            mentorship.mentor_id = into_id
        if mentorship.mentee_id == from_id:
            mentorship.mentee_id = into_id


def _lock_and_check(session: Session, tree: Tree, request: MentorshipRequest) -> None:
    if request.mentor_id == request.mentee_id:
        raise invalid("mentor_id", "Use the id of another member than the mentee.")
    check_open_unit(tree, request.unit)
    # Lock in id order, so that two transactions cannot deadlock.
    members = select(Member.id).where(Member.id.in_((request.mentor_id, request.mentee_id)))
    session.execute(members.order_by(Member.id).with_for_update())
    lock_eligible_member(
        session, tree, request.mentee_id, request.unit, "mentee_id", request.started_on
    )
    # Former and unknown members fail this check too. All failures get the same error, so
    # that it reveals nothing about members of other units.
    mentor_condition = exists().where(
        HeldRole.member_id == request.mentor_id,
        HeldRole.role == "mentor",
        HeldRole.unit.in_(tree.path(request.unit)),
        HeldRole.started_on <= request.started_on,
        HeldRole.ended_on.is_(None),
    )
    if not session.scalar(select(mentor_condition)):
        raise invalid("mentor_id", "There is no such mentor in the unit on that day.")
    if _has_mentor(session, request):
        raise Conflict(
            "mentee_has_mentor", "The mentee has a mentor at that time. End that mentorship first."
        )


def _has_mentor(session: Session, mentorship: Mentorship | MentorshipRequest) -> bool:
    """Return whether the mentee has another mentor on or after this mentorship's start."""
    other_mentorship_condition = exists().where(
        Mentorship.id != mentorship.id,
        Mentorship.mentee_id == mentorship.mentee_id,
        or_(Mentorship.ended_on.is_(None), Mentorship.ended_on > mentorship.started_on),
    )
    return bool(session.scalar(select(other_mentorship_condition)))


def _started(mentorship: Mentorship) -> MentorshipStarted:
    return from_attributes(MentorshipStarted, mentorship, mentorship_id=mentorship.id)


def _ended(mentorship: Mentorship) -> MentorshipEnded:
    return from_attributes(
        MentorshipEnded,
        mentorship,
        mentorship_id=mentorship.id,
        ended_on=not_none(mentorship.ended_on),
    )
