"""A restore repeats the erasures and resets of the data that it replaces."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import date, timedelta
from pathlib import Path
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, text
from sqlalchemy.orm import Session

from infra.config import SERVICES
from infra.config.secrets import TOKEN_FILE
from infra.database import Database
from infra.domain.pictures import Owner, Picture, delete_picture, store_picture
from infra.events.feed_table import FeedHead
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from samtal.backup import restore
from services.access.connections.models import Connection
from services.access.links.canvasses import CanvassLink
from services.access.members.owners import sync_suspensions
from services.access.sign_in.passkeys import Passkey, remove_passkeys
from services.access.webhooks.models import Webhook
from services.mail.preferences.preferences import Choice, MergedPerson, save_preferences
from services.membership.joining.applications.forms import submit_form
from services.membership.joining.applications.models import Application
from services.membership.joining.applications.schemas import JoiningRequest
from services.membership.member_details.access_log import log_access
from services.membership.member_details.contact_flags import OptOut, find_opted_out, record_opt_outs
from services.membership.member_details.matches import Erased
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.register.admissions import approve
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.merging.merges import merge_members
from services.membership.register.new_memberships import join
from tests.membership.factories.members import apply_units, join_request
from tests.membership.factories.officers import acting_as
from tests.samtal.backup.installation import BRANCH, CIPHER, Installation
from tests.support.databases import copy_empty_file

VAULT = Vault(CIPHER, BlindIndex(b"a key for tests"))
STAYS, ERASED, DUPLICATE, RESET = (uuid4() for _ in range(4))


@contextmanager
def transaction(samtal: Installation, service: str) -> Iterator[Session]:
    database = Database(f"sqlite:///{samtal.home}/{service}.db", service)
    with closing(database), database.transaction() as session:
        yield session


def add_passkey(session: Session, member_id: UUID) -> None:
    credential = {"credential_id": member_id.bytes, "public_key": b"", "sign_count": 0}
    times = {"created_at": clock.now(), "used_at": clock.now()}
    session.add(Passkey(id=uuid4(), member_id=member_id, reach=BRANCH, **credential, **times))


@pytest.fixture
def samtal(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Installation:
    """An installation with an erasure and a reset that its backup `night` lacks."""
    monkeypatch.setattr(restore, "_catch_up", lambda _: None)
    samtal = Installation(tmp_path / "var", {})
    samtal.home.mkdir()
    for service in SERVICES:
        copy_empty_file(service, samtal.home / f"{service}.db")
    with transaction(samtal, "membership") as session:
        apply_units(session)
        for member_id in (STAYS, ERASED, DUPLICATE):
            join(session, lock_tree(session), join_request(id=member_id), VAULT)
    with transaction(samtal, "access") as session:
        times = {"created_at": clock.now(), "until": clock.now() + timedelta(days=1)}
        for member_id in (STAYS, RESET):
            add_passkey(session, member_id)
            session.add(
                CanvassLink(
                    id=member_id, digest=member_id.bytes, unit=BRANCH, devices=1, opened=0, **times
                )
            )
    samtal.samtal("backup", tmp_path / "night")
    with transaction(samtal, "membership") as session:
        merge_members(session, VAULT, DUPLICATE, ERASED, lambda _: None)
        member = session.get_one(Member, ERASED)
        end_membership(
            session, member, DepartureRequest(left_on=clock.today(), reason="own_request")
        )
        erase_member(session, VAULT, member, allow_all_units)
    with transaction(samtal, "access") as session:
        remove_passkeys(session, Passkey.member_id == RESET)
        session.get_one(CanvassLink, RESET).until = clock.now()
    return samtal


def test_erasures_and_resets_survive_a_failed_restore(samtal: Installation, tmp_path: Path) -> None:
    with patch.object(restore, "mark_restored", side_effect=OSError):
        samtal.samtal("restore", "--replace", tmp_path / "night", ok=False)
    output = samtal.samtal("restore", "--replace", tmp_path / "night")
    assert "People erased again: 2. Passkeys and links ended again: 2." in output
    assert "missing" not in output
    with transaction(samtal, "membership") as session:
        assert [member.id for member in session.scalars(select(Member)) if member.personal] == [
            STAYS
        ]
        events = select(OutboxRow.id).where(OutboxRow.name.contains("member_erased"))
        assert len(session.scalars(events).all()) == 2
    with transaction(samtal, "access") as session:
        assert session.scalars(select(Passkey.member_id)).all() == [STAYS]
        assert [
            link.id for link in session.scalars(select(CanvassLink)) if link.state == "open"
        ] == [STAYS]
        assert session.get_one(CanvassLink, RESET).state == "ended"
        revocations = select(OutboxRow.body).where(OutboxRow.name.contains("tokens_revoked"))
        assert str(RESET) in session.scalars(revocations).one()


def test_failed_restore_says_that_the_data_is_gone(samtal: Installation, tmp_path: Path) -> None:
    with patch.object(restore, "mark_restored", side_effect=OSError):
        output = samtal.samtal("restore", "--replace", tmp_path / "night", ok=False)
    assert "The databases are now empty." in output


@pytest.mark.parametrize("how", ["into an empty folder", "replacing", "with other tools"])
def test_restore_cancels_waiting_erasures(samtal: Installation, tmp_path: Path, how: str) -> None:
    with acting_as(uuid4(), "SE", "registrar"), transaction(samtal, "membership") as session:
        member = session.get_one(Member, STAYS)
        end_membership(session, member, DepartureRequest(left_on=clock.today(), reason="death"))
        erase_member(session, VAULT, member, allow_all_units)
        assert member.erasure_unit == "SE"
    if how == "with other tools":
        output = samtal.samtal("finish-restore", "access")
        assert "Sessions" in output
        assert "Waiting" not in output
        for service in ("access", "mail"):
            with transaction(samtal, service) as session:
                assert bool(session.scalar(select(FeedHead.restored_at))) == (service == "access")
        with transaction(samtal, "membership") as session:
            assert session.get_one(Member, STAYS).erasure_unit == "SE"
        samtal.samtal("finish-restore")
    else:
        samtal.samtal("backup", tmp_path / "noon")
        if how == "into an empty folder":
            samtal.destroy_folder()
        assert "ask for it again" in samtal.samtal("restore", "--replace", tmp_path / "noon")
    with transaction(samtal, "membership") as session:
        member = session.get_one(Member, STAYS)
        assert member.status == "left"
        assert member.erasure_unit is None


@pytest.mark.parametrize("service", ["membership", "campaign"])
def test_removed_and_replaced_pictures_stay_away(
    samtal: Installation, tmp_path: Path, service: str
) -> None:
    owners = [Owner("any", uuid4(), "") for _ in range(3)]
    kept, removed, replaced = owners
    with transaction(samtal, service) as session:
        for owner in owners:
            store_picture(session, owner, "A bus", b"large", b"small")
    samtal.samtal("backup", tmp_path / "noon")
    with transaction(samtal, service) as session:
        delete_picture(session, removed)
        store_picture(session, replaced, "A tram", b"other", b"small")
    samtal.samtal("restore", "--replace", tmp_path / "noon")
    with transaction(samtal, service) as session:
        assert session.scalars(select(Picture.id)).all() == [kept.id]


def test_unreadable_pictures_do_not_stop_a_restore(samtal: Installation, tmp_path: Path) -> None:
    with transaction(samtal, "campaign") as session:
        session.execute(text("DROP TABLE picture"))
    assert "pictures may be back" in samtal.samtal("restore", "--replace", tmp_path / "night")


def test_restore_without_newer_data_names_the_day(samtal: Installation, tmp_path: Path) -> None:
    since = f"Erasures, opt-outs and resets from {clock.today()} on"
    later = uuid4()
    with transaction(samtal, "access") as session:
        add_passkey(session, later)
    samtal.samtal("backup", tmp_path / "later")
    samtal.destroy_folder()
    assert f"{since} are missing" in samtal.samtal("restore", tmp_path / "night")
    assert f"{since} may be missing" in samtal.samtal("restore", "--replace", tmp_path / "later")
    with transaction(samtal, "access") as session:
        assert set(session.scalars(select(Passkey.member_id))) == {STAYS, later}


def test_second_restore_warns_that_removals_may_be_missing(
    samtal: Installation, tmp_path: Path
) -> None:
    command = ("restore", "--replace", "--without-backup", tmp_path / "night")
    assert "missing" not in samtal.samtal(*command)
    assert "may be missing" in samtal.samtal(*command)


def test_revoked_systems_stay_revoked_and_changed_ones_are_suspended(
    samtal: Installation, tmp_path: Path
) -> None:
    with transaction(samtal, "access") as session:
        values = {"scopes": "", "unit": BRANCH, "secret_digest": b"old", "created_at": clock.now()}
        for name in ("taken", "narrowed", "revoked", "used"):
            session.add(Connection(name=name, events="a.b.v1 a.c.v1", **values))
            session.flush()
            session.add(Webhook(name=name, url="https://a.example", secret=b"old", events=[]))
    samtal.samtal("backup", tmp_path / "later")
    with transaction(samtal, "access") as session:
        taken = session.get_one(Connection, "taken")
        taken.secret_digest = b"new"
        taken.owner_id = uuid4()
        session.get_one(Connection, "narrowed").events = "a.b.v1"
        session.get_one(Connection, "used").last_used_at = clock.now()
        session.get_one(Webhook, "taken").url = "https://b.example"
        session.delete(session.get_one(Webhook, "narrowed"))
        session.delete(session.get_one(Connection, "revoked"))
    assert "connection taken differs" in samtal.samtal("restore", "--replace", tmp_path / "later")
    with transaction(samtal, "access") as session:
        sync_suspensions(session)
        connections = {e.name: bool(e.suspended_at) for e in session.scalars(select(Connection))}
        assert connections == {"taken": True, "narrowed": True, "used": False}
        webhooks = {e.name: bool(e.suspended_at) for e in session.scalars(select(Webhook))}
        assert webhooks == {"taken": True, "used": False}
        assert session.get_one(Connection, "taken").secret_digest == b"old"


@pytest.mark.slow
def test_removed_readings_are_named_and_saved(samtal: Installation, tmp_path: Path) -> None:
    with transaction(samtal, "membership") as session:
        log_access(session, who="fees", members=[STAYS], purpose="Fees", what="read")
    samtal.samtal("restore", "--replace", tmp_path / "night")
    command = ("affected-people", "fees", tmp_path / "people.csv")
    assert samtal.samtal(*command, ok=False).count("A restore has removed the readings from") == 1
    assert "A restore" not in samtal.samtal(*command, "--until", "2020-01-01", ok=False)
    [replaced] = tmp_path.glob("replaced-*.backup")
    samtal.samtal("restore", "--replace", replaced)
    samtal.samtal("finish-restore")
    output = samtal.samtal(*command)
    assert "people.csv: 1." in output
    assert "from the time of its backup" in output


def test_operator_can_go_on_if_present_data_cannot_be_saved(
    samtal: Installation, tmp_path: Path
) -> None:
    (samtal.home / "metrics.db").unlink()
    command = ("restore", "--replace", tmp_path / "night")
    assert "add --without-backup" in samtal.samtal(*command, ok=False)
    assert "People erased again: 2." in samtal.samtal(*command, "--without-backup")


@pytest.mark.slow
def test_rotated_signing_key_does_not_come_back(samtal: Installation, tmp_path: Path) -> None:
    samtal.env["SAMTAL_TOKEN_KEY"] = ""
    samtal.samtal("backup", tmp_path / "later")
    stolen = (samtal.home / TOKEN_FILE).read_text()
    samtal.samtal("rotate-keys")
    samtal.samtal("restore", "--replace", tmp_path / "later")
    assert (samtal.home / TOKEN_FILE).read_text() != stolen


def test_unreadable_register_is_not_replaced(samtal: Installation, tmp_path: Path) -> None:
    with transaction(samtal, "membership") as session:
        session.execute(text("DROP TABLE feed_head"))
    output = samtal.samtal("restore", "--replace", tmp_path / "night", ok=False)
    assert "the erasures cannot be read" in output
    with transaction(samtal, "access") as session:
        assert session.scalars(select(Passkey.member_id)).all() == [STAYS]


def test_member_is_pseudonymised_again(samtal: Installation, tmp_path: Path) -> None:
    with transaction(samtal, "membership") as session:
        pseudonymise(session, lock_tree(session), VAULT, session.get_one(Member, STAYS))
    samtal.samtal("restore", "--replace", tmp_path / "night")
    with transaction(samtal, "membership") as session:
        (stored,) = (member for member in session.scalars(select(Member)) if member.personal)
        assert stored.has_code_name is True
        assert stored.unit == "1280"


def test_member_who_joined_after_the_backup_stays_out(samtal: Installation, tmp_path: Path) -> None:
    person: dict[str, Any] = {"name": "Åsa Öberg", "email": "asa@example.se", "unit": BRANCH}
    with transaction(samtal, "membership") as session:
        form = JoiningRequest(
            token=uuid4().hex, consent=True, birth_date=date(1980, 5, 17), **person
        )
        submit_form(session, lock_tree(session), VAULT, form, "")
        session.scalars(select(Application)).one().set_status("waiting")
    samtal.samtal("backup", tmp_path / "later")
    with transaction(samtal, "membership") as session:
        application = session.scalars(select(Application)).one()
        approve(session, lock_tree(session), VAULT, application)
        pseudonymise(session, lock_tree(session), VAULT, session.get_one(Member, application.id))
    samtal.samtal("restore", "--replace", tmp_path / "later")
    with transaction(samtal, "membership") as session:
        with pytest.raises(Erased):
            join(session, lock_tree(session), join_request(**person), VAULT)
        assert session.scalars(select(Application)).all() == []


@pytest.mark.parametrize("channel", ["mail", "mailings"])
def test_opt_outs_are_repeated_unless_erased(
    samtal: Installation, tmp_path: Path, channel: str
) -> None:
    with transaction(samtal, "membership") as session:
        record_opt_outs(session, [(STAYS, channel)])
    with transaction(samtal, "mail") as session:
        newer_id = uuid4()
        session.add(MergedPerson(member_id=STAYS, into_id=newer_id))
        for member_id, name in ((STAYS, "calls"), (newer_id, "mailings"), (ERASED, "mailings")):
            save_preferences(session, member_id, {name: False})

    samtal.samtal("restore", "--replace", tmp_path / "night")

    with transaction(samtal, "membership") as session:
        assert find_opted_out(session, [STAYS, ERASED]) == {STAYS}
        assert session.scalars(select(OptOut.channel)).all() == [channel]
    with transaction(samtal, "mail") as session:
        choices = session.execute(select(Choice.person_id, Choice.name).where(~Choice.wanted))
        assert set(map(tuple, choices)) == {(STAYS, "calls"), (STAYS, "mailings")}


def test_unreadable_choices_are_reported(samtal: Installation, tmp_path: Path) -> None:
    with transaction(samtal, "mail") as session:
        session.execute(text("DROP TABLE choice"))
    assert "may get mail again" in samtal.samtal("restore", "--replace", tmp_path / "night")
