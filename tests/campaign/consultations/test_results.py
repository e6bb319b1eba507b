"""Results of consultations: nothing but their number until they close, then no small counts."""

import csv
import io
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database, insert_ignore
from infra.errors import Invalid
from infra.events.event import Event
from infra.organisation import units
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.results import list_consultations, results_as_csv, show_results
from services.campaign.consultations.schedule import open_or_close_one
from services.campaign.consultations.schemas import ConsultationsQuery
from services.campaign.members.former_members import void_merge
from services.campaign.members.known_members import LocallyRegisteredMember
from services.campaign.members.member_events import erase_members
from services.campaign.service import CampaignService
from tests.campaign.consultations.sample_consultations import (
    HOUR,
    NOW,
    answer,
    answer_all,
    ask,
    published,
    registered,
    someone,
    sqlite,
)

OPTIONS = ["Ja", "Nej"]


@pytest.fixture
def session(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Session]:
    """One transaction at noon."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    database: Database = sqlite(tmp_path)
    with database.transaction() as session:
        yield session
    database.close()


@pytest.fixture
def asked(session: Session) -> Consultation:
    """A consultation of all, with a few answers in the south."""
    found = ask(session, options=OPTIONS)
    answer_all(session, found.id, "0001", (9, 9))
    answer_all(session, found.id, "0001-by", (5, 0))
    answer_all(session, found.id, "0003", (6, 2))
    return found


def shown(session: Session, asked: Consultation, unit: str) -> dict[str, tuple[Any, ...]]:
    """How many answered and what, by unit, that one first."""
    found = show_results(session, units.load_tree(session), asked, unit)
    return {row.unit: (row.answers, *row.counts) for row in (found, *found.children)}


def listed(session: Session, unit: str, status: str | None = None) -> list[Any]:
    """The ids of a list."""
    query = ConsultationsQuery(unit=unit, status=status, limit=100, cursor=None)
    page = list_consultations(session, units.load_tree(session), query)
    return [each.id for each in page.items]


def close(session: Session, asked: Consultation, monkeypatch: pytest.MonkeyPatch) -> None:
    """What the timer does when the time has come."""
    monkeypatch.setattr(clock, "now", lambda: asked.closes_at)
    assert open_or_close_one(session, units.load_tree(session))


def test_while_it_is_open_only_the_number_of_answers_is_shown(
    session: Session, asked: Consultation
) -> None:
    assert shown(session, asked, "SE") == {
        "SE": (31, None, None),
        "norr": (23, None, None),
        "syd": (8, None, None),
    }


def test_once_it_is_closed_small_counts_are_hidden(
    session: Session, asked: Consultation, monkeypatch: pytest.MonkeyPatch
) -> None:
    answer_all(session, asked.id, "0002", (7, 8))
    close(session, asked, monkeypatch)

    assert shown(session, asked, "SE") == {
        "SE": (46, 27, 19),
        "norr": (38, None, None),
        "syd": (8, None, None),
    }
    assert shown(session, asked, "0001") == {"0001": (23, None, None), "0001-by": (5, None, None)}


def test_what_was_published_never_changes(
    session: Session, asked: Consultation, monkeypatch: pytest.MonkeyPatch
) -> None:
    answer_all(session, asked.id, "0002", (7, 8))
    close(session, asked, monkeypatch)
    before = shown(session, asked, "SE")

    units.copy(session, [registered("0002", "branch", "syd", version=2)])

    assert shown(session, asked, "SE") == before


def test_results_of_before_the_upgrade_are_stored_without_another_event(
    session: Session, asked: Consultation, monkeypatch: pytest.MonkeyPatch
) -> None:
    answer_all(session, asked.id, "0002", (7, 8))
    asked.closed_at = asked.closes_at
    count = len(published(session))
    close(session, asked, monkeypatch)

    assert shown(session, asked, "SE")["SE"] == (46, 27, 19)
    assert len(published(session)) == count


def test_units_that_are_not_asked_are_left_out(session: Session) -> None:
    found = ask(session, units=["0001"])
    assert list(shown(session, found, "SE")) == ["SE", "norr"]
    assert list(shown(session, found, "norr")) == ["norr", "0001"]
    assert list(shown(session, found, "0001")) == ["0001", "0001-by"]
    with pytest.raises(Invalid):
        shown(session, found, "nowhere")


def test_no_cell_of_the_table_is_a_formula(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    units.copy(session, [registered("syd", "district", "SE", name="@syd", version=2)])
    found = ask(session, options=["=1+1", "-2", "Nej, tack"])
    answer_all(session, found.id, "0003", (6, 5, 7))
    close(session, found, monkeypatch)
    tree = units.load_tree(session)
    table = results_as_csv(show_results(session, tree, found, "SE")).decode()

    assert list(csv.reader(io.StringIO(table))) == [
        ["unit", "name", "answers", "'=1+1", "'-2", "Nej, tack"],
        ["SE", "Se", "18", "6", "5", "7"],
        ["norr", "Norr", "0", "", "", ""],
        ["syd", "'@syd", "18", "6", "5", "7"],
    ]


def test_what_is_hidden_is_an_empty_cell(session: Session, asked: Consultation) -> None:
    found = show_results(session, units.load_tree(session), asked, "syd")
    assert results_as_csv(found).decode().splitlines()[1:] == [
        "syd,Syd,8,,",
        "0003,0003,8,,",
    ]


def test_a_unit_sees_what_its_members_are_asked_above_and_below_it(session: Session) -> None:
    all_ = ask(session).id
    north = ask(session, unit="norr", opens_at=NOW - 2 * HOUR).id
    some = ask(session, units=["0002", "syd"], opens_at=NOW - 3 * HOUR).id

    assert listed(session, "SE") == [all_, north, some]
    assert listed(session, "0001-by") == [all_, north]
    assert listed(session, "norr") == [all_, north, some]
    assert listed(session, "0003") == [all_, some]


def test_a_list_is_of_what_is_planned_open_or_closed_by_now(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    later = ask(session, opens_at=NOW + HOUR, closes_at=NOW + 3 * HOUR).id
    now = ask(session, closes_at=NOW + HOUR).id

    assert listed(session, "SE", "planned") == [later]
    assert listed(session, "SE", "open") == [now]
    monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)
    assert listed(session, "SE", "open") == [later]
    assert listed(session, "SE", "closed") == [now]
    session.get_one(Consultation, now).withdrawal_reason = "Felstavad."
    assert listed(session, "SE", "closed") == []
    assert listed(session, "SE", "withdrawn") == [now]


def test_a_branch_does_not_learn_an_answer_with_those_that_it_made_up(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked = ask(session, unit="0001", options=OPTIONS)
    answer_all(session, asked.id, "0001", (1, 0))
    invented = [someone("0001") for _ in range(27)]
    rows = [{"member_id": each} for each in invented]
    insert_ignore(session, LocallyRegisteredMember, rows, "member_id")
    for number, each in enumerate(invented):
        answer(session, asked.id, member_id=each, option=number % 2)
    close(session, asked, monkeypatch)
    assert shown(session, asked, "0001")["0001"] == (28, None, None)


def test_a_join_that_arrives_after_the_answer_still_says_who_registered_the_member(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked = ask(session, unit="0001", options=OPTIONS)
    answer_all(session, asked.id, "0001", (5, 4))
    invented = someone("0001")
    answer(session, asked.id, member_id=invented, option=1)
    insert_ignore(session, LocallyRegisteredMember, [{"member_id": invented}], "member_id")
    close(session, asked, monkeypatch)
    assert shown(session, asked, "0001")["0001"] == (10, None, None)


@pytest.mark.parametrize(
    ("new", "gone", "counts"),
    [
        pytest.param(0, 0, (None, None), id="the same people"),
        pytest.param(1, 0, (None, None), id="one more"),
        pytest.param(2, 2, (None, None), id="two others instead of two"),
        pytest.param(5, 0, (25, 20), id="enough more"),
        pytest.param(3, 2, (21, 20), id="enough others"),
    ],
)
def test_who_asks_the_same_members_again_does_not_learn_how_a_few_others_answered(
    session: Session,
    monkeypatch: pytest.MonkeyPatch,
    new: int,
    gone: int,
    counts: tuple[int | None, ...],
) -> None:
    first = ask(session, unit="0001", options=OPTIONS)
    again = ask(session, unit="0001", options=OPTIONS, closes_at=NOW + 2 * HOUR)
    members = [someone("0001") for _ in range(40)]
    newer = [someone("0001") for _ in range(new)]
    for number, member in enumerate(members):
        answer(session, first.id, member_id=member, option=number % 2)
    for number, member in enumerate(members[gone * 2 :: 2] + members[1::2]):
        answer(session, again.id, member_id=member, option=number >= 20 - gone)
    for member in newer:
        answer(session, again.id, member_id=member, option=0)
    close(session, first, monkeypatch)
    close(session, again, monkeypatch)
    assert shown(session, first, "0001")["0001"] == (40, 20, 20)
    assert shown(session, again, "0001")["0001"] == (40 + new - gone, *counts)


def test_merges_do_not_let_one_member_answer_for_five(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked = ask(session, unit="0001", options=OPTIONS)
    friend, service = someone("0001"), CampaignService()
    for revision, option in enumerate([0, 1] * 5):
        answer(session, asked.id, member_id=friend, option=option)
        data = {"member_id": friend, "into_id": someone("0001"), "revision": revision}
        service.merge_members(session, [Event(uuid4(), "membership", "", "", data, 1, "one")])
        void_merge(session, friend, revision + 1)
    close(session, asked, monkeypatch)
    assert shown(session, asked, "0001")["0001"] == (10, None, None)


def test_who_was_erased_and_joined_again_does_not_answer_for_two(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked = ask(session, unit="0001", options=OPTIONS)
    answer_all(session, asked.id, "0001", (5, 4))
    before = someone("0001")
    answer(session, asked.id, member_id=before, option=1)
    erase_members(session, {before})
    close(session, asked, monkeypatch)
    assert shown(session, asked, "0001")["0001"] == (10, None, None)
