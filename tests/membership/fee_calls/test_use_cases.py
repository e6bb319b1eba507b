"""Tests for recording fee reminder calls and scheduling the next call."""

from datetime import date, timedelta
from uuid import UUID

import pytest

from infra import clock
from infra.database import Database
from infra.errors import Conflict, Invalid
from services.membership.fee_calls.schemas import FeeCallRequest
from services.membership.fee_calls.use_cases import (
    erase_fee_call,
    export_fee_call,
    fee_calls,
    record_call,
)
from services.membership.lifecycle.use_cases import end_membership
from services.membership.members.models import Member
from services.membership.members.schemas import LeaveRequest
from services.membership.personal_data.vault import Vault
from tests.membership.factories.members import create_members
from tests.membership.fee_calls.test_lapsing import ids, lapsing_page, paid_request

TODAY = clock.today()


def record_fee_call(
    database: Database, member_id: UUID, answer: str, days_ago: int = 0
) -> date | None:
    """Record a fee reminder call and return the date of the next call."""
    request = FeeCallRequest(called_on=TODAY - timedelta(days=days_ago), answer=answer)
    with database.transaction() as session:
        return record_call(session, session.get_one(Member, member_id), request).call_again_on


@pytest.mark.parametrize(
    ("answer", "days"), [("will_pay", 14), ("later", 7), ("no_reply", 2), ("wants_to_leave", None)]
)
def test_date_of_next_call_depends_on_previous_answer(
    database: Database, vault: Vault, answer: str, days: int | None
) -> None:
    (member_id,) = create_members(database, vault, paid_request(3))

    again = record_fee_call(database, member_id, answer)
    assert again == (days and TODAY + timedelta(days=days))
    # The member stays on the list today, so that the answer can be corrected.
    assert ids(lapsing_page(database, to_call=True)) == [member_id]

    record_fee_call(database, member_id, answer, days_ago=1)
    assert ids(lapsing_page(database, to_call=True)) == ([] if days else [member_id])
    assert ids(lapsing_page(database)) == [member_id]

    record_fee_call(database, member_id, answer, days_ago=days or 99)
    assert ids(lapsing_page(database, to_call=True)) == [member_id]


def test_earlier_fee_call_is_disregarded_once_member_has_paid(
    database: Database, vault: Vault
) -> None:
    (member_id,) = create_members(database, vault, paid_request(3))
    record_fee_call(database, member_id, "later", days_ago=1)
    with database.transaction() as session:
        assert fee_calls(session, [member_id])[member_id].answer == "later"
        session.get_one(Member, member_id).paid_until = TODAY + timedelta(days=20)

    assert ids(lapsing_page(database, to_call=True)) == [member_id]
    with database.read_only() as session:
        assert fee_calls(session, [member_id]) == {}


def test_invalid_fee_call_is_rejected(database: Database, vault: Vault) -> None:
    gone, never_paid, member_id = create_members(
        database, vault, paid_request(3), paid_request(None), paid_request(3)
    )
    with database.transaction() as session:
        end_membership(session, gone, LeaveRequest(left_on=TODAY, reason="unpaid"))

    for each in (gone, never_paid):
        with pytest.raises(Conflict):
            record_fee_call(database, each, "later")
    with pytest.raises(Invalid):
        record_fee_call(database, member_id, "later", days_ago=-1)


def test_fee_call_can_be_exported_and_erased(database: Database, vault: Vault) -> None:
    (member_id,) = create_members(database, vault, paid_request(3))
    record_fee_call(database, member_id, "wants_to_leave")

    with database.transaction() as session:
        (row,) = export_fee_call(session, vault, member_id)
        assert row == {"called_on": TODAY, "answer": "wants_to_leave", "call_again_on": None}
        erase_fee_call(session, member_id)
        assert export_fee_call(session, vault, member_id) == []
