from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from services.membership.prospects.models import WISHES, InterestKey
from services.membership.prospects.schemas import Wish


def requests_of(session: Session, prospect_ids: Collection[UUID]) -> list[InterestKey]:
    """Return the form requests of these prospects, oldest first."""
    query = select(InterestKey).where(InterestKey.prospect_id.in_(prospect_ids))
    return list(session.scalars(query.order_by(InterestKey.sent_at, InterestKey.digest)))


def wishes_of(session: Session, prospect_ids: Collection[UUID]) -> dict[UUID, list[Wish]]:
    """Return what each prospect asked for on the public form, by prospect id.

    A repeated wish is listed once, with its latest date. A wish to join the party is listed first.
    """
    latest = {
        (each.prospect_id, each.wish, each.activity_id): clock.day_of(each.sent_at)
        for each in requests_of(session, prospect_ids)
    }
    wishes: dict[UUID, list[Wish]] = {prospect_id: [] for prospect_id in prospect_ids}
    for (prospect_id, wish, activity_id), sent_on in latest.items():
        wishes[prospect_id].append(Wish(wish=wish, activity_id=activity_id, sent_on=sent_on))
    for of_prospect in wishes.values():
        of_prospect.sort(key=lambda each: -WISHES.index(each.wish))
    return wishes
