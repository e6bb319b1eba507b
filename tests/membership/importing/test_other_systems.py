"""Imports other systems' exports, and checks who becomes a member, has paid and gets mail."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.bounces import BouncedAddress, remove_bounces
from services.membership.member_details.contact_flags import (
    CallChoice,
    OptOut,
    OptOutRequest,
    opt_out,
    record_opt_outs,
)
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.privacy.export import export_member
from services.membership.register.correspondence.letters import address_letters
from services.membership.register.lists.search import SearchRequest, search_members
from tests.membership.factories.changes import Changes
from tests.membership.factories.exports import EXPORTS
from tests.membership.factories.fee_files import read_fee_list
from tests.membership.factories.mail import recipients
from tests.membership.factories.members import published_events, seed_member
from tests.membership.factories.uploads import OPERATOR, Upload

pytestmark = pytest.mark.slow

LAYOUTS = (EXPORTS / "layouts.txt").read_text("utf-8").split("\n\n# ")[1:]
BRANCH = replace(OPERATOR, unit="1280")


@pytest.fixture
def upload(database: Database, vault: Vault):
    def read(*lines: str, caller=BRANCH, **more) -> Upload:
        return Upload(database, vault, content="\n".join(lines).encode(), caller=caller, **more)

    return read


@pytest.fixture
def export(upload, monkeypatch: pytest.MonkeyPatch):
    """Upload one of the files, on the day on which they were made."""
    monkeypatch.setattr(clock, "now", lambda: datetime(2026, 12, 22, 12, tzinfo=UTC))
    return lambda name, **more: upload((EXPORTS / name).read_text("utf-8"), **more)


def members(database: Database, vault: Vault) -> dict[str, Member]:
    with database.read_only() as session:
        everybody = session.scalars(select(Member)).all()
        session.expunge_all()
    return {vault.decrypt(member.personal)["name"].split()[0]: member for member in everybody}


def mailed(database: Database, vault: Vault) -> set[str]:
    """Return the first names of those whom membership lets mail send a mailing to."""
    ids = [member.id for member in members(database, vault).values()]
    reached = recipients(database, vault, *ids).recipients
    return {str(recipient.first_name) for recipient in reached if not recipient.opted_out_at}


def open_questions(upload: Upload) -> list[str]:
    return [key for key, finding in upload.findings.items() if finding.is_open]


def standings(database: Database, vault: Vault) -> list[set[str]]:
    """Describe each current member as `layouts.txt` does, in the order of their first names."""
    with database.read_only() as session:
        opt_outs = session.execute(select(OptOut.member_id, OptOut.channel)).all()
        bounced = session.scalars(select(BouncedAddress.person_id)).all()
    return [
        {"member"}
        | {f"no {channel}" for member_id, channel in opt_outs if member_id == member.id}
        | ({f"paid {member.paid_until}"} if member.paid_until else set())
        | ({"exempt"} if member.is_fee_exempt else set())
        | ({"bounced"} if member.id in bounced else set())
        for _, member in sorted(members(database, vault).items())
        if member.status == "member"
    ]


@pytest.mark.usefixtures("export")
@pytest.mark.parametrize("layout", LAYOUTS, ids=lambda layout: layout.partition("\n")[0])
def test_layout_is_read_rightly_with_only_the_needed_questions(
    database: Database, vault: Vault, upload, layout: str
) -> None:
    lines = layout.splitlines()[1:]
    answers = dict(line[2:].split(" = ") for line in lines if line.startswith("?"))
    header, *rows = (line.split(" => ") for line in lines if not line.startswith("?"))
    file = upload(*header, *(cells for cells, _ in rows))

    given: dict[str, str] = {}
    while asked := open_questions(file.preview(given)):
        assert set(asked) <= answers.keys() - given.keys()
        given |= {key: answers[key] for key in asked}
    file.apply()

    assert given == answers
    assert standings(database, vault) == [
        set(truth.split(", ")) for _, truth in rows if truth != "gone"
    ]


def test_mailing_list_adds_no_members_unasked(database: Database, vault: Vault, upload) -> None:
    seed_member(database, vault, name="Al Ek", email="al@example.org")
    rows = "al@example.org,Al,Ek,2024-02-03 09:00:00", "bo@example.org,Bo,Ek,2024-02-03 09:00:00"
    file = upload("Email Address,First Name,Last Name,UNSUB_TIME", *rows).preview()
    assert open_questions(file) == ["subscribers"]
    assert file.findings["subscribers"].choices[0].consequence == "Bo Ek will be a member."

    assert file.preview({"subscribers": "skip"}).findings["subscribers"].answer == "skip"
    assert file.apply().statuses == ["changed", "rejected"]
    assert standings(database, vault) == [{"member", "no mail"}]


def test_answer_that_a_status_means_paid_this_year_is_not_remembered(upload) -> None:
    lines = "Medlemsnr;Namn;Status", "1;Bo Ek;Betald"
    upload(*lines).preview({"meaning:Status: betald": "paid"}).apply()
    assert open_questions(upload(*lines).preview()) == ["meaning:Status: betald"]


def test_answers_about_amounts_and_exemptions_are_not_remembered(upload) -> None:
    header = "Medlemsnr;Namn;Avgift 2026;Typ"
    answers = {"paid_amount:Avgift 2026": "paid"}
    answers["exemption:Typ: befriad"] = "exempt"
    upload(header, "1;Bo Ek;200;Befriad").preview(answers).apply()
    assert open_questions(upload(header, "2;Al Ek;200;Befriad").preview()) == list(answers)


@pytest.mark.parametrize(
    ("header", "cells", "street"),
    [
        ("Strasse;Hausnummer", "Provgatan;1", "Provgatan 1"),
        ("Gata;Gatunr;c/o", "Provgatan;12 B;Alm", "c/o Alm, Provgatan 12 B"),
        ("Gata;Husnummer", "Provgatan 12B;12b", "Provgatan 12B"),
        ("House number;Street", "12a;Main Street", "12a Main Street"),
    ],
)
def test_street_and_number_form_one_address(
    database: Database, vault: Vault, upload, header: str, cells: str, street: str
) -> None:
    upload(f"Medlemsnr;Namn;{header}", f"7;Bo Ek;{cells}").preview().apply()
    assert vault.decrypt(members(database, vault)["Bo"].personal)["street"] == street


def test_civicrm_export_keeps_statuses_and_opt_outs(
    database: Database, vault: Vault, export
) -> None:
    file = export("civicrm.csv").preview()
    fields = {column.name: column.field for column in file.table.columns}
    assert [name for name, field in fields.items() if field == "email"] == ["Email"]
    assert fields["Membership Status"] == "reason"
    assert fields["Membership Expiration Date"] == "paid_until"
    assert open_questions(file) == ["meaning:Membership Status: expired"]
    with pytest.raises(Conflict, match="no safe default"):
        file.apply()

    file.preview({"meaning:Membership Status: expired": "unpaid"}).apply()

    people = members(database, vault)
    assert {name: member.reason for name, member in people.items()} == {
        "Aina": None,
        "Bror": None,
        "Cilla": "death",
        "Dan": "own_request",
        "Elin": "unpaid",
    }
    assert people["Cilla"].left_on == date(2026, 5, 1)
    assert people["Aina"].paid_until == date(2026, 12, 31)
    assert mailed(database, vault) == {"Aina"}
    with database.read_only() as session:
        assert session.get_one(CallChoice, people["Bror"].id).do_not_call
    again = export("civicrm.csv").preview()
    assert again.statuses == ["unchanged"] * 5
    assert open_questions(again) == []


def test_member_abroad_keeps_country_and_postcode(database: Database, vault: Vault, export) -> None:
    export("abroad.csv", caller=OPERATOR).preview().apply()

    greta = vault.decrypt(members(database, vault)["Greta"].personal)
    [letter] = address_letters([greta], "").letters
    assert letter.postal_code == "10115"
    assert letter.city == "Berlin"
    assert letter.country == "DE"
    assert export("abroad.csv", caller=OPERATOR).preview().statuses == ["unchanged"]


def test_member_who_moves_home_loses_the_country(
    database: Database, vault: Vault, export, upload
) -> None:
    export("abroad.csv", caller=OPERATOR).preview().apply()
    at_home = "Medlemsnr;Adress;Postnummer;Postort;Land\n9601;Storgatan 1;45130;Uddevalla;\n"

    upload(at_home, caller=OPERATOR).preview().apply()

    greta = vault.decrypt(members(database, vault)["Greta"].personal)
    assert greta["postal_code"] == "451 30"
    assert greta.get("country") is None
    assert upload(at_home, caller=OPERATOR).preview().statuses == ["unchanged"]


def test_address_at_home_is_unchanged_in_a_second_file(
    database: Database, vault: Vault, upload
) -> None:
    lines = (
        "Medlemsnr;Namn;Näradress;Postnummer;Postanstalt;Land",
        "7;Tove Ö;Torget 1;SE-21119;Malmö;Sverige",
    )
    upload(*lines).preview().apply()

    tove = vault.decrypt(members(database, vault)["Tove"].personal)
    assert tove["street"] == "Torget 1"
    assert tove["postal_code"] == "211 19"
    assert tove["city"] == "Malmö"
    assert tove["country"] is None
    assert upload(*lines).preview().statuses == ["unchanged"]


def test_action_networks_unsubscribed_get_no_mail(database: Database, vault: Vault, export) -> None:
    file = export("action-network.csv").preview()
    question = file.findings["meaning:can2_subscription_status: unsubscribed"]
    assert str(question.choices[0].consequence).startswith("Bror Nätsson will get no mailings")
    file.apply()
    assert mailed(database, vault) == {"Aina"}


@pytest.mark.parametrize(
    ("answer", "day"),
    [
        ("until", date(2026, 12, 19)),
        ("year_end", date(2026, 12, 31)),
        ("twelve_months", date(2027, 12, 18)),
    ],
)
def test_day_of_payment_is_asked_about(
    database: Database, vault: Vault, export, answer: str, day: date
) -> None:
    file = export("paid-on.csv").preview()
    question = file.findings["paid_day:Betald"]
    assert question.is_open
    assert (
        question.choices[0].consequence == "Daga Betalsson will have paid until 14 February 2026."
    )
    file.preview({question.key: answer}).apply()
    assert members(database, vault)["Dagb"].paid_until == day


def test_future_member_is_left_for_a_later_file(database: Database, vault: Vault, export) -> None:
    file = export("future.csv", caller=OPERATOR).preview()
    assert "left for a later file" in file.findings["future_member"].title
    file.apply()
    assert list(members(database, vault)) == ["Fa"]


@pytest.mark.parametrize("status", ["", "Utträdd", "Egen begäran"])
def test_future_departure_gives_a_warning_and_changes_no_membership(
    database: Database, vault: Vault, upload, status: str
) -> None:
    header = "Medlemsnr;Namn;Utträdesdatum;Status"
    left_on = date(2024, 12, 1)
    upload(header, "1;Al Ek;;", f"2;Bo Ek;{left_on};Egen begäran").preview().apply()
    tomorrow = clock.today() + timedelta(days=1)
    lines = [f"{person};{tomorrow};{status}" for person in ("1;Al Ek", "2;Bo Ek", "3;Cy Ek")]

    file = upload(header, *lines).preview()
    assert "are in the future" in file.findings["future_departure:left_on"].title
    assert file.statuses == file.apply().statuses == ["unchanged", "rejected", "created"]

    days = {name: member.left_on for name, member in members(database, vault).items()}
    assert days == {"Al": None, "Bo": left_on, "Cy": None}


def test_death_ends_the_membership_today_despite_a_future_day(
    database: Database, vault: Vault, upload
) -> None:
    header = "Medlemsnr;Namn;Utträdesdatum;Status"
    tomorrow = clock.today() + timedelta(days=1)
    upload(header, "1;Al Ek;;").preview().apply()

    file = upload(header, f"1;Al Ek;{tomorrow};Avliden").preview()
    assert list(file.findings) == ["departures", "impossible:left_on", "no_leaving_day:left_on"]
    file.apply(ended=1)

    member = members(database, vault)["Al"]
    assert member.left_on == clock.today()
    assert member.reason == "death"


@pytest.mark.parametrize(("days", "words"), [(0, "will have left"), (1, "will remain a member")])
def test_question_about_a_day_promises_no_future_departure(upload, days: int, words: str) -> None:
    file = upload("Medlemsnr;Namn;Dag", f"1;Al Ek;{clock.today() + timedelta(days=days)}")
    question = file.preview(fields=["member_number", "name", "paid_until"]).findings["paid_day:Dag"]
    assert words in next(
        choice.consequence for choice in question.choices if choice.value == "left"
    )


def test_file_neither_turns_mail_on_nor_repeats_itself(
    database: Database, vault: Vault, upload
) -> None:
    header = "Namn;E-post;Nyhetsbrev;Studsar"
    people = "Al Ek;al@example.org;{};Nej", "Bo Ek;bo@example.org;Ja;{}"
    upload(header, people[0].format("Ja"), people[1].format("Nej")).preview().apply()
    refusals = header, people[0].format("Nej"), people[1].format("Ja")

    rows = upload(*refusals).preview().apply().rows
    assert [row.fields for row in rows] == [["refuses_mail"], ["has_bounced"]]
    upload(header, people[0].format("Ja"), people[1].format("Nej")).preview().apply()
    assert mailed(database, vault) == set()

    with database.transaction() as session:
        remove_bounces(session, session.scalars(select(BouncedAddress.person_id)).one())
    assert upload(*refusals).preview().apply().statuses == ["unchanged"] * 2
    assert [name for name, _ in published_events(database)].count("opt_out_recorded") == 1


def test_left_out_column_is_asked_about_and_can_be_read(
    database: Database, vault: Vault, upload
) -> None:
    rows = [f"{n};Bo{n} Ek;" for n in range(1, 40)]
    file = upload("Medlemsnr;Namn;Avliden", *rows, "40;Al Ek;x")
    fields = ["member_number", "name", None]
    assert open_questions(file.preview(fields=fields)) == ["left_out:Avliden"]
    file.preview({"left_out:Avliden": "read"}, fields).apply()
    assert members(database, vault)["Al"].reason == "death"


def test_answer_about_a_note_is_not_remembered(upload) -> None:
    lines = "Medlemsnr;Namn;Anteckning", "1;Bo Ek;Maken avliden", "2;Al Ek;Ej medlem"
    answers = {
        "remark:Anteckning: avliden": "nothing",
        "remark:Anteckning: ej medlem": "not_member",
    }
    assert upload(*lines).preview(answers).apply().statuses == ["created", "rejected"]
    assert open_questions(upload(*lines).preview()) == list(answers)


def test_unpaid_period_is_not_taken_as_paid(database: Database, vault: Vault, upload) -> None:
    end = date(clock.today().year + 1, 6, 30)
    file = upload("Medlemsnr;Namn;Betald;Giltig till", f"1;Bo Ek;Nej;{end}", f"2;Al Ek;Ja;{end}")
    assert open_questions(file.preview()) == ["unpaid_period"]
    file.preview({"unpaid_period": "skip"}).apply()
    assert [members(database, vault)[name].paid_until for name in ("Bo", "Al")] == [None, end]


@pytest.mark.parametrize("is_fees_only", [True, False])
def test_number_matches_without_its_zeros(
    database: Database, vault: Vault, upload, is_fees_only: bool
) -> None:
    for number, name in (("004200", "Al Ek"), ("07", "Bo Ek"), ("007", "Cia Ek")):
        seed_member(database, vault, member_number=number, name=name)
    day = date(clock.today().year, 12, 31)
    file = upload("Medlemsnr;Betald till", f"4200;{day}", f"7;{day}", is_fees_only=is_fees_only)
    assert file.preview().apply().statuses == ["changed", "rejected"]
    assert vault.decrypt(members(database, vault)["Al"].personal)["member_number"] == "004200"
    with database.read_only() as session:
        searches = (SearchRequest(member_number=number) for number in ("4200", "7", "07"))
        hits = [
            search_members(session, load_tree(session), vault, "SE", search) for search in searches
        ]
    assert list(map(len, hits)) == [1, 0, 1]


def test_number_without_zeros_restores_no_erased_member(
    database: Database, vault: Vault, upload
) -> None:
    do = Changes(database, vault)
    seed_member(database, vault, member_number="1")
    do.leave(erased := seed_member(database, vault, member_number="0042"))
    do.erase(erased)
    assert "removed" in upload("Medlemsnr;Namn", "42;Bo Ek").preview().findings


@pytest.mark.parametrize(
    ("is_fees_only", "cause"), [(True, "other_numbers:member_number"), (False, "namesakes")]
)
def test_other_numbers_are_shown_with_an_example(
    database: Database, vault: Vault, upload, is_fees_only: bool, cause: str
) -> None:
    seed_member(database, vault, member_number="M-42", name="Bo Ek")
    finding = (
        upload("Medlemsnr;Namn", "42;Bo Ek", is_fees_only=is_fees_only).preview().findings[cause]
    )
    assert finding.examples[0].text == "Bo Ek: 42 ≠ M-42"
    assert finding.is_open == (not is_fees_only)


@pytest.mark.parametrize(("numbered", "in_file"), [(8, 1), (5, 4)])
def test_file_of_a_minority_is_not_complete(
    database: Database, vault: Vault, upload, numbered: int, in_file: int
) -> None:
    for n in range(1, 41):
        seed_member(database, vault, member_number=str(n) if n <= numbered else None)
    file = upload("Medlemsnr;Ort", *(f"{n};Lund" for n in range(1, in_file + 1))).preview().apply()
    assert file.state.is_complete is False
    assert read_fee_list(Changes(database, vault), "missing") == []


def test_capitals_are_mended_but_replace_no_spelling(
    database: Database, vault: Vault, upload
) -> None:
    seed_member(database, vault, member_number="1", name="Bo McLeod")
    lines = "Medlemsnr;Namn", "1;BO MCLEOD", "2;LEILA LÅTSASKVIST"
    upload(*lines).preview().apply()
    names = {vault.decrypt(member.personal)["name"] for member in members(database, vault).values()}
    assert names == {"Bo McLeod", "Leila Låtsaskvist"}


def test_officers_opt_out_applies_at_once_and_is_erased(
    any_database: Database, vault: Vault
) -> None:
    member_id = seed_member(any_database, vault, email="bo@example.org")
    with any_database.transaction() as session:
        opt_out(session, session.get_one(Member, member_id), OptOutRequest(mail=True, calls=True))
        flags = export_member(session, vault, member_id)["contact_flags"]
    assert {flag["kind"] for flag in flags} == {"opt_out_mail", "opt_out_calls", "call_choice"}
    assert mailed(any_database, vault) == set()

    do = Changes(any_database, vault)
    do.leave(member_id)
    do.erase(member_id)
    with any_database.read_only() as session:
        assert session.scalars(select(OptOut)).all() == []


@pytest.mark.parametrize("heading", ["Vill inte ha utskick", "Wants no mailings"])
def test_exported_opt_out_is_imported_without_widening_a_known_one(
    database: Database, vault: Vault, upload, heading: str
) -> None:
    upload("Medlemsnr;Namn", "1;Anna Prov", "2;Bo Prov").preview().apply()
    anna = members(database, vault)["Anna"]
    with database.transaction() as session:
        record_opt_outs(session, [(anna.id, "mailings")])

    upload(f"Medlemsnr;Namn;{heading}", "1;Anna Prov;TRUE", "2;Bo Prov;TRUE").preview().apply()

    assert standings(database, vault) == [{"member", "no mailings"}, {"member", "no mail"}]
