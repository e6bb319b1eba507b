from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from services.mail.choices.models import Choice


def unsubscribed(session: Session, name: str | None, person_ids: Collection[UUID]) -> set[UUID]:
    """Return the people among `person_ids` who turned this choice off."""
    if name is None:
        return set()
    query = select(Choice.person_id).where(Choice.name == name, ~Choice.wanted)
    return set(session.scalars(query.where(Choice.person_id.in_(person_ids))))
