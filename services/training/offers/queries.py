from collections import defaultdict
from collections.abc import Collection
from datetime import date
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from services.training.offers.models import Offer


def offer_days(
    session: Session, members: Collection[UUID]
) -> defaultdict[UUID, defaultdict[str, list[date]]]:
    """Return each member's offer dates by kind, in the order they were recorded.

    Withdrawn offers are left out.
    """
    query = (
        select(Offer.member_id, Offer.kind, Offer.offered_on)
        .where(Offer.member_id.in_(members), Offer.withdrawn_at.is_(None))
        .order_by(Offer.recorded_at, Offer.id)
    )
    days: defaultdict[UUID, defaultdict[str, list[date]]] = defaultdict(lambda: defaultdict(list))
    for member_id, kind, day in session.execute(query):
        days[member_id][kind].append(day)
    return days
