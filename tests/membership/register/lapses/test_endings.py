"""Tests who has lapsed, ending those memberships, undoing that, and the published counts."""

from collections import Counter
from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import select, text, update

from infra.contracts.weeks import WeekRequest
from infra.core.errors import Conflict
from infra.database import Database
from infra.database.change_log import Action, ChangeEntry, recording
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.weeks import count_people
from services.membership.register.departures import end_membership
from services.membership.register.lapses import ending_job, endings
from services.membership.register.lapses.counts import publish_lapses
from services.membership.register.lapses.endings import EndedLapse, EndingRequest, LapseEnding
from services.membership.register.lapses.preview import LapsesPreview, preview_lapses
from tests.membership.factories.changes import LATER, Changes
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import clear_outbox, leave, published_events
from tests.support.job_runs import run_job

pytestmark = pytest.mark.slow

TODAY = date(2027, 1, 2)
JOINED = date(2024, 5, 6)
LAST_PAID = date(2024, 12, 31)


class Register(Changes):
    def add(self, paid_until: date | None, **changes: Any) -> UUID:
        return self.join(paid_until=paid_until, **{"joined_on": JOINED, **changes})

    def set(self, member_id: UUID, **values: Any) -> None:
        with self.database.transaction() as session:
            session.execute(update(Member).filter_by(id=member_id).values(values))

    def preview(self, unit: str = "SE") -> LapsesPreview:
        with self.database.read_only() as session:
            return preview_lapses(session, load_tree(session), unit)

    def start(self, request: EndingRequest) -> bool:
        with self.database.transaction() as session:
            return endings.start_ending(session, load_tree(session), request).is_new

    def advance(self) -> bool:
        with self.database.transaction() as session:
            return ending_job.advance_endings(session, load_tree(session))

    def finish(self) -> None:
        while self.advance():
            pass

    def undo(self, request: EndingRequest) -> None:
        with self.database.transaction() as session:
            endings.undo_ending(session, session.get_one(LapseEnding, request.id))
        self.finish()

    def departures(self) -> dict[UUID, date | None]:
        with self.database.read_only() as session:
            left = session.scalars(select(Member).filter_by(status="left"))
            return {member.id: member.left_on for member in left}

    def progress(self) -> endings.EndingResponse:
        [latest] = self.preview().endings
        return latest


@pytest.fixture(autouse=True)
def _today(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "today", lambda: TODAY)
    monkeypatch.setattr(ending_job, "BATCH_MEMBERS", 2)


@pytest.fixture
def any_database(any_database: Database) -> Database:
    """Remove what earlier tests left in PostgreSQL, because these tests count every member."""
    if any_database.engine.dialect.name == "postgresql":
        with any_database.transaction() as session:
            session.execute(text("TRUNCATE member, lapse_ending, ended_lapse CASCADE"))
    return any_database


@pytest.fixture
def do(database: Database, vault: Vault) -> Register:
    return Register(database, vault)


def test_ending_dates_each_departure_and_skips_officers_and_unknown_fees(
    any_database: Database, vault: Vault
) -> None:
    do = Register(any_database, vault)
    filed_on = date(2025, 6, 1)
    stopped, moved, returned, officer = (do.add(LAST_PAID) for _ in range(4))
    never_paid = do.add(None)
    just_lapsed = do.add(date(2026, 1, 1))
    filed, _ = (do.add(None, source="import") for _ in range(2))
    do.add(date(2026, 1, 2))
    do.set(filed, filed_on=filed_on)
    do.set(do.add(LAST_PAID), has_code_name=True)
    do.transfer(moved)
    leave(any_database, returned, LATER)
    do.rejoin(returned)
    create_role(any_database, role_request(officer, role="secretary", unit="1280"))
    with any_database.transaction() as session:
        week = count_people(session, load_tree(session), WeekRequest(unit="SE")).items[0]

    preview = do.preview()
    assert preview.to_end == 6
    assert preview.never_paid == 3
    assert preview.officers == 1
    assert preview.unknown == 1
    assert {lapse_year.year: lapse_year.count for lapse_year in preview.years} == {
        2024: 3,
        2025: 2,
        2026: 1,
    }
    assert week.waiting_people["end_lapses"].count == 7
    do.start(EndingRequest(unit="SE", count=6))
    do.finish()

    assert do.departures() == {
        stopped: LAST_PAID,
        moved: LAST_PAID,
        returned: LATER + timedelta(days=1),
        never_paid: JOINED,
        filed: filed_on,
        just_lapsed: date(2026, 1, 1),
    }


