"""Tells a sheet's headers, headings and people apart, and finds all the rows of one person.

The search for protected people needs this for every sheet, and must not depend on the header row
and columns that the uploader chooses, since those can change. A sheet may hold several lists:

    Members in Lund          heading
    Name      Phone          header
    Ada Ek    070-1740605    person
    Name      Protected      header
    Bo Berg   x              person
"""

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from functools import lru_cache
from itertools import chain, combinations, islice, repeat
from typing import Literal, NamedTuple

from infra.tables.cells import clean, plain_number
from infra.tables.header_rows import (
    MIN_KNOWN_COLUMNS,
    PERSONAL_VALUE,
    Header,
    find_header,
)
from infra.tables.sheets import MAX_HEADER_ROW, Sheet
from services.membership.importing.files.columns import NAME_PARTS
from services.membership.importing.files.header_guesses import HEADERS, header_test, propose_columns
from services.membership.importing.files.spellings import WORDS
from services.membership.member_details.name_words import typed_words

FIELDS = [field for field in HEADERS if field not in NAME_PARTS]
_is_header = lru_cache(maxsize=4096)(header_test(FIELDS, {}))

MIN_PERSON_CELLS = 3
"""Above the header, a row with fewer cells than this is a title."""

PERSONAL_NUMBER = re.compile(r"(?:19|20)?(\d{6})[-+ ]?(?!0000)(\d{4})")
FULL_NAME = re.compile(r"[^\W\d]+(?:[-, ]+[^\W\d]+)+")
COUNT = re.compile(r"\(?\d{1,3} [^\W\d]+\W?|\(?\d\)?")
NUMBER_OR_EMAIL = re.compile(r"\d+|\d{6,8}-\d{4}|\S+@\S+")
NUMBER_FIELDS = ("personal_number", "member_number", "id")
MAX_NAME_WORDS = 6
PHONE_DIGITS = 8
"""How many of a phone number's last digits are compared, so that its prefix does not count."""


class RowId(NamedTuple):
    sheet: int
    number: int


@dataclass
class SheetRow:
    """A row that is not empty. `fields` has the likely field of each column, by position."""

    id: RowId
    kind: Literal["header", "heading", "person"]
    texts: list[str]
    comments: list[tuple[int, str]]
    fields: dict[int, str]
    is_first_header: bool
    is_below_header: bool
    extra_cells: int

    @property
    def filled(self) -> list[str]:
        return _filled(self.texts)

    def cells_of(self, *fields: str) -> list[str]:
        texts = (text for at, text in enumerate(self.texts) if self.fields.get(at) in fields)
        return [text for text in texts if not WORDS["nothing"].fullmatch(text)]

    @property
    def identifies_somebody(self) -> bool:
        """Whether the row has a name, number or e-mail address. A note in two cells has none."""
        details = self.cells_of("name", *NAME_PARTS, *NUMBER_FIELDS, "phone")
        if self.kind == "person" and any(map(_begins_like_detail, details)):
            return True
        texts = (text for text in self.filled if not WORDS["protection"].search(text))
        return any(_looks_like_name(text) or NUMBER_OR_EMAIL.fullmatch(text) for text in texts)

    @property
    def name_words(self) -> frozenset[str]:
        """The words of the person's name. Without a column of names, the first likely cell's."""
        names = self.cells_of("name", *NAME_PARTS)
        if self.kind == "heading" or {"name", *NAME_PARTS}.isdisjoint(self.fields.values()):
            names = [next(filter(FULL_NAME.match, self.texts), "")]
        # Leave out a remark, as in "Ada Ek (protected)".
        name = re.sub(r"\(.*\)", "", " ".join(names))
        return frozenset(word for word in typed_words(name) if not WORDS["protection"].search(word))


def _begins_like_detail(text: str) -> bool:
    """Accept "Ada", "17" and "Ada Ek (protected)", but not "S" or "Ada is protected"."""
    if WORDS["protection"].search(text):
        beginning = " ".join(text.split()[:2]).rstrip(",")
        return _looks_like_name(beginning) and not WORDS["protection"].search(beginning)
    return len(text) > 1


