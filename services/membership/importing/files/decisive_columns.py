"""Recognises the *decisive* columns, which say who is a member, has paid or may be contacted.

Missing one could mean mailing somebody who has opted out. So a column such as "Unsubscribed", whose
meaning is clear, is proposed to the uploader as mapped to its field. A vaguer column is left
unmapped, but the uploader is asked about it if they leave it so.
"""

import re
from collections.abc import Collection, Sequence
from typing import NamedTuple

from services.membership.importing.files.meanings import Polarity, find_wish, read_header
from services.membership.importing.files.spellings import WORDS, fold_header, fold_words
from services.membership.importing.files.value_tests import (
    VALUE_TESTS,
    at_least_half,
    is_filled,
    is_mark,
)

DECISIVE_FIELDS = ("has_bounced", "paid_until", "refuses_calls", "refuses_mail", "reason")
"""The fields of decisive columns. A header that is about several of them gets the first.

`reason` is the reason for leaving, to which any column of membership statuses is mapped.
"""


class Decisive(NamedTuple):
    """The field that a decisive column seems to hold, and whether to propose it or only to ask."""

    field: str
    is_proposed: bool


def guess_decisive(header: str, values: Sequence[str], fields: Collection[str]) -> Decisive | None:
    """Return what a column seems to decide, or None if it is not decisive."""
    words = fold_header(header)
    if not values or WORDS["irrelevant"].search(words) or WORDS["exempt"].search(words):
        return None
    for field in DECISIVE_FIELDS:
        if field in fields and _is_about(field, header):
            if field == "paid_until":
                return _judge_fee_column(words, values)
            return _judge_status_column(field, header, values)
    # The header tells nothing, but a cell that says "paid" does.
    if any(WORDS["paid"].fullmatch(cell) for cell in values):
        return Decisive("paid_until", is_proposed=False)
    return None


def _judge_fee_column(header_words: str, values: Sequence[str]) -> Decisive | None:
    """Propose a column about fees only if a wrong guess would lead to a question.

    "Payment: 2026-03-01" is proposed, because the uploader is later asked what that date means.
    "Expires: 2026-03-01" and "Paid 2026: 300" would be stored as paid fees without any question, so
    those columns are left for the uploader to map.
    """
    if not any(map(VALUE_TESTS["paid_until"], values)):
        return None
    names_end_or_year = WORDS["until"].search(header_words) or re.search(r"\d", header_words)
    amounts = [text for text in values if re.fullmatch(r"[\d ,.]{2,7}", text)]
    is_mostly_amounts = len(amounts) * 2 > len(values)
    return Decisive("paid_until", is_proposed=not (names_end_or_year or is_mostly_amounts))


def _judge_status_column(field: str, header: str, values: Sequence[str]) -> Decisive | None:
    """Judge a column whose header is about the membership, mail, calls or bounces."""
    _, polarity = read_header(field, header)
    # The polarity is SAME if a mark is a refusal or a departure, as under "Unsubscribed". It is
    # OPPOSITE under a header such as "Newsletter", and otherwise UNCLEAR.
    is_header_clear = polarity is not Polarity.UNCLEAR
    if at_least_half(values, WORDS["date"].fullmatch):
        # Dates decide something under "Unsubscribed", but not under "Last e-mail".
        return Decisive(field, is_proposed=True) if polarity is Polarity.SAME else None
    if all(is_mark(cell) or not is_filled(cell) for cell in values):
        # Yes and no can be read if the header shows which of them is the refusal.
        return Decisive(field, is_proposed=is_header_clear)
    if any(find_wish(fold_words(cell)) for cell in values):
        # A word such as "unsubscribed" is clear under any header.
        return Decisive(field, is_proposed=True)
    if is_header_clear or WORDS["status"].search(fold_header(header)):
        # The values are unknown words, but the header suggests that they matter.
        return Decisive(field, is_proposed=False)
    return None


def _is_about(field: str, header: str) -> bool:
    if field == "reason":
        # A header with a clear polarity, such as "Deceased" or "Active", is about the membership.
        _, polarity = read_header(field, header)
        if polarity is not Polarity.UNCLEAR:
            return True
    return bool(WORDS[f"about_{field}"].search(fold_header(header)))
