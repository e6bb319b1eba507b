"""Tests deleting prospect data when it expires or the linked member is erased."""

from datetime import date, timedelta
from uuid import uuid4

import pytest
from sqlalchemy import func, select, text

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.formats import json
from infra.localisation import clock
from services.membership.joining.interest_form import register_interest
from services.membership.joining.interest_schemas import InterestRequest
from services.membership.joining.prospects.linking import reassign_prospect
from services.membership.joining.prospects.models import InterestSubmission, Prospect
from services.membership.joining.prospects.retention import (
    delete_old_prospects,
    delete_same_person,
    erase_prospects,
    export_prospects,
)
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.welcome.prospect_to_active import PathSteps, describe_path
from tests.membership.factories.members import create_member
from tests.membership.factories.prospects import (
    CONSENT_DAY,
    ask_prospect,
    create_prospect,
    decline_prospect,
    stored_prospect,
)

SPRING = date(2024, 4, 1)
NEXT = timedelta(days=1)


def delete_old(database: Database, before: date, limit: int = 500) -> int:
    """Delete old prospects as the job does, and return the count."""
    with database.transaction() as session:
        return delete_old_prospects(session, before, limit)


def test_inactive_prospect_is_deleted_after_retention_period(
    database: Database, vault: Vault
) -> None:
    prospect = create_prospect(database, vault, interests=["skola"], conversation_id=uuid4())

    assert delete_old(database, CONSENT_DAY) == 0
    assert delete_old(database, CONSENT_DAY + NEXT) == 1
    assert delete_old(database, CONSENT_DAY + NEXT) == 0

    after = stored_prospect(database, prospect.id)
    gone = ("consent_at", "conversation_id", "personal", "digest", "email_index", "phone_index")
    assert [getattr(after, name) for name in gone] == [None] * len(gone)
    assert after.interests == []
    assert after.unit == "1280"
    assert after.source == "conversation"


def test_contacting_prospect_restarts_retention_period(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault)
    ask_prospect(database, prospect.id, SPRING)

    assert delete_old(database, SPRING) == 0
    assert delete_old(database, SPRING + NEXT) == 1


def test_prospects_who_declined_expire_unlike_those_who_joined(
    database: Database, vault: Vault
) -> None:
    declined = create_prospect(database, vault)
    joined = create_prospect(database, vault)
    decline_prospect(database, declined.id, SPRING)
    create_member(database, vault, prospect_id=joined.id)

    assert delete_old(database, date(2026, 1, 1)) == 1
    assert stored_prospect(database, joined.id).status == "joined"


def test_old_prospects_are_deleted_in_batches(database: Database, vault: Vault) -> None:
    for _ in range(5):
        create_prospect(database, vault)

    assert [delete_old(database, SPRING, 2) for _ in range(4)] == [2, 2, 1, 0]


def test_deleted_prospect_cannot_be_updated_or_recreated(database: Database, vault: Vault) -> None:
    prospect_id = uuid4()
    create_prospect(database, vault, id=prospect_id)
    delete_old(database, SPRING)

    with pytest.raises(NotFound):
        ask_prospect(database, prospect_id, SPRING)
    with pytest.raises(NotFound):
        decline_prospect(database, prospect_id, SPRING)
    with pytest.raises(Conflict):
        create_prospect(database, vault, id=prospect_id)


def test_statistics_still_count_deleted_prospects(database: Database, vault: Vault) -> None:
    asked, declined, untouched = (create_prospect(database, vault) for _ in range(3))
    ask_prospect(database, asked.id, SPRING)
    decline_prospect(database, declined.id, SPRING)

    def counted() -> PathSteps:
        with database.read_only() as session:
            return describe_path(session, load_tree(session), "SE", 2024).steps

    before = counted()
    assert delete_old(database, date(2026, 1, 1)) == 3

    assert counted() == before
    create_member(database, vault, prospect_id=untouched.id)
    assert counted().prospects == 3
    assert counted().joined == 1


