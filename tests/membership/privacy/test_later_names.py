"""A unit that somebody has left does not see the name that they take afterwards."""

from collections.abc import Callable
from uuid import UUID, uuid4

import pytest

from infra.contracts.leaders import Leader
from infra.database import Database
from infra.localisation import clock
from services.membership.member_details.actor_names import Names
from services.membership.member_details.audit_log import record
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import MemberView
from services.membership.register.leaders.leader_names import name_leaders
from services.membership.register.lists.profiles import NamesRequest, read_names
from tests.membership.factories.changes import Changes
from tests.membership.factories.members import transfer
from tests.membership.factories.officers import acting_as, officer
from tests.membership.privacy.audit_reading import audit

NEW_NAME = "Nora Ny"


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


@pytest.fixture
def secretary(do: Changes) -> UUID:
    """An officer of Malmö, who is both the subject and the actor of entries in its audit log."""
    member_id = officer(do.database, do.vault, "secretary", "1280", name="Greta Gammal")
    with acting_as(member_id, "1280", "secretary"), do.database.transaction() as session:
        record(session, "member_exported", "1280", [None])
    return member_id


def move_and_rename(do: Changes, member_id: UUID) -> None:
    transfer(do.database, member_id, "0180", clock.today())
    do.edit(member_id, name=NEW_NAME)


def merge_into_record_elsewhere(do: Changes, member_id: UUID) -> None:
    transfer(do.database, member_id, "1281", clock.today())
    do.merge(member_id, do.join(unit="0180", name=NEW_NAME))


@pytest.mark.parametrize("get_away", [move_and_rename, merge_into_record_elsewhere])
def test_audit_has_the_later_name_only_for_units_that_she_is_still_in(
    do: Changes, secretary: UUID, get_away: Callable[[Changes, UUID], None]
) -> None:
    get_away(do, secretary)

    assert NEW_NAME not in str(audit(do.database, do.vault, "1280"))
    assert NEW_NAME not in str(audit(do.database, do.vault, "skane"))
    assert NEW_NAME in str(audit(do.database, do.vault, "SE"))


def test_member_of_her_former_branch_does_not_see_the_later_name(
    do: Changes, secretary: UUID
) -> None:
    move_and_rename(do, secretary)

    def name_shown_to_member_of(unit: str) -> str | None:
        with acting_as(do.join(unit=unit), ""), do.database.read_only() as session:
            return Names(session, do.vault, [secretary]).of_actor(secretary)

    assert name_shown_to_member_of("1280") is None
    assert name_shown_to_member_of("0180") == f"{NEW_NAME} (Greta Gammal)"


def test_former_branch_does_not_see_the_later_name_of_a_leader_or_participant(
    do: Changes, secretary: UUID
) -> None:
    move_and_rename(do, secretary)
    leader = Leader(
        activity_id=uuid4(), member_id=secretary, has_accepted=True, shows_details=False
    )
    request = NamesRequest(members=[secretary], prospects=[])

    with acting_as(uuid4(), "1280", "chair"), do.database.transaction() as session:
        view = MemberView(session, "chair", "Test", do.vault, whole=False)
        leaders = name_leaders(view, do.vault, lambda _: False, [leader])
        participants = read_names(view, do.vault, lambda _: False, request, seated={secretary})

    assert leaders == []
    assert participants.items == []
