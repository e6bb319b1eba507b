"""Tests that replacing the key for blind indexes shuts out the old key and loses nothing."""

import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from unittest.mock import patch
from uuid import uuid4

import pytest
from cryptography.fernet import Fernet
from sqlalchemy import delete, select

from infra.core.errors import NotFound
from infra.database import Database
from infra.security.encryption import Cipher
from services.membership.importing import row_lists, schemas
from services.membership.importing.stored_rows import ImportRow
from services.membership.joining import personal_links
from services.membership.joining.prospects.mail_list import has_withdrawn_consent
from services.membership.member_details.index_keys import BlindKey, Vaults
from services.membership.member_details.matches import Erased
from services.membership.member_details.member import Member
from services.membership.member_details.name_index import NameWord
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import Vault
from services.membership.panel.tokens import new_token, signed_unit
from services.membership.privacy import index_rotation
from services.membership.privacy.erasure import erase_member
from services.membership.register.correspondence.recipients import address_id
from services.membership.register.fee_system import changes
from services.membership.register.opt_outs.contact_updates import WithdrawalData, apply_withdrawals
from tests.membership.factories.members import (
    JOINED,
    count_members,
    create_member,
    join_request,
    register_member,
)
from tests.membership.factories.prospects import create_prospect
from tests.membership.factories.uploads import Upload, line
from tests.support.process import PROJECT

pytestmark = pytest.mark.slow

OLD, NEW, NEWEST = (Fernet.generate_key().decode() for _ in range(3))
LEFT = {"left_on": date(2024, 6, 1), "reason": "unpaid"}


def rotate(database: Database, *keys: str) -> Vault:
    """Replace the index key, and return the vault of a service that starts afterwards."""
    cipher = Cipher([*keys, NEW, OLD])
    with database.transaction() as session:
        index_keys = index_rotation.next_index_keys(session, cipher)
        assert index_keys
        index_rotation.advance_indexes(session, cipher, index_keys)
    return Vaults(cipher).open(database)


@pytest.fixture
def old(database: Database) -> Vault:
    return Vaults(Cipher([OLD])).open(database)


@pytest.fixture
def either(any_database: Database) -> Iterator[Database]:
    """Yield each kind of database, and delete the keys, since tests share the one on PostgreSQL."""
    yield any_database
    with any_database.transaction() as session:
        session.execute(delete(BlindKey))


