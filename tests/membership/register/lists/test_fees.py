from datetime import date, timedelta
from uuid import UUID

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.audit_log import AuditEntry
from services.membership.member_details.member import Member
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.vault import Vault
from services.membership.register.fees import fee_lists, payments
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes

pytestmark = pytest.mark.slow


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def pay(do: Changes, member_id: UUID, day: date | None) -> None:
    with do.database.transaction() as session:
        member = locked(session, Member, member_id)
        fee = payments.FeeRequest(paid_until=day, revision=revision_of(member))
        payments.set_fee(session, do.vault, member, fee)


def test_fee_lists_have_the_current_members_that_they_count(do: Changes) -> None:
    today = clock.today()
    do.join(name="Pia", paid_until=today)
    for name in ("Ulf", "Ada"):
        do.join(name=name, paid_until=today - timedelta(days=60))
    do.join(name="Sune", paid_until=today - timedelta(days=61))
    do.join(name="Nils")
    veteran = do.join(name="Vera", source="import")
    code_named = do.join()
    do.leave(do.join())
    with do.database.transaction() as session:
        locked(session, Member, code_named).has_code_name = True
        locked(session, Member, veteran).missing_since = today

    with do.database.read_only() as session:
        tree = load_tree(session)
        lists = [
            fee_lists.list_fees(
                session, tree, do.vault, fee_lists.FeesQuery(unit="1280", fee_list=name)
            )
            for name in ("unpaid", "due", "never_paid", "unknown", "paid", "missing")
        ]
        assert fee_lists.count_fees(session, tree, "SE", ()) == fee_lists.FeeCounts(
            unpaid=2,
            due=2,
            lapsed=1,
            lapsed_officers=0,
            never_paid=1,
            unknown=1,
            paid=1,
            exempt=0,
            ended=0,
            to_reinstate=0,
            missing=1,
            lacking=6,
        )
    assert [[member.name for member in page.items] for page in lists] == [
        ["Nils", "Sune"],
        ["Ada", "Ulf"],
        ["Nils"],
        ["Vera"],
        ["Pia"],
        ["Vera"],
    ]


def test_payment_confirms_while_it_stands_and_is_audited_once(do: Changes) -> None:
    member = do.join()
    with do.database.transaction() as session:
        locked(session, Member, member).confirmed_at = None

    for day, audit in (
        (None, []),
        (clock.today(), ["member_confirmed"]),
        (None, ["member_confirmed"]),
    ):
        pay(do, member, day)
        with do.database.read_only() as session:
            stored = session.get_one(Member, member)
            assert stored.paid_until == day
            assert bool(stored.confirmed_at) == bool(day)
            assert session.scalars(select(AuditEntry.kind)).all() == audit


def test_former_member_gets_no_payment(do: Changes) -> None:
    member = do.join()
    do.leave(member)

    with pytest.raises(Conflict, match="has ended"):
        pay(do, member, clock.today())
