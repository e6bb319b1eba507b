"""Lets a recipient change their choices with the key in a message's unsubscribe link."""

from dataclasses import dataclass
from typing import Annotated, Any, Literal
from uuid import UUID

from marshmallow.validate import Regexp
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.errors import NotFound
from infra.organisation.merges import follow_merges
from infra.security import url_keys
from infra.validation.fields import Text
from infra.validation.schema import UNSET
from services.mail.choices.preferences import (
    CHOICES,
    Choices,
    ChoicesPatch,
    MergedPerson,
    lock_choices,
    read_choices,
    save_choices,
)
from services.mail.messages.deliveries import Delivery
from services.mail.messages.households import housemates_of
from services.mail.messages.kinds import KINDS
from services.mail.messages.models import Message

URL_SAFE = Regexp(r"^[A-Za-z0-9_-]+$", error="Use the key exactly as it is in the link.")


@dataclass(frozen=True, kw_only=True)
class KeyRequest:
    """`key` is the key in a message's unsubscribe link."""

    key: Annotated[str, Text(1, 100), URL_SAFE]


@dataclass(frozen=True, kw_only=True)
class ChoicesRequest(ChoicesPatch, KeyRequest):
    """False turns a choice off, and true turns it on. A choice that is left out stays as it is."""


@dataclass(frozen=True, kw_only=True)
class ChoicesResponse(Choices):
    """The recipient's choices. `group` is the choice that turns off the key's message, if any."""

    group: Literal["reminders", "invitations", "questions", "mailings", "week"] | None


def get_choices(session: Session, key: str) -> ChoicesResponse:
    """Return the choices of the key's recipient. Raises NotFound for an unknown key."""
    return _describe(session, *_find_recipient(session, key))


def unsubscribe(session: Session, key: str) -> ChoicesResponse:
    """Turn off the group of the key's message. A message that is always sent changes nothing."""
    lock_choices(session)
    person_id, group = _find_recipient(session, key)
    if group is not None:
        save_choices(session, person_id, {group: False})
        unsubscribe_household(session, _find_delivery_id(session, key))
    return _describe(session, person_id, group)


def update_choices(session: Session, request: ChoicesRequest) -> ChoicesResponse:
    lock_choices(session)
    person_id, group = _find_recipient(session, request.key)
    values = {name: getattr(request, name) for name in CHOICES}
    changes = {name: wanted for name, wanted in values.items() if wanted is not UNSET}
    save_choices(session, person_id, changes)
    if changes.get("mailings") is False:
        unsubscribe_household(session, _find_delivery_id(session, request.key))
    return _describe(session, person_id, group)


def unsubscribe_household(session: Session, delivery_id: UUID) -> None:
    """Turn off mailings for the others at the address of a mailing's copy, or one would still come.

    The caller holds `lock_choices`.
    """
    for end in follow_merges(session, MergedPerson, housemates_of(session, delivery_id)).values():
        save_choices(session, end.last_id, {"mailings": False})


def _find_delivery_id(session: Session, key: str) -> UUID:
    return session.scalars(select(Delivery.id).filter_by(key_digest=url_keys.digest(key))).one()


def _find_recipient(session: Session, key: str) -> tuple[UUID, str | None]:
    """Return the recipient's current id, and the group of the key's message."""
    query = select(Delivery.person_id, Message.kind).join(Message)
    row = session.execute(query.where(Delivery.key_digest == url_keys.digest(key))).one_or_none()
    if row is None or row.person_id is None:
        raise NotFound("`key` is wrong or too old. Use the whole link of a newer message.")
    end = follow_merges(session, MergedPerson, [row.person_id])[row.person_id]
    return end.last_id, KINDS[row.kind].choice


def _describe(session: Session, person_id: UUID, group: str | None) -> ChoicesResponse:
    fields: dict[str, Any] = {"group": group, **read_choices(session, person_id)}
    return ChoicesResponse(**fields)