def _looks_like_name(text: str) -> bool:
    return bool(FULL_NAME.fullmatch(text)) and all(word[0].isupper() for word in text.split())


def _filled(texts: list[str]) -> list[str]:
    return [text for text in texts if re.search(r"\w", text)]


def read_rows(sheet: Sheet, index: int) -> Iterator[SheetRow]:
    """Yield the rows of the file's sheet with this index."""
    header = find_header(sheet, _is_header, None)
    header_row = header.row if _may_be_header(header, sheet) else 0
    fields = _fields_of(tuple(header.texts))
    widths = Counter(map(len, islice(sheet.read_rows(), header.row, header.row + MAX_HEADER_ROW)))
    usual_width = max(len(header.texts), max(widths, key=lambda width: widths[width], default=0))
    has_one_column = header_row > 0 and len(_filled(header.texts)) == 1
    comments = defaultdict[int, list[tuple[int, str]]](list)
    for number, column, text in sheet.comments:
        comments[number].append((column, clean(text)))
    rows: Iterator[list[str]] = sheet.read_rows()
    if comments:  # A comment may be below the last cell.
        rows = chain(rows, repeat([], max(comments)))
    for number, cells in enumerate(rows, start=1):
        texts = list(map(clean, cells))
        filled = _filled(texts)
        if not filled and number not in comments:
            continue
        kind: Literal["header", "heading", "person"] = "person"
        if number == header_row or _is_another_header(filled):
            kind = "header"
            fields = _fields_of(tuple(texts))
        elif _is_heading(filled, is_above_header=number < header_row) and not (
            has_one_column and number > header_row
        ):
            kind = "heading"
        yield SheetRow(
            RowId(index, number),
            kind,
            texts,
            comments.get(number, []),
            fields,
            is_first_header=number == header_row,
            is_below_header=number > header_row,
            extra_cells=max(len(texts) - usual_width, 0),
        )


def _may_be_header(header: Header, sheet: Sheet) -> bool:
    """Return False if the first row is rather a note or a person, as in a plain list of names."""
    if header.known_columns:
        return True
    if not any(map(any, islice(sheet.read_rows(), header.row, None))):
        return False
    has_details = re.search(r"\d|@", "".join(header.texts))
    is_special_list = WORDS["protection"].search(sheet.name)
    return len(_filled(header.texts)) > 1 and not (has_details or is_special_list)


def _is_another_header(filled: list[str]) -> bool:
    if any(PERSONAL_VALUE.search(text) for text in filled):
        return False
    known_columns = sum(map(_is_header, filled))
    return known_columns >= MIN_KNOWN_COLUMNS and known_columns * 2 > len(filled)


def _is_heading(filled: list[str], *, is_above_header: bool) -> bool:
    if is_above_header:
        return len(filled) < MIN_PERSON_CELLS or not re.search(r"\d|@", "".join(filled))
    # A heading may have a count beside it, as in "Protected;3 people".
    has_count = COUNT.fullmatch(";".join(filled[1:]))
    return len(set(filled)) <= 1 or bool(has_count and WORDS["protection"].match(filled[0]))


@lru_cache(maxsize=64)
def _fields_of(headers: tuple[str, ...]) -> dict[int, str]:
    columns = propose_columns(list(filter(None, headers)), FIELDS, {})
    return {position: columns[text] for position, text in enumerate(headers) if text in columns}


Identity = dict[str, set[str]]
"""What a row says about who it is, such as {"name": {"ada ek"}, "member_number": {"17"}}."""


