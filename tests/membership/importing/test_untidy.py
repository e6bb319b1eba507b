"""Tests that an untidy register gets in, with one question for each cause."""

from collections import Counter
from dataclasses import replace

import pytest
from sqlalchemy import select

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.validation.query_strings import Paging
from services.membership.importing import row_lists, schemas
from services.membership.importing.row_lists import export_import_rows
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.roles.models import HeldRole
from tests.membership.factories.members import published_events, seed_member
from tests.membership.factories.uploads import OPERATOR, REGISTER, Upload, appoint

pytestmark = pytest.mark.slow

HEADER = "Medlemsnr;Namn;Kommun;Förening;Uppdrag"


@pytest.fixture
def upload(database: Database, vault: Vault):
    def read(*lines: str, caller=OPERATOR) -> Upload:
        return Upload(database, vault, content="\n".join(lines).encode(), caller=caller)

    return read


def roles(database: Database) -> list[str]:
    with database.read_only() as session:
        tree = load_tree(session)
        held = session.scalars(select(HeldRole))
        return sorted(
            f"{tree.get(held_role.unit).name}: {held_role.title or held_role.role}"
            for held_role in held
        )


def homes(database: Database) -> Counter[str]:
    with database.read_only() as session:
        tree = load_tree(session)
        return Counter(tree.get(unit).name for unit in session.scalars(select(Member.unit)))


def test_real_register_gets_in_with_proposed_answers(database: Database, vault: Vault) -> None:
    first = Upload(database, vault, content=REGISTER.read_bytes()).preview()
    assert {key: finding.rows for key, finding in first.findings.items()} == {
        "new_associations": 193,
        "paid_year": 274,
        "roles": 13,
        "union": 154,
        "unreadable:email": 5,
        "several:email": 1,
        "no_joining_day:joined_on": 6,
    }
    assert first.findings["new_associations"].title == "6 associations do not exist yet"
    assert homes(database) == {}

    assert first.apply().statuses == ["created"] * 300

    assert len(homes(database)) == 3 + 6
    with database.read_only() as session:
        paid = Counter(day and day.year for day in session.scalars(select(Member.paid_until)))
    assert paid == {2025: 30, 2026: 224, 2027: 20, None: 26}
    assert [role for role in roles(database) if role.endswith(": chair")] == [
        "Dalby S-förening: chair",
        "Lund: chair",
        "Norra Fäladens S-förening: chair",
    ]
    assert len(roles(database)) == 14
    again = Upload(database, vault, content=REGISTER.read_bytes()).preview()
    assert again.statuses == ["unchanged"] * 300


@pytest.mark.parametrize(
    ("cell", "expected"),
    [
        ("Ordf. och kassör", ["Dalby: chair", "Dalby: treasurer"]),
        ("Ordförande i arbetarekommunen", ["Lund: chair"]),
        ("Kassör, Lunds arbetarekommun", ["Lund: treasurer"]),
        ("Sekreterare (Dalby)", ["Dalby: secretary"]),
        ("Kassör / f.d. ordförande", ["Dalby: treasurer"]),
        ("f.d. ordförande och kassör", []),
        ("Ordförande 2010-2014", []),
        ("Ordförande, avgått 2019", []),
        ("Ordförnade", ["Dalby: Ordförnade"]),
        ("Ordförande i valberedningen", ["Dalby: Ordförande i valberedningen"]),
        ("Ordförande Malmö", ["Dalby: Ordförande Malmö"]),
        ("Ordförande, valberedningen", ["Dalby: Valberedningen"]),
        ("Kassör, Malmö", ["Dalby: Malmö"]),
        ("Ordförande?", []),
        ("Medlem", []),
        ("ORDF AK o KASS FÖR", ["Dalby: treasurer", "Lund: chair"]),
        ("Revisor AK", ["Lund: Revisor AK"]),
    ],
)
def test_only_certain_role_gives_rights(database: Database, upload, cell: str, expected) -> None:
    assert upload(HEADER, f"1;Bo Ek;Lund;Dalby;{cell}").preview().apply().statuses == ["created"]
    assert roles(database) == expected


