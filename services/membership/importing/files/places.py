"""Works out which unit each imported row belongs to, and which associations must be created.

A row can have two cells about its place: `unit`, which usually names a branch, and `association`,
which names a unit inside that branch. For example:

    unit     association    place
    Malmö    (empty)        the branch Malmö
    Malmöö   (empty)        Malmö, as the default answer to a question about the misspelling
    Malmö    Limhamn        that association in Malmö, which is created if it does not exist

Nothing is written here. An unknown association is only planned, and the uploader is asked about it.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from hashlib import sha256
from itertools import count
from typing import NamedTuple

from infra.programme.current import PROGRAMME
from infra.tables.cells import (
    ERROR_VALUE,
    plain_number,
    restore_unit_code,
)
from services.membership.importing.files.spellings import WORDS
from services.membership.importing.files.unit_names import OtherUnit, Unit, UnitNames
from services.membership.importing.files.unit_spellings import (
    has_initial,
    is_part,
    is_same_unit_name,
    may_mean,
    names_association,
    stem_of,
)
from services.membership.importing.findings import SKIP, Finding, Rejected, ask
from services.membership.importing.register_row import LOCAL_KINDS
from services.membership.member_details.member import HOME_KINDS

CREATE = "create"
MAX_NAME_CHARACTERS = 100
MAX_NEW_IN_BRANCH = 200

FEW_ASSOCIATIONS = 20
"""A file may name this many associations before the import suspects a wrongly mapped column."""


class Place(NamedTuple):
    """The unit that an imported row was resolved to.

    `unit` is None if the row gives no usable unit. `is_guess` means that a name was replaced with a
    similar one, and `is_lost` that a name was ignored. An unknown association in Malmö that is not
    created gives the unit Malmö, with `is_lost`.

    A row may also say "chair", meaning the chair of its unit. `role_cells.py` doubts such a role if
    the unit is a guess, and drops it if a name was ignored.
    """

    unit: str | None
    findings: tuple[Finding, ...] = ()
    is_guess: bool = False
    is_lost: bool = False


UNUSABLE_ASSOCIATION = Place(None, (Finding("unreadable", "association"),), is_lost=True)
"""The result for an association that can be neither found nor planned. It gives a warning."""


class Places:
    """Works out which unit each row of a file belongs to.

    `top` is the unit that the file is imported into, or None for the whole party. First call
    `resolve_all` with the whole file's cells, and then `of` for each row.
    """

    def __init__(
        self,
        units: Iterable[Unit],
        top: str | None,
        answers: Mapping[str, str],
        *,
        may_create: bool,
    ) -> None:
        self.names = UnitNames(units, HOME_KINDS)
        self.planned: dict[str, dict[str, str]] = {}
        """The name and parent of each unknown association in the file, by its future unit code.

        The import creates only those that become a row's place, and not those that are skipped.
        """
        self._top = top
        self._answers = answers
        self._may_create = may_create
        self._default = top if top and self.names.kind_of(top) in HOME_KINDS else None
        """The place of a row that names no unit: `top`, if members can belong to it."""
        self._planned_codes_by_branch: dict[str, list[str]] = defaultdict(list)
        self._places: dict[tuple[str, str], Place | Rejected] = {}
        self._is_wrong_column = False
        """Whether the column that is mapped to `association` seems to hold something else."""

    def resolve_all(self, row_counts: Counter[tuple[str, str]]) -> None:
        """Find the place of each pair of unit and association cells that occurs in the file."""
        names = {association for _, association in row_counts}
        # If most rows have an association of their own, the column probably holds something else.
        self._is_wrong_column = len(names) > max(FEW_ASSOCIATIONS, row_counts.total() / 2)
        for unit, association in _best_spellings_first(row_counts):
            try:
                self._places[unit, association] = self._resolve(unit, association)
            except Rejected as rejection:
                self._places[unit, association] = rejection

    def of(self, unit: str, association: str) -> Place:
        """Return the unit that a row names. Raises Rejected if the import may not use that unit."""
        place = self._places[unit, association]
        if isinstance(place, Rejected):
            raise place.with_traceback(None)
        return place

    def branch_of(self, code: str | None) -> str | None:
        """Return the branch of an association or club. Any other code is returned as it is."""
        if code in self.planned:
            return self.planned[code]["parent"]
        if code and self.names.kind_of(code) in LOCAL_KINDS:
            return self.names.parent_of(code)
        return code

    def _resolve(self, unit: str, association: str) -> Place:
        unit = _name_in(restore_unit_code(plain_number(unit)))
        association = _name_in(association)
        # A branch's own file may have "Limhamns S-förening" in its only column about units. If no
        # such unit exists, treat the cell as an association, so that it can be created.
        is_local_file = self._default is not None
        if is_local_file and not association and names_association(unit):
            if code := self._find_home(unit, self._top, "unit"):
                return Place(code)
            association = unit
            unit = ""
        unit_place = self._find_or_ask(unit, self._top, "unit") if unit else Place(self._default)
        if not association or unit_place.is_lost:
            return unit_place
        branch = self.branch_of(unit_place.unit)
        if branch is None:
            # Without a branch to create it in, the association must exist already.
            return self._find_or_ask(association, self._top, "association")
        local_place = self._find_or_plan_association(association, branch)
        # If the association cannot be used, the row stays in the unit of its first cell.
        return Place(
            unit=local_place.unit or unit_place.unit,
            findings=unit_place.findings + local_place.findings,
            is_guess=unit_place.is_guess or local_place.is_guess,
            is_lost=local_place.is_lost,
        )

    def _find_home(self, text: str, top: str | None, field: str) -> str | None:
        """Return the code of the named unit, or None unless it exists and can have members.

        Raises Rejected if the unit lies outside `top`.
        """
        try:
            code = self.names.code_of(text, top)
        except OtherUnit as error:
            raise Rejected("other_unit", field, str(error)) from error
        except ValueError:
            return None
        return code if self.names.kind_of(code) in HOME_KINDS else None

    def _find_in_branch(self, text: str, branch: str) -> str | None:
        """Return the code of the branch's unit with this name, or None."""
        try:
            return self.names.code_of(text, branch)
        except ValueError:
            # This includes OtherUnit: another branch's "Centrum" does not stop this one having one.
            return None

    def _find_or_ask(self, text: str, top: str | None, field: str) -> Place:
        """Find an existing unit below `top`, or ask the uploader to choose among similar ones."""
        if code := self._find_home(text, top, field):
            return Place(code)
        if successor := self.names.successor_of(text, top):
            return self._offer_successor(text, successor, field)
        likely, others = self.names.similar(text, top)
        # The first choice is the default, so a name is skipped unless one unit is likely.
        choices = [likely, *others, SKIP] if likely else [SKIP, *others]
        if self._default and self._default not in choices:
            choices.append(self._default)
        cause = "similar_unit" if likely else "unknown_unit"
        question = ask(self._answers, Finding(cause, field, subject=text, choices=choices))
        return _chosen_place(question)

    def _offer_successor(self, text: str, successor: str, field: str) -> Place:
        """Place the rows of a merged unit in the unit that took over, unless told to skip it."""
        question = Finding("merged_unit", field, subject=text, choices=[successor, SKIP])
        return _chosen_place(ask(self._answers, question))

    def _find_or_plan_association(self, text: str, branch: str) -> Place:
        """Find the branch's association or club with this name, or plan a new association."""
        if ERROR_VALUE.fullmatch(text):
            return UNUSABLE_ASSOCIATION
        if existing := self._find_in_branch(text, branch):
            return Place(existing)
        if successor := self.names.successor_of(text, branch):
            return self._offer_successor(text, successor, "association")
        planned = {
            code: self.planned[code]["name"] for code in self._planned_codes_by_branch[branch]
        }
        for code, name in planned.items():
            if is_same_unit_name(text, name):
                return self._place_if_approved(code)

        names = self.names.local_names(branch) | planned
        # For "Limhamn", "Limhamm" is alike, and "Limhamn Norra" is related.
        alike = [code for code, name in names.items() if may_mean(text, name)]
        related = [code for code, name in names.items() if is_part(text, name)]
        if alike or (related and self._may_create):
            return self._choose_among_similar(text, branch, alike, related)
        return self._plan_association(text, branch)

    def _choose_among_similar(
        self, text: str, branch: str, alike: list[str], related: list[str]
    ) -> Place:
        """Let the uploader choose between the associations with similar names and a new one."""
        # The first choice is the default. CREATE precedes the related names, since they may be
        # different associations, and merging two is easier than splitting one.
        create = [CREATE] if self._may_create else []
        choices = list(dict.fromkeys([*alike, *create, *related, SKIP]))
        cause = "similar_unit" if alike else "related_unit"
        subject = f"{text}, {self.names.name_of(branch)}"
        question = Finding(cause, "association", subject=subject, choices=choices)
        question = ask(self._answers, question)
        if question.answer == CREATE:
            place = self._plan_association(text, branch)
        elif question.answer in self.planned:
            place = self._place_if_approved(question.answer)._replace(is_guess=True)
        else:
            return _chosen_place(question)
        return place._replace(findings=(question, *place.findings))

    def _plan_association(self, name: str, branch: str) -> Place:
        """Give a new association a code, and return it as the place if its creation is approved."""
        planned = self._planned_codes_by_branch[branch]
        if "association" not in PROGRAMME.levels or len(planned) >= MAX_NEW_IN_BRANCH:
            return UNUSABLE_ASSOCIATION
        codes = (_derive_code(branch, name, attempt) for attempt in count())
        code = next(code for code in codes if not self.names.has(code))
        self.planned[code] = {"name": name, "parent": branch}
        planned.append(code)
        return self._place_if_approved(code)

    def _place_if_approved(self, code: str) -> Place:
        """Return a planned association as the place, if the uploader may and will create it."""
        name = self.planned[code]["name"]
        if not self._may_create:
            return Place(None, (Finding("no_association", "association", name),), is_lost=True)
        # The first choice is the default.
        choices = [SKIP, CREATE] if self._is_wrong_column else [CREATE, SKIP]
        question = Finding("new_associations", "association", name, choices=choices)
        question = ask(self._answers, question)
        if question.answer == CREATE:
            return Place(code, (question,))
        return Place(None, (question,), is_lost=True)


