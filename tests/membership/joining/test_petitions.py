"""Petitions, with a plain session."""

from collections import Counter
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound, TooManyRequests
from infra.events import outbox
from infra.localisation import clock
from services.membership.joining.petitions import descriptions, signers, use_cases
from services.membership.joining.petitions.models import SignaturesCounted
from services.membership.joining.petitions.signing.forms import MAX_DAILY_MAILS
from services.membership.joining.petitions.signing.mails import mails_to
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details import attempts
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import Vault
from services.membership.organisation.merges import merge_unit
from services.membership.organisation.units import close_unit, get_unit, lock_tree
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.privacy.export import export_member, export_prospect
from tests.membership.factories.petitions import PetitionDrive, Travel
from tests.membership.joining.applicants import ASA, leave, register, requested_mails
from tests.support.secret_mail import code_other_than


@pytest.fixture
def drive(session: Session, vault: Vault) -> PetitionDrive:
    return PetitionDrive(session, vault)


@pytest.fixture
def travel(monkeypatch: pytest.MonkeyPatch) -> Travel:
    start = clock.now()
    return lambda **span: monkeypatch.setattr(clock, "now", lambda: start + timedelta(**span))


@pytest.fixture
def counts(monkeypatch: pytest.MonkeyPatch) -> Counter[tuple[str, int]]:
    """The published changes, by unit and by days from today."""
    today = clock.today()
    totals = Counter[tuple[str, int]]()
    append = outbox.append

    def record(session: Session, *events: Any) -> None:
        for event in events:
            if isinstance(event, SignaturesCounted):
                totals[event.unit, (event.counted_on - today).days] += event.change
        append(session, *events)

    monkeypatch.setattr(outbox, "append", record)
    return totals


def test_signature_counts_only_with_the_right_code(drive: PetitionDrive) -> None:
    token, code = drive.submit()
    assert not drive.confirm(token, code_other_than(code))
    assert not drive.confirm(uuid4().hex, code)
    assert drive.petition.online == 0
    assert drive.names() == []
    assert drive.confirm(token, code)
    assert drive.confirm(token, code)
    assert drive.petition.online == 1
    assert drive.names() == [ASA["name"]]


@pytest.mark.parametrize(
    ("first", "second", "count"),
    [
        ("asa@example.se", "Asa+2@example.se", 1),
        ("asa.oberg@gmail.com", "as.aoberg+2@googlemail.com", 1),
        ("asa.oberg@example.se", "asaoberg@example.se", 2),
    ],
)
def test_only_the_same_mailbox_replaces_a_signature(
    drive: PetitionDrive, first: str, second: str, count: int
) -> None:
    drive.sign(email=first)
    drive.sign(email=second, name=ASA["name"].upper())
    assert drive.petition.online == count
    assert len(drive.rows()) == count
    assert len(set(drive.links())) == count


def test_four_people_sign_from_one_mailbox_with_their_own_links(
    session: Session, drive: PetitionDrive
) -> None:
    names = ["Ada", "Bo", "Cia", "Dan"]
    for form in [drive.submit(name, name=name) for name in names]:
        assert drive.confirm(*form)
    links = drive.links()
    drive.sign(client="again", name="Bo")
    assert drive.names() == names
    assert drive.links() == links
    fifth = drive.submit("Eva", name="Eva")
    with pytest.raises(Conflict, match="signed from this mailbox"):
        drive.confirm(*fifth)

    signature = signers.find_by_link(session, links[1])
    assert signature
    signers.withdraw_signature(session, signature)
    assert drive.confirm(*fifth)
    assert drive.petition.online == 4
    assert drive.names() == ["Ada", "Cia", "Dan", "Eva"]


def test_link_cannot_be_computed_from_the_signers_details(
    session: Session, drive: PetitionDrive
) -> None:
    drive.sign()
    [link] = drive.links()
    signers.withdraw_signature(session, drive.rows()[0])
    drive.sign()
    assert signers.find_by_link(session, link) is None
    assert signers.find_by_link(session, drive.links()[0])


