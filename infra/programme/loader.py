"""Reads a programme's folder: several TOML files, and the units in a CSV file.

Each TOML file is validated against a dataclass of its own. `Programme` inherits from all of those
classes, so it is built from their combined fields, and `find_faults` then checks it as a whole.
"""

import csv
import hashlib
import io
import tomllib
from collections.abc import Iterator
from itertools import zip_longest
from pathlib import Path
from typing import Any, TypeVar

from marshmallow import ValidationError

from infra.core.errors import ConfigError
from infra.programme.checks import available_languages, find_faults, missing_catalogues
from infra.programme.counters import with_own_counters
from infra.programme.faults import (
    COURSES_FILE,
    DECISIONS_FILE,
    GUIDES_FILE,
    PRIVACY_FILE,
    TEMPLATES_FILE,
    UNITS_FILE,
    Fault,
    ProgrammeError,
    explain,
    unknown,
)
from infra.programme.model import (
    Courses,
    Decisions,
    Guides,
    Languages,
    Privacy,
    Programme,
    Templates,
    Unit,
)
from infra.validation.schema import schema_of

SHIPPED = Path(__file__).parents[2] / "programmes"
DEFAULT = "sweden"
OPTIONAL_FILES = {TEMPLATES_FILE: Templates, GUIDES_FILE: Guides, COURSES_FILE: Courses}
HASHED_SUFFIXES = (".toml", ".csv", ".json", ".geojson")
MAX_REPORTED_FAULTS = 20

Loaded = TypeVar("Loaded")


def find_folder(name: str) -> Path:
    """Return the folder of a programme, by its path or by its name in `programmes/`."""
    for folder in (Path(name), SHIPPED / name):
        if (folder / DECISIONS_FILE).is_file():
            return folder
    shipped = ", ".join(sorted(path.parent.name for path in SHIPPED.glob(f"*/{DECISIONS_FILE}")))
    raise ConfigError(
        f"There is no programme at {name}. Name a folder with a {DECISIONS_FILE}, or one of: "
        f"{shipped}."
    )


def load_programme(folder: Path) -> Programme:
    """Read and validate a programme. Raises ProgrammeError with each fault's file, key and fix."""
    contents = _read_toml(folder, DECISIONS_FILE)
    # This sets a context variable, which tells each translated field what languages to require.
    with Languages(_languages(folder, contents)):
        fields = dict(vars(_load(folder, DECISIONS_FILE, Decisions, contents)))
        fields |= vars(_load(folder, PRIVACY_FILE, Privacy, _read_toml(folder, PRIVACY_FILE)))
        for file, cls in OPTIONAL_FILES.items():
            if (folder / file).exists():
                fields |= vars(_load(folder, file, cls, _read_toml(folder, file)))
    programme = Programme(
        **fields, folder=folder, digest=_digest(folder), units=_read_units(folder)
    )
    programme = with_own_counters(programme)
    if faults := find_faults(programme):
        raise ProgrammeError(folder, faults)
    return programme


def _languages(folder: Path, contents: dict[str, Any]) -> list[str]:
    """Return the programme's `languages`, after checking that Samtal is translated into each."""
    languages = contents.get("languages")
    available = available_languages()
    if not isinstance(languages, list) or not languages:
        message = 'Is missing. Begin the file with a list, such as languages = ["en"].'
        raise ProgrammeError(folder, [Fault("languages", message)])
    for language in languages:
        if language not in available:
            message = unknown("catalogue of texts for", str(language), available)
            raise ProgrammeError(folder, [Fault("languages", message)])
        if missing := missing_catalogues(language):
            message = f'"{language}" lacks texts. Translate the English ones: {", ".join(missing)}.'
            raise ProgrammeError(folder, [Fault("languages", message)])
    if len(set(languages)) < len(languages):
        raise ProgrammeError(folder, [Fault("languages", "Has a language twice. Remove one.")])
    return languages


