"""Tests that a holder's address is not shared, and that no refusal reveals a member."""

from collections.abc import Callable
from uuid import uuid4

import pytest

from infra.database import Database
from services.membership.member_details.vault import Vault
from services.membership.posts.holders import SharedAddress
from tests.membership.factories.assignments import assignment_request, create_assignment
from tests.membership.factories.changes import Changes
from tests.membership.factories.officers import acting, as_system, officer

HOME = "hemma@example.se"


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def test_member_who_shares_an_address_gets_tasks_but_no_post(do: Changes) -> None:
    member_id, spouse = do.join(email=HOME), do.join(email=HOME.upper())
    post = assignment_request(member_id, role="registrar")

    create_assignment(do.database, assignment_request(member_id))
    with pytest.raises(SharedAddress) as refusal:
        create_assignment(do.database, post)

    assert list(refusal.value.errors) == ["member_id"]
    do.leave(spouse)
    create_assignment(do.database, post)


def test_no_change_gives_a_holders_address_to_another(do: Changes) -> None:
    former, merged, other, bare = (do.join(email=each) for each in (HOME, HOME, "a@ex.se", None))
    returning = do.join(email=HOME)
    do.leave(former)
    do.leave(returning)
    do.merge(merged, other)
    holder = officer(do.database, do.vault, "chair", "SE", email=HOME)
    changes: list[Callable[[], object]] = [
        lambda: do.join(email=HOME),
        lambda: do.edit(bare, email=HOME),
        lambda: do.edit(holder, email="a@ex.se"),
        lambda: do.apply_row(bare, email=HOME),
        lambda: do.merge(former, bare),
        lambda: do.void_merge(merged),
        lambda: do.void_leave(returning),
        lambda: do.rejoin(returning),
    ]

    for change in changes:
        with acting(holder, "SE", "chair"), pytest.raises(SharedAddress):
            change()

    with acting(holder, "SE", "chair"):
        do.join(email="a@ex.se")


def test_caller_who_cannot_see_holder_is_told_nothing(do: Changes) -> None:
    officer(do.database, do.vault, "registrar", "SE", "1280", email=HOME)

    with as_system("membership:join"):
        do.join(email=HOME)
    with acting(uuid4(), "1281", "registrar"):
        member_id = do.join(unit="1281")
        do.edit(member_id, email=HOME)
        create_assignment(do.database, assignment_request(member_id, role="chair", unit="1281"))
