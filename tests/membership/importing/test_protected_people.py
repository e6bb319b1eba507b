"""Tests that an import stores nobody whom the file marks as protected, unless the uploader says so.

In every file, Sara Dold is protected and Bo Berg is not.
"""

import gzip
from base64 import b64decode
from io import BytesIO
from zipfile import ZipFile

import orjson
import pytest
from sqlalchemy import select
from xlsxwriter import Workbook

from infra.core.errors import Conflict
from infra.database import Database
from services.membership.importing import row_lists, schemas
from services.membership.importing.memory import recall
from services.membership.importing.pieces import ImportPiece
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.vault import Vault
from tests.infra.tables.spreadsheets import write
from tests.membership.factories.members import count_members
from tests.membership.factories.uploads import OPERATOR, Upload

pytestmark = pytest.mark.slow

HEADER = "Medlemsnr;Namn;Kommun;Adress"
SARA = "1;Sara Dold;Malmö;Lönngatan 1"
BO = "2;Bo Berg;Malmö;Torget 2"


def with_column(header: str, mark: str, other: str = "") -> str:
    return f"{HEADER};{header}\n{SARA};{mark}\n{BO};{other}"


def workbook(sheets: dict[str, str], comments: dict[str, str] | None = None) -> bytes:
    file = BytesIO()
    with Workbook(file) as book:
        for name, text in sheets.items():
            sheet = book.add_worksheet(name)
            for index, line in enumerate(text.splitlines()):
                sheet.write_row(index, 0, line.split(";"))
            for cell, comment in (comments or {}).items():
                sheet.write_comment(cell, comment)
    return file.getvalue()


UNDERSTOOD = {
    "known column": with_column("Skyddad identitet", "Ja", "Nej"),
    "two rows": f"{with_column('Skyddad identitet', 'Ja')}\n{SARA};",
    "two lists": f"{HEADER}\n{BO}\n\n{HEADER};Skyddad identitet\n{SARA};Ja",
    "name, then number": f"{with_column('Sekretess', '')}\n;DOLD, Sara;;;x\n1;Sara Ek;Lund;;",
    "column in another sheet": workbook(
        {"Lista": f"{HEADER}\n{SARA}\n{BO}", "Blad2": "Namn;Sekretess\nSara Dold;x"}
    ),
}

ASKED = {
    "Sekretesskydd": with_column("Sekretesskydd", "Ja", "Nej"),
    "Identitetsskydd": with_column("Identitetsskydd", "Ja"),
    "Skyddad ID": with_column("Anteckning", "Skyddad ID"),
    "Sekretess": with_column("Anteckning", "Sekretess"),
    "Personuppgift skyddad": with_column("Anteckning", "Personuppgift skyddad"),
    "upper header": f";;;;Skyddad\n{with_column('identitet', 'Ja')}",
    "lower header": f"{HEADER};Identitet\n;;;;skyddad\n{SARA};x\n{BO};",
    "denying header": with_column("Ej skyddad", "Nej", "Ja"),
    "forbidding header": with_column("Får ej lämnas ut", "x"),
    "section with a count": f"{HEADER}\n{BO}\nSkyddade;1 st;;\n{SARA}",
    "no header": with_column("", "HEMLIG ADRESS"),
    "abbreviation": with_column("Övrigt", "sekr.mark."),
    "typing error": with_column("Övrigt", "har sekertess, ring bara"),
    "no diacritics": with_column("Övrigt", "far ej lamnas ut"),
    "English": with_column("Notes", "Address is confidential"),
    "section": f"{HEADER}\nSkyddade;;;\n{SARA}\nÖvriga;;;\n{BO}",
    "footnote with a name": f"{HEADER}\n{SARA}\n{BO}\nOBS! Sara Dold lever under hot;;;",
    "unknown second header": f"{HEADER};Info\n{BO};\nNr;Vem;Var;Bor;Skydd\n{SARA};x",
    "comment": workbook({"Lista": f"{HEADER}\n{SARA}\n{BO}"}, {"B2": "Sara har skyddat boende"}),
    "sheet without a header": workbook(
        {"Lista": f"{HEADER}\n{SARA}\n{BO}", "Hemliga": "Sara Dold;Lönngatan 1"}
    ),
    "middle name": f"{with_column('Sekretess', '')}\n;Sara Maria Dold;;;x",
    "number under an unknown header": workbook(
        {"Lista": f"{HEADER}\n{SARA}\n{BO}", "Blad2": "Löpnr;Sekretess\n1;x"}
    ),
    "sheet name": workbook({"Lista": f"{HEADER}\n{SARA}\n{BO}", "Skyddade": "Sara Dold"}),
}


def preview(database: Database, vault: Vault, content: str | bytes, **more) -> Upload:
    content = content.encode() if isinstance(content, str) else content
    return Upload(database, vault, content=content, **more).preview()


def open_questions(upload: Upload) -> list[schemas.ImportFinding]:
    return [finding for finding in upload.findings.values() if finding.is_open]


