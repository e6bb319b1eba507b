"""Counts an import's findings over all its rows, so that each is shown once, with its count.

Findings with the same `key` share a `Total`. For example, forty rows with the misspelt unit "Lundd"
give one question, whose key is "similar_unit:Lundd".
"""

from collections.abc import Iterable, Mapping
from typing import Any, NotRequired, TypedDict

from services.membership.importing.findings import MAX_DETAIL_CHARACTERS, Finding
from services.membership.member_details.vault import Vault

MAX_DETAILS = 300
MAX_UNKNOWN_UNITS = 20
"""The maximum number of unknown unit names that an import asks the uploader about."""

MAX_OPEN_QUESTIONS = 20
"""The most open questions that one preview lists. Further ones appear as these are answered."""


class Total(TypedDict):
    """A summary of one warning, question or rejection across all the rows of an import."""

    first: dict[str, Any]
    """The fields of the first such Finding, without its detail. It is open if any row's is."""
    rows: int
    details: dict[str, int]
    """How often each `Finding.detail` occurs, such as {"31/2 1990": 2} for an unreadable date."""
    example: NotRequired[tuple[str, str]]
    """For a question, the name in its first row, and that row's detail."""
    row_numbers: NotRequired[str]
    """For a question about the whole file, its rows, such as "2-4, 7"."""


Totals = dict[str, Total]


def finding_of(total: Total) -> Finding:
    return Finding(**total["first"])


def count_open_questions(totals: Iterable[Total]) -> int:
    return sum(total["first"]["is_open"] for total in totals)


def add_row(
    totals: Totals, findings: Iterable[Finding], person: Mapping[str, Any] | None = None
) -> None:
    """Count a row's findings. `person` has the row's values, for the name in an example."""
    _count_row(totals, findings, 1, person)


def add_question(
    totals: Totals, finding: dict[str, Any], rows: int, row_numbers: str, examples: dict[str, int]
) -> None:
    """Add a question that the reader has counted over the whole file. A repeat changes nothing."""
    question = Finding(**finding)
    if _has_room_for(totals, question):
        total = Total(first=finding, rows=rows, details=examples, row_numbers=row_numbers)
        totals[question.key] = total


def subtract_row(totals: Totals, findings: Iterable[Finding]) -> None:
    """Take back a row's findings. Totals that fall to zero or below remain, but are not shown."""
    _count_row(totals, findings, -1, None)


def _count_row(
    totals: Totals, findings: Iterable[Finding], change: int, person: Mapping[str, Any] | None
) -> None:
    counted_keys = set()  # A row counts once for a key, even if several of its cells have it.
    for finding in findings:
        key = finding.key
        detail = finding.detail[:MAX_DETAIL_CHARACTERS]
        if key not in totals:
            if not _has_room_for(totals, finding):
                continue
            totals[key] = _new_total(finding, detail, person)
        total = totals[key]
        if finding.is_open:
            total["first"]["is_open"] = True
        if key not in counted_keys:
            total["rows"] += change
            counted_keys.add(key)
        details = total["details"]
        if detail and (detail in details or len(details) < MAX_DETAILS):
            details[detail] = details.get(detail, 0) + change


def _has_room_for(totals: Totals, finding: Finding) -> bool:
    """Limit the questions, since a wrongly mapped column could raise a new one in every row."""
    if finding.cause == "unknown_unit":
        unknown_units = sum(key.startswith("unknown_unit") for key in totals)
        if unknown_units >= MAX_UNKNOWN_UNITS:
            return False
    if finding.is_open:
        return count_open_questions(totals.values()) < MAX_OPEN_QUESTIONS
    return True


def _new_total(finding: Finding, detail: str, person: Mapping[str, Any] | None) -> Total:
    total = Total(first=vars(finding) | {"detail": ""}, rows=0, details={})
    if person and finding.kind == "question":
        name = person.get("name") or person.get("member_number") or person.get("email") or "?"
        total["example"] = name, detail
    return total


def without_personal_data(totals: Totals) -> Totals:
    """Return a copy of `totals` without examples, and without the questions that quote a cell."""
    return {
        key: Total(first=total["first"], rows=total["rows"], details={})
        for key, total in totals.items()
        if not total["first"]["subject"]
    }


def id_of(vault: Vault, key: str) -> str:
    """Return a URL-safe id for an import warning. It is a hash, as `key` may hold personal data."""
    return vault.index("import.finding", key).hex()[:12]
