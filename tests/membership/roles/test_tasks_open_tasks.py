"""Tests local volunteer tasks and the members suggested for each task."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Created, Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.roles.endings import end_role
from services.membership.roles.models import HeldRole
from services.membership.roles.tasks import (
    LocalTask,
    OpenTasksQuery,
    TaskPatch,
    TaskRequest,
    add_task,
    change_task,
    list_open_tasks,
    withdraw_task,
)
from services.membership.roles.willingness import (
    TaskConsent,
    WillingnessRequest,
    consenting_members,
    export_consents,
    reassign_consents,
    set_consent,
)
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import leave, published_events, seed_member
from tests.support.typed_requests import request_of

CONSENT = datetime(2024, 6, 1, 12, tzinfo=UTC)


def add(database: Database, **changes: Any) -> Created[LocalTask]:
    request = {"id": uuid4(), "unit": "1280", "title": "Språkkafé", "interests": ["skola"]}
    with database.transaction() as session:
        return add_task(session, lock_tree(session), TaskRequest(**{**request, **changes}))


def willing(database: Database, vault: Vault, *interests: str, **changes: Any) -> UUID:
    """Create a member who is willing to take a task."""
    found = seed_member(database, vault, interests=list(interests), **changes)
    give_consent(database, found, tasks=True)
    return found


def give_consent(database: Database, member_id: UUID, **changes: Any) -> TaskConsent:
    """Store the member's consent to be suggested for tasks or elected office."""
    request = WillingnessRequest(
        **{"tasks": False, "offices": False, "consent_at": CONSENT, **changes}
    )
    with database.transaction() as session:
        return set_consent(session, locked(session, Member, member_id), request)


def suggested_members(
    database: Database, unit: str = "SE", **changes: Any
) -> dict[UUID, list[UUID]]:
    """Return the suggested member ids for each open task in the unit's subtree."""
    query = request_of(OpenTasksQuery, {"unit": unit, "limit": 1, **changes})
    found: dict[UUID, list[UUID]] = {}
    with database.read_only() as session:
        while True:
            page = list_open_tasks(session, load_tree(session), query)
            found |= {item.id: item.member_ids for item in page.items}
            if page.next is None:
                return found
            query = replace(query, cursor=page.next)


def test_task_for_unknown_unit_is_rejected(database: Database) -> None:
    with pytest.raises(Invalid) as refused:
        add(database, unit="nowhere")

    assert set(refused.value.errors) == {"unit"}


def test_task_is_listed_as_open_only_while_unassigned(database: Database, vault: Vault) -> None:
    task = add(database).value
    other = add(database, unit="1281").value
    holder = seed_member(database, vault)
    local = {"role": "local", "title": "Värd", "task_id": task.id}

    assert set(suggested_members(database)) == {task.id, other.id}
    assert set(suggested_members(database, "1281")) == {other.id}
    held_role = create_role(database, role_request(holder, **local)).value
    assert set(suggested_members(database)) == {other.id}
    with pytest.raises(Conflict):
        create_role(database, role_request(seed_member(database, vault), **local))
    with database.transaction() as session:
        end_role(session, locked(session, HeldRole, held_role.id), date(2024, 9, 1))
    assert set(suggested_members(database)) == {task.id, other.id}


def test_task_of_another_unit_cannot_be_assigned(database: Database, vault: Vault) -> None:
    task = add(database, unit="skane").value
    local = {"role": "local", "title": "Värd", "task_id": task.id}

    with pytest.raises(Invalid) as refused:
        create_role(database, role_request(seed_member(database, vault), **local))

    assert set(refused.value.errors) == {"task_id"}


def test_no_units_have_no_consenting_members(database: Database, vault: Vault) -> None:
    willing(database, vault, "skola")

    with database.read_only() as session:
        assert consenting_members(session, load_tree(session), [], TaskConsent.tasks) == []


def test_only_willing_local_members_with_matching_interest_are_suggested(
    database: Database, vault: Vault
) -> None:
    task = add(database, interests=["skola", "vård"]).value
    suits = {willing(database, vault, "skola", "kultur"), willing(database, vault, "vård")}
    willing(database, vault, "kultur")
    willing(database, vault, "skola", unit="1281")
    silent = seed_member(database, vault, interests=["skola"])
    give_consent(database, silent, offices=True)
    gone = willing(database, vault, "skola")
    leave(database, gone, date(2024, 9, 1))

    found = suggested_members(database, "1280")[task.id]

    assert set(found) == suits
    assert len(found) == 2


