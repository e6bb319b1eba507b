"""Keeps people with protected personal details (for example, under threat) out of an import.

`protection_mentions` finds the rows that may be about such a person. In this sheet, Bo's row is
dropped at once, and the uploader is asked one question about Cia's and another about Dan's:

    Name    Note               Protected
    Ada                        no
    Bo                         x
    Cia     Secret address
    Dan     Data protection

A person is dropped in all their rows. A *screened copy* without those rows then replaces the
upload, so that they cannot reappear if the file is read again with other settings or answers.
"""

import gzip
from base64 import b64decode, b64encode
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace
from io import BytesIO
from typing import Any, TypedDict

import orjson

from infra.tables.cells import clean
from infra.tables.encodings import in_other_encoding
from infra.tables.errors import TableError
from infra.tables.lists import list_runs
from infra.tables.sheets import Sheet
from services.membership.importing.files.protection_mentions import (
    UNDERSTOOD,
    Mentions,
    Question,
    find_mentions,
    find_wordings,
)
from services.membership.importing.files.sheet_rows import RowId, find_other_rows
from services.membership.importing.findings import Finding, ask

ONLY_TEXT_IS_KEPT = (
    "The file had protected rows, so only its text was kept. Upload it again as .xlsx."
)
DROPPED = (
    "The person has protected personal details, so the row was dropped. Their branch keeps the "
    "details outside Samtal. If the person is registered, pseudonymise them on their page."
)

PLACEHOLDER = ["-"]
"""Replaces the row of a person with a protected identity, so the import can report the removal."""

CHOICES = ("not_protected", "protected")


class AskedQuestion(TypedDict):
    """A question about protection. It belongs to the file, as its rows may be in any sheet."""

    finding: dict[str, Any]
    rows: int
    row_numbers: str
    examples: dict[str, int]


@dataclass
class ScreenedFile:
    """A file's sheets, from which the rows of protected people are removed."""

    sheets: list[Sheet]
    encoding: str | None
    similar_rows: dict[RowId, RowId] = field(default_factory=dict)
    """The rows that resemble a dropped row, such as a namesake's, each with that row."""
    has_changed: bool = False

    @classmethod
    def from_copy(cls, content: bytes, encoding: str | None) -> "ScreenedFile":
        """Read a screened copy. It has decoded text, which only an old encoding gives back."""
        copy = orjson.loads(content)
        sheets = [_unpack(packed, copy["encoding"] or "") for packed in copy["sheets"]]
        if encoding and encoding != copy["encoding"]:
            if not (sheet := in_other_encoding(sheets[0], encoding)):
                raise TableError("encoding", ONLY_TEXT_IS_KEPT)
            sheets = [sheet]
        similar_rows = {RowId(*row): RowId(*dropped) for row, dropped in copy["similar_rows"]}
        return cls(sheets, sheets[0].encoding or None, similar_rows)

    def new_copy(self) -> str | None:
        """Return the screened copy as JSON, or None if no row was dropped since it was read."""
        if not self.has_changed:
            return None
        similar_rows = [[list(row), list(dropped)] for row, dropped in self.similar_rows.items()]
        sheets = list(map(_pack, self.sheets))
        copy = {"encoding": self.encoding, "sheets": sheets, "similar_rows": similar_rows}
        return orjson.dumps(copy).decode()

    def screen(self, file_name: str, answers: Mapping[str, str]) -> dict[Question, Mentions]:
        """Drop the people who are understood or said to be protected, and return the questions."""
        questions = self._find_questions(file_name)
        while protected := [
            mentions
            for question, mentions in questions.items()
            if question == UNDERSTOOD or _ask(question, answers).answer == "protected"
        ]:
            self._drop(protected)
            questions = self._find_questions(file_name)
        return questions

    def _find_questions(self, file_name: str) -> dict[Question, Mentions]:
        questions = find_mentions(self.sheets, file_name)
        for row, dropped in self.similar_rows.items():
            question = Question("protection_namesake", self._name_rows([dropped]))
            questions.setdefault(question, Mentions()).rows.add(row)
        return questions

    def _drop(self, protected: list[Mentions]) -> None:
        rows = {row for mentions in protected for row in mentions.rows}
        headings = {heading for mentions in protected for heading in mentions.headings}
        others = find_other_rows(self.sheets, rows)
        rows |= others.same.keys()
        similar_rows = others.similar | self.similar_rows
        self.similar_rows = {row: other for row, other in similar_rows.items() if row not in rows}
        self.sheets = [
            _without(sheet, index, rows, headings) for index, sheet in enumerate(self.sheets)
        ]
        self.has_changed = True

    def describe_questions(
        self, questions: Mapping[Question, Mentions], answers: Mapping[str, str], imported: Sheet
    ) -> tuple[list[AskedQuestion], dict[int, list[str]]]:
        """Return the questions, and their keys by row number in the `imported` sheet."""
        index = self.sheets.index(imported)
        asked = []
        keys_by_number: dict[int, list[str]] = {}
        # A mention in another sheet matters for the same people's rows in the imported sheet.
        elsewhere = {
            row for mentions in questions.values() for row in mentions.rows if row.sheet != index
        }
        origins = find_other_rows(self.sheets, elsewhere).same
        for question, mentions in questions.items():
            rows = mentions.rows | {
                row for row, origin in origins.items() if origin in mentions.rows
            }
            finding = _ask(question, answers)
            asked.append(
                AskedQuestion(
                    finding=vars(finding),
                    rows=len(rows),
                    row_numbers=self._name_rows(rows),
                    examples=mentions.examples,
                )
            )
            key = finding.key
            for row in rows:
                if row.sheet == index:
                    keys_by_number.setdefault(row.number, []).append(key)
        return asked, keys_by_number

    def _name_rows(self, rows: Collection[RowId]) -> str:
        """Return "2-4, 7" or, if the file has several sheets, "2-4 (Lund); 7 (Malmö)"."""
        names = []
        for index, sheet in enumerate(self.sheets):
            if numbers := sorted(row.number for row in rows if row.sheet == index):
                sheet_name = f" ({sheet.name})" if len(self.sheets) > 1 else ""
                names.append(list_runs(numbers) + sheet_name)
        return "; ".join(names)


