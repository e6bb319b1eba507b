"""Looks up a unit by its code or its name, and suggests units for a misspelt name.

Names are compared by their stems, so "Lunds kommun" finds "Lunds arbetarekommun": both have the
stem "lund". A name is *folded* when it is in lower case and has no punctuation.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import suppress
from typing import Any

from rapidfuzz import fuzz, process

from infra.tables.lists import list_some
from services.membership.importing.files.unit_spellings import (
    fold_unit_name,
    may_mean,
    names_association,
    possible_stems,
    stem_as_kind,
    without_accents,
)

Unit = Mapping[str, Any]

CODE_WITH_NAME = re.compile(r"([0-9]{3,4}) (\D+)|(\D+) ([0-9]{3,4})")
"""Matches "1280 malmö" in groups 1 and 2, or "malmö 1280" in groups 3 and 4."""

MIN_LIKENESS_PERCENT = 65
SURE_LIKENESS_PERCENT = 80
MAX_SIMILAR = 3


class OtherUnit(ValueError):
    """Raised when the named unit exists, but lies outside the subtree that was searched."""


class UnitNames:
    """Resolves unit names and codes to unit codes.

    If several units share a name, those of the given `kinds` are preferred, and then a branch to a
    district. Only units of these kinds are suggested for a misspelt name.
    """

    def __init__(self, units: Iterable[Unit], kinds: Collection[str]) -> None:
        self._preferred_kinds = kinds
        self._units = {unit["code"]: unit for unit in units}
        self._merged = [
            unit
            for unit in self._units.values()
            if unit.get("merged_into") and unit["kind"] in kinds
        ]
        # The open units by their kind and unaccented stem, such as ("branch", "malmo").
        self._by_stem: dict[tuple[str, str], list[Unit]] = defaultdict(list)
        for unit in self._units.values():
            if unit["open"]:
                stem = stem_as_kind(fold_unit_name(unit["name"]), unit["kind"])
                self._by_stem[unit["kind"], without_accents(stem)].append(unit)

    def code_of(self, text: str, within: str | None = None) -> str:
        """Return the code of the unit whose name or code matches `text`.

        The optional `within` argument limits the search to one unit's subtree. Raises ValueError if
        no unit matches, or if several do.
        """
        units = self._find(text)
        if not units:
            alike = [self._units[code] for code in self._likeness_scores(text, within)]
            advice = f"Did you mean {_describe(alike)}?" if alike else "Check the list of units."
            raise ValueError(f"No unit has this code or name. {advice}")
        inside = [unit for unit in units if within is None or self._is_within(unit, within)]
        is_merged = all(unit.get("merged_into") for unit in units)
        if is_merged or not (inside or any(unit["open"] for unit in units)):
            # OtherUnit would reject the row, but the closed unit's members may now be in `within`.
            raise ValueError(f"{_describe(units)} has closed. Use the unit that took over.")
        if not inside:
            raise OtherUnit(
                f"{_describe(units)} is not within the import's unit. Import it in a unit above."
            )
        if len(inside) > 1:
            raise ValueError(f"Several units have this name. Write the code: {_describe(inside)}.")
        return str(inside[0]["code"])

    def kind_of(self, code: str) -> str:
        return str(self._units[code]["kind"])

    def name_of(self, code: str) -> str:
        return str(self._units[code]["name"])

    def parent_of(self, code: str) -> str:
        return str(self._units[code]["parent"])

    def has(self, code: str) -> bool:
        return code in self._units

    def local_names(self, branch: str) -> dict[str, str]:
        """Return the names of the open units directly below a branch, by code."""
        units = (unit for unit in self._units.values() if unit["parent"] == branch)
        return {unit["code"]: unit["name"] for unit in units if unit["open"]}

    def successor_of(self, text: str, within: str | None) -> str | None:
        """Return the open unit in `within` that took over the merged unit which the text names."""
        successors = set()
        for unit in self._merged:
            if text == unit["code"] or _has_same_stem(unit, fold_unit_name(text)):
                successor = unit
                while successor.get("merged_into"):
                    successor = self._units[successor["merged_into"]]
                if successor["open"] and (within is None or self._is_within(successor, within)):
                    successors.add(str(successor["code"]))
        return successors.pop() if len(successors) == 1 else None

    def similar(self, text: str, within: str | None) -> tuple[str | None, list[str]]:
        """Return (likeliest code, other candidates) for a misspelt name in the unit `within`.

        The likeliest is the only close match. If there is none, or several, it is the branch that
        the text begins with, as in "Lund centrum", or else None.
        """
        scores = self._likeness_scores(text, within)
        close = [code for code in scores if may_mean(text, self.name_of(code))]
        if not close:
            close = [code for code, score in scores.items() if score >= SURE_LIKENESS_PERCENT]
        likely = close[0] if len(close) == 1 else self._branch_at_start(text, within)
        return likely, [code for code in scores if code != likely]

    def _branch_at_start(self, text: str, within: str | None) -> str | None:
        """Return the code of the branch named by the text's first words, ignoring the rest."""
        words = text.split()
        for end in reversed(range(1, len(words))):
            with suppress(ValueError):
                code = self.code_of(" ".join(words[:end]), within)
                is_branch = self.kind_of(code) == "branch" and not names_association(text)
                return code if is_branch else None
        return None

    def _find(self, text: str) -> list[Unit]:
        """Return the units that the text can mean, by the first of four readings that finds any."""
        # 1. The code of a unit of a preferred kind, such as "1280".
        with_code = self._units.get(text)
        if with_code and with_code["kind"] in self._preferred_kinds:
            return [with_code]
        # 2. A code and a name that agree, such as "1280 Malmö" or "Malmö 1280".
        folded = fold_unit_name(text)
        if match := CODE_WITH_NAME.fullmatch(folded):
            code = (match[1] or match[4]).zfill(4)
            name = match[2] or match[3]
            if units := [unit for unit in self._named(name) if unit["code"] == code]:
                return units
        # 3. A name. It precedes the other codes, because a district's code can be a branch's name.
        if units := self._named(folded):
            return units
        # 4. Any other code, such as "skane".
        with_code = with_code or self._units.get(text.lower())
        return [with_code] if with_code else []

    def _named(self, folded: str) -> list[Unit]:
        """Return the open units with the name's stem, narrowed by each preference in turn."""
        units = [
            unit
            for kind in ("party", "side_organisation", "district", "branch", "association", "club")
            for unit in self._by_stem.get((kind, without_accents(stem_as_kind(folded, kind))), ())
        ]
        units = _prefer(units, lambda unit: unit["kind"] in self._preferred_kinds)
        if any(unit["kind"] == "branch" for unit in units):
            units = [unit for unit in units if unit["kind"] != "district"]
        # Prefer a match with the same accents: Håbo and Habo are different branches.
        units = _prefer(units, lambda unit: _has_same_stem(unit, folded))
        branches = [unit for unit in units if unit["kind"] == "branch"]
        if not branches:
            # Two matching associations remain ambiguous.
            return units
        # Prefer the whole name: "Lund" means the branch, and not "Lunds förening".
        if exact := [unit for unit in units if fold_unit_name(unit["name"]) == folded]:
            return exact
        # Or the whole name without its accents, as in "malmo".
        unaccented = [
            unit for unit in branches if without_accents(fold_unit_name(unit["name"])) == folded
        ]
        return unaccented or units

    def _is_within(self, unit: Unit, code: str) -> bool:
        parent = self._units.get(unit["parent"])
        return unit["code"] == code or (parent is not None and self._is_within(parent, code))

    def _likeness_scores(self, text: str, within: str | None) -> dict[str, float]:
        """Return the units whose names most resemble the text, as {code: score from 0 to 100}."""
        folded = fold_unit_name(text)
        # Also try without the last word, which may be a misspelt suffix such as "kommun".
        without_last_word, _, _ = folded.rpartition(" ")
        stems = {*possible_stems(text), without_accents(without_last_word).removesuffix("s")}
        keys = [(kind, stem) for kind, stem in self._by_stem if kind in self._preferred_kinds]
        known_stems = [stem for _, stem in keys]
        scores: dict[str, float] = {}
        for stem in filter(None, stems):
            for known_stem, score, index in process.extract(
                stem, known_stems, scorer=fuzz.ratio, score_cutoff=MIN_LIKENESS_PERCENT
            ):
                kind, _ = keys[index]
                if kind == "branch" and names_association(text):
                    continue
                for unit in self._by_stem[kind, known_stem]:
                    if within is None or self._is_within(unit, within):
                        scores[unit["code"]] = max(score, scores.get(unit["code"], 0))
        best_codes = sorted(scores, key=lambda code: (-scores[code], code))
        return {code: scores[code] for code in best_codes[:MAX_SIMILAR]}


def _prefer(units: list[Unit], test: Callable[[Unit], bool]) -> list[Unit]:
    """Return the units that pass the test, or all of them if none does."""
    return [unit for unit in units if test(unit)] or units


def _has_same_stem(unit: Unit, folded: str) -> bool:
    return stem_as_kind(fold_unit_name(unit["name"]), unit["kind"]) == stem_as_kind(
        folded, unit["kind"]
    )


def _describe(units: list[Unit]) -> str:
    return list_some([f"{unit['name']} ({unit['code']})" for unit in units])
