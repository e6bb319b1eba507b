"""Tests the nominating committee's lists of expiring terms, candidates and officers."""

from dataclasses import asdict
from datetime import date, timedelta
from typing import Any
from uuid import UUID

import pytest

from infra.database import Database
from infra.database.paging import Page
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberPatch, UnionRequest
from services.membership.member_details.vault import Vault
from services.membership.register.segments.counting import Tally, holders_of_offices, next_members
from services.membership.register.segments.elected_members import office_holders
from services.membership.register.segments.runs import begin_run, finish_run
from services.membership.register.updates import update_member
from services.membership.roles.endings import end_role
from services.membership.roles.models import HeldRole
from services.membership.roles.nominations import (
    NominationsQuery,
    candidates_by_competence,
    ending_mandates,
)
from services.membership.roles.willingness import WillingnessRequest, set_consent
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import (
    CONSENT,
    create_role,
    elected_office_request,
    role_request,
)
from tests.membership.factories.members import Row, seed_member

pytestmark = pytest.mark.slow

TODAY = clock.today()
UNION = UnionRequest(organisation="Kommunal", official=False, consent_at=CONSENT)
UNPUBLISHED = dict.fromkeys(("young", "union", "women", "age_unknown", "gender_unknown"))


def mandates(database: Database, **query: Any) -> Page[HeldRole]:
    """Return a page of elected offices whose term of office ends soon."""
    request = NominationsQuery(
        **{"unit": "SE", "months": 12, "limit": 100, "cursor": None, **query}
    )
    with database.read_only() as session:
        return ending_mandates(session, load_tree(session), request)


def holders(database: Database, unit: str = "SE") -> Row:
    """Return the unit's number of elected officers and their demographic shares."""
    with database.read_only() as session:
        return asdict(office_holders(session, load_tree(session), unit))


BRANCHES = ("1280", "1281", "1282", "1283", "1284")


def candidates(database: Database, unit: str = "SE") -> list[Row]:
    """Return the unit's candidates, grouped by competence."""
    with database.read_only() as session:
        return [
            asdict(group) for group in candidates_by_competence(session, load_tree(session), unit)
        ]


def holder(database: Database, vault: Vault, title: str, **told: Any) -> UUID:
    """Create a member who holds an elected office."""
    found = seed_member(database, vault, **told)
    create_role(database, elected_office_request(found, title=title, unit=told.get("unit", "1280")))
    return found


def hopeful(database: Database, vault: Vault, *competences: str, **changes: Any) -> UUID:
    """Create a member who is willing to stand for election."""
    found = seed_member(database, vault, competences=list(competences), **changes)
    told = WillingnessRequest(tasks=False, offices=True, consent_at=CONSENT)
    with database.transaction() as session:
        set_consent(session, locked(session, Member, found), told)
    return found


def test_expiring_mandates_are_listed_by_end_date(database: Database, vault: Vault) -> None:
    one = seed_member(database, vault)
    days = {"A": 40, "B": -5, "C": 400, "D": None}
    for title, ahead in days.items():
        until = None if ahead is None else TODAY + timedelta(days=ahead)
        create_role(database, elected_office_request(one, title=title, mandate_until=until))
    create_role(database, role_request(one, role="mentor"))

    assert [mandate.title for mandate in mandates(database).items] == ["B", "A"]
    assert [mandate.title for mandate in mandates(database, months=24).items] == ["B", "A", "C"]
    assert [mandate.title for mandate in mandates(database, months=0).items] == ["B"]
    assert mandates(database, unit="1281").items == []
    first = mandates(database, limit=1)
    assert [mandate.title for mandate in mandates(database, cursor=first.next).items] == ["A"]


def test_ended_role_is_not_listed_as_ending_mandate(database: Database, vault: Vault) -> None:
    request = elected_office_request(seed_member(database, vault), mandate_until=TODAY)
    held_role = create_role(database, request).value
    with database.transaction() as session:
        end_role(session, locked(session, HeldRole, held_role.id), date(2024, 9, 1))

    assert mandates(database).items == []


