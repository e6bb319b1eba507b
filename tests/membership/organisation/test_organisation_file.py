"""Tests parsing and validating the organisation file, which lists all units."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

import pytest

from infra.database import Database
from infra.errors import Invalid
from infra.organisation.units import load_tree
from services.membership.member_record.member import SIDE_ORGANISATIONS
from services.membership.organisation.organisation_file import (
    COLUMNS,
    EditionUnit,
    check_organisation,
    parse_units,
    reference_units,
)
from services.membership.organisation.units import load_edition
from tests.membership.factories.members import edition_unit, published_events, small_edition

GOOD = ("0001", "By", "1", "norr", "Norr")


def read(*rows: Sequence[str]) -> list[EditionUnit]:
    """Parse the rows as an organisation file. Numbering starts at 2, after the header."""
    named = (dict(zip(COLUMNS, row, strict=False)) for row in rows)
    return parse_units(enumerate(named, start=2))


def wrong_with(edition: list[EditionUnit], *, national: bool = False) -> dict[str, list[str]]:
    """Assert that `check_organisation` rejects the units, and return the errors."""
    with pytest.raises(Invalid) as refused:
        check_organisation(edition, national=national)
    return refused.value.errors


def test_reference_file_contains_complete_national_organisation() -> None:
    found = reference_units()

    check_organisation(found, national=True)
    by_code = {row.code: row for row in found}
    kinds = {"party": 1, "side_organisation": 5, "district": 26, "branch": 290}
    assert Counter(row.kind for row in found) == kinds
    assert by_code["SE"].population == 10_587_710
    assert by_code["0114"] == EditionUnit(
        code="0114",
        name="Upplands Väsby",
        kind="branch",
        parent="stockholms-lan",
        population=50323,
    )
    skane = [row.population or 0 for row in found if row.parent == "skane"]
    assert by_code["skane"].population == sum(skane)


def test_side_organisations_are_added_to_every_parsed_file() -> None:
    found = read(GOOD)

    side = [row for row in found if row.kind == "side_organisation"]
    assert {row.code: row.name for row in side} == SIDE_ORGANISATIONS
    assert {row.parent for row in side} == {"SE"}
    check_organisation(found, national=False)


@pytest.mark.parametrize(
    ("rows", "column", "message"),
    [
        ([("0001", "By", "many", "norr", "Norr")], "population", "Row 2: not a whole number"),
        ([("0001", "By", "-1", "norr", "Norr")], "population", "Row 2: not a whole number"),
        ([("0001", "By", "9" * 5000, "norr", "Norr")], "population", "Row 2: not a whole number"),
        ([GOOD, ("0002", "", "1", "norr", "Norr")], "municipality_name", "Row 3: empty."),
        ([("0001", "By", "1")], "district_code", "Row 2: empty."),
        ([GOOD, ("0002", "B", "1", "norr", "N")], "district_name", "Row 3: the district has two"),
    ],
)
def test_invalid_row_is_reported_by_number_and_column(
    rows: list[Sequence[str]], column: str, message: str
) -> None:
    with pytest.raises(Invalid) as refused:
        read(*rows)

    (found,) = refused.value.errors[column]
    assert found.startswith(message)


def test_file_with_every_unit_kind_is_valid() -> None:
    check_organisation([*small_edition(), edition_unit("0001-ssu", "club", "0001")], national=False)


def test_file_must_have_exactly_one_root_unit() -> None:
    two = [*small_edition(), edition_unit("NO", "party", None)]
    other = [edition_unit("NO", "party", None)]

    for edition in (small_edition()[1:], two, other, []):
        assert "one root" in wrong_with(edition)["units"][0]


def test_district_without_parent_is_rejected_as_second_root() -> None:
    edition = [*small_edition(), edition_unit("vast", "district", None)]

    errors = wrong_with(edition)

    assert set(errors) == {"units", "units.8.parent"}


def test_unit_with_unknown_parent_is_rejected() -> None:
    edition = [*small_edition(), edition_unit("0009", "branch", "nowhere")]

    assert wrong_with(edition) == {"units.8.parent": ["There is no such unit in the edition."]}


def test_cycle_error_lists_every_unit_in_cycle() -> None:
    edition = [*small_edition(), edition_unit("a", "branch", "b"), edition_unit("b", "branch", "a")]
    edition.append(edition_unit("own", "branch", "own"))

    assert set(wrong_with(edition)) == {f"units.{index}.parent" for index in (8, 9, 10)}


def test_cycle_of_5000_units_is_detected() -> None:
    ring = [edition_unit(f"c{index}", "branch", f"c{(index + 1) % 5000}") for index in range(5000)]

    errors = wrong_with(ring)

    assert errors["units.0.parent"] == ["The unit is below itself."]
    assert len(errors) == 5001


def test_duplicate_unit_code_is_rejected() -> None:
    edition = [*small_edition(), edition_unit("0003", "branch", "norr")]

    assert set(wrong_with(edition)) == {"units.5.code", "units.8.code"}


@pytest.mark.parametrize(
    ("kind", "parent"),
    [
        ("district", "norr"),
        ("branch", "SE"),
        ("branch", "0001"),
        ("association", "norr"),
        ("association", "0001-by"),
        ("club", "ssu"),
        ("side_organisation", "norr"),
    ],
)
def test_parent_of_wrong_kind_is_rejected(kind: str, parent: str) -> None:
    edition = [*small_edition(), edition_unit("new", kind, parent)]

    assert "The parent must be" in wrong_with(edition)["units.8.parent"][0]


@pytest.mark.parametrize("without", ["skane", "1280"])
def test_national_file_must_contain_every_district_and_branch(without: str) -> None:
    edition = [row for row in reference_units() if row.code != without]

    errors = wrong_with(edition, national=True)

    assert "26 districts and 290 branches" in errors["units"][0]


def drop_a_district(edition: list[EditionUnit]) -> None:
    """Remove one district, leaving its branches without a parent."""
    edition[:] = [row for row in edition if row.code != "skane"]


def make_a_cycle(edition: list[EditionUnit]) -> None:
    """Make a district the child of one of its own branches."""
    edition[:] = [replace(row, parent="1280") if row.code == "skane" else row for row in edition]


def make_an_orphan(edition: list[EditionUnit]) -> None:
    """Give a branch an unknown parent."""
    edition[-1] = replace(edition[-1], parent="nowhere")


def repeat_one(edition: list[EditionUnit]) -> None:
    """Add a duplicate of the last branch."""
    edition.append(edition[-1])


def add_a_root(edition: list[EditionUnit]) -> None:
    """Add a second party unit."""
    edition.append(edition_unit("NO", "party", None))


@pytest.mark.parametrize(
    "spoil", [drop_a_district, make_a_cycle, make_an_orphan, repeat_one, add_a_root]
)
def test_invalid_file_leaves_unit_tree_unchanged(database: Database, spoil: Any) -> None:
    edition = reference_units()
    edition[30] = replace(edition[30], name="Renamed")
    spoil(edition)

    with pytest.raises(Invalid), database.transaction() as session:
        load_edition(session, edition, national=True)

    with database.read_only() as session:
        assert {node.code: node.name for node in load_tree(session)} == {
            row.code: row.name for row in reference_units()
        }
    assert published_events(database) == []