def test_strangers_form_changes_no_signature(session: Session, drive: PetitionDrive) -> None:
    token, _ = drive.submit("owner")
    stranger, code = drive.submit("stranger", name="Falsk", may_contact=True)
    assert drive.confirm(token, code)
    assert not drive.confirm(stranger, code)
    assert drive.names() == [ASA["name"]]
    assert session.scalars(select(Prospect)).all() == []


def test_mailbox_gets_six_mails_over_all_petitions(session: Session, vault: Vault) -> None:
    for number in range(5):
        PetitionDrive(session, vault).submit("robot", email=f"asa+{number}@example.se")
    assert requested_mails(session, "signature_code") == 4
    drive = PetitionDrive(session, vault)
    forms = [drive.submit(f"client {number}") for number in range(4)]
    assert requested_mails(session, "signature_code") == 6
    token, unsent_code = forms[-1]
    assert not drive.confirm(token, unsent_code)
    assert drive.confirm(token, forms[0][1])


def test_signer_who_uses_the_code_of_another_name_is_mailed_their_own_link(
    session: Session, vault: Vault, drive: PetitionDrive
) -> None:
    drive.sign(name="Bo Öberg")
    codes = [drive.submit(f"robot {n}", name="Bo Öberg")[1] for n in range(5)]
    token, _ = drive.submit()
    assert requested_mails(session, "signature_code") == MAX_DAILY_MAILS

    assert drive.confirm(token, codes[0])

    assert requested_mails(session, "signature_code") == MAX_DAILY_MAILS + 1
    [mail] = mails_to(session, vault, [drive.rows()[-1].id])
    signature = signers.find_by_link(session, mail.path.partition("#s=")[2])
    assert signers.describe_own(session, vault, signature).name == ASA["name"]


