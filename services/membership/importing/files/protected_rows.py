"""Empties the rows of people with protected personal details, before anything else reads them."""

import re
from collections.abc import Iterator
from itertools import islice

from infra.tables.tables import Row, Table

MARKING_HEADER = re.compile(r"skydda[dt]|sekretess(mark|\b)|protected", re.IGNORECASE)
NOT_MARKED = ("", "-", "0", "n", "nej", "no", "falskt", "false")
MARKING_TEXT = re.compile(
    r"skyddade? (identitet|personuppgift|folkbokföring|adress)|sekretessmark|protected identity"
)
"""Some registers write this in place of the address."""

DROPPED = (
    "The person has protected personal details, so the row was dropped. Their branch keeps the "
    "details outside Samtal. If the person is registered, take them out on their page."
)


class ScreenedTable(Table):
    """No choice of columns or of a later header row brings a marked row back."""

    def rows(self) -> Iterator[Row]:
        marking = {
            index
            for cells in islice(self.sheet.read_rows(), self.header_row)
            # A title is alone in its row, and is no header.
            if sum(map(bool, cells)) > 1
            for index, text in enumerate(cells)
            if MARKING_HEADER.search(text)
        }
        for row in super().rows():
            marks = (row.texts[index].lower() for index in marking if index < len(row.texts))
            is_marked = any(mark not in NOT_MARKED for mark in marks)
            if is_marked or MARKING_TEXT.search(";".join(row.texts).lower()):
                yield Row(row.number, [], {}, DROPPED)
            else:
                yield row
