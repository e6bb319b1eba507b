"""Payments and searches follow a merged duplicate's id or number to the remaining record.

When a duplicate is merged into another record, its id and member number are *retired*. The fee
system may still use them, so a payment under either is recorded for the record that remains.
An edit under the retired id is refused, and a file's other cells for the number are ignored.

Every test starts with one person, Ada Ek, who had three records and has been merged twice:

    record    member number   branch   what happened
    retired   07003           Lund     merged into `middle`
    middle    07002           Malmö    then merged into `kept`
    kept      07001           Malmö    remains, and is paid until the end of last year

The treasurer and the registrar are officers in Malmö. The treasurer may import only fees.
"""

from datetime import date, timedelta
from uuid import UUID

import pytest

from infra.core.errors import Conflict
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security.caller import Caller
from services.membership.member_details.member import Member
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.vault import Vault
from services.membership.register.fees import fee_lists, payments
from services.membership.register.lists.search import SearchRequest, search_members
from tests.membership.concurrency import locked
from tests.membership.factories.changes import LEFT, Changes
from tests.membership.factories.fee_files import import_rows, preview_rows
from tests.membership.factories.members import stored_member
from tests.membership.factories.uploads import OPERATOR

pytestmark = pytest.mark.slow

MALMO = "1280"
LUND = "1281"
END_OF_LAST_YEAR = date(clock.today().year - 1, 12, 31)
END_OF_THIS_YEAR = date(clock.today().year, 12, 31)
TREASURER = Caller(
    "treasurer", frozenset({"membership:fees", "membership:names"}), MALMO, expires=0
)
REGISTRAR = Caller("registrar", OPERATOR.scopes, MALMO, expires=0)
RETIRED_NUMBER_PAYMENT = {"member_number": "07003", "paid_until": END_OF_THIS_YEAR}


class MergedRecords(Changes):
    """The ids of Ada's three records, with the operations that the tests perform on them."""

    def __init__(self, database: Database, vault: Vault) -> None:
        super().__init__(database, vault)
        self.kept = self.join(
            member_number="07001",
            name="Ada Ek",
            email="ada@example.se",
            paid_until=END_OF_LAST_YEAR,
        )
        self.middle = self.join(member_number="07002")
        self.retired = self.join(member_number="07003", unit=LUND)
        self.merge(self.retired, self.middle)
        self.merge(self.middle, self.kept)

    def read(self, member_id: UUID) -> Member:
        return stored_member(self.database, member_id)

    def set_fee(
        self, member_id: UUID, day: date, revision: str | None = None
    ) -> payments.RecordedFee:
        with self.database.transaction() as session:
            request = payments.FeeRequest(paid_until=day, revision=revision)
            return payments.set_fee(
                session, self.vault, locked(session, Member, member_id), request
            )

    def search(self, number: str, unit: str) -> list[UUID]:
        with self.database.read_only() as session:
            request = SearchRequest(member_number=number)
            found = search_members(session, load_tree(session), self.vault, unit, request)
            return [member.id for member in found]


@pytest.fixture
def records(database: Database, vault: Vault) -> MergedRecords:
    return MergedRecords(database, vault)


def test_retired_number_is_found_only_in_the_remaining_records_unit(records: MergedRecords) -> None:
    assert records.search(number="07003", unit=MALMO) == [records.kept]
    assert records.search(number="7003", unit=MALMO) == [records.kept]
    assert records.search(number="07003", unit=LUND) == []


def test_reissued_number_belongs_to_its_new_holder(records: MergedRecords) -> None:
    holder = records.join(member_number="07003")

    preview_rows(records, [RETIRED_NUMBER_PAYMENT], TREASURER).apply()

    assert records.search(number="07003", unit=MALMO) == [holder]
    assert records.read(holder).paid_until == END_OF_THIS_YEAR
    assert records.read(records.kept).paid_until == END_OF_LAST_YEAR


def test_fee_list_follows_a_retired_id(records: MergedRecords) -> None:
    query = fee_lists.FeesQuery(unit=MALMO, member_id=records.retired)
    with records.database.read_only() as session:
        page = fee_lists.list_fees(session, load_tree(session), records.vault, query)
    assert [fee.id for fee in page.items] == [records.kept]


def test_payment_under_a_retired_id_follows_the_merges_and_their_undoing(
    records: MergedRecords,
) -> None:
    assert records.set_fee(records.retired, END_OF_THIS_YEAR).id == records.kept
    assert records.read(records.kept).paid_until == END_OF_THIS_YEAR

    records.void_merge(records.middle)
    records.void_merge(records.retired)

    assert records.read(records.kept).paid_until == END_OF_LAST_YEAR
    assert records.read(records.middle).paid_until is None
    assert records.read(records.retired).paid_until == END_OF_THIS_YEAR


