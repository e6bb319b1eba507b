"""The forms in which people save a table. `FORMS` turns any sample into a file of each form."""

import csv
import io
import unicodedata
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import partial

from xlsxwriter import Workbook

from tests.infra.tables.spreadsheets import Cell

Rows = list[list[Cell]]

TITLES: Rows = [["Lista från expeditionen, våren; preliminär"], ["Utskriven av kansliet"], []]
MONTHS = "januari februari mars april maj juni juli augusti september oktober november december"


@dataclass(frozen=True)
class Sample:
    """A tidy table of three rows. `outdated` is one more valid row, which must not be imported."""

    header: list[Cell]
    rows: Rows
    outdated: list[Cell]

    @property
    def table(self) -> Rows:
        return [self.header, *self.rows]


@dataclass(frozen=True)
class Saved:
    """A file, and what Samtal must do with it besides reading the sample's rows."""

    suffix: str
    content: bytes
    mentions: Sequence[str] = ()
    """What Samtal must name, because it is left out."""
    choice: tuple[str, str] | None = None
    """An option that Samtal may leave to the person before it stores anything, and the answer."""
    has_rejected_row: bool = False


def as_text(rows: Rows, separator: str = ";") -> str:
    text = io.StringIO()
    csv.writer(text, delimiter=separator).writerows(rows)
    return text.getvalue()


def as_csv(rows: Rows, separator: str = ";", encoding: str = "utf-8") -> Saved:
    return Saved(".csv", as_text(rows, separator).encode(encoding))


def as_workbook(sheets: dict[str, Rows], hidden_sheet: str = "", filtered_row: int = 0) -> Saved:
    content = io.BytesIO()
    options = {"in_memory": True, "default_date_format": "yyyy-mm-dd"}
    with Workbook(content, options) as workbook:
        for name, rows in sheets.items():
            sheet = workbook.add_worksheet(name)
            for index, row in enumerate(rows):
                sheet.write_row(index, 0, row)
            if filtered_row:
                sheet.autofilter(0, 0, len(rows) - 1, len(rows[0]) - 1)
                sheet.set_row(filtered_row - 1, options={"hidden": True})
            if name == hidden_sheet:
                sheet.hide()
            else:
                sheet.activate()
    return Saved(".xlsx", content.getvalue())


def separated(sample: Sample, separator: str) -> Saved:
    return as_csv(sample.table, separator)


def with_separator_line(sample: Sample) -> Saved:
    return Saved(".csv", f"sep=|\r\n{as_text(sample.table, '|')}".encode())


def encoded(sample: Sample, encoding: str) -> Saved:
    return as_csv(sample.table, encoding=encoding)


def rarely_encoded(sample: Sample, encoding: str) -> Saved:
    return replace(encoded(sample, encoding), choice=("encoding", encoding))


def decomposed(sample: Sample) -> Saved:
    return Saved(".csv", unicodedata.normalize("NFD", as_text(sample.table)).encode())


def with_titles(sample: Sample) -> Saved:
    return replace(as_csv([*TITLES, *sample.table], ","), mentions=["rows 1-2"])


def with_total(sample: Sample) -> Saved:
    total: list[Cell] = ["Summa", *[""] * (len(sample.header) - 2), 35]
    return replace(as_csv([*sample.table, [], total]), mentions=["row 6"])


def with_repeated_header(sample: Sample) -> Saved:
    first, *others = sample.rows
    return replace(as_csv([sample.header, first, sample.header, *others]), mentions=["row 3"])


def with_extra_column(sample: Sample) -> Saved:
    rows: Rows = [["Väderlek", *sample.header], *(["Regn", *row] for row in sample.rows)]
    return replace(as_csv(rows), mentions=["Väderlek"])


def with_numbers(sample: Sample, write: Callable[[int], str]) -> Saved:
    rows = [[write(cell) if isinstance(cell, int) else cell for cell in row] for row in sample.rows]
    return as_csv([sample.header, *rows])


def with_dates(sample: Sample, write: Callable[[date], str]) -> Saved:
    rows = [
        [write(cell) if isinstance(cell, date) else cell for cell in row] for row in sample.rows
    ]
    return as_csv([sample.header, *rows])


def in_workbook(sample: Sample) -> Saved:
    return as_workbook({"Lista": sample.table})


def with_hidden_sheet(sample: Sample) -> Saved:
    sheets = {"Gammal": [sample.header, sample.outdated], "Lista": sample.table}
    return replace(as_workbook(sheets, hidden_sheet="Gammal"), mentions=["Gammal"])


def with_cover_sheet(sample: Sample) -> Saved:
    return replace(as_workbook({"Omslag": TITLES, "Lista": sample.table}), mentions=["Omslag"])


def with_two_tables(sample: Sample) -> Saved:
    sheets = {"Gammal": [sample.header, sample.outdated], "Lista": sample.table}
    return replace(as_workbook(sheets), mentions=["Gammal"], choice=("sheet", "Lista"))


def with_filtered_row(sample: Sample) -> Saved:
    saved = as_workbook({"Lista": [sample.header, sample.outdated, *sample.rows]}, filtered_row=2)
    return replace(saved, mentions=["row 2"], has_rejected_row=True)


def with_month_name(day: date) -> str:
    return f"{day.day} {MONTHS.split()[day.month - 1]} {day.year}"


FORMS: dict[str, Callable[[Sample], Saved]] = {
    "semicolons": partial(separated, separator=";"),
    "commas": partial(separated, separator=","),
    "tabs": partial(separated, separator="\t"),
    "separator_line": with_separator_line,
    "titles": with_titles,
    "total": with_total,
    "repeated_header": with_repeated_header,
    "extra_column": with_extra_column,
    "workbook": in_workbook,
    "hidden_sheet": with_hidden_sheet,
    "cover_sheet": with_cover_sheet,
    "two_tables": with_two_tables,
    "filtered_row": with_filtered_row,
    "decimal_point": partial(with_numbers, write=lambda number: f"{number}.0"),
    "thousands_space": partial(with_numbers, write=lambda number: f"{number:_}".replace("_", " ")),
    "swedish_number": partial(
        with_numbers, write=lambda number: f"{number:_},00".replace("_", "\N{NO-BREAK SPACE}")
    ),
    "day_first": partial(with_dates, write=lambda day: f"{day.day}/{day.month}/{day.year}"),
    "month_first": partial(with_dates, write=lambda day: f"{day.month}/{day.day}/{day.year}"),
    "month_name": partial(with_dates, write=with_month_name),
    "serial_date": partial(with_dates, write=lambda day: str((day - date(1899, 12, 30)).days)),
    "decomposed_letters": decomposed,
    "byte_order_mark": partial(encoded, encoding="utf-8-sig"),
    "utf_16": partial(encoded, encoding="utf-16"),
    "windows": partial(encoded, encoding="cp1252"),
    "macintosh": partial(rarely_encoded, encoding="mac_roman"),
    "ms_dos": partial(rarely_encoded, encoding="cp850"),
}
