"""Checks that a programme's parts are consistent. The model validates each single value.

A service that is installed alone checks the texts and the map projection only if it has the files
and the library that use them. `samtal programme check` needs all of Samtal, and checks everything.
"""

import json
from collections.abc import Iterator
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from zoneinfo import available_timezones

from phonenumbers import SUPPORTED_REGIONS

from infra.programme.content_checks import find_content_faults
from infra.programme.faults import UNITS_FILE, Fault
from infra.programme.goal_checks import check_counters, check_goals, check_main_goals
from infra.programme.model import Programme
from infra.programme.vocabulary import (
    BUILT_IN_ROLES,
    LEADERSHIP,
    PARENT_LEVEL,
    TRAINING_OBLIGATIONS,
    WELCOME_CALL,
)

PROJECT = Path(__file__).parents[2]
CATALOGUES = PROJECT / "infra" / "localisation" / "texts"
CATALOGUE_FOLDERS = ("web/**/texts", "infra/localisation/texts", "services/mail/texts/data")


def find_faults(programme: Programme) -> list[Fault]:
    checks = (
        _check_country,
        _check_geography,
        _check_map,
        _check_levels,
        _check_units,
        _check_leading_zeros,
        _check_roles,
        _check_obligations,
        check_counters,
        check_goals,
        check_main_goals,
        find_content_faults,
    )
    return [fault for check in checks for fault in check(programme)]


def available_languages() -> list[str]:
    """Return the languages that have a catalogue of texts."""
    return sorted(path.stem for path in CATALOGUES.glob("*.toml"))


def missing_catalogues(language: str) -> list[str]:
    """Return the installed text files that exist for English but not for this language."""
    english = [path for folder in CATALOGUE_FOLDERS for path in PROJECT.glob(f"{folder}/**/en.*")]
    needed = sorted(path.with_stem(language) for path in english)
    return [str(path.relative_to(PROJECT)) for path in needed if not path.is_file()]


def _check_country(programme: Programme) -> Iterator[Fault]:
    zone = programme.country.time_zone
    if zone not in available_timezones():
        message = f'There is no time zone "{zone}". Write its IANA name, such as "Europe/Dublin".'
        yield Fault("country.time_zone", message)
    code = programme.country.code
    module = programme.country.personal_number
    if code not in SUPPORTED_REGIONS:
        message = f'There is no country "{code}". Write its two capital letters, such as "IE".'
        yield Fault("country.code", message)
    if module is not None and not _is_number_module(module):
        message = (
            f'python-stdnum has no module "{module}". Name one such as "no.fodselsnummer", or '
            "remove the key."
        )
        yield Fault("country.personal_number", message)


def _is_number_module(name: str) -> bool:
    try:
        return hasattr(import_module(f"stdnum.{name}"), "validate")
    except ImportError:
        return False


def _check_geography(programme: Programme) -> Iterator[Fault]:
    bounds = programme.country.bounds
    projection = programme.country.projection
    if bounds:
        west, south, east, north = bounds
        if not (-180 <= west < east <= 180 and -90 <= south < north <= 90):
            yield Fault("country.bounds", "Is no box. Write [west, south, east, north] in degrees.")
    if projection is None:
        return
    if not bounds:
        yield Fault("country.bounds", "Is missing. Add it, or remove country.projection.")
    # Only the campaign service uses the projection, and only its image has this library.
    if not find_spec("pyproj"):
        return
    from pyproj import CRS, exceptions  # noqa: PLC0415

    try:
        CRS(projection)
    except exceptions.CRSError:
        message = f'There is no projection "{projection}". Write its code, such as "EPSG:2157".'
        yield Fault("country.projection", message)


def _check_map(programme: Programme) -> Iterator[Fault]:
    path = programme.folder / "map.json"
    if not path.exists():
        return
    try:
        shapes = json.loads(path.read_bytes())
        is_map = shapes["width"] > 0 and shapes["height"] > 0 and isinstance(shapes["paths"], dict)
    except (OSError, ValueError, KeyError, TypeError):
        is_map = False
    if not is_map:
        message = 'Is no map. Write JSON with "width", "height" and "paths", or remove the file.'
        yield Fault("", message, path.name)


def _check_levels(programme: Programme) -> Iterator[Fault]:
    for level in ("party", "district", "branch"):
        if level not in programme.levels:
            yield Fault(f"levels.{level}", "Is missing. Add it, with your own name for it.")


