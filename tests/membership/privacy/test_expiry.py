"""Tests the jobs that erase former members and delete other data after its retention period."""

from collections.abc import Callable
from datetime import UTC, date, datetime, time, timedelta
from uuid import UUID

import pytest
from sqlalchemy import delete, select
from sqlalchemy.exc import DBAPIError

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.joining.prospects.asks import RecruitmentContact
from services.membership.member_details.access_log import Access, log_access
from services.membership.member_details.audit_log import AuditEntry, record
from services.membership.member_details.member import Member
from services.membership.member_details.name_index import NameWord
from services.membership.member_details.vault import Vault, WrongDataKey
from services.membership.privacy import expiry, log_expiry
from services.membership.privacy.references import ERASED_CALLER, anonymise_expired_calls
from services.membership.register.lapses import ending_job, endings
from services.membership.register.merging.stored_pairs import EXPELLED
from services.membership.welcome.calls import MemberCall
from tests.membership.factories import contact_addresses as contacts
from tests.membership.factories.calls import call_member, lists
from tests.membership.factories.changes import LATER, LEFT, Changes
from tests.membership.factories.members import (
    clear_published,
    leave,
    published_events,
    stored_member,
)
from tests.membership.factories.nominees import nominate, stored
from tests.membership.factories.prospects import (
    ask_prospect,
    create_prospect,
    stored_prospect,
)
from tests.membership.factories.uploads import Upload, line
from tests.support.job_runs import run_job

pytestmark = pytest.mark.slow

DAY = timedelta(days=1)
LONG_AFTER = LATER + RETENTION.former_members + DAY
"""A day on which the retention period has passed for those who left on LEFT or LATER."""

SetDay = Callable[[date], None]


@pytest.fixture
def set_day(monkeypatch: pytest.MonkeyPatch) -> SetDay:
    def set_clock(day: date) -> None:
        monkeypatch.setattr(clock, "now", lambda: datetime.combine(day, time(12), UTC))

    return set_clock


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def is_erased_by_job(do: Changes, member_id: UUID) -> bool:
    with do.database.transaction() as session:
        expiry.erase_expired_members(session, do.vault)
    return stored_member(do.database, member_id).status == "erased"


def former_member(do: Changes, set_day: SetDay, **details: object) -> UUID:
    """Return a member whose departure was recorded on the day, and move the clock far past it."""
    set_day(LEFT)
    member_id = do.join(**details)
    do.leave(member_id)
    set_day(LONG_AFTER)
    return member_id


def test_former_member_is_erased_two_years_after_leaving(
    any_database: Database, vault: Vault, set_day: SetDay
) -> None:
    do = Changes(any_database, vault)
    set_day(date(2025, 1, 4))
    former = do.join()
    current = do.join()
    leave(any_database, former, clock.today())
    with any_database.transaction() as session:
        clear_published(session)

    set_day(date(2027, 1, 4))
    assert not is_erased_by_job(do, former)
    set_day(date(2027, 1, 5))
    assert is_erased_by_job(do, former)

    assert not is_erased_by_job(do, current)
    assert published_events(any_database) == [("member_erased", {"member_id": str(former)})]


@pytest.mark.parametrize("way", ["recorded", "imported", "corrected"])
def test_nobody_is_erased_within_90_days_of_recording_the_departure(
    do: Changes, set_day: SetDay, way: str
) -> None:
    set_day(LONG_AFTER)
    if way == "recorded":
        do.leave(member_id := do.join())
    elif way == "imported":
        member_id = do.join(left_on=LEFT, reason="unpaid")
    else:
        do.correct(member_id := former_member(do, set_day), left_on=LATER)

    set_day(LONG_AFTER + 90 * DAY)
    assert not is_erased_by_job(do, member_id)
    set_day(LONG_AFTER + 91 * DAY)
    assert is_erased_by_job(do, member_id)


