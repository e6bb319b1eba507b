"""Writes the notes that tell the uploader which parts of a file are not imported, or are hidden."""

from infra.tables.cells import clean
from infra.tables.lists import name_rows
from infra.tables.sheets import Sheet, column_letters


def sheet_notes(chosen: Sheet, sheets: list[Sheet]) -> list[str]:
    notes = [f"Sheet “{chosen.name}” is read."] if chosen.name else []
    for sheet in sheets:
        if sheet is not chosen:
            reason = "it is hidden" if sheet.is_hidden else "an import reads one sheet"
            notes.append(f"Sheet “{sheet.name}” is not imported: {reason}.")
    return notes + chosen.notes


def cell_notes(sheet: Sheet, header_row: int, columns: list[str]) -> list[str]:
    """Return notes about rows above the header, unnamed columns and hidden columns."""
    above = []
    unnamed: dict[int, list[int]] = {index: [] for index, name in enumerate(columns) if not name}
    for number, cells in enumerate(sheet.read_rows(), start=1):
        if number < header_row and any(map(clean, cells)):
            above.append(number)
        for index, numbers in unnamed.items():
            if number > header_row and index < len(cells) and clean(cells[index]):
                numbers.append(number)
    notes = []
    if above:
        notes.append(f"The header is row {header_row}. Not imported above it: {name_rows(above)}.")
    notes += [
        f"Column {column_letters(index)} is not imported: it has no header ({name_rows(numbers)})."
        for index, numbers in unnamed.items()
        if numbers
    ]
    return notes + [
        f"Column “{name}” is hidden, and is read like the others."
        for index, name in enumerate(columns)
        if name and index in sheet.hidden_columns
    ]