def test_exported_prospect_does_not_include_recruiter(database: Database, vault: Vault) -> None:
    conversation = uuid4()
    prospect = create_prospect(database, vault, interests=["skola"], conversation_id=conversation)
    ask_prospect(database, prospect.id, SPRING, by="77", answer="joined")
    member = create_member(database, vault, prospect_id=prospect.id)

    with database.read_only() as session:
        held = export_prospects(session, vault, member.id)
        nothing = export_prospects(session, vault, uuid4())

    assert nothing == []
    assert json.plain(held) == [
        {
            "kind": "prospect",
            "id": str(prospect.id),
            "conversation_id": str(conversation),
            "activity_id": None,
            "unit": "1280",
            "source": "conversation",
            "consent_at": "2024-03-01T12:00:00.000000Z",
            "notice_version": None,
            "interests": ["skola"],
            "asks": [{"asked_on": "2024-04-01", "answer": "joined"}],
        }
    ]


def test_erasing_member_removes_personal_data_from_linked_prospect(
    database: Database, vault: Vault
) -> None:
    prospect = create_prospect(database, vault, interests=["skola"], conversation_id=uuid4())
    member = create_member(database, vault, prospect_id=prospect.id)

    for _ in range(2):
        with database.transaction() as session:
            erase_prospects(session, member.id)

    after = stored_prospect(database, prospect.id)
    assert after.member_id is None
    assert after.digest is None
    assert after.conversation_id is None
    assert after.interests == []
    assert after.consent_at is None
    assert after.status == "joined"
    assert after.joined_on == member.joined_on
    with pytest.raises(Invalid) as refused:
        create_member(database, vault, prospect_id=prospect.id)
    assert set(refused.value.errors) == {"prospect_id"}


def test_prospects_matching_member_are_deleted_only_in_permitted_units(
    database: Database, vault: Vault
) -> None:
    same = create_prospect(database, vault, name="Karin", phone=None)
    other = create_prospect(database, vault, name="Karin", email=None)
    elsewhere = create_prospect(database, vault, name="Karin", unit="0114", phone=None)
    member = create_member(database, vault, name="Karin Berg")
    values = {"blind_index": vault.index("email", "nyfiken@example.se")}

    with database.transaction() as session:
        session.execute(text("UPDATE member SET email_index = :blind_index"), values)
        delete_same_person(session, member.id, lambda unit: unit == "1280")

    assert stored_prospect(database, same.id).status == "deleted"
    assert stored_prospect(database, other.id).status == "registered"
    assert stored_prospect(database, elsewhere.id).status == "registered"
    assert stored_prospect(database, elsewhere.id).personal is not None


def test_merge_reassigns_prospect_to_target_member(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault)
    mistake = create_member(database, vault, prospect_id=prospect.id)
    kept = create_member(database, vault)

    with database.transaction() as session:
        reassign_prospect(session, mistake.id, kept.id)

    assert stored_prospect(database, prospect.id).member_id == kept.id


def fill_form(database: Database, vault: Vault) -> Prospect:
    """Submit the public interest form, and return the only prospect."""
    person = {"name": "Kim Öst", "phone": "+46701740605", "email": None, "consent": True}
    about = {"unit": "1280", "wish": "come", "activity_id": None, "conversation_id": None}
    request = InterestRequest(id=uuid4(), token=uuid4().hex, **person, **about)
    with database.transaction() as session:
        register_interest(session, lock_tree(session), request, vault)
        return session.scalars(select(Prospect)).one()


def count_tokens(database: Database) -> int:
    with database.read_only() as session:
        return session.scalars(select(func.count()).select_from(InterestSubmission)).one()


@pytest.mark.parametrize("then", ["delete", "join"])
def test_interest_token_is_removed_when_prospect_joins_or_expires(
    database: Database, vault: Vault, then: str
) -> None:
    prospect = fill_form(database, vault)
    assert count_tokens(database) == 1

    if then == "delete":
        delete_old(database, clock.today() + NEXT)
    else:
        create_member(database, vault, prospect_id=prospect.id)
    assert count_tokens(database) == 0


def test_resubmitting_form_restarts_retention_period(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = clock.now()
    monkeypatch.setattr(clock, "now", lambda: now - timedelta(days=300))
    first = fill_form(database, vault)
    monkeypatch.undo()

    again = fill_form(database, vault)
    assert again.id == first.id
    assert again.registered_on == first.registered_on
    assert delete_old(database, clock.today()) == 0
