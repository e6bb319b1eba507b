"""Recognises files of bank transactions, which belong in the fee system and not in Samtal."""

import re
from itertools import islice

from infra.tables.errors import TableError
from infra.tables.sheets import MAX_HEADER_ROW, Sheet
from services.membership.importing.files.header_guesses import header_test
from services.membership.importing.files.spellings import WORDS, fold_words

START_BYTES = 2000

SIGNATURES = re.compile(
    rb"urn:iso:std:iso:20022|<BkToCstmr|OFXHEADER|<OFX>|^:6[01]F?:[CD]?\d{6}"
    rb"|^\W*(01BGMAX|01\d{0,8}AUTOGIRO|00TI\d|00[\d ]+BANKGIROT|#FLAGGA)",
    re.MULTILINE,
)
"""Matches the start of camt, OFX, MT940, BgMax, Autogiro, Total IN, OCR and SIE files."""

ADVICE = (
    "The file lists bank transactions, which belong in the fee system. Read it in there, and then "
    "import the fee system's list of members, which says until when each has paid."
)


def check_not_bank_format(content: bytes) -> None:
    """Raise TableError if the file is in one of the banks' own formats."""
    if SIGNATURES.search(content[:START_BYTES]):
        raise TableError("bank_file", ADVICE)


def check_not_bank_statement(sheets: list[Sheet]) -> None:
    """Raise TableError if the file's first sheet lists transactions and not members."""
    names_member = header_test(("member_number", "personal_number", "email"), {})
    if not sheets:
        return
    for cells in islice(sheets[0].read_rows(), MAX_HEADER_ROW):
        if any(map(names_member, cells)):
            return
        headers = list(map(fold_words, cells))
        if all(any(map(WORDS[meaning].match, headers)) for meaning in ("amount", "transaction")):
            raise TableError("bank_file", ADVICE)
