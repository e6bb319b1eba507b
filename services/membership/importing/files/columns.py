"""Maps the columns of an imported file to API request fields."""

import re
import tomllib
from collections.abc import Callable, Collection, Mapping, Sequence
from enum import IntEnum, auto
from itertools import combinations, pairwise
from pathlib import Path
from typing import NamedTuple

from rapidfuzz import fuzz, process

from infra.localisation.texts import CATALOGUES
from infra.programme.current import PROGRAMME
from services.membership.importing.files.meanings import MEANING_FIELDS
from services.membership.importing.files.spellings import WORDS, expand, fold_header, fold_words
from services.membership.importing.spreadsheets.errors import TableError
from services.membership.importing.spreadsheets.rejects import PROBLEM_COLUMN
from services.membership.importing.spreadsheets.sheets import IsHeader
from services.membership.importing.spreadsheets.tables import Row

NAME_PARTS = ("first_name", "last_name")
"""Columns that are joined into the `name` field."""

HEADERS: dict[str, list[str]] = {
    field: names.split(", ")
    for field, names in tomllib.loads(
        Path(__file__).with_name("headers.toml").read_text("utf-8")
    ).items()
}
"""Alternative column headers for each field. The field's own name always matches."""

REPEATABLE = ("email", "phone", "paid_until", "roles", *MEANING_FIELDS)
"""The fields that several columns may map to, such as two columns of phone numbers."""

MIN_LIKENESS = 85
MIN_ABBREVIATION = 4

ASKED_FOR = ("name", *NAME_PARTS, "birth_date", "unit", "association", "joined_on", "paid_until")
"""The fields whose column is recognised even if its header is a question, as in a survey."""

OTHER_PERSON = re.compile("|".join(HEADERS.pop("other_person")), re.IGNORECASE)

Columns = Mapping[str, str]
"""Maps column headers to field names. An empty field name skips the column."""


class Likeness(IntEnum):
    """How a header matches a field, from the best match to the worst."""

    OWN_WORD_FOR_BRANCH = auto()
    KNOWN = auto()
    SIMILAR = auto()
    PARTIAL = auto()


class Guess(NamedTuple):
    """A field that a header may mean. Better guesses sort first."""

    likeness: Likeness
    percent_different: int
    field: str


def header_test(fields: Collection[str], chosen: Columns) -> IsHeader:
    """Return a function that tells whether a cell's text is a recognised column header."""
    known = _fields_by_header(fields)
    return lambda text: text in chosen or _normalise(text) in known


def propose_columns(
    headers: Sequence[str],
    fields: Collection[str],
    chosen: Columns,
    fits: Callable[[str, str, bool], bool] = lambda *_: True,
) -> Columns:
    """Propose a mapping from column headers to field names.

    The columns in `chosen` always keep their fields. The remaining headers are matched by name. A
    field that is already taken is not proposed again.

    `fits` says whether a column's values allow a guessed field. It gets the header, the field, and
    whether the header is known to mean that field, as opposed to resembling one that does.
    """
    known = _fields_by_header(fields)
    columns = {name: chosen[name] for name in headers if name in chosen}
    guesses = {}
    for name in headers:
        guess = _guess(name, known)
        if guess and (not guess.field or fits(name, guess.field, guess.likeness <= Likeness.KNOWN)):
            guesses[name] = guess
    # Match first and last names first, so that a "Member" column is not taken for the full name.
    for name in sorted(
        guesses, key=lambda name: (guesses[name].field not in NAME_PARTS, guesses[name])
    ):
        field = guesses[name].field
        if is_free(field, columns):
            columns.setdefault(name, field)
    return {name: columns[name] for name in headers if name in columns}