def test_nobody_lapses_where_no_fees_are_recorded(do: Register) -> None:
    do.add(None)
    do.add(TODAY, unit="1281")

    assert do.preview().to_end == 0


def test_payer_who_moves_in_makes_nobody_lapse(do: Register) -> None:
    do.add(None, unit="1281")
    payer = do.add(TODAY)
    do.set(payer, fee_recorded_on=JOINED)
    do.transfer(payer)
    assert do.preview().to_end == 0

    do.edit(payer, paid_until=TODAY + timedelta(days=1))
    assert do.preview().to_end == 1


def test_imported_member_who_rejoins_and_never_pays_lapses(do: Register) -> None:
    do.add(TODAY)
    returned = do.add(None, source="import")
    do.set(returned, imported_on=JOINED)
    leave(do.database, returned, LAST_PAID)
    do.rejoin(returned)

    assert do.preview().never_paid == 1
    assert do.preview().unknown == 0


def test_payment_before_or_during_the_ending_keeps_the_member(do: Register) -> None:
    before, during, lapsed = (do.add(LAST_PAID) for _ in range(3))
    request = EndingRequest(unit="SE", count=do.preview().to_end)
    do.edit(before, paid_until=TODAY)
    do.start(request)
    do.edit(during, paid_until=TODAY)
    do.finish()

    assert do.departures() == {lapsed: LAST_PAID}
    progress = do.progress()
    assert progress.status == "ended"
    assert progress.ended == 1
    assert progress.restored == 0


def test_ending_is_limited_to_what_was_previewed(do: Register) -> None:
    do.add(LAST_PAID, unit="1281")
    own = [do.add(LAST_PAID) for _ in range(2)]
    request = EndingRequest(unit="1280", count=1)
    with pytest.raises(Conflict, match="More memberships"):
        do.start(request)

    request = replace(request, count=2)
    assert do.start(request) is True
    assert do.start(request) is False
    with pytest.raises(Conflict, match="still running"):
        do.start(EndingRequest(unit="1280", count=2))
    do.add(LAST_PAID)
    do.finish()
    assert set(do.departures()) == set(own)


def test_undo_restores_only_departures_that_are_unchanged(
    any_database: Database, vault: Vault
) -> None:
    do = Register(any_database, vault)
    corrected, erased, returned, *_ = (do.add(LAST_PAID) for _ in range(6))
    request = EndingRequest(unit="SE", count=6)
    do.start(request)
    do.finish()
    do.correct(corrected, reason="death")
    do.erase(erased)
    do.rejoin(returned)
    do.undo(request)

    assert set(do.departures()) == {corrected}
    progress = do.progress()
    assert progress.status == "undone"
    assert progress.ended == 6
    assert progress.restored == 3


def test_undo_stops_an_ending_that_is_running(do: Register) -> None:
    for _ in range(3):
        do.add(LAST_PAID)
    request = EndingRequest(unit="SE", count=3)
    do.start(request)
    do.advance()
    do.undo(request)

    assert do.departures() == {}
    progress = do.progress()
    assert progress.status == "undone"
    assert progress.ended == 2
    assert progress.restored == 2