def _ask(question: Question, answers: Mapping[str, str]) -> Finding:
    finding = Finding(question.cause, subject=question.subject, choices=CHOICES, is_open=True)
    return ask(answers, finding)


def _without(sheet: Sheet, index: int, rows: set[RowId], cells: set[tuple[RowId, int]]) -> Sheet:
    """Return the sheet with placeholders for the `rows`, and with the `cells` emptied."""
    numbers = {row.number for row in rows if row.sheet == index}
    emptied = {(row.number, column) for row, column in cells if row.sheet == index}
    emptied_numbers = {number for number, _ in emptied}

    def read_rows() -> Iterator[list[str]]:
        for number, texts in enumerate(sheet.read_rows(), start=1):
            if number in emptied_numbers and len(set(filter(None, texts))) <= 1:
                yield []  # A line of its own is no person, so it needs no placeholder.
            elif number in numbers:
                yield PLACEHOLDER
            elif number in emptied_numbers:
                yield ["" if (number, at) in emptied else text for at, text in enumerate(texts)]
            else:
                yield texts

    comments = [
        (number, column, text)
        for number, column, text in sheet.comments
        if number not in numbers and (number, column) not in emptied and find_wordings(clean(text))
    ]
    problems = sheet.problems | dict.fromkeys(numbers, DROPPED)
    return replace(sheet, read_rows=read_rows, problems=problems, comments=comments)


def _pack(sheet: Sheet) -> dict[str, Any]:
    rows = BytesIO()
    with gzip.open(rows, "wb", compresslevel=1) as file:
        for cells in sheet.read_rows():
            file.write(orjson.dumps(cells) + b"\n")
    return {
        "name": sheet.name,
        "rows": b64encode(rows.getvalue()).decode(),
        "is_hidden": sheet.is_hidden,
        "problems": list(sheet.problems.items()),
        "hidden_columns": list(sheet.hidden_columns),
        "notes": sheet.notes,
        "comments": sheet.comments,
    }


def _unpack(packed: dict[str, Any], encoding: str) -> Sheet:
    def read_rows() -> Iterator[list[str]]:
        with gzip.open(BytesIO(b64decode(packed["rows"]))) as file:
            yield from map(orjson.loads, file)

    return Sheet(
        packed["name"],
        read_rows,
        packed["is_hidden"],
        dict(packed["problems"]),
        set(packed["hidden_columns"]),
        packed["notes"],
        list(map(tuple, packed["comments"])),
        encoding,
    )
