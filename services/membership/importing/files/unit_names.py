"""Looks up a unit by its code or by common spellings of its name."""

import re
import tomllib
import unicodedata
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from infra.spreadsheets.lists import list_some

Unit = Mapping[str, Any]

_AFFIX_FILE = Path(__file__).parent / "unit_affixes.toml"
AFFIXES = {
    kind: re.compile(f"^(?:{'|'.join(words['before'])}) | (?:{'|'.join(words['after'])})$")
    for kind, words in tomllib.loads(_AFFIX_FILE.read_text("utf-8")).items()
}
"""Optional prefixes and suffixes of unit names, for each kind of unit."""


SHORT_FORMS = {"falu": "falun"}
CODE_WITH_NAME = re.compile(r"([0-9]{3,4}) (\D+)|(\D+) ([0-9]{3,4})")


class UnitNames:
    """Resolves unit names and codes to unit codes.

    If several units share a name, the unit kinds listed in `kinds` are preferred. A branch is
    preferred to a district.
    """

    def __init__(self, units: Iterable[Unit], kinds: Collection[str]) -> None:
        self._kinds = kinds
        self._units = {unit["code"]: unit for unit in units}
        self._by_stem: dict[tuple[str, str], list[Unit]] = defaultdict(list)
        for unit in self._units.values():
            if unit["open"]:
                stem = _stem(_fold(unit["name"]), unit["kind"])
                self._by_stem[unit["kind"], _without_accents(stem)].append(unit)
        self._suggestions: dict[str, str] = {}

    def code_of(self, text: str, within: str | None = None) -> str:
        """Return the code of the unit whose name or code matches `text`.

        The optional `within` argument limits the search to one unit's subtree. Raises ValueError if
        no unit matches, or if several do.
        """
        units = self._find(text)
        if not units:
            raise ValueError(f"No unit has this code or name. {self._suggest(_fold(text))}")
        inside = [unit for unit in units if within is None or self._is_within(unit, within)]
        if not inside:
            raise ValueError(
                f"{_describe(units)} is not within the import's unit. Import it in a unit above."
            )
        if len(inside) > 1:
            raise ValueError(f"Several units have this name. Write the code: {_describe(inside)}.")
        return str(inside[0]["code"])

    def kind_of(self, code: str) -> str:
        return str(self._units[code]["kind"])

    def _find(self, text: str) -> list[Unit]:
        coded = self._units.get(text)
        if coded and coded["kind"] in self._kinds:
            return [coded]
        folded = _fold(text)
        if match := CODE_WITH_NAME.fullmatch(folded):
            code, name = (match[1] or match[4]).zfill(4), match[2] or match[3]
            if units := [unit for unit in self._named(name) if unit["code"] == code]:
                return units
        coded = coded or self._units.get(text.lower())
        return self._named(folded) or ([coded] if coded else [])

    def _named(self, folded: str) -> list[Unit]:
        units = [
            unit
            for kind in ("party", "side_organisation", "district", "branch", "association", "club")
            for unit in self._by_stem.get((kind, _without_accents(_stem(folded, kind))), ())
        ]
        units = [unit for unit in units if unit["kind"] in self._kinds] or units
        if any(unit["kind"] == "branch" for unit in units):
            units = [unit for unit in units if unit["kind"] != "district"]
        # Prefer a match with the same accents: Håbo and Habo are different branches.
        units = [
            unit
            for unit in units
            if _stem(_fold(unit["name"]), unit["kind"]) == _stem(folded, unit["kind"])
        ] or units
        # Prefer an exact name if a branch matches: "Lund" means the branch, not "Lunds förening".
        # Two matching associations remain ambiguous.
        branches = [unit for unit in units if unit["kind"] == "branch"]
        exact = [unit for unit in units if _fold(unit["name"]) == folded]
        return exact if branches and exact else units

    def _is_within(self, unit: Unit, code: str) -> bool:
        parent = self._units.get(unit["parent"])
        return unit["code"] == code or (parent is not None and self._is_within(parent, code))

    def _suggest(self, folded: str) -> str:
        if folded not in self._suggestions:
            stems = {stem for kind, stem in self._by_stem if kind in self._kinds}
            close = get_close_matches(_without_accents(_stem(folded, "branch")), stems, cutoff=0.7)
            units = [
                unit
                for stem in close
                for kind in self._kinds
                for unit in self._by_stem.get((kind, stem), ())
            ]
            self._suggestions[folded] = (
                f"Did you mean {_describe(units)}?" if units else "Check it in the list of units."
            )
        return self._suggestions[folded]


def _fold(text: str) -> str:
    return " ".join(re.findall(r"[^\W_]+", unicodedata.normalize("NFKC", text).casefold()))


def _stem(folded: str, kind: str) -> str:
    """Strip affixes such as "kommun" and the genitive s from a unit name."""
    name = AFFIXES[kind].sub("", folded) if kind in AFFIXES else folded
    return SHORT_FORMS.get(name, name).removesuffix("s")


def _without_accents(text: str) -> str:
    letters = unicodedata.normalize("NFD", text)
    return "".join(letter for letter in letters if not unicodedata.combining(letter))


def _describe(units: list[Unit]) -> str:
    return list_some([f"{unit['name']} ({unit['code']})" for unit in units])
