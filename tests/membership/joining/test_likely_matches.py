"""Somebody joins with a new address, and may already be in the register."""

from collections import Counter
from collections.abc import Callable
from datetime import date, timedelta
from typing import Any

import orjson
import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock, context
from infra.errors import Forbidden
from infra.events.outbox import OutboxRow
from infra.validation.query_strings import Paging, UnitPageQuery
from infra.validation.schema import schema_of
from services.membership.importing.rows.schemas import RegisterRow
from services.membership.importing.rows.use_cases import RegisterImport
from services.membership.joining.applications.queries import list_waiting
from services.membership.member_details.access_log import Access, accesses_to_member
from services.membership.member_details.confirmation import (
    LikelyMatch,
    UndecidedMatch,
    confirm_member,
    log_comparison,
)
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.export import export_member
from services.membership.register.duplicates import count_duplicates
from services.membership.register.fee_system.changes import blind_index_of, read_replaced
from services.membership.register.likely_matches import dismiss_match, list_matches, merge_match
from services.membership.register.memberships import (
    DepartureRequest,
    RejoinRequest,
    end_membership,
    rejoin_member,
)
from services.membership.register.merges import merge_members, void_merge
from services.membership.register.updates import update_member
from services.membership.roles.held_roles import RoleRequest, start_role
from services.metrics.counting import goal_rules, schemas
from tests.membership.joining.applicants import (
    ASA,
    BORN,
    Form,
    leave,
    published,
    register,
    require_approval,
)

NEW_ADDRESS = "ny@example.se"


def anywhere(_: str) -> None:
    """Reach every unit."""


def join_anew(session: Session, vault: Vault, **changes: Any) -> Member:
    form = Form(session, vault, **{"email": NEW_ADDRESS, "phone": None, **changes})
    assert form.confirm(form.letter().code) == "joined"
    return session.get_one(Member, form.row.id)


def pay(session: Session, vault: Vault, member: Member) -> None:
    update_member(session, member, MemberPatch(paid_until=clock.today()), vault)


def only_match(session: Session) -> LikelyMatch:
    return session.scalars(select(LikelyMatch)).one()


def count_listed(session: Session, unit: str = "SE") -> int:
    return list_matches(session, lock_tree(session), None, UnitPageQuery(unit=unit)).total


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
    assert session.scalar(select(LikelyMatch.reasons)) == reasons


def test_joiner_sees_the_same_with_and_without_a_match(session: Session, vault: Vault) -> None:
    register(session, vault, birth_date=BORN)
    seen = []
    for index, name in enumerate((ASA["name"], "Bo Ek")):
        session.flush()
        before = set(session.scalars(select(OutboxRow.id)))
        member = join_anew(session, vault, name=name, email=f"{index}@example.se")
        for match in session.scalars(select(LikelyMatch).filter_by(member_id=member.id)).all():
            log_comparison(session, who="registrar", members=[member.id], purpose="x", what="list")
            dismiss_match(session, match, anywhere)
        events = select(OutboxRow.name).where(OutboxRow.id.not_in(before)).order_by(OutboxRow.id)
        export: Any = export_member(session, vault, member.id, is_own=True)
        for row in export["address_changes"]:
            del row["at"]
        for row in export["applications"]:
            del row["sent_at"]
        export["member"] |= {"id": None, "personal": None}
        log = accesses_to_member(session, [member.id], Paging()).items
        seen.append((session.scalars(events).all(), export, log))
    assert only_match(session).is_dismissed
    assert seen[0] == seen[1]
    assert count_duplicates(session, lock_tree(session), "SE") == 0


def rejoin(session: Session, vault: Vault, member: Member) -> None:
    leave(session, member.id)
    request = RejoinRequest(unit="1280", joined_on=clock.today(), source="digital")
    rejoin_member(session, lock_tree(session), member, request)


def absorb_confirmed(session: Session, vault: Vault, member: Member) -> None:
    other = register(session, vault, name="Bo Ek", email="bo@example.se", phone=None)
    merge_members(session, vault, other.id, member.id, anywhere)


def import_payment(session: Session, vault: Vault, member: Member) -> None:
    row = RegisterRow(id=member.id, paid_until=clock.today())
    RegisterImport(session, lock_tree(session), vault, lambda _: True).store([row])
    assert member.paid_until == clock.today()


