"""How a restore repeats removals when it fails, is repeated or undone, or finds damaged data."""

from contextlib import closing
from datetime import date, timedelta
from pathlib import Path
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, text, update
from sqlalchemy.orm import Session

from infra.config import SERVICES
from infra.config.secrets import TOKEN_FILE
from infra.database import Database
from infra.domain.pictures import Owner, Picture, delete_picture, store_picture
from infra.events.feed_table import FeedHead
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.security import context
from infra.validation.schema import not_none
from samtal.backup import restore
from samtal.installation.preflight import UNFINISHED_RESTORE
from services.access.connections.models import Connection
from services.access.links.canvasses import CanvassLink
from services.access.members.owners import sync_suspensions
from services.access.sign_in.passkeys import Passkey, remove_passkeys
from services.access.webhooks.models import Webhook
from services.mail.preferences.preferences import Choice, MergedPerson, save_preferences
from services.membership.importing.models import Import
from services.membership.joining.applications.forms import submit_form
from services.membership.joining.applications.models import Application
from services.membership.joining.applications.schemas import JoiningRequest
from services.membership.joining.petitions.models import Signature
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.access_log import Access, log_access
from services.membership.member_details.contact_flags import OptOut, find_opted_out, record_opt_outs
from services.membership.member_details.index_keys import Vaults
from services.membership.member_details.matches import Erased
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.organisation.contact_addresses import ContactAddress, set_contact_address
from services.membership.organisation.units import lock_tree
from services.membership.privacy.affected_people import find_gaps
from services.membership.privacy.erasure import erase_automatically, erase_member, erase_prospect
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.register.admissions import approve
from services.membership.register.departure_undo import void_departure
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.erasure_wait import planned_erasure_day
from services.membership.register.merging.merges import merge_members
from services.membership.register.new_memberships import join
from services.membership.register.unions.union_contacts import UnionConsent, set_union_consent
from services.membership.roles.endings import end_role
from services.membership.roles.held_roles import start_role
from services.membership.roles.models import HeldRole
from tests.membership.factories.held_roles import role_request
from tests.membership.factories.members import apply_units, join_request
from tests.membership.factories.officers import acting_as
from tests.membership.factories.petitions import PetitionDrive
from tests.membership.factories.uploads import Upload, line
from tests.membership.joining.applicants import ASA, Form, leave, register
from tests.samtal.backup.installation import (
    BRANCH,
    CIPHER,
    Installation,
    empty_installation,
    transaction,
)
from tests.support.databases import copy_empty_file

VAULT = Vault(CIPHER, BlindIndex(b"a key for tests"))
STAYS, ERASED, DUPLICATE, RESET = (uuid4() for _ in range(4))


def add_passkey(session: Session, member_id: UUID) -> None:
    credential = {"credential_id": member_id.bytes, "public_key": b"", "sign_count": 0}
    times = {"created_at": clock.now(), "used_at": clock.now()}
    session.add(Passkey(id=uuid4(), member_id=member_id, reach=BRANCH, **credential, **times))


