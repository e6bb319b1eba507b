"""Who can be asked to lead an activity, and who may know the leader's name."""

from collections.abc import Collection
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy import JSON, ColumnElement, delete, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.leaders import Leader, LeadersRequest, Offer
from infra.core.errors import Forbidden, invalid, recheck_after_pending_events
from infra.database import Base, upsert_all
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import Text, check_distinct
from infra.validation.schema import from_attributes
from services.campaign.activities.announcements import announce
from services.campaign.activities.boards import holds_public_office
from services.campaign.activities.events import LeaderAsked
from services.campaign.activities.models import Activity
from services.campaign.campaigns.topics import check_topics
from services.campaign.fields import MAX_TOPIC_LENGTH
from services.campaign.known_members import (
    find_current_member,
    resolve_member_ids,
    with_merged_ids,
)

MAX_TOPICS = 200

NOT_PUBLIC = {"leader_is_public": False, "leader_notice_version": None}


class LeaderOffer(Base):
    """A member's offer to lead activities in any unit, valid while they hold public office.

    A merged duplicate keeps its row, which applies to the surviving member if that one has none.
    """

    __tablename__ = "leader_offer"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    topics: Mapped[list[str]] = mapped_column(JSON)


@dataclass(frozen=True, kw_only=True)
class OwnOfferRequest:
    """A member's offer to lead activities. An offer without `topics` applies to every topic."""

    is_offered: bool
    topics: Annotated[
        list[Annotated[str, Text(1, MAX_TOPIC_LENGTH)]], Length(max=MAX_TOPICS), check_distinct
    ]


@dataclass(frozen=True, kw_only=True)
class OwnOffer(OwnOfferRequest):
    can_offer: bool


def get_offer(session: Session, member_id: UUID) -> OwnOffer:
    offer = _current_offers(session, _owner_condition(session, [member_id])).get(member_id)
    return OwnOffer(
        is_offered=offer is not None,
        topics=offer.topics if offer else [],
        can_offer=holds_public_office(session, member_id),
    )


def set_offer(session: Session, member_id: UUID, request: OwnOfferRequest) -> None:
    if not request.is_offered:
        session.execute(delete(LeaderOffer).where(_owner_condition(session, [member_id])))
        return
    stored = get_offer(session, member_id)
    if not stored.can_offer:
        raise recheck_after_pending_events(
            Forbidden("You hold no public office here. Ask your chair to register it.")
        )
    check_topics(session, request.topics, stored.topics)
    upsert_all(
        session,
        LeaderOffer,
        [{"member_id": member_id, "topics": request.topics}],
        overwrite=["topics"],
    )


def list_offers(session: Session, topic: str | None) -> list[Offer]:
    """Return members' offers to lead activities on a topic, without checking who is eligible."""
    return [
        from_attributes(Offer, offer, member_id=member_id)
        for member_id, offer in _current_offers(session).items()
        if topic is None or topic in offer.topics or not offer.topics
    ]


def _owner_condition(session: Session, member_ids: Collection[UUID]) -> ColumnElement[bool]:
    return LeaderOffer.member_id.in_(with_merged_ids(session, member_ids))


def _current_offers(session: Session, *conditions: ColumnElement[bool]) -> dict[UUID, LeaderOffer]:
    """Return one offer for each member, by their id after merges."""
    query = select(LeaderOffer).where(*conditions).order_by(LeaderOffer.member_id)
    stored = session.scalars(query.execution_options(populate_existing=True)).all()
    current_ids = resolve_member_ids(session, [offer.member_id for offer in stored])
    offers: dict[UUID, LeaderOffer] = {}
    for offer in stored:
        member_id = current_ids[offer.member_id]
        if member_id and (member_id == offer.member_id or member_id not in offers):
            offers[member_id] = offer
    return offers


def check_leader(session: Session, tree: Tree, activity: Activity) -> None:
    """Raise Invalid unless the chosen leader may be asked to lead the activity.

    The error does not reveal whether the member exists. Call `lock_merges` first.
    """
    member_id = activity.leader_id
    if member_id is None:
        return
    if activity.board_only:
        raise invalid("leader_id", "A board meeting has no leader. Leave the field out.")
    unit = _confirmed_unit(session, member_id)
    offer = get_offer(session, member_id)
    if not unit or not (tree.within(unit, activity.unit) or (offer.is_offered and offer.can_offer)):
        text = "Choose a confirmed member of the unit, or a representative who has offered to lead."
        raise recheck_after_pending_events(invalid("leader_id", text))


def _confirmed_unit(session: Session, member_id: UUID) -> str | None:
    """Return the unit of a current, confirmed member who has not been merged into another."""
    member = find_current_member(session, member_id)
    return member.unit if member and member.id == member_id and member.confirmed_at else None


def announce_request(session: Session, activity: Activity) -> None:
    if activity.leader_id:
        event = LeaderAsked(activity_id=activity.id, member_id=activity.leader_id)
        announce(session, activity, event)


def list_leaders(session: Session, tree: Tree, request: LeadersRequest) -> list[Leader]:
    """Return the leaders of the requested activities, if the reader may see the leaders' names.

    Organisers see every leader whom they asked, and members see leaders who have accepted. The
    public sees only leaders who have also agreed to be named.
    """
    home = request.reader_id and _confirmed_unit(session, request.reader_id)
    officer_unit = request.officer_unit
    leaders = []
    for activity in session.scalars(select(Activity).where(Activity.id.in_(request.activity_ids))):
        is_coming = activity.status == "planned" and activity.ends_at > clock.now()
        will_lead = activity.has_leader and is_coming
        is_officer = bool(officer_unit and tree.within(activity.unit, officer_unit))
        is_local = will_lead and (is_officer or bool(home and tree.within(home, activity.unit)))
        is_open = will_lead and activity.open and bool(home or activity.leader_is_public)
        if activity.leader_id and (is_officer or is_local or is_open):
            ids = {"activity_id": activity.id, "member_id": activity.leader_id}
            leaders.append(Leader(**ids, has_accepted=activity.has_leader, shows_details=is_local))
    return leaders


def release_leaders(
    session: Session, member_ids: Collection[UUID], *conditions: ColumnElement[bool]
) -> None:
    """Delete the members' offers to lead, and remove them from activities meeting `conditions`."""
    led = update(Activity).where(Activity.leader_id.in_(member_ids), *conditions)
    session.execute(led.values(leader_id=None, leader_answer=None, **NOT_PUBLIC))
    session.execute(delete(LeaderOffer).where(_owner_condition(session, member_ids)))


def reassign_leader(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Move the activities that a merged member leads to member `into_id`.

    Member `into_id` must accept each upcoming activity again, so that a mistaken merge cannot
    publish their name as its leader.
    """
    led = update(Activity).filter_by(leader_id=member_id)
    coming = led.filter_by(leader_answer="accepted").where(Activity.status != "held")
    session.execute(coming.values(leader_answer="asked", **NOT_PUBLIC))
    session.execute(led.values(leader_id=into_id))
