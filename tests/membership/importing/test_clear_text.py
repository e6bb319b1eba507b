"""Only the reviewed columns of an imported file are stored in clear text.

Each column that the importer offers gets a marker word. The file is imported once with each answer
to each question that the marker causes, because an answer can make the importer keep the cell.
"""

import random
from itertools import count
from pathlib import Path

import pytest

from infra.database import Database
from services.membership.importing.field_types import FIELD_TYPES
from services.membership.importing.files.columns import NAME_PARTS
from services.membership.member_details.vault import Vault
from tests.attacks.marks import word
from tests.membership.factories.uploads import Upload
from tests.support.clear_text import PAGE, Fate, fate_in, reviewed_fields

pytestmark = pytest.mark.slow

COLUMNS = (*FIELD_TYPES, *NAME_PARTS)
MARKER = word(random.Random(4))
OTHER_SHAPES = (f"{MARKER}@example.org", f"{MARKER}7")
COPIES_OF_THE_FILE = ("member_import", "import_piece", "import_row", "import_memory")
COMPANIONS = {"house_number": {"street": "Provgatan"}, "role_unit": {"roles": "ordförande"}}
"""The other cells without which a column is ignored."""

member_numbers = count(1)


def preview(
    database: Database, vault: Vault, column: str, cell: str, answers: dict[str, str]
) -> Upload:
    """Preview a file with one new member, who has `cell` in `column`."""
    names = dict.fromkeys(NAME_PARTS, "Bo") if column in NAME_PARTS else {"name": "Bo Ek"}
    row = {"member_number": str(next(member_numbers)), "unit": "0001", "joined_on": "2020-01-01"}
    row |= names | COMPANIONS.get(column, {}) | {column: cell}
    content = f"{';'.join(row)}\n{';'.join(row.values())}"
    upload = Upload(database, vault, content=content.encode()).preview(answers, list(row))
    # A question without a safe default must be answered, so it gets its first choice.
    while unanswered := [finding for finding in upload.findings.values() if finding.is_open]:
        answers = answers | {question.key: question.choices[0].value for question in unanswered}
        upload.preview(answers, list(row))
    return upload


def import_with_each_answer(database: Database, vault: Vault, column: str, cell: str) -> bool:
    """Import the cell, and return whether the importer warned or asked about its column."""
    upload = preview(database, vault, column, cell, {})
    findings = upload.findings.values()
    upload.apply()
    for question in findings:
        for choice in question.choices:
            if choice.value != question.answer:
                preview(database, vault, column, cell, {question.key: choice.value}).apply()
    return any(finding.field in (column, *COMPANIONS.get(column, ())) for finding in findings)


@pytest.mark.parametrize("column", COLUMNS)
def test_only_reviewed_columns_are_stored_in_clear_text(
    small_database: Database, vault: Vault, column: str
) -> None:
    is_remarked = import_with_each_answer(small_database, vault, column, MARKER.title())
    for cell in OTHER_SHAPES:
        preview(small_database, vault, column, cell, {}).apply()

    file = Path(str(small_database.engine.url.database))
    fate = fate_in(file, MARKER, lambda secret: vault.decrypt_as(dict, secret), COPIES_OF_THE_FILE)
    is_reviewed = f"import {column}" in reviewed_fields("import ")
    assert (fate is Fate.CLEAR) == is_reviewed, f"The cell is {fate.value}, unlike in {PAGE}."
    if fate is Fate.NOT_STORED:
        assert is_remarked, "The cell was neither stored nor refused. Add to COMPANIONS."