def test_willing_candidates_are_grouped_by_competence(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    both = hopeful(database, vault, "ekonomi", "juridik")
    other = hopeful(database, vault, "ekonomi")
    hopeful(database, vault, "ekonomi", unit="0114")
    seed_member(database, vault, competences=["ekonomi"])

    found = {row["competence"]: row for row in candidates(database, "skane")}
    monkeypatch.setattr("services.membership.roles.nominations.MAX_CANDIDATES", 1)
    few = candidates(database, "skane")[0]

    assert set(found["ekonomi"]["member_ids"]) == {both, other}
    assert found["juridik"] == {"competence": "juridik", "members": 1, "member_ids": [both]}
    assert few["members"] == 2
    assert len(few["member_ids"]) == 1


def count_segments(database: Database, vault: Vault, day: date = TODAY) -> None:
    """Run the daily segment count."""
    with database.transaction() as session:
        tally = Tally(day, 30, holders_of_offices(session))
        tally.count(next_members(session, UUID(int=0), 1000), vault)
        run = begin_run(session, day, clock.now())
        assert run is not None
        assert finish_run(session, run, day, tally.numbers(load_tree(session)))


def test_officer_demographics_are_unavailable_until_segments_are_counted(
    database: Database, vault: Vault
) -> None:
    for number in range(6):
        for unit in BRANCHES:
            union = UNION if number < 3 else None
            one = holder(database, vault, f"{unit} {number}", unit=unit, union=union)
    create_role(database, elected_office_request(one, title="Z", unit="1284"))
    seed_member(database, vault, union=UNION)

    assert holders(database) == {"members": 30, **UNPUBLISHED}
    count_segments(database, vault)
    assert holders(database) == {"members": 30, **UNPUBLISHED, "union": 0.5, "gender_unknown": 30}
    assert holders(database, "1280") == {"members": 6, **UNPUBLISHED}


def test_unit_without_officers_counts_none(database: Database) -> None:
    assert holders(database) == {"members": 0, **UNPUBLISHED}


def test_share_of_young_officers_follows_birth_dates(database: Database, vault: Vault) -> None:
    for number, age in enumerate((20, 25, 40, 50, 60)):
        for unit in BRANCHES:
            born = date(TODAY.year - age, 1, 1)
            holder(database, vault, f"{unit} {number}", unit=unit, birth_date=born)

    count_segments(database, vault)

    assert holders(database)["young"] == 0.4


def test_mass_appointments_cannot_reveal_union_status_of_one_officer(
    database: Database, vault: Vault
) -> None:
    for unit in BRANCHES:
        for number in range(6):
            holder(
                database, vault, f"{unit} {number}", unit=unit, union=UNION if number % 2 else None
            )
    for unit in BRANCHES[:3]:
        holder(database, vault, f"{unit} 6", unit=unit)
    month = TODAY.replace(day=1)
    count_segments(database, vault, month)
    assert holders(database)["union"] == 0.5

    others = [
        create_role(
            database,
            elected_office_request(
                seed_member(database, vault, unit=unit, union=union), title=f"{n}", unit=unit
            ),
        ).value
        for unit in BRANCHES
        for n, union in enumerate([UNION, UNION, UNION, None, None, None])
    ]
    count_segments(database, vault, month + timedelta(days=1))
    with database.transaction() as session:
        for held_role in others:
            end_role(session, locked(session, HeldRole, held_role.id), TODAY)
    holder(database, vault, "one")
    count_segments(database, vault, month + timedelta(days=2))
    assert holders(database)["union"] == 0.5
    count_segments(database, vault, month + timedelta(days=31))
    assert holders(database)["union"] == 0.5


def test_share_of_women_ignores_officers_without_stated_gender(
    database: Database, vault: Vault
) -> None:
    members = [
        holder(database, vault, f"{unit} {number}", unit=unit)
        for number in range(6)
        for unit in BRANCHES
    ]
    without_office = seed_member(database, vault)
    genders = ["woman"] * 15 + ["man"] * 9 + ["other"] + [None] * 5 + ["man"]
    with database.transaction() as session:
        for member_id, gender in zip([*members, without_office], genders, strict=True):
            update_member(
                session, locked(session, Member, member_id), MemberPatch(gender=gender), vault
            )

    count_segments(database, vault)

    assert holders(database)["women"] == 0.6
    assert holders(database)["gender_unknown"] == 5
    assert holders(database, "1280")["women"] is None


def test_share_of_women_is_suppressed_with_too_few_men(database: Database, vault: Vault) -> None:
    for number in range(6):
        for unit in BRANCHES:
            member_id = holder(database, vault, f"{unit} {number}", unit=unit)
            with database.transaction() as session:
                gender = "man" if number == 0 and unit != BRANCHES[0] else "woman"
                update_member(
                    session, locked(session, Member, member_id), MemberPatch(gender=gender), vault
                )

    count_segments(database, vault)

    assert holders(database)["women"] is None
