from contextlib import nullcontext
from datetime import date, timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict, Forbidden
from infra.database import Database
from infra.domain.organisation.units import Unit, load_tree
from infra.localisation import clock
from services.membership.importing.rows.working_row import Run
from services.membership.member_details.access_log import log_access
from services.membership.member_details.audit_log import AuditEntry
from services.membership.member_details.matches import Erased
from services.membership.member_details.member import Member
from services.membership.member_details.officer_names import OfficerName, delete_old_names
from services.membership.member_details.vault import Vault
from services.membership.organisation.merges import merge_unit
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.register.lists.named_lists import on_list_condition
from services.membership.roles.corrections import void_role
from services.membership.roles.models import HeldRole
from services.membership.welcome.call_conditions import awaiting_welcome_condition
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.imports import import_values
from tests.membership.factories.members import (
    apply_units,
    edition_unit,
    published_events,
    small_edition,
)
from tests.membership.factories.officers import acting_as, officer

pytestmark = pytest.mark.slow


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def code_name_for(do: Changes, member_id: UUID) -> UUID:
    with do.database.transaction() as session:
        return pseudonymise(
            session, load_tree(session), do.vault, locked(session, Member, member_id)
        ).id


def test_holder_is_pseudonymised_only_by_whoever_could_appoint(do: Changes) -> None:
    holder = officer(do.database, do.vault, "registrar", "1280")
    for who in (holder, uuid4()):
        with acting_as(who, "1280", "registrar"), pytest.raises(Forbidden):
            code_name_for(do, holder)
    with acting_as(uuid4(), "1280", "chair"):
        new_id = code_name_for(do, holder)

    events = published_events(do.database)
    assert [name for name, _ in events[-2:]] == ["role_ended", "member_erased"]
    assert str(new_id) not in str(events)


@pytest.mark.parametrize("is_merged", [False, True])
def test_only_a_chair_above_pseudonymises_a_chair(do: Changes, is_merged: bool) -> None:
    chair = officer(do.database, do.vault, "chair", "1280")
    do.edit(chair, name="Sara Dold")
    do.leave(chair)
    do.rejoin(chair)
    record = do.join() if is_merged else chair
    if is_merged:
        do.merge(chair, record)
    for unit, role in (("1280", "registrar"), ("1280", "chair"), ("skane", "registrar")):
        with acting_as(uuid4(), unit, role), pytest.raises(Forbidden):
            code_name_for(do, record)
    with acting_as(uuid4(), "skane", "chair"):
        code_name_for(do, record)

    with do.database.read_only() as session:
        assert session.scalars(select(OfficerName.id)).all() == []


@pytest.mark.parametrize("history", ["nothing", "own reading", "officer's reading", "earlier term"])
def test_undone_appointment_makes_no_former_officer_unless_they_acted(
    do: Changes, history: str
) -> None:
    holder = do.join()
    if history == "earlier term":
        create_role(do.database, role_request(holder, role="registrar"))
        do.leave(holder)
        do.rejoin(holder)
    mistake = role_request(holder, role="registrar", started_on=clock.today())
    create_role(do.database, mistake)
    if "reading" in history:
        roles = ["registrar"] if history == "officer's reading" else []
        with acting_as(holder, "1280", *roles), do.database.transaction() as session:
            log_access(session, who=str(holder), members=[holder], purpose="Läsa", what="read")
    with do.database.transaction() as session:
        void_role(session, locked(session, HeldRole, mistake.id))
    was_officer = history in ("officer's reading", "earlier term")

    do.edit(holder, name="Någon Annan")

    with do.database.read_only() as session:
        assert session.scalars(select(OfficerName.id)).all() == [holder] * was_officer
        assert {"role_started", "role_voided"} <= set(session.scalars(select(AuditEntry.kind)))
    outcome = pytest.raises(Forbidden, match="was an officer") if was_officer else nullcontext()
    with acting_as(uuid4(), "1280", "registrar"), outcome:
        code_name_for(do, holder)


def test_renamed_officers_name_is_kept_a_year(do: Changes, monkeypatch: pytest.MonkeyPatch) -> None:
    holder = officer(do.database, do.vault, "registrar", "1280")
    do.edit(holder, name="Någon Annan")
    today = clock.today()
    for days, kept in ((365, [holder]), (366, [])):
        monkeypatch.setattr(clock, "today", lambda days=days: today + timedelta(days=days))
        with do.database.transaction() as session:
            delete_old_names(session)
            assert session.scalars(select(OfficerName.id)).all() == kept


