from collections.abc import Mapping
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import advisory_lock
from infra.events import outbox
from services.mail.choices.events import CallChoiceChanged
from services.mail.choices.models import CHOICES, Choice

CHOICES_LOCK = 20190907


def lock_choices(session: Session) -> None:
    """Serialise changes, merges and erasures. Call this before you look up whose choices change."""
    advisory_lock(session, CHOICES_LOCK)


def read_choices(session: Session, person_id: UUID) -> dict[str, bool]:
    """Return whether the person wants each of CHOICES."""
    rows = session.scalars(select(Choice).where(Choice.person_id == person_id))
    return dict.fromkeys(CHOICES, True) | {row.name: row.wanted for row in rows}


def save_choices(session: Session, person_id: UUID, choices: Mapping[str, bool]) -> None:
    """Store the choices that differ from the current ones. The caller holds `lock_choices`."""
    for name, wanted in choices.items():
        row = session.get(Choice, (person_id, name))
        row = row or Choice(person_id=person_id, name=name, wanted=True, version=0)
        if row.wanted == wanted:
            continue
        row.wanted, row.version, row.changed_at = wanted, row.version + 1, clock.now()
        session.add(row)
        if name == "calls":
            outbox.append(
                session,
                CallChoiceChanged(person_id=person_id, do_not_call=not wanted, version=row.version),
            )
    session.flush()
