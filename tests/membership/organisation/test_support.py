"""Tests for ranking units by their need for support, and for recording support agreements."""

from dataclasses import asdict, replace
from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import event

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Created, Database
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from infra.events.event import Event
from infra.localisation import clock
from infra.validation.query_strings import UnitPageQuery
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import PastMembership
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import Vault
from services.membership.organisation.activity_counts import (
    ActivityData,
    activity_facts,
    count_facts,
)
from services.membership.organisation.commitments import fulfil_commitment
from services.membership.organisation.support import (
    SupportAgreement,
    SupportAgreementRequest,
    create_support_agreement,
    decrypt_support_agreement,
    list_support_agreements,
)
from services.membership.organisation.support_needs import list_support_needs
from services.membership.organisation.unit_states import INACTIVE_AFTER
from services.membership.organisation.units import UnitPatch, change_unit, lock_tree, register_unit
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.roles.corrections import void_role
from services.membership.roles.models import HeldRole
from tests.membership.client import Client
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import Row, create_member, leave, transfer, unit_request

TODAY = clock.today()
LONG_AGO = TODAY - timedelta(days=800)
DURING = TODAY - timedelta(days=200)
LATELY = TODAY - timedelta(days=20)


def needs_by_unit(database: Database, unit: str, today: date = TODAY) -> dict[str, Row]:
    """Return each child unit's support needs, keyed by unit code, greatest need first."""
    with database.read_only() as session:
        tree = load_tree(session)
        return {need.unit: asdict(need) for need in list_support_needs(session, tree, unit, today)}


def member_counts(database: Database, unit: str) -> dict[str, tuple[int, int]]:
    """Return (members a year ago, members now) for each child unit."""
    return {
        code: (row["members_a_year_ago"], row["members"])
        for code, row in needs_by_unit(database, unit).items()
    }


def test_members_are_counted_now_and_one_year_ago(small_database: Database, vault: Vault) -> None:
    staying, leaving, moving, old = (
        create_member(small_database, vault, unit="0001", joined_on=LONG_AGO).id for _ in range(4)
    )
    create_member(small_database, vault, unit="0001-by", joined_on=LONG_AGO)
    create_member(small_database, vault, unit="0002", joined_on=LATELY)
    short = create_member(small_database, vault, unit="0002", joined_on=DURING).id
    leave(small_database, leaving, DURING, "unpaid")
    leave(small_database, short, LATELY, "unpaid")
    leave(small_database, old, LONG_AGO + timedelta(days=9), "unpaid")
    transfer(small_database, moving, "0002", DURING)
    transfer(small_database, staying, "0001-by", LATELY)

    assert member_counts(small_database, "norr") == {"0001": (4, 2), "0002": (0, 2)}
    assert member_counts(small_database, "SE") == {"norr": (4, 4), "syd": (0, 0)}


def test_past_memberships_are_included_in_count_for_last_year(
    small_database: Database, vault: Vault
) -> None:
    back = create_member(small_database, vault, unit="0002", joined_on=LATELY).id
    with small_database.transaction() as session:
        before = {"joined_on": LONG_AGO, "left_on": DURING}
        session.add(past_membership(back, "0001", **before))

    assert member_counts(small_database, "norr") == {"0001": (1, 0), "0002": (0, 1)}


def test_transfer_after_an_old_departure_is_not_counted(
    small_database: Database, vault: Vault
) -> None:
    former = create_member(small_database, vault, unit="0001", joined_on=LONG_AGO).id
    transfer(small_database, former, "0002", LATELY)

    leave(small_database, former, LONG_AGO + timedelta(days=1), "death")

    assert member_counts(small_database, "norr") == {"0001": (0, 0), "0002": (0, 0)}


def test_merged_member_is_not_counted(small_database: Database, vault: Vault) -> None:
    twin = create_member(small_database, vault, unit="0001", joined_on=DURING).id
    transfer(small_database, twin, "0002", LATELY)
    with small_database.transaction() as session:
        get_row(session, Member, twin).status = "merged"

    assert member_counts(small_database, "norr") == {"0001": (0, 0), "0002": (0, 0)}


def past_membership(member_id: UUID, unit: str, **days: date) -> PastMembership:
    """Build an earlier, ended membership for the member."""
    where = {"unit": unit, "left_unit": unit, "source": "digital", "reason": "unpaid"}
    return PastMembership(member_id=member_id, number=1, **where, **days)