@pytest.mark.parametrize("action", [pay, import_payment, rejoin, absorb_confirmed])
def test_nothing_confirms_an_undecided_match(
    session: Session, vault: Vault, action: Callable[[Session, Vault, Member], None]
) -> None:
    register(session, vault, birth_date=BORN)
    member = join_anew(session, vault)
    action(session, vault, member)
    assert (member.confirmed_at, published(session, "member_confirmed")) == (None, 0)
    assert count_listed(session) == 1


def test_undecided_match_gets_no_role(session: Session, vault: Vault) -> None:
    register(session, vault, birth_date=BORN)
    member = join_anew(session, vault)
    request = RoleRequest(
        member_id=member.id, unit="1280", role="registrar", started_on=clock.today()
    )
    with pytest.raises(UndecidedMatch):
        start_role(session, lock_tree(session), request)


def test_approval_shows_the_match_and_confirms_after_dismissal(
    session: Session, vault: Vault
) -> None:
    require_approval(session)
    near = register(session, vault, birth_date=BORN)
    form = Form(session, vault, email=NEW_ADDRESS)
    form.confirm()
    [waiting] = list_waiting(session, form.tree, vault, UnitPageQuery(unit="1280")).items
    assert waiting.applicant
    assert [each.member_id for each in waiting.applicant.likely] == [near.id]
    form.approve()
    assert published(session, "member_confirmed") == 0
    assert session.get_one(Member, form.row.id).confirmed_at is None
    dismiss_match(session, only_match(session), anywhere)
    assert published(session, "member_confirmed") == 1


@pytest.mark.parametrize("has_paid", [True, False])
def test_last_dismissal_confirms_only_after_a_payment(
    session: Session, vault: Vault, has_paid: bool
) -> None:
    register(session, vault, birth_date=BORN)
    register(session, vault, name="Åsa Ek", birth_date=BORN)
    member = join_anew(session, vault)
    if has_paid:
        pay(session, vault, member)
    states = []
    for match in session.scalars(select(LikelyMatch)).all():
        dismiss_match(session, match, anywhere)
        states.append(member.confirmed_at is not None)
    assert states == [False, has_paid]


def test_match_in_another_branch_is_only_for_those_above(session: Session, vault: Vault) -> None:
    earlier = register(session, vault, unit="1281", birth_date=BORN)
    form = Form(session, vault, email=NEW_ADDRESS)
    with context.working_on(context.NOTHING.of("registrar", "1280")):
        form.row.set_status("waiting")
        [waiting] = list_waiting(session, form.tree, vault, UnitPageQuery(unit="1280")).items
        assert waiting.applicant
        assert waiting.applicant.likely == []
        form.row.set_status("unconfirmed")
    form.confirm()
    assert [count_listed(session, unit) for unit in ("1280", "1281", "SE")] == [0, 0, 1]

    def only_malmo(unit: str) -> None:
        if unit != "1280":
            raise Forbidden("Outside the unit.")

    with pytest.raises(Forbidden):
        dismiss_match(session, only_match(session), only_malmo)
    with pytest.raises(Forbidden):
        merge_match(session, form.tree, vault, only_match(session), only_malmo)
    pay(session, vault, session.get_one(Member, form.row.id))
    assert session.scalars(select(Access.what).filter_by(member_id=earlier.id)).all() == [
        "duplicate"
    ]


@pytest.mark.parametrize(("has_left", "unit"), [(False, "1281"), (True, "1280")])
def test_merge_keeps_earlier_record_with_the_new_address(
    session: Session, vault: Vault, has_left: bool, unit: str
) -> None:
    earlier, tree = register(session, vault, unit="1281", birth_date=BORN), lock_tree(session)
    if has_left:
        leave(session, earlier.id)
    member = join_anew(session, vault)
    pay(session, vault, member)
    for _ in range(2):
        assert (
            merge_match(session, tree, vault, only_match(session), anywhere).member_id == earlier.id
        )
    assert (earlier.status, earlier.unit, earlier.paid_until) == ("member", unit, clock.today())
    personal = vault.decrypt(earlier.personal)
    assert (personal["email"], personal["phone"]) == (NEW_ADDRESS, ASA["phone"])
    assert (member.status, count_listed(session)) == ("merged", 0)

    void_merge(session, tree, vault, member.id, anywhere)
    assert vault.decrypt(earlier.personal)["email"] == ASA["email"]
    assert (earlier.status, earlier.unit) == ("left" if has_left else "member", "1281")
    assert (member.confirmed_at, count_listed(session)) == (None, 1)


