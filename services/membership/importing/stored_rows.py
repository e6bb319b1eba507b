"""The table that holds each row of an imported file, with what importing it would do or has done.

The preview writes these rows. Applying the import reads them, and does not read the file again.
"""

from typing import Any, NotRequired, TypedDict
from uuid import UUID

from sqlalchemy import ForeignKey, LargeBinary, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, BigKey
from services.membership.importing.findings import Finding
from services.membership.member_details.vault import Vault


class RowContent(TypedDict):
    """The content of an imported row: its raw cells, its validated `values` and any problems.

    `findings` come from reading the cells, and `later_findings` from comparing with the register.
    """

    texts: list[str]
    values: dict[str, Any]
    fields: list[str]  # The fields that the row changes or, if it is rejected, its invalid fields.
    problem: str | None
    findings: list[dict[str, Any]]
    later_findings: NotRequired[list[dict[str, Any]]]


class ImportRow(Base):
    """A row of an imported file, with its previewed or applied result.

    `position` counts the rows from 1, and `number` is the row's number in the spreadsheet.
    `content` is an encrypted RowContent, and is empty once the member is erased. The `_index`
    columns are keyed hashes, by which an erasure finds a person's row that has no `member_id`.
    """

    __tablename__ = "import_row"

    id: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    import_id: Mapped[UUID] = mapped_column(ForeignKey("member_import.id"))
    attempt: Mapped[int]
    position: Mapped[int]
    number: Mapped[int]
    status: Mapped[str] = mapped_column(String(10))
    member_id: Mapped[UUID | None]
    content: Mapped[bytes] = mapped_column(LargeBinary)
    finding_ids: Mapped[str] = mapped_column(Text, server_default="")
    personal_number_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    member_number_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    name_email_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    name_phone_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    name_index: Mapped[bytes | None] = mapped_column(LargeBinary)

    def read_content(self, vault: Vault) -> RowContent:
        if self.content:
            return vault.decrypt_as(RowContent, self.content)
        return RowContent(
            texts=[],
            values={},
            fields=[],
            problem="The member was erased.",
            findings=[vars(Finding("removed"))],
        )


def findings_of(content: RowContent) -> list[Finding]:
    return [
        Finding(**finding) for finding in (*content["findings"], *content.get("later_findings", ()))
    ]
