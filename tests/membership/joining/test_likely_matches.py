"""Somebody joins with a new address, and may already be in the register."""

from collections import Counter
from collections.abc import Callable
from datetime import date, timedelta
from typing import Any

import orjson
import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.weeks import WeekRequest
from infra.core.errors import Invalid
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.security import context
from infra.validation.query_strings import Paging, UnitPageQuery
from infra.validation.schema import schema_of
from services.membership.importing.register_row import RegisterRow
from services.membership.importing.rows.pipeline import import_rows
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.joining.applications.queries import list_waiting
from services.membership.member_details.access_log import Access, accesses_to_member
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.identities import MAX_SHARING
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.export import export_member
from services.membership.register.correspondence.weeks import count_people
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.fee_system.changes import read_replaced
from services.membership.register.merging import comparison_log, duplicates, stored_pairs
from services.membership.register.merging.duplicates import PairResponse, PairsQuery
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.merges import MergeRequest, merge_as_rejoin, merge_members
from services.membership.register.merging.stored_pairs import DifferentRequest, LikelyMatch
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.register.updates import update_member
from services.membership.roles.held_roles import start_role
from services.membership.roles.schemas import RoleRequest
from services.metrics.counting import goal_rules, schemas
from tests.membership.joining.applicants import (
    ASA,
    BORN,
    Form,
    leave,
    register,
    require_approval,
)

pytestmark = pytest.mark.slow

NEW_ADDRESS = "ny@example.se"


def anywhere(_: str) -> None:
    """Reach every unit."""


def join_anew(session: Session, vault: Vault, **changes: Any) -> Member:
    form = Form(session, vault, **{"email": NEW_ADDRESS, "phone": None, **changes})
    assert form.confirm(form.mail().code) == "joined"
    return session.get_one(Member, form.row.id)


def pay(session: Session, vault: Vault, member: Member) -> None:
    update_member(session, member, MemberPatch(paid_until=clock.today()), vault)


def listed(session: Session, unit: str = "SE", **filters: Any) -> list[PairResponse]:
    query = PairsQuery(unit=unit, **filters)
    rows = duplicates.list_duplicates(session, lock_tree(session), query).items
    return duplicates.describe_pairs(session, None, rows)


def expel(session: Session, member: Member) -> None:
    end_membership(session, member, DepartureRequest(left_on=clock.today(), reason="exclusion"))


def merge_rejoining(session: Session, vault: Vault, member: Member, earlier: Member) -> None:
    request = MergeRequest(into=earlier.id, rejoins=True)
    merge_as_rejoin(session, lock_tree(session), vault, member.id, request, anywhere)


@pytest.mark.parametrize(
    ("stored", "typed", "reasons"),
    [
        ({}, {}, ["name_and_branch"]),
        ({"name": "Öberg, Åsa Maria"}, {"name": "asa oberg"}, ["name_and_branch"]),
        ({"unit": "0180", "birth_date": BORN}, {}, ["name_and_birth_date"]),
        ({"name": "Åsa Ek", "birth_date": BORN}, {}, ["name_and_birth_date"]),
        (
            {"unit": "0180", "personal_number": "19811218-9876"},
            {"birth_date": date(1981, 12, 18)},
            ["name_and_birth_date"],
        ),
        (
            {"unit": "0180", "street": "Storgatan 1"},
            {"street": "storgatan 1"},
            ["name_and_address"],
        ),
        ({"unit": "0180", "name": "Bo Ek"}, {"phone": ASA["phone"]}, ["phone"]),
        ({"unit": "0180", "birth_date": "1980"}, {}, ["name_and_birth_date"]),
        ({"name": "Åsa Ek", "birth_date": "1980"}, {}, None),
        ({"unit": "0180"}, {}, None),
        ({"birth_date": date(1955, 1, 2)}, {}, None),
        ({"name": "Åsa Ek"}, {}, None),
    ],
)
def test_register_details_make_a_likely_match(
    session: Session,
    vault: Vault,
    stored: dict[str, Any],
    typed: dict[str, Any],
    reasons: list[str] | None,
) -> None:
    register(session, vault, **{"birth_date": None, **stored})
    join_anew(session, vault, **typed)
    assert [pair.reasons for pair in listed(session)] == ([reasons] if reasons else [])


