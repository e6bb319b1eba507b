"""Campaigns and their goals."""

from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import validate
from sqlalchemy import JSON, ForeignKey, LargeBinary, String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, invalid, recheck_after_pending_events
from infra.core.ids import new_id
from infra.database import Base, Created, UtcDateTime, upsert_all
from infra.database.idempotent_create import Replayable, create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import equality_filters, related_unit_condition
from infra.domain.date_checks import check_not_before, check_not_future
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.programme.vocabulary import CAMPAIGN_METHODS
from infra.validation.fields import ChoiceField, IsoDate, NewId, StrictInt, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, provided_fields
from services.campaign.campaigns.topics import check_topics
from services.campaign.fields import FIRST_DAY, ImpersonalText, Topics

MAX_TARGET = 1_000_000_000
MAX_TEXT_LENGTH = 2000
OwnTopics = Topics
"""The topics allowed in the campaign's conversations. An empty list allows all topics."""
OnlineTexts = Annotated[
    list[Annotated[str, ImpersonalText(max_length=500)]], validate.Length(max=5)
]
UNIT_NOT_IN_CAMPAIGN = "The campaign does not include the unit. Use a unit that takes part in it."


class Campaign(Replayable):
    """A campaign in which a unit and its descendants talk to voters.

    `ends_on` is the planned last day, and `ended_on` is the actual one. If `topics` is set, the
    campaign's conversations are limited to those topics. `text` is shown to door-knocking
    volunteers. `share_texts` and `arguments` are shown to members who campaign online. `digest` is
    a hash of the request that created the campaign, used to recognise retries.
    """

    __tablename__ = "campaign"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    name: Mapped[str] = mapped_column(String(200))
    method: Mapped[str] = mapped_column(String(20))
    starts_on: Mapped[date]
    ends_on: Mapped[date | None]
    topics: Mapped[list[str]] = mapped_column(JSON)
    ended_on: Mapped[date | None]
    text: Mapped[str | None] = mapped_column(String(MAX_TEXT_LENGTH))
    share_texts: Mapped[list[str]] = mapped_column(JSON)
    arguments: Mapped[list[str]] = mapped_column(JSON)
    digest: Mapped[bytes] = mapped_column(LargeBinary)

    @property
    def last_day(self) -> date | None:
        return self.ended_on or self.ends_on

    def is_open(self, day: date) -> bool:
        return self.starts_on <= day and (self.last_day is None or day <= self.last_day)

    def is_over(self, today: date) -> bool:
        return self.last_day is not None and self.last_day < today

    def includes(self, tree: Tree, unit: str) -> bool:
        return tree.within(unit, self.unit)

    def end(self, last_day: date) -> None:
        """End the campaign on `last_day`.

        Conversations already reported for later days still count towards the campaign.
        """
        if self.ended_on == last_day:
            return
        if self.ended_on is not None:
            raise Conflict(
                "already_ended",
                "The campaign was ended before, on another day. The first day stays.",
            )
        check_not_future("ended_on", last_day)
        if not self.is_open(last_day):
            raise invalid(
                "ended_on", "The campaign was not open on that day. Use a day on which it was."
            )
        self.ended_on = last_day


