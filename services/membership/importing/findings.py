"""Counts an import's warnings, questions and errors by cause, and translates them for display."""

from collections import Counter
from collections.abc import Iterable
from typing import Any, TypedDict

from infra.domain.organisation.roles import FIRST_LEADER
from infra.domain.programme.current import PROGRAMME
from infra.domain.texts import CATALOGUES
from infra.domain.tree import Tree
from services.membership.importing import schemas
from services.membership.importing.files.findings import MAX_DETAIL_CHARACTERS, Finding
from services.membership.member_details.vault import Vault

MAX_DETAILS = 300
MAX_UNKNOWN_UNITS = 20
"""The maximum number of unknown unit names that an import asks the uploader about."""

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
    """A summary of one warning, question or error across all the rows of an import."""

    first: dict[str, Any]
    rows: int
    details: dict[str, int]


Totals = dict[str, Total]


def add_row(totals: Totals, findings: Iterable[Finding], sign: int = 1) -> None:
    """Count a row's warnings, questions and errors in `totals`. A `sign` of -1 subtracts them."""
    counted = set()
    for finding in findings:
        key, detail = finding.key, finding.detail[:MAX_DETAIL_CHARACTERS]
        if key not in totals:
            unknown = sum(each.startswith("unknown_unit") for each in totals)
            if finding.cause == "unknown_unit" and unknown >= MAX_UNKNOWN_UNITS:
                continue
            totals[key] = Total(first=vars(finding) | {"detail": ""}, rows=0, details={})
        total = totals[key]
        total["rows"] += 0 if key in counted else sign
        counted.add(key)
        if detail and (detail in total["details"] or len(total["details"]) < MAX_DETAILS):
            total["details"][detail] = total["details"].get(detail, 0) + sign


def without_cells(totals: Totals) -> Totals:
    """Return a copy of `totals` without quoted cell values, which may be personal data."""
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
    rows: int,
    language: str,
) -> schemas.ImportFinding:
    """Build the API response for one of an import's warnings, questions or errors.

    `columns` maps member fields to the file's headers. `planned` maps the codes of the units that
    the import will create to their names. `rows` is the number of rows in the import.
    """
    finding, catalogue = Finding(**total["first"]), CATALOGUES[language]["import"]
    texts = catalogue.get(f"{finding.cause}_{finding.field}") or catalogue[finding.cause]
    details = +Counter(total["details"] if finding.field or finding.choices else ())
    count = len(details) if texts.get("counts_details") and details else total["rows"]
    values = {"count": count, "subject": finding.subject, "column": columns.get(finding.field, "")}
    is_most = total["rows"] >= MIN_WRONG_ROWS and total["rows"] * 2 > rows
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
                value=each, label=_label(tree, texts, planned.get(each, each), language)
            )
            for each in finding.choices
        ],
        answer=finding.answer,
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