@pytest.mark.parametrize("needs_approval", [False, True])
@pytest.mark.parametrize("shared", ["name", "phone", "email", "name email"])
def test_branch_and_joiner_see_the_same_with_and_without_a_match_elsewhere(
    session: Session, vault: Vault, shared: str, needs_approval: bool
) -> None:
    expel(session, register(session, vault, unit="0180", birth_date=BORN))
    require_approval(session, needs_approval)
    seen = []
    for name, unit, has_match in (("Bo Ek", "1280", True), ("Cia Alm", "1281", False)):
        session.flush()
        before = set(session.scalars(select(OutboxRow.id)))
        details = {"name": name, "email": f"{unit}@example.se", "phone": f"+4670174{unit}"}
        details |= {field: ASA[field] for field in shared.split() if has_match}
        form = Form(session, vault, "", unit=unit, **details)
        status = form.confirm()
        with context.use_context(context.NOTHING.of("registrar", unit)):
            waiting = list_waiting(session, form.tree, vault, UnitPageQuery(unit=unit)).items
            hints = [
                application.applicant
                and (application.applicant.known, application.applicant.likely)
                for application in waiting
            ]
            form.approve()
            member = session.get_one(Member, form.row.id)
            confirm_member(session, member)
        [week] = count_people(session, form.tree, WeekRequest(unit=unit)).items
        assert len(listed(session)) == 1
        assert member.confirmed_at is not None
        for pair in listed(session):
            ids = {"first": pair.first, "second": pair.second}
            comparison_log.log_comparison(
                session, who="office", members=[*ids.values()], unit="SE", purpose="x", what="list"
            )
            if has_match:
                stored_pairs.dismiss_duplicate(session, DifferentRequest(**ids), anywhere)
        events = select(OutboxRow.name).where(OutboxRow.id.not_in(before)).order_by(OutboxRow.id)
        export: Any = export_member(session, vault, member.id, is_own=True)
        sizes = {name: len(rows) for name, rows in export.items() if isinstance(rows, list)}
        log = accesses_to_member(session, [member.id], Paging()).items
        seen.append((status, hints, week.like_expelled, session.scalars(events).all(), sizes, log))
        if has_match:
            stored_pairs.void_dismissal(session, DifferentRequest(**ids), anywhere)
    assert seen[0] == seen[1]


def test_shared_telephone_number_is_counted_only_within_the_unit(
    session: Session, vault: Vault
) -> None:
    for number in range(MAX_SHARING):
        register(session, vault, name=f"Påhittad {number}", email=None)
    require_approval(session)
    form = Form(session, vault, name="Bo Ek", email=NEW_ADDRESS)
    form.confirm()
    register(session, vault, unit="0180")
    with context.use_context(context.NOTHING.of("registrar", "1280")):
        [waiting] = list_waiting(session, form.tree, vault, UnitPageQuery(unit="1280")).items
    assert waiting.applicant
    assert len(waiting.applicant.likely) == MAX_SHARING


def rejoin(session: Session, vault: Vault, member: Member) -> None:
    leave(session, member.id)
    request = RejoinRequest(unit="1280", joined_on=clock.today(), source="digital")
    rejoin_member(session, lock_tree(session), member, request)


def absorb_confirmed(session: Session, vault: Vault, member: Member) -> None:
    other = register(session, vault, name="Bo Ek", email="bo@example.se", phone=None)
    merge_members(session, vault, other.id, member.id, anywhere)


def import_payment(session: Session, vault: Vault, member: Member) -> None:
    row = RegisterRow(id=member.id, paid_until=clock.today())
    import_rows(Run(session, lock_tree(session), vault, lambda _: True), [WorkingRow(2, row)])
    assert member.paid_until == clock.today()


def appoint(session: Session, _: Vault, member: Member) -> None:
    request = RoleRequest(
        member_id=member.id, unit="1280", role="registrar", started_on=clock.today()
    )
    start_role(session, lock_tree(session), request)


@pytest.mark.parametrize("action", [pay, import_payment, rejoin, absorb_confirmed, appoint])
def test_match_delays_no_confirmation_and_stays_listed(
    session: Session, vault: Vault, action: Callable[[Session, Vault, Member], None]
) -> None:
    register(session, vault, name="Åsa Ek", birth_date=BORN)
    member = join_anew(session, vault)
    action(session, vault, member)
    assert member.confirmed_at is not None
    assert len(listed(session)) == 1


def test_application_shows_a_match_in_the_registrars_units(session: Session, vault: Vault) -> None:
    require_approval(session)
    near = register(session, vault, birth_date=BORN)
    form = Form(session, vault, email=NEW_ADDRESS)
    form.confirm()
    [waiting] = list_waiting(session, form.tree, vault, UnitPageQuery(unit="1280")).items
    assert waiting.applicant
    assert [match.member_id for match in waiting.applicant.likely] == [near.id]