def test_inactive_association_is_not_called_silent(small_database: Database, vault: Vault) -> None:
    create_member(small_database, vault, unit="0001-by", joined_on=LONG_AGO)
    later = TODAY + 2 * INACTIVE_AFTER

    assert needs_by_unit(small_database, "norr", later)["0001"]["silent"]
    assert not needs_by_unit(small_database, "0001", later)["0001-by"]["silent"]


def test_unit_is_flagged_silent_after_90_inactive_days(
    small_database: Database, vault: Vault
) -> None:
    create_member(small_database, vault, unit="0001-by", joined_on=TODAY - INACTIVE_AFTER)
    create_member(small_database, vault, unit="0002", joined_on=LONG_AGO)
    with small_database.transaction() as session:
        tree = load_tree(session)
        fulfil_commitment(session, tree, "0002", "digital.use", LATELY)

    now = needs_by_unit(small_database, "norr")
    later = needs_by_unit(small_database, "norr", TODAY + timedelta(days=1))

    assert now["0001"]["heard_on"] == TODAY - INACTIVE_AFTER
    assert now["0002"]["heard_on"] == LATELY
    assert [now[unit]["silent"] for unit in ("0001", "0002")] == [False, False]
    assert [later[unit]["silent"] for unit in ("0001", "0002")] == [True, False]
    assert needs_by_unit(small_database, "SE")["syd"]["heard_on"] is None
    assert not needs_by_unit(small_database, "SE")["syd"]["silent"]


@pytest.mark.parametrize("way", ["file", "api", "move"])
def test_silence_counts_from_when_the_members_came(
    small_database: Database, vault: Vault, way: str
) -> None:
    unit = "0002" if way == "move" else "0001"
    source = "import" if way == "api" else "digital"
    member = create_member(small_database, vault, unit=unit, joined_on=LONG_AGO, source=source)
    if way == "move":
        transfer(small_database, member.id, "0001", TODAY)
    if way == "file":
        with small_database.transaction() as session:
            get_row(session, Member, member.id).imported_on = TODAY

    days = (TODAY + INACTIVE_AFTER, TODAY + INACTIVE_AFTER + timedelta(days=1))
    silent = [needs_by_unit(small_database, "norr", day)["0001"]["silent"] for day in days]

    assert silent == [False, True]


@pytest.mark.parametrize("fact", ["conversation", "activity", "course"])
def test_unit_is_not_silent_after_recent_activity(
    small_database: Database, vault: Vault, fact: str
) -> None:
    for unit in ("0001", "0002"):
        create_member(small_database, vault, unit=unit, joined_on=LONG_AGO)
    with small_database.transaction() as session:
        count_facts(session, [("0001-by", fact, LATELY), ("0001", fact, DURING)])
        count_facts(session, [("0002", fact, LATELY)])
        count_facts(session, [("0002", fact, LATELY)], -1)

    needs = needs_by_unit(small_database, "norr")

    assert [needs[unit]["heard_on"] for unit in ("0001", "0002")] == [LATELY, None]
    assert [needs[unit]["silent"] for unit in ("0001", "0002")] == [False, True]
    assert not needs_by_unit(small_database, "SE")["norr"]["silent"]


def test_new_role_updates_last_activity_date(database: Database, vault: Vault) -> None:
    request = role_request(
        create_member(database, vault, unit="1280", joined_on=LONG_AGO).id, started_on=LATELY
    )
    create_role(database, request)

    assert needs_by_unit(database, "skane")["1280"]["heard_on"] == LATELY


def test_voided_role_does_not_update_last_activity_date(database: Database, vault: Vault) -> None:
    request = role_request(
        create_member(database, vault, unit="1280", joined_on=LONG_AGO).id, started_on=LATELY
    )
    held_role = create_role(database, request).value
    with database.transaction() as session:
        void_role(session, locked(session, HeldRole, held_role.id))

    assert needs_by_unit(database, "skane")["1280"]["heard_on"] is None


