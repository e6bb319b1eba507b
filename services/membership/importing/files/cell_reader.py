"""Passes each cell of a row to `Cells`, which parses it, in the right order.

Columns that the uploader has left out are looked at too, although they are not imported. For
example, "deceased" under "Remarks" or a debt under "Balance" leads to a question.
"""

from collections.abc import Mapping

from infra.localisation.country.countries import HOME_COUNTRY
from infra.tables.tables import Row
from services.membership.importing.files.columns import SKIPPED, Columns, headers_of
from services.membership.importing.files.days import Days
from services.membership.importing.files.meanings import MEANING_FIELDS, find_exemption
from services.membership.importing.files.member_cells import Cells
from services.membership.importing.files.spellings import WORDS, fold_header

PLACE_FIELDS = ("unit", "association", "roles", "role_unit")
"""The fields that depend on the row's unit, and are therefore not read by `Cells`."""


class CellReader:
    """Parses rows whose `columns` are mapped to fields.

    `left_out` maps the columns that are not imported, but must be checked, to the field that each
    seems to hold, or to None for free text. `answers` are the uploader's answers to questions.
    `Cells` explains `is_comma_rare`.
    """

    def __init__(
        self,
        columns: Columns,
        left_out: Mapping[str, str | None],
        answers: Mapping[str, str],
        *,
        is_comma_rare: bool = False,
    ) -> None:
        self._is_comma_rare = is_comma_rare
        self._cell_columns = _in_reading_order(columns)
        self._left_out = left_out
        self._answers = answers
        self._exemption_headers = headers_of(columns, SKIPPED, "reason", "paid_until", "roles")
        """The columns that may say that a member owes no fee, as "honorary member" does."""
        self._balance_headers = [header for header in columns if _is_about_balance(header)]

    def read(self, row: Row, days: Days) -> Cells:
        cells = Cells(days, self._answers, is_comma_rare=self._is_comma_rare)
        for header, field in self._cell_columns.items():
            text = row.cells[header]
            # An exemption is no date or status, and is read by the loop over `_exemption_headers`.
            is_exemption = field in ("reason", "paid_until") and WORDS["exempt"].fullmatch(text)
            # An empty cell is read only where it can mean something, as under "Newsletter".
            if (text or field in MEANING_FIELDS) and not is_exemption:
                cells.read(field, text, header)
        for header, likely_field in self._left_out.items():
            if likely_field:
                cells.statuses.read_left_out(likely_field, row.cells[header], header)
            elif row.cells[header]:
                cells.statuses.read_free_text(row.cells[header], header)
        for header in self._exemption_headers:
            if exemption := find_exemption(header, row.cells[header]):
                cells.values.setdefault("exemption", exemption)
        for header in self._balance_headers:
            cells.fee.read_balance(row.cells[header], header)
        # In a file that has countries, a town without one is in the party's own country.
        if "city" in cells.values and "country" in self._cell_columns.values():
            cells.values.setdefault("country", HOME_COUNTRY)
        cells.combine()  # This settles what depends on several cells.
        return cells


def _is_about_balance(header: str) -> bool:
    """Return whether a column may show what is paid or owed, as "Paid" and "Balance" do."""
    words = fold_header(header)
    return bool(WORDS["paid_header"].search(words) or WORDS["unpaid_header"].search(words))


def _in_reading_order(columns: Columns) -> dict[str, str]:
    """Return the columns that `Cells` reads, in the order in which it must read them."""
    headers = [header for header in columns if columns[header] not in (SKIPPED, *PLACE_FIELDS)]
    headers.sort(key=lambda header: _rank(header, columns[header]))
    return {header: columns[header] for header in headers}


def _rank(header: str, field: str) -> int:
    """Put "Mobile" and "Paid until" first, so that they beat other phone and fee columns.

    A status comes last, because the other cells may have settled what it leaves unclear.
    """
    if field in MEANING_FIELDS:
        return 2
    is_preferred = WORDS["mobile"].search(header) or WORDS["until"].search(fold_header(header))
    return 0 if is_preferred else 1
