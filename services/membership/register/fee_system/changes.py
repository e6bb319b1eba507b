"""Remembers members' old details until the party's fee system has the new values.

For example, a registrar changes Eva's city from Lund to Malmö, and an `UnsentChange` stores a hash
of "Lund". If the fee system's next file still says Lund, the import recognises the outdated value,
and keeps Malmö. The row's `status` follows the change:

1. It is `new` at first, and `outgoing.py` lists it for the fee system.
2. It is `sent` once an officer has downloaded that list. It is still listed.
3. When a later file says Malmö, the row is deleted. If the file has Eva but no column for the city,
   nothing can be checked, and the status becomes `assumed`. It is then no longer listed.

If the city goes back to Lund while the row is `new`, the fee system has nothing to learn, and the
row is deleted. Nor does Malmö count as outdated then, since no list has had it.

Two kinds of row are not about one field: see FORMER_IDENTITY, and `retired_numbers.py`.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from datetime import date
from typing import Any, cast
from uuid import UUID

import orjson
from sqlalchemy import ForeignKey, String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.localisation import clock
from services.membership.member_details.identities import identity_indexes_of
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import UPDATABLE_COLUMNS, personal_values
from services.membership.member_details.vault import PersonalData, Vault

PLAIN_FIELDS = ("unit", "joined_on", "left_on", "paid_until")
"""The fields whose value before a change is stored as plain text. Other old values are hashed."""

FORMER_IDENTITY = "name_email_index"
"""The `UnsentChange.field` whose `former` is the blind index of an old name and e-mail address.

An import finds a member who has no member number by those two details. This row lets it find the
member while the fee system's file still has the old ones.
"""

Replaced = Mapping[str, Collection[str]]
"""Maps each of a member's fields to hashes of old values that the fee system may still have."""


class UnsentChange(Base):
    """An old value of a member's field, which was changed in Samtal but not yet in the fee system.

    `former` is the old value's keyed hash, or the value itself for PLAIN_FIELDS.
    """

    __tablename__ = "unsent_change"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), primary_key=True)
    field: Mapped[str] = mapped_column(String(20), primary_key=True)
    former: Mapped[str] = mapped_column(String(64), primary_key=True)
    changed_on: Mapped[date]
    status: Mapped[str] = mapped_column(String(10))


def blind_index_of(vault: Vault, member_id: UUID, field: str, value: object) -> str:
    """Return the `UnsentChange.former` for a value: a keyed hash, or text for PLAIN_FIELDS."""
    if field in PLAIN_FIELDS:
        return str(value or "")
    # The order of a list makes no difference, and all empty values have the same hash.
    if isinstance(value, list):
        value = sorted(value)
    text = orjson.dumps(value or None).decode()
    return vault.index("unsent", f"{member_id}/{field}/{text}").hex()


def details_of(member: Member, personal: PersonalData) -> dict[str, Any]:
    """Return the values that `update_member` can change."""
    columns = {name: getattr(member, name) for name in UPDATABLE_COLUMNS}
    return personal_values(personal) | columns


@contextmanager
def note_update(session: Session, vault: Vault, member: Member) -> Iterator[None]:
    """Record the member's details that change in the `with` block, to tell the fee system later."""
    before = details_of(member, vault.decrypt(member.personal))
    yield
    after = details_of(member, vault.decrypt(member.personal))
    note_details(session, vault, member.id, before, after)


def note_details(
    session: Session,
    vault: Vault,
    member_id: UUID,
    before: Mapping[str, Any],
    after: Mapping[str, Any],
) -> None:
    """Record the details that differ between `before` and `after`, to tell the fee system later."""
    changed = [name for name, value in before.items() if (value or None) != (after[name] or None)]
    formers = {name: blind_index_of(vault, member_id, name, before[name]) for name in changed}
    news = {name: blind_index_of(vault, member_id, name, after[name]) for name in changed}
    # A member without a number is found by name and e-mail address, so remember the old pair. The
    # old pair of name and phone number is not kept, because nobody verifies a phone number.
    has_new_identity = "name" in formers or "email" in formers
    if has_new_identity and not before["member_number"]:
        for indexes, details in ((formers, before), (news, after)):
            blind_index = identity_indexes_of(vault, cast("PersonalData", details))[FORMER_IDENTITY]
            if blind_index:
                indexes[FORMER_IDENTITY] = blind_index.hex()
    _note_changes(session, member_id, formers, news)


@contextmanager
def note_membership(session: Session, member: Member) -> Iterator[None]:
    """Record how the `with` block changes a member's unit and dates, for the party's fee system."""
    before = {name: getattr(member, name) for name in PLAIN_FIELDS}
    yield
    formers = {
        name: str(value or "") for name, value in before.items() if value != getattr(member, name)
    }
    news = {name: str(getattr(member, name) or "") for name in formers}
    if member.missing_since:
        # The fee system's files no longer have the member, so it needs no word of the departure. If
        # a later file has the member again, that is news, and not an outdated value.
        formers.pop("left_on", None)
    _note_changes(session, member.id, formers, news)


def _note_changes(
    session: Session, member_id: UUID, formers: Mapping[str, str], news: Mapping[str, str]
) -> None:
    """Store each field's former value, unless its new one takes back a change that is unsent."""
    if not news:
        return
    unsent = session.scalars(select(UnsentChange).filter_by(member_id=member_id, status="new"))
    taken_back = [change for change in unsent if news.get(change.field) == change.former]
    for change in taken_back:
        session.delete(change)
    returned = {change.field for change in taken_back}
    store_unsent(session, member_id, {name: formers[name] for name in formers.keys() - returned})


def store_unsent(session: Session, member_id: UUID, formers: Mapping[str, str]) -> None:
    for field, former in formers.items():
        key = {"member_id": member_id, "field": field, "former": former}
        session.merge(UnsentChange(**key, changed_on=clock.today(), status="new"))


def read_replaced(session: Session, member_ids: Collection[UUID]) -> dict[UUID, Replaced]:
    """Return, by member, the old values that were changed in Samtal but not in the fee system."""
    replaced: dict[UUID, dict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
    query = select(UnsentChange.member_id, UnsentChange.field, UnsentChange.former)
    for member_id, field, former in session.execute(
        query.where(UnsentChange.member_id.in_(member_ids))
    ):
        replaced[member_id][field].add(former)
    return {member_id: dict(fields) for member_id, fields in replaced.items()}


def delete_changes(session: Session, member_id: UUID, fields: Collection[str]) -> None:
    of_member = delete(UnsentChange).filter_by(member_id=member_id)
    session.execute(of_member.where(UnsentChange.field.in_(fields)))
