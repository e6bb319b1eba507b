"""Writes minimal .xlsx and .ods files for tests."""

from collections.abc import Sequence
from datetime import date
from pathlib import Path
from xml.sax.saxutils import escape
from zipfile import ZipFile

Cell = str | int | date
"""A cell value. In .xlsx files, text that starts with "=" is written as an uncalculated formula."""

SAVED = Path(__file__).parent / "files"
"""The folder of sample spreadsheets with fictional members, saved by LibreOffice.

The "members" files have a cover sheet, a hidden sheet and the member list. They use the 1904 date
system.

The "two_lists" files are the same, but with all sheets visible.

The "opened_csv" files come from a UTF-8 CSV file that was wrongly decoded as Windows-1252.
"""

CONTENT_TYPES = """<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
<Default Extension="xml" ContentType="application/xml"/></Types>"""
RELATIONS = """<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
<Relationship Id="r1" Target="{}"
 Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/{}"/></Relationships>"""
MAIN = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
WORKBOOK = f"""<workbook xmlns="{MAIN}"
 xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships">
<sheets><sheet name="Blad1" sheetId="1" r:id="r1"/></sheets></workbook>"""
SHEET = f"""<worksheet xmlns="{MAIN}"><sheetData>{{}}</sheetData></worksheet>"""
STYLES = f"""<styleSheet xmlns="{MAIN}"><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/></cellXfs>
</styleSheet>"""
MANIFEST = """<manifest:manifest
 xmlns:manifest="urn:oasis:names:tc:opendocument:xmlns:manifest:1.0">
<manifest:file-entry manifest:full-path="/"
 manifest:media-type="application/vnd.oasis.opendocument.spreadsheet"/></manifest:manifest>"""
OPEN_DOCUMENT = """<office:document-content office:version="1.3"
 xmlns:office="urn:oasis:names:tc:opendocument:xmlns:office:1.0"
 xmlns:table="urn:oasis:names:tc:opendocument:xmlns:table:1.0"
 xmlns:text="urn:oasis:names:tc:opendocument:xmlns:text:1.0"><office:body><office:spreadsheet>
<table:table table:name="Blad1">{}</table:table>
</office:spreadsheet></office:body></office:document-content>"""


def write(file: Path, rows: Sequence[Sequence[Cell]]) -> None:
    """Write the rows as the only sheet of an .xlsx or .ods file."""
    with ZipFile(file, "w") as archive:
        for name, text in (_excel if file.suffix == ".xlsx" else _open_document)(rows).items():
            archive.writestr(name, text)


def _excel(rows: Sequence[Sequence[Cell]]) -> dict[str, str]:
    body = "".join(f"<row>{''.join(map(_excel_cell, row))}</row>" for row in rows)
    relations = RELATIONS.replace("</Relationships>", "") + (
        '<Relationship Id="r2" Target="styles.xml" Type="http://schemas.openxmlformats.org/'
        'officeDocument/2006/relationships/styles"/></Relationships>'
    )
    return {
        "[Content_Types].xml": CONTENT_TYPES,
        "_rels/.rels": RELATIONS.format("xl/workbook.xml", "officeDocument"),
        "xl/workbook.xml": WORKBOOK,
        "xl/_rels/workbook.xml.rels": relations.format("worksheets/sheet1.xml", "worksheet"),
        "xl/styles.xml": STYLES,
        "xl/worksheets/sheet1.xml": SHEET.format(body),
    }


def _excel_cell(value: Cell) -> str:
    if isinstance(value, date):
        return f'<c s="1"><v>{(value - date(1899, 12, 30)).days}</v></c>'
    if isinstance(value, int):
        return f"<c><v>{value}</v></c>"
    if value.startswith("="):
        return f"<c><f>{escape(value[1:])}</f><v/></c>"
    return f'<c t="inlineStr"><is><t>{escape(value)}</t></is></c>'


def _open_document(rows: Sequence[Sequence[Cell]]) -> dict[str, str]:
    body = "".join(
        f"<table:table-row>{''.join(map(_open_document_cell, row))}</table:table-row>"
        for row in rows
    )
    return {
        "mimetype": "application/vnd.oasis.opendocument.spreadsheet",
        "META-INF/manifest.xml": MANIFEST,
        "content.xml": OPEN_DOCUMENT.format(body),
    }


def _open_document_cell(value: Cell) -> str:
    if isinstance(value, date):
        kind = f'office:value-type="date" office:date-value="{value}"'
    elif isinstance(value, int):
        kind = f'office:value-type="float" office:value="{value}"'
    else:
        kind = 'office:value-type="string"'
    return f"<table:table-cell {kind}><text:p>{escape(str(value))}</text:p></table:table-cell>"