def test_suggestions_are_limited_to_newest_members(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.roles.tasks.MAX_MEMBERS", 2)
    add(database, interests=["skola", "vård"])
    for interest in ("skola", "vård"):
        for _ in range(3):
            willing(database, vault, interest)

    with database.read_only() as session:
        query = request_of(OpenTasksQuery, {"unit": "SE"})
        (one,) = list_open_tasks(session, load_tree(session), query).items
        tree = load_tree(session)
        willing_members = consenting_members(session, tree, ["SE"], TaskConsent.tasks)
        first = [row.id for row in willing_members][:2]
    assert one.member_ids == first
    assert one.truncated is True


def test_withdrawing_consent_removes_member_from_suggestions(
    database: Database, vault: Vault
) -> None:
    one = willing(database, vault, "skola")
    task = add(database).value

    assert suggested_members(database)[task.id] == [one]
    give_consent(database, one, tasks=False)
    assert suggested_members(database)[task.id] == []
    assert published_events(database) == []


def test_consent_is_rejected_for_former_member_or_future_date(
    database: Database, vault: Vault
) -> None:
    one = seed_member(database, vault)

    with pytest.raises(Invalid) as refused:
        give_consent(database, one, consent_at=clock.now() + timedelta(days=1))
    assert set(refused.value.errors) == {"consent_at"}
    with pytest.raises(NotFound):
        give_consent(database, uuid4())
    leave(database, one, date(2024, 9, 1))
    with pytest.raises(Conflict):
        give_consent(database, one)


def test_rejoined_member_has_no_task_consent(database: Database, vault: Vault) -> None:
    one = willing(database, vault, "skola")
    leave(database, one, date(2024, 9, 1))

    with database.transaction() as session:
        request = RejoinRequest(unit="1280", joined_on=date(2024, 10, 1), source="digital")
        rejoin_member(session, lock_tree(session), locked(session, Member, one), request)

        assert export_consents(session, vault, one) == []


def test_merge_keeps_more_recent_consent(database: Database, vault: Vault) -> None:
    gone, kept, third = (seed_member(database, vault) for _ in range(3))
    give_consent(database, gone, tasks=True, consent_at=CONSENT + timedelta(days=1))
    give_consent(database, kept, offices=True)

    with database.transaction() as session:
        reassign_consents(session, gone, kept)
    with database.transaction() as session:
        reassign_consents(session, kept, third)
        assert export_consents(session, vault, gone) == []
    with database.read_only() as session:
        (found,) = export_consents(session, vault, third)
    assert found["tasks"] is True
    assert found["offices"] is False


def test_open_tasks_can_be_filtered_by_interest_or_competence(
    database: Database, vault: Vault
) -> None:
    school = add(database).value
    care = add(database, interests=["vård"]).value
    keen = willing(database, vault, "skola")
    skilled = willing(database, vault, competences=["ekonomi"])

    assert suggested_members(database, interest="vård") == {care.id: []}
    assert suggested_members(database, interest="skola") == {school.id: [keen]}
    assert suggested_members(database, competence="ekonomi") == {
        school.id: [skilled],
        care.id: [skilled],
    }
    with pytest.raises(Invalid):
        suggested_members(database, competence="trolleri")


def change(database: Database, task_id: UUID, **changes: Any) -> None:
    with database.transaction() as session:
        change_task(session, session.get_one(LocalTask, task_id), TaskPatch(**changes))


def withdraw(database: Database, task_id: UUID) -> None:
    with database.transaction() as session:
        withdraw_task(session, session.get_one(LocalTask, task_id))


def test_old_page_keeps_an_interest_that_another_has_added(database: Database) -> None:
    task_id = add(database).value.id
    change(database, task_id, interests=["kultur", "skola"])

    change(database, task_id, interests=[], earlier_interests=["kultur"])

    with database.read_only() as session:
        assert session.get_one(LocalTask, task_id).interests == ["skola"]


def test_renaming_task_does_not_change_existing_role_title(
    database: Database, vault: Vault
) -> None:
    task = add(database).value
    request = role_request(seed_member(database, vault), role="local", task_id=task.id)

    held_role = create_role(database, request).value
    with database.transaction() as session:
        end_role(session, locked(session, HeldRole, held_role.id), date(2024, 9, 1))
    change(database, task.id, title="Läxhjälp")

    assert held_role.title == "Språkkafé"
    assert create_role(database, request).is_new is False


def test_only_unassigned_task_can_be_changed_or_withdrawn(database: Database, vault: Vault) -> None:
    task = add(database).value
    held_role = create_role(
        database, role_request(seed_member(database, vault), role="local", task_id=task.id)
    ).value
    with pytest.raises(Conflict, match="holds the task"):
        change(database, task.id, title="Värd")
    with pytest.raises(Conflict, match="holds the task"):
        withdraw(database, task.id)
    with database.transaction() as session:
        end_role(session, locked(session, HeldRole, held_role.id), date(2024, 9, 1))

    change(database, task.id, title="Värd")
    with pytest.raises(Invalid):
        change(database, task.id, interests=["okänt"])
    assert add(database, id=task.id).value.title == "Värd", "the first request again"
    for _ in range(2):
        withdraw(database, task.id)

    assert suggested_members(database) == {}
    with pytest.raises(Conflict, match="withdrawn"):
        change(database, task.id, title="Kock")
    with pytest.raises(Invalid):
        create_role(
            database,
            role_request(seed_member(database, vault), role="local", task_id=task.id),
        )
