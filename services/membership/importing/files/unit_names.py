"""Looks up a unit by its code or by common spellings of its name."""

import re
import tomllib
import unicodedata
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import Any

from rapidfuzz import fuzz, process
from rapidfuzz.distance import OSA

from services.membership.importing.files.spellings import abbreviates
from services.membership.importing.spreadsheets.lists import list_some

Unit = Mapping[str, Any]

_AFFIX_FILE = Path(__file__).parent / "unit_affixes.toml"
AFFIXES = {
    kind: re.compile(f"^(?:{'|'.join(words['before'])}) | (?:{'|'.join(words['after'])})$")
    for kind, words in tomllib.loads(_AFFIX_FILE.read_text("utf-8")).items()
}
"""Optional prefixes and suffixes of unit names, for each kind of unit."""


SHORT_FORMS = {"falu": "falun"}
CODE_WITH_NAME = re.compile(r"([0-9]{3,4}) (\D+)|(\D+) ([0-9]{3,4})")

REMARK = re.compile(r" \(.*\)$")

MIN_LIKENESS = 65
SURE_LIKENESS = 80
MAX_SIMILAR = 3
MIN_MISSPELT_LETTERS = 5


class OtherUnit(ValueError):
    """Raised when the named unit exists, but lies outside the subtree that was searched."""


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

    def code_of(self, text: str, within: str | None = None) -> str:
        """Return the code of the unit whose name or code matches `text`.

        The optional `within` argument limits the search to one unit's subtree. Raises ValueError if
        no unit matches, or if several do.
        """
        units = self._find(text)
        if not units:
            alike = [self._units[code] for code in self._similar(text, within)]
            advice = f"Did you mean {_describe(alike)}?" if alike else "Check the list of units."
            raise ValueError(f"No unit has this code or name. {advice}")
        inside = [unit for unit in units if within is None or self._is_within(unit, within)]
        if not inside and not any(unit["open"] for unit in units):
            # Its members may now belong to the searched unit, so their rows must not be rejected.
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

    def similar(self, text: str, within: str | None) -> tuple[str | None, list[str]]:
        """Return (likeliest code, other candidates) for a misspelt name in the unit `within`."""
        scores = self._similar(text, within)
        codes = list(scores)
        sure = [code for code in codes if scores[code] >= SURE_LIKENESS]
        sure = [code for code in codes if may_mean(text, self.name_of(code))] or sure
        likely = sure[0] if len(sure) == 1 else self._branch_at_start(text, within)
        return likely, [code for code in codes if code != likely]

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
        coded = self._units.get(text)
        if coded and coded["kind"] in self._kinds:
            return [coded]
        folded = _fold(text)
        if match := CODE_WITH_NAME.fullmatch(folded):
            code = (match[1] or match[4]).zfill(4)
            name = match[2] or match[3]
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
        exact = exact or [u for u in branches if _without_accents(_fold(u["name"])) == folded]
        return exact if branches and exact else units

    def _is_within(self, unit: Unit, code: str) -> bool:
        parent = self._units.get(unit["parent"])
        return unit["code"] == code or (parent is not None and self._is_within(parent, code))

    def _similar(self, text: str, within: str | None) -> dict[str, float]:
        """Return the units whose names most resemble the text, as {code: score from 0 to 100}."""
        folded = _fold(text)
        # Also try without the last word, which may be a misspelt suffix such as "kommun".
        stems = {*_stems(text), _without_accents(folded.rpartition(" ")[0]).removesuffix("s")}
        keys = [key for key in self._by_stem if key[0] in self._kinds]
        scores: dict[str, float] = {}
        for stem in filter(None, stems):
            for _, score, index in process.extract(
                stem, [key[1] for key in keys], scorer=fuzz.ratio, score_cutoff=MIN_LIKENESS
            ):
                if keys[index][0] == "branch" and names_association(text):
                    continue
                for unit in self._by_stem[keys[index]]:
                    if within is None or self._is_within(unit, within):
                        scores[unit["code"]] = max(score, scores.get(unit["code"], 0))
        return dict(
            sorted(scores.items(), key=lambda unit_score: (-unit_score[1], unit_score[0]))[
                :MAX_SIMILAR
            ]
        )


def names_association(text: str) -> bool:
    return bool(AFFIXES["association"].search(_fold(text)))


def stem_of(name: str) -> str:
    return min(sorted(_stems(name)), key=len)


def has_initial(name: str) -> bool:
    return any(len(word) == 1 and word.isalpha() for word in stem_of(name).split())


def may_mean(text: str, name: str) -> bool:
    """Return whether `text` could be a misspelt, abbreviated or annotated form of `name`."""
    is_short = has_initial(text) and abbreviates(stem_of(text), stem_of(name))
    return is_short or is_misspelling(REMARK.sub("", text), REMARK.sub("", name), edits=1)


def is_part(text: str, name: str) -> bool:
    """Return whether the words of one name are a proper subset of the other name's words."""
    one = set(stem_of(text).split())
    other = set(stem_of(name).split())
    return one < other or other < one


def is_misspelling(text: str, name: str, edits: int) -> bool:
    """Return whether the names differ by at most `edits` typing errors. Digits must be equal."""
    if re.findall(r"\d+", text) != re.findall(r"\d+", name):
        return False
    return any(
        OSA.distance(one, other) <= (edits if len(other) >= MIN_MISSPELT_LETTERS else 0)
        for one in _stems(text)
        for other in _stems(name)
    )


@lru_cache(4096)
def _stems(text: str) -> set[str]:
    folded = _fold(text)
    return {_without_accents(_stem(folded, kind)) for kind in ("branch", "association")}


def _fold(text: str) -> str:
    return " ".join(re.findall(r"[^\W_]+", unicodedata.normalize("NFKC", text).casefold()))


def _stem(folded: str, kind: str) -> str:
    """Strip a unit name of affixes such as "kommun" (municipality), and of a genitive s."""
    name = AFFIXES[kind].sub("", folded) if kind in AFFIXES else folded
    return SHORT_FORMS.get(name, name).removesuffix("s")


def _without_accents(text: str) -> str:
    letters = unicodedata.normalize("NFD", text)
    return "".join(letter for letter in letters if not unicodedata.combining(letter))


def _describe(units: list[Unit]) -> str:
    return list_some([f"{unit['name']} ({unit['code']})" for unit in units])