def test_client_limit_for_all_petitions_stops_a_robot_but_not_others(
    drive: PetitionDrive, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(attempts, "MAX_DAILY_FORMS_PER_CLIENT", 2)
    drive.submit("robot", email="first@example.se")
    PetitionDrive(drive.session, drive.vault, "1281").send("robot", email="second@example.se")
    with pytest.raises(TooManyRequests):
        drive.submit("robot")
    drive.sign(client="neighbour")


@pytest.mark.parametrize("field", use_cases.WORDING)
@pytest.mark.parametrize("on_paper", [False, True])
def test_signature_fixes_the_wording(drive: PetitionDrive, field: str, on_paper: bool) -> None:
    if on_paper:
        drive.change(paper=1)
    else:
        drive.sign()
    with pytest.raises(Conflict, match="signed this wording"):
        drive.change(**{field: "Något annat"}, paper=0)


def test_rewording_voids_forms_that_read_the_old_wording(drive: PetitionDrive) -> None:
    form = drive.submit()
    drive.change(recipient="kommunen")
    assert not drive.confirm(*form)
    with pytest.raises(Conflict, match="reworded"):
        drive.submit()
    drive.sign(revision=2)


def test_closed_petition_takes_only_paper(drive: PetitionDrive) -> None:
    form = drive.submit()
    use_cases.close_petition(drive.petition)
    later = clock.today() + timedelta(days=1)
    for attempt in (
        drive.submit,
        lambda: drive.confirm(*form),
        lambda: drive.change(last_day=later),
    ):
        with pytest.raises(Conflict, match="closed"):
            attempt()
    drive.change(paper=12)
    assert drive.petition.online == 0
    assert drive.petition.paper == 12


@pytest.mark.parametrize("days", [-1, 366])
def test_last_day_is_within_a_year(
    session: Session, vault: Vault, drive: PetitionDrive, days: int
) -> None:
    with pytest.raises(Invalid):
        PetitionDrive(session, vault, days=days)
    with pytest.raises(Invalid):
        drive.change(last_day=clock.today() + timedelta(days=days))


def test_only_confirmed_consent_makes_a_prospect(session: Session, drive: PetitionDrive) -> None:
    drive.sign(email="bo@example.se")
    form = drive.submit(may_contact=True)
    assert session.scalars(select(Prospect.unit)).all() == []
    drive.confirm(*form)
    assert session.scalars(select(Prospect.unit)).all() == ["1280"]


def test_outcome_is_mailed_once_after_the_close(session: Session, drive: PetitionDrive) -> None:
    drive.sign()
    arguments = (session, drive.tree, drive.petition)
    with pytest.raises(Conflict, match="open"):
        use_cases.write_outcome(*arguments, "Den blir kvar.")
    use_cases.close_petition(drive.petition)
    for _ in range(2):
        use_cases.write_outcome(*arguments, "Den blir kvar.")
    with pytest.raises(Conflict, match="already"):
        use_cases.write_outcome(*arguments, "Rösta på oss!")
    assert requested_mails(session, "petition_outcome") == 1


def test_details_are_deleted_90_days_after_the_close(drive: PetitionDrive, travel: Travel) -> None:
    drive.sign()
    drive.submit(email="bo@example.se")
    use_cases.close_petition(drive.petition)
    for days, remaining in ((0, 2), (89, 1), (92, 0)):
        travel(days=days)
        signers.delete_expired_signatures(drive.session)
        assert len(drive.rows()) == remaining
    assert drive.petition.online == 1


def test_closing_the_unit_starts_the_90_days(
    session: Session, vault: Vault, travel: Travel
) -> None:
    drive = PetitionDrive(session, vault, days=365)
    drive.sign()
    close_unit(session, get_unit(session, "1280"), clock.today())
    for days, remaining in ((89, 1), (92, 0)):
        travel(days=days)
        signers.delete_expired_signatures(session)
        assert len(drive.rows()) == remaining


def test_mailed_link_shows_and_withdraws_the_signature(
    session: Session, vault: Vault, drive: PetitionDrive
) -> None:
    form = drive.submit()
    [mail] = mails_to(session, vault, [drive.rows()[0].id])
    token = mail.path.partition("#s=")[2]
    with pytest.raises(NotFound):
        signers.describe_own(session, vault, signers.find_by_link(session, token))
    drive.confirm(*form)
    signature = signers.find_by_link(session, token)
    assert signature
    assert signers.describe_own(session, vault, signature).email == ASA["email"]
    signers.withdraw_signature(session, signature)
    assert drive.petition.online == 0
    assert drive.rows() == []


def test_corrections_cancel_counts_despite_a_merge_of_units(
    session: Session, drive: PetitionDrive, travel: Travel, counts: Counter[tuple[str, int]]
) -> None:
    drive.sign()
    drive.change(paper=400)
    assert counts == {("1280", 0): 401}
    travel(days=3)
    merge_unit(session, get_unit(session, "1280"), "1281")
    drive.tree = lock_tree(session)
    drive.sign(email="bo@example.se")
    drive.change(paper=40)
    signers.withdraw_signature(session, drive.rows()[0])
    assert sorted((unit, count) for (unit, _), count in counts.items()) == [
        ("1280", 40),
        ("1281", 1),
    ]


def test_members_share_open_petitions_of_units_above(session: Session, vault: Vault) -> None:
    drives = [PetitionDrive(session, vault, unit) for unit in ("SE", "1280", "1281", "skane")]
    use_cases.close_petition(drives[-1].petition)
    listed = descriptions.list_open_above(session, drives[0].tree, "1280")
    assert [petition.unit for petition in listed] == ["1280", "SE"]


def test_member_is_exported_and_erased_with_own_signatures(
    session: Session, vault: Vault, drive: PetitionDrive
) -> None:
    member = register(session, vault)
    relative = PetitionDrive(session, vault)
    drive.sign()
    relative.sign(name="Bo Öberg")
    rows: Any = export_member(session, vault, member.id)["signatures"]
    assert [(signature["title"], signature["name"]) for signature in rows] == [
        ("Bussen", ASA["name"])
    ]
    leave(session, member.id)
    erase_member(session, vault, member, allow_all_units)
    assert drive.names() == []
    assert drive.petition.online == 1
    assert relative.names() == ["Bo Öberg"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "relative"),
    [
        ("Martin Ek", "Martina Ek"),
        ("Bodil Ek", "Bo Ek"),
        ("Anna-Karin Ek", "Anna-Lena Ek"),
        ("Erik Martin Ek", "Martin Ek"),
    ],
)
def test_similar_name_at_the_same_address_is_another_signer(
    session: Session, vault: Vault, drive: PetitionDrive, name: str, relative: str
) -> None:
    member = register(session, vault, name=name)
    own = f"{name.split(maxsplit=1)[0].upper()} Berg"
    drive.sign(name=own)
    drive.sign(name=relative)
    rows: Any = export_member(session, vault, member.id)["signatures"]
    assert [signature["name"] for signature in rows] == [own]
    leave(session, member.id)
    erase_member(session, vault, member, allow_all_units)
    assert drive.names() == [relative]


