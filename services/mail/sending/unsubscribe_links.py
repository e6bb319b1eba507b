"""Lets a recipient change their preferences with the token in a message's unsubscribe link."""

from dataclasses import dataclass
from typing import Annotated, Any, Literal, NamedTuple
from uuid import UUID

from marshmallow.validate import Regexp
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.domain.organisation.merges import follow_merges
from infra.events import outbox
from infra.security import link_tokens
from infra.validation.fields import Text
from infra.validation.schema import UNSET
from services.mail.events import MailEvent
from services.mail.messages.deliveries import Delivery
from services.mail.messages.households import housemates_of
from services.mail.messages.models import Message
from services.mail.preferences.preferences import (
    CHOICES,
    MergedPerson,
    Preferences,
    PreferencesPatch,
    lock_preferences,
    read_preferences,
    save_preferences,
    share_mailings_choice,
)
from services.mail.texts.kinds import choice_of

URL_SAFE = Regexp(r"^[A-Za-z0-9_-]+$", error="Use the token exactly as it is in the link.")


@dataclass(frozen=True, kw_only=True)
class LinkTokenRequest:
    """The token from a message's unsubscribe link."""

    token: Annotated[str, Text(1, 100), URL_SAFE]


@dataclass(frozen=True, kw_only=True)
class PreferencesRequest(PreferencesPatch, LinkTokenRequest):
    """An unsubscribe link's token, and the preferences to change. Omitted ones are unchanged."""


@dataclass(frozen=True, kw_only=True)
class PreferencesResponse(Preferences):
    """The mail and calls that the recipient of an unsubscribe link accepts.

    `group` names the choice, if any, that turns off mail like the message with the link. If
    `is_prospect` is true, unsubscribing withdraws the person's consent, and their data is erased.
    """

    group: Literal["reminders", "invitations", "questions", "mailings", "week"] | None
    is_prospect: bool


@dataclass(frozen=True, kw_only=True)
class ConsentWithdrawn(MailEvent, subject="prospect/{prospect_id}"):
    """A prospect withdrew their consent by using the unsubscribe link in a mail.

    `address_id` is an opaque id of the e-mail address that the mail was sent to.
    """

    prospect_id: UUID
    address_id: UUID


class TokenOwner(NamedTuple):
    """The person who received an unsubscribe link. `person_id` is their current id."""

    person_id: UUID
    delivery: Delivery
    group: str | None
    is_prospect: bool


def get_preferences(session: Session, token: str) -> PreferencesResponse:
    """Return the preferences of the token's recipient. Raises NotFound for an unknown token."""
    return _describe(session, _find_owner(session, token))


def unsubscribe(session: Session, token: str) -> PreferencesResponse:
    """Turn off the group of mail that the token came in, or withdraw a prospect's consent."""
    lock_preferences(session)
    owner = _find_owner(session, token)
    if owner.is_prospect and (address_id := owner.delivery.address_id):
        # This stops the mail that waits, until membership has erased the prospect.
        save_preferences(session, owner.person_id, {"invitations": False, "mailings": False})
        outbox.append(session, ConsentWithdrawn(prospect_id=owner.person_id, address_id=address_id))
        # Forget the e-mail address, so that a repeated request publishes no second event.
        owner.delivery.address_id = None
    elif owner.group is not None:
        save_preferences(session, owner.person_id, {owner.group: False})
        choose_for_household(session, owner.delivery.id, wants_mailings=False)
    return _describe(session, owner)


def update_preferences(session: Session, request: PreferencesRequest) -> PreferencesResponse:
    lock_preferences(session)
    owner = _find_owner(session, request.token)
    values = {name: getattr(request, name) for name in CHOICES}
    changes = {name: wanted for name, wanted in values.items() if wanted is not UNSET}
    save_preferences(session, owner.person_id, changes)
    if "mailings" in changes:
        choose_for_household(session, owner.delivery.id, wants_mailings=changes["mailings"])
    return _describe(session, owner)


def choose_for_household(session: Session, delivery_id: UUID, *, wants_mailings: bool) -> None:
    """Turn mailings off, or on again, for the other members who share a delivery's e-mail address.

    A shared mailbox gets one copy of a mailing, so it would otherwise keep getting mailings in
    another member's name. The caller must hold `lock_preferences`.
    """
    for end in follow_merges(session, MergedPerson, housemates_of(session, delivery_id)).values():
        share_mailings_choice(session, end.last_id, delivery_id, wanted=wants_mailings)


def _find_owner(session: Session, token: str) -> TokenOwner:
    delivery = session.scalar(select(Delivery).filter_by(token_digest=link_tokens.digest(token)))
    if delivery is None or delivery.addressee_id is None:
        raise NotFound("`token` is wrong or too old. Use the whole link of a newer message.")
    message = session.get_one(Message, delivery.message_id)
    ends = follow_merges(session, MergedPerson, [delivery.addressee_id])
    person_id = ends[delivery.addressee_id].last_id
    has_new_id = person_id != delivery.addressee_id  # As a prospect gets by joining.
    is_prospect = message.is_to_prospects and not has_new_id
    return TokenOwner(person_id, delivery, choice_of(message), is_prospect)


def _describe(session: Session, owner: TokenOwner) -> PreferencesResponse:
    fields: dict[str, Any] = {"group": owner.group, **read_preferences(session, owner.person_id)}
    return PreferencesResponse(**fields, is_prospect=owner.is_prospect)
