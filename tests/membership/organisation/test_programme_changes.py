"""Applying a changed programme to an installation with data."""

from dataclasses import replace
from typing import Any

import pytest

from infra.database import Database
from infra.domain.organisation.commitments import CATALOGUE
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.faults import ProgrammeError
from infra.programme.model import Unit
from infra.programme.tree import Node
from services.membership.member_details.vault import Vault
from services.membership.organisation.activity_counts import count_facts
from services.membership.organisation.commitment_publication import publish_commitments
from services.membership.organisation.commitments import fulfil_commitment
from services.membership.organisation.merges import merge_on_request
from services.membership.organisation.programme_changes import apply_programme
from services.membership.organisation.units import UnitPatch, change_unit, lock_tree
from tests.membership.factories.mail import audience
from tests.membership.factories.members import (
    clear_outbox,
    edition_unit,
    personal_number_of,
    published_events,
    seed_member,
    small_edition,
    stored_member,
)
from tests.membership.factories.officers import officer


def apply(database: Database, **changes: Any) -> None:
    with database.transaction() as session:
        apply_programme(session, replace(PROGRAMME, **{"units": small_edition(), **changes}))


def refusal(database: Database, **changes: Any) -> dict[str, str]:
    """Return the messages by key, and assert that nothing was published."""
    clear_outbox(database)
    with pytest.raises(ProgrammeError) as refused:
        apply(database, **changes)
    assert published_events(database) == []
    return {fault.key: fault.message for fault in refused.value.faults}


def edited(code: str, /, **changes: Any) -> list[Unit]:
    return [replace(unit, **changes) if unit.code == code else unit for unit in small_edition()]


def without(*codes: str) -> list[Unit]:
    return [unit for unit in small_edition() if unit.code not in codes]


def node(database: Database, code: str) -> Node:
    with database.read_only() as session:
        return load_tree(session).check_known(code)


def change_in_browser(database: Database, code: str, **changes: Any) -> None:
    with database.transaction() as session:
        change_unit(session, lock_tree(session), code, UnitPatch(on=clock.today(), **changes))
    clear_outbox(database)


def test_first_units_are_published_parents_first_from_1900(empty: Database) -> None:
    apply(empty, units=small_edition()[::-1])

    events = [data for _, data in published_events(empty)]
    codes = [data["code"] for data in events]
    assert codes == ["SE", "norr", "syd", "0001", "0002", "0003", "0001-by", "ssu"]
    assert {data["valid_from"] for data in events} == {"1900-01-01"}


def test_restart_undoes_no_change_from_browser(small_database: Database) -> None:
    change_in_browser(small_database, "0001", name="Nytt", parent="syd")
    change_in_browser(small_database, "0002", open=False)

    apply(small_database)

    assert published_events(small_database) == []


def test_changed_cell_leaves_other_changes_from_browser(small_database: Database) -> None:
    change_in_browser(small_database, "0001", parent="syd")

    apply(small_database, units=edited("0001", name="Ur filen"))

    unit = node(small_database, "0001")
    assert unit.name == "Ur filen"
    assert unit.parent == "syd"
    assert unit.valid_from == clock.today()


def test_rows_add_move_close_and_reopen_units(small_database: Database) -> None:
    units = [unit for unit in edited("0003", parent="mitt") if unit.code != "syd"]

    apply(small_database, units=[*units, edition_unit("mitt", "district", "SE")])

    events = published_events(small_database)
    assert [(name, data["code"], data["open"]) for name, data in events] == [
        ("unit_registered", "mitt", True),
        ("unit_changed", "0003", True),
        ("unit_changed", "syd", False),
    ]
    apply(small_database)
    assert node(small_database, "syd").open is True
    assert node(small_database, "mitt").open is False


def test_merged_into_column_merges_once(small_database: Database, vault: Vault) -> None:
    member_id = seed_member(small_database, vault, unit="0001")
    units = [unit for unit in edited("0001", merged_into="0003") if unit.code != "0001-by"]

    apply(small_database, units=units)
    clear_outbox(small_database)
    apply(small_database, units=units)

    assert stored_member(small_database, member_id).unit == "0003"
    assert not node(small_database, "0001").open
    assert published_events(small_database) == []


def test_reopened_unit_does_not_mail_its_former_successor(
    small_database: Database, vault: Vault
) -> None:
    seed_member(small_database, vault, unit="0003")
    apply(small_database, units=edited("0002", merged_into="0003"))
    assert audience(small_database, units=["0002"]).ids

    apply(small_database)

    assert not audience(small_database, units=["0002"]).ids


