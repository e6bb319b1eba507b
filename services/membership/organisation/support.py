"""Finds units that need support, and records the support agreed with them."""

from collections import defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Annotated, Any, NamedTuple, TypedDict
from uuid import UUID

from sqlalchemy import (
    CompoundSelect,
    Date,
    LargeBinary,
    Select,
    String,
    cast,
    exists,
    func,
    literal,
    null,
    select,
    union_all,
    update,
)
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra.core.errors import Conflict
from infra.core.ids import new_id
from infra.database import Base, Created
from infra.database.idempotent_create import create_one, sent_values
from infra.database.paging import Page, page
from infra.database.queries import subtree_condition
from infra.domain.date_checks import check_not_before, check_not_future
from infra.domain.organisation.roles import LEADERS
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Node, Tree
from infra.validation.fields import ChoiceField, NewId, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.member_details.formats import Note
from services.membership.member_details.member import Member, PastMembership, Transfer
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.started_units import with_members_condition
from services.membership.member_details.vault import Vault
from services.membership.organisation.activity_counts import (
    ACTIVITY_INDICATORS,
    count_facts,
    last_day,
)
from services.membership.organisation.commitments import Commitment
from services.membership.roles.models import REQUIRED_ROLES, HeldRole
from services.membership.roles.vacancies import vacancies_of_units

FOLLOWED_UP_KINDS = ("district", "branch", "association")
REPORTING_KINDS = ("party", "district", "branch")
"""The kinds of unit that can be flagged as inactive. Others may not record their work in Samtal."""

YEAR = timedelta(days=365)
INACTIVE_AFTER = timedelta(days=90)
"""A unit counts as inactive after this long without any activity.

The period is long because a small branch often has months without a new member.
"""


NO_DAY = cast(null(), Date)


class SupportAgreementText(TypedDict):
    text: str


class SupportAgreement(Base):
    """An agreement to support a unit.

    The `until` column is only the planned end date. The agreement stays open as long as `ended_on`
    is None. `text` is encrypted. `digest` is a hash of the create request, used to detect replays.
    `counted_for` is the parent unit, credited with the support if the creator had access to it.
    """

    __tablename__ = "support_agreement"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    agreed_on: Mapped[date]
    until: Mapped[date]
    text: Mapped[bytes | None] = mapped_column(LargeBinary)
    ended_on: Mapped[date | None]
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    counted_for: Mapped[str | None] = mapped_column(String(64))
    voided: Mapped[bool]

    def end(self, ended_on: date) -> None:
        self._check_not_voided()
        if self.ended_on not in (None, ended_on):
            raise Conflict(
                "already_ended",
                "The support agreement has already ended, on another day. The first day stays.",
            )
        check_not_future("ended_on", ended_on)
        check_not_before("ended_on", ended_on, self.agreed_on, "the agreement was made")
        self.ended_on = ended_on

    def reopen(self) -> None:
        self._check_not_voided()
        self.ended_on = None

    def _check_not_voided(self) -> None:
        if self.voided:
            raise Conflict(
                "support_agreement_voided", "The support agreement was voided. Record a new one."
            )


@dataclass(frozen=True, kw_only=True)
class SupportAgreementRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    agreed_on: date
    until: date
    text: Annotated[str | None, Note(max_length=2000)] = None


@dataclass(frozen=True, kw_only=True)
class SupportAgreementResponse(SupportAgreementRequest):
    """An agreement to support a unit.

    `counted_for` is the parent unit if it made the agreement, and so is credited with giving the
    support. `voided` is true if the agreement was a mistake, and is therefore left out of lists.
    """

    ended_on: date | None
    counted_for: UnitCode | None
    voided: bool


@dataclass(frozen=True, kw_only=True)
class ListedSupportAgreement(SupportAgreementResponse):
    unit_name: str


@dataclass(frozen=True, kw_only=True)
class SupportAgreementEndRequest:
    ended_on: date