def _identity_of(row: SheetRow) -> Identity:
    # A personal number or an e-mail address is recognised under any header.
    others = [text for at, text in enumerate(row.texts) if row.fields.get(at) in (None, "")]
    numbers = map(PERSONAL_NUMBER.fullmatch, row.cells_of("personal_number") or others)
    phones = (re.sub(r"\D", "", text)[-PHONE_DIGITS:] for text in row.cells_of("phone"))
    identity = {
        "name": {" ".join(sorted(row.name_words))},
        "personal_number": {match[1] + match[2] for match in numbers if match},
        "member_number": {plain_number(text).lstrip("0") for text in row.cells_of("member_number")},
        "id": set(row.cells_of("id")),
        "email": {text.lower() for text in row.texts if "@" in text},
        "phone": set(phones),
        # Under a header such as "No.", a number may be a member number or only count the rows.
        "some_number": {
            text for text in (*row.cells_of("member_number"), *others[:1]) if text.isdigit()
        },
    }
    return {field: values - {""} for field, values in identity.items() if values - {""}}


def _compare(first: Identity, second: Identity) -> Literal["same", "similar", "other"]:
    """Compare two rows that share a value. A namesake is only similar, and so is a relative."""
    common = first.keys() & second.keys() - {"some_number"}
    shared = {field for field in common if first[field] & second[field]}
    differing = common - shared
    if "personal_number" in common:
        return "same" if "personal_number" in shared else "other"
    if "name" in shared:
        return "similar" if shared == {"name"} and differing else "same"
    if not shared.isdisjoint(NUMBER_FIELDS):
        return "same"
    if shared:  # An e-mail address or a phone number.
        return "similar" if "name" in differing else "same"
    if "name" in common:  # "Ada Ek" may be "Ada Maria Ek".
        shorter, longer = sorted((_name_words(first), _name_words(second)), key=len)
        return "similar" if shorter <= longer else "other"
    return "other" if differing else "similar"


def _name_words(identity: Identity) -> set[str]:
    return {word for name in identity.get("name", ()) for word in name.split()}


class OtherRows(NamedTuple):
    same: dict[RowId, RowId]
    """The rows that are about one of the people, each with that person's marked row."""
    similar: dict[RowId, RowId]
    """The rows that may be about one of the people, each with the row that it resembles."""


def find_other_rows(sheets: list[Sheet], marked: Collection[RowId]) -> OtherRows:
    """Return the other rows, in all sheets, of the people in the `marked` rows."""
    origins = {row_id: row_id for row_id in marked}
    similar: dict[RowId, RowId] = {}
    latest = dict(origins)
    # A row that is found by its name may have a number, by which a third row is found.
    while latest:
        by_value = defaultdict[tuple[str, str], list[tuple[RowId, Identity]]](list)
        for row in all_rows(sheets):
            if row.id in latest:
                identity = _identity_of(row)
                for value in _values_of(identity):
                    by_value[value].append((row.id, identity))
        latest = {}
        for row in all_rows(sheets):
            identity = {} if row.id in origins else _identity_of(row)
            for value in _values_of(identity):
                for marked_row, marked_identity in by_value.get(value, ()):
                    likeness = _compare(marked_identity, identity)
                    if likeness == "same":
                        latest[row.id] = origins[marked_row]
                    elif likeness == "similar":
                        similar.setdefault(row.id, marked_row)
        origins |= latest
    return OtherRows(
        same={row_id: origin for row_id, origin in origins.items() if row_id != origin},
        similar={row_id: other for row_id, other in similar.items() if row_id not in origins},
    )


def _values_of(identity: Identity) -> list[tuple[str, str]]:
    """Return the values by which rows are looked up. Two words of a name are enough."""
    pairs = combinations(sorted(_name_words(identity))[:MAX_NAME_WORDS], 2)
    values = [(field, value) for field, values in identity.items() for value in values]
    return values + [("name", " ".join(pair)) for pair in pairs]


def all_rows(sheets: list[Sheet]) -> Iterator[SheetRow]:
    """Yield the rows of all sheets, except the headers."""
    for index, sheet in enumerate(sheets):
        yield from (row for row in read_rows(sheet, index) if row.kind != "header")
