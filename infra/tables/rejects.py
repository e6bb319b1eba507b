"""Formats rejected rows as CSV that can be corrected and imported."""

import codecs

from infra.formats import csv

PROBLEM_COLUMN = "problem"
"""The extra column in a file of rejected rows. It is ignored on re-import."""


def header_line(columns: list[str], delimiter: str = ",") -> bytes:
    # Without a byte order mark, Excel reads the file as Windows-1252.
    return codecs.BOM_UTF8 + rejected_line(columns, columns, PROBLEM_COLUMN, delimiter)


def rejected_line(
    columns: list[str], texts: list[str], problem: str, delimiter: str = ","
) -> bytes:
    """Return a rejected row as a CSV line, with the error message in the "problem" column.

    If the row already has that column, the old message is overwritten.
    """
    padded = texts + [""] * (len(columns) - len(texts))
    if PROBLEM_COLUMN in columns:
        padded[columns.index(PROBLEM_COLUMN)] = problem
    else:
        padded.insert(len(columns), problem)
    return csv.lines([padded], delimiter)