def test_prospect_is_exported_and_erased_with_signatures(
    session: Session, vault: Vault, drive: PetitionDrive
) -> None:
    drive.sign(may_contact=True)
    prospect = session.scalars(select(Prospect)).one()
    rows: Any = export_prospect(session, vault, prospect)["signatures"]
    assert [signature["may_contact"] for signature in rows] == [True]
    erase_prospect(session, prospect)
    assert drive.rows() == []


def test_restore_withdraws_only_signatures_known_to_be_removed(
    drive: PetitionDrive, travel: Travel
) -> None:
    for name in ("kept", "removed"):
        drive.sign(name=name, email=f"{name}@example.se")
    known_until = clock.now()
    travel(hours=1)
    drive.sign(name="newer")
    assert signers.withdraw_all_but(drive.session, {drive.rows()[0].id}, known_until) == 1
    assert drive.names() == ["kept", "newer"]
    assert drive.petition.online == 2


def test_takedown_stops_the_outcome_mail_but_not_withdrawals(drive: PetitionDrive) -> None:
    drive.sign()
    use_cases.close_petition(drive.petition)
    use_cases.write_outcome(drive.session, drive.tree, drive.petition, "Betala här.")
    use_cases.take_down_petition(drive.session, drive.petition, "all")
    [mail] = mails_to(drive.session, drive.vault, [drive.rows()[0].id])
    assert mail.title == "Borttaget"
    assert mail.outcome is None
    assert drive.petition.online == 1
    signature = signers.find_by_link(drive.session, drive.links()[0])
    assert signature
    signers.withdraw_signature(drive.session, signature)
    assert drive.rows() == []


def test_update_that_was_taken_down_is_final(drive: PetitionDrive) -> None:
    use_cases.write_update(drive.petition, key := uuid4(), "Betala här.")
    use_cases.take_down_petition(drive.session, drive.petition, str(key))
    with pytest.raises(Conflict):
        use_cases.write_update(drive.petition, key, "Betala här.")
    with pytest.raises(Conflict):
        use_cases.delete_update(drive.petition, key)
    assert drive.petition.title == "Bussen"
    assert drive.petition.updates[0]["text"] == "Borttaget"


def test_closed_petitions_do_not_crowd_out_open_ones(
    drive: PetitionDrive, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(descriptions, "MAX_OPEN_LISTED", 1)
    use_cases.close_petition(PetitionDrive(drive.session, drive.vault).petition)
    [listed] = descriptions.list_open_above(drive.session, drive.tree, "1280")
    assert listed.id == drive.petition.id
