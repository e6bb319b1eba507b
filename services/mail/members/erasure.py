"""Erases a person's data from the mail service, or only the tokens of their unsubscribe links.

A person can have several ids: their own, those of merged duplicates, and their id as a prospect.
`with_duplicates` returns them all.
"""

from collections.abc import Collection
from datetime import datetime
from uuid import UUID

from sqlalchemy import Text, cast, delete, select, update
from sqlalchemy.orm import Session

from infra.config import Config
from infra.domain.organisation.erasures import find_erased
from infra.domain.organisation.merges import with_duplicates
from services.mail.messages.deliveries import Delivery, settle_waiting
from services.mail.messages.households import SharedCopy
from services.mail.messages.models import Message
from services.mail.preferences.preferences import (
    Choice,
    MergedPerson,
    lock_preferences,
)
from services.mail.sending import mailbox_files


def erase_again_if_erased(session: Session, member_ids: Collection[UUID]) -> None:
    """Call `erase_people` for those of the members whose erasure has been recorded.

    Call this after handling an event, which may have arrived late and stored data about them.
    """
    lock_preferences(session)
    erased = find_erased(session, member_ids)
    if erased:
        erase_people(session, erased)


def erase_people(session: Session, member_ids: Collection[UUID]) -> None:
    """Erase members' mail data, also under ids from before a merge. Deliveries are anonymised."""
    lock_preferences(session)
    ids = with_duplicates(session, MergedPerson, member_ids)
    _remove_from_audiences(session, {str(person_id) for person_id in ids})
    session.execute(update(Message).where(Message.creator.in_(ids)).values(creator=None))
    ordered = update(Message).where(Message.ordered_by.in_([str(person_id) for person_id in ids]))
    session.execute(ordered.values(ordered_by=None))
    session.execute(delete(Choice).where(Choice.person_id.in_(ids)))
    session.execute(delete(SharedCopy).where(SharedCopy.person_id.in_(ids)))
    session.execute(delete(MergedPerson).where(MergedPerson.member_id.in_(ids)))
    settle_waiting(session, Delivery.addressee_id.in_(ids), "suppressed", "not_member")
    statement = update(Delivery).where(Delivery.addressee_id.in_(ids))
    session.execute(
        statement.values(addressee_id=None, address_id=None, token_digest=None, secret=None)
    )


def erase_local_mail(
    session: Session, settings: Config, person_ids: Collection[UUID], erased_at: datetime
) -> None:
    """Delete people's files from the local mailbox, also if a relay has been connected since.

    Call this before `erase_people`, which forgets their other ids.
    """
    ids = with_duplicates(session, MergedPerson, person_ids)
    mailbox_files.erase(settings.home / "mailbox", ids, erased_at)


def revoke_unsubscribe_tokens(session: Session, member_id: UUID, sent_before: datetime) -> None:
    """Stop the unsubscribe links in a member's earlier mail from changing their preferences."""
    ids = with_duplicates(session, MergedPerson, [member_id])
    # A SharedCopy lets the link in a mailing to somebody else at the same e-mail address
    # unsubscribe this member too. All of them are deleted, whenever the mailing was sent.
    session.execute(delete(SharedCopy).where(SharedCopy.person_id.in_(ids)))
    recipient_condition = Delivery.addressee_id.in_(ids)
    earlier_condition = Delivery.sent_at.is_(None) | (Delivery.sent_at < sent_before)
    with_token = update(Delivery).where(
        recipient_condition, earlier_condition, Delivery.token_digest.is_not(None)
    )
    session.execute(with_token.values(token_digest=None))


def _remove_from_audiences(session: Session, ids: set[str]) -> None:
    """Remove the ids from the JSON that says whom each message is for.

    An id can be among the chosen `member_ids`. It can also be in `after`, which is the last
    recipient for whom a delivery has been created.
    """
    message_ids = _find_messages_naming(session, ids)
    query = select(Message).where(Message.id.in_(message_ids)).order_by(Message.id)
    for message in session.scalars(query.with_for_update()):
        audience = dict(message.audience or {})
        if audience.get("after") in ids:
            # Starting again is harmless, because a recipient gets only one delivery.
            audience["after"] = None
        if audience.get("member_ids"):
            audience["member_ids"] = [
                member_id for member_id in audience["member_ids"] if member_id not in ids
            ]
            if not audience["member_ids"]:
                message.is_prepared = True  # Nobody is left to create a delivery for.
        message.audience = audience
    session.flush()


def _find_messages_naming(session: Session, ids: set[str]) -> list[UUID]:
    """Scan all audiences, and return the messages whose audience has any of the ids."""
    audiences = select(Message.id, cast(Message.audience, Text)).where(
        Message.audience.is_not(None)
    )
    message_ids = []
    for message_id, json_text in session.execute(audiences.execution_options(yield_per=1000)):
        # An id is a JSON string, so splitting at the quotes finds it without parsing.
        if ids.intersection(json_text.split('"')):
            message_ids.append(message_id)
    return message_ids
