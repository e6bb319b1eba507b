"""The fee system's files: what they may change, and what they say about who is missing."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import event

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.localisation import clock
from infra.security.caller import Caller
from services.membership.importing import comparison, settling
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.retired_numbers import read_retired_numbers
from tests.membership.factories.changes import LEFT, Changes
from tests.membership.factories.fee_files import (
    import_rows,
    missing_in_fee_system,
    preview_rows,
    read_fee_list,
)
from tests.membership.factories.members import JOINED, leave, stored_member
from tests.membership.factories.uploads import OPERATOR

pytestmark = pytest.mark.slow

YEAR = clock.today().year
LAST_YEAR = date(YEAR - 1, 12, 31)
THIS_YEAR = date(YEAR, 12, 31)
NAMES = [f"{name} Ek" for name in "Ada Bo Cia Dan Eva Finn Gun Hans Ida Jan".split()]  # noqa: SIM905
TREASURER = Caller("treasurer", frozenset({"membership:fees", "membership:names"}), "1280", 0)


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def row(n: int, **cells: object) -> dict[str, Any]:
    person = {"member_number": f"70{n}", "name": NAMES[n], "email": f"{n}@example.se"}
    return {**person, "unit": "1280", "joined_on": JOINED, "paid_until": THIS_YEAR, **cells}


def add(do: Changes, n: int, **cells: object) -> UUID:
    return do.join(**row(n, **cells))


def read(do: Changes, member_id: UUID, *names: str) -> list[Any]:
    member = stored_member(do.database, member_id)
    personal = do.vault.decrypt(member.personal)
    return [getattr(member, name, personal.get(name)) for name in names]


def test_file_keeps_samtals_changes_and_brings_its_own(do: Changes) -> None:
    ada = add(do, 0, city="Malmö")
    do.edit(ada, email="second@example.se")
    do.edit(ada, email="third@example.se")
    do.transfer(ada)

    for email in ("0@example.se", "second@example.se"):
        upload = preview_rows(do, [row(0, email=email, city="Lund")]).apply()
        assert read(do, ada, "email", "unit", "city") == ["third@example.se", "1281", "Lund"]
        assert set(upload.findings) == {"newer_here:email", "newer_here:unit"}
    assert [change.changed for change in missing_in_fee_system(do)] == [["unit", "email"]]

    import_rows(do, [row(0, email="fourth@example.se", unit="1281")])
    assert read(do, ada, "email") == ["fourth@example.se"]
    assert missing_in_fee_system(do) == []
    import_rows(do, [row(0)])
    assert read(do, ada, "email", "unit") == ["0@example.se", "1280"]


def test_file_restores_no_removed_detail_and_mixes_no_addresses(do: Changes) -> None:
    ada = add(do, 0, street="Storgatan 1", city="Malmö")
    do.edit(ada, email=None, street="Nygatan 2", city="Lund")

    import_rows(do, [row(0, street="Torget 3", city="Malmö")])

    assert read(do, ada, "email", "street", "city") == [None, "Torget 3", "Malmö"]


def test_file_undoes_neither_departure_nor_return(do: Changes) -> None:
    ada = add(do, 0)
    bo = add(do, 1, paid_until=None, left_on=LEFT, reason="unpaid")
    do.leave(ada)
    do.rejoin(bo)

    state = import_rows(do, [row(0), row(1, paid_until=None, left_on=LEFT, reason="unpaid")])

    assert state.counts.unchanged == 2
    assert {change.name: change.left_on for change in missing_in_fee_system(do)} == {
        "Ada Ek": LEFT,
        "Bo Ek": None,
    }


@pytest.mark.parametrize("caller", [TREASURER, OPERATOR])
def test_late_payment_awaits_reinstatement(do: Changes, caller: Caller) -> None:
    ada, bo = (add(do, n, paid_until=LAST_YEAR) for n in range(2))
    leave(do.database, ada, clock.today(), "unpaid")
    leave(do.database, bo, clock.today(), "own_request")

    for status in ("changed", "unchanged"):
        upload = preview_rows(do, [row(0), row(1)], caller).apply()
        assert upload.statuses[0] == status
        assert upload.findings["awaits_reinstatement:paid_until"].rows == 1
    assert read(do, ada, "status", "paid_until") == ["left", THIS_YEAR]


def test_renewal_of_somebody_who_left_after_the_preview_is_rejected(do: Changes) -> None:
    ada = add(do, 0, paid_until=LAST_YEAR)
    upload = preview_rows(do, [row(0)], TREASURER)
    leave(do.database, ada, clock.today(), "own_request")

    assert upload.apply().statuses == ["rejected"]
    assert read(do, ada, "paid_until") == [LAST_YEAR]


def test_treasurers_file_asks_until_the_member_is_exempt(do: Changes) -> None:
    ada = add(do, 0, paid_until=None)
    rows = [row(0, paid_until=None, Status="Honorary")]

    preview_rows(do, rows, TREASURER).preview({"exemption:Status: honorary": "exempt"}).apply()

    assert read(do, ada, "is_fee_exempt", "paid_until", "fee_recorded_on") == [True, None, None]
    assert preview_rows(do, rows, TREASURER).findings == {}


def test_amounts_that_are_no_payments_leave_the_fee_unknown(do: Changes) -> None:
    add(do, 1)
    prices = [{"member_number": "700", "name": "Ada Ek", "unit": "1280", "Fee": 200}]
    preview_rows(do, prices).preview({"paid_amount:Fee": "skip"}).apply()

    assert read_fee_list(do, "unknown") == ["Ada Ek"]


def test_sent_change_is_unlisted_if_files_lack_its_column(do: Changes) -> None:
    ada = add(do, 0)
    do.edit(ada, email="new@example.se")
    fees = [{"member_number": "700", "paid_until": THIS_YEAR}]

    import_rows(do, fees)
    assert len(missing_in_fee_system(do)) == 1
    import_rows(do, fees)
    assert missing_in_fee_system(do) == []
    import_rows(do, [row(0)])
    assert [change.email for change in missing_in_fee_system(do)] == ["new@example.se"]


def test_merged_duplicates_number_is_listed_until_the_next_file(do: Changes) -> None:
    ada, bo, cia = (add(do, n) for n in range(3))
    do.merge(cia, bo)
    do.merge(bo, ada)
    assert [
        (listed_change.id, listed_change.retired_numbers)
        for listed_change in missing_in_fee_system(do)
    ] == [(ada, ["701", "702"])]

    do.void_merge(bo)
    (change,) = missing_in_fee_system(do, TREASURER.scopes)
    assert change.member_number == "701"
    assert change.retired_numbers == ["702"]

    import_rows(do, [row(0), row(1)])
    assert missing_in_fee_system(do) == []


def test_erasure_removes_the_retired_number(do: Changes) -> None:
    ada = add(do, 0)
    bo = add(do, 1)
    do.merge(bo, ada)
    do.leave(ada)
    do.erase(ada)

    with do.database.read_only() as session:
        assert read_retired_numbers(session, do.vault, bo) == []


def test_joiner_gets_number_despite_new_address(do: Changes) -> None:
    ada = add(do, 0, member_number=None, paid_until=None)
    assert [change.is_new for change in missing_in_fee_system(do)] == [True]
    do.edit(ada, email="new@example.se")

    assert import_rows(do, [row(0)]).counts.created == 0

    assert read(do, ada, "member_number", "email") == ["700", "new@example.se"]
    assert [(change.is_new, change.changed) for change in missing_in_fee_system(do)] == [
        (False, ["email"])
    ]


def test_only_a_file_with_fees_says_who_never_paid(do: Changes) -> None:
    veteran = row(0, member_number=None)
    del veteran["paid_until"]

    import_rows(do, [veteran])
    assert read_fee_list(do, "unknown") == ["Ada Ek"]
    assert read_fee_list(do, "never_paid") == []
    import_rows(do, [veteran | {"paid_until": None}, row(1)])
    assert read_fee_list(do, "unknown") == []
    assert read_fee_list(do, "never_paid") == ["Ada Ek"]
    assert missing_in_fee_system(do) == []


def test_complete_file_lists_the_missing_and_ends_nobody(
    any_database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(comparison, "MARK_BATCH_SIZE", 1)
    monkeypatch.setattr(settling, "BATCH_SIZE", 1)
    do = Changes(any_database, vault)
    ids = [add(do, n) for n in range(10)]
    do.join(name="Joiner Ny")
    for member_id in ids[2:4]:
        do.edit(member_id, city="Lund")
    rows = [row(n, city="Lund") for n in range(2, 9)]

    state = import_rows(do, [*rows, row(9, name="Somebody Else")])

    assert state.missing == 2
    assert state.is_complete is True
    assert state.counts.rejected == 1
    assert read_fee_list(do, "missing") == ["Ada Ek", "Bo Ek"]
    assert [change.name for change in missing_in_fee_system(do)] == ["Joiner Ny"]
    import_rows(do, [row(0)])
    assert read_fee_list(do, "missing") == ["Bo Ek"]


def test_half_a_file_is_complete_only_if_uploader_says_so(do: Changes) -> None:
    for n in range(10):
        add(do, n)
    half = [row(n) for n in range(5)]

    state = import_rows(do, half)
    assert state.missing == 5
    assert state.lacks_many is True
    assert read_fee_list(do, "missing") == []
    import_rows(do, half, is_complete=True)
    assert read_fee_list(do, "missing") == NAMES[5:]
    assert read_fee_list(do, "paid") == NAMES


@pytest.mark.parametrize("paid_until", [LAST_YEAR, date(YEAR + 2, 12, 31)])
def test_file_for_another_year_needs_a_confirmation(do: Changes, paid_until: date) -> None:
    ids = [add(do, n) for n in range(10)]
    upload = preview_rows(do, [row(n, paid_until=paid_until) for n in range(9)])

    with pytest.raises(Conflict, match="another year"):
        upload.apply()
    upload.apply(is_year_checked=True)

    assert read(do, ids[0], "paid_until") == [max(paid_until, THIS_YEAR)]
    assert read_fee_list(do, "missing") == []


def test_file_asks_before_it_restores_a_payment_removed_by_hand(do: Changes) -> None:
    ada = add(do, 0)
    do.correct_fee(ada, LAST_YEAR)

    for answer, day in (("skip", LAST_YEAR), ("until", THIS_YEAR)):
        upload = preview_rows(do, [row(0)])
        question = upload.findings["corrected_fee"]
        assert question.is_open
        assert str(YEAR) in question.choices[1].consequence
        upload.preview({"corrected_fee": answer}).apply()
        assert read(do, ada, "paid_until") == [day]


def test_treasurers_file_changes_only_fees_and_missing_numbers(do: Changes) -> None:
    ada = add(do, 0, paid_until=None)
    bo = add(do, 1, member_number=None, paid_until=None)
    cia = add(do, 2, member_number=None)
    others = {"email": "new@example.se", "left_on": LEFT, "reason": "death", "roles": "chair"}
    rows = [row(0, name="Ada Berg", **others), row(1), row(2, name=None, id=cia), row(3)]

    upload = preview_rows(do, rows, TREASURER)
    with pytest.raises(Invalid):
        upload.start_preview([column.name for column in upload.table.columns])

    assert upload.apply().statuses == ["changed", "changed", "changed", "rejected"]
    fields = ("name", "email", "status", "member_number", "paid_until")
    assert [read(do, member_id, *fields) for member_id in (ada, bo, cia)] == [
        [NAMES[n], f"{n}@example.se", "member", f"70{n}", THIS_YEAR] for n in range(3)
    ]


def test_treasurers_file_reveals_no_former_or_foreign_member(do: Changes) -> None:
    do.leave(add(do, 0))
    add(do, 1, unit="1281")
    add(do, 2, member_number=None)
    for email in ("one@example.se", "other@example.se"):
        add(do, 3, member_number=None, email=email)
    rows = [row(0), row(1), row(2, name="Guess Work"), row(3), row(4)]

    upload = preview_rows(do, rows, TREASURER)

    assert (
        len(
            {
                (upload_row.status, upload_row.member_id, upload_row.problem)
                for upload_row in upload.rows
            }
        )
        == 1
    )
    assert upload.statuses[0] == "rejected"


def test_row_with_only_a_name_pays_for_no_namesake(do: Changes) -> None:
    add(do, 0)
    add(do, 0, member_number=None, email="spy@example.se", paid_until=None)

    upload = preview_rows(do, [row(0, member_number=None)], TREASURER)

    assert upload.statuses == ["rejected"]


def test_treasurer_cannot_fill_in_own_number(do: Changes) -> None:
    ada = add(do, 0, member_number=None, paid_until=None)

    preview_rows(do, [row(0)], Caller(str(ada), TREASURER.scopes, "1280", 0)).apply()

    assert read(do, ada, "member_number", "paid_until") == [None, THIS_YEAR]


def test_treasurers_download_has_no_details_and_no_departures(do: Changes) -> None:
    add(do, 0, member_number=None)
    do.leave(add(do, 1))
    do.edit(add(do, 2), email="new@example.se")
    do.edit(add(do, 3, paid_until=None), paid_until=THIS_YEAR, email="other@example.se")

    changes = sorted(missing_in_fee_system(do, TREASURER.scopes), key=lambda change: change.name)

    assert [(change.name, change.changed, change.email, change.phone) for change in changes] == [
        ("Ada Ek", [], None, None),
        ("Dan Ek", ["paid_until"], None, None),
    ]


def test_renewals_cost_few_statements_for_each_row(any_database: Database, vault: Vault) -> None:
    do = Changes(any_database, vault)
    count = 400
    statements = []
    rows = [
        row(0, member_number=n + 1, email=None, name=f"Bo Ek{n}", paid_until=None)
        for n in range(count)
    ]
    import_rows(do, rows)

    def note(parameters: Any, executemany: bool, **_: object) -> None:
        # PostgreSQL's driver sends a statement for each set of parameters.
        is_repeated = executemany and any_database.engine.name == "postgresql"
        statements.append(len(parameters) if is_repeated else 1)

    event.listen(any_database.engine, "before_cursor_execute", note, named=True)

    for caller, end in ((TREASURER, THIS_YEAR), (OPERATOR, date(YEAR + 1, 12, 31))):
        statements.clear()
        renewals = [
            member_row | {"paid_until": end - timedelta(n % 300)}
            for n, member_row in enumerate(rows)
        ]
        upload = preview_rows(do, renewals, caller).apply()

        assert sum(statements) / count < 0.75
        assert upload.state.counts.changed == count
        assert read(do, upload.rows[1].member_id, "paid_until") == [end - timedelta(1)]


def test_preview_of_a_renewal_updates_no_member(do: Changes) -> None:
    import_rows(do, [row(0, paid_until=None)])
    statements: list[str] = []

    def note(statement: str, **_: object) -> None:
        statements.append(statement)

    event.listen(do.database.engine, "before_cursor_execute", note, named=True)
    upload = preview_rows(do, [row(0, paid_until=THIS_YEAR)])

    assert upload.statuses == ["changed"]
    assert not [statement for statement in statements if statement.startswith("UPDATE member ")]