@dataclass(frozen=True, kw_only=True)
class NeedResponse:
    """A summary of how much support a unit needs.

    `need` is 0 for a unit without members, because nobody is there to support. `lacks_chair` is
    true if no officer of the unit can appoint others, and is always false for an association.

    `heard_on` is the last day in the past year when the unit or a descendant was active. New
    members, conversations, activities, courses, new roles and recorded commitments all count.
    `silent` is true if the unit has been inactive for more than 90 days. Associations are never
    silent, and neither are units that have had members in Samtal for less than 90 days.

    `open_agreements` counts the open agreements with the unit and its descendants. `follow_up_on`
    is the earliest of their planned end dates.
    """

    unit: UnitCode
    name: str
    need: int
    vacancies: list[Annotated[str, ChoiceField(*REQUIRED_ROLES)]]
    lacks_chair: bool
    silent: bool
    heard_on: date | None
    members: int
    members_a_year_ago: int
    open_agreements: int
    follow_up_on: date | None


@dataclass(frozen=True, kw_only=True)
class UnitNeedResponse(NeedResponse):
    """How much support a unit needs. `children` gives the same summary for each child unit."""

    children: list[NeedResponse]


def create_support_agreement(
    session: Session,
    tree: Tree,
    request: SupportAgreementRequest,
    vault: Vault,
    can_access: UnitAccessCheck,
) -> Created[SupportAgreement]:
    """Record an agreement to support a unit.

    If the caller has access to the unit's parent, the parent is credited with giving the support.
    This can fulfil one of the parent's commitments (duties that the party gives its units).
    """
    agreement = SupportAgreement(
        **vars(request),
        voided=False,
        digest=vault.digest("support_agreement", sent_values(request)),
    )
    agreement.text = (
        None if request.text is None else vault.encrypt(SupportAgreementText(text=request.text))
    )
    unit = tree.get(request.unit)
    if unit and unit.parent is not None and can_access(unit.parent):
        agreement.counted_for = unit.parent

    def check() -> None:
        check_not_future("agreed_on", request.agreed_on)
        check_not_before("until", request.until, request.agreed_on, "the agreement was made")
        tree.check_active_on(request.unit, request.agreed_on)

    created = create_one(
        session, agreement, check=check, is_replay=lambda stored: stored.digest == agreement.digest
    )
    if created.is_new:
        _count_support_agreement(session, created.value, 1)
    return created


def void_support_agreement(session: Session, agreement: SupportAgreement) -> None:
    """Void a locked support agreement, delete its text and undo the parent unit's credit for it."""
    if not agreement.voided:
        agreement.voided = True
        agreement.text = None
        _count_support_agreement(session, agreement, -1)


def delete_expired_notes(session: Session) -> None:
    """Delete the texts of the support agreements that ended, or were planned to end, long ago."""
    ended_on = func.coalesce(SupportAgreement.ended_on, SupportAgreement.until)
    expired_condition = SupportAgreement.text.is_not(None) & (
        ended_on < clock.today() - RETENTION.calls
    )
    session.execute(update(SupportAgreement).where(expired_condition).values(text=None))


def _count_support_agreement(session: Session, agreement: SupportAgreement, change: int) -> None:
    if agreement.counted_for is not None:
        count_facts(
            session, [(agreement.counted_for, "support_agreement", agreement.agreed_on)], change
        )


def decrypt_support_agreement(
    vault: Vault, agreement: SupportAgreement
) -> SupportAgreementResponse:
    text = (
        None
        if agreement.text is None
        else vault.decrypt_as(SupportAgreementText, agreement.text)["text"]
    )
    return from_attributes(SupportAgreementResponse, agreement, text=text)


