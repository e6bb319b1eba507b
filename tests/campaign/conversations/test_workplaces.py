"""Tests for the workplace list and for counting workplaces with conversations."""

from datetime import date

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.domain.organisation.units import load_tree
from infra.validation.query_strings import UnitPageQuery
from services.campaign.conversations.corrections import void_conversation
from services.campaign.conversations.use_cases import log_conversations
from services.campaign.conversations.workplaces.use_cases import (
    Workplace,
    delete_workplace,
    describe_workplace,
    list_workplaces,
    rename_workplace,
    workplaces_reached,
)
from tests.campaign.factories.activities import make_activity
from tests.campaign.factories.campaigns import (
    TODAY,
    log_todays_report,
    make_workplace,
    todays_report,
)

pytestmark = pytest.mark.frozen(today=TODAY)


def test_workplace_name_must_be_unique(session: Session) -> None:
    make_workplace(session, "Hamnen")

    with pytest.raises(Conflict, match="1280 has a workplace of that name"):
        make_workplace(session, "Hamnen", "0180")


@pytest.mark.parametrize("name", ["östra Sjukhuset", "Östra  sjukhuset ", "O\u0308stra sjukhuset"])
def test_capitals_and_spaces_make_no_other_workplace(session: Session, name: str) -> None:
    make_workplace(session, "Östra sjukhuset")

    with pytest.raises(Conflict, match="has a workplace of that name"):
        make_workplace(session, name)


def test_capitals_of_a_workplace_can_be_corrected(session: Session) -> None:
    make_workplace(session, "hamnen")
    workplace = session.scalars(select(Workplace)).one()

    rename_workplace(session, load_tree(session), workplace, "Hamnen")

    assert workplace.name == "Hamnen"


@pytest.mark.parametrize("unit", ["nowhere", "ssu", "0181"])
def test_workplace_in_invalid_unit_is_rejected(session: Session, unit: str) -> None:
    with pytest.raises(Invalid) as refused:
        make_workplace(session, "Hamnen", unit)

    assert set(refused.value.errors) == {"unit"}


def test_report_with_unlisted_workplace_is_rejected(session: Session) -> None:
    make_workplace(session, "Hamnen")
    reports = [todays_report(workplace=name) for name in ("Hamnen", "Skolan", None)]

    outcomes = log_conversations(session, load_tree(session), reports)

    assert [outcome.created for outcome in outcomes] == [True, False, True]
    assert outcomes[1].problem is not None
    assert set(outcomes[1].problem.errors) == {"workplace"}


def workplace_names(
    session: Session, unit: str, limit: int = 100, cursor: str | None = None
) -> list[str]:
    """Return the workplace names from all pages of the list."""
    query = UnitPageQuery(unit=unit, limit=limit, cursor=cursor)
    page = list_workplaces(session, load_tree(session), query)
    names = [workplace.name for workplace in page.items]
    return names if page.next is None else names + workplace_names(session, unit, limit, page.next)


def test_workplaces_of_ancestor_and_descendant_units_are_listed(session: Session) -> None:
    for name, unit in (("Å", "1280"), ("Bruket", "skane"), ("Cementen", "0180"), ("Ägg", "1281")):
        make_workplace(session, name, unit)

    assert workplace_names(session, "1280-rosengard") == ["Bruket", "Å"]
    assert workplace_names(session, "stockholms-lan") == ["Cementen"]
    assert sorted(workplace_names(session, "SE", limit=1)) == sorted(
        ["Bruket", "Cementen", "Å", "Ägg"]
    )


def test_workplaces_reached_are_counted_by_year_and_unit(
    session: Session,
) -> None:
    for name in ("Hamnen", "Skolan"):
        make_workplace(session, name)
    log_todays_report(session, workplace="Hamnen", count=3)
    log_todays_report(
        session, workplace="Hamnen", unit="1280-rosengard", count=2, held_on=date(2026, 1, 1)
    )
    log_todays_report(session, workplace="Skolan", unit="0180")
    log_todays_report(session, workplace="Skolan", held_on=date(2025, 12, 31))
    void_conversation(session, log_todays_report(session, workplace="Skolan"), "mistake")
    log_todays_report(session)

    tree = load_tree(session)
    in_country = workplaces_reached(session, tree, "SE", 2026)
    assert in_country.workplaces == 2
    assert in_country.conversations == 6
    in_district = workplaces_reached(session, tree, "skane", 2026)
    assert in_district.workplaces == 1
    assert in_district.conversations == 5
    in_earlier_year = workplaces_reached(session, tree, "skane", 2025)
    assert in_earlier_year.workplaces == 1
    assert in_earlier_year.conversations == 1
    in_other_branch = workplaces_reached(session, tree, "1281", 2026)
    assert in_other_branch.workplaces == 0
    assert in_other_branch.conversations == 0


@pytest.fixture
def harbour(session: Session) -> Workplace:
    make_workplace(session, "Hamnen")
    return session.scalars(select(Workplace)).one()


def test_rename_keeps_reports_and_own_activities(session: Session, harbour: Workplace) -> None:
    tree = load_tree(session)
    log_todays_report(session, workplace="Hamnen", count=3)
    own, other = (make_activity(session, place="Hamnen", unit=unit) for unit in ("1280", "1281"))

    rename_workplace(session, tree, harbour, "Hamnen, Malmö")

    [reached] = workplaces_reached(session, tree, "SE", TODAY.year).by_workplace
    assert reached.name == harbour.name
    assert reached.conversations == 3
    assert reached.last_held_on == TODAY
    assert own.place == "Hamnen, Malmö"
    assert other.place == "Hamnen"
    [activity] = describe_workplace(session, tree, harbour, "SE").activities
    assert activity.id == own.id
    assert describe_workplace(session, tree, harbour, "1280-rosengard").activities == []


def test_rename_to_taken_name_is_refused(session: Session, harbour: Workplace) -> None:
    make_workplace(session, "Skolan", "0180")

    with pytest.raises(Conflict, match="0180 has a workplace of that name"):
        rename_workplace(session, load_tree(session), harbour, "Skolan")


def test_workplace_is_deleted_only_without_reports(session: Session, harbour: Workplace) -> None:
    report_id = log_todays_report(session, workplace="Hamnen")
    with pytest.raises(Conflict, match="has reports"):
        delete_workplace(session, harbour)

    void_conversation(session, report_id, "mistake")
    delete_workplace(session, harbour)

    assert session.scalars(select(Workplace)).all() == []