def test_neediest_units_are_listed_first(
    small_database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    with small_database.transaction() as session:
        for code in ("0004", "0005"):
            branch = unit_request(code, "branch", "norr", on=LONG_AGO)
            register_unit(session, lock_tree(session), branch)
    for unit, stay, go in (("0001", 3, 2), ("0002", 1, 2), ("0004", 1, 0), ("0005", 1, 0)):
        for number in range(stay + go):
            member_id = create_member(small_database, vault, unit=unit, joined_on=LONG_AGO).id
            if number < go:
                leave(small_database, member_id, LATELY, "unpaid")
        create_member(small_database, vault, unit=unit, joined_on=LATELY - timedelta(days=1))
    monkeypatch.setattr(
        "services.membership.organisation.support_needs.vacancies_of_units",
        lambda *_: {"0005": ["welcome_officer"] * 2},
    )

    needs = needs_by_unit(small_database, "norr")

    assert [(unit, row["need"]) for unit, row in needs.items()] == [
        ("0005", 3),
        ("0002", 2),
        ("0001", 2),
        ("0004", 1),
    ]


def test_branch_without_a_chair_has_a_greater_need(database: Database, vault: Vault) -> None:
    member = create_member(database, vault, unit="1280", joined_on=LATELY)
    before = needs_by_unit(database, "skane")["1280"]
    create_role(database, role_request(member.id, role="chair", started_on=LATELY))
    after = needs_by_unit(database, "skane")["1280"]

    assert before["lacks_chair"] is True
    assert after["lacks_chair"] is False
    assert before["need"] == after["need"] + 1
    assert needs_by_unit(database, "SE")["skane"]["lacks_chair"]


def test_unit_without_members_has_no_need_and_comes_last(
    small_database: Database, vault: Vault
) -> None:
    create_member(small_database, vault, unit="0002", joined_on=LONG_AGO)

    needs = needs_by_unit(small_database, "norr")

    assert [(unit, row["need"] > 0) for unit, row in needs.items()] == [
        ("0002", True),
        ("0001", False),
    ]


def test_closed_units_clubs_and_side_organisations_are_not_listed(small_database: Database) -> None:
    with small_database.transaction() as session:
        tree = lock_tree(session)
        register_unit(session, tree, unit_request("0001-ssu", "club", "0001"))
        closing = UnitPatch(on=LATELY, open=False, name=None, parent=None)
        change_unit(session, lock_tree(session), "0002", closing)

    assert set(needs_by_unit(small_database, "SE")) == {"norr", "syd"}
    assert set(needs_by_unit(small_database, "norr")) == {"0001"}
    assert set(needs_by_unit(small_database, "0001")) == {"0001-by"}
    assert needs_by_unit(small_database, "0001-by") == {}
    with pytest.raises(Invalid):
        needs_by_unit(small_database, "nowhere")


def test_query_count_does_not_grow_with_number_of_units(database: Database, vault: Vault) -> None:
    create_member(database, vault, unit="1280", joined_on=LATELY)
    asked = []
    for unit in ("1280", "skane", "SE"):
        with database.read_only() as session:
            tree = load_tree(session)
            counting = Counting(session)
            list_support_needs(session, tree, unit, TODAY)
            asked.append(counting.asked)

    assert len(set(asked)) == 1
    assert asked[0] <= 4


class Counting:
    """Counts the SQL statements that a session executes."""

    def __init__(self, session: Any) -> None:
        self.asked = 0
        event.listen(session.connection(), "before_cursor_execute", self._count)

    def _count(self, *_: Any) -> None:
        self.asked += 1


def support_agreement_request(**changes: Any) -> SupportAgreementRequest:
    """Build a support agreement request with default values."""
    request = {
        "id": uuid4(),
        "unit": "0001",
        "agreed_on": LATELY,
        "until": TODAY + timedelta(days=60),
        "text": "Två besök och hjälp att hitta en medlemsansvarig.",
    }
    return SupportAgreementRequest(**{**request, **changes})


def add_support_agreement(
    database: Database, vault: Vault, request: SupportAgreementRequest
) -> Created[SupportAgreement]:
    """Create a support agreement in its own transaction."""
    with database.transaction() as session:
        return create_support_agreement(
            session, load_tree(session), request, vault, allow_all_units
        )


def end(database: Database, agreement_id: UUID, on: date) -> SupportAgreement:
    """End the support agreement on the given day."""
    with database.transaction() as session:
        agreement = get_row(session, SupportAgreement, agreement_id, lock=True)
        agreement.end(on)
    return agreement


def end_days(database: Database, vault: Vault, unit: str) -> dict[UUID, date | None]:
    """Return the day on which each listed support agreement ended, by id."""
    with database.read_only() as session:
        page = list_support_agreements(session, load_tree(session), UnitPageQuery(unit=unit), vault)
    return {agreement.id: agreement.ended_on for agreement in page.items}


def test_support_agreement_is_stored_once_with_encrypted_text(
    small_database: Database, vault: Vault
) -> None:
    request = support_agreement_request()
    first = add_support_agreement(small_database, vault, request)
    again = add_support_agreement(small_database, vault, request)

    assert first.is_new is True
    assert again.is_new is False
    state = {"ended_on": None, "counted_for": "norr", "voided": False}
    assert asdict(decrypt_support_agreement(vault, again.value)) == {**asdict(request), **state}
    assert b"medlemsansvarig" not in bytes(again.value.text or b"")
    for change in ({"text": "Annat"}, {"text": None}, {"until": TODAY}, {"unit": "0002"}):
        with pytest.raises(Conflict):
            add_support_agreement(small_database, vault, replace(request, **change))


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"agreed_on": TODAY + timedelta(days=1)}, "agreed_on"),
        ({"until": LATELY - timedelta(days=1)}, "until"),
        ({"unit": "nowhere"}, "unit"),
        ({"unit": "ssu"}, "unit"),
    ],
)
def test_support_agreement_with_invalid_date_or_unit_is_rejected(
    small_database: Database, vault: Vault, changes: Row, field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        add_support_agreement(small_database, vault, support_agreement_request(**changes))

    assert set(refused.value.errors) == {field}


def test_ended_support_agreement_is_not_listed_as_open(
    small_database: Database, vault: Vault
) -> None:
    sooner = add_support_agreement(
        small_database, vault, support_agreement_request(until=TODAY)
    ).value
    later = add_support_agreement(small_database, vault, support_agreement_request()).value
    other = add_support_agreement(
        small_database, vault, support_agreement_request(unit="0003", text=None)
    ).value

    need = needs_by_unit(small_database, "norr")["0001"]
    assert need["open_agreements"] == 2
    assert need["follow_up_on"] == TODAY
    end(small_database, sooner.id, TODAY)
    end(small_database, sooner.id, TODAY)
    with pytest.raises(Conflict):
        end(small_database, sooner.id, LATELY)
    with pytest.raises(NotFound):
        end(small_database, uuid4(), TODAY)
    for day in (TODAY + timedelta(days=1), LATELY - timedelta(days=1)):
        with pytest.raises(Invalid) as refused:
            end(small_database, later.id, day)
        assert set(refused.value.errors) == {"ended_on"}

    need = needs_by_unit(small_database, "norr")["0001"]
    assert need["open_agreements"] == 1
    assert need["follow_up_on"] == later.until
    assert end_days(small_database, vault, "0001") == {sooner.id: TODAY, later.id: None}
    assert end_days(small_database, vault, "0003") == {other.id: None}


def body(**changes: Any) -> Row:
    """Build a request body for `POST /support-agreements`."""
    return {
        "unit": "2583",
        "agreed_on": str(LATELY),
        "until": "2030-06-30",
        "text": "Sedan 2026-10-01. Möte kl 18.00-20.00 2 ggr, 25-30 personer, åren 2026-2027.",
        **changes,
    }


def test_support_agreement_is_created_listed_and_ended_over_http(membership: Client) -> None:
    request = body(id=str(uuid4()))
    first, again = (membership.send("POST", "/support-agreements", request) for _ in "ab")
    changed = {**request, "until": "2031-01-01"}
    other = membership.send("POST", "/support-agreements", changed)

    def get(path: str) -> Any:
        return membership.send("GET", path).json()

    def post(verb: str, sent: Row) -> Any:
        return membership.send("POST", f"/support-agreements/{request['id']}/{verb}", sent)

    def open_by_unit(unit: str) -> dict[str, int]:
        items = get(f"/support-needs?unit={unit}")["items"]
        return {item["unit"]: item["open_agreements"] for item in items}

    assert first.status_code == 201
    assert again.status_code == 200
    assert other.status_code == 409
    expected = {**request, "ended_on": None, "counted_for": "norrbotten", "voided": False}
    assert first.json() == again.json() == expected
    assert [open_by_unit("norrbotten")[unit] for unit in ("2583", "2584")] == [1, 0]
    assert open_by_unit("SE")["norrbotten"] == 1
    assert len(open_by_unit("SE")) == 26
    branch, district = (get(f"/units/{code}/support-need") for code in ("2583", "norrbotten"))
    assert branch.pop("children") == get("/support-needs?unit=2583")["items"]
    assert branch in district["children"]
    assert district["members"] == sum(child_unit["members"] for child_unit in district["children"])

    ended = {**expected, "ended_on": str(TODAY)}
    assert post("end", {"ended_on": str(TODAY)}).json() == ended
    assert open_by_unit("norrbotten")["2583"] == 0
    assert get("/support-agreements?unit=norrbotten")["items"] == [
        {**ended, "unit_name": "Haparanda"}
    ]

    assert post("reopen", {}).json() == expected
    assert open_by_unit("norrbotten")["2583"] == 1

    assert post("void", {}).json() == {**expected, "voided": True, "text": None}
    assert open_by_unit("norrbotten")["2583"] == 0
    assert get("/support-agreements?unit=norrbotten")["items"] == []
    assert post("reopen", {}).status_code == 409


@pytest.mark.parametrize("unit", ["1281", "skane"])
def test_unit_cannot_void_an_agreement_made_from_above(membership: Client, unit: str) -> None:
    token = membership.token("membership:appoint", unit)
    statuses = []
    for creator in (None, token):
        created = membership.send("POST", "/support-agreements", body(unit=unit), creator)
        path = f"/support-agreements/{created.json()['id']}/void"
        statuses.append(membership.send("POST", path, {}, token).status_code)

    assert statuses == [403, 200]


@pytest.mark.parametrize(
    "text",
    [
        "Ring 070-123 45 67.",
        "Ring +46 70 123 45 67",
        "Ring 08/123 456 78",
        "asa@example.se",
        "Hon är 19800102-1234",
        "8001021234",
        "800102+1234",
        "född 198001021234.",
        "x" * 2001,
        "\x00",
        "",
        7,
    ],
)
def test_note_with_contact_details_or_invalid_text_is_rejected(
    membership: Client, text: object
) -> None:
    answer = membership.send("POST", "/support-agreements", body(text=text))

    assert answer.status_code == 422
    assert set(answer.json()["errors"]) == {"text"}


def test_validation_error_says_which_fields_are_invalid(membership: Client) -> None:
    missing = membership.send("POST", "/support-agreements", {})
    agreement_id = membership.send("POST", "/support-agreements", body()).json()["id"]
    path = f"/support-agreements/{agreement_id}/end"

    assert set(missing.json()["errors"]) == {"unit", "agreed_on", "until"}
    for sent in ({}, {"ended_on": "2027-02-30"}, {"ended_on": "2020-01-01"}):
        answer = membership.send("POST", path, sent)
        assert answer.status_code == 422
        assert set(answer.json()["errors"]) == {"ended_on"}
    for query in ("unit=nowhere", "unit=å", "limit=5"):
        assert membership.send("GET", f"/support-needs?{query}").status_code == 422


def test_member_who_is_pseudonymised_moves_to_the_branch(
    small_database: Database, vault: Vault
) -> None:
    old, _ = (
        create_member(small_database, vault, unit="0001-by", joined_on=LONG_AGO) for _ in "12"
    )
    with small_database.transaction() as session:
        new = pseudonymise(session, load_tree(session), vault, locked(session, Member, old.id))
    need = needs_by_unit(small_database, "norr")["0001"]
    assert need["members_a_year_ago"] == 2
    assert need["members"] == 2

    leave(small_database, new.id, TODAY, "unpaid")

    need = needs_by_unit(small_database, "norr")["0001"]
    assert need["members_a_year_ago"] == 2
    assert need["members"] == 1
    assert member_counts(small_database, "0001") == {"0001-by": (2, 1)}


def test_board_meeting_is_not_the_last_activity() -> None:
    data = ActivityData(unit="0001", held_on=LATELY, kind="board_meeting", open=False)
    held = Event(uuid4(), "campaign", "campaign.activity_held.v1", "", data, 1, "one")

    assert [fact for _, fact, _ in activity_facts([held])] == ["activity.board_meeting"]