@pytest.mark.parametrize(("days", "is_kept"), [(29, True), (31, False)])
def test_ending_is_forgotten_after_thirty_days(do: Register, days: int, is_kept: bool) -> None:
    do.add(LAST_PAID)
    do.start(EndingRequest(unit="SE", count=1))
    do.finish()
    with do.database.transaction() as session:
        session.execute(update(LapseEnding).values(started_at=clock.now() - timedelta(days=days)))
        endings.delete_old_endings(session)
        assert bool(session.scalar(select(EndedLapse))) == is_kept

    assert bool(do.preview().endings) == is_kept


def test_preview_warns_after_sixty_days_without_a_new_payment(do: Register) -> None:
    member = do.add(LAST_PAID)
    do.add(TODAY, unit="1281")
    do.set(member, fee_recorded_on=TODAY - timedelta(days=59))
    assert not do.preview("1280").are_fees_stale

    do.set(member, fee_recorded_on=TODAY - timedelta(days=60))
    do.edit(member, paid_until=LAST_PAID)
    assert do.preview("1280").are_fees_stale

    do.edit(member, paid_until=TODAY)
    assert not do.preview("1280").are_fees_stale


def test_published_changes_add_up_to_the_register(any_database: Database, vault: Vault) -> None:
    do = Register(any_database, vault)
    sums = Counter[tuple[str, str]]()

    def publish() -> int:
        clear_outbox(any_database)
        with any_database.transaction() as session:
            publish_lapses(session)
        events = [data for _, data in published_events(any_database)]
        for data in events:
            sums.update({(data["month"], name): data[name] for name in ("unrenewed", "lapsed")})
        return len(events)

    lapsed = do.add(LAST_PAID)
    _ = do.add(LAST_PAID)
    late = do.add(date(2026, 12, 31))
    assert publish() == 2
    assert publish() == 0
    assert +sums == {
        ("2024-12-01", "unrenewed"): 2,
        ("2024-12-01", "lapsed"): 2,
        ("2026-12-01", "unrenewed"): 1,
    }

    do.leave(lapsed)
    do.edit(late, paid_until=date(2028, 12, 31))
    publish()
    assert sums == Counter({("2024-12-01", "unrenewed"): 1, ("2024-12-01", "lapsed"): 1})


def test_bad_member_keeps_ending_open_but_stops_nobody_else(
    any_database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    def end_unless_bad(session: Any, member: Member, request: Any) -> None:
        end_membership(session, member, request)
        if member.id == bad:
            raise KeyError

    do = Register(any_database, vault)
    bad, *others = (do.add(LAST_PAID) for _ in range(4))
    do.start(EndingRequest(unit="SE", count=4))
    monkeypatch.setattr(ending_job, "end_membership", end_unless_bad)

    assert run_job(do.advance) == [KeyError]
    assert set(do.departures()) == set(others)
    progress = do.progress()
    assert progress.status == "ending"
    assert progress.ended == 3
    assert progress.restored == 0
    monkeypatch.setattr(ending_job, "end_membership", end_membership)
    assert run_job(do.advance) == []
    progress = do.progress()
    assert progress.status == "ended"
    assert progress.ended == 4
    assert progress.restored == 0


def test_each_member_is_recorded_under_whoever_gave_the_order(do: Register) -> None:
    member_id = do.add(LAST_PAID)
    request = EndingRequest(unit="SE", count=1)
    record = str(request.id)
    with recording(Action("end_lapses", "ender", "SE", is_person=False, record=record)):
        do.start(request)
    do.finish()
    undoing = Action("undo_ended_lapses", "undoer", "SE", is_person=False, record=record)
    with recording(undoing), do.database.transaction() as session:
        endings.undo_ending(session, session.get_one(LapseEnding, request.id))
    do.finish()

    with do.database.read_only() as session:
        entries = session.scalars(select(ChangeEntry).filter_by(record=str(member_id)))
        assert {(entry.who, entry.effect) for entry in entries} == {
            ("ender", "membership_ended"),
            ("undoer", "membership_restored"),
        }
