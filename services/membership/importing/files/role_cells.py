"""Parses a cell that lists a member's roles. The uploader is asked about inexact role names.

The cell is split into parts at commas and at words such as "and". For example:

    cell                           roles
    treasurer and secretary        both, in the member's own unit
    chair, branch                  chair at the level "branch", as the second part says where
    former chair and treasurer     treasurer, which is doubtful, because both may have ended
    auditor                        an elected office with the title "Auditor"

Each role is a dict with the fields of a `RowRole`. A doubtful role is given to the member only if
the uploader confirms it.
"""

import re
from collections.abc import Mapping
from contextlib import suppress
from itertools import filterfalse
from typing import Any

from rapidfuzz import fuzz, process

from infra.programme.current import PROGRAMME
from services.membership.importing.files.places import Place, Places
from services.membership.importing.files.spellings import ROLES, WORDS, fold_words
from services.membership.importing.files.unit_names import is_same_unit_name
from services.membership.importing.findings import SKIP, Finding, ask

OTHER_ROLE = "elected_office"
"""The role used for an unrecognised title in an imported file. It grants no permissions."""

MAX_TITLE_CHARACTERS = 60
MAX_ROLES = 10
MIN_LIKENESS = 80

LEVELS = {
    fold_words(name): kind
    for kind, level in PROGRAMME.levels.items()
    if kind in ("branch", "association", "club")
    for name in (*level.one.values(), *level.the.values())
}
"""Maps the programme's words for a level, such as "branch" and "the branch", to the level."""


def read_roles(
    text: str, place: Place, places: Places, answers: Mapping[str, str], findings: list[Finding]
) -> list[dict[str, Any]]:
    """Parse a cell that lists a member's roles, and return a dict for each current role."""
    roles: list[dict[str, Any]] = []
    follows_former = False
    parts = [part.strip() for part in WORDS["between_roles"].split(text)[:MAX_ROLES]]
    body_positions = set()  # Of the items in `roles` that may name a body, and not a role.
    for part in filterfalse(WORDS["nothing"].fullmatch, parts):
        if WORDS["member"].fullmatch(part):
            continue
        if WORDS["former_role"].search(part):
            findings.append(Finding("former_role", "roles", part))
            # In "chair, treasurer, former", nobody can tell which of the roles have ended.
            if _says_only_former(part):
                return []
            follows_former = True
        elif len(part) > MAX_TITLE_CHARACTERS or not re.search(r"[^\W\d]{2}", part):
            findings.append(Finding("unreadable", "roles", part))
        elif roles and (where := _read_where(fold_words(part), place, places)):
            roles[-1] |= where
        elif held_role := _read_role(part, place, places, answers, findings):
            # In "former chair and treasurer", both may have ended.
            is_doubtful = follows_former or place.is_guess or "?" in part
            roles.append(held_role | {"is_doubtful": is_doubtful})
            says_where = "unit" in held_role or "level" in held_role
            if not says_where and _may_name_body(part, places):
                body_positions.add(len(roles) - 1)
    _doubt_qualified_roles(roles, body_positions)
    return roles


def _doubt_qualified_roles(roles: list[dict[str, Any]], body_positions: set[int]) -> None:
    """Make a role doubtful if another part of the cell may name the body in which it is held.

    In "chair, nominating committee", the chair may be that of the committee.
    """
    for position, held_role in enumerate(roles):
        other_bodies = body_positions - {position}
        if other_bodies:
            held_role["is_doubtful"] = True


def _says_only_former(part: str) -> bool:
    """Return whether a part names no role, such as "former" or "until 2019"."""
    rest = WORDS["former_role"].sub("", part)
    return not fold_words(re.sub(r"\d", "", rest))


def _may_name_body(text: str, places: Places) -> bool:
    """Return whether a part may qualify another role: a unit's name, "committee" or "deputy"."""
    with suppress(ValueError):
        return bool(places.names.code_of(text))
    return bool(WORDS["qualifier"].search(text))


def _read_role(
    text: str, place: Place, places: Places, answers: Mapping[str, str], findings: list[Finding]
) -> dict[str, Any] | None:
    """Parse one part into a programme's role or an elected office. None means that it's skipped."""
    words = fold_words(text).split()
    if role := ROLES.get(" ".join(words)):
        return {"role": role}
    # Try each way to split the words into a role and a place: "branch chair", "chair of Limhamn".
    for cut in range(len(words) - 1, 0, -1):
        start = " ".join(words[:cut])
        end = " ".join(words[cut:])
        for name, rest in ((start, end), (end, start)):
            if name in ROLES and (where := _read_where(rest, place, places)):
                return {"role": ROLES[name], **where}
    office = {"role": OTHER_ROLE, "title": text[0].upper() + text[1:], "sphere": _sphere_of(text)}
    if WORDS["branch"].fullmatch(words[-1]):
        office["level"] = "branch"
    likeness = process.extractOne(
        " ".join(words), list(ROLES), scorer=fuzz.ratio, score_cutoff=MIN_LIKENESS
    )
    if likeness is None:
        return office
    # The title resembles a role, as "tresurer" does, so ask. By default, it remains a title.
    choices = [OTHER_ROLE, ROLES[likeness[0]], SKIP]
    question = ask(answers, Finding("similar_role", "roles", "", text.casefold(), choices))
    findings.append(question)
    if question.answer == SKIP:
        return None
    return office if question.answer == OTHER_ROLE else {"role": question.answer}


def _sphere_of(title: str) -> str:
    """Return where an elected office is held: in public, outside the unit's board, or on it."""
    if WORDS["public_office"].search(title):  # Such as councillor.
        return "public"
    if WORDS["off_board"].search(title):  # Such as auditor.
        return "off_board"
    return "party"


def _read_where(words: str, place: Place, places: Places) -> dict[str, str] | None:
    """Parse the words that say where a role is held. Returns a `level` or a `unit`, or None."""
    words = WORDS["before_unit"].sub("", words)
    if words in LEVELS:
        return {"level": LEVELS[words]}
    for kind in ("branch", "association"):
        if WORDS[kind].fullmatch(words):
            return {"level": kind}
    if branch := places.branch_of(place.unit):
        with suppress(ValueError):
            return {"unit": places.names.code_of(words, branch)}
        # The row's association may be one that this import will create.
        if place.unit in places.new and is_same_unit_name(words, places.new[place.unit]["name"]):
            return {"unit": place.unit}
    return None