def test_erasure_waits_while_a_merge_can_be_undone(do: Changes, set_day: SetDay) -> None:
    former = former_member(do, set_day)
    mistaken = do.join()
    do.merge(mistaken, former)

    assert not is_erased_by_job(do, former)
    do.void_merge(mistaken)
    assert is_erased_by_job(do, former)


def test_erasure_waits_for_a_running_import(do: Changes, set_day: SetDay) -> None:
    former = former_member(do, set_day)
    set_day(LEFT + RETENTION.former_members + DAY)
    upload = Upload(do.database, do.vault, line("1"))
    assert not is_erased_by_job(do, former)
    upload.preview()
    assert not is_erased_by_job(do, former)
    upload.start_applying()
    assert not is_erased_by_job(do, former)

    while upload.jobs.apply_step():
        pass

    assert is_erased_by_job(do, former)
    assert upload.statuses == ["created"]


@pytest.mark.parametrize("is_previewed", [False, True])
def test_unfinished_imports_postpone_erasure_for_a_limited_time_and_still_work(
    do: Changes, set_day: SetDay, is_previewed: bool
) -> None:
    former = former_member(do, set_day, member_number="1", name="Åsa Ek")
    last_day = LEFT + RETENTION.former_members + 30 * DAY
    set_day(last_day)
    upload = Upload(do.database, do.vault, line("1", left=str(LEFT)), line("2", "Bo Ek"))
    if is_previewed:
        upload.preview()
    assert not is_erased_by_job(do, former)

    set_day(last_day + DAY)
    assert is_erased_by_job(do, former)

    if not is_previewed:
        upload.preview()
    assert upload.apply().statuses == ["rejected", "created"]


def test_automatic_erasure_keeps_what_may_be_somebody_elses(do: Changes, set_day: SetDay) -> None:
    former = former_member(do, set_day, name="Nora Norén", email="familjen@example.se")
    spouse = do.join(email="familjen@example.se")
    nomination = nominate(do, spouse, name="Nora Norén")
    for unit in ("1280", "1281"):
        contacts.store(do.database, do.vault, unit, "familjen@example.se")

    assert is_erased_by_job(do, former)

    assert list(stored(do)) == [nomination]
    addresses = [contacts.find(do.database, do.vault, unit).email for unit in ("1280", "1281")]
    assert addresses == ["familjen@example.se", None]


def test_lapse_from_years_ago_is_erased_90_days_after_it_was_ended(
    do: Changes, set_day: SetDay
) -> None:
    set_day(LEFT)
    member_id = do.join(paid_until=LEFT)
    set_day(LONG_AFTER)
    with do.database.transaction() as session:
        tree = load_tree(session)
        endings.start_ending(session, tree, endings.EndingRequest(unit="SE", count=1))
        ending_job.advance_endings(session, tree)
    assert stored_member(do.database, member_id).left_on == LEFT

    for days, is_erased in ((90, False), (91, True)):
        set_day(LONG_AFTER + days * DAY)
        assert is_erased_by_job(do, member_id) is is_erased


