"""Tests for consultation results and their small-cell suppression."""

import csv
import io
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.formats.csv import lines
from infra.localisation import clock
from services.campaign.consultations.lists import list_consultations
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.results import results_table, show_results
from services.campaign.consultations.schedule import open_or_close_one
from services.campaign.consultations.schemas import ConsultationsQuery, ResultsResponse
from services.campaign.members.changes import erase_members
from tests.campaign.factories.consultations import (
    CIPHER,
    HOUR,
    NOW,
    add_two_districts,
    make_answer,
    make_answers,
    make_consultation,
    next_member,
)
from tests.campaign.factories.organisation import unit_registered

OPTIONS = ["Ja", "Nej"]

pytestmark = [
    pytest.mark.frozen(now=NOW),
    pytest.mark.sample.with_args(add_two_districts),
    pytest.mark.slow,
]


@pytest.fixture
def answered_consultation(session: Session) -> Consultation:
    """A party-wide consultation, with only a few answers in the district `syd`."""
    result = make_consultation(session, options=OPTIONS)
    make_answers(session, result.id, "0001", (9, 9))
    make_answers(session, result.id, "0001-by", (5, 0))
    make_answers(session, result.id, "0003", (6, 2))
    return result


def results_of(session: Session, asked: Consultation) -> ResultsResponse:
    return show_results(session, units.load_tree(session), asked)


def list_ids(session: Session, unit: str, status: str | None = None) -> list[Any]:
    """Return the ids of the rows that the list query returns."""
    query = ConsultationsQuery(unit=unit, status=status, limit=100, cursor=None)
    page = list_consultations(session, units.load_tree(session), query)
    return [consultation.id for consultation in page.items]


def close(session: Session, asked: Consultation, monkeypatch: pytest.MonkeyPatch) -> None:
    """Move the clock to `closes_at` and close the consultation, as the scheduled job does."""
    monkeypatch.setattr(clock, "now", lambda: asked.closes_at)
    assert open_or_close_one(session, units.load_tree(session), CIPHER)


def test_open_consultation_shows_only_answer_totals(
    session: Session, answered_consultation: Consultation
) -> None:
    results = results_of(session, answered_consultation)
    assert results.answers == 31
    assert results.counts == [None, None]


def test_one_result_is_stored_for_all_units(
    session: Session, answered_consultation: Consultation, monkeypatch: pytest.MonkeyPatch
) -> None:
    close(session, answered_consultation, monkeypatch)
    assert answered_consultation.results == [31, 20, 11]


def test_csv_export_is_protected_against_formula_injection(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    units.apply_unit_events(
        session, [unit_registered("syd", "district", "SE", name="@syd", version=2)]
    )
    result = make_consultation(session, unit="syd", options=["=1+1", "-2", "Nej, tack"])
    make_answers(session, result.id, "0003", (6, 5, 7))
    close(session, result, monkeypatch)
    tree = units.load_tree(session)
    table = lines(results_table(show_results(session, tree, result))).decode()

    assert list(csv.reader(io.StringIO(table))) == [
        ["unit", "name", "answers", "'=1+1", "'-2", "Nej, tack"],
        ["syd", "'@syd", "18", "6", "5", "7"],
    ]


def test_suppressed_counts_are_empty_csv_cells(
    session: Session, answered_consultation: Consultation
) -> None:
    result = show_results(session, units.load_tree(session), answered_consultation)
    assert lines(results_table(result)).decode().splitlines()[1:] == ["SE,Se,31,,"]


def test_list_includes_consultations_of_ancestor_and_descendant_units(session: Session) -> None:
    all_ = make_consultation(session).id
    north = make_consultation(session, unit="norr", opens_at=NOW - 2 * HOUR).id
    some = make_consultation(session, units=["0002", "syd"], opens_at=NOW - 3 * HOUR).id

    assert list_ids(session, "SE") == [all_, north, some]
    assert list_ids(session, "0001-by") == [all_, north]
    assert list_ids(session, "norr") == [all_, north, some]
    assert list_ids(session, "0003") == [all_, some]


def test_list_filters_by_current_status(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    later = make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 3 * HOUR).id
    now = make_consultation(session, closes_at=NOW + HOUR).id

    assert list_ids(session, "SE", "planned") == [later]
    assert list_ids(session, "SE", "open") == [now]
    monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)
    assert list_ids(session, "SE", "open") == [later]
    assert list_ids(session, "SE", "closed") == [now]
    session.get_one(Consultation, now).withdrawal_reason = "Felstavad."
    assert list_ids(session, "SE", "closed") == []
    assert list_ids(session, "SE", "withdrawn") == [now]


def test_answer_of_erased_member_still_counts(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked = make_consultation(session, unit="0001", options=OPTIONS)
    make_answers(session, asked.id, "0001", (4, 0))
    erased = next_member("0001")
    make_answer(session, asked.id, member_id=erased, option=1)
    erase_members(session, {erased})
    close(session, asked, monkeypatch)
    results = results_of(session, asked)
    assert results.answers == 5
    assert results.counts == [4, 1]


def test_branch_sees_every_result_with_five_answers(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The first members answer each question, so the second has the same 20 and one more."""
    splits = [(12, 8), (11, 10), (22, 3), (25, 0), (18, 12), (3, 1)]
    members = [next_member("0002") for _ in range(30)]
    questions = [make_consultation(session, unit="0002", options=OPTIONS) for _ in splits]
    for question, (yes, no) in zip(questions, splits, strict=True):
        for member, option in zip(members, [0] * yes + [1] * no, strict=False):
            make_answer(session, question.id, member_id=member, option=option)
    for question in questions:
        close(session, question, monkeypatch)

    counts = [tuple(results_of(session, question).counts) for question in questions]
    assert counts == [*splits[:-1], (None, None)]