def test_removed_unit_in_use_is_refused(small_database: Database, vault: Vault) -> None:
    seed_member(small_database, vault, unit="0002")

    faults = refusal(small_database, units=without("0001", "0002", "0003"))

    assert set(faults) == {"0001", "0002"}
    assert "members: 0, open units below: 1" in faults["0001"]
    assert "members: 1, open units below: 0" in faults["0002"]
    assert "merged_into" in faults["0002"]


def test_parent_that_was_merged_in_browser_is_refused(small_database: Database) -> None:
    with small_database.transaction() as session:
        merge_on_request(session, lock_tree(session), "syd", "norr")

    apply(small_database)
    units = [*small_edition(), edition_unit("0004", "branch", "syd")]

    assert set(refusal(small_database, units=units)) == {"0004.parent"}


def test_other_kind_or_root_code_is_refused(small_database: Database) -> None:
    assert set(refusal(small_database, units=edited("0001-by", kind="club"))) == {"0001-by.kind"}
    assert '"SE"' in refusal(small_database, units=edited("SE", code="NO"))["NO.code"]


def test_level_can_be_removed_only_with_its_units(small_database: Database) -> None:
    levels = {key: level for key, level in PROGRAMME.levels.items() if key != "association"}

    assert set(refusal(small_database, levels=levels)) == {"levels.association"}
    apply(small_database, levels=levels, units=without("0001-by"))


def test_only_held_role_cannot_be_removed(small_database: Database, vault: Vault) -> None:
    officer(small_database, vault, "registrar", "0001", home="0001")
    removed = ("registrar", "study_organiser")
    roles = {key: role for key, role in PROGRAMME.roles.items() if key not in removed}

    assert set(refusal(small_database, roles=roles)) == {"roles.registrar"}


def test_last_holder_cannot_lose_leadership(small_database: Database, vault: Vault) -> None:
    officer(small_database, vault, "chair", "SE", home="0001")
    officer(small_database, vault, "vice_chair", "norr", home="0001")
    roles = {
        **PROGRAMME.roles,
        "chair": replace(PROGRAMME.roles["chair"], responsibilities=["fees"]),
    }

    assert set(refusal(small_database, roles=roles)) == {"roles.chair.responsibilities"}
    officer(small_database, vault, "vice_chair", "SE", home="0001")
    apply(small_database, roles=roles)


@pytest.mark.parametrize(
    ("key", "value"), [("code", "FI"), ("time_zone", "UTC"), ("personal_number", None)]
)
def test_country_is_fixed_once_register_depends_on_it(
    small_database: Database, vault: Vault, key: str, value: Any
) -> None:
    country = replace(PROGRAMME.country, **{key: value})
    apply(small_database, country=country)
    apply(small_database)
    seed_member(small_database, vault, unit="0001", personal_number=personal_number_of("19800102"))

    assert set(refusal(small_database, country=country)) == {f"country.{key}"}


def test_new_commitment_is_fulfilled_by_earlier_facts(
    small_database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    with small_database.transaction() as session:
        count_facts(session, [("0001", "conversation", clock.today())])
    with small_database.transaction() as session:
        publish_commitments(session)
    clear_outbox(small_database)
    monkeypatch.setitem(CATALOGUE, "talk", replace(CATALOGUE["digital.use"], key="talk"))
    added = {"talk": PROGRAMME.commitments["digital.use"]}

    apply(small_database, commitments={**PROGRAMME.commitments, **added})
    with small_database.transaction() as session:
        publish_commitments(session)

    events = [(name, data["key"]) for name, data in published_events(small_database)]
    assert events == [("commitment_fulfilled", "talk")]


@pytest.mark.parametrize("key", ["organise.map_interests", "digital.use"])
def test_fulfilled_commitment_cannot_change_yearly(small_database: Database, key: str) -> None:
    with small_database.transaction() as session:
        tree = load_tree(session)
        today = clock.today()
        fulfil_commitment(session, tree, "0001", "organise.map_interests", today)
        count_facts(session, [("0001", "conversation", today)])
    with small_database.transaction() as session:
        publish_commitments(session)
    before = PROGRAMME.commitments[key]

    faults = refusal(small_database, commitments={key: replace(before, yearly=not before.yearly)})

    assert list(faults) == [f"commitments.{key}.yearly"]


def test_branches_that_a_demo_left_out_stay_out(empty: Database) -> None:
    with empty.transaction() as session:
        apply_programme(session, PROGRAMME, adds_branches=False)
        change_unit(session, lock_tree(session), "gotland", UnitPatch(on=clock.today(), open=False))
    apply(empty, units=PROGRAMME.units)
    with empty.read_only() as session:
        stored = {unit.code for unit in load_tree(session)}
    assert stored == {unit.code for unit in PROGRAMME.units if unit.kind != "branch"}