@pytest.mark.parametrize("cell", ["Kassör, medlem, f.d.", "Kassör, f.d. ordförande, avgått 2019"])
def test_cell_with_a_lone_former_gives_no_role(database: Database, upload, cell: str) -> None:
    done = upload(HEADER, f"1;Bo Ek;Lund;Dalby;{cell}").preview().apply()
    assert "former_role:roles" in done.findings
    assert roles(database) == []


def test_auditor_and_district_chair_are_outside_the_board(database: Database, upload) -> None:
    upload(
        HEADER, "1;Bo Ek;Lund;;revisor, distriktsordförande, ledamot, kommunalråd"
    ).preview().apply()
    with database.read_only() as session:
        spheres = dict(session.execute(select(HeldRole.title, HeldRole.sphere)).all())
    assert spheres == {
        "Revisor": "off_board",
        "Distriktsordförande": "off_board",
        "Ledamot": "party",
        "Kommunalråd": "public",
    }


def test_rival_chairs_are_asked_and_titles_are_numbered(database: Database, upload) -> None:
    lines = HEADER, "1;Bo Ek;Lund;;ordförande, ledamot", "2;Al Ek;Lund;;ordförande, ledamot"
    first = upload(*lines).preview()
    assert first.findings["doubtful_roles"].rows == 2
    first.apply()
    assert roles(database) == ["Lund: Ledamot", "Lund: Ledamot 2"]
    upload(*lines).preview({"doubtful_roles": "add"}).apply()
    assert roles(database)[2:] == ["Lund: chair", "Lund: chair"]
    assert (
        upload(HEADER, "3;Cia Ek;Lund;;ordförande").preview().findings["doubtful_roles"].answer
        == "skip"
    )


def test_role_is_left_out_with_its_association(database: Database, upload) -> None:
    skipped = upload(HEADER, "1;Bo Ek;Lund;Dalby;ordförande").preview({"new_associations": "skip"})
    assert "role_without_unit:roles" in skipped.apply().findings
    assert homes(database) == {"Lund": 1}
    assert roles(database) == []


def test_holder_gets_further_role_only_when_asked(database: Database, upload) -> None:
    upload(HEADER, "1;Bo Ek;Lund;;kassör").preview({"roles": "invite"}).apply()
    assert "imported" not in published_events(database)[-1][1]
    assert upload(HEADER, "1;Bo Ek;Lund;;ordförande").preview().statuses == ["unchanged"]
    upload(HEADER, "1;Bo Ek;Lund;;ordförande").preview({"more_roles": "add"}).apply()
    assert roles(database) == ["Lund: chair", "Lund: treasurer"]


def test_misspelt_units_are_asked_once_each(database: Database, upload) -> None:
    cells = ["Mlamö;", "Mlamö;", "Lunds arbetarkomun;", "Atlantis;", "Lund;Dalby S-förening"]
    cells += ["Lund;Dalby s-förening", "Lund;Dalbi", "Lund;Östra", "Lund;Västra"]
    first = upload(HEADER, *(f"{n};Bo Ek{n};{cell};" for n, cell in enumerate(cells, 1))).preview()
    assert first.findings["similar_unit:Mlamö"].rows == 2
    assert first.findings["unknown_unit:Atlantis"].answer == "skip"
    assert first.apply().statuses.count("rejected") == 1
    assert homes(database) == {
        "Malmö": 2,
        "Lund": 1,
        "Dalby S-förening": 3,
        "Östra": 1,
        "Västra": 1,
    }


def test_registrar_creates_no_association(database: Database, vault: Vault, upload) -> None:
    caller, _ = appoint(database, vault, "registrar")
    done = upload(HEADER, "1;Bo Ek;Malmö;Centrum;", caller=caller).preview().apply()
    assert "no_association:association" in done.findings
    assert homes(database) == {"Malmö": 2}


def test_guarded_cell_of_holder_is_left_out(database: Database, vault: Vault, upload) -> None:
    caller, _ = appoint(database, vault, "registrar")
    chair, _ = appoint(database, vault, "chair")
    lines = "id;E-post;Betald till", f"{chair.subject};ny@example.org;2026-12-31"
    done = upload(*lines, caller=caller).preview().apply()
    assert done.rows[0].fields == ["paid_until"]
    assert list(done.findings) == ["guarded:email"]


