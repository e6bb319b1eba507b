"""Sample data and helpers for the consultation and conference tests."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from itertools import cycle
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.security.encryption import Cipher
from services.campaign.consultations.answering import answer_consultation
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.schemas import (
    ConsultationAnswerRequest,
    ConsultationRequest,
    StatementAnswer,
)
from services.campaign.consultations.use_cases import plan_consultation
from tests.campaign.factories.organisation import add_members, unit_registered
from tests.support.process import DATA_KEY

Row = dict[str, Any]
NOW = datetime(2026, 6, 1, 12, 0, tzinfo=UTC)
CIPHER = Cipher([DATA_KEY])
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
    code: [UUID(int=1000 * number + offset) for offset in range(1, 400)]
    for number, (code, _, _) in enumerate(UNITS, start=1)
}
"""The ids of the sample members, by unit."""
_next_members = {code: cycle(members) for code, members in MEMBERS.items()}


def next_member(unit: str = "0001") -> UUID:
    """Return a different sample member of the unit on each call."""
    return next(_next_members.get(unit, _next_members["0001"]))


def add_two_districts(session: Session) -> None:
    """Store the districts `norr` and `syd`, with enough members to answer consultations."""
    units.apply_unit_events(session, [unit_registered(*unit) for unit in UNITS])
    for unit, members in MEMBERS.items():
        add_members(session, *members, unit=unit)


def consultation_request(**changes: Any) -> ConsultationRequest:
    """Build a request for a party-wide consultation that is open at `NOW`."""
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


def make_consultation(session: Session, **changes: Any) -> Consultation:
    """Create a consultation and return its stored row."""
    consultation = plan_consultation(
        session, units.load_tree(session), consultation_request(**changes)
    ).value
    return session.get_one(Consultation, consultation.id)


def make_answer(
    session: Session,
    consultation_id: UUID,
    unit: str = "0001",
    option: int = 0,
    member_id: UUID | None = None,
) -> None:
    """Answer as the member, by default the unit's next sample member."""
    tree = units.load_tree(session)
    member_id = member_id or next_member(unit)
    answer = ConsultationAnswerRequest(option=option)
    answer_consultation(session, tree, CIPHER, consultation_id, answer, member_id)


def make_statements(session: Session, size: int = 8, **changes: Any) -> Consultation:
    """Create a consultation with `size` statements, and return its stored row."""
    statements = [f"Påstående {number}" for number in range(size)]
    return make_consultation(session, options=None, statements=statements, **changes)


def ballot_of(consultation: Consultation, letters: str) -> list[StatementAnswer]:
    """Build a ballot from one letter for each statement: `a`, `d`, `p`, or `.` for no answer."""
    answers: Row = {"a": "agree", "d": "disagree", "p": "pass"}
    pairs = zip(consultation.statements, letters, strict=True)
    return [
        StatementAnswer(statement_id=statement.id, answer=answers[letter])
        for statement, letter in pairs
        if letter != "."
    ]


def make_ballot(
    session: Session,
    consultation: Consultation,
    ballot: list[StatementAnswer],
    member_id: UUID | None = None,
) -> None:
    """Send a ballot as the member, by default the next sample member."""
    tree = units.load_tree(session)
    answer = ConsultationAnswerRequest(ballot=ballot)
    answer_consultation(session, tree, CIPHER, consultation.id, answer, member_id or next_member())


def make_answers(session: Session, consultation_id: UUID, unit: str, counts: Sequence[int]) -> None:
    """Submit answers from members of the unit. `counts[i]` members choose option `i`."""
    for option, count in enumerate(counts):
        for _ in range(count):
            make_answer(session, consultation_id, unit, option)