def test_merging_earlier_record_into_the_new_confirms_it(session: Session, vault: Vault) -> None:
    earlier = register(session, vault, birth_date=BORN)
    member = join_anew(session, vault)
    merge_members(session, vault, earlier.id, member.id, anywhere)
    assert member.confirmed_at is not None


@pytest.mark.parametrize("side", ["earlier", "new"])
def test_match_follows_a_merge_into_a_third_record(
    session: Session, vault: Vault, side: str
) -> None:
    earlier = register(session, vault, birth_date=BORN)
    member = join_anew(session, vault)
    third = join_anew(session, vault, name="Bo Ek", email="bo@example.se")
    merge_members(session, vault, (member if side == "new" else earlier).id, third.id, anywhere)
    assert not confirm_member(session, third if side == "new" else member)
    assert count_listed(session) == 1


def test_erasing_the_earlier_record_releases_the_confirmation(
    session: Session, vault: Vault
) -> None:
    earlier = register(session, vault, birth_date=BORN)
    leave(session, earlier.id)
    member = join_anew(session, vault)
    pay(session, vault, member)
    erase_member(session, earlier, lambda _: True)
    assert member.confirmed_at is not None
    assert session.scalar(select(LikelyMatch)) is None


def test_undone_match_restores_the_address_in_the_fee_system(
    session: Session, vault: Vault
) -> None:
    earlier, tree = register(session, vault, birth_date=BORN, street="Torget 1"), lock_tree(session)
    member = join_anew(session, vault, city="Lund")
    merge_match(session, tree, vault, only_match(session), anywhere)
    void_merge(session, tree, vault, member.id, anywhere)
    personal = vault.decrypt(earlier.personal)
    assert (personal["street"], personal["city"]) == ("Torget 1", None)
    replaced = read_replaced(session, [earlier.id])[earlier.id]
    assert blind_index_of(vault, earlier.id, "email", NEW_ADDRESS) in replaced["email"]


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
            for each in getattr(goal_rules, name)(data):
                counts[each.unit, each.measure, each.day] += each.amount
    return {key: count for key, count in counts.items() if count}


@pytest.mark.parametrize("joined_on", [None, "2019", date(2019, 5, 3)])
@pytest.mark.parametrize("was_imported_as_former", [False, True])
def test_undoing_a_match_with_a_former_member_restores_the_counters(
    session: Session, vault: Vault, joined_on: Any, was_imported_as_former: bool
) -> None:
    left: dict[str, Any] = {"left_on": clock.today() - timedelta(days=400), "reason": "exclusion"}
    values = {"unit": "1281", "joined_on": joined_on, **(left if was_imported_as_former else {})}
    earlier, tree = register(session, vault, birth_date=BORN, **values), lock_tree(session)
    end_membership(session, earlier, DepartureRequest(**left))
    member = join_anew(session, vault)
    before = counted(session)
    merge_match(session, tree, vault, only_match(session), anywhere)
    void_merge(session, tree, vault, member.id, anywhere)
    assert counted(session) == before
    assert (earlier.joined, earlier.left_on, earlier.reason) == (joined_on, *left.values())


@pytest.mark.parametrize("way", ["approval", "rejoin"])
def test_earlier_members_log_names_who_could_infer_the_match(
    session: Session, vault: Vault, way: str
) -> None:
    earlier = register(session, vault, unit="0180", birth_date=BORN)
    require_approval(session, way == "approval")
    form = Form(session, vault, email=NEW_ADDRESS)
    form.confirm()
    with context.working_on(context.NOTHING.of("registrar", "1280")):
        form.approve()
        if way == "rejoin":
            rejoin(session, vault, session.get_one(Member, form.row.id))
    assert session.scalars(select(Access.who).filter_by(member_id=earlier.id)).all() == [
        "registrar"
    ]