def test_code_name_is_owed_nothing(do: Changes, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "today", lambda: date(2026, 1, 9))
    new_id = code_name_for(do, do.join(joined_on=date(2026, 1, 5), paid_until=date(2026, 1, 6)))

    with do.database.read_only() as session:
        owed_condition = (
            awaiting_welcome_condition() | on_list_condition("new") | on_list_condition("unpaid")
        )
        assert session.scalars(select(Member.id).where(owed_condition)).all() == []
        assert session.get_one(Member, new_id).joined_on == date(2026, 1, 1)


def test_nothing_brings_the_person_back(do: Changes) -> None:
    new_id = code_name_for(do, do.join(member_number="17"))
    other = do.join()

    with pytest.raises(Erased):
        do.join(member_number="17")
    for attempt in (
        lambda: do.edit(new_id, email="sara@example.se"),
        lambda: do.merge(other, new_id),
        lambda: do.merge(new_id, other),
        lambda: do.correct(new_id, joined_on=date(2024, 5, 6)),
        lambda: create_role(do.database, role_request(new_id)),
        lambda: code_name_for(do, new_id),
    ):
        with pytest.raises(Conflict, match="code name"):
            attempt()
    assert do.apply_row(new_id, left_on="2025-01-01", reason="unpaid") == "unchanged"


def test_district_is_refused_whatever_the_branch_and_joining_day(do: Changes) -> None:
    with acting_as(uuid4(), "1280", "registrar"):
        code_name_for(do, do.join(member_number="17", joined_on=date(2024, 2, 3)))

    with acting_as(uuid4(), "skane", "registrar"):
        for unit in ("1280", "1281"):
            with pytest.raises(Erased):
                do.join(member_number="17", unit=unit, joined_on=date(2023, 1, 1))


@pytest.fixture
def after_pseudonymising_in_club(empty: Database, vault: Vault) -> Changes:
    """A register whose member number 17 was pseudonymised in `0001-by`, one of two clubs."""
    with empty.transaction() as session:
        apply_units(session, [*small_edition(), edition_unit("0001-stan", "association", "0001")])
    do = Changes(empty, vault)
    with acting_as(uuid4(), "0001-by", "registrar"):
        member_id = do.join(member_number="17", unit="0001-by")
    code_name_for(do, member_id)
    return do


def is_refused_for_officer_of(do: Changes, unit: str, home: str) -> bool:
    """Whether the unit's registrar is kept from registering member number 17 in `home`."""
    with acting_as(uuid4(), unit, "registrar"):
        try:
            do.join(member_number="17", unit=home)
        except Erased:
            return True
    return False


def test_refusal_reveals_the_branch_but_not_the_club(after_pseudonymising_in_club: Changes) -> None:
    do = after_pseudonymising_in_club
    assert is_refused_for_officer_of(do, "0001-by", home="0001-by")
    assert is_refused_for_officer_of(do, "0001-stan", home="0001-stan")
    assert is_refused_for_officer_of(do, "0001", home="0001")
    assert is_refused_for_officer_of(do, "norr", home="0002")
    assert is_refused_for_officer_of(do, "SE", home="0003")
    assert not is_refused_for_officer_of(do, "0002", home="0002")


def test_old_file_is_refused_in_her_own_club(after_pseudonymising_in_club: Changes) -> None:
    do = after_pseudonymising_in_club
    row = {"member_number": "17", "name": "Sara Dold", "unit": "0001-by", "joined_on": "2019-01-01"}

    with acting_as(uuid4(), "0001-by", "registrar"), do.database.transaction() as session:
        run = Run(session, load_tree(session), do.vault, lambda unit: unit == "0001-by")
        (outcome,) = import_values(run, row)

    assert isinstance(outcome.problem, Erased)


def test_refusal_follows_a_merged_branch(after_pseudonymising_in_club: Changes) -> None:
    do = after_pseudonymising_in_club
    with do.database.transaction() as session:
        merge_unit(session, session.get_one(Unit, "0001"), "0002")

    assert is_refused_for_officer_of(do, "0001-by", home="0001-by")
    assert is_refused_for_officer_of(do, "0002", home="0002")