def list_support_agreements(
    session: Session, tree: Tree, query: UnitPageQuery, vault: Vault
) -> Page[ListedSupportAgreement]:
    """Return the support agreements of a unit and its descendants, latest first."""
    statement = select(SupportAgreement).where(
        subtree_condition(SupportAgreement.unit, tree, query.unit), ~SupportAgreement.voided
    )
    stored = page(session, statement, (SupportAgreement.agreed_on, SupportAgreement.id), query)
    items = [
        from_attributes(
            ListedSupportAgreement,
            decrypt_support_agreement(vault, agreement),
            unit_name=tree.check_known(agreement.unit).name,
        )
        for agreement in stored.items
    ]
    return Page(items, stored.next)


@dataclass
class UnitActivity:
    """The activity of a unit and its descendants in the past year.

    `active_on` is the last day with any activity, such as a new member or a conversation.
    A unit `is_established` once it has had members in Samtal for longer than INACTIVE_AFTER.
    """

    members: int = 0
    growth: int = 0
    is_established: bool = False
    has_chair: bool = False
    active_on: date | None = None
    vacancies: list[str] = field(default_factory=list)
    follow_up_days: list[date] = field(default_factory=list)

    def add_active_day(self, day: date | None) -> None:
        if day is not None and (self.active_on is None or day > self.active_on):
            self.active_on = day


def list_support_needs(session: Session, tree: Tree, unit: str, today: date) -> list[NeedResponse]:
    """Return the child units of `unit`, greatest need for support first.

    The need is a score for a missing chair, vacancies, inactivity and falling membership. In a tie,
    the unit that lost the largest share of its members comes first. Units without members are last.
    """
    return get_support_need(session, tree, unit, today).children


def get_support_need(session: Session, tree: Tree, unit: str, today: date) -> UnitNeedResponse:
    own = tree.check_known(unit)
    children = [node for code in tree.children(unit) if (node := tree.get(code)) and node.open]
    nodes = [own, *(node for node in children if node.kind in FOLLOWED_UP_KINDS)]
    activities = _activities(session, tree, unit, [node.code for node in nodes], today)
    need, *below = (_need(node, activities[node.code], today) for node in nodes)
    return UnitNeedResponse(**vars(need), children=sorted(below, key=_neediest_first))


def _need(node: Node, activity: UnitActivity, today: date) -> NeedResponse:
    inactive = activity.active_on is None or activity.active_on < today - INACTIVE_AFTER
    silent = inactive and activity.is_established and node.kind in REPORTING_KINDS
    lacks_chair = not activity.has_chair and node.kind in REPORTING_KINDS
    need = lacks_chair + len(activity.vacancies) + silent + (activity.growth < 0)
    return NeedResponse(
        unit=node.code,
        name=node.name,
        need=need if activity.members else 0,
        vacancies=activity.vacancies,
        lacks_chair=lacks_chair,
        silent=silent,
        heard_on=activity.active_on,
        members=activity.members,
        members_a_year_ago=activity.members - activity.growth,
        open_agreements=len(activity.follow_up_days),
        follow_up_on=min(activity.follow_up_days, default=None),
    )


class _NeedOrder(NamedTuple):
    """A sort key. Units without members come last, and the greatest need comes first."""

    is_empty: bool
    negated_need: int
    share_of_last_years_members: float
    unit: str


def _neediest_first(need: NeedResponse) -> _NeedOrder:
    share = need.members / need.members_a_year_ago if need.members_a_year_ago else 1.0
    return _NeedOrder(
        is_empty=not need.members,
        negated_need=-need.need,
        share_of_last_years_members=share,
        unit=need.unit,
    )


