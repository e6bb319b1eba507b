"""The encrypted details of an import, and what they say about the file's columns.

Once the file is read, `table` describes its columns. For a preview, the uploader then adds
`choices`, whose `fields` has a member field or None for each column, in the same order:

    table      {"columns": [{"name": "E-mail", …}, {"name": "Unsubscribed", …}],
                "decisive": {"Unsubscribed": "refuses_mail"}, …}
    choices    {"fields": ["email", None], "answers": {…}}
"""

from typing import Any, TypedDict

from infra.tables.rejects import PROBLEM_COLUMN
from services.membership.importing.files.columns import SKIPPED, Columns
from services.membership.importing.totals import Totals


class Details(TypedDict, total=False):
    """An import's details, which are encrypted because even a file name can name a person."""

    name: str
    is_screened: bool  # Rows of people with a protected identity were removed from the file.
    is_final: bool  # The import has failed, and cannot be retried.
    layout: dict[str, Any]  # The sheet, header row and encoding that the uploader chose.
    request: str  # A hash of the latest request to read or preview, to recognise its repetition.
    table: dict[str, Any]
    choices: dict[str, Any] | None
    problem: dict[str, Any] | None  # Why the import failed.
    findings: Totals
    new_units: dict[str, dict[str, str]]  # The associations to create, by code.
    marked_until: str  # The id of the last member whom `comparison.py` has examined.


def chosen_columns(details: Details) -> Columns:
    """Map each column's header to the member field that the uploader chose."""
    if not (choices := details.get("choices")):
        return {}
    pairs = zip(details["table"]["columns"], choices["fields"], strict=True)
    return {column["name"]: field or SKIPPED for column, field in pairs}


def left_out_columns(details: Details, *, is_fees_only: bool) -> dict[str, str | None]:
    """Return the columns that the uploader left out, but whose cells must still be checked.

    A decisive column, such as "Unsubscribed", maps to the field that it seems to hold. Any other
    maps to None, and is searched for remarks such as "deceased", unless the file changes only fees.
    """
    decisive = details["table"]["decisive"]
    left_out: dict[str, str | None] = {}
    for header, field in chosen_columns(details).items():
        # PROBLEM_COLUMN has Samtal's own advice, in a file of rejected rows that is uploaded again.
        if field != SKIPPED or header == PROBLEM_COLUMN:
            continue
        if header in decisive:
            left_out[header] = decisive[header]
        elif not is_fees_only:
            left_out[header] = None
    return left_out
