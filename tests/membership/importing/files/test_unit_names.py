"""Tests looking up units by common spellings of their names."""

from collections import Counter
from dataclasses import asdict

import pytest

from infra.programme.current import PROGRAMME
from infra.programme.tree import KINDS
from services.membership.importing.files.places import Places
from services.membership.importing.files.unit_names import UnitNames
from services.membership.member_details.member import HOME_KINDS


def association(code: str, name: str, *, is_open: bool = True) -> dict[str, object]:
    return {"code": code, "name": name, "kind": "association", "parent": code[:4], "open": is_open}


UNITS = [
    *({**asdict(unit), "open": True} for unit in PROGRAMME.units),
    association("1280-rosengard", "Rosengårds S-förening"),
    association("1280-old", "Rosengårds S-förening", is_open=False),
    association("1280-centrum", "Centrum"),
    association("1281-centrum", "Centrums S-förening"),
    association("1281-lund", "Lunds S-förening"),
]
NAMES = UnitNames(UNITS, HOME_KINDS)


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("MALMO", "1280"),
        ("Malmö stad", "1280"),
        ("Socialdemokraterna i Malmö", "1280"),
        ("1280 Malmö", "1280"),
        ("Upplands-Väsby (114)", "0114"),
        ("Lunds kommun", "1281"),
        ("Falu kommun", "2080"),
        ("Stockholms arbetarekommun", "0180"),
        ("Rosengårds s-förening", "1280-rosengard"),
        ("Rosengård", "1280-rosengard"),
        ("1280-Rosengard", "1280-rosengard"),
        ("Lunds S-förening", "1281-lund"),
    ],
)
def test_common_spellings_resolve_to_unit_code(text: str, code: str) -> None:
    assert NAMES.code_of(text) == code


@pytest.mark.parametrize("form", ["{}", "{} kommun", "{}s arbetarekommun"])
def test_every_branch_is_found_by_its_name(form: str) -> None:
    for unit in UNITS:
        if unit["kind"] == "branch":
            name = unit["name"].lower()
            name = name.removesuffix("s") if "{}s" in form else name
            assert NAMES.code_of(form.format(name)) == unit["code"], name


def test_districts_are_matched_only_when_allowed() -> None:
    anywhere = UnitNames(UNITS, KINDS)
    assert anywhere.code_of("gotland") == "gotland"
    assert anywhere.code_of("Gotland") == "0980"
    assert anywhere.code_of("Skånes partidistrikt") == "skane"
    assert NAMES.code_of("gotland") == "0980"


@pytest.mark.parametrize(
    ("text", "sentence"),
    [
        ("Mallmö kommun", r"Did you mean Malmö \(1280\)"),
        ("Centrum", r"Several units.*1280-centrum.*1281-centrum"),
        ("1281 Malmö", "No unit has this code or name"),
        ("Malmö S-förening", "No unit has this code or name"),
    ],
)
def test_unknown_or_ambiguous_name_is_refused(text: str, sentence: str) -> None:
    with pytest.raises(ValueError, match=sentence):
        NAMES.code_of(text)


def test_ambiguous_name_is_resolved_when_branch_is_given() -> None:
    assert NAMES.code_of("Centrum", within="1281") == "1281-centrum"


def test_code_of_a_closed_unit_does_not_reject_the_row_of_its_successor() -> None:
    places = Places(UNITS, "1281", {}, may_create=False)

    places.resolve_all(Counter([("1280-old", "")]))

    assert [finding.cause for finding in places.of("1280-old", "").findings] == ["unknown_unit"]


@pytest.mark.parametrize(
    ("cells", "successor"),
    [
        (("Höör", ""), "1285"),
        (("1267", ""), "1285"),
        (("Malmö", "1280-k"), "1280-centrum"),
        (("Malmö", "Kirseberg"), "1280-centrum"),
    ],
)
def test_merged_unit_is_read_as_its_successor(cells: tuple[str, str], successor: str) -> None:
    merges = {"1267": "1285", "1280-k": "1280-old", "1280-old": "1280-centrum"}
    units = [
        unit | {"open": False, "merged_into": merges[code]}
        if (code := str(unit["code"])) in merges
        else unit
        for unit in (*UNITS, association("1280-k", "Kirsebergs S-förening"))
    ]
    places = Places(units, None, {}, may_create=True)

    places.resolve_all(Counter([cells]))

    assert places.of(*cells).unit == successor
