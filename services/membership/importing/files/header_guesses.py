"""Guesses from its header which member field a column of an imported file holds.

A header is compared with the known headers of each field, ignoring case, spaces and punctuation.
For example, "E-mail" is a known header, "Emial address" is similar to one, and "Private phone"
contains one. If two columns compete for a field, the better match gets it.
"""

import re
import tomllib
from collections.abc import Callable, Collection, Mapping, Sequence
from enum import IntEnum, auto
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

from rapidfuzz import fuzz, process

from infra.localisation.texts import CATALOGUES
from infra.programme.current import PROGRAMME
from infra.tables.rejects import PROBLEM_COLUMN
from infra.tables.sheets import IsHeader
from services.membership.importing.files.columns import (
    NAME_PARTS,
    SKIPPED,
    Columns,
    is_free,
    with_name_parts,
)
from services.membership.importing.files.spellings import WORDS, expand, fold_header, fold_words

_HEADER_FILE = tomllib.loads(Path(__file__).with_name("headers.toml").read_text("utf-8"))

HEADERS: dict[str, list[str]] = {
    field: names.split(", ") for field, names in _HEADER_FILE.items() if field != "other_person"
}
"""Alternative column headers for each field. The field's own name always matches."""

MIN_LIKENESS = 85  # In percent.
MIN_ABBREVIATION = 4

ASKED_FOR = ("name", *NAME_PARTS, "birth_date", "unit", "association", "joined_on", "paid_until")
"""The fields whose column is recognised even if its header is a question, as in a survey."""

OTHER_PERSON = re.compile(_HEADER_FILE["other_person"].replace(", ", "|"), re.IGNORECASE)
"""Finds a header about somebody else or about the past, such as "Guardian's phone"."""


def _normalise(header: str) -> str:
    """Turn "Do-not Call" into "donotcall". In contrast, `fold_header` keeps the words apart."""
    return re.sub(r"[\W_]", "", header.casefold())


BRANCH_NAMES = {_normalise(name) for name in PROGRAMME.levels["branch"].one.values()}
"""The party's own word for a branch, in each language."""


class Likeness(IntEnum):
    """How a header matches a field, from the best match to the worst."""

    OWN_WORD_FOR_BRANCH = auto()
    """The party's own word for a branch, which beats a known header such as "Municipality"."""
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
    columns = {header: chosen[header] for header in headers if header in chosen}
    guesses = {}
    for header in headers:
        guess = _guess(header, known)
        if guess is None:
            continue
        is_known = guess.likeness in (Likeness.OWN_WORD_FOR_BRANCH, Likeness.KNOWN)
        if guess.field == SKIPPED or fits(header, guess.field, is_known):
            guesses[header] = guess
    for header in _best_guesses_first(guesses):
        field = guesses[header].field
        if header not in chosen and is_free(field, columns):
            columns[header] = field
    return {header: columns[header] for header in headers if header in columns}


def _best_guesses_first(guesses: Mapping[str, Guess]) -> list[str]:
    """Return the headers in the order in which they may take their guessed fields."""
    headers = sorted(guesses, key=lambda header: guesses[header])
    # First and last names go first, so that a "Member" column is not taken for the full name.
    name_parts = [header for header in headers if guesses[header].field in NAME_PARTS]
    others = [header for header in headers if guesses[header].field not in NAME_PARTS]
    return name_parts + others


def _guess(header: str, known: Mapping[str, str]) -> Guess | None:
    """Return the field that a header probably means. `known` comes from `_fields_by_header`."""
    text = _normalise(header)
    if text in known:
        likeness = Likeness.OWN_WORD_FOR_BRANCH if text in BRANCH_NAMES else Likeness.KNOWN
        return Guess(likeness, 0, known[text])
    if OTHER_PERSON.search(header):
        return None
    # "Still a member" holds membership statuses, which are all read as a `reason` for leaving.
    if WORDS["still_member_header"].fullmatch(fold_words(header)) and "reason" in known.values():
        return Guess(Likeness.SIMILAR, 0, "reason")
    # A header such as "2026" holds that year's fees.
    if re.fullmatch(r"20\d\d", text) and "paid_until" in known.values():
        return Guess(Likeness.SIMILAR, 0, "paid_until")
    # A header such as "Unpaid" resembles one that means the opposite.
    if any(WORDS[meaning].search(fold_words(header)) for meaning in ("unpaid_header", "exempt")):
        return None
    # A year or a remark in brackets says nothing about the field.
    bare = _normalise(re.sub(r"\(.*\)|\d+", "", header))
    if match := process.extractOne(bare, list(known), scorer=fuzz.ratio, score_cutoff=MIN_LIKENESS):
        similar, score, _ = match
        field = known[similar]
        if field == "roles" and not _surely_names_roles(bare, similar):
            return None
        return Guess(Likeness.SIMILAR, 100 - round(score), field)
    return _guess_from_part(header, known)


def _surely_names_roles(bare: str, known_header: str) -> bool:
    """Return whether a header, without its numbers and brackets, is sure enough to mean roles.

    Roles grant permissions, so the guess is strict. "Position 2" passes. "Postion" fails because it
    is misspelt, and "Post 2" because a word of four letters or fewer is too little evidence.
    """
    return bare == known_header and len(bare) > len("role")


def _guess_from_part(header: str, known: Mapping[str, str]) -> Guess | None:
    """Match a header that abbreviates a known one, such as "Memb. num", or that contains one."""
    field = None
    if len(_normalise(header)) >= MIN_ABBREVIATION:
        field = expand(header, known)
    field = field or _field_in(header, known)
    return Guess(Likeness.PARTIAL, 0, field) if field else None


def _field_in(header: str, known: Mapping[str, str]) -> str | None:
    """Return the field whose name occurs within a longer column header, or None.

    Only "email" and "phone" are found in this way, unless the header is a question (ASKED_FOR).
    """
    words = fold_header(header).split()
    phrases = [*map("".join, pairwise(words)), *words]
    allowed = ["email", "phone"]
    if WORDS["question"].search(header):
        allowed += ASKED_FOR
    fields = (known.get(_normalise(phrase)) for phrase in phrases)
    return next((field for field in fields if field in allowed), None)


def _fields_by_header(fields: Collection[str]) -> dict[str, str]:
    """Map every known header of these fields, in normalised form, to its field."""
    targets = with_name_parts(fields)
    known = {_normalise(name): name for name in targets}
    exported = [
        (field, (heading,))
        for texts in CATALOGUES.values()
        for field, heading in texts["member_list"].items()
    ]
    # If a header occurs twice, the later wins. So the programme's words beat `headers.toml`, which
    # beats the headings of the member lists that Samtal exports.
    for field, names in (*exported, *HEADERS.items(), *_programme_headers().items()):
        if field in targets:
            known |= {_normalise(name): field for name in names}
    # Samtal adds this column to the file of rejected rows, which is corrected and uploaded again.
    return known | {PROBLEM_COLUMN: SKIPPED}


def _programme_headers() -> dict[str, list[str]]:
    """Return the programme's words for its units, in all languages, by field.

    A level's `one` is its name in the singular, and `place` is the area, such as "municipality".
    """
    branch = PROGRAMME.levels["branch"]
    local = [PROGRAMME.levels[kind] for kind in ("association", "club") if kind in PROGRAMME.levels]
    return {
        "association": [name for level in local for name in level.one.values()],
        "unit": [*branch.one.values(), *(branch.place or {}).values()],
    }
