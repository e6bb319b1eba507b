"""What an edit, a payment, a call or a role has caused goes when it is taken back."""

from collections.abc import Callable
from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, update

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import COLUMNS
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import Vault
from services.membership.register import call_notes
from services.membership.register.fee_system.changes import UnsentChange
from services.membership.welcome.calls import MemberCallRequest
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes
from tests.membership.factories.members import clear_outbox, published_events
from tests.membership.factories.officers import acting_as

PAID = date(2025, 12, 31)
MISTAKEN = date(2026, 12, 31)
TREASURER = uuid4()

Undo = Callable[[], None]


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def set_columns(do: Changes, member_id: UUID, **columns: Any) -> None:
    with do.database.transaction() as session:
        session.execute(update(Member).filter_by(id=member_id).values(**columns))


def stored(do: Changes, member_id: UUID) -> dict[str, Any]:
    with do.database.read_only() as session:
        member = session.get_one(Member, member_id)
        columns = {name: getattr(member, name) for name in COLUMNS}
        unsent = session.scalars(select(UnsentChange.field)).all()
        return columns | {"personal": do.vault.decrypt(member.personal), "unsent": unsent}


@pytest.fixture
def payer(do: Changes) -> UUID:
    member = do.join(paid_until=PAID)
    set_columns(do, member, fee_recorded_on=date(2025, 1, 15))
    return member


@pytest.fixture
def unconfirmed(do: Changes) -> UUID:
    member = do.join()
    set_columns(do, member, confirmed_at=None)
    clear_outbox(do.database)
    return member


def test_payment_that_is_taken_back_leaves_no_trace(do: Changes, payer: UUID) -> None:
    before = stored(do, payer)

    with acting_as(TREASURER, "1280", "treasurer"):
        do.correct_fee(payer, MISTAKEN)
        do.correct_fee(payer, PAID)

    assert stored(do, payer) == before


def test_fee_file_can_record_a_payment_that_was_taken_back(do: Changes, payer: UUID) -> None:
    do.correct_fee(payer, MISTAKEN)
    do.correct_fee(payer, PAID)

    do.apply_row(payer, paid_until=str(MISTAKEN))

    assert stored(do, payer)["paid_until"] == MISTAKEN


def test_somebody_else_cannot_remove_the_trace_of_a_payment(do: Changes, payer: UUID) -> None:
    with acting_as(TREASURER, "1280", "treasurer"):
        do.correct_fee(payer, MISTAKEN)
    with acting_as(uuid4(), "1280", "chair"):
        do.correct_fee(payer, PAID)

    assert stored(do, payer)["fee_lowered_from"] == MISTAKEN


def test_value_that_the_fee_system_has_got_stays_outdated(do: Changes, payer: UUID) -> None:
    do.correct_fee(payer, MISTAKEN)
    with do.database.transaction() as session:
        session.execute(update(UnsentChange).values(status="sent"))

    do.correct_fee(payer, PAID)

    assert stored(do, payer)["unsent"] == ["paid_until", "paid_until"]


def test_details_that_are_changed_back_leave_no_trace(do: Changes) -> None:
    details = {"name": "Siv Ek", "phone": "+46701740656", "birth_date": "1980"}
    member = do.join(**details)
    before = stored(do, member)

    with acting_as(uuid4(), "1280", "registrar"):
        do.edit(member, name="Siv Ås", phone="+46701740657", birth_date=date(1980, 1, 2))
        do.edit(member, **details)

    assert stored(do, member) == before


def pay(do: Changes, member_id: UUID) -> Undo:
    do.correct_fee(member_id, MISTAKEN)
    return lambda: do.correct_fee(member_id, None)


def note(do: Changes, member_id: UUID, notes: call_notes.CallNotes, **ids: UUID) -> Undo:
    with do.database.transaction() as session:
        tree = load_tree(session)
        call_notes.record_notes(session, tree, do.vault, member_id, notes, allow_all_units)

    def undo() -> None:
        with do.database.transaction() as session:
            member = locked(session, Member, member_id)
            parts = call_notes.VoidCallNotes(**ids)
            call_notes.void_notes(session, do.vault, member, parts, allow_all_units)

    return undo


def call(do: Changes, member_id: UUID) -> Undo:
    request = MemberCallRequest(called_on=clock.today(), answer="reached")
    return note(do, member_id, call_notes.CallNotes(call=request), call_id=request.id)


def give_task(do: Changes, member_id: UUID) -> Undo:
    task = call_notes.NotedTask(unit="1280", title="Koka kaffe", started_on=clock.today())
    return note(do, member_id, call_notes.CallNotes(task=task), role_id=task.id)


def confirmation_events(do: Changes) -> list[tuple[str, str]]:
    events = published_events(do.database)
    return [(name, data["confirmed_at"]) for name, data in events if "confirm" in name]


@pytest.mark.parametrize("first", [pay, call, give_task])
@pytest.mark.parametrize("second", [call, give_task])
def test_member_is_confirmed_until_every_ground_is_taken_back(
    do: Changes, unconfirmed: UUID, first: Callable[..., Undo], second: Callable[..., Undo]
) -> None:
    undo_first = first(do, unconfirmed)
    undo_second = second(do, unconfirmed)

    undo_first()
    assert stored(do, unconfirmed)["confirmed_at"] is not None
    undo_second()
    assert stored(do, unconfirmed)["confirmed_at"] is None
    (_, time), voided = confirmation_events(do)
    assert voided == ("confirmation_voided", time)


def test_corrected_payment_still_confirms(do: Changes, unconfirmed: UUID) -> None:
    pay(do, unconfirmed)

    do.correct_fee(unconfirmed, PAID)

    assert stored(do, unconfirmed)["confirmed_at"] is not None


def test_officers_confirmation_outlasts_the_payment(do: Changes, unconfirmed: UUID) -> None:
    undo = pay(do, unconfirmed)
    with do.database.transaction() as session:
        confirm_member(session, locked(session, Member, unconfirmed))

    undo()

    assert stored(do, unconfirmed)["confirmed_at"] is not None


def test_returned_payment_returns_the_confirmations_time(do: Changes, unconfirmed: UUID) -> None:
    remove = pay(do, unconfirmed)
    long_ago = clock.now() - timedelta(days=30)
    set_columns(do, unconfirmed, confirmed_at=long_ago)
    remove()

    pay(do, unconfirmed)

    assert stored(do, unconfirmed)["confirmed_at"] == long_ago + timedelta(microseconds=1)
    events = confirmation_events(do)
    assert events[-1][0] == "member_confirmed"
    assert ("confirmation_voided", events[-1][1]) not in events
