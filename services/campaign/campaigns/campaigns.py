"""Creates, changes and lists campaigns, and sets the units' targets in them.

A campaign *includes* its own unit and the units below it. Only those can report conversations in
it, or have a target.
"""

from collections.abc import Collection
from datetime import date, datetime
from typing import Any
from uuid import UUID

from sqlalchemy import JSON, ForeignKey, LargeBinary, String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, invalid, recheck_after_pending_events
from infra.database import Base, Created, UtcDateTime, upsert_all
from infra.database.idempotent_create import Replayable, create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import equality_filters, related_unit_condition
from infra.domain.date_checks import check_not_before, check_not_future
from infra.domain.list_edits import check_merged_length, merge_list_edit
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import UNSET, provided_fields
from services.campaign.campaigns.schemas import (
    MAX_ONLINE_TEXTS,
    MAX_TEXT_LENGTH,
    CampaignChange,
    CampaignGoalResponse,
    CampaignsQuery,
    NewCampaignRequest,
)
from services.campaign.campaigns.topics import check_topics
from services.campaign.fields import MAX_TOPICS

UNIT_NOT_IN_CAMPAIGN = "The campaign does not include the unit. Use a unit that takes part in it."
MAX_LIST_LENGTHS = {
    "topics": MAX_TOPICS,
    "share_texts": MAX_ONLINE_TEXTS,
    "arguments": MAX_ONLINE_TEXTS,
}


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

    @property
    def latest_day_so_far(self) -> date:
        """Today, or the campaign's last day if that has passed."""
        return min(clock.today(), self.last_day or date.max)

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


def create_campaign(session: Session, tree: Tree, request: NewCampaignRequest) -> Created[Campaign]:
    values = {name: value for name, value in vars(request).items() if name != "target"}
    campaign = Campaign(**values, share_texts=[], arguments=[], digest=digest(request))

    def check() -> None:
        check_topics(session, request.topics)
        _check_period(tree, request.unit, request.starts_on, request.ends_on)

    created = create_one(
        session, campaign, check=check, is_replay=lambda stored: stored.digest == campaign.digest
    )
    if created.is_new and request.target is not None:
        set_campaign_goal(session, tree, campaign, campaign.unit, request.target)
    return created


def change_campaign(
    session: Session, tree: Tree, campaign: Campaign, request: CampaignChange
) -> None:
    if request.target is not UNSET:
        set_campaign_goal(session, tree, campaign, campaign.unit, request.target)
    changes = _new_values(campaign, request)
    if all(getattr(campaign, name) == value for name, value in changes.items()):
        return
    if campaign.ended_on is not None and changes.keys() & {"ends_on", "topics"}:
        raise Conflict("already_ended", "The campaign has ended. Leave out `ends_on` and `topics`.")
    check_topics(session, changes.get("topics", []), kept=campaign.topics)
    ends_on = changes.get("ends_on", campaign.ends_on)
    _check_period(tree, campaign.unit, campaign.starts_on, ends_on)
    for name, value in changes.items():
        setattr(campaign, name, value)


def _new_values(campaign: Campaign, request: CampaignChange) -> dict[str, Any]:
    """Return the columns that the request sets, with its edits applied to the stored lists."""
    sent = provided_fields(request)
    values = {name: sent[name] for name in sent.keys() - {"target", "earlier"}}
    earlier = provided_fields(request.earlier) if request.earlier else {}
    for name, max_length in MAX_LIST_LENGTHS.items():
        stored = getattr(campaign, name)
        # A list that nobody else has changed is taken as it is sent, in its new order.
        if name not in values or earlier.get(name, stored) == stored:
            continue
        values[name] = merge_list_edit(stored, earlier[name], values[name])
        check_merged_length(name, values[name], stored=stored, max_length=max_length)
    return values


def _check_period(tree: Tree, unit: str, starts_on: date, ends_on: date | None) -> None:
    tree.check_active_on(unit, starts_on)
    check_not_before("ends_on", ends_on, starts_on, "the campaign starts")


def check_campaign_touches_unit(tree: Tree, campaign: Campaign, unit: str) -> None:
    """Raise Invalid unless the unit or one of its descendants takes part in the campaign.

    For example, Malmö's campaign touches Skåne and the whole party, but does not include them.
    """
    tree.check_known(unit)
    if not (campaign.includes(tree, unit) or tree.within(campaign.unit, unit)):
        raise recheck_after_pending_events(invalid("unit", UNIT_NOT_IN_CAMPAIGN))


def check_campaign(
    session: Session, tree: Tree, campaign_id: UUID, unit: str, *, may_be_over: bool = False
) -> None:
    """Raise Invalid unless the campaign exists, includes the unit and has not ended."""
    campaign = session.get(Campaign, campaign_id)
    if campaign is None:
        raise invalid("campaign_id", "There is no such campaign.")
    if not campaign.includes(tree, unit):
        raise invalid("campaign_id", UNIT_NOT_IN_CAMPAIGN)
    if campaign.is_over(clock.today()) and not may_be_over:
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
    newest_first = query.order_by(Campaign.starts_on.desc(), Campaign.id.desc())
    return [
        campaign
        for campaign in session.scalars(newest_first)
        if campaign.is_open(clock.today()) and (campaign.share_texts or campaign.arguments)
    ]


def set_campaign_goal(
    session: Session, tree: Tree, campaign: Campaign, unit: str, target: int | None
) -> CampaignGoalResponse:
    tree.check_active_on(unit, clock.today())
    if not campaign.includes(tree, unit):
        raise recheck_after_pending_events(invalid("unit", UNIT_NOT_IN_CAMPAIGN))
    if target is None:
        session.execute(delete(CampaignGoal).filter_by(campaign_id=campaign.id, unit=unit))
    else:
        row = {"campaign_id": campaign.id, "unit": unit, "target": target, "set_at": clock.now()}
        upsert_all(session, CampaignGoal, [row], overwrite=["target"], stamps=("set_at",))
    return CampaignGoalResponse(campaign_id=campaign.id, unit=unit, target=target)


def targets_by_unit(session: Session, campaign_id: UUID, units: Collection[str]) -> dict[str, int]:
    query = select(CampaignGoal.unit, CampaignGoal.target).where(
        CampaignGoal.campaign_id == campaign_id, CampaignGoal.unit.in_(units)
    )
    return dict(session.execute(query).all())