def test_only_the_new_key_finds_people(either: Database, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(index_rotation, "BATCH_SIZE", 2)
    old = Vaults(Cipher([OLD])).open(either)
    emails = {create_member(either, old, email=f"{n}@example.se").id: n for n in range(3)}
    asa = create_member(either, old, name="Åsa Ek", email="3@example.se").id
    with either.transaction() as session:
        session.add(
            changes.UnsentChange(
                member_id=asa, field="unit", former="1281", changed_on=JOINED, status="new"
            )
        )
        before = {"city": "Lund", "member_number": "7"}
        changes.note_details(session, old, asa, before, before | {"city": "Malmö"})

    new = rotate(either)
    emails |= {asa: 3, create_member(either, new, email="4@example.se").id: 4}

    with either.read_only() as session:
        for member_id, n in emails.items():
            stored = session.scalar(select(Member.email_index).filter_by(id=member_id))
            assert stored == new.index("email", f"{n}@example.se")
            assert stored != old.index("email", f"{n}@example.se")
        words = set(session.scalars(select(NameWord.blind_index).filter_by(member_id=asa)))
        assert words == {new.index("name_word", word) for word in ("as", "asa", "ek")}
        city = changes.blind_index_of(new, asa, "city", "Lund")
        assert changes.read_replaced(session, [asa]) == {asa: {"unit": {"1281"}, "city": {city}}}
        assert index_rotation.next_index_keys(session, Cipher([NEW, OLD])) is None


def test_interrupted_replacement_changes_nothing(database: Database, old: Vault) -> None:
    request = join_request()
    register_member(database, old, request)
    failing = patch.object(index_rotation, "store_index_keys", side_effect=KeyboardInterrupt)
    with failing, pytest.raises(KeyboardInterrupt):
        rotate(database)
    assert not register_member(database, old, request).is_new
    assert not register_member(database, rotate(database), request).is_new


def test_request_without_id_is_replayed_after_two_rotations(database: Database, old: Vault) -> None:
    first = join_request(id=None)
    second = join_request(id=None)
    ids = [register_member(database, old, first).value.id]
    ids.append(register_member(database, rotate(database), second).value.id)
    newest = rotate(database, NEWEST)
    replayed = [register_member(database, newest, request).value for request in (first, second)]
    assert [member.id for member in replayed] == ids


def test_same_file_creates_no_duplicates(database: Database, old: Vault) -> None:
    lines = (line("1", "Åsa Ek"), line("", "Bo Alm"))
    assert Upload(database, old, *lines).preview().apply().statuses == ["created"] * 2
    again = Upload(database, rotate(database), *lines).preview().apply()
    assert again.state.counts.unchanged == count_members(database) == 2


def test_earlier_upload_can_still_be_filtered_and_erased(database: Database, old: Vault) -> None:
    member = create_member(database, old, name="Åsa Maria Ek", **LEFT)
    upload = Upload(database, old, line("", "Åsa Maria Ek", unit="")).preview()
    assert upload.statuses == ["rejected"]
    new = rotate(database)
    upload.vault = new
    (finding,) = upload.findings.values()
    with upload.open() as (session, stored):
        query = schemas.ImportRowsQuery(finding=finding.id)
        assert row_lists.list_rows(session, new, upload.caller, stored, query, "Test").items
    with database.transaction() as session:
        erase_member(session, new, session.get_one(Member, member.id), allow_all_units)
        assert session.scalars(select(ImportRow.content)).all() == [b""]


def test_erased_person_stays_erased(database: Database, old: Vault) -> None:
    request = join_request(member_number="7002", **LEFT)
    member = register_member(database, old, request).value
    with database.transaction() as session:
        erase_member(session, old, session.get_one(Member, member.id), allow_all_units)
    new = rotate(database)
    with pytest.raises(Erased):
        register_member(database, new, replace(request, id=None))


def test_prospects_unsubscribe_before_and_after(database: Database, old: Vault) -> None:
    emails = ("Early@example.se", "Late@example.se")
    early, late = (
        WithdrawalData(
            prospect_id=(prospect_id := create_prospect(database, old, email=email, phone=None).id),
            address_id=address_id(prospect_id, old.index("email", email.casefold())),
        )
        for email in emails
    )
    with database.transaction() as session:
        apply_withdrawals(session, old, [early])
    new = rotate(database)
    with database.transaction() as session:
        assert [has_withdrawn_consent(session, new, email) for email in emails] == [True, False]
        apply_withdrawals(session, Vaults(Cipher([NEW, OLD])).open_in(session), [late])
        assert has_withdrawn_consent(session, new, emails[1])


def test_old_key_makes_only_recruiting_links(database: Database, old: Vault) -> None:
    member = create_member(database, old)
    prospect = create_prospect(database, old, email="asa@example.se")
    new = rotate(database)
    with database.transaction() as session:
        for vault in (old, new):
            link = personal_links.get_link(vault, member.id)
            assert personal_links.find_recruiter(session, new, link.token) == str(member.id)
        forged = personal_links.create_invitation_token(old, prospect.id, "asa@example.se")
        with pytest.raises(NotFound):
            personal_links.lock_invited(session, new, forged)
    assert signed_unit(new, new_token(old, uuid4(), "1280"), ["1280"]) is None


def test_every_index_that_becomes_text_or_an_id_is_known() -> None:
    """The test of binary columns cannot see these. Decide what a rotation does with a new one."""
    converted = re.compile(r"""\.index\(f?"([\w.]+)"[^\n]*\)(?:\.hex\(\)|\[:\d+\])""")
    sources = (PROJECT / "services" / "membership").rglob("*.py")
    kinds = {kind for path in sources for kind in converted.findall(path.read_text("utf-8"))}
    never_stored = {"link_address", "proof"}
    assert kinds - never_stored == {
        "edit",
        "import.finding",
        "import.id",
        "member.id",
        "panel_token",
        "secret",
        "unsent",
    }