@pytest.fixture
def samtal(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Installation:
    """An installation with an erasure and a reset that its backup `night` lacks."""
    monkeypatch.setattr(restore, "_catch_up", lambda _: None)
    samtal = empty_installation(tmp_path / "var")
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
    assert "  people erased: 2\n" in output
    assert "  canvass links ended: 1\n" in output
    assert "  passkeys removed: 1\n" in output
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


def request_erasure(samtal: Installation, member_id: UUID) -> None:
    """Record a departure and a request to erase, as if that was done ten days ago."""
    with acting_as(uuid4(), "SE", "registrar"), transaction(samtal, "membership") as session:
        member = session.get_one(Member, member_id)
        end_membership(session, member, DepartureRequest(left_on=clock.today(), reason="death"))
        erase_member(session, VAULT, member, allow_all_units)
        member.departure_recorded_on = clock.today() - timedelta(days=10)


def erasure_day(samtal: Installation, member_id: UUID) -> date | None:
    with transaction(samtal, "membership") as session:
        return planned_erasure_day(session, session.get_one(Member, member_id))


def void_departure_of(samtal: Installation, member_id: UUID) -> None:
    with transaction(samtal, "membership") as session:
        member = session.get_one(Member, member_id)
        left_on = not_none(member.left_on)
        void_departure(session, lock_tree(session), member, left_on, require_access=lambda _: None)


@pytest.mark.parametrize(
    "how", ["into an empty folder", "replacing", "from before the request", "with other tools"]
)
def test_waiting_erasure_begins_its_wait_again(
    samtal: Installation, tmp_path: Path, how: str
) -> None:
    request_erasure(samtal, STAYS)
    if how == "with other tools":
        output = samtal.samtal("finish-restore", "access")
        assert "Sessions" in output
        assert "Waiting" not in output
        for service in ("access", "mail"):
            with transaction(samtal, service) as session:
                assert bool(session.scalar(select(FeedHead.restored_at))) == (service == "access")
        assert erasure_day(samtal, STAYS) == clock.today() + timedelta(days=4)
        samtal.samtal("finish-restore")
    else:
        samtal.samtal("backup", tmp_path / "noon")
        if how == "into an empty folder":
            samtal.destroy_folder()
        backup = "night" if how == "from before the request" else "noon"
        output = samtal.samtal("restore", "--replace", tmp_path / backup)
        assert "Erasures whose wait begins again today: 1." in output
    assert erasure_day(samtal, STAYS) == clock.today() + timedelta(days=14)


def test_withdrawn_request_erases_nobody(samtal: Installation, tmp_path: Path) -> None:
    request_erasure(samtal, STAYS)
    samtal.samtal("backup", tmp_path / "noon")
    void_departure_of(samtal, STAYS)
    for _ in range(2):
        samtal.samtal("restore", "--replace", "--without-backup", tmp_path / "noon")
        assert erasure_day(samtal, STAYS) is None


def test_undoing_a_restore_repeats_no_end_that_was_taken_back(
    samtal: Installation, tmp_path: Path
) -> None:
    with transaction(samtal, "membership") as session:
        role_id = start_role(session, lock_tree(session), role_request(STAYS)).value.id
    request_erasure(samtal, STAYS)
    samtal.samtal("backup", tmp_path / "noon")
    void_departure_of(samtal, STAYS)
    with transaction(samtal, "membership") as session:
        set_union_consent(session, session.get_one(Member, STAYS), agreed=True)
    samtal.samtal("restore", "--replace", tmp_path / "noon")
    samtal.samtal("backup", tmp_path / "next night")
    [replaced] = tmp_path.glob("replaced-*.backup")

    samtal.samtal("restore", "--replace", replaced)

    with transaction(samtal, "membership") as session:
        assert session.get_one(Member, STAYS).status == "member"
        assert session.get_one(HeldRole, role_id).ended_on is None
        assert session.get(UnionConsent, STAYS) is not None


def test_going_further_back_repeats_the_removals_again(
    samtal: Installation, tmp_path: Path
) -> None:
    with transaction(samtal, "membership") as session:
        role_id = start_role(session, lock_tree(session), role_request(STAYS)).value.id
        set_union_consent(session, session.get_one(Member, STAYS), agreed=True)
    samtal.samtal("backup", tmp_path / "morning")
    samtal.samtal("backup", tmp_path / "noon")
    with transaction(samtal, "membership") as session:
        end_role(session, session.get_one(HeldRole, role_id), clock.today())
        set_union_consent(session, session.get_one(Member, STAYS), agreed=False)
        log_access(session, who="fees", members=[STAYS], purpose="Fees", what="read")

    for backup in ("noon", "morning"):
        samtal.samtal("restore", "--replace", tmp_path / backup)

    with transaction(samtal, "membership") as session:
        assert session.get_one(HeldRole, role_id).ended_on == clock.today()
        assert session.get(UnionConsent, STAYS) is None
        assert len(session.scalars(select(Access).filter_by(who="fees")).all()) == 1


@pytest.mark.parametrize("how", ["killed", "failed, and then started empty"])
def test_interrupted_restore_repeats_each_removal_once(
    samtal: Installation, tmp_path: Path, how: str
) -> None:
    with transaction(samtal, "membership") as session:
        role_id = start_role(session, lock_tree(session), role_request(STAYS)).value.id
    samtal.samtal("backup", tmp_path / "noon")
    with transaction(samtal, "membership") as session:
        end_role(session, session.get_one(HeldRole, role_id), clock.today())
        log_access(session, who="fees", members=[STAYS], purpose="Fees", what="read")
    command = ("restore", "--replace", tmp_path / "noon")
    with patch.object(restore, "record_command", side_effect=OSError):
        samtal.samtal(*command, ok=False)
    for service in SERVICES:
        copy_empty_file(service, samtal.home / f"{service}.db")
    with transaction(samtal, "membership") as session:
        apply_units(session)
        if how != "killed":
            session.execute(update(FeedHead).values(created_at=clock.now()))
    if how == "killed":
        (samtal.home / UNFINISHED_RESTORE).touch()

    output = samtal.samtal(*command)

    assert "  roles ended: 1\n" in output
    with transaction(samtal, "membership") as session:
        ends = select(OutboxRow.id).where(OutboxRow.name.contains("role_ended"))
        assert len(session.scalars(ends).all()) == 1
        assert len(session.scalars(select(Access).filter_by(who="fees")).all()) == 1


def test_removals_saved_by_format_2_are_repeated(samtal: Installation, tmp_path: Path) -> None:
    with patch.object(restore, "mark_restored", side_effect=OSError):
        samtal.samtal("restore", "--replace", tmp_path / "night", ok=False)
    file = samtal.home / "removals"
    saved: Any = CIPHER.decrypt(file.read_bytes().splitlines()[0])
    kinds = saved.pop("kinds")
    del saved["log_gaps"]
    file.write_bytes(
        CIPHER.encrypt(saved | kinds["erasures"] | {"valid_keys": kinds["valid_keys"]})
    )
    output = samtal.samtal("restore", tmp_path / "night")
    assert "  people erased: 2\n  passkeys removed: 1\n" in output
    assert "  roles ended\n" in output


def test_restore_says_when_the_party_is_left_without_a_leader(
    samtal: Installation, tmp_path: Path
) -> None:
    with transaction(samtal, "membership") as session:
        request = role_request(STAYS, role="chair", unit="SE")
        start_role(session, lock_tree(session), request)
    samtal.samtal("backup", tmp_path / "noon")
    with transaction(samtal, "membership") as session:
        end_role(session, session.get_one(HeldRole, request.id), clock.today())
    assert "run samtal setup" in samtal.samtal("restore", "--replace", tmp_path / "noon")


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
    output = samtal.samtal("restore", "--replace", tmp_path / "night")
    assert "was damaged. Ask the chairs to repeat them:\n  pictures removed\n" in output


def test_restore_without_newer_data_names_the_day(samtal: Installation, tmp_path: Path) -> None:
    since = f"These decisions from {clock.today()} on"
    later = uuid4()
    with transaction(samtal, "access") as session:
        add_passkey(session, later)
    samtal.samtal("backup", tmp_path / "later")
    samtal.destroy_folder()
    output = samtal.samtal("restore", tmp_path / "night")
    assert f"{since} may be missing" in output
    assert "  roles ended\n" in output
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
def test_access_log_is_whole_after_a_restore(samtal: Installation, tmp_path: Path) -> None:
    with transaction(samtal, "membership") as session:
        log_access(session, who="fees", members=[STAYS], purpose="Before", what="read")
    samtal.samtal("backup", tmp_path / "noon")
    with transaction(samtal, "membership") as session:
        log_access(session, who="fees", members=[STAYS], purpose="After", what="read")

    output = samtal.samtal("restore", "--replace", tmp_path / "noon")

    assert "  readings in the access log: 1\n" in output
    with transaction(samtal, "membership") as session:
        purposes = session.scalars(select(Access.purpose).filter_by(who="fees").order_by(Access.id))
        assert purposes.all() == ["Before", "After"]
    output = samtal.samtal("affected-people", "fees", tmp_path / "people.csv")
    assert "people.csv: 1." in output
    assert "A restore" not in output


@pytest.mark.slow
def test_readings_that_were_not_there_to_copy_are_named(
    samtal: Installation, tmp_path: Path
) -> None:
    samtal.destroy_folder()
    command = ("affected-people", "fees", tmp_path / "people.csv")
    for _ in range(2):  # The second restore replaces data that has the gap.
        samtal.samtal("restore", "--replace", tmp_path / "night")
        output = samtal.samtal(*command, ok=False)
        assert output.count("A restore has removed the readings from") == 1
    assert "A restore" not in samtal.samtal(*command, "--until", "2020-01-01", ok=False)
    samtal.samtal("finish-restore")
    assert "from the time of its backup" in samtal.samtal(*command, ok=False)


def test_reading_that_a_failed_restore_did_not_save_is_named(
    samtal: Installation, tmp_path: Path
) -> None:
    samtal.samtal("backup", tmp_path / "noon")
    with patch.object(restore, "mark_restored", side_effect=OSError):
        samtal.samtal("restore", "--replace", tmp_path / "noon", ok=False)
    samtal.samtal("restore", tmp_path / "night")
    with transaction(samtal, "membership") as session:
        assert len(find_gaps(session, date.min, date.max)) == 1


def test_operator_can_go_on_if_present_data_cannot_be_saved(
    samtal: Installation, tmp_path: Path
) -> None:
    (samtal.home / "metrics.db").unlink()
    command = ("restore", "--replace", tmp_path / "night")
    assert "add --without-backup" in samtal.samtal(*command, ok=False)
    assert "people erased: 2" in samtal.samtal(*command, "--without-backup")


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


def list_copies(session: Session) -> dict[str, list[Any]]:
    """Return the records that still have a copy of somebody's details."""
    queries = {
        "prospects": select(Prospect.unit).where(Prospect.personal.is_not(None)),
        "applications": select(Application.unit).where(Application.personal.is_not(None)),
        "signatures": select(Signature.counted_in),
        "addresses": select(ContactAddress.id),
        "uploads": select(Import.unit).filter_by(is_file_marked_for_deletion=False),
    }
    return {name: sorted(session.scalars(query)) for name, query in queries.items()}


@pytest.mark.parametrize(
    ("erasure", "signatures"),
    [("automatic", 2), ("member", 1), ("pseudonymisation", 1), ("prospect", 1), ("party", 0)],
)
def test_erasure_is_repeated_with_the_reach_that_it_had(
    samtal: Installation, tmp_path: Path, erasure: str, signatures: int
) -> None:
    with closing(Database(f"sqlite:///{samtal.home}/membership.db", "membership")) as database:
        # The restore finds copies only by the installation's own index key.
        vault = Vaults(CIPHER).open(database)
        Upload(database, vault, line("1"))
    with transaction(samtal, "membership") as session:
        member_id = register(session, vault).id
        if erasure != "pseudonymisation":
            leave(session, member_id)
        for unit in (BRANCH, "1281"):
            PetitionDrive(session, vault, unit).sign(may_contact=True)
            Form(session, vault, unit=unit)
            set_contact_address(session, lock_tree(session), vault, unit, ASA["email"])
    samtal.samtal("backup", tmp_path / "later")
    eraser = context.NOTHING.of("a system", "SE" if erasure == "party" else BRANCH, None, ())
    with context.use_context(eraser), transaction(samtal, "membership") as session:
        tree, member = lock_tree(session), session.get_one(Member, member_id)
        if erasure == "automatic":
            erase_automatically(session, tree, [member])
        elif erasure == "pseudonymisation":
            pseudonymise(session, tree, vault, member)
        elif erasure == "prospect":
            prospect = session.scalars(select(Prospect).filter_by(unit=BRANCH)).one()
            erase_prospect(session, prospect)
        else:
            erase_member(session, vault, member, lambda unit: tree.within(unit, eraser.unit or ""))
        left = list_copies(session)
    assert len(left["signatures"]) == signatures

    samtal.samtal("restore", "--replace", tmp_path / "later")

    with transaction(samtal, "membership") as session:
        assert list_copies(session) == left
        assert (session.get_one(Member, member_id).status == "erased") == (erasure != "prospect")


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
    output = samtal.samtal("restore", "--replace", tmp_path / "night")
    assert "was damaged. Ask the chairs to repeat them:\n  mail or calls turned off\n" in output
