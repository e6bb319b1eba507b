"""Finds where a file mentions protection or secrecy, and which rows each mention may be about.

A *mention* is any text that matches `protection` in `words.toml`. Its place decides its rows:

    where it is                          its rows
    a person's cell, or a comment on it  that row
    a header, or a cell above a column   the rows that have anything but a no in that column
    a line of its own                    the section below it, or the row above (asked apart)
    a sheet's name, or the file's        all rows

A mention is also about the people whom it names. If it has nobody, or is a *legend* such as
"* = protected", it gets all rows, because a yes would otherwise remove only the mention itself.
Only two things are understood without a question: a yes under a header such as "Protected", and
such a phrase in place of a name or a postal address.

Mentions with the same *wording* share a question. The wording is the matching word and not the
whole cell, so "Skyddsombud på Volvo" and "skyddsombud sedan 2019" both have "skyddsombud".
All the wordings that are usually about something else, as that one is, share a single question.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import chain, islice
from typing import NamedTuple

from infra.tables.cells import clean
from infra.tables.sheets import MAX_HEADER_ROW, Sheet
from services.membership.importing.files.sheet_rows import RowId, SheetRow, all_rows, read_rows
from services.membership.importing.files.spellings import WORDS
from services.membership.importing.findings import MAX_DETAIL_CHARACTERS
from services.membership.member_details.name_words import typed_words

PROTECTION = re.compile(WORDS["protection"].pattern)
"""For text in lower case. Ignoring the case would be much slower in a large file."""

REPLACED_FIELDS = ("name", "first_name", "last_name", "street", "postal_code", "city")
"""The fields in whose place some registers write "Protected identity"."""

OWN_ADVICE = re.compile(r"#\d+: .*Samtal.*")
"""Matches what Samtal says about a dropped row, in a file of rejected rows."""

MAX_EXAMPLES = 300


class Question(NamedTuple):
    """What the uploader is asked. `cause` selects the text, and `subject` is quoted in it."""

    cause: str
    subject: str


UNDERSTOOD = Question("protected", "")
"""Stands in for the question about the rows that need none."""

OTHER_SENSE = Question("protection_other_sense", "")
"""The one question about all wordings such as "skyddsombud" and "djurskydd"."""


@dataclass
class Mentions:
    """All the mentions that share a question."""

    rows: set[RowId] = field(default_factory=set)
    examples: Counter[str] = field(default_factory=Counter)
    headings: set[tuple[RowId, int]] = field(default_factory=set)
    """The row and column of each title or note. They go with the rows, as they may name people."""
    has_legend: bool = False

    def add(self, row: RowId, example: str) -> None:
        self.rows.add(row)
        example = example[:MAX_DETAIL_CHARACTERS]
        if example in self.examples or len(self.examples) < MAX_EXAMPLES:
            self.examples[example] += 1


def find_mentions(sheets: list[Sheet], file_name: str) -> dict[Question, Mentions]:
    """Return the questions that the file raises, each with at least one row."""
    found = defaultdict[Question, Mentions](Mentions)
    for index, sheet in enumerate(sheets):
        names = [name for name in (file_name, sheet.name) if find_wordings(name)]
        if names or _has_mention(sheet):
            _SheetSearch(sheets, index, found).search(names)
    questions = {question: mentions for question, mentions in found.items() if mentions.rows}
    _widen_to_whole_file(sheets, [questions[asked] for asked in questions.keys() - {UNDERSTOOD}])
    return questions


def _widen_to_whole_file(sheets: list[Sheet], asked: list[Mentions]) -> None:
    """Give all the file's rows to each question that has a legend, or has nobody in its rows."""
    if not asked:
        return
    asked_rows = {row for mentions in asked for row in mentions.rows}
    people = {
        row.id for row in all_rows(sheets) if row.id in asked_rows and row.identifies_somebody
    }
    for mentions in asked:
        if mentions.has_legend or mentions.rows.isdisjoint(people):
            mentions.rows.update(row.id for row in all_rows(sheets))


def _has_mention(sheet: Sheet) -> bool:
    lines = (clean(";".join(cells)).lower() for cells in sheet.read_rows())
    comments = (clean(text).lower() for _, _, text in sheet.comments)
    return any(map(PROTECTION.search, chain(comments, lines)))


def find_wordings(text: str) -> list[str]:
    """Return the words that mention protection: "Har ej skyddad adress" has "ej skyddad adress"."""
    text = text.lower()
    wordings = []
    for match in PROTECTION.finditer(text):
        before = text[max(match.start() - MAX_DETAIL_CHARACTERS, 0) : match.start()]
        start = match.start() - len(re.split(r"[\W\d_]", before)[-1])
        end = match.end() + len(re.split(r"[\W\d_]", text[match.end() :], maxsplit=1)[0])
        wording = text[start:end]
        next_word = re.match(r" [^\W\d_]+", text[end:])
        if next_word and WORDS["protection_adjective"].fullmatch(wording):
            wording += next_word[0]
        previous_word = text[:start].removesuffix(" ").rpartition(" ")[2]
        if WORDS["denial"].fullmatch(previous_word):
            wording = f"{previous_word} {wording}"
        wordings.append(wording[:MAX_DETAIL_CHARACTERS])
    return list(dict.fromkeys(wordings))


