"""The offers of one conversation are stored together, and can replace earlier ones."""

from uuid import UUID

import pytest
from sqlalchemy import select

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.training.obligations.offer_withdrawals import replace_offers
from services.training.obligations.records import Offer
from services.training.obligations.schemas import ConversationOffers, OfferRequest
from tests.training.factories import EDUCATION, INTRODUCTION, MEMBER, NOW, course, join

pytestmark = pytest.mark.usefixtures("fixed_now")


@pytest.fixture(autouse=True)
def _member(database: Database) -> None:
    with database.transaction() as session:
        join(session, MEMBER)


def offer_of(database: Database, kind: str) -> OfferRequest:
    with database.transaction() as session:
        session_id = course(session, load_tree(session), kind=kind, always_open=True).id
    return OfferRequest(member_id=MEMBER, session_id=session_id, offered_on=NOW.date())


def send(database: Database, request: ConversationOffers) -> None:
    with database.transaction() as session:
        replace_offers(session, lambda _: True, request)


def standing_ids(database: Database) -> set[UUID]:
    with database.read_only() as session:
        return set(session.scalars(select(Offer.id).where(Offer.withdrawn_at.is_(None))))


def test_one_refused_offer_stores_none(database: Database) -> None:
    offers = [offer_of(database, INTRODUCTION), offer_of(database, "leader_education")]

    with pytest.raises(Invalid):
        send(database, ConversationOffers(offers=offers))

    assert standing_ids(database) == set()


def test_correction_withdraws_the_offer_that_it_replaces(database: Database) -> None:
    kept = offer_of(database, INTRODUCTION)
    mistaken = offer_of(database, EDUCATION)
    corrected = offer_of(database, EDUCATION)
    send(database, ConversationOffers(offers=[kept, mistaken]))

    for _ in range(2):
        send(database, ConversationOffers(offers=[corrected], replaces=[mistaken.id]))

    assert standing_ids(database) == {kept.id, corrected.id}
