"""Reads hidden rows, error cells and comments from the XML of .xlsx and .ods files.

The calamine library does not expose them.
"""

# Safe: Expat limits entity expansion, and ElementTree does not fetch external entities.
# ruff: noqa: S314

import posixpath
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import IO
from xml.etree.ElementTree import Element, fromstring, iterparse
from zipfile import ZipFile, is_zipfile

from infra.tables.sheets import File

TABLE = "{urn:oasis:names:tc:opendocument:xmlns:table:1.0}"
CALC_TYPE = "{urn:org:documentfoundation:names:experimental:calc:xmlns:calcext:1.0}value-type"
TRUE = ("1", "true")

Position = tuple[int, int]
"""A zero-based (row, column) pair."""


@dataclass
class Markup:
    hidden_rows: list[range] = field(default_factory=list)
    hidden_columns: list[range] = field(default_factory=list)
    error_cells: list[Position] = field(default_factory=list)
    """Cells that contain an error or a formula without a calculated result."""
    merged_ranges: list[tuple[Position, Position]] = field(default_factory=list)
    has_comments: bool = False
    comments: list[tuple[Position, str]] = field(default_factory=list)


def read_markup(path: File) -> dict[str, Markup]:
    """Return a dict that maps sheet names to their markup.

    The dict is empty for .xls and .xlsb files, which are binary formats.
    """
    with path.open("rb") as source:
        return _read_archive(source) if is_zipfile(source) else {}


def _read_archive(source: IO[bytes]) -> dict[str, Markup]:
    markup: dict[str, Markup] = {}
    with ZipFile(source) as archive:
        if "content.xml" in archive.namelist():
            with archive.open("content.xml") as file:
                markup.update(_read_ods(file))
        elif "xl/workbook.xml" in archive.namelist():
            for name, part in _xlsx_parts(archive):
                with archive.open(part) as file:
                    markup[name] = _read_xlsx(file)
                markup[name].comments += _xlsx_comments(archive, part)
    return markup


def _xlsx_comments(archive: ZipFile, sheet_part: str) -> Iterator[tuple[Position, str]]:
    """Yield a sheet's notes and threaded comments, which are in XML files of their own."""
    folder, name = posixpath.split(sheet_part)
    relations = f"{folder}/_rels/{name}.rels"
    if relations not in archive.namelist():
        return
    for relation in fromstring(archive.read(relations)):
        if not relation.attrib["Type"].endswith(("/comments", "/threadedComment")):
            continue
        part = posixpath.normpath(posixpath.join(folder, relation.attrib["Target"])).lstrip("/")
        for comment in fromstring(archive.read(part)).iterfind(".//*[@ref]"):
            cell = comment.attrib["ref"].partition(":")[0]
            row = int(re.sub(r"\D", "", cell)) - 1
            yield (row, _column_index(cell)), "".join(comment.itertext())


def _xlsx_parts(archive: ZipFile) -> Iterator[tuple[str, str]]:
    """Yield each sheet's name and the path of its XML file in the archive."""
    relations = fromstring(archive.read("xl/_rels/workbook.xml.rels"))
    targets = {relation.attrib["Id"]: relation.attrib["Target"] for relation in relations}
    for sheet in fromstring(archive.read("xl/workbook.xml")).iterfind("{*}sheets/{*}sheet"):
        (target,) = (targets[value] for key, value in sheet.items() if key.endswith("}id"))
        yield sheet.attrib["name"], target[1:] if target.startswith("/") else f"xl/{target}"


def _read_xlsx(file: IO[bytes]) -> Markup:
    markup = Markup()
    row = -1
    for _, element in iterparse(file):
        tag = element.tag.rpartition("}")[2]
        if tag == "row":
            # "r" is the row's number, counted from 1. Without it, the row follows the previous one.
            row = int(element.get("r", row + 2)) - 1
            if element.get("hidden") in TRUE:
                markup.hidden_rows.append(range(row, row + 1))
            markup.error_cells += [(row, column) for column in _xlsx_errors(element)]
            element.clear()
        elif tag == "col" and element.get("hidden") in TRUE:
            first = int(element.attrib["min"])
            last = int(element.attrib["max"])
            markup.hidden_columns.append(range(first - 1, last))
        elif tag == "legacyDrawing":
            markup.has_comments = True
    return markup


def _xlsx_errors(row: Element) -> Iterator[int]:
    for index, cell in enumerate(row):
        kind = cell.get("t")
        has_formula = len(cell) > 0 and cell[0].tag.endswith("}f")
        # The kind "e" is an error. So is a formula without a stored value ("v"), unless its result
        # is a text ("str"), which may be empty.
        if kind == "e" or (has_formula and kind != "str" and not cell.findtext("{*}v")):
            yield _column_index(cell.attrib["r"]) if "r" in cell.attrib else index


def _column_index(reference: str) -> int:
    """Return the zero-based column index of a cell reference: AA7 gives 26."""
    number = 0
    for letter in re.findall("[A-Z]", reference):
        number = number * 26 + ord(letter) - ord("A") + 1
    return number - 1


def _read_ods(file: IO[bytes]) -> Iterator[tuple[str, Markup]]:
    markup = Markup()
    rows = range(0)
    columns = range(0)
    for _, element in iterparse(file):
        if element.tag == f"{TABLE}table-column":
            columns = _following(columns, element, "columns")
            if _is_hidden(element):
                markup.hidden_columns.append(columns)
        elif element.tag == f"{TABLE}table-row":
            rows = _following(rows, element, "rows")
            if _is_hidden(element):
                markup.hidden_rows.append(rows)
            _read_ods_cells(element, rows.start, markup)
            element.clear()
        elif element.tag.endswith("}annotation"):
            markup.has_comments = True
        elif element.tag == f"{TABLE}table":
            yield element.attrib[f"{TABLE}name"], markup
            markup = Markup()
            rows = range(0)
            columns = range(0)


def _read_ods_cells(element: Element, row: int, markup: Markup) -> None:
    columns = range(0)
    for cell in element:
        columns = _following(columns, cell, "columns")
        if cell.get(CALC_TYPE) == "error":
            markup.error_cells.append((row, columns.start))
        for comment in cell.iterfind("{*}annotation"):
            paragraphs = ("".join(part.itertext()) for part in comment.iterfind(".//{*}p"))
            markup.comments.append(((row, columns.start), " ".join(paragraphs)))
        if spanned := cell.get(f"{TABLE}number-rows-spanned"):
            bottom = row + int(spanned) - 1
            markup.merged_ranges.append(((row, columns.start), (bottom, columns.start)))


def _following(previous: range, element: Element, axis: str) -> range:
    """Return the row or column indexes that this XML element covers.

    One ODS element can stand for several identical rows or columns. `previous` is the range of the
    preceding element.
    """
    repeated = int(element.get(f"{TABLE}number-{axis}-repeated", 1))
    return range(previous.stop, previous.stop + repeated)


def _is_hidden(element: Element) -> bool:
    return element.get(f"{TABLE}visibility", "visible") != "visible"
