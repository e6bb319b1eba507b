from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.validation.schema import from_attributes
from services.membership.follow_ups.models import FollowUp
from services.membership.follow_ups.schemas import FollowUpResponse
from services.membership.personal_data.vault import Vault


def decrypt_follow_up(vault: Vault, follow_up: FollowUp) -> FollowUpResponse:
    text = None if follow_up.text is None else vault.decrypt(follow_up.text)["text"]
    return from_attributes(FollowUpResponse, follow_up, text=text)


def open_follow_ups(session: Session, units: Collection[str]) -> list[FollowUp]:
    """Return the open follow-ups of these units, ordered by planned end date."""
    query = select(FollowUp).where(FollowUp.unit.in_(units), FollowUp.ended_on.is_(None))
    return list(session.scalars(query.order_by(FollowUp.until, FollowUp.id)))
