"""Tests that no column of another system's export changes or hides a person's standing unasked."""

import pytest

from services.membership.importing.field_types import FIELD_TYPES
from services.membership.importing.files.column_values import judge_columns
from services.membership.importing.files.days import Days
from services.membership.importing.files.member_cells import Cells
from services.membership.importing.files.reader import Describe, Task, run_task

DAY = "2024-05-06 10:11:12"


def outcome(header: str, text: str, *others: str) -> str:
    """Return `asked` if the cell raises an open question, or else the fields that it sets."""
    proposed, decisive = judge_columns({header: [*filter(None, (text, *others))]}, FIELD_TYPES, {})
    cells = Cells(Days([text], {}), {})
    if field := proposed.get(header):
        cells.read(field, text, header)
    elif header in decisive:
        cells.statuses.read_left_out(decisive[header], text, header)
    else:
        cells.statuses.read_free_text(text, header)
    cells.combine()
    return "asked" if any(finding.is_open for finding in cells.findings) else " ".join(cells.values)


CELLS = {
    "refuses_mail": [
        *(("Ej utskick", "Ja"), ("Nyhetsbrev", "Nej"), ("Vill ha e-post", "0"), ("Inga mejl", "x")),
        *(("UNSUB_TIME", DAY), ("Status", "unsubscribed"), ("Email Marketing", "Unsubscribed")),
        *(("email_opt_in", "false"), ("unsubscribed_at", DAY), ("Subscribed to emails", "No")),
        *(("Receiving emails disabled", "Yes"), ("EMAIL_BLACKLISTED", "true"), ("optedOut", "1")),
        ("Member emails and newsletters", "No"),
    ],
    "refuses_calls": [("do_not_call", "true"), ("Ring ej", "x"), ("Får ringas", "Nej")],
    "refuses_mail refuses_calls": [("do_not_contact", "true"), ("Får kontaktas", "Nej")],
    "has_bounced": [
        *(("CLEAN_TIME", DAY), ("email1_is_bad", "true"), ("On Hold", "1"), ("Status", "cleaned")),
        *(("Email delivery disabled", "Yes"), ("E-post studsar", "Ja")),
    ],
    "reason": [("is_deceased", "true"), ("Avliden", "x"), ("Medlemsstatus", "Utesluten")],
    "reason left_on": [("Sterbetag", "03.04.2024")],
    "left_on": [("Austritt", "31.12.2023")],
    "paid_until": [("Renewal due", "2024-03-01"), ("Betald", "2024-12-31")],
    "asked": [
        *(("Membership status", "Lapsed"), ("Status", "Pending - New"), ("Status", "Vilande")),
        *(("Status", "2"), ("Status", "Betald"), ("Archived", "Yes"), ("Medlem", "Nej")),
        *(("Utträdd", "x"), ("Aktiv", "0"), ("Kündigung", "01.02.2024"), ("Nyhetsbrev", "", "x")),
        *(("E-post", "Nej", "Ja"), ("Utskick undanbedes", "Ja"), ("Not unsubscribed", "0")),
        *(("Betaldatum", "2024-02-14"), ("Last payment date", DAY), ("Betalstatus", "Betald")),
        *(("Medlem t.o.m.", "2023-12-31"), ("Membership End Date", "2024-01-31"), ("Fee", "25")),
        *(("Anteckning", "Avliden i maj"), ("Notes", "do not call"), ("Typ", "Ej medlem")),
        *(("Avliden", "1970-01-01", DAY), ("Avliden", "19000101", DAY)),
        *(("Namn", "Bo Ek (avliden)"), ("Obetald 2024", "x"), ("Payment due", "2099-01-31")),
        *(("TAGS", "volunteer, opt-out"), ("Utträde", "okänt när", "2020-01-01", "2021-01-01")),
        *(
            ("Ej utskick", "enligt brev"),
            ("Subscription status", "paused"),
            ("Paid to", "1/2/2024"),
        ),
    ],
    "": [
        *(("Ej utskick", "Nej"), ("Nyhetsbrev", "Ja"), ("OPTIN_TIME", DAY), ("Do Not Sms", "1")),
        *(("email2_is_bad", "true"), ("Email Greeting", "Dear Bo"), ("Status", "subscribed")),
        *(
            ("Deceased", "0"),
            ("Betalningsvillkor", "30 dagar"),
            ("Anteckning", "Ring ej efter 19"),
            ("ID", "17"),
        ),
        *(
            ("UNSUB_CAMPAIGN_TITLE", "Maj"),
            ("Preferred Mail Format", "HTML"),
            ("Phone Type", "Mobile"),
        ),
    ],
}


@pytest.mark.parametrize(
    ("cell", "expected"), [(cell, name) for name, cells in CELLS.items() for cell in cells], ids=str
)
def test_cell_is_understood_or_asked_about(cell: tuple[str, ...], expected: str) -> None:
    assert outcome(*cell) == expected


@pytest.mark.parametrize(
    ("samples", "fields"),
    [
        (
            {"MedlemsID": ["4200"], "Organisation": ["Lunds arbetarekommun"]},
            ["member_number", "unit"],
        ),
        (
            {"Kundnr": ["17"], "Organisation": ["Dalby S-förening"]},
            ["member_number", "association"],
        ),
        (
            {"Kundnr": ["17"], "Medlemsnr": ["4"], "Organisation": ["Volvo"]},
            [None, "member_number", None],
        ),
        ({"MedlemsID": ["0b6f3c1e-5d1a-4c53-9a55-0a8f2f6d7c11"]}, ["id"]),
        ({"Signature Email": [], "E-post": [], "Källa": ["webben"]}, [None, "email", None]),
    ],
)
def test_column_is_judged_by_its_values(samples: dict, fields: list) -> None:
    proposed, _ = judge_columns(samples, FIELD_TYPES, {})
    assert [proposed.get(header) for header in samples] == fields


def test_remembered_field_must_fit_the_new_values() -> None:
    assert judge_columns({"Info": ["Gatan"]}, FIELD_TYPES, {"Info": "paid_until"})[0] == {}


@pytest.mark.parametrize(
    ("text", "is_bank"),
    [
        ('<?xml version="1.0"?>\n<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.054">', True),
        ("01BGMAX               0120240506101112000000P\n050009912346          SEK", True),
        (":20:1\n:25:5000\n:60F:C240506SEK100,00", True),
        (
            "Datum;Avsändare;Mobilnummer;Belopp;Meddelande\n2024-05-06;Bo Ek;0701740605;300;Hej",
            True,
        ),
        ("* Swish\nBokföringsdag,Namn,Belopp (SEK)\n2024-05-06,Bo Ek,300", True),
        ("Medlemsnr;Namn;Belopp;Referens\n1;Bo Ek;300;77", False),
    ],
)
def test_bank_file_is_sent_to_the_fee_system(text: str, is_bank: bool) -> None:
    step = Describe(name="describe", remembered={})
    task = Task(
        source="upload", file_name="members.csv", fields=list(FIELD_TYPES), layout={}, step=step
    )
    (message,) = run_task(task, text.encode())
    problem = message.get("problem", {})
    assert problem.get("kind") == ("bank_file" if is_bank else None)
    assert problem.get("can_retry") is (False if is_bank else None)
