"""What is known of a prospect is kept for a time, and goes when the member is forgotten."""

from datetime import date, timedelta
from uuid import uuid4

import pytest
from sqlalchemy import func, select, text

from infra import clock
from infra.database import Database
from infra.errors import Conflict, Invalid, NotFound
from infra.formats import json
from infra.organisation.units import load_tree
from services.membership.interest_form.models import InterestKey
from services.membership.interest_form.schemas import InterestRequest
from services.membership.interest_form.use_cases import register_interest
from services.membership.members import joins as members_joins
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault
from services.membership.prospects.funnel import recruitment_funnel
from services.membership.prospects.joins import reassign_prospect
from services.membership.prospects.models import Prospect
from services.membership.prospects.retention import (
    delete_old_prospects,
    delete_same_person,
    erase_prospects,
    export_prospects,
)
from services.membership.prospects.schemas import FunnelSource
from services.membership.units.use_cases import lock_tree
from tests.membership.prospects.sample_prospects import CONSENT_DAY, ask, decline, register, stored
from tests.membership.sample_members import joining

SPRING = date(2024, 4, 1)
NEXT = timedelta(days=1)


def delete_old(database: Database, before: date, limit: int = 500) -> int:
    """As the timer does."""
    with database.transaction() as session:
        return delete_old_prospects(session, before, limit)


def join(database: Database, vault: Vault, **changes: object) -> Member:
    """A new member."""
    with database.transaction() as session:
        tree = lock_tree(session)
        return members_joins.join(session, tree, joining(**changes), vault)[0]


def test_who_was_not_heard_of_since_is_deleted_once(database: Database, vault: Vault) -> None:
    prospect = register(database, vault, interests=["skola"], conversation_id=uuid4())

    assert delete_old(database, CONSENT_DAY) == 0
    assert delete_old(database, CONSENT_DAY + NEXT) == 1
    assert delete_old(database, CONSENT_DAY + NEXT) == 0

    after = stored(database, prospect.id)
    gone = ("consent_at", "conversation_id", "personal", "digest", "email_mark", "phone_mark")
    assert [getattr(after, name) for name in gone] == [None] * len(gone)
    assert (after.interests, after.unit, after.source) == ([], "1280", "conversation")


def test_an_ask_keeps_a_prospect_for_another_while(database: Database, vault: Vault) -> None:
    prospect = register(database, vault)
    ask(database, prospect.id, SPRING)

    assert delete_old(database, SPRING) == 0
    assert delete_old(database, SPRING + NEXT) == 1


def test_who_declined_is_deleted_as_well_but_never_who_joined(
    database: Database, vault: Vault
) -> None:
    declined, joined = register(database, vault), register(database, vault)
    decline(database, declined.id, SPRING)
    join(database, vault, prospect_id=joined.id)

    assert delete_old(database, date(2026, 1, 1)) == 1
    assert stored(database, joined.id).status == "joined"


def test_the_old_are_deleted_a_few_at_a_time(database: Database, vault: Vault) -> None:
    for _ in range(5):
        register(database, vault)

    assert [delete_old(database, SPRING, 2) for _ in range(4)] == [2, 2, 1, 0]


def test_who_is_deleted_is_not_there_any_more(database: Database, vault: Vault) -> None:
    prospect_id = uuid4()
    register(database, vault, id=prospect_id)
    delete_old(database, SPRING)

    with pytest.raises(NotFound):
        ask(database, prospect_id, SPRING)
    with pytest.raises(NotFound):
        decline(database, prospect_id, SPRING)
    with pytest.raises(Conflict):
        register(database, vault, id=prospect_id)


def test_the_funnel_counts_the_deleted(database: Database, vault: Vault) -> None:
    asked, declined, untouched = (register(database, vault) for _ in range(3))
    ask(database, asked.id, SPRING)
    decline(database, declined.id, SPRING)

    def counted() -> FunnelSource:
        with database.read_only() as session:
            return recruitment_funnel(session, load_tree(session), "SE").sources[0]

    before = counted()
    assert delete_old(database, date(2026, 1, 1)) == 3

    assert counted() == before
    join(database, vault, prospect_id=untouched.id)
    assert counted().joined == 1