def _read_units(folder: Path) -> list[Unit]:
    text = _read(folder, UNITS_FILE)
    # Excel separates by semicolons in many countries, and then writes decimal commas.
    delimiter = ";" if ";" in text.partition("\n")[0] else ","
    rows = _numbered_rows(folder, text, delimiter)
    _, headings = next(rows, (1, []))
    columns = [heading.strip().lower() for heading in headings]
    faults = list(_check_columns(columns))
    if faults:
        raise ProgrammeError(folder, faults[:MAX_REPORTED_FAULTS])
    units = []
    for number, row in rows:
        cells = [cell.strip() for cell in row]
        if not any(cells):
            continue
        try:
            units.append(_load_unit(folder, columns, cells, delimiter, key=f"row {number}"))
        except ProgrammeError as error:
            faults += error.faults
    if faults:
        raise ProgrammeError(folder, faults[:MAX_REPORTED_FAULTS])
    return units


def _load_unit(
    folder: Path, columns: list[str], cells: list[str], delimiter: str, key: str
) -> Unit:
    values = {}
    for column, cell in zip_longest(columns, cells):
        if not cell:
            continue
        if not column:
            message = f'A cell has no heading. Put a name with "{delimiter}" in quotes.'
            raise ProgrammeError(folder, [Fault(key, message, UNITS_FILE)])
        is_coordinate = column in ("latitude", "longitude")
        values[column] = cell.replace(",", ".") if is_coordinate else cell
    return _load(folder, UNITS_FILE, Unit, values, key)


def _numbered_rows(folder: Path, text: str, delimiter: str) -> Iterator[tuple[int, list[str]]]:
    rows = csv.reader(io.StringIO(text), delimiter=delimiter, strict=True)
    number = 0
    try:
        for row in rows:
            number = rows.line_num
            yield number, row
    except csv.Error:
        fault = Fault(f"row {number + 1}", "Put quotes around the whole cell.", UNITS_FILE)
        raise ProgrammeError(folder, [fault]) from None


def _check_columns(columns: list[str]) -> Iterator[Fault]:
    known = schema_of(Unit).fields
    for column in filter(None, columns):
        if column not in known:
            yield Fault("row 1", unknown("column", column, known), UNITS_FILE)
    if not {"code", "name", "kind", "parent"} <= set(columns):
        yield Fault("row 1", "Begin the file with the headings code,name,kind,parent.", UNITS_FILE)


def _digest(folder: Path) -> str:
    digest = hashlib.sha256()
    for path in sorted(folder.rglob("*")):
        name = path.relative_to(folder)
        is_hidden = any(part.startswith(".") for part in name.parts)
        if path.suffix in HASHED_SUFFIXES and not is_hidden and path.is_file():
            digest.update(f"{name.as_posix()}\0{_read(folder, str(name))}\0".encode())
    return digest.hexdigest()[:12]


def _load(folder: Path, file: str, cls: type[Loaded], values: Any, key: str = "") -> Loaded:
    """Validate `values` as a `cls`. `key` says where in the file they are, such as "row 3"."""
    schema = schema_of(cls)
    try:
        loaded: Loaded = schema.load(values)
    except ValidationError as error:
        faults = [Fault(*explanation, file) for explanation in explain(error.messages, schema, key)]
        raise ProgrammeError(folder, faults) from None
    return loaded


def _read_toml(folder: Path, file: str) -> dict[str, Any]:
    try:
        return tomllib.loads(_read(folder, file))
    except tomllib.TOMLDecodeError as error:
        advice = "Put texts in quotes, write numbers as 5000, and name each section only once."
        message = f"{error}. Correct that line. {advice}"
        raise ProgrammeError(folder, [Fault("", message, file)]) from None


def _read(folder: Path, file: str) -> str:
    try:
        return (folder / file).read_text(encoding="utf-8-sig")
    except OSError as error:
        message = f"{error.strerror}. Add the file, and let Samtal read it."
    except UnicodeDecodeError:
        message = "Is not UTF-8. Save it with that encoding, which Excel calls CSV UTF-8."
    raise ProgrammeError(folder, [Fault("", message, file)])
