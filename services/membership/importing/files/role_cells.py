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
from collections import defaultdict
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from rapidfuzz import fuzz, process

from infra.programme.current import PROGRAMME
from infra.tables.cells import restore_unit_code
from services.membership.importing.files.places import Place, Places
from services.membership.importing.files.spellings import ROLES, WORDS, fold_words
from services.membership.importing.files.unit_spellings import is_same_unit_name
from services.membership.importing.findings import SKIP, Finding, ask
from services.membership.importing.register_row import should_have_one_holder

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


Role = dict[str, Any]


class RoleCells:
    """Reads the roles in one file. `place` is always the unit of the row's member.

    The file is read twice. In the first pass, `note_holder` learns who holds each role. In the
    second, `doubt_shared` can therefore tell that a row's chair is one of two in the same unit.
    """

    def __init__(self, places: Places, answers: Mapping[str, str]) -> None:
        self._places = places
        self._answers = answers
        self._holders: dict[tuple[str, str | None], set[str]] = defaultdict(set)
        """Maps a role and its unit to the names of those who hold it in the file."""

    def read(self, text: str, role_unit: str, place: Place, findings: list[Finding]) -> list[Role]:
        """Return a row's current roles. `role_unit` is its cell that says where they are held."""
        roles = self._read_list(text, place, findings)
        is_unit_unknown = place.is_lost
        if role_unit:
            try:
                code = self._places.names.code_of(restore_unit_code(role_unit))
                return [role | {"unit": code} for role in roles]
            except ValueError:
                is_unit_unknown = True
        if roles and is_unit_unknown:
            findings.append(Finding("role_without_unit", "roles", text))
            return []
        return roles

    def note_holder(self, name: str, roles: list[Role], place: Place) -> None:
        for role in roles:
            self._holders[role["role"], self._unit_of(role, place)].add(name)

    def doubt_shared(self, roles: list[Role], place: Place) -> None:
        """Make a role such as chair doubtful, if two holders have been noted in the same unit."""
        for role in roles:
            unit = self._unit_of(role, place)
            is_shared = len(self._holders[role["role"], unit]) > 1
            if unit and is_shared and should_have_one_holder(role["role"], unit):
                role["is_doubtful"] = True

    def _unit_of(self, role: Role, place: Place) -> str | None:
        if "unit" in role:
            return str(role["unit"])
        return self._places.branch_of(place.unit) if role.get("level") == "branch" else place.unit

    def _read_list(self, text: str, place: Place, findings: list[Finding]) -> list[Role]:
        roles: list[Role] = []
        possible_bodies: list[Role] = []  # Parts that may name a committee or a unit, not a role.
        follows_former = False
        for part in _split_cell(text):
            if WORDS["former_role"].search(part):
                findings.append(Finding("former_role", "roles", part))
                # In "chair, treasurer, former", nobody can tell which of the roles have ended.
                if _says_only_former(part):
                    return []
                follows_former = True
            elif len(part) > MAX_TITLE_CHARACTERS or not re.search(r"[^\W\d]{2}", part):
                findings.append(Finding("unreadable", "roles", part))
            elif roles and (where := self._read_where(fold_words(part), place)):
                roles[-1] |= where  # In "chair, branch", the second part belongs to the first.
            elif role := self._read_role(part, place, findings):
                role["is_doubtful"] = follows_former or place.is_guess or "?" in part
                roles.append(role)
                says_where = "unit" in role or "level" in role
                if not says_where and self._may_name_body(part):
                    possible_bodies.append(role)
        # In "chair, nominating committee", the chair may be that of the committee.
        for role in roles:
            if any(body is not role for body in possible_bodies):
                role["is_doubtful"] = True
        return roles

    def _read_role(self, text: str, place: Place, findings: list[Finding]) -> Role | None:
        """Parse one part into a programme's role or an elected office, or None to skip it."""
        words = fold_words(text).split()
        if role := ROLES.get(" ".join(words)):
            return {"role": role}
        # Try each split into a role and a place, as in "branch chair" or "chair of Limhamn".
        for cut in range(len(words) - 1, 0, -1):
            start = " ".join(words[:cut])
            end = " ".join(words[cut:])
            for name, rest in ((start, end), (end, start)):
                if name in ROLES and (where := self._read_where(rest, place)):
                    return {"role": ROLES[name], **where}
        office = {
            "role": OTHER_ROLE,
            "title": text[0].upper() + text[1:],
            "sphere": _sphere_of(text),
        }
        if WORDS["branch"].fullmatch(words[-1]):
            office["level"] = "branch"
        likeness = process.extractOne(
            " ".join(words), list(ROLES), scorer=fuzz.ratio, score_cutoff=MIN_LIKENESS
        )
        if likeness is None:
            return office
        # The title resembles a role, as "tresurer" does, so ask. By default, it remains a title.
        choices = [OTHER_ROLE, ROLES[likeness[0]], SKIP]
        question = ask(
            self._answers, Finding("similar_role", "roles", "", text.casefold(), choices)
        )
        findings.append(question)
        if question.answer == SKIP:
            return None
        return office if question.answer == OTHER_ROLE else {"role": question.answer}

    def _read_where(self, words: str, place: Place) -> dict[str, str] | None:
        """Return the `level` or `unit` in which the words say that a role is held, or None."""
        words = WORDS["before_unit"].sub("", words)
        if words in LEVELS:
            return {"level": LEVELS[words]}
        for kind in ("branch", "association"):
            if WORDS[kind].fullmatch(words):
                return {"level": kind}
        if branch := self._places.branch_of(place.unit):
            with suppress(ValueError):
                return {"unit": self._places.names.code_of(words, branch)}
            # The row's association may be one that this import will create.
            if place.unit in self._places.planned and is_same_unit_name(
                words, self._places.planned[place.unit]["name"]
            ):
                return {"unit": place.unit}
        return None

    def _may_name_body(self, text: str) -> bool:
        """Return whether a part may qualify another role, as a unit's name or "committee" may."""
        with suppress(ValueError):
            return bool(self._places.names.code_of(text))
        return bool(WORDS["qualifier"].search(text))


def _split_cell(text: str) -> list[str]:
    """Return the parts of a cell, except placeholders such as "-", and words for "member"."""
    parts = [part.strip() for part in WORDS["between_roles"].split(text)[:MAX_ROLES]]
    return [
        part
        for part in parts
        if not WORDS["nothing"].fullmatch(part) and not WORDS["member_status"].fullmatch(part)
    ]


def _says_only_former(part: str) -> bool:
    """Return whether a part names no role, such as "former" or "until 2019"."""
    rest = WORDS["former_role"].sub("", part)
    return not fold_words(re.sub(r"\d", "", rest))


def _sphere_of(title: str) -> str:
    """Return where an elected office is held: in public, outside the unit's board, or on it."""
    if WORDS["public_office"].search(title):  # Such as councillor.
        return "public"
    if WORDS["off_board"].search(title):  # Such as auditor.
        return "off_board"
    return "party"