def test_what_is_held_of_a_member_is_json_and_without_who_asked(
    database: Database, vault: Vault
) -> None:
    conversation = uuid4()
    prospect = register(database, vault, interests=["skola"], conversation_id=conversation)
    ask(database, prospect.id, SPRING, by="v-77", answer="joined")
    member = join(database, vault, prospect_id=prospect.id)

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
            "interests": ["skola"],
            "asks": [{"asked_on": "2024-04-01", "answer": "joined"}],
        }
    ]


def test_a_forgotten_members_prospect_tells_nothing_but_counts(
    database: Database, vault: Vault
) -> None:
    prospect = register(database, vault, interests=["skola"], conversation_id=uuid4())
    member = join(database, vault, prospect_id=prospect.id)

    for _ in range(2):
        with database.transaction() as session:
            erase_prospects(session, member.id)

    after = stored(database, prospect.id)
    assert (after.member_id, after.digest, after.conversation_id) == (None, None, None)
    assert (after.interests, after.consent_at) == ([], None)
    assert (after.status, after.joined_on) == ("joined", member.joined_on)
    with pytest.raises(Invalid) as refused:
        join(database, vault, prospect_id=prospect.id)
    assert set(refused.value.errors) == {"prospect_id"}


def test_a_prospect_reached_as_the_forgotten_member_was_is_deleted_within_reach(
    database: Database, vault: Vault
) -> None:
    same, other = register(database, vault, phone=None), register(database, vault, email=None)
    elsewhere = register(database, vault, unit="0114", phone=None)
    member = join(database, vault)
    mark = {"mark": vault.index("email", "nyfiken@example.se")}

    with database.transaction() as session:
        session.execute(text("UPDATE member SET email_mark = :mark"), mark)
        delete_same_person(session, member.id, lambda unit: unit == "1280")

    assert stored(database, same.id).status == "deleted"
    assert stored(database, other.id).status == "registered"
    assert stored(database, elsewhere.id).status == "registered"
    assert stored(database, elsewhere.id).personal is not None


def test_the_prospect_goes_along_when_members_are_merged(database: Database, vault: Vault) -> None:
    prospect = register(database, vault)
    mistake, kept = join(database, vault, prospect_id=prospect.id), join(database, vault)

    with database.transaction() as session:
        reassign_prospect(session, mistake.id, kept.id)

    assert stored(database, prospect.id).member_id == kept.id


def fill_form(database: Database, vault: Vault) -> Prospect:
    """The only prospect, after somebody has filled the public form."""
    person = {"name": "Kim Öst", "phone": "+46701740605", "email": None, "consent": True}
    about = {"unit": "1280", "wish": "come", "activity_id": None, "conversation_id": None}
    request = InterestRequest(id=uuid4(), key=uuid4().hex, **person, **about)
    with database.transaction() as session:
        register_interest(session, lock_tree(session), request, vault)
        return session.scalars(select(Prospect)).one()


def count_keys(database: Database) -> int:
    with database.read_only() as session:
        return session.scalars(select(func.count()).select_from(InterestKey)).one()


@pytest.mark.parametrize("then", ["delete", "join"])
def test_nothing_recognises_a_person_whose_details_are_gone(
    database: Database, vault: Vault, then: str
) -> None:
    prospect = fill_form(database, vault)
    assert count_keys(database) == 1

    if then == "delete":
        delete_old(database, clock.today() + NEXT)
    else:
        join(database, vault, prospect_id=prospect.id)
    assert count_keys(database) == 0


def test_who_fills_the_form_again_is_kept_for_another_while(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = clock.now()
    monkeypatch.setattr(clock, "now", lambda: now - timedelta(days=300))
    first = fill_form(database, vault)
    monkeypatch.undo()

    again = fill_form(database, vault)
    assert (again.id, again.registered_on) == (first.id, first.registered_on)
    assert delete_old(database, clock.today()) == 0