def test_bad_cell_overwrites_nothing(database: Database, vault: Vault, upload) -> None:
    seed_member(database, vault, member_number="1", name="Bo Ek", email="bo@example.org")
    done = upload("Medlemsnr;Förnamn;Efternamn;E-post;Inträde", "1;;Ek;saknas;2099").preview()
    assert done.statuses == ["unchanged"]
    assert list(done.findings) == ["unreadable:email", "impossible:joined_on", "half_name:name"]


def test_repeated_number_stays_with_first_person(upload) -> None:
    lines = HEADER, "1;Bo Ek;Lund;;", "1;Al Ek;Lund;;", "1;Bo Ek;Lund;;", ";;;;", "Summa Lund;3;;;"
    done = upload(*lines).preview().apply()
    assert done.statuses == ["created", "created", "rejected"]
    assert done.findings["repeated:member_number"].rows == 1
    assert upload(*lines).preview().statuses == ["unchanged", "unchanged", "rejected"]


def test_name_alone_makes_no_second_member(database: Database, vault: Vault, upload) -> None:
    seed_member(database, vault, name="Bo Ek")
    done = upload("Namn;Kommun", "Bo Ek;Malmö", "Al Ek;Malmö", "Centrum;").preview()
    assert done.statuses == ["rejected", "created", "rejected"]


def test_wrong_column_is_named_with_its_rows(vault: Vault, upload) -> None:
    first = upload("Medlemsnr;Namn;Kommun;E-post", *(f"{n};Bo Ek;Lund;Gatan {n}" for n in "123"))
    assert first.table.columns[3].field is None
    fields = ["member_number", "name", "unit", "email"]
    finding = first.preview(fields=fields).findings["unreadable:email"]
    assert finding.is_wrong_column
    with first.open() as (session, stored):
        query = schemas.ImportRowsQuery(finding=finding.id)
        assert len(row_lists.list_rows(session, vault, OPERATOR, stored, query, "Test").items) == 3
    first.apply().stored()
    assert first.findings["unreadable:email"].examples == []


@pytest.mark.parametrize(("answer", "cell"), [("skip", ""), ("consented", "Kommunal")])
def test_stored_row_has_union_only_with_consent(
    database: Database, vault: Vault, upload, answer: str, cell: str
) -> None:
    lines = "Medlemsnr;Namn;Kommun;Fackförbund", "1;Bo Ek;Malmö;Kommunal"
    upload(*lines).preview({"union": answer}).apply()
    with database.read_only() as session:
        [row] = export_import_rows(session, vault, session.scalars(select(Member.id)).one())
    assert row["cells"] == ["1", "Bo Ek", "Malmö", cell]


@pytest.mark.parametrize(("answer", "cell"), [("skip", ""), ("consented", "Kommunal")])
def test_rejected_row_has_union_only_with_consent(
    database: Database, vault: Vault, upload, answer: str, cell: str
) -> None:
    repeated = "1;Bo Ek;Malmö;Kommunal"
    upload("Medlemsnr;Namn;Kommun;Fackförbund", repeated, repeated).preview({"union": answer})
    with database.read_only() as session:
        row = session.scalars(select(ImportRow).filter_by(status="rejected")).one()
        assert row.read_content(vault)["texts"] == ["1", "Bo Ek", "Malmö", cell]


def test_columns_and_answers_are_remembered_by_unit(upload) -> None:
    lines = "Kod;Vem;Kommun;Betalt;Fack", "1;Bo Ek;Malmö;2025;Kommunal"
    fields = ["member_number", "name", "unit", "paid_until", "union.organisation"]
    upload(*lines).preview({"paid_year": "skip", "union": "consented"}, fields).apply()

    second = upload(*lines).preview()

    assert [column.field for column in second.table.columns] == fields
    assert [finding.answer for finding in second.findings.values()] == ["skip", "skip"]
    assert upload(*lines, caller=replace(OPERATOR, unit="1280")).table.columns[0].field is None


@pytest.mark.parametrize("key", ["leave", "departures:1", "unreadable:email", ""])
def test_answer_to_unknown_question_is_refused(upload, key: str) -> None:
    with pytest.raises(Invalid) as error:
        upload("Medlemsnr;Status", "1;Avliden").preview({key: "skip"})
    assert list(error.value.errors) == ["answers"]


