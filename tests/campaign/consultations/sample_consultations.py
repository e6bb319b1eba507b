"""Sample data and helpers for the consultation, policy input and conference tests."""

import json
from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from functools import cache
from itertools import cycle
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events.event import Event
from infra.events.outbox import OutboxRow
from infra.organisation import units
from services.campaign.consultations.models import Answer, Consultation
from services.campaign.consultations.schemas import ConsultationAnswerRequest, ConsultationRequest
from services.campaign.consultations.use_cases import answer_consultation, plan_consultation
from tests.campaign.activities.sample_activities import join
from tests.databases import new_database

Row = dict[str, Any]
NOW = datetime(2026, 6, 1, 12, 0, tzinfo=UTC)
HOUR = timedelta(hours=1)
UNITS = (
    ("SE", "party", None),
    ("norr", "district", "SE"),
    ("syd", "district", "SE"),
    ("0001", "branch", "norr"),
    ("0002", "branch", "norr"),
    ("0003", "branch", "syd"),
    ("0001-by", "association", "0001"),
    ("ssu", "side_organisation", "SE"),
)


MEMBERS = {
    code: [UUID(int=1000 * number + each) for each in range(1, 400)]
    for number, (code, _, _) in enumerate(UNITS, start=1)
}
"""The ids of the sample members, by unit."""
_next_members = {code: cycle(members) for code, members in MEMBERS.items()}


def someone(unit: str = "0001") -> UUID:
    """Return a different sample member of the unit on each call."""
    return next(_next_members.get(unit, _next_members["0001"]))


def migrated(url: str) -> Database:
    """Create a migrated campaign database with sample units and members."""
    database = new_database(url, "campaign")
    with database.transaction() as session:
        units.copy(session, [registered(*unit) for unit in UNITS])
        for unit, members in MEMBERS.items():
            join(session, *members, unit=unit)
    return database


@cache
def _template() -> bytes:
    with TemporaryDirectory() as folder:
        migrated(f"sqlite:///{folder}/campaign.db").close()
        return (Path(folder) / "campaign.db").read_bytes()


def sqlite(folder: Path) -> Database:
    """Create the sample database as a SQLite file in `folder`.

    The file is copied from a cached template, so migrations run only once.
    """
    (folder / "campaign.db").write_bytes(_template())
    return Database(f"sqlite:///{folder}/campaign.db", "campaign")


def registered(code: str, kind: str, parent: str | None, **changes: Any) -> Event:
    """Build a `unit_registered` event for a new or changed unit."""
    unit = {"code": code, "name": code.title(), "kind": kind, "parent": parent, "population": None}
    since = {"open": True, "version": 1, "valid_from": date(2015, 1, 1)}
    data = {**unit, **since, **changes}
    kind = "membership.unit_registered.v1"
    return Event(uuid4(), "membership", kind, "2015-01-01T00:00:00Z", data, 1, "one")


def published(session: Session) -> list[tuple[str, Row]]:
    """Return the events in the outbox as (name, data) pairs, in order."""
    session.flush()
    rows = session.scalars(select(OutboxRow).order_by(OutboxRow.id)).all()
    return [(row.name, json.loads(row.body)["data"]) for row in rows]


def asking(**changes: Any) -> ConsultationRequest:
    """Build a party-wide consultation request, open from one hour before NOW to one after."""
    request = ConsultationRequest(
        id=uuid4(),
        unit="SE",
        question="Vad är viktigast i höst?",
        options=["Skolan", "Vården", "Jobben"],
        units=None,
        opens_at=NOW - HOUR,
        closes_at=NOW + HOUR,
    )
    return replace(request, **changes)


def ask(session: Session, **changes: Any) -> Consultation:
    """Create a consultation and return its stored row."""
    created, _ = plan_consultation(session, units.load_tree(session), asking(**changes))
    return session.get_one(Consultation, created.id)


def answering(
    unit: str = "0001", member_id: UUID | None = None, **changes: Any
) -> tuple[ConsultationAnswerRequest, UUID]:
    """Return an answer request and a member id, by default the unit's next sample member."""
    request = ConsultationAnswerRequest(id=uuid4(), option=0)
    return replace(request, **changes), member_id or someone(unit)


def answer(session: Session, consultation_id: UUID, **changes: Any) -> Answer:
    """Answer the consultation and return the stored answer."""
    tree = units.load_tree(session)
    created, _ = answer_consultation(session, tree, consultation_id, *answering(**changes))
    return session.get_one(Answer, created.id)


def answer_all(session: Session, consultation_id: UUID, unit: str, counts: Sequence[int]) -> None:
    """Submit `counts[i]` answers for each option `i`, from members of the unit."""
    tree = units.load_tree(session)
    for option, count in enumerate(counts):
        for _ in range(count):
            answer_consultation(session, tree, consultation_id, *answering(unit, option=option))
