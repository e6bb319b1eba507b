"""Translates an import's warnings, questions and rejections for display.

The catalogue of texts has a table for each cause, such as `[import.paid_day]`, with these keys:

    title, about      the heading and the explanation
    one               the heading if the count is 1
    row               what to say beside a single rejected row, in place of `about`
    counts_details    true if the heading counts distinct details, such as new units, and not rows
    values            words for the symbols in a subject, such as "(empty)" for "-"
    choices           the label of each fixed answer, such as "skip"
    other_choice      the label of any other answer, such as "Read as {choice}"
    chooses_unit      true if those other answers are unit codes
    consequences      what each answer would mean for the person in the example
    choices_of        another cause, whose table supplies the keys that this one lacks
"""

from collections import Counter
from datetime import date
from typing import Any

from infra.domain.organisation.roles import FIRST_LEADER
from infra.localisation import clock
from infra.localisation.texts import CATALOGUES
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.membership.importing import schemas
from services.membership.importing.files.fee_cells import last_paid_day
from services.membership.importing.findings import Finding
from services.membership.importing.totals import Total, finding_of, id_of
from services.membership.member_details.vault import Vault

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
    finding = finding_of(total)
    texts = _texts_of(finding, language)
    details = _details_to_show(total)
    count = len(details) if texts.get("counts_details") and details else total["rows"]
    title = texts["one"] if count == 1 and "one" in texts else texts["title"]
    values = {
        "count": count,
        "subject": _subject(finding, texts),
        "column": columns.get(finding.field, ""),
    }
    is_in_most_rows = total["rows"] >= MIN_WRONG_ROWS and total["rows"] * 2 > file_rows
    return schemas.ImportFinding(
        id=id_of(vault, finding.key),
        key=finding.key,
        kind=finding.kind,
        field=finding.field or None,
        rows=total["rows"],
        title=_fill(title, language, **values),
        about=_fill(texts["about"], language, rows=total.get("row_numbers", "")),
        examples=[
            schemas.ImportExample(text=text, rows=number)
            for text, number in details.most_common(MAX_EXAMPLES)
        ],
        more_examples=max(len(details) - MAX_EXAMPLES, 0),
        is_wrong_column=is_in_most_rows and finding.cause in WRONG_COLUMN,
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


def _texts_of(finding: Finding, language: str) -> dict[str, Any]:
    """Return the table for the finding's cause. A table for its cause and field takes priority."""
    catalogue = CATALOGUES[language]["import"]
    texts = catalogue.get(f"{finding.cause}_{finding.field}") or catalogue[finding.cause]
    inherited = catalogue[texts["choices_of"]] if "choices_of" in texts else {}
    return {**inherited, **texts}


def _details_to_show(total: Total) -> Counter[str]:
    """Return how often each detail occurs. A rejection's detail is shown only beside its row."""
    if finding_of(total).kind == "rejection":
        return Counter()
    return Counter({detail: rows for detail, rows in total["details"].items() if rows > 0})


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
    day = ""
    # Only the texts of questions about a date have {day}. Their detail is that date.
    if "{day}" in text:
        last = last_paid_day(date.fromisoformat(detail), choice)
        months = CATALOGUES[language]["mail_phrases"]["months"].split()
        day = f"{last.day} {months[last.month - 1]} {last.year}"
        if choice == "left" and last > clock.today():
            # An import ignores a departure in the future, so the person remains a member.
            text = consequences["leaves_later"]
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
    """Fill in a text's placeholders with `values`, and with the programme's own words."""
    local = PROGRAMME.levels.get("association") or PROGRAMME.levels["branch"]
    return text.format(
        association=local.one[language],
        associations=local.other[language],
        the_branch=PROGRAMME.levels["branch"].the[language],
        leader=PROGRAMME.roles[FIRST_LEADER].name[language],
        **values,
    )
