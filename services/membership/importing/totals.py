"""Counts an import's warnings, questions and errors by cause, and translates them for display."""

from collections import Counter
from collections.abc import Iterable, Mapping
from datetime import date
from typing import Any, NotRequired, TypedDict

from infra.domain.organisation.roles import FIRST_LEADER
from infra.localisation import clock
from infra.localisation.texts import CATALOGUES
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.membership.importing import schemas
from services.membership.importing.files.fee_cells import last_paid_day
from services.membership.importing.findings import MAX_DETAIL_CHARACTERS, Finding
from services.membership.member_details.vault import Vault

MAX_DETAILS = 300
MAX_UNKNOWN_UNITS = 20
"""The maximum number of unknown unit names that an import asks the uploader about."""

MAX_OPEN_QUESTIONS = 20
"""The most open questions that one preview lists. Further ones appear as these are answered."""

MAX_EXAMPLES = 3
MIN_WRONG_ROWS = 3

WRONG_COLUMN = (
    "unreadable",
    "impossible",
    "repeated",
    "no_person",
    "no_unit",
    "same_person",
    "replaced",
)
"""The kinds of warning that suggest a wrongly mapped column, if they occur in most rows."""


class Total(TypedDict):
    """A summary of one warning, question or error across all the rows of an import.

    A question's `example` has the name in its first row, and that row's `detail`.
    """

    first: dict[str, Any]
    rows: int
    details: dict[str, int]
    example: NotRequired[tuple[str, str]]


Totals = dict[str, Total]


def add_row(
    totals: Totals,
    findings: Iterable[Finding],
    sign: int = 1,
    person: Mapping[str, Any] | None = None,
) -> None:
    """Count a row's warnings, questions and errors in `totals`. A `sign` of -1 subtracts them.

    `person` has the row's values, from which a question takes the name in its example.
    """
    counted = set()
    for finding in findings:
        key = finding.key
        detail = finding.detail[:MAX_DETAIL_CHARACTERS]
        if key not in totals:
            unknown = sum(counted_key.startswith("unknown_unit") for counted_key in totals)
            if finding.cause == "unknown_unit" and unknown >= MAX_UNKNOWN_UNITS:
                continue
            if (
                finding.is_open
                and sum(other_total["first"]["is_open"] for other_total in totals.values())
                >= MAX_OPEN_QUESTIONS
            ):
                continue
            totals[key] = Total(first=vars(finding) | {"detail": ""}, rows=0, details={})
            if person and finding.choices:
                names = (person.get(field) for field in ("name", "member_number", "email"))
                totals[key]["example"] = next(filter(None, names), "?"), detail
        total = totals[key]
        total["first"]["is_open"] |= finding.is_open
        total["rows"] += 0 if key in counted else sign
        counted.add(key)
        if detail and (detail in total["details"] or len(total["details"]) < MAX_DETAILS):
            total["details"][detail] = total["details"].get(detail, 0) + sign


def without_personal_data(totals: Totals) -> Totals:
    """Return a copy of `totals` without examples, and without the questions that quote a cell."""
    kept = {key: total for key, total in totals.items() if not total["first"]["subject"]}
    return {key: Total(first=t["first"], rows=t["rows"], details={}) for key, t in kept.items()}


def id_of(vault: Vault, key: str) -> str:
    """Return a URL-safe id for an import warning. It is a hash, as `key` may hold personal data."""
    return vault.index("import.finding", key).hex()[:12]


def explain(rejection: Finding, language: str) -> str:
    texts = CATALOGUES[language]["import"][rejection.cause]
    return _fill(texts.get("row", texts["about"]), language, detail=rejection.detail)


def describe_finding(
    vault: Vault,
    tree: Tree,
    total: Total,
    columns: dict[str, str],
    planned: dict[str, str],
    file_rows: int,
    language: str,
) -> schemas.ImportFinding:
    """Build the API response for one of an import's warnings, questions or errors.

    `columns` maps member fields to the file's headers. `planned` maps the codes of the units that
    the import will create to their names.
    """
    finding = Finding(**total["first"])
    catalogue = CATALOGUES[language]["import"]
    texts = catalogue.get(f"{finding.cause}_{finding.field}") or catalogue[finding.cause]
    texts = catalogue.get(texts.get("choices_of", ""), {}) | texts
    details = +Counter(total["details"] if finding.field or finding.choices else ())
    count = len(details) if texts.get("counts_details") and details else total["rows"]
    values = {
        "count": count,
        "subject": _subject(finding, texts),
        "column": columns.get(finding.field, ""),
    }
    is_most = total["rows"] >= MIN_WRONG_ROWS and total["rows"] * 2 > file_rows
    return schemas.ImportFinding(
        id=id_of(vault, finding.key),
        key=finding.key,
        kind="question" if finding.choices else "warning" if finding.field else "rejection",
        field=finding.field or None,
        rows=total["rows"],
        title=_fill(texts.get("one" if count == 1 else "", texts["title"]), language, **values),
        about=_fill(texts["about"], language),
        examples=[
            schemas.ImportExample(text=text, rows=number)
            for text, number in details.most_common(MAX_EXAMPLES)
        ],
        more_examples=max(len(details) - MAX_EXAMPLES, 0),
        is_wrong_column=is_most and finding.cause in WRONG_COLUMN,
        choices=[
            schemas.ImportChoice(
                value=choice,
                label=_label(tree, texts, planned.get(choice, choice), language),
                consequence=_consequence(texts, total, choice, language),
            )
            for choice in finding.choices
        ],
        answer=finding.answer,
        is_open=finding.is_open,
    )


def _subject(finding: Finding, texts: dict[str, Any]) -> str:
    """Return a question's subject, with words in place of the symbols for a date or no value."""
    header, _, value = finding.subject.rpartition(": ")
    words = texts.get("values", {}).get(value)
    return f"{header}: {words}" if words else finding.subject


def _consequence(texts: dict[str, Any], total: Total, choice: str, language: str) -> str | None:
    """Say what a choice would mean for the first person whom the question concerns."""
    consequences = texts.get("consequences", {})
    text = consequences.get(choice) or consequences.get("other")
    if not text or "example" not in total:
        return None
    name, detail = total["example"]
    if choice == "left" and "{day}" in text and date.fromisoformat(detail) > clock.today():
        text = consequences["leaves_later"]
    day = ""
    if "{day}" in text:
        last = last_paid_day(date.fromisoformat(detail), choice)
        months = CATALOGUES[language]["mail_phrases"]["months"].split()
        day = f"{last.day} {months[last.month - 1]} {last.year}"
    return _fill(
        text, language, name=name, day=day, choice=choice, cell=detail, mended=detail.title()
    )


def _label(tree: Tree, texts: dict[str, Any], choice: str, language: str) -> str:
    if choice in texts["choices"]:
        return _fill(texts["choices"][choice], language)
    if choice in PROGRAMME.roles:
        choice = PROGRAMME.roles[choice].name[language]
    elif texts.get("chooses_unit") and (unit := tree.get(choice)):
        above = tree.get(unit.parent or "")
        choice = f"{unit.name}, {above.name}" if above else unit.name
    return _fill(texts["other_choice"], language, choice=choice)


def _fill(text: str, language: str, **values: object) -> str:
    local = PROGRAMME.levels.get("association") or PROGRAMME.levels["branch"]
    return text.format(
        association=local.one[language],
        associations=local.other[language],
        the_branch=PROGRAMME.levels["branch"].the[language],
        leader=PROGRAMME.roles[FIRST_LEADER].name[language],
        **values,
    )
