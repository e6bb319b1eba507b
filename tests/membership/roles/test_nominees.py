from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import update

from infra.contracts.weeks import WeekRequest
from infra.core.errors import Conflict, Forbidden, Invalid, TooManyRequests
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security.caller import Caller, Person
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.privacy.export import export_member
from services.membership.privacy.withheld_records import find_withheld
from services.membership.register.correspondence.weeks import count_people
from services.membership.roles import nominees
from services.membership.roles.nominees import Nomination
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes
from tests.membership.factories.nominees import nominate, stored
from tests.membership.factories.officers import acting_as

pytestmark = pytest.mark.slow

COMMITTEE = Caller("a committee", frozenset(), "SE", expires=0)


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def match(do: Changes, nomination_id: UUID, member_id: UUID) -> None:
    with do.database.transaction() as session:
        nomination = locked(session, Nomination, nomination_id)
        nominees.match_nomination(session, load_tree(session), COMMITTEE, nomination, member_id)


def test_only_confirmed_members_nominate_in_their_own_units(do: Changes) -> None:
    member = do.join()
    nominate(do, member, unit="SE")
    with pytest.raises(Invalid):
        nominate(do, member, unit="1281")
    with do.database.transaction() as session:
        locked(session, Member, member).confirmed_at = None

    with pytest.raises(Forbidden, match="not confirmed"):
        nominate(do, member)


def test_daily_limit_counts_attempts_but_no_replay(do: Changes) -> None:
    member = do.join()
    ids = [nominate(do, member) for _ in range(nominees.MAX_DAILY_NOMINATIONS)]

    assert nominate(do, member, id=ids[0]) == ids[0]
    with pytest.raises(TooManyRequests) as refused:
        nominate(do, member)
    assert refused.value.headers["Retry-After"] == "3600"


def test_match_needs_a_member_of_the_unit(do: Changes) -> None:
    with pytest.raises(Invalid):
        match(do, nominate(do, do.join()), do.join(unit="1281"))


def test_wrong_match_can_be_corrected_once(do: Changes) -> None:
    nomination = nominate(do, do.join())
    wrong, right = do.join(), do.join()

    for member in (wrong, wrong, right, right):
        match(do, nomination, member)

    with pytest.raises(Conflict, match="corrected once"):
        match(do, nomination, wrong)
    assert stored(do) == {nomination: right}


def test_only_own_export_has_nominations_and_names_nobody_else(do: Changes) -> None:
    nominator = do.join()
    nominee = do.join(name="Nora Norén")
    match(do, nominate(do, nominator, reason="Är noggrann."), nominee)

    with do.database.read_only() as session:
        for member, other in ((nominator, nominee), (nominee, nominator)):
            own = str(export_member(session, do.vault, member, is_own=True)["nominations"])
            assert "Är noggrann." in own
            assert str(other) not in own
            assert export_member(session, do.vault, member)["nominations"] == []


def test_export_has_unmatched_nomination_that_fits_nobody_else(do: Changes) -> None:
    def exported(member_id: UUID) -> list[str]:
        with do.database.read_only() as session:
            rows: Any = export_member(session, do.vault, member_id, is_own=True)["nominations"]
        return sorted(row["unit"] for row in rows)

    nominator = do.join()
    nominee = do.join(name="Nora Maria Norén")
    for unit in ("1280", "SE"):
        nominate(do, nominator, unit=unit)
    nominate(do, nominator, name="Nora Norell")
    assert exported(nominee) == ["1280", "SE"]

    with acting_as(uuid4(), "1281", "registrar"):
        invented = do.join(unit="1281", name="Nora Norén")
    assert exported(nominee) == ["1280"]
    assert exported(invented) == []
    do.leave(nominee)
    assert exported(invented) == []


def test_erasure_finds_matched_and_unmatched_nominations(do: Changes) -> None:
    nominator = do.join()
    nominee = do.join(name="Nora Maria Norén")
    match(do, nominate(do, nominator, name="Nonna"), nominee)
    nominate(do, nominator, name="nora norén")
    nominate(do, nominee, name="Bo Ek")
    others = [
        nominate(do, nominator, name="Nora Berg"),
        nominate(do, nominator, name="Norah Norell"),
        nominate(do, do.join(unit="1281"), unit="1281"),
    ]

    do.leave(nominee)
    do.erase(nominee)

    assert set(stored(do)) == set(others)


def test_nomination_follows_a_merge_and_its_undoing(do: Changes) -> None:
    duplicate = do.join()
    member = do.join()
    nomination = nominate(do, do.join())
    match(do, nomination, duplicate)

    do.merge(duplicate, member)
    assert stored(do) == {nomination: member}
    do.void_merge(duplicate)
    assert stored(do) == {nomination: duplicate}


@pytest.mark.parametrize(
    ("own_email", "reach", "reasons"),
    [
        (None, None, ["Dubblett", "Egen"]),
        (None, "1280", ["Egen"]),
        ("b@example.se", None, ["Egen"]),
    ],
)
def test_export_has_a_duplicates_nominations_only_for_its_mailbox(
    do: Changes, own_email: str | None, reach: str | None, reasons: list[str]
) -> None:
    duplicate = do.join(email="a@example.se")
    member = do.join(email=own_email)
    nominate(do, duplicate, reason="Dubblett")
    nominate(do, member, reason="Egen")
    do.merge(duplicate, member)

    with do.database.read_only() as session:
        withheld = find_withheld(session, do.vault, Person(member, uuid4(), reach=reach))
        export: Any = export_member(session, do.vault, member, is_own=True, withheld=withheld)

    assert sorted(row["reason"] for row in export["nominations"]) == reasons


def test_nominations_are_deleted_after_a_year(do: Changes) -> None:
    old, new = (nominate(do, do.join()) for _ in range(2))
    with do.database.transaction() as session:
        made_on = clock.today() - timedelta(days=366)
        session.execute(update(Nomination).filter_by(id=old).values(made_on=made_on))
        nominees.delete_old_nominations(session)

    assert set(stored(do)) == {new}


def test_nominations_leave_the_to_do_list_after_a_month(do: Changes) -> None:
    nominate(do, do.join(), unit="SE")
    for days, expected in ((29, 1), (30, 0)):
        with do.database.transaction() as session:
            session.execute(update(Nomination).values(made_on=clock.today() - timedelta(days)))
            people = count_people(session, load_tree(session), WeekRequest(unit="SE"))
        assert people.waiting["read_nominations"] == expected
