"""Whom a member can contact about harassment: the party's own text, and the boards' addresses."""

from dataclasses import dataclass
from typing import Annotated

from sqlalchemy import types
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from infra.programme.tree import Tree
from infra.validation.fields import Text
from services.membership.member_details.vault import Vault
from services.membership.organisation.contact_addresses import (
    ContactAddressResponse,
    find_contact_address,
)


class HarassmentText(Base):
    """The party's text about whom to contact. The table has one row, or none until it is set."""

    __tablename__ = "harassment_text"

    id: Mapped[int] = mapped_column(primary_key=True)
    text: Mapped[str | None] = mapped_column(types.Text)


@dataclass(frozen=True, kw_only=True)
class HarassmentTextBody:
    """The party's text about whom to contact about harassment. Null means the default text."""

    text: Annotated[str | None, Text(max_length=2000)]


@dataclass(frozen=True, kw_only=True)
class HarassmentContacts(HarassmentTextBody):
    """The party's text, or null, and the contact addresses of the member's unit and those above."""

    addresses: list[ContactAddressResponse]


def find_harassment_contacts(
    session: Session, tree: Tree, vault: Vault, unit: str
) -> HarassmentContacts:
    """Return whom a unit's members can contact, with the nearest board's address first."""
    stored = session.get(HarassmentText, 1)
    addresses = [
        find_contact_address(session, tree, vault, unit_code) for unit_code in tree.path(unit)
    ]
    return HarassmentContacts(
        text=stored.text if stored else None,
        addresses=[address for address in dict.fromkeys(addresses) if address.email],
    )


def set_harassment_text(session: Session, text: str | None) -> None:
    upsert_all(session, HarassmentText, [{"id": 1, "text": text}], overwrite=["text"])
