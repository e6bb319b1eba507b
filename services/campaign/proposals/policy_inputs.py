"""Policy proposals and opinions that units submit to the party."""

from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from operator import attrgetter
from typing import Annotated
from uuid import UUID

from sqlalchemy import TEXT, String, func, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Instant
from infra.database.idempotent_create import Replayable, create_one
from infra.database.paging import Page, page
from infra.database.queries import agrees, is_within
from infra.domain.date_checks import check_not_before, check_not_future
from infra.domain.tree import ROOT, Tree
from infra.errors import Conflict, based_on_copy, invalid
from infra.events import outbox
from infra.ids import new_id
from infra.security.caller import Caller
from infra.validation.fields import Day, NewId, NoticeVersion, QueryFlag, Text, UnitCode, Word
from infra.validation.query_strings import Paging, UnitPageQuery
from infra.validation.schema import from_attributes
from services.campaign.campaigns.topics import known_topics
from services.campaign.events import CampaignFact
from services.campaign.fields import FIRST_DAY, MAX_TOPIC_LENGTH, ImpersonalText
from services.campaign.known_members import own_ids

STATUSES = ("received", "taken_up", "answered")
ORIGINS = ("conversation", "meeting", "consultation", "member")
TopicWord = Annotated[str, Text(1, MAX_TOPIC_LENGTH, metadata={"examples": ["skola", "trygghet"]})]
Origin = Annotated[str, Word(*ORIGINS)]
MAX_TEXT_LENGTH = 2000
MAX_OWN_PER_DAY = 10
input_values = attrgetter("unit", "topic", "text", "origin")


class PolicyInput(Replayable):
    """A proposal or an opinion from a unit, and the answer to it.

    `to_unit` is the unit that must answer. `member_id` is the author, who is hidden from officers.
    If the author consents (`may_show`), the members of the unit `shown_to` can see the proposal.
    """

    __tablename__ = "policy_input"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    to_unit: Mapped[str] = mapped_column(String(64))
    member_id: Mapped[UUID | None]
    topic: Mapped[str] = mapped_column(String(50))
    text: Mapped[str] = mapped_column(TEXT)
    origin: Mapped[str] = mapped_column(String(20))
    received_at: Mapped[datetime] = mapped_column(Instant)
    taken_up_at: Mapped[datetime | None] = mapped_column(Instant)
    answer: Mapped[str | None] = mapped_column(TEXT)
    answered_on: Mapped[date | None]
    may_show: Mapped[bool]
    notice_version: Mapped[int | None]
    """The version of the privacy notice that the author's page showed with that consent."""
    shown_to: Mapped[str | None] = mapped_column(String(64))
    shown_at: Mapped[datetime | None] = mapped_column(Instant)
    supporters: Mapped[int]

    @property
    def status(self) -> str:
        if self.answered_on is not None:
            return "answered"
        return "received" if self.taken_up_at is None else "taken_up"

    def take_up(self) -> None:
        self.taken_up_at = self.taken_up_at or clock.now()

    def pass_to(self, unit: str) -> None:
        """Make another unit responsible for answering the proposal, and reset its status."""
        if self.answered_on is not None:
            raise Conflict(
                "proposal_answered", "The input is answered. Submit a new one to the other unit."
            )
        self.to_unit, self.taken_up_at = unit, None

    def set_answer(self, answer: str, answered_on: date) -> bool:
        """Store the answer to this proposal. Return False if the same answer was already stored.

        Raises Conflict if the proposal already has a different answer.
        """
        if self.answered_on is not None:
            if (self.answer, self.answered_on) != (answer, answered_on):
                raise Conflict(
                    "proposal_answered",
                    "The input was answered before, with another answer. The first answer stays.",
                )
            return False
        check_not_future("answered_on", answered_on)
        received_on = clock.day_of(self.received_at)
        check_not_before("answered_on", answered_on, received_on, "the input was received")
        self.take_up()
        self.answer, self.answered_on = answer, answered_on
        return True


@dataclass(frozen=True, kw_only=True)
class PolicyInputReceived(CampaignFact, subject="policy_input/{input_id}"):
    """A unit submitted a proposal or an opinion. The event does not include the text."""

    input_id: UUID
    unit: UnitCode
    topic: TopicWord
    from_: Origin


