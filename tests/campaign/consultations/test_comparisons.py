"""Tests that comparing two consultations cannot reveal how a few members answered.

In these tests, all other members answer the same way twice. Subtracting the results would therefore
expose the few.
"""

from collections.abc import Iterator
from datetime import date
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import text
from sqlalchemy.orm import Session

from infra import clock
from infra.database import insert_ignore
from infra.events.event import Event
from infra.organisation import units
from services.campaign.consultations import comparisons
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.results import show_results
from services.campaign.consultations.schedule import open_or_close_one
from services.campaign.member_events.use_cases import erase_members
from services.campaign.members.former_members import void_merge
from services.campaign.members.known_members import LocallyRegisteredMember, MemberUnit
from services.campaign.service import CampaignService
from tests.campaign.consultations.sample_consultations import (
    HOUR,
    NOW,
    answer,
    ask,
    registered,
    someone,
    sqlite,
)
from tests.switches import count_switches


@pytest.fixture
def session(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Session]:
    """A session, with the clock frozen one hour before the first consultation closes."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    database = sqlite(tmp_path)
    with database.transaction() as session:
        yield session
    database.close()


def ask_twice(session: Session, unit: str = "0001") -> tuple[Consultation, Consultation]:
    first = ask(session, unit=unit, options=["Ja", "Nej"])
    return first, ask(session, unit=unit, options=["Ja", "Nej"], closes_at=NOW + 2 * HOUR)


def answer_as_before(
    session: Session, asked: Consultation, members: list[UUID], unit: str = "0001"
) -> None:
    """Submit alternating yes and no answers, in the same pattern on every call."""
    for number, member in enumerate(members):
        answer(session, asked.id, member_id=member, unit=unit, option=number % 2)


def close(session: Session, asked: Consultation, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "now", lambda: asked.closes_at)
    assert open_or_close_one(session, units.load_tree(session))


def is_shown(asked: Consultation, unit: str = "0001") -> bool:
    assert asked.results is not None
    return asked.results[unit][1] is not None


def test_results_are_suppressed_to_protect_locally_registered_member(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, second = ask_twice(session)
    members, new = [someone() for _ in range(40)], someone()
    insert_ignore(session, LocallyRegisteredMember, [{"member_id": new}], "member_id")
    answer_as_before(session, first, members)
    answer_as_before(session, second, [*members, new])
    close(session, first, monkeypatch)
    close(session, second, monkeypatch)
    assert is_shown(first)
    assert not is_shown(second)


def test_results_are_suppressed_to_protect_erased_member(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, second = ask_twice(session)
    members, gone = [someone() for _ in range(40)], someone()
    answer_as_before(session, first, [*members, gone])
    close(session, first, monkeypatch)
    erase_members(session, {gone})
    answer_as_before(session, second, members)
    close(session, second, monkeypatch)
    assert not is_shown(second)


def test_unmerged_members_do_not_count_as_new_respondents(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, second = ask_twice(session)
    members, new, service = [someone() for _ in range(40)], someone(), CampaignService()
    answer_as_before(session, first, members)
    close(session, first, monkeypatch)
    for revision, member in enumerate(members[:10]):
        data = {"member_id": member, "into_id": members[20], "revision": revision}
        service.merge_members(session, [Event(uuid4(), "membership", "", "", data, 1, "one")])
        void_merge(session, member, revision + 1)
    answer_as_before(session, second, [*members, new])
    close(session, second, monkeypatch)
    assert not is_shown(second)


def test_members_who_changed_branch_are_not_new_respondents(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    units.copy(session, [registered("0004", "branch", "norr")])
    first, second = ask_twice(session, "norr")
    members = {unit: [someone(unit) for _ in range(40)] for unit in ("0001", "0002")}
    third = [someone() for _ in range(41)]
    move(session, third, "0004")
    moving, gone = members["0001"][:10], members["0001"][10:20]
    answer_as_before(session, first, third[:40], "0004")
    for unit, each in members.items():
        answer_as_before(session, first, each, unit)
    close(session, first, monkeypatch)
    move(session, moving, "0002")
    answer_as_before(session, second, third, "0004")
    answer_as_before(session, second, [m for m in members["0001"] if m not in moving + gone])
    answer_as_before(session, second, [*members["0002"], *moving], "0002")
    close(session, second, monkeypatch)
    assert not all(is_shown(second, unit) for unit in ("norr", "0001", "0002"))


def test_district_results_are_suppressed_after_separate_branch_consultations(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    together = ask(session, unit="norr", options=["Ja", "Nej"], closes_at=NOW + 2 * HOUR)
    for unit in ("0001", "0002"):
        apart = ask(session, unit=unit, options=["Ja", "Nej"])
        members = [someone(unit) for _ in range(40)]
        answer_as_before(session, apart, members, unit)
        answer_as_before(session, together, members, unit)
    answer_as_before(session, together, [someone()])
    close(session, apart, monkeypatch)
    assert open_or_close_one(session, units.load_tree(session))
    close(session, together, monkeypatch)
    assert not is_shown(together, "norr")


def move(session: Session, members: list[UUID], unit: str) -> None:
    since: dict[str, Any] = {"since": date(2026, 1, 1), "unit": unit}
    rows = [{"member_id": each, "event_id": uuid4(), **since} for each in members]
    insert_ignore(session, MemberUnit, rows, "event_id")


def test_comparison_yields_to_other_requests_between_chunks(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, second = ask_twice(session)
    members = [someone() for _ in range(23)]
    answer_as_before(session, first, members[:21])
    answer_as_before(session, second, members[1:])
    close(session, first, monkeypatch)
    monkeypatch.setattr(comparisons, "ANSWERS_PER_PART", 5)
    with count_switches() as switches:
        assert comparisons.count_others(session, second) == {("0001", True): 3, ("0001", False): 0}
    # Four switches between the five chunks of answers, and one between the two consultations.
    assert switches.call_count == 4 + 1


def test_open_consultation_is_counted_without_member_lookup(session: Session) -> None:
    consultation = ask(session)
    answer_as_before(session, consultation, [someone() for _ in range(3)])
    session.execute(text(f"DROP TABLE {LocallyRegisteredMember.__tablename__}"))
    assert show_results(session, units.load_tree(session), consultation, "SE").answers == 3
