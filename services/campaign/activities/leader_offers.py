"""Members' standing offers to lead activities in any unit.

Only a member who holds public office, such as a councillor, can make an offer. It lets the officers
of other units ask that member to lead an activity (see `leaders.py`).
"""

from collections.abc import Collection
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy import JSON, ColumnElement, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.leaders import Offer
from infra.core.errors import Forbidden, recheck_after_pending_events
from infra.database import Base, upsert_all
from infra.domain.list_edits import check_merged_length, merge_list_edit
from infra.validation.fields import Text, check_distinct
from infra.validation.schema import from_attributes
from services.campaign.activities.boards import holds_public_office
from services.campaign.campaigns.topics import check_topics
from services.campaign.fields import MAX_TOPIC_LENGTH
from services.campaign.member_merges import resolve_member_ids, with_merged_ids

MAX_TOPICS = 200


class LeaderOffer(Base):
    """A member's offer to lead activities in any unit, valid while they hold public office.

    A merged duplicate keeps its row, which applies to the surviving member if that one has none.
    """

    __tablename__ = "leader_offer"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    topics: Mapped[list[str]] = mapped_column(JSON)


Topics = Annotated[
    list[Annotated[str, Text(1, MAX_TOPIC_LENGTH)]], Length(max=MAX_TOPICS), check_distinct
]


@dataclass(frozen=True, kw_only=True)
class OwnOfferRequest:
    """A member's offer to lead activities. An offer without `topics` applies to every topic."""

    is_offered: bool
    topics: Topics
    earlier_topics: Topics | None = None
    """The `topics` that you read. With it, only your additions and removals are applied."""


@dataclass(frozen=True, kw_only=True)
class OwnOffer:
    is_offered: bool
    topics: Topics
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
        delete_offers(session, [member_id])
        return
    stored = get_offer(session, member_id)
    if not stored.can_offer:
        raise recheck_after_pending_events(
            Forbidden("You hold no public office here. Ask your chair to register it.")
        )
    topics = merge_list_edit(stored.topics, request.earlier_topics, request.topics)
    check_merged_length("topics", topics, stored=stored.topics, max_length=MAX_TOPICS)
    check_topics(session, topics, stored.topics)
    upsert_all(
        session,
        LeaderOffer,
        [{"member_id": member_id, "topics": topics}],
        overwrite=["topics"],
    )


def delete_offers(session: Session, member_ids: Collection[UUID]) -> None:
    session.execute(delete(LeaderOffer).where(_owner_condition(session, member_ids)))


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
