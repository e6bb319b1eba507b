"""Tests for the job that opens and closes consultations."""

from datetime import timedelta

import pytest
from cryptography.fernet import Fernet
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.domain.organisation import units
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.campaign.consultations.lists import list_consultations
from services.campaign.consultations.schedule import close_early, open_or_close_one
from services.campaign.consultations.schemas import ConsultationsQuery
from services.campaign.consultations.use_cases import withdraw_consultation
from tests.campaign.factories.consultations import (
    CIPHER,
    HOUR,
    NOW,
    add_two_districts,
    make_answers,
    make_consultation,
)
from tests.campaign.factories.outbox import published_data, published_events
from tests.support.job_runs import run_job

pytestmark = [
    pytest.mark.frozen(now=NOW),
    pytest.mark.sample.with_args(add_two_districts),
    pytest.mark.slow,
]


def advance_all(session: Session) -> int:
    """Open or close all due consultations, and return the number of state changes."""
    tree = units.load_tree(session)
    count = 0
    while open_or_close_one(session, tree, CIPHER):
        count += 1
    return count


def test_job_does_nothing_when_no_consultation_is_due(session: Session) -> None:
    make_consultation(session)
    make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    assert advance_all(session) == 0


def test_consultation_opens_once_when_due(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)

    assert advance_all(session) == 1
    assert advance_all(session) == 0
    opened = {"consultation_id": str(consultation.id), "unit": "SE"}
    assert published_data(session, "consultation_opened") == [opened]


def test_closing_consultation_publishes_party_and_district_results(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = make_consultation(session)
    make_answers(session, consultation.id, "0001", (7, 8, 6))
    make_answers(session, consultation.id, "0002", (5, 6, 7))
    make_answers(session, consultation.id, "0003", (6, 5, 6))
    monkeypatch.setattr(clock, "now", lambda: consultation.closes_at)

    assert advance_all(session) == 1
    assert advance_all(session) == 0
    counts = {"SE": (18, 19, 19)}
    results = [
        {"unit": unit, "option": option, "count": count}
        for unit, row in counts.items()
        for option, count in enumerate(row)
    ]
    closed = {
        "consultation_id": str(consultation.id),
        "unit": "SE",
        "answers": 56,
        "results": results,
    }
    assert published_data(session, "consultation_closed") == [closed]


def test_overdue_consultation_is_opened_and_then_closed(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    monkeypatch.setattr(clock, "now", lambda: NOW + timedelta(days=3))

    assert advance_all(session) == 2
    assert [name for name, _ in published_events(session)] == [
        "consultation_opened",
        "consultation_closed",
    ]


def test_early_close_publishes_once_and_ends_answering(session: Session) -> None:
    consultation = make_consultation(session)
    tree = units.load_tree(session)
    make_answers(session, consultation.id, "0001", [4, 2])
    for _ in range(2):
        close_early(session, tree, CIPHER, consultation)

    assert consultation.status == "closed"
    assert consultation.closes_at == NOW
    assert advance_all(session) == 0
    assert [event["answers"] for event in published_data(session, "consultation_closed")] == [6]
    assert make_consultation(session, id=consultation.id) is consultation
    with pytest.raises(Conflict, match="closed"):
        make_answers(session, consultation.id, "0001", [1])


def test_planned_or_withdrawn_consultation_cannot_close_early(session: Session) -> None:
    planned = make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    withdrawn = make_consultation(session)
    withdrawn.withdraw("Fel vecka.")
    for consultation in (planned, withdrawn):
        with pytest.raises(Conflict, match="Only an open one"):
            close_early(session, units.load_tree(session), CIPHER, consultation)


def test_local_flag_separates_consultations_of_units_below(session: Session) -> None:
    for unit in ("SE", "norr", "0001", "syd"):
        make_consultation(session, unit=unit)

    def askers(local: bool | None) -> set[str]:
        query = ConsultationsQuery(unit="norr", local=local)
        listed = list_consultations(session, units.load_tree(session), query)
        return {consultation.unit for consultation in listed.items}

    assert askers(True) == {"0001"}
    assert askers(False) == {"SE", "norr"}
    assert askers(None) == {"SE", "norr", "0001"}


def test_undecryptable_consultation_stops_no_other_and_can_be_withdrawn(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    def close() -> bool:
        with session.begin_nested():
            return open_or_close_one(session, units.load_tree(session), other_cipher)

    other_cipher = Cipher([Fernet.generate_key().decode()])
    broken = make_consultation(session)
    later = make_consultation(session, closes_at=NOW + 2 * HOUR)
    make_answers(session, broken.id, "0001", [1])
    monkeypatch.setattr(clock, "now", lambda: NOW + 3 * HOUR)

    assert len(run_job(close)) == 1
    assert later.closed_at is not None
    withdraw_consultation(session, broken, "Går inte att räkna.")
    assert run_job(close) == []


def test_extension_postpones_the_close_once(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = make_consultation(session)
    last = NOW + timedelta(days=30)
    for refused in (NOW + HOUR, last + timedelta(days=1)):
        with pytest.raises(Invalid):
            consultation.extend(refused)
    for _ in range(2):
        consultation.extend(last)
    with pytest.raises(Conflict):
        consultation.extend(last + HOUR)
    assert make_consultation(session, id=consultation.id).closes_at == last

    monkeypatch.setattr(clock, "now", lambda: last - HOUR)
    make_answers(session, consultation.id, "0001", [1])
    assert advance_all(session) == 0
    monkeypatch.setattr(clock, "now", lambda: last)
    assert advance_all(session) == 1


def test_extension_neither_outlasts_the_links_nor_reopens(session: Session) -> None:
    consultation = make_consultation(session, closes_at=NOW + timedelta(days=360))
    with pytest.raises(Invalid):
        consultation.extend(NOW + timedelta(days=367))
    close_early(session, units.load_tree(session), CIPHER, consultation)
    with pytest.raises(Conflict):
        consultation.extend(NOW + HOUR)