def everything_stored(upload: Upload) -> str:
    """Return the text of the screened copy, the rows and the import's details."""
    upload.stored()
    with upload.open() as (session, stored):
        piece = upload.vault.decrypt(session.scalars(select(ImportPiece.content)).one())
        sheets = orjson.loads(b64decode(piece["base64"]))["sheets"]
        cells = [gzip.decompress(b64decode(sheet["rows"])).decode() for sheet in sheets]
        rows = [row.read_content(upload.vault) for row in session.scalars(select(ImportRow))]
        return str([sheets, cells, rows, stored.read_details(upload.vault)]).lower()


def check_only_bo_is_imported(upload: Upload) -> None:
    stored = everything_stored(upload)
    assert "bo berg" in stored
    assert "sara" not in stored
    assert "lönngatan" not in stored
    created = [row.values["name"] for row in upload.apply().rows if row.status == "created"]
    assert created == ["Bo Berg"]


@pytest.mark.parametrize("name", UNDERSTOOD)
def test_understood_mark_drops_all_the_persons_rows(
    database: Database, vault: Vault, name: str
) -> None:
    check_only_bo_is_imported(preview(database, vault, UNDERSTOOD[name]))


@pytest.mark.parametrize("name", ASKED)
def test_other_mention_waits_for_an_answer(database: Database, vault: Vault, name: str) -> None:
    upload = preview(database, vault, ASKED[name])
    with pytest.raises(Conflict, match="no safe default"):
        upload.apply()
    (question,) = open_questions(upload)

    upload.preview({question.key: "protected"})

    # Neither another answer nor another reading of the file brings her back.
    check_only_bo_is_imported(upload.read().preview({question.key: "not_protected"}))


def test_harmless_notes_share_a_question_that_is_not_remembered(
    database: Database, vault: Vault
) -> None:
    lines = [f"{n};Åsa Ek;Malmö;Torget {n};Skyddsombud på avdelning {n}" for n in range(3, 33)]
    upload = preview(database, vault, "\n".join([with_column("Info", "skyddad adress"), *lines]))
    protected, harmless = open_questions(upload)
    assert "Row numbers: 4-33." in harmless.about
    with upload.open() as (session, stored):
        query = schemas.ImportRowsQuery(finding=protected.id)
        listed = row_lists.list_rows(session, vault, OPERATOR, stored, query, "Test").items
    assert [row.number for row in listed] == [2]

    upload.preview({protected.key: "protected", harmless.key: "not_protected"}).apply().stored()

    assert count_members(database) == 31
    assert list(upload.table.answers) == [harmless.key]  # The other key quotes the file.
    with upload.open() as (session, stored):
        assert recall(session, vault, stored.memory_key)["answers"] == {}


@pytest.mark.parametrize(("answer", "members"), [("protected", 1), ("not_protected", 2)])
def test_namesake_is_asked_about(
    database: Database, vault: Vault, answer: str, members: int
) -> None:
    upload = preview(database, vault, f"{with_column('Sekretess', 'x')}\n3;Sara Dold;Lund;;")
    (question,) = open_questions(upload)

    upload.preview({question.key: answer}).apply()

    assert count_members(database) == members


@pytest.mark.parametrize(
    "content",
    [
        f"{HEADER}\n{SARA}*\n{BO}\n* = skyddad identitet;;;",
        f"Medlemmar med sekretess\n{HEADER}\n{SARA}",
        with_column("Info", "skydd", "ditto"),
        workbook({"Lista": f"{HEADER}\n{SARA}", "Info": "Röd text betyder skyddad"}),
    ],
    ids=["footnote", "title", "ditto", "note in another sheet"],
)
def test_file_of_fees_waits_too(database: Database, vault: Vault, content: str | bytes) -> None:
    (question,) = open_questions(preview(database, vault, content, is_fees_only=True))
    assert "protected personal details" in question.title


def test_comment_in_an_open_document_is_asked_about(
    database: Database, vault: Vault, tmp_path
) -> None:
    write(tmp_path / "plain.ods", [HEADER.split(";"), SARA.split(";"), BO.split(";")])
    name = b"<text:p>Sara Dold"
    comment = b"<office:annotation><text:p>Sekretess</text:p></office:annotation>"
    file = BytesIO()
    with ZipFile(tmp_path / "plain.ods") as plain, ZipFile(file, "w") as commented:
        for part in plain.namelist():
            commented.writestr(part, plain.read(part).replace(name, comment + name))

    (question,) = open_questions(preview(database, vault, file.getvalue()))

    assert "Row numbers: 2." in question.about


@pytest.mark.parametrize("answer", ["protected", None])
def test_another_sheet_and_other_columns_do_not_let_her_in(
    database: Database, vault: Vault, answer: str | None
) -> None:
    sheets = {"Lista": with_column("Info", "hemlig adress"), "Kopia": f"{HEADER}\n{SARA}\n{BO}"}
    upload = Upload(database, vault, content=workbook(sheets)).read(sheet="Lista").preview()
    (question,) = open_questions(upload)
    upload.preview({question.key: answer} if answer else {})

    upload.read(sheet="Kopia").preview(fields=[None, "name", "unit", "street"])

    if answer:
        check_only_bo_is_imported(upload)
    else:
        assert [finding.key for finding in open_questions(upload)] == [question.key]