def test_status_ends_membership_only_if_answered(database: Database, vault: Vault, upload) -> None:
    member_id = seed_member(database, vault, member_number="1")
    first = upload("Medlemsnr;Status", "1;Avliden")
    assert first.preview({"departures": "skip"}).statuses == ["unchanged"]
    assert first.preview().apply(ended=1).statuses == ["ended"]
    with database.read_only() as session:
        member = session.get_one(Member, member_id)
        assert member.left_on == clock.today()
        assert member.reason == "death"


def test_role_in_association_is_never_one_in_branch(database: Database, upload) -> None:
    done = upload(HEADER, "1;Bo Ek;Lund;;Ordförande i föreningen").preview().apply()
    assert list(done.findings)[-1] == "role_without_unit:roles"
    assert roles(database) == []


def test_former_member_is_no_rival_chair(database: Database, upload) -> None:
    lines = "1;Bo Ek;Lund;;ordförande;avliden", "2;Al Ek;Lund;;ordförande;"
    upload(f"{HEADER};Status", *lines).preview().apply()
    assert roles(database) == ["Lund: chair"]


def test_latest_of_two_memberships_is_taken(database: Database, upload) -> None:
    header = "Personnr;Namn;Kommun;Inträde;Utträde"
    lines = "420616-9973;Bo Ek;Lund;2001;2025-08-31", "420616-9973;Bo Ek;Malmö;2025-09-01;"
    assert upload(header, *lines).preview().apply().statuses == ["rejected", "created"]
    assert homes(database) == {"Malmö": 1}


def test_ditto_repeats_cell_and_heading_is_nobody(database: Database, upload) -> None:
    lines = "Efternamn;Förnamn;Kommun", "Ek;Bo;Malmö", "〃;Al;〃", "Summa;2 st;", "Övriga:;;"
    caller = replace(OPERATOR, unit="1280")
    assert upload(*lines, caller=caller).preview().statuses == ["created", "created", "rejected"]


def test_spellings_make_one_unit_and_are_not_asked_again(database: Database, upload) -> None:
    cells = ["Enköping;B-Hoby"] * 2 + ["Enköping;Bräkne-Hoby", "Enköping;Bräkne-Hoby (norra)"]
    cells += ["Enköping;Enköpings S-förening", "Enkoping;", "Lund Labour Commune;"]
    lines = HEADER, *(f"{n};Bo Ek{n};{cell};" for n, cell in enumerate(cells, 1))
    upload(*lines).preview().apply()
    expected = {"Bräkne-Hoby": 4, "Enköpings S-förening": 1, "Enköping": 1, "Lund": 1}
    assert homes(database) == expected
    assert upload(*lines).preview().findings == {}


@pytest.mark.parametrize("is_one", [True, False])
def test_short_name_of_new_association_is_asked(database: Database, upload, is_one: bool) -> None:
    cells = "Bräkne-Hoby;", "Bräkne-Hoby Social Democrats;", "Hoby;ordförande"
    lines = HEADER, *(f"{n};Bo Ek{n};Lund;{cell}" for n, cell in enumerate(cells, 1))
    done = upload(*lines).preview()
    question = done.findings["related_unit:Hoby, Lund"]
    assert question.answer == "create"
    assert question.choices[1].label == "Read as Bräkne-Hoby"

    done.preview({question.key: question.choices[1].value} if is_one else {}).apply()

    assert homes(database) == ({"Bräkne-Hoby": 3} if is_one else {"Bräkne-Hoby": 2, "Hoby": 1})
    assert roles(database) == ([] if is_one else ["Hoby: chair"])
    assert "related_unit:Hoby, Lund" not in upload(*lines).preview().findings


def test_spreadsheets_error_moves_nobody(database: Database, upload) -> None:
    upload(HEADER, "1;Bo Ek;Lund;Dalby;").preview().apply()
    done = upload(HEADER, "1;Bo Ek;Lund;#REF!;").preview()
    assert done.statuses == ["unchanged"]
    assert list(done.findings) == ["unreadable:association"]


