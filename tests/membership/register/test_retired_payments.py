"""A merged duplicate's id and member number lead to the remaining record, but only for payments."""

from datetime import date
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

OLD = date(clock.today().year - 1, 12, 31)
PAID = date(clock.today().year, 12, 31)
TREASURER = Caller("treasurer", frozenset({"membership:fees", "membership:names"}), "1280", 0)
REGISTRAR = Caller("registrar", OPERATOR.scopes, "1280", 0)
PAYMENT = {"member_number": "07003", "paid_until": PAID}


class Chain(Changes):
    """07003 of another branch is merged into 07002, and that record into 07001."""

    def __init__(self, database: Database, vault: Vault) -> None:
        super().__init__(database, vault)
        self.kept = self.join(
            member_number="07001", name="Ada Ek", email="ada@example.se", paid_until=OLD
        )
        self.middle = self.join(member_number="07002")
        self.retired = self.join(member_number="07003", unit="1281")
        self.merge(self.retired, self.middle)
        self.merge(self.middle, self.kept)

    def read(self, member_id: UUID) -> Member:
        return stored_member(self.database, member_id)

    def put(self, member_id: UUID, day: date, revision: str | None = None) -> payments.RecordedFee:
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
def chain(database: Database, vault: Vault) -> Chain:
    return Chain(database, vault)


def test_retired_number_is_found_only_in_the_remaining_records_unit(chain: Chain) -> None:
    assert chain.search("07003", "1280") == [chain.kept]
    assert chain.search("7003", "1280") == [chain.kept]
    assert chain.search("07003", "1281") == []


def test_reissued_number_belongs_to_its_new_holder(chain: Chain) -> None:
    holder = chain.join(member_number="07003")

    preview_rows(chain, [PAYMENT], TREASURER).apply()

    assert chain.search("07003", "1280") == [holder]
    assert chain.read(holder).paid_until == PAID
    assert chain.read(chain.kept).paid_until == OLD


def test_fee_list_follows_a_retired_id(chain: Chain) -> None:
    query = fee_lists.FeesQuery(unit="1280", member_id=chain.retired)
    with chain.database.read_only() as session:
        page = fee_lists.list_fees(session, load_tree(session), chain.vault, query)
    assert [fee.id for fee in page.items] == [chain.kept]


def test_payment_under_a_retired_id_follows_the_merges_and_their_undoing(chain: Chain) -> None:
    assert chain.put(chain.retired, PAID).id == chain.kept
    assert chain.read(chain.kept).paid_until == PAID

    chain.void_merge(chain.middle)
    chain.void_merge(chain.retired)

    assert chain.read(chain.kept).paid_until == OLD
    assert chain.read(chain.middle).paid_until is None
    assert chain.read(chain.retired).paid_until == PAID


def test_correction_under_a_retired_id_is_refused(chain: Chain) -> None:
    with pytest.raises(Conflict, match="has been merged"):
        chain.put(chain.retired, LEFT, revision_of(chain.read(chain.kept)))


@pytest.mark.parametrize("number", ["07003", "7003"])
@pytest.mark.parametrize("caller", [TREASURER, REGISTRAR])
def test_file_may_have_both_numbers(chain: Chain, caller: Caller, number: str) -> None:
    rows = [{"member_number": "07001", "paid_until": OLD}, PAYMENT | {"member_number": number}]

    upload = preview_rows(chain, rows, caller).apply()

    assert upload.state.counts.changed == 1
    assert upload.state.counts.rejected == 0
    assert chain.read(chain.kept).paid_until == PAID


@pytest.mark.parametrize("numbers", [("07001", "7003"), ("07003", "07001")])
def test_both_rows_may_have_the_same_details(chain: Chain, numbers: tuple[str, str]) -> None:
    details = {"name": "Ada Ek", "email": "ada@example.se", "personal_number": "199001010017"}
    first = {**details, "member_number": numbers[0], "paid_until": OLD}
    second = {**details, "member_number": numbers[1], "paid_until": PAID}
    unknown = {**details, "member_number": "9", "paid_until": PAID}

    upload = preview_rows(chain, [first, second, unknown], REGISTRAR).apply()

    assert upload.statuses[1:] == ["changed", "rejected"]
    assert chain.read(chain.kept).paid_until == PAID


def test_patch_of_a_retired_id_names_the_request_for_payments(chain: Chain) -> None:
    with pytest.raises(Conflict, match=r"PUT /members/\{member_id\}/fee"):
        chain.edit(chain.retired, paid_until=PAID)


@pytest.mark.parametrize("caller", [TREASURER, REGISTRAR])
def test_file_pays_for_nobody_outside_the_callers_units(chain: Chain, caller: Caller) -> None:
    chain.transfer(chain.kept)

    upload = preview_rows(chain, [PAYMENT | {"member_number": "07002"}], caller)

    assert upload.state.counts.rejected == 1


def test_retired_number_with_a_strangers_name_is_rejected(chain: Chain) -> None:
    upload = preview_rows(chain, [PAYMENT | {"name": "Bo Alm"}], TREASURER)

    assert upload.state.counts.rejected == 1


@pytest.mark.parametrize("identified_by", [None, "1281"])
def test_only_the_payment_reaches_the_remaining_record(
    chain: Chain, identified_by: str | None
) -> None:
    with chain.database.transaction() as session:
        locked(session, Member, chain.retired).identified_by = identified_by
    before = chain.read(chain.kept)
    details = {
        "name": "Ada Ek",
        "email": "ada@example.se",
        "city": "Lund",
        "joined_on": "2001-01-01",
    }
    departure = {"left_on": LEFT, "reason": "own_request"}

    upload = preview_rows(chain, [{**PAYMENT, **details, **departure}], REGISTRAR).apply()

    after = chain.read(chain.kept)
    assert after.paid_until == PAID
    assert after.status == "member"
    assert after.personal == before.personal
    assert "retired_number:paid_until" in upload.findings


def test_member_under_a_retired_number_is_not_missing(any_database: Database, vault: Vault) -> None:
    chain = Chain(any_database, vault)

    import_rows(chain, [PAYMENT], is_complete=True)

    assert chain.read(chain.kept).missing_since is None
