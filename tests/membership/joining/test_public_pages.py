"""The content of a unit's public page, and a petition's updates."""

from datetime import timedelta
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Invalid, NotFound
from infra.domain.pictures import Picture, read_file, store_picture
from infra.localisation import clock
from services.membership.joining import public_pages
from services.membership.joining.petitions import descriptions, use_cases
from services.membership.joining.public_pages import (
    PageSettingsRequest,
    describe_page,
    picture_owner,
)
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import close_unit, get_unit, lock_tree
from tests.membership.factories.petitions import PetitionDrive, Travel
from tests.membership.joining.applicants import leave, register


@pytest.fixture
def travel(monkeypatch: pytest.MonkeyPatch) -> Travel:
    start = clock.now()
    return lambda **span: monkeypatch.setattr(clock, "now", lambda: start + timedelta(**span))


@pytest.mark.parametrize(("members", "shown"), [(9, 0), (10, 10), (869, 860), (1299, 1200)])
def test_member_count_is_rounded_down(members: int, shown: int) -> None:
    assert public_pages.round_down(members) == shown


def test_member_count_is_shown_only_by_choice_and_from_ten(session: Session, vault: Vault) -> None:
    members = [
        register(session, vault, name=f"Eva {letter}ek", email=f"{letter}@example.se", phone=None)
        for letter in "BDFGHKLMNP"
    ]
    tree = lock_tree(session)
    assert describe_page(session, tree, "1280").members is None
    for is_shown, count in ((False, None), (True, 10)):
        public_pages.set_page(session, tree, "1280", PageSettingsRequest(shows_members=is_shown))
        assert describe_page(session, tree, "1280").members == count
    leave(session, members[0].id)
    assert describe_page(session, tree, "1280").members is None


def test_page_has_the_open_petitions_of_related_units(session: Session, vault: Vault) -> None:
    own, above, _, closed = (
        PetitionDrive(session, vault, at) for at in ("1280", "skane", "1281", "1280")
    )
    use_cases.close_petition(closed.petition)
    petitions = describe_page(session, own.tree, "1280").petitions
    assert {petition.id for petition in petitions} == {own.petition.id, above.petition.id}


def test_petition_with_the_id_of_a_units_picture_cannot_replace_it(session: Session) -> None:
    unit = picture_owner(lock_tree(session), "1280")
    store_picture(session, unit, "Torget", b"unit", b"")
    store_picture(session, unit._replace(kind="petition"), "Bussen", b"petition", b"")
    assert read_file(session, unit, "large.jpg") == b"unit"


def test_pictures_of_closed_units_and_old_petitions_are_deleted(
    session: Session, vault: Vault, travel: Travel
) -> None:
    drive = PetitionDrive(session, vault, days=0)
    units = [picture_owner(drive.tree, code) for code in ("1280", "1281")]
    for owner in (*units, drive.petition.picture_owner):
        store_picture(session, owner, "Bussen", b"large", b"small")
    close_unit(session, get_unit(session, "1281"), clock.today())
    with pytest.raises(NotFound):
        picture_owner(lock_tree(session), "1281")
    for days, kept in ((364, {units[0].id, drive.petition.id}), (367, {units[0].id})):
        travel(days=days)
        public_pages.delete_expired_pictures(session, lock_tree(session))
        assert set(session.scalars(select(Picture.id))) == kept


def test_signed_petition_gets_dated_updates(session: Session, vault: Vault, travel: Travel) -> None:
    drive = PetitionDrive(session, vault)
    first = uuid4()
    second = uuid4()
    day = clock.today()
    drive.sign()
    use_cases.write_update(drive.petition, first, "Linje 131")
    travel(days=2)
    use_cases.write_update(drive.petition, second, "Regionen har svarat.")
    use_cases.write_update(drive.petition, first, "Linje 113")
    shown = descriptions.describe_petition(session, drive.tree, drive.petition)
    assert [(update.written_on, update.text) for update in shown.updates] == [
        (clock.today(), "Regionen har svarat."),
        (day, "Linje 113"),
    ]
    assert shown.revision == 1
    assert shown.online == 1

    use_cases.delete_update(drive.petition, first)
    for _ in range(19):
        use_cases.write_update(drive.petition, uuid4(), "Mer")
    with pytest.raises(Invalid):
        use_cases.write_update(drive.petition, uuid4(), "För mycket")