def _activities(
    session: Session, tree: Tree, top: str, units: list[str], today: date
) -> dict[str, UnitActivity]:
    """Return the activity of each unit and its descendants in the past year, by unit code.

    All `units` are within the unit `top`.
    """
    vacancies = vacancies_of_units(session, units)
    activities = {unit: UnitActivity(vacancies=vacancies.get(unit, [])) for unit in units}
    counted_in = defaultdict(list)
    for unit, activity in activities.items():
        for code in tree.subtree(unit):
            counted_in[code].append(activity)
    member_counts = _member_counts(tree, top, today - YEAR)
    for unit, members, growth, joined_on in session.execute(member_counts):
        for activity in counted_in[unit]:
            activity.members += members
            activity.growth += growth
            activity.add_active_day(joined_on)
    for unit, has_chair, is_established, *days in _unit_facts(session, counted_in, today):
        if unit in activities:
            activities[unit].has_chair = has_chair
        for activity in counted_in[unit]:
            activity.is_established |= is_established
            activity.add_active_day(max(filter(None, days), default=None))
    open_condition = SupportAgreement.ended_on.is_(None) & ~SupportAgreement.voided
    agreements = select(SupportAgreement.unit, SupportAgreement.until).where(
        SupportAgreement.unit.in_(counted_in), open_condition
    )
    for unit, until in session.execute(agreements):
        for activity in counted_in[unit]:
            activity.follow_up_days.append(until)
    return activities


def _unit_facts(session: Session, units: Collection[str], today: date) -> Iterable[Any]:
    """Return one row per unit: (code, has a chair, has had members for over 90 days, *dates).

    Each date is the last day in the past year with one kind of activity, such as a conversation.
    """
    since = today - YEAR
    fulfilled = select(func.max(Commitment.fulfilled_on)).where(
        Commitment.unit == Unit.code, Commitment.fulfilled_on > since
    )
    # The upper bound is needed because a role can start in the future.
    appointed = select(func.max(HeldRole.started_on)).where(
        HeldRole.unit == Unit.code, ~HeldRole.voided, HeldRole.started_on.between(since, today)
    )
    days = [fulfilled.scalar_subquery(), appointed.scalar_subquery()]
    days += (last_day(fact, since) for fact in ACTIVITY_INDICATORS)
    established_condition = with_members_condition(before=today - INACTIVE_AFTER)
    chair_condition = exists().where(
        HeldRole.unit == Unit.code, HeldRole.role.in_(LEADERS), HeldRole.ended_on.is_(None)
    )
    query = select(Unit.code, chair_condition, established_condition, *days)
    return session.execute(query.where(Unit.code.in_(units)))


def _member_counts(tree: Tree, top: str, since: date) -> CompoundSelect[Any]:
    """Select the member count, net growth and latest join date of each unit within `top`.

    `since` is the date from which growth is measured. Past counts are not stored, so growth is
    computed from the members who joined, left or moved.
    """

    def changes(
        sign: int, unit: InstrumentedAttribute[str], day: InstrumentedAttribute[Any]
    ) -> Select[Any]:
        last_joined_on = func.max(day) if day.key == "joined_on" else NO_DAY
        query = select(unit, literal(0), sign * func.count(), last_joined_on)
        if unit.class_ is not Member:
            query = query.join_from(unit.class_, Member, Member.id == unit.class_.member_id)
        query = query.where(subtree_condition(unit, tree, top), day > since)
        # Skip merged members, because they are duplicates and would be counted twice.
        return query.where(Member.status != "merged").group_by(unit)

    # For somebody who left after `since`, later transfers carry the loss to the unit that they
    # left. For somebody who had left by then, they must not count.
    counted_condition = Member.left_on.is_(None) | (Member.left_on > since)
    now = select(Member.unit, func.count(), literal(0), NO_DAY).group_by(Member.unit)
    return union_all(
        now.where(subtree_condition(Member.unit, tree, top), Member.status == "member"),
        changes(1, Member.joined_unit, Member.joined_on).where(~Member.has_code_name),
        changes(-1, Member.unit, Member.left_on).where(Member.status.in_(("left", "erased"))),
        changes(1, PastMembership.unit, PastMembership.joined_on),
        changes(-1, PastMembership.left_unit, PastMembership.left_on),
        changes(1, Transfer.to_unit, Transfer.on).where(counted_condition),
        changes(-1, Transfer.from_unit, Transfer.on).where(counted_condition),
    )
