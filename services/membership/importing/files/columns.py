"""Maps the columns of an imported file to API request fields."""

import re
from collections.abc import Collection, Mapping, Sequence
from itertools import combinations

from infra.errors import invalid
from infra.programme.current import PROGRAMME
from infra.spreadsheets.errors import TableError
from infra.spreadsheets.rejects import PROBLEM_COLUMN
from infra.spreadsheets.sheets import IsHeader
from infra.spreadsheets.tables import Row
from infra.texts import CATALOGUES

NAME_PARTS = ("first_name", "last_name")
"""Columns that are joined into the `name` field."""

HEADERS = {
    "id": ("medlemsid",),
    "member_id": ("medlemsid",),
    "session_id": ("kurstillfälle",),
    "completed_on": ("genomförd", "slutförd", "kursdatum", "completed"),
    "personal_number": ("personnummer", "personnr", "pnr", "födelsedatpersonnr"),
    "member_number": ("medlemsnr", "medlemsnummer", "member no"),
    "left_on": ("utträdesdatum", "utträdesdag", "gick ur", "left"),
    "reason": ("orsak", "utträdesorsak"),
    "name": ("namn", "fullständigt namn", "full name", "medlem"),
    "first_name": ("förnamn", "tilltalsnamn", "given name"),
    "last_name": ("efternamn", "surname", "family name"),
    "birth_date": ("födelsedatum", "född", "date of birth", "birthday"),
    "email": ("e-post", "epostadress", "mejl", "e-post kontakt", "mail", "email address"),
    "phone": (
        "telefon",
        "mobil",
        "mobiltelefon",
        "telefon mobil",
        "telefonnummer",
        "mobile",
        "telephone",
    ),
    "street": ("adress", "gatuadress", "gata", "utdelningsadress", "address", "street address"),
    "postal_code": ("postnummer", "postnr", "postcode", "eircode", "zip", "zip code"),
    "city": ("postort", "ort", "stad", "town"),
    "language": ("språk",),
    "posts": ("uppdrag", "roll", "post"),
    "post_unit": ("uppdragets enhet",),
    "post_started_on": ("uppdrag sedan",),
    "unit": ("enhet", "kommunkod", "kommun", "arbetarekommun", "folkbokföring kommunkod", "branch"),
    "joined_on": (
        "medlem sedan",
        "inträdesdatum",
        "inträdesdag",
        "gick med",
        "member since",
        "joined",
    ),
    "paid_until": ("medlem t.o.m.", "betald t.o.m.", "betald till", "betalt till", "paid to"),
    "source": ("källa", "rekryterad genom"),
    "recruited_by": ("rekryterad av", "värvad av"),
    "interests": ("intressen",),
    "competences": ("kunskaper", "kompetenser"),
    "affiliations": ("sidoorganisationer",),
    "union.organisation": ("fackförbund", "union"),
    "arena": ("arena", "plats"),
    "held_on": ("datum", "dag", "date", "day"),
    "count": ("antal", "antal samtal", "number"),
    "topics": ("ämnen",),
}
"""Alternative column headers for each field. The field's own name always matches."""

Columns = Mapping[str, str]
"""Maps column headers to field names. An empty field name skips the column."""


def header_test(fields: Collection[str], chosen: Columns) -> IsHeader:
    """Return a predicate that tests whether a cell is a known or user-mapped header."""
    known = _fields_by_header(fields)
    return lambda text: text in chosen or _normalise(text) in known


def propose_columns(headers: Sequence[str], fields: Collection[str], chosen: Columns) -> Columns:
    """Propose a mapping from column headers to field names.

    The user's own mapping, `chosen`, takes priority. The remaining headers are matched by name. A
    field that is already taken is not proposed again.
    """
    known = _fields_by_header(fields)
    columns = {name: chosen[name] for name in headers if name in chosen}
    guesses = {name: known[_normalise(name)] for name in headers if _normalise(name) in known}
    # Match the name parts before other columns. If the file has them, a "Medlem" column is unlikely
    # to hold the name.
    for name, field in sorted(guesses.items(), key=lambda guess: guess[1] not in NAME_PARTS):
        if not any(_collide(field, other) for other in columns.values()):
            columns.setdefault(name, field)
    return {name: columns[name] for name in headers if name in columns}


def fields_of_row(row: Row, columns: Columns) -> dict[str, str]:
    """Return the row's cells by field, with first and last name joined into `name`."""
    cells = {columns[name]: text for name, text in row.cells.items() if columns.get(name)}
    parts = [cells.pop(part, "") for part in NAME_PARTS]
    if any(parts):
        cells["name"] = " ".join(filter(None, parts))
    return cells


def check_whole_name(row: Row, columns: Columns) -> None:
    """Raise Invalid if only one of the first and last name is filled in.

    Importing such a row would overwrite the member's full name.
    """
    parts = [name for name, text in row.cells.items() if text and columns.get(name) in NAME_PARTS]
    if len(parts) == 1:
        raise invalid("name", "Fill in both the first and the last name, or use one column, name.")


def _fields_by_header(fields: Collection[str]) -> dict[str, str]:
    targets = with_name_parts(fields)
    known = {_normalise(name): name for name in targets}
    exported = [
        (field, (heading,))
        for texts in CATALOGUES.values()
        for field, heading in texts["member_list"].items()
    ]
    level = PROGRAMME.levels["branch"]
    branch = ("unit", (*level.one.values(), *(level.place or {}).values()))
    for field, names in (*exported, branch, *HEADERS.items()):
        if field in targets:
            known |= {_normalise(name): field for name in names}
    return known | {PROBLEM_COLUMN: ""}


def with_name_parts(fields: Collection[str]) -> list[str]:
    return sorted([*fields, *(NAME_PARTS if "name" in fields else ())])


def _collide(field: str, other: str) -> bool:
    pair = {field, other}
    return bool(field) and (field == other or ("name" in pair and not pair.isdisjoint(NAME_PARTS)))


def check_columns(columns: Columns, fields: Collection[str]) -> Columns:
    """Raise TableError if a field is unknown or two columns map to the same field."""
    targets = with_name_parts(fields)
    for field in filter(None, columns.values()):
        if field not in targets:
            raise TableError(
                "columns", f"There is no field {field}. The fields are: {', '.join(targets)}."
            )
    for (name, field), (other_name, other) in combinations(columns.items(), 2):
        if _collide(field, other):
            raise TableError(
                "columns",
                f"Two columns have the field {field}: {name} and {other_name}. Leave one out.",
            )
    return columns


def _normalise(header: str) -> str:
    return re.sub(r"[\W_]", "", header.casefold())
