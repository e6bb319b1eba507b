"""Who can be asked to lead an activity, and who may know the leader's name.

An officer can ask any confirmed member of the organising unit. A member who holds public office,
such as a councillor, can also offer to lead activities, and can then be asked by every unit. The
member accepts or declines, and chooses whether to be named on the public page.
"""

from collections.abc import Collection
from dataclasses import dataclass
from enum import Enum, auto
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
    """Return the offers to lead activities on `topic`, or all offers if it is None.

    An offer without topics applies to every topic. Whether its member is eligible is not checked.
    """
    return [
        from_attributes(Offer, offer, member_id=member_id)
        for member_id, offer in _current_offers(session).items()
        if topic is None or topic in offer.topics or not offer.topics
    ]


def _owner_condition(session: Session, member_ids: Collection[UUID]) -> ColumnElement[bool]:
    return LeaderOffer.member_id.in_(with_merged_ids(session, member_ids))


def _current_offers(session: Session, *conditions: ColumnElement[bool]) -> dict[UUID, LeaderOffer]:
    """Return one offer for each member, by their id after merges.

    If Anna was merged into Bo, Bo's own offer applies. Anna's applies only if Bo has none.
    """
    query = select(LeaderOffer).where(*conditions).order_by(LeaderOffer.member_id)
    stored = session.scalars(query.execution_options(populate_existing=True)).all()
    current_ids = resolve_member_ids(session, [offer.member_id for offer in stored])
    offers: dict[UUID, LeaderOffer] = {}
    for offer in stored:
        current_id = current_ids[offer.member_id]
        if current_id is None:  # The member was erased.
            continue
        is_own_offer = offer.member_id == current_id
        if is_own_offer or current_id not in offers:
            offers[current_id] = offer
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
    is_confirmed_member = unit is not None
    is_unit_member = unit is not None and tree.within(unit, activity.unit)
    has_valid_offer = is_confirmed_member and offer.is_offered and offer.can_offer
    if not (is_unit_member or has_valid_offer):
        text = "Choose a confirmed member of the unit, or a representative who has offered to lead."
        raise recheck_after_pending_events(invalid("leader_id", text))


def _confirmed_unit(session: Session, member_id: UUID) -> str | None:
    """Return the unit of a current, confirmed member who has not been merged into another."""
    member = find_current_member(session, member_id)
    if member is None or member.id != member_id or member.confirmed_at is None:
        return None
    return member.unit


def announce_request(session: Session, activity: Activity) -> None:
    """Publish that the activity's leader, if it has one, is asked to lead it."""
    if activity.leader_id:
        event = LeaderAsked(activity_id=activity.id, member_id=activity.leader_id)
        announce(session, activity, event)


def list_leaders(session: Session, tree: Tree, request: LeadersRequest) -> list[Leader]:
    """Return the leaders of the requested activities, if the reader may see the leaders' names."""
    reader_unit = _confirmed_unit(session, request.reader_id) if request.reader_id else None
    leaders = []
    for activity in session.scalars(select(Activity).where(Activity.id.in_(request.activity_ids))):
        if activity.leader_id is None:
            continue
        visibility = _leader_visibility(tree, activity, reader_unit, request.officer_unit)
        if visibility is not _Visibility.HIDDEN:
            leader = Leader(
                activity_id=activity.id,
                member_id=activity.leader_id,
                has_accepted=activity.has_leader,
                shows_details=visibility is _Visibility.NAME_AND_DETAILS,
            )
            leaders.append(leader)
    return leaders


class _Visibility(Enum):
    HIDDEN = auto()
    NAME = auto()
    NAME_AND_DETAILS = auto()


def _leader_visibility(
    tree: Tree, activity: Activity, reader_unit: str | None, officer_unit: str | None
) -> _Visibility:
    """Return how much a reader may know about the activity's leader.

    `reader_unit` is the reader's unit if they are a confirmed member. `officer_unit` is the unit
    whose calendar they manage, if any. A visitor to the public page has neither.
    """
    is_organiser = officer_unit is not None and tree.within(activity.unit, officer_unit)
    is_upcoming = activity.status == "planned" and activity.ends_at > clock.now()
    has_accepted = activity.has_leader
    if not (has_accepted and is_upcoming):
        return _Visibility.NAME if is_organiser else _Visibility.HIDDEN

    is_unit_member = reader_unit is not None and tree.within(reader_unit, activity.unit)
    if is_organiser or is_unit_member:
        return _Visibility.NAME_AND_DETAILS

    is_party_member = reader_unit is not None
    if activity.open and (is_party_member or activity.leader_is_public):
        return _Visibility.NAME
    return _Visibility.HIDDEN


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