def _check_units(programme: Programme) -> Iterator[Fault]:
    if sum(unit.kind == "party" for unit in programme.units) != 1:
        yield Fault("kind", "Give exactly one unit the kind party.", UNITS_FILE)
    if not any(unit.kind == "branch" for unit in programme.units):
        yield Fault("kind", "Members belong to branches. Add a unit of that kind.", UNITS_FILE)
    kinds = {unit.code: unit.kind for unit in programme.units}
    merged = {unit.code for unit in programme.units if unit.merged_into}
    codes = set()
    for unit in programme.units:
        parent_kind = PARENT_LEVEL.get(unit.kind)  # None for the party, which has no parent.
        actual_parent_kind = kinds.get(unit.parent or "")
        if unit.code in codes:
            yield Fault(f"{unit.code}.code", "Is used twice. Give each unit its own.", UNITS_FILE)
        codes.add(unit.code)
        if unit.kind not in programme.levels:
            message = f"The programme has no such level. Add [levels.{unit.kind}], or change it."
            yield Fault(f"{unit.code}.kind", message, UNITS_FILE)
        if parent_kind is None and unit.parent is not None:
            yield Fault(f"{unit.code}.parent", "Leave it empty for the party.", UNITS_FILE)
        elif actual_parent_kind != parent_kind:
            problem = f'"{unit.parent}" cannot be its parent' if unit.parent else "Is missing"
            message = f"{problem}. Write the code of a {parent_kind} in this file."
            yield Fault(f"{unit.code}.parent", message, UNITS_FILE)
        elif unit.parent in merged and not unit.merged_into:
            message = f'"{unit.parent}" is merged. Write the code of its successor.'
            yield Fault(f"{unit.code}.parent", message, UNITS_FILE)
        successor = unit.merged_into
        if successor and (kinds.get(successor) != unit.kind or successor in merged):
            message = f"Write the code of another {unit.kind} in this file, which is not merged."
            yield Fault(f"{unit.code}.merged_into", message, UNITS_FILE)


def _check_leading_zeros(programme: Programme) -> Iterator[Fault]:
    """Find the codes that a spreadsheet has taken for numbers, and so turned from 0114 into 114.

    They are shorter than the level's other codes of digits, or than those in the map. Codes that
    count from 1, or stay under 1000, are the organisation's own, and differ in length by nature.
    """
    for level in programme.levels:
        units = [unit for unit in programme.units if unit.kind == level and not unit.merged_into]
        codes = [unit.code for unit in units if unit.code.isdecimal()]
        if not codes or "1" in codes:
            continue
        mapped = _codes_in_map(programme) if level == "branch" else []
        length = max(len(code) for code in (*codes, *mapped) if code.isdecimal())
        short = [code for code in codes if len(code) < length]
        if short and (length > len("999") or short[0].zfill(length) in mapped):
            message = (
                f"Seems to have lost a leading zero, as happens in a spreadsheet. Write "
                f"{short[0].zfill(length)}, and give every {level}'s code {length} digits "
                f"({len(short)} to correct). In a spreadsheet, format the column as text."
            )
            yield Fault(f"{short[0]}.code", message, UNITS_FILE)


def _codes_in_map(programme: Programme) -> list[str]:
    try:
        return list(json.loads((programme.folder / "map.json").read_bytes())["paths"].keys())
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return []  # The map is optional, and `_check_map` reports a faulty one.


def _check_roles(programme: Programme) -> Iterator[Fault]:
    if not programme.roles_with(LEADERSHIP):
        yield Fault(
            "roles", f'No role can appoint. Add "{LEADERSHIP}" to the responsibilities of one.'
        )
    first_role_by_spelling: dict[str, str] = {}
    for key, role in programme.roles.items():
        if key in BUILT_IN_ROLES:
            yield Fault(f"roles.{key}", "Samtal has a role with this key. Choose another key.")
        spellings = {name.casefold() for name in (*role.name.values(), *role.spellings)}
        for spelling in sorted(spellings):
            owner = first_role_by_spelling.setdefault(spelling, key)
            if owner != key:
                message = f'"{spelling}" also means roles.{owner}. Give each role its own names.'
                yield Fault(f"roles.{key}", message)
        if "union" in role.responsibilities and not programme.features.trade_unions:
            message = 'Remove "union", or set trade_unions = true under [features].'
            yield Fault(f"roles.{key}.responsibilities", message)


def _check_obligations(programme: Programme) -> Iterator[Fault]:
    for key, obligation in programme.obligations.items():
        needed = "within_days" if key == WELCOME_CALL else "within_months"
        for name, value in vars(obligation).items():
            if name == needed and value is None:
                yield Fault(f"obligations.{key}.{name}", "Is missing. Add the deadline.")
            elif name != needed and value is not None:
                yield Fault(f"obligations.{key}.{name}", "Does not apply here. Remove it.")
        if key in TRAINING_OBLIGATIONS and key not in programme.course_kinds:
            yield Fault(f"course_kinds.{key}", f"Is missing. Add it, or remove obligations.{key}.")
