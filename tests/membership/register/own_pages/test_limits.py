"""The daily limits on what members do on their own pages."""

import pytest

from infra.core.errors import TooManyRequests
from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.own_pages.details import MePatch, change_self
from services.membership.register.own_pages.tasks import hand_back, list_tasks, take_task
from services.membership.roles.tasks import TaskRequest, add_task
from tests.membership.factories.members import published_events, seed_member
from tests.support.limits import allow_once


def test_changing_details_is_limited_but_removing_them_is_not(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    allow_once(monkeypatch)
    member_id = seed_member(database, vault)
    with database.transaction() as session:
        member = session.get_one(Member, member_id)
        change_self(session, vault, member, MePatch(city="Lund"))
        change_self(session, vault, member, MePatch(city="Lund"))  # A repetition is not counted.
        change_self(session, vault, member, MePatch(city=None, union=None, interests=[]))

        with pytest.raises(TooManyRequests):
            change_self(session, vault, member, MePatch(city="Lund"))


def test_taking_a_task_is_limited_but_handing_it_back_is_not(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    allow_once(monkeypatch)
    member_id = seed_member(database, vault)
    with database.transaction() as session:
        tree = load_tree(session)
        member = session.get_one(Member, member_id)
        task = TaskRequest(unit="skane", title="Fika")
        add_task(session, tree, task)
        take_task(session, tree, member, task.id)
        [held] = list_tasks(session, vault, tree, member).held
        hand_back(session, member, held.id)

        with pytest.raises(TooManyRequests):
            take_task(session, tree, member, task.id)


def test_removing_details_again_publishes_nothing(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault, city="Lund")

    def remove_details() -> None:
        with database.transaction() as session:
            member = session.get_one(Member, member_id)
            change_self(session, vault, member, MePatch(city=None, union=None, interests=[]))

    remove_details()
    before = published_events(database)
    remove_details()

    assert published_events(database) == before
