"""Works out which unit each imported row belongs to, and which associations must be created."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from contextlib import suppress
from hashlib import sha256
from itertools import count
from typing import NamedTuple

from infra.programme.current import PROGRAMME
from services.membership.importing.files.spellings import WORDS
from services.membership.importing.files.unit_names import (
    OtherUnit,
    Unit,
    UnitNames,
    has_initial,
    is_misspelling,
    is_part,
    may_mean,
    names_association,
    stem_of,
)
from services.membership.importing.findings import SKIP, Finding, Rejected, ask
from services.membership.importing.register_row import LOCAL_KINDS
from services.membership.importing.spreadsheets.cells import (
    ERROR_VALUE,
    plain_number,
    restore_unit_code,
)
from services.membership.member_details.member import HOME_KINDS

CREATE = "create"
MAX_NAME_CHARACTERS = 100
MAX_NEW_IN_BRANCH = 200

FEW_ASSOCIATIONS = 20
"""A file may name this many associations before the import suspects a wrongly mapped column."""


class Place(NamedTuple):
    """The unit that an imported row was resolved to.

    `is_guess` means that a misspelt unit name was corrected. `is_lost` means that the row names a
    unit which could not be identified, so that name was ignored.
    """

    unit: str | None
    findings: tuple[Finding, ...] = ()
    is_guess: bool = False
    is_lost: bool = False


class Places:
    """Works out which unit each row of a file belongs to. `top` is the unit imported into."""

    def __init__(
        self,
        units: Iterable[Unit],
        top: str | None,
        answers: Mapping[str, str],
        *,
        may_create: bool,
    ) -> None:
        self.names = UnitNames(units, HOME_KINDS)
        self.new: dict[str, dict[str, str]] = {}
        """The name and parent of each association that the import will create, by unit code."""
        self._top = top
        self._answers = answers
        self._may_create = may_create
        self._default = top if top and self.names.kind_of(top) in HOME_KINDS else None
        self._new_in: dict[str, list[str]] = defaultdict(list)
        self._places: dict[tuple[str, str], Place | Rejected] = {}
        self._choices = [CREATE, SKIP]

    def plan(self, cells: Counter[tuple[str, str]]) -> None:
        """Find the unit for each pair of unit and association names that occurs in the file."""
        names = {association for _, association in cells}
        if len(names) > max(FEW_ASSOCIATIONS, cells.total() / 2):
            self._choices.reverse()  # The column is probably wrong, so SKIP becomes the default.
        stems = Counter[str]()
        for (_, name), rows in cells.items():
            stems[stem_of(name)] += rows
        pairs = [pair for pair, _ in cells.most_common()]
        for pair in sorted(pairs, key=lambda p: (has_initial(p[1]), -stems[stem_of(p[1])])):
            try:
                self._places[pair] = self._resolve(*pair)
            except Rejected as rejection:
                self._places[pair] = rejection

    def of(self, unit: str, association: str) -> Place:
        """Return the unit that a row names. Raises Rejected if the import may not use that unit."""
        place = self._places[unit, association]
        if isinstance(place, Rejected):
            raise place.with_traceback(None)
        return place

    def branch_of(self, code: str | None) -> str | None:
        if code in self.new:
            return self.new[code]["parent"]
        is_local = code and self.names.kind_of(code) in LOCAL_KINDS
        return self.names.parent_of(code) if code and is_local else code

    def _resolve(self, unit: str, association: str) -> Place:
        unit, association = (
            "" if WORDS["nothing"].fullmatch(text) else text[:MAX_NAME_CHARACTERS]
            for text in (restore_unit_code(plain_number(unit)), association)
        )
        if not association and self.branch_of(self._default) and names_association(unit):
            with suppress(ValueError):
                return Place(self._find(unit, self._top, "unit"))
            association = unit
            unit = ""
        base = self._look_up(unit, self._top, "unit") if unit else Place(self._default)
        if not association or base.is_lost:
            return base
        if (branch := self.branch_of(base.unit)) is None:
            return self._look_up(association, self._top, "association")
        local = self._look_up_local(association, branch)
        findings = base.findings + local.findings
        return Place(
            local.unit or base.unit, findings, base.is_guess or local.is_guess, local.is_lost
        )

    def _find(self, text: str, top: str | None, field: str) -> str:
        try:
            code = self.names.code_of(text, top)
        except OtherUnit as error:
            raise Rejected("other_unit", field, str(error)) from error
        if self.names.kind_of(code) not in HOME_KINDS:
            raise ValueError("no home for members")
        return code

    def _look_up(self, text: str, top: str | None, field: str) -> Place:
        with suppress(ValueError):
            return Place(self._find(text, top, field))
        likely, others = self.names.similar(text, top)
        choices = [likely, *others, SKIP] if likely else [SKIP, *others]
        if self._default and self._default not in choices:
            choices.append(self._default)
        cause = "similar_unit" if likely else "unknown_unit"
        return self._choose(Finding(cause, field, subject=text, choices=choices))

    def _look_up_local(self, text: str, branch: str) -> Place:
        if ERROR_VALUE.fullmatch(text):
            return self._create(None)
        with suppress(ValueError):
            return Place(self.names.code_of(text, branch))
        planned = {code: self.new[code]["name"] for code in self._new_in[branch]}
        for code, name in planned.items():
            if is_misspelling(text, name, edits=0):
                return self._create(code)
        known = self.names.local_names(branch) | planned
        alike = [code for code, name in known.items() if may_mean(text, name)]
        # These may be different associations, so propose a new one: merging is easier than
        # splitting.
        related = [code for code, name in known.items() if is_part(text, name)]
        if not alike and not (related and self._may_create):
            return self._create(self._plan_association(text, branch))
        subject = f"{text}, {self.names.name_of(branch)}"
        choices = [
            *dict.fromkeys([*alike, *([CREATE] if self._may_create else []), *related, SKIP])
        ]
        cause = "similar_unit" if alike else "related_unit"
        place = self._choose(Finding(cause, "association", "", subject, choices))
        chosen = self._plan_association(text, branch) if place.unit == CREATE else place.unit
        if place.unit == CREATE or chosen in self.new:
            new = self._create(chosen)
            return new._replace(
                findings=place.findings + new.findings, is_guess=place.unit != CREATE
            )
        return place

    def _choose(self, question: Finding) -> Place:
        question = ask(self._answers, question)
        if question.answer == SKIP:
            return Place(None, (question,), is_lost=True)
        return Place(question.answer, (question,), is_guess=True)

    def _plan_association(self, name: str, branch: str) -> str | None:
        if "association" not in PROGRAMME.levels or len(self._new_in[branch]) >= MAX_NEW_IN_BRANCH:
            return None
        codes = (f"{branch}-{sha256(f'{name}{n}'.encode()).hexdigest()[:8]}" for n in count())
        code = next(code for code in codes if not self.names.has(code))
        self.new[code] = {"name": name, "parent": branch}
        self._new_in[branch].append(code)
        return code

    def _create(self, code: str | None) -> Place:
        """Ask whether to create the planned association. A `code` of None gives a warning."""
        if code is None:
            return Place(None, (Finding("unreadable", "association"),), is_lost=True)
        name = self.new[code]["name"]
        if not self._may_create:
            return Place(None, (Finding("no_association", "association", name),), is_lost=True)
        question = Finding("new_associations", "association", name, choices=self._choices)
        question = ask(self._answers, question)
        is_created = question.answer == CREATE
        return Place(code if is_created else None, (question,), is_lost=not is_created)
