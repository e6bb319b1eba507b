"""Tests whom single sign-on signs in, and that nobody changes that unseen."""

from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import replace
from datetime import timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict, Forbidden
from infra.database import Database
from infra.localisation import clock
from infra.security import context
from services.membership.member_details.audit_log import AuditEntry
from services.membership.member_details.vault import Vault
from services.membership.register.single_sign_on import (
    describe_matching,
    find_single_sign_on_member,
)
from tests.membership.factories.addresses import address, former_address, published_address_changes
from tests.membership.factories.changes import Changes
from tests.membership.factories.fee_files import preview_rows
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.officers import acting_as, officer
from tests.membership.factories.uploads import appoint

pytestmark = pytest.mark.slow

OWN = "nora@example.se"
PERSONAL_NUMBER = "198112189876"


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    vault.single_sign_on_field = "member_number"
    return Changes(database, vault)


def owner(do: Changes, claim: str) -> UUID | str | None:
    with do.database.read_only() as session:
        result = find_single_sign_on_member(session, do.vault, claim)
    return result.member_id or result.problem


def audited(do: Changes) -> list[UUID | None]:
    with do.database.read_only() as session:
        return [*session.scalars(select(AuditEntry.member_id).filter_by(kind="number_changed"))]


def number_causes(do: Changes) -> list[str]:
    return [
        change["cause"]
        for change in published_address_changes(do)
        if change["cause"].startswith("number")
    ]


def test_account_matches_current_member_on_configured_field(do: Changes) -> None:
    member_id = do.join(member_number="007", personal_number=PERSONAL_NUMBER)
    do.leave(do.join(member_number="8"))

    claims = ("007", "7", "8", str(member_id))
    assert [owner(do, claim) for claim in claims] == [member_id, None, None, None]
    do.vault.single_sign_on_field = "personal_number"
    assert [owner(do, claim) for claim in ("811218-9876", "007")] == [member_id, "claim_format"]
    do.vault.single_sign_on_field = "id"
    assert [owner(do, claim) for claim in (str(member_id), "007")] == [member_id, "claim_format"]


def test_invented_member_does_not_catch_anothers_account(do: Changes) -> None:
    member_id = do.join(member_number="1")
    do.join()
    with acting_as(uuid4(), "1280", "registrar"):
        do.join(member_number="2")
    with acting_as(uuid4(), "1281", "registrar"):
        do.join(unit="1281", member_number="1")
        do.join(unit="1281", member_number="2")

    assert owner(do, "1") == member_id
    assert owner(do, "2") == "several_members"
    with do.database.read_only() as session:
        matching = describe_matching(session, "member_number")
    assert matching.missing == 1
    assert matching.repeated == 2


WAYS: dict[str, Callable[[Changes, UUID], object]] = {
    "edit": lambda do, member_id: do.edit(member_id, member_number="666"),
    "import": lambda do, member_id: do.apply_row(member_id, member_number="666"),
    "merge": lambda do, member_id: do.merge(do.join(member_number="666"), member_id),
}


@pytest.mark.parametrize("way", WAYS)
def test_first_number_is_audited_mailed_and_warned_of(do: Changes, way: str) -> None:
    member_id = do.join(email=OWN)

    with acting_as(uuid4(), "1280", "registrar"):
        WAYS[way](do, member_id)

    assert audited(do) == [member_id]
    assert number_causes(do) == ["number_added"]
    assert former_address(do, published_address_changes(do)[-1]) == OWN
    assert "number_added" in [warning.cause for warning in address(do, member_id).warnings]


@pytest.mark.parametrize("way", WAYS)
def test_registrar_cannot_give_chair_a_number(do: Changes, way: str) -> None:
    chair = officer(do.database, do.vault, "chair", "1280")

    # An import leaves the cell out, and keeps the row.
    refusal = nullcontext() if way == "import" else pytest.raises(Forbidden)
    with acting_as(uuid4(), "1280", "registrar"), refusal:
        WAYS[way](do, chair)

    assert owner(do, "666") != chair


def test_treasurers_file_gives_no_holder_a_number(do: Changes) -> None:
    treasurer, _ = appoint(do.database, do.vault, "treasurer")
    chair = officer(do.database, do.vault, "chair", "1280")
    numbered = officer(do.database, do.vault, "secretary", "1280", member_number="1")
    member_id = do.join(email=OWN)
    people = {"661": chair, "662": numbered, "664": member_id}
    rows = [{"id": person_id, "member_number": number} for number, person_id in people.items()]

    preview_rows(do, rows, treasurer).apply()

    assert [owner(do, claim) for claim in (*people, "1")] == [None, None, member_id, numbered]
    assert audited(do) == [member_id]
    assert former_address(do, published_address_changes(do)[-1]) == OWN
    assert "number_added" in [warning.cause for warning in address(do, member_id).warnings]


def test_notice_of_number_goes_to_former_address(do: Changes) -> None:
    member_id = do.join(email=OWN, member_number="1")

    do.edit(member_id, email="thief@example.se", member_number="666")

    assert number_causes(do) == ["number_changed"]
    assert [former_address(do, change) for change in published_address_changes(do)] == [OWN, OWN]


def test_voided_merge_reports_number_as_changed(do: Changes) -> None:
    duplicate = do.join(member_number="666")
    target = do.join()
    do.merge(duplicate, target)

    do.void_merge(duplicate)

    assert number_causes(do) == ["number_added", "number_changed"]
    assert audited(do) == [target, target]
    assert owner(do, "666") == duplicate


def test_merge_gives_no_holder_another_number(do: Changes) -> None:
    bare = officer(do.database, do.vault, "chair", "1280")
    numbered = officer(do.database, do.vault, "secretary", "1280", member_number="1")
    planted = do.join(member_number="666")

    for pair in ((planted, bare), (bare, planted), (numbered, planted)):
        with pytest.raises(Conflict, match="another number"):
            do.merge(*pair)
    do.merge(planted, numbered)

    assert owner(do, "1") == numbered
    assert owner(do, "666") is None


def test_voided_merge_gives_no_holder_a_planted_number_back(do: Changes) -> None:
    duplicate = do.join(member_number="1")
    target = do.join(member_number="666")
    do.merge(duplicate, target)
    do.edit(target, member_number="1")
    create_role(do.database, role_request(target, role="chair"))

    with pytest.raises(Conflict, match="another number"):
        do.void_merge(duplicate)


def test_change_of_number_needs_fresh_passkey(do: Changes) -> None:
    member_id = do.join()

    with acting_as(uuid4(), "1280", "registrar"):
        about = context.current()
        assert about.person
        stale = replace(about.person, verified_at=clock.now() - timedelta(hours=1))
        with context.use_context(replace(about, person=stale)), pytest.raises(Forbidden):
            do.edit(member_id, member_number="666")


def test_other_number_is_not_reported(do: Changes) -> None:
    do.edit(do.join(email=OWN), personal_number=PERSONAL_NUMBER)

    assert published_address_changes(do) == []