def test_members_are_erased_in_batches(
    do: Changes, set_day: SetDay, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(expiry, "MEMBERS_PER_BATCH", 2)
    ids = [former_member(do, set_day) for _ in range(3)]

    for has_more, erased in ((True, 2), (False, 3)):
        with do.database.transaction() as session:
            assert expiry.has_expired_members(session)
            assert expiry.erase_expired_members(session, do.vault) is has_more
        assert [stored_member(do.database, member_id).status for member_id in ids].count(
            "erased"
        ) == erased


def test_batch_keeps_only_the_expelled_members_index(
    any_database: Database, vault: Vault, set_day: SetDay
) -> None:
    do = Changes(any_database, vault)
    ids = [
        former_member(do, set_day, name=name, birth_date=date(1980, 1, 2))
        for name in ("Ada Ek", "Bo Ek", "Cilla Ek")
    ]
    with any_database.transaction() as session:
        session.get_one(Member, ids[1]).departure_reason = EXPELLED

    assert is_erased_by_job(do, ids[0])

    with any_database.read_only() as session:
        members = [session.get_one(Member, member_id) for member_id in ids]
        assert [member.status for member in members] == ["erased"] * 3
        assert [member.first_name_index for member in members] == [None] * 3
        assert [member.name_birth_index is not None for member in members] == [False, True, False]
        assert session.scalars(select(NameWord).where(NameWord.member_id.in_(ids))).all() == []


def test_former_member_who_got_in_touch_again_stays_a_prospect(
    do: Changes, set_day: SetDay
) -> None:
    former = former_member(do, set_day, email="ater@example.se")
    prospect = create_prospect(do.database, do.vault, email="ater@example.se")

    assert is_erased_by_job(do, former)
    assert stored_prospect(do.database, prospect.id).personal is not None


def test_only_expired_log_entries_can_be_deleted(
    any_database: Database, vault: Vault, set_day: SetDay
) -> None:
    officer = Changes(any_database, vault).join()
    today = clock.today()
    for day in (LEFT, today + RETENTION.audit_log):
        set_day(day)
        with any_database.transaction() as session:
            log_access(session, who="test", members=[officer], purpose="Granskning", what="read")
            for kind in ("role_started", "member_exported"):
                record(session, kind, "1280", [officer])

    with any_database.transaction() as session:
        assert not log_expiry.delete_expired_log_entries(session)
        accesses = session.scalars(select(Access.at).filter_by(member_id=officer)).all()
        kinds = session.scalars(select(AuditEntry.kind).filter_by(member_id=officer)).all()

    assert accesses == [clock.now()]
    assert sorted(kinds) == ["member_exported", "role_started", "role_started"]
    for log in (Access, AuditEntry):
        with pytest.raises(DBAPIError, match="only added"), any_database.transaction() as session:
            session.execute(delete(log))


def test_old_calls_lose_their_caller_and_what_the_member_said(do: Changes, set_day: SetDay) -> None:
    today = clock.today()
    member_id = do.join()
    call_member(do.database, member_id, "wants_to_leave")
    prospect = create_prospect(do.database, do.vault)
    ask_prospect(do.database, prospect.id, today)

    for days, is_expired in ((-DAY, False), (DAY, True)):
        set_day(today + RETENTION.calls + days)
        with do.database.transaction() as session:
            assert not anonymise_expired_calls(session)
            call = session.execute(select(MemberCall.who, MemberCall.answer)).one()
            asker = session.scalars(select(RecruitmentContact.by)).one()
        assert (tuple(call) == (ERASED_CALLER, "reached")) is is_expired
        assert (asker == ERASED_CALLER) is is_expired
        assert ("leaving" not in lists(do.database)) is is_expired


def test_undecryptable_member_does_not_stop_other_erasures(
    do: Changes, set_day: SetDay, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail_for_first(_session: object, _vault: object, member: Member) -> None:
        if member.id == ids[0]:
            raise WrongDataKey

    def erase() -> bool:
        with do.database.transaction() as session:
            return expiry.erase_expired_members(session, do.vault)

    ids = [former_member(do, set_day) for _ in range(3)]
    monkeypatch.setattr(expiry, "keep_officer_name", fail_for_first)
    assert run_job(erase) == [WrongDataKey]
    assert [stored_member(do.database, member_id).status for member_id in ids] == [
        "left",
        "erased",
        "erased",
    ]


@pytest.mark.parametrize("is_lowered", [False, True])
@pytest.mark.parametrize(("paid_days", "start_days"), [(-50, 0), (50, 50), (900, 100)])
def test_period_starts_at_the_last_paid_day_but_not_after_the_recording(
    do: Changes, set_day: SetDay, paid_days: int, start_days: int, is_lowered: bool
) -> None:
    set_day(LEFT + 100 * DAY)
    member_id = do.join(paid_until=LEFT + paid_days * DAY)
    if is_lowered:
        do.correct_fee(member_id, None)
    do.leave(member_id)

    for days, is_erased in ((start_days, False), (start_days + 1, True)):
        set_day(LEFT + RETENTION.former_members + days * DAY)
        assert is_erased_by_job(do, member_id) == is_erased