@pytest.mark.parametrize("stored", [{"name": "Åsa Maria Öberg", "phone": None}, {"name": "Bo Ek"}])
@pytest.mark.parametrize("is_expelled", [False, True])
def test_match_reaches_only_the_units_that_contain_both(
    session: Session, vault: Vault, stored: dict[str, Any], is_expelled: bool
) -> None:
    earlier = register(session, vault, unit="1281", birth_date=BORN, **stored)
    if is_expelled:
        expel(session, earlier)
    member = join_anew(session, vault, phone=ASA["phone"])
    tree = lock_tree(session)

    def to_do(unit: str) -> int:
        return count_people(session, tree, WeekRequest(unit=unit)).items[0].like_expelled

    units = ("1280", "1281", "skane")
    assert [len(listed(session, unit)) for unit in units] == [0, 0, 1]
    assert [to_do(unit) for unit in units] == [0, 0, is_expelled]
    flagged = [pair.expelled for pair in listed(session, "skane", expelled=True)]
    assert flagged == ([earlier.id] if is_expelled else [])
    leave(session, member.id)
    assert to_do("skane") == 0


@pytest.mark.parametrize(
    ("unit", "is_confirmed", "is_shown"),
    [("1280", True, True), ("1280", False, False), ("skane", True, False)],
)
def test_log_shows_a_comparison_only_from_a_confirmed_members_own_unit(
    session: Session, vault: Vault, unit: str, is_confirmed: bool, is_shown: bool
) -> None:
    member = join_anew(session, vault)
    if is_confirmed:
        confirm_member(session, member)
    comparison_log.log_comparison(
        session, who="registrar", members=[member.id], unit=unit, purpose="x", what="list"
    )
    assert len(accesses_to_member(session, [member.id], Paging()).items) == is_shown
    assert session.scalars(select(Access.counted_on)).all() == [clock.today()]


def test_returning_member_keeps_the_former_record_with_the_new_address(
    session: Session, vault: Vault
) -> None:
    earlier = register(session, vault, unit="1281", birth_date=BORN)
    tree = lock_tree(session)
    member = join_anew(session, vault)
    with pytest.raises(Invalid):
        merge_rejoining(session, vault, member, earlier)
    leave(session, earlier.id)
    pay(session, vault, member)
    for _ in range(2):
        merge_rejoining(session, vault, member, earlier)
    assert earlier.status == "member"
    assert earlier.unit == "1280"
    assert earlier.paid_until == clock.today()
    personal = vault.decrypt(earlier.personal)
    assert personal["email"] == NEW_ADDRESS
    assert personal["phone"] == ASA["phone"]
    assert member.status == "merged"
    assert listed(session) == []

    void_merge(session, tree, vault, member.id, anywhere)
    assert vault.decrypt(earlier.personal)["email"] == ASA["email"]
    assert earlier.status == "left"
    assert earlier.unit == "1281"
    assert member.status == "member"


def test_new_record_without_contact_details_is_merged_as_a_rejoin(
    session: Session, vault: Vault
) -> None:
    earlier = register(session, vault)
    leave(session, earlier.id)
    merge_rejoining(session, vault, register(session, vault, email=None, phone=None), earlier)
    assert earlier.status == "member"
    assert vault.decrypt(earlier.personal)["email"] == ASA["email"]


def test_former_member_of_another_unit_joins_at_once_and_can_be_merged(
    session: Session, vault: Vault
) -> None:
    earlier = register(session, vault, unit="1281", birth_date=BORN)
    leave(session, earlier.id)
    merge_rejoining(session, vault, join_anew(session, vault, email=ASA["email"]), earlier)
    assert earlier.status == "member"
    assert earlier.unit == "1280"


@pytest.mark.parametrize("side", ["earlier", "new"])
def test_match_follows_a_merge_into_a_third_record(
    session: Session, vault: Vault, side: str
) -> None:
    earlier = register(session, vault, birth_date=BORN)
    member = join_anew(session, vault)
    third = join_anew(session, vault, name="Bo Ek", email="bo@example.se")
    merged = member if side == "new" else earlier
    other = earlier if side == "new" else member
    merge_members(session, vault, merged.id, third.id, anywhere)
    assert [{pair.first, pair.second} for pair in listed(session)] == [{third.id, other.id}]