class CampaignGoal(Base):
    """A campaign's target number of conversations for a unit and its descendants."""

    __tablename__ = "campaign_goal"

    campaign_id: Mapped[UUID] = mapped_column(ForeignKey("campaign.id"), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    target: Mapped[int]
    set_at: Mapped[datetime] = mapped_column(UtcDateTime)


@dataclass(frozen=True, kw_only=True)
class CampaignRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    name: Annotated[str, ImpersonalText()]
    """The name that volunteers see."""
    method: Annotated[str, ChoiceField(*CAMPAIGN_METHODS)]
    """How the campaign reaches voters."""
    starts_on: Annotated[date, IsoDate(FIRST_DAY)]
    """The first day."""
    ends_on: Annotated[date | None, IsoDate(FIRST_DAY)] = None
    """The planned last day, if there is one."""
    topics: OwnTopics = field(default_factory=list)
    """The campaign's topics."""
    text: Annotated[str | None, ImpersonalText(max_length=MAX_TEXT_LENGTH)] = None
    """What volunteers are told about the campaign."""


@dataclass(frozen=True, kw_only=True)
class CampaignChange:
    name: Annotated[str, ImpersonalText()] = UNSET
    ends_on: Annotated[date | None, IsoDate(FIRST_DAY)] = UNSET
    topics: OwnTopics = UNSET
    text: Annotated[str | None, ImpersonalText(max_length=MAX_TEXT_LENGTH)] = UNSET
    share_texts: OnlineTexts = UNSET
    arguments: OnlineTexts = UNSET


@dataclass(frozen=True, kw_only=True)
class CampaignResponse(CampaignRequest):
    ended_on: date | None
    """The last day, if an officer ended the campaign. It takes precedence over `ends_on`."""
    share_texts: list[str]
    """Texts that members can share online."""
    arguments: list[str]
    """Arguments that members can use online."""


@dataclass(frozen=True, kw_only=True)
class OwnCampaign:
    id: UUID
    name: str
    share_texts: list[str]
    arguments: list[str]


@dataclass(frozen=True, kw_only=True)
class CampaignsQuery(UnitPageQuery):
    method: Annotated[str | None, ChoiceField(*CAMPAIGN_METHODS)] = None
    """Only campaigns with this method."""


@dataclass(frozen=True, kw_only=True)
class CampaignEndRequest:
    ended_on: Annotated[date, IsoDate(FIRST_DAY)]


@dataclass(frozen=True, kw_only=True)
class CampaignGoalRequest:
    """Sets a unit's target number of conversations in a campaign. Null removes the target."""

    target: Annotated[int | None, StrictInt(1, MAX_TARGET)]


@dataclass(frozen=True, kw_only=True)
class CampaignGoalResponse(CampaignGoalRequest):
    campaign_id: UUID
    unit: UnitCode


def create_campaign(session: Session, tree: Tree, request: CampaignRequest) -> Created[Campaign]:
    check_topics(session, request.topics)
    campaign = Campaign(**vars(request), share_texts=[], arguments=[], digest=digest(request))
    return create_one(
        session,
        campaign,
        check=lambda: _check_period(tree, request.unit, request.starts_on, request.ends_on),
        is_replay=lambda stored: stored.digest == campaign.digest,
    )


def change_campaign(
    session: Session, tree: Tree, campaign: Campaign, request: CampaignChange
) -> None:
    changes = provided_fields(request)
    if all(getattr(campaign, name) == value for name, value in changes.items()):
        return
    if campaign.ended_on is not None and changes.keys() & {"ends_on", "topics"}:
        raise Conflict("already_ended", "The campaign has ended. Leave out `ends_on` and `topics`.")
    check_topics(session, changes.get("topics", []), kept=campaign.topics)
    ends_on = changes.get("ends_on", campaign.ends_on)
    _check_period(tree, campaign.unit, campaign.starts_on, ends_on)
    for name, value in changes.items():
        setattr(campaign, name, value)


def _check_period(tree: Tree, unit: str, starts_on: date, ends_on: date | None) -> None:
    tree.check_active_on(unit, starts_on)
    check_not_before("ends_on", ends_on, starts_on, "the campaign starts")


def check_unit_in_campaign(tree: Tree, campaign: Campaign, unit: str) -> None:
    """Raise Invalid unless the unit or one of its descendants takes part in the campaign."""
    tree.check_known(unit)
    if not (campaign.includes(tree, unit) or tree.within(campaign.unit, unit)):
        raise recheck_after_pending_events(invalid("unit", UNIT_NOT_IN_CAMPAIGN))


def check_campaign(session: Session, tree: Tree, campaign_id: UUID, unit: str) -> None:
    """Raise Invalid unless the campaign exists, includes the unit and has not ended."""
    campaign = session.get(Campaign, campaign_id)
    if campaign is None:
        raise invalid("campaign_id", "There is no such campaign.")
    if not campaign.includes(tree, unit):
        raise invalid("campaign_id", UNIT_NOT_IN_CAMPAIGN)
    if campaign.is_over(clock.today()):
        message = f"The campaign ended on {campaign.last_day}. Name another, or none."
        raise invalid("campaign_id", message)


def list_campaigns(session: Session, tree: Tree, query: CampaignsQuery) -> Page[Campaign]:
    """The campaigns of a unit and the units above and below it, latest start first."""
    statement = select(Campaign).where(
        related_unit_condition(Campaign.unit, tree, query.unit),
        *equality_filters(Campaign, query, "method"),
    )
    return page(session, statement, (Campaign.starts_on, Campaign.id), query)


def list_online_campaigns(session: Session, units: Collection[str]) -> list[Campaign]:
    """Return the units' ongoing campaigns that have texts for campaigning online, newest first."""
    query = select(Campaign).where(Campaign.unit.in_(units), Campaign.ended_on.is_(None))
    return [
        campaign
        for campaign in session.scalars(query.order_by(Campaign.starts_on.desc(), Campaign.id))
        if campaign.is_open(clock.today()) and (campaign.share_texts or campaign.arguments)
    ]


def set_campaign_goal(
    session: Session, tree: Tree, campaign: Campaign, unit: str, target: int | None
) -> CampaignGoalResponse:
    tree.check_active_on(unit, clock.today())
    if not campaign.includes(tree, unit):
        raise recheck_after_pending_events(invalid("unit", UNIT_NOT_IN_CAMPAIGN))
    row = {"campaign_id": campaign.id, "unit": unit, "target": target, "set_at": clock.now()}
    if target is None:
        session.execute(delete(CampaignGoal).filter_by(campaign_id=campaign.id, unit=unit))
    else:
        upsert_all(session, CampaignGoal, [row], overwrite=["target"], stamps=("set_at",))
    return CampaignGoalResponse(campaign_id=campaign.id, unit=unit, target=target)


def targets_by_unit(session: Session, campaign_id: UUID, units: Collection[str]) -> dict[str, int]:
    query = select(CampaignGoal.unit, CampaignGoal.target).where(
        CampaignGoal.campaign_id == campaign_id, CampaignGoal.unit.in_(units)
    )
    return dict(session.execute(query).all())