@dataclass
class _Column:
    """A column below a mention. If the mention may be no header, it `needs_yes` to mark a row."""

    question: Question
    title: str
    title_row: int
    is_understood: bool = False
    needs_yes: bool = False

    def marks(self, text: str, position: int) -> bool:
        if self.needs_yes:
            is_first_number = position == 0 and text == "1"
            return bool(WORDS["marked"].fullmatch(text)) and not is_first_number
        is_no = bool(WORDS["not_protected"].fullmatch(text))
        # Under "Not protected", it is a no that marks a person.
        return is_no if WORDS["denied_protection"].search(self.title) else not is_no


@dataclass
class _Heading:
    """A mention outside the people's rows and the header, such as a title or a footnote."""

    row: SheetRow
    column: int
    text: str
    has_rows: bool = False
    has_subheadings: bool = False
    person_above: RowId | None = None


class _Note(NamedTuple):
    """A mention that may name people. `heading` is None in a header or a person's row."""

    text: str
    words: set[str]
    heading: _Heading | None = None


class _SheetSearch:
    """Goes through one sheet from the top, and adds its mentions to `found`."""

    def __init__(self, sheets: list[Sheet], index: int, found: dict[Question, Mentions]) -> None:
        self._sheets = sheets
        self._index = index
        self._found = found
        self._columns = defaultdict[int, list[_Column]](list)
        self._headings: list[_Heading] = []
        self._sections: list[_Heading] = []  # The headings whose sections have not ended.
        self._texts_above: list[str] = []
        self._last_person: RowId | None = None
        self._cell_texts: set[str] = set()  # The mentions in headers and people's rows.

    def search(self, names: list[str]) -> None:
        """`names` are the file's name and the sheet's, as far as they mention protection."""
        for row in self._rows():
            if row.kind == "header":
                self._read_header(row)
                continue
            self._add_to_sections(row)
            if row.kind == "person":
                self._read_person(row)
                self._last_person = row.id
            else:
                self._read_headings(row)
        self._add_people_above_header()
        self._add_people_above_headings()
        self._add_named_people()
        unplaced = [heading for heading in self._headings if not self._has_rows(heading)]
        for heading in unplaced:
            self._note_heading(_heading_question(heading.text), heading)
        for text in {*names, *(heading.text for heading in unplaced)}:
            mentions = self._found[_heading_question(text)]
            mentions.rows.update(row.id for row in self._rows() if row.kind != "header")
            mentions.examples[text[:MAX_DETAIL_CHARACTERS]] = 1

    def _rows(self) -> Iterator[SheetRow]:
        return read_rows(self._sheets[self._index], self._index)

    def _read_header(self, row: SheetRow) -> None:
        # A new list ends the columns of the list above, but keeps those of its own upper row.
        for columns in self._columns.values():
            columns[:] = [
                column
                for column in columns
                if row.is_first_header or column.title_row == row.id.number - 1
            ]
        for position, text in _mentioning_cells(row, row.texts):
            is_understood = bool(WORDS["protected_person"].fullmatch(text))
            column = _Column(_column_question(text), text, row.id.number, is_understood)
            self._columns[position].append(column)
            self._cell_texts.add(text)

    def _read_person(self, row: SheetRow) -> None:
        self._read_marks(row)
        texts = list(row.texts)
        for position, text_above in enumerate(self._texts_above[: len(texts)]):
            if WORDS["ditto"].fullmatch(texts[position]):
                texts[position] = text_above
        self._texts_above = texts
        # A row without digits may be a header that was not recognised, such as "Who;Protected".
        may_be_header = not re.search(r"\d", "".join(texts))
        for position, text in _mentioning_cells(row, texts):
            if WORDS["legend"].search(text):
                self._add_legend(row, text)
                continue
            replaces_details = row.fields.get(position) in REPLACED_FIELDS and text in texts
            if replaces_details and not may_be_header and WORDS["protected_person"].fullmatch(text):
                self._found[UNDERSTOOD].rows.add(row.id)
            questions = _wording_questions(text)
            if questions != [OTHER_SENSE]:
                self._cell_texts.add(text)
            for question in questions:
                self._found[question].add(row.id, text)
                columns = self._columns[position]
                if may_be_header and all(column.question != question for column in columns):
                    columns.append(_Column(question, text, row.id.number, needs_yes=True))

    def _add_legend(self, row: SheetRow, text: str) -> None:
        mentions = self._found[_heading_question(text)]
        mentions.add(row.id, text)
        mentions.has_legend = True

    def _read_marks(self, row: SheetRow) -> None:
        for position, columns in self._columns.items():
            # A delimiter inside a value, as in "Gatan 1; lgh 2", moves the next cells to the right.
            text, *shifted = row.texts[position : position + row.extra_cells + 1] or [""]
            text = next(filter(WORDS["marked"].fullmatch, shifted), text)
            is_yes = WORDS["marked"].fullmatch(text) or WORDS["date"].fullmatch(text)
            for column in columns:
                if column.is_understood and is_yes:
                    self._found[UNDERSTOOD].rows.add(row.id)
                elif column.marks(text, position):
                    self._found[column.question].add(row.id, text or "-")

    def _read_headings(self, row: SheetRow) -> None:
        for position, text in _mentioning_cells(row, row.texts):
            heading = _Heading(row, position, text)
            if WORDS["legend"].search(text):
                self._add_legend(row, text)
            elif len(row.filled) == 1 and self._last_person == (self._index, row.id.number - 1):
                heading.person_above = self._last_person
            self._headings.append(heading)
            is_section = position == 0 and (row.is_below_header or len(row.filled) <= 1)
            if is_section:
                self._sections.append(heading)
            column = _Column(_column_question(text), text, row.id.number, needs_yes=is_section)
            self._columns[position].append(column)

    def _add_to_sections(self, row: SheetRow) -> None:
        """A section ends at the next heading, unless it is a title or began with a subheading."""
        for section in list(self._sections):
            if row.kind == "heading" and row.is_below_header and section.row.is_below_header:
                if section.has_rows and not section.has_subheadings:
                    self._sections.remove(section)
                    continue
                section.has_subheadings = True
            section.has_rows = True
            question = _heading_question(section.text)
            self._found[question].rows.add(row.id)
            self._note_heading(question, section)

    def _add_people_above_header(self) -> None:
        """Read the marks of people above the header, where sorting a whole sheet can put them."""
        rows = list(islice(self._rows(), MAX_HEADER_ROW))
        self._columns.clear()
        for header in (row for row in rows if row.is_first_header):
            self._read_header(header)
        for row in rows:
            if row.kind == "person" and not row.is_below_header:
                self._read_marks(row)

    def _add_people_above_headings(self) -> None:
        """Ask about the person just above a section, since its heading may be a note on them."""
        for heading in self._headings:
            if heading.person_above and self._has_rows(heading):
                self._add_person(heading.person_above, heading.text, heading)

    def _add_named_people(self) -> None:
        """Ask about the people whom a mention names, as in "Note: Ada Ek is protected"."""
        notes = [_Note(text, typed_words(text)) for text in sorted(self._cell_texts)]
        notes += [_Note(line.text, typed_words(line.text), line) for line in self._headings]
        notes_by_word = defaultdict[str, list[_Note]](list)
        for note in notes:
            for word in note.words:
                notes_by_word[word].append(note)
        if not notes_by_word:
            return
        for row in all_rows(self._sheets):
            name = row.name_words if row.kind == "person" else frozenset()
            if len(name) <= 1:
                continue
            for note in min((notes_by_word.get(word, []) for word in name), key=len):
                if name <= note.words:
                    self._add_person(row.id, note.text, note.heading)

    def _add_person(self, row: RowId, text: str, heading: _Heading | None) -> None:
        for question in _wording_questions(text):
            self._found[question].rows.add(row)
            if not self._found[question].examples:
                self._found[question].add(row, text)
            if heading:
                self._note_heading(question, heading)
                heading.has_rows = True

    def _has_rows(self, heading: _Heading) -> bool:
        column = self._found[_column_question(heading.text)]
        column.headings.add((heading.row.id, heading.column))
        return heading.has_rows or bool(column.rows)

    def _note_heading(self, question: Question, heading: _Heading) -> None:
        self._found[question].headings.add((heading.row.id, heading.column))
        self._found[question].examples[heading.text[:MAX_DETAIL_CHARACTERS]] = 1


def _mentioning_cells(row: SheetRow, texts: list[str]) -> Iterator[tuple[int, str]]:
    """Yield the column and text of each of the row's cells and comments that has a mention."""
    for position, text in (*enumerate(texts), *row.comments):
        is_role = row.kind == "person" and row.fields.get(position) == "roles"
        searched = WORDS["short_secretary"].sub("", text) if is_role else text
        if PROTECTION.search(searched.lower()) and not OWN_ADVICE.fullmatch(text):
            yield position, text


def _wording_questions(text: str) -> list[Question]:
    questions = (
        OTHER_SENSE
        if WORDS["other_protection"].search(wording)
        else Question("protection_wording", wording)
        for wording in find_wordings(text)
    )
    return list(dict.fromkeys(questions))


def _column_question(title: str) -> Question:
    return Question("protection_column", title[:MAX_DETAIL_CHARACTERS])


def _heading_question(text: str) -> Question:
    return Question("protection_heading", ", ".join(find_wordings(text))[:MAX_DETAIL_CHARACTERS])