def _derive_code(branch: str, name: str, attempt: int) -> str:
    """Hash a new association's name into a code, so that every preview gives the same code."""
    name_hash = sha256(f"{name}{attempt}".encode()).hexdigest()
    return f"{branch}-{name_hash[:8]}"


def _chosen_place(question: Finding) -> Place:
    """Return the place for a question that is answered with an existing unit's code, or SKIP."""
    if question.answer == SKIP:
        return Place(None, (question,), is_lost=True)
    return Place(question.answer, (question,), is_guess=True)


def _name_in(cell: str) -> str:
    """Return the name in a cell, or "" for a placeholder such as "-"."""
    return "" if WORDS["nothing"].fullmatch(cell) else cell[:MAX_NAME_CHARACTERS]


def _best_spellings_first(row_counts: Counter[tuple[str, str]]) -> list[tuple[str, str]]:
    """Sort pairs of unit and association: full names before "V Hamnen", and common before rare.

    The first spelling of a new association becomes its name, and later ones are matched to it.
    """
    rows_by_stem = Counter[str]()
    for (_, association), rows in row_counts.items():
        rows_by_stem[stem_of(association)] += rows

    def rank(pair: tuple[str, str]) -> tuple[bool, int]:
        _, association = pair
        is_abbreviated = has_initial(association)
        rows = rows_by_stem[stem_of(association)]
        return is_abbreviated, -rows

    return sorted((pair for pair, _ in row_counts.most_common()), key=rank)