def test_column_that_renames_most_members_is_called_wrong(upload) -> None:
    upload(HEADER, *(f"{n};Bo Ek;Lund;;" for n in "123")).preview().apply()
    done = upload(HEADER, *(f"{n};Ek {n};Lund;;" for n in "123")).preview()
    assert done.findings["replaced:name"].is_wrong_column


@pytest.mark.parametrize(
    "line",
    [
        "1;Sara Dold;Malmö;Gömda gatan 1; ;ja",
        "1;Sara Dold;Gömda gatan 1;ja",
        "2;Bo Ek;Malmö;Gömda gatan 1;;",
    ],
)
def test_row_with_shifted_cells_is_stored_with_only_its_number(
    vault: Vault, upload, line: str
) -> None:
    header = "Medlemsnr;Namn;Kommun;Adress;Skyddad identitet"
    with upload(header, "2;Bo Ek;Malmö;Torget 2;nej", line).preview().open() as (session, stored):
        row = session.scalars(select(ImportRow).filter_by(status="rejected")).one()
        assert row.number == 3
        assert row.read_content(vault)["texts"] == []
        assert row.name_index is None
        lines, _ = row_lists.rejected_lines(
            session, vault, OPERATOR, stored, Paging(), "Test", "en"
        )
    assert lines.splitlines()[1].startswith(b";;;;;#3: ")


@pytest.mark.parametrize("ending", ["", ";"])
def test_protected_mark_is_found_when_a_delimiter_has_shifted_it(upload, ending: str) -> None:
    header = "Medlemsnr;Namn;Kommun;Adress;Anteckning;Skyddad identitet;Övrigt"
    lines = [
        "1;Bo Ek;Malmö;Torget 2;;nej;ja",
        "2;Cia Ek;Malmö;Torget 3;;nej;ja",
        "3;Sara Dold;Malmö;Gömda gatan 1; lgh 1101;;ja;",
    ]
    with upload(header, *(line + ending for line in lines)).preview().open() as (session, _):
        assert session.scalars(select(ImportRow.number).filter_by(status="rejected")).all() == [4]


def paid_by_name(database: Database, vault: Vault) -> dict[str, bool]:
    with database.read_only() as session:
        members = session.scalars(select(Member))
        return {
            vault.decrypt(member.personal)["name"]: bool(member.paid_until) for member in members
        }


def test_comma_among_names_without_one_is_a_remark_or_a_question(
    database: Database, vault: Vault, upload
) -> None:
    names = ["Anna Berg, kassör", "Ek, Bo", "Cia Al, Dalby", "Dag Ek", "Eva Ek", "Gun Ek", "Jan Ek"]
    lines = [f"{number};{name};Lund;;" for number, name in enumerate(names, start=1)]

    asked = upload(HEADER, *lines).preview()
    assert asked.findings["name_remark:name"].rows == 1
    assert asked.findings["name_comma"].is_open

    asked.preview(answers={"name_comma": "remark"}).apply()
    assert paid_by_name(database, vault).keys() == {"Anna Berg", "Bo Ek", "Cia Al", *names[3:]}


def test_column_with_surnames_first_raises_no_question(
    database: Database, vault: Vault, upload
) -> None:
    done = upload(HEADER, "1;von Ek, Ada;Lund;;", "2;Berg, Bo;Lund;;").preview().apply()

    assert "name_comma" not in done.findings
    assert paid_by_name(database, vault).keys() == {"Ada von Ek", "Bo Berg"}


@pytest.mark.parametrize(
    ("amounts", "is_paid"),
    [
        (["200", "-200"], False),
        (["−200,00", "200 kr"], False),
        (["200", "-200", "200"], True),
        (["200", "-50"], True),
    ],
)
def test_payment_that_the_same_file_reverses_does_not_count(
    database: Database, vault: Vault, upload, amounts: list[str], is_paid: bool
) -> None:
    lines = [f"1;Bo Ek;Lund;{amount}" for amount in amounts]
    header = f"Medlemsnr;Namn;Kommun;Inbetalt {clock.today().year}"

    done = upload(header, "2;Ada Ek;Lund;200", *lines).preview().apply()

    paid = paid_by_name(database, vault)
    assert paid["Ada Ek"]
    assert paid.get("Bo Ek", False) == is_paid
    assert ("reversed" in done.findings) == ("-50" not in amounts)