def _guess(header: str, known: Mapping[str, str]) -> Guess | None:
    text = _normalise(header)
    if text in known:
        # Prefer the party's own word for a branch to a header such as "Municipality".
        likeness = Likeness.OWN_WORD_FOR_BRANCH if text in BRANCH_NAMES else Likeness.KNOWN
        return Guess(likeness, 0, known[text])
    if OTHER_PERSON.search(header):
        return None
    if WORDS["still_member"].fullmatch(fold_words(header)) and "reason" in known:
        return Guess(Likeness.SIMILAR, 0, "reason")
    if re.fullmatch(r"20\d\d", text) and "paiduntil" in known:
        return Guess(Likeness.SIMILAR, 0, "paid_until")
    # A header such as "Unpaid" resembles one that means the opposite.
    if any(WORDS[meaning].search(fold_words(header)) for meaning in ("unpaid_header", "exempt")):
        return None
    # A year or a remark in brackets says nothing about the field.
    bare = _normalise(re.sub(r"\(.*\)|\d+", "", header))
    if match := process.extractOne(bare, list(known), scorer=fuzz.ratio, score_cutoff=MIN_LIKENESS):
        similar, score, _ = match
        is_vague = known[similar] == "roles" and (similar != bare or len(bare) <= len("role"))
        return None if is_vague else Guess(Likeness.SIMILAR, 100 - round(score), known[similar])
    field = (len(text) >= MIN_ABBREVIATION and expand(header, known)) or _field_in(header, known)
    return Guess(Likeness.PARTIAL, 0, field) if field else None


def _field_in(header: str, known: Mapping[str, str]) -> str | None:
    """Return the field whose name occurs within a longer column header, or None."""
    words = fold_header(header).split()
    phrases = [*map("".join, pairwise(words)), *words]
    allowed = ("email", "phone", *(ASKED_FOR if WORDS["question"].search(header) else ()))
    fields = (known.get(_normalise(phrase)) for phrase in phrases)
    return next((field for field in fields if field in allowed), None)


def fields_of_row(row: Row, columns: Columns) -> dict[str, str]:
    """Return the row's cells by field, with first and last name joined into `name`."""
    cells: dict[str, str] = {}
    for name, text in row.cells.items():
        if field := columns.get(name):
            cells[field] = ", ".join(filter(None, (cells.get(field), text)))
    parts = [cells.pop(part, "") for part in NAME_PARTS]
    if any(parts):
        cells["name"] = " ".join(filter(None, parts))
    return cells


def _fields_by_header(fields: Collection[str]) -> dict[str, str]:
    targets = with_name_parts(fields)
    known = {_normalise(name): name for name in targets}
    exported = [
        (field, (heading,))
        for texts in CATALOGUES.values()
        for field, heading in texts["member_list"].items()
    ]
    level = PROGRAMME.levels["branch"]
    branch = ("unit", (*level.one.values(), *(level.place or {}).values()))
    local = [PROGRAMME.levels[kind] for kind in ("association", "club") if kind in PROGRAMME.levels]
    association = (
        "association",
        [name for local_level in local for name in local_level.one.values()],
    )
    for field, names in (*exported, *HEADERS.items(), association, branch):
        if field in targets:
            known |= {_normalise(name): field for name in names}
    return known | {PROBLEM_COLUMN: ""}


def with_name_parts(fields: Collection[str]) -> list[str]:
    return sorted([*fields, *(NAME_PARTS if "name" in fields else ())])


def is_free(field: str, columns: Columns) -> bool:
    """Return whether one more column can be mapped to the field."""
    return not any(_collide(field, other) for other in columns.values())


def _collide(field: str, other: str) -> bool:
    pair = {field, other}
    if field in ("", *REPEATABLE):
        return False
    return field == other or ("name" in pair and not pair.isdisjoint(NAME_PARTS))


def check_columns(columns: Columns, fields: Collection[str]) -> Columns:
    """Raise TableError if a field is unknown or two columns map to the same field."""
    targets = with_name_parts(fields)
    for field in filter(None, columns.values()):
        if field not in targets:
            raise TableError(
                "columns", f"There is no field {field}. The fields are: {', '.join(targets)}."
            )
    for (name, field), (other_name, other) in combinations(columns.items(), 2):
        if _collide(field, other):
            raise TableError(
                "columns",
                f"Two columns have the field {field}: {name} and {other_name}. Leave one out.",
            )
    return columns


def _normalise(header: str) -> str:
    return re.sub(r"[\W_]", "", header.casefold())


BRANCH_NAMES = {_normalise(name) for name in PROGRAMME.levels["branch"].one.values()}
