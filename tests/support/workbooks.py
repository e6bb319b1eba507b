"""Reads Excel files with another library than the one that writes them."""

import io
from typing import Any

from python_calamine import CalamineWorkbook


def cells(workbook: bytes) -> list[list[Any]]:
    """Return the rows of the first sheet. An empty cell is an empty string."""
    return CalamineWorkbook.from_filelike(io.BytesIO(workbook)).get_sheet_by_index(0).to_python()