@dataclass(frozen=True, kw_only=True)
class PolicyInputAnswered(CampaignFact, subject="policy_input/{input_id}"):
    """A policy proposal or opinion was answered. The submitting unit can read the answer."""

    input_id: UUID
    unit: UnitCode
    topic: TopicWord
    from_: Origin
    answered_on: date


@dataclass(frozen=True, kw_only=True)
class InputText:
    id: NewId = field(default_factory=new_id)
    topic: Annotated[str, Text(high=MAX_TOPIC_LENGTH)]
    text: Annotated[str, ImpersonalText(high=MAX_TEXT_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class OwnInputRequest(InputText):
    """A member's proposal. With `may_show`, officers may show it to members anonymously."""

    may_show: bool = False
    notice_version: NoticeVersion = None


@dataclass(frozen=True, kw_only=True)
class PolicyInputRequest(InputText):
    """A unit's proposal. `to_unit` must answer it, and is `unit` (the default) or a unit above."""

    unit: UnitCode
    to_unit: UnitCode | None = None
    origin: Annotated[str, Word(*ORIGINS, data_key="from")]


@dataclass(frozen=True, kw_only=True)
class PolicyInputResponse(PolicyInputRequest):
    unit_name: str
    to_unit: UnitCode
    to_unit_name: str
    status: Annotated[str, Word(*STATUSES)]
    received_at: datetime
    taken_up_at: datetime | None
    answer: Annotated[str | None, ImpersonalText(high=MAX_TEXT_LENGTH)]
    answered_on: date | None
    may_show: bool
    shown_to: UnitCode | None
    shown_to_name: str | None
    supporters: int


@dataclass(frozen=True, kw_only=True)
class TakeUpRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class PassRequest:
    to_unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class PolicyAnswerRequest:
    text: Annotated[str, ImpersonalText(high=MAX_TEXT_LENGTH)]
    answered_on: Annotated[date, Day(FIRST_DAY)]


@dataclass(frozen=True, kw_only=True)
class PolicyInputsQuery(UnitPageQuery):
    """Filters for proposals. `waiting` selects those that `unit` itself has yet to answer."""

    waiting: QueryFlag | None = None
    status: Annotated[str | None, Word(*STATUSES)] = None
    topic: Annotated[str | None, Text(high=MAX_TOPIC_LENGTH)] = None


def receive_input(
    session: Session,
    tree: Tree,
    request: PolicyInputRequest,
    member_id: UUID | None = None,
    *,
    may_show: bool = False,
    notice_version: int | None = None,
) -> tuple[PolicyInput, bool]:
    to_unit = request.to_unit or request.unit

    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        _check_addressee(tree, request.unit, to_unit)
        check_topic(session, request.topic)
        if member_id is not None:
            _check_daily_limit(session, member_id)

    values = vars(request) | {"to_unit": to_unit, "member_id": member_id, "supporters": 0}
    # A unit may show what it has heard from others, but a member's proposal needs that member's
    # consent.
    values["may_show"] = may_show or request.origin != "member"
    values["notice_version"] = notice_version if may_show else None
    policy_input, is_new = create_one(
        session,
        PolicyInput(**values, received_at=clock.now()),
        check=check,
        is_replay=lambda stored: input_values(stored) == input_values(request),
    )
    if is_new:
        event = PolicyInputReceived(
            input_id=request.id, unit=request.unit, topic=request.topic, from_=request.origin
        )
        outbox.append(session, event)
    return policy_input, is_new


def _check_daily_limit(session: Session, member_id: UUID) -> None:
    recent = select(func.count()).where(
        PolicyInput.member_id == member_id,
        PolicyInput.received_at > clock.now() - timedelta(days=1),
    )
    if (session.scalar(recent) or 0) >= MAX_OWN_PER_DAY:
        raise invalid(
            "text", f"A member can send {MAX_OWN_PER_DAY} proposals a day. Send this one tomorrow."
        )


def receive_own_input(
    session: Session, tree: Tree, request: OwnInputRequest, member_id: UUID, unit: str
) -> tuple[PolicyInput, bool]:
    """Store a member's proposal, with the member's branch as the submitting unit.

    Naming a smaller unit, such as the member's club, could reveal who wrote it.
    """
    branches = (code for code in tree.path(unit) if tree.check_known(code).kind == "branch")
    of_branch = PolicyInputRequest(
        id=request.id,
        topic=request.topic,
        text=request.text,
        unit=next(branches, unit),
        origin="member",
    )
    return receive_input(
        session,
        tree,
        of_branch,
        member_id,
        may_show=request.may_show,
        notice_version=request.notice_version,
    )


def pass_input(tree: Tree, caller: Caller, policy_input: PolicyInput, to_unit: str) -> None:
    """Pass a proposal to another unit, or take it back before that unit starts to consider it."""
    if not caller.reaches(tree, policy_input.to_unit):
        caller.must_reach(tree, policy_input.unit)
        if to_unit != policy_input.to_unit:
            caller.must_reach(tree, to_unit if policy_input.status == "received" else ROOT)
    if to_unit != policy_input.to_unit:
        _check_addressee(tree, policy_input.unit, to_unit)
        policy_input.pass_to(to_unit)


def _check_addressee(tree: Tree, unit: str, to_unit: str) -> None:
    if not tree.within(unit, to_unit):
        text = "Choose the unit that the input comes from, or one above it."
        raise based_on_copy(invalid("to_unit", text))


def answer_input(
    session: Session, policy_input: PolicyInput, text: str, answered_on: date
) -> PolicyInput:
    if policy_input.set_answer(text, answered_on):
        event = from_attributes(
            PolicyInputAnswered, policy_input, input_id=policy_input.id, from_=policy_input.origin
        )
        outbox.append(session, event)
    return policy_input


def check_topic(session: Session, topic: str) -> None:
    if not known_topics(session, [topic]):
        raise invalid("topic", "There is no such topic. `GET /topics` lists them.")


def list_inputs(session: Session, tree: Tree, query: PolicyInputsQuery) -> Page[PolicyInput]:
    """Return the proposals from or to a unit and the units below it, newest first."""
    is_waiting = (PolicyInput.to_unit == query.unit) & PolicyInput.answered_on.is_(None)
    statement = select(PolicyInput).where(
        is_within(PolicyInput.unit, tree, query.unit) | (PolicyInput.to_unit == query.unit),
        agrees(is_waiting, query.waiting),
    )
    if query.topic is not None:
        check_topic(session, query.topic)
        statement = statement.where(PolicyInput.topic == query.topic)
    if query.status == "received":
        statement = statement.where(PolicyInput.taken_up_at.is_(None))
    elif query.status == "taken_up":
        is_taken_up = PolicyInput.taken_up_at.is_not(None)
        statement = statement.where(is_taken_up, PolicyInput.answered_on.is_(None))
    elif query.status == "answered":
        statement = statement.where(PolicyInput.answered_on.is_not(None))
    return page(session, statement, (PolicyInput.received_at, PolicyInput.id), query)


def list_own_inputs(session: Session, member_id: UUID, query: Paging) -> Page[PolicyInput]:
    statement = select(PolicyInput).where(PolicyInput.member_id.in_(own_ids(session, member_id)))
    return page(session, statement, (PolicyInput.received_at, PolicyInput.id), query)


def describe_input(tree: Tree, policy_input: PolicyInput) -> PolicyInputResponse:
    shown_to = policy_input.shown_to
    return from_attributes(
        PolicyInputResponse,
        policy_input,
        unit_name=tree.check_known(policy_input.unit).name,
        to_unit_name=tree.check_known(policy_input.to_unit).name,
        shown_to_name=tree.check_known(shown_to).name if shown_to else None,
    )


def erase_proposers(session: Session, member_ids: Collection[UUID]) -> None:
    theirs = update(PolicyInput).where(PolicyInput.member_id.in_(member_ids))
    # Use an empty sender, not null. Anybody can replay a row whose sender is null, and would then
    # learn that its author was erased.
    session.execute(theirs.values(member_id=None, sender=b""))
