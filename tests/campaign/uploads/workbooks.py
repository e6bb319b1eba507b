"""An untidy workbook of addresses."""

import io

from xlsxwriter import Workbook


def workbook_with_old_list() -> bytes:
    """A hidden sheet comes first, and the visible one has a hidden row."""
    file = io.BytesIO()
    with Workbook(file) as book:
        sheets = {
            "Gammal": [["Gränden", 1]],
            "Ny": [["Ängsvägen", 4], ["Kärrvägen", 6], ["Stigen", 8]],
        }
        for name, rows in sheets.items():
            sheet = book.add_worksheet(name)
            for number, row in enumerate([["Gata", "Nr"], *rows]):
                sheet.write_row(number, 0, row)
        sheet.set_row(3, options={"hidden": True})
        sheet.activate()
        book.worksheets()[0].hide()
    return file.getvalue()
