"""Remembers how a unit mapped a file's columns and answered questions, for its next import."""

from collections.abc import Mapping
from typing import TypedDict
from uuid import NAMESPACE_URL, UUID, uuid5

from sqlalchemy import LargeBinary
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from services.membership.importing.findings import SKIP
from services.membership.member_details.vault import Vault

ASKED_EACH_TIME = (
    "more_roles", "doubtful_roles", "departures", "paid_mark",
    "union", "exemption", "corrected_fee", "name_comma",
    "remark", "namesakes", "subscribers", "unpaid_period", "date_order", "short_date_order",
    "protection_wording", "protection_column", "protection_heading", "protection_namesake",
    "protection_other_sense",
)  # fmt: skip
"""Questions to the uploader that are never remembered, as they grant roles or concern one file."""


class Memory(TypedDict):
    columns: dict[str, str]
    answers: dict[str, str]


class ImportMemory(Base):
    """How a unit mapped columns and answered questions in earlier imports, stored encrypted."""

    __tablename__ = "import_memory"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    content: Mapped[bytes] = mapped_column(LargeBinary)


def recall(session: Session, vault: Vault, unit: str | None) -> Memory:
    stored = session.get(ImportMemory, uuid5(NAMESPACE_URL, unit or ""))
    return vault.decrypt_as(Memory, stored.content) if stored else Memory(columns={}, answers={})


def remember(
    session: Session,
    vault: Vault,
    unit: str | None,
    columns: Mapping[str, str],
    answers: Mapping[str, str],
) -> None:
    """Store the column mapping and the uploader's answers, to propose in the unit's next import.

    A choice to ignore a cell's value is not stored, as it quotes the value, which may be a name.
    """
    before = recall(session, vault, unit)
    memory = Memory(columns={**before["columns"], **columns}, answers={**before["answers"]})
    memory["answers"] |= {
        key: answer
        for key, answer in answers.items()
        if key.partition(":")[0] not in ASKED_EACH_TIME and answer not in ("invite", "paid")
    }
    memory["answers"] = {
        key: answer for key, answer in memory["answers"].items() if answer != SKIP or ":" not in key
    }
    if memory == before:
        return
    row = {"id": uuid5(NAMESPACE_URL, unit or ""), "content": vault.encrypt(memory)}
    upsert_all(session, ImportMemory, [row], overwrite=["content"])
