"""Finds the payments that a file takes back, as in one row with 200 and another with -200."""

import re
from collections import defaultdict

from infra.tables.tables import Row, Table
from services.membership.importing.files.columns import Columns, fields_of_row
from services.membership.importing.files.fee_texts import is_debt_column, is_positive
from services.membership.importing.files.repeated_people import CONTACT_FIELDS
from services.membership.importing.files.spellings import WORDS
from services.membership.importing.register_row import MEMBER_KEYS

Payment = tuple[str, ...]
"""A column, an amount without its sign, and what identifies the payer."""


def find_reversals(table: Table, columns: Columns) -> dict[int, int]:
    """Map the number of each reversed payment's row to that of its reversal, and back."""
    if "paid_until" not in columns.values():
        return {}
    headers = [header for header in columns if not is_debt_column(header)]
    reversals = defaultdict[Payment, list[int]](list)
    for row in table.records():
        for header in headers:
            is_negative = WORDS["negative"].search(row.cells.get(header, ""))
            if is_negative and (payment := _payment(row, header, columns)):
                reversals[payment].append(row.number)
    if not reversals:
        return {}
    headers = sorted({payment[0] for payment in reversals})
    pairs: dict[int, int] = {}
    for row in table.records():
        for header in headers:
            payment = _payment(row, header, columns)
            if payment and is_positive(row.cells[header]) and reversals.get(payment):
                reversal = reversals[payment].pop(0)
                pairs |= {row.number: reversal, reversal: row.number}
    return pairs


def _payment(row: Row, header: str, columns: Columns) -> Payment | None:
    """Return the cell's payment, if it has an amount and the row says who paid."""
    text = row.cells.get(header, "")
    if not WORDS["money"].fullmatch(text):
        return None
    fields = fields_of_row(row, columns)
    key = next(filter(fields.get, MEMBER_KEYS), None)
    if key is None:
        return None
    # A family may share an e-mail address or a phone.
    names = ("name",) if key in CONTACT_FIELDS else ()
    amount = re.sub(r"[.,]00?\b|\D", "", text)
    return header, amount, key, *(fields.get(name, "").casefold() for name in (key, *names))