def test_erasure_deletes_the_match(session: Session, vault: Vault) -> None:
    earlier = register(session, vault, birth_date=BORN)
    leave(session, earlier.id)
    join_anew(session, vault)
    erase_member(session, vault, earlier, lambda _: True)
    assert session.scalar(select(LikelyMatch)) is None


def test_undone_match_restores_the_address_in_the_fee_system(
    session: Session, vault: Vault
) -> None:
    earlier = register(session, vault, birth_date=BORN, street="Torget 1")
    tree = lock_tree(session)
    leave(session, earlier.id)
    member = join_anew(session, vault, city="Lund")
    merge_rejoining(session, vault, member, earlier)
    void_merge(session, tree, vault, member.id, anywhere)
    personal = vault.decrypt(earlier.personal)
    assert personal["street"] == "Torget 1"
    assert personal["city"] is None
    # The fee system was never sent the new address, so it has nothing to learn.
    assert "email" not in read_replaced(session, [earlier.id]).get(earlier.id, {})


def counted(session: Session) -> dict[tuple[str, str, date], int]:
    """Apply the rules of metrics to the published events."""
    rules: dict[str, Any] = {
        "member_joined": schemas.JoinedData,
        "member_left": schemas.LeftData,
        "member_merged": schemas.MergedData,
        "membership_voided": schemas.VoidedMembershipData,
    }
    session.flush()
    counts: Counter[tuple[str, str, date]] = Counter()
    for name, cls in rules.items():
        for body in session.scalars(select(OutboxRow.body).where(OutboxRow.name.contains(name))):
            data = schema_of(cls, ignore_unknown=True).load(orjson.loads(body)["data"])
            for increment in getattr(goal_rules, name)(data):
                counts[increment.unit, increment.measure, increment.day] += increment.amount
    return {key: count for key, count in counts.items() if count}


@pytest.mark.parametrize("joined_on", [None, "2019", date(2019, 5, 3)])
@pytest.mark.parametrize("was_imported_as_former", [False, True])
def test_undoing_a_match_with_a_former_member_restores_the_counters(
    session: Session, vault: Vault, joined_on: Any, was_imported_as_former: bool
) -> None:
    left: dict[str, Any] = {"left_on": clock.today() - timedelta(days=400), "reason": "exclusion"}
    values = {"unit": "1281", "joined_on": joined_on, **(left if was_imported_as_former else {})}
    earlier = register(session, vault, birth_date=BORN, **values)
    tree = lock_tree(session)
    end_membership(session, earlier, DepartureRequest(**left))
    member = join_anew(session, vault)
    before = counted(session)
    merge_rejoining(session, vault, member, earlier)
    void_merge(session, tree, vault, member.id, anywhere)
    assert counted(session) == before
    assert earlier.joined == joined_on
    assert earlier.left_on == left["left_on"]
    assert earlier.reason == left["reason"]


@pytest.mark.parametrize(("reason", "is_flagged"), [("exclusion", True), ("unpaid", False)])
def test_only_an_expelled_member_is_matched_after_erasure(
    session: Session, vault: Vault, reason: str, is_flagged: bool
) -> None:
    earlier = register(session, vault, unit="0180", birth_date=BORN)
    end_membership(session, earlier, DepartureRequest(left_on=clock.today(), reason=reason))
    erase_member(session, vault, earlier, lambda _: True)

    member = join_anew(session, vault)

    pairs = [(pair.expelled, pair.reasons) for pair in listed(session)]
    assert pairs == [(earlier.id, ["name_and_birth_date"])] * is_flagged
    assert listed(session, expelled=True) == listed(session)
    assert listed(session, member.unit) == []


def test_erasing_an_expelled_member_keeps_a_dismissal(session: Session, vault: Vault) -> None:
    earlier = register(session, vault, birth_date=BORN)
    expel(session, earlier)
    stored_pairs.mark_different(session, earlier.id, join_anew(session, vault).id)
    erase_member(session, vault, earlier, lambda _: True)
    assert listed(session) == []


@pytest.mark.parametrize(("unit", "count"), [("SE", 1), ("0180", 0)])
def test_duplicate_is_a_thing_to_do_only_for_a_unit_with_both_records(
    session: Session, vault: Vault, unit: str, count: int
) -> None:
    register(session, vault, unit="0180", birth_date=BORN)
    join_anew(session, vault)

    people = count_people(session, lock_tree(session), WeekRequest(unit=unit))

    assert people.waiting["merge_duplicates"] == count
