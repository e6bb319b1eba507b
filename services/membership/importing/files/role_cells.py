"""Parses a cell that lists a member's roles. The uploader is asked about inexact role names."""

import re
from collections.abc import Mapping
from contextlib import suppress
from itertools import filterfalse
from typing import Any

from rapidfuzz import fuzz, process

from infra.programme.current import PROGRAMME
from services.membership.importing.files.places import Place, Places
from services.membership.importing.files.spellings import ROLES, WORDS, fold_words
from services.membership.importing.files.unit_names import is_misspelling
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


def read_roles(
    text: str, place: Place, places: Places, answers: Mapping[str, str], findings: list[Finding]
) -> list[dict[str, Any]]:
    """Parse a cell that lists a member's roles, and return a dict for each current role."""
    roles: list[dict[str, Any]] = []
    follows_former = False
    parts = [part.strip() for part in WORDS["between_roles"].split(text)[:MAX_ROLES]]
    qualifiers = set()
    for part in filterfalse(WORDS["nothing"].fullmatch, parts):
        if WORDS["member"].fullmatch(part):
            continue
        if WORDS["former_role"].search(part):
            findings.append(Finding("former_role", "roles", part))
            # In "chair, treasurer, former", nobody can tell which of the roles have ended.
            if not fold_words(re.sub(r"\d", "", WORDS["former_role"].sub("", part))):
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
            if not held_role.keys() & {"unit", "level"} and _is_qualifier(part, places):
                qualifiers.add(len(roles) - 1)
    # In "chair, nominating committee", the chair may be that of the committee.
    for index, held_role in enumerate(roles):
        held_role["is_doubtful"] |= any(other != index for other in qualifiers)
    return roles


def _is_qualifier(text: str, places: Places) -> bool:
    with suppress(ValueError):
        return bool(places.names.code_of(text))
    return bool(WORDS["qualifier"].search(text))


def _read_role(
    text: str, place: Place, places: Places, answers: Mapping[str, str], findings: list[Finding]
) -> dict[str, Any] | None:
    words = fold_words(text).split()
    if role := ROLES.get(" ".join(words)):
        return {"role": role}
    for cut in range(len(words) - 1, 0, -1):
        start = " ".join(words[:cut])
        end = " ".join(words[cut:])
        for name, rest in ((start, end), (end, start)):
            if name in ROLES and (where := _read_where(rest, place, places)):
                return {"role": ROLES[name], **where}
    sphere = "off_board" if WORDS["off_board"].search(text) else "party"
    sphere = "public" if WORDS["public_office"].search(text) else sphere
    title = {"role": OTHER_ROLE, "title": text[0].upper() + text[1:], "sphere": sphere}
    if WORDS["branch"].fullmatch(words[-1]):
        title["level"] = "branch"
    likeness = process.extractOne(
        " ".join(words), list(ROLES), scorer=fuzz.ratio, score_cutoff=MIN_LIKENESS
    )
    if likeness is None:
        return title
    choices = [OTHER_ROLE, ROLES[likeness[0]], SKIP]
    question = ask(answers, Finding("similar_role", "roles", "", text.casefold(), choices))
    findings.append(question)
    if question.answer == SKIP:
        return None
    return title if question.answer == OTHER_ROLE else {"role": question.answer}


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
        if place.unit in places.new and is_misspelling(
            words, places.new[place.unit]["name"], edits=0
        ):
            return {"unit": place.unit}
    return None