def test_correction_under_a_retired_id_is_refused(records: MergedRecords) -> None:
    """A request with a revision is a correction, which may move the date back."""
    revision = revision_of(records.read(records.kept))
    earlier_day = END_OF_LAST_YEAR - timedelta(days=1)

    with pytest.raises(Conflict, match="has been merged"):
        records.set_fee(records.retired, earlier_day, revision=revision)


@pytest.mark.parametrize("number", ["07003", "7003"])
@pytest.mark.parametrize("caller", [TREASURER, REGISTRAR])
def test_file_may_have_both_numbers(records: MergedRecords, caller: Caller, number: str) -> None:
    rows = [
        {"member_number": "07001", "paid_until": END_OF_LAST_YEAR},
        RETIRED_NUMBER_PAYMENT | {"member_number": number},
    ]

    upload = preview_rows(records, rows, caller).apply()

    assert upload.state.counts.changed == 1
    assert upload.state.counts.rejected == 0
    assert records.read(records.kept).paid_until == END_OF_THIS_YEAR


@pytest.mark.parametrize("numbers", [("07001", "7003"), ("07003", "07001")])
def test_both_rows_may_have_the_same_details(
    records: MergedRecords, numbers: tuple[str, str]
) -> None:
    """A second row about the same person is accepted only if both numbers lead to one record.

    Number 9 has never been Ada's, so that row is rejected as a repeat of the first.
    """
    details = {"name": "Ada Ek", "email": "ada@example.se", "personal_number": "199001010017"}
    first = {**details, "member_number": numbers[0], "paid_until": END_OF_LAST_YEAR}
    second = {**details, "member_number": numbers[1], "paid_until": END_OF_THIS_YEAR}
    unknown = {**details, "member_number": "9", "paid_until": END_OF_THIS_YEAR}

    upload = preview_rows(records, [first, second, unknown], REGISTRAR).apply()

    _, second_row, unknown_row = upload.rows
    assert second_row.status == "changed"
    assert unknown_row.status == "rejected"
    assert records.read(records.kept).paid_until == END_OF_THIS_YEAR


def test_editing_a_retired_id_is_refused_with_a_hint_to_use_the_fee_route(
    records: MergedRecords,
) -> None:
    with pytest.raises(Conflict, match=r"PUT /members/\{member_id\}/fee"):
        records.edit(records.retired, paid_until=END_OF_THIS_YEAR)


@pytest.mark.parametrize("caller", [TREASURER, REGISTRAR])
def test_file_pays_for_nobody_outside_the_callers_units(
    records: MergedRecords, caller: Caller
) -> None:
    records.transfer(records.kept)  # From Malmö to Lund.

    upload = preview_rows(records, [RETIRED_NUMBER_PAYMENT | {"member_number": "07002"}], caller)

    assert upload.state.counts.rejected == 1


def test_retired_number_with_a_strangers_name_is_rejected(records: MergedRecords) -> None:
    upload = preview_rows(records, [RETIRED_NUMBER_PAYMENT | {"name": "Bo Alm"}], TREASURER)

    assert upload.state.counts.rejected == 1


@pytest.mark.parametrize("entering_unit", [None, LUND], ids=["head office", "officer in Lund"])
def test_only_the_payment_reaches_the_remaining_record(
    records: MergedRecords, entering_unit: str | None
) -> None:
    """An old register may list its duplicate as having left, which must not end Ada's membership.

    `identified_by` is the unit whose officer entered a record's name and numbers, or None for head
    office. An officer's entries are trusted only in that unit, but the payment counts either way.
    """
    with records.database.transaction() as session:
        locked(session, Member, records.retired).identified_by = entering_unit
    before = records.read(records.kept)
    row = {
        "member_number": "07003",  # The retired number.
        "name": "Ada Ek",
        "email": "ada@example.se",
        "paid_until": END_OF_THIS_YEAR,
        # These cells differ from the remaining record, and must be ignored.
        "city": "Lund",
        "joined_on": "2001-01-01",
        "left_on": LEFT,
        "reason": "own_request",
    }

    upload = preview_rows(records, [row], REGISTRAR).apply()

    after = records.read(records.kept)
    assert after.paid_until == END_OF_THIS_YEAR
    assert after.status == "member"
    assert after.personal == before.personal  # The encrypted name and contact details.
    assert "retired_number:paid_until" in upload.findings  # The uploader is told.


def test_member_under_a_retired_number_is_not_missing(any_database: Database, vault: Vault) -> None:
    records = MergedRecords(any_database, vault)

    # A complete file claims to list every member, so anybody whom it omits is marked as missing.
    import_rows(records, [RETIRED_NUMBER_PAYMENT], is_complete=True)

    assert records.read(records.kept).missing_since is None
