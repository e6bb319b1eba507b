"""Provides a message's reply address, and the link with which a recipient withdraws a sign-up."""

from collections.abc import Sequence
from contextlib import suppress
from uuid import UUID

from infra.contracts.recipients import Recipient
from infra.core.errors import NotFound
from services.mail.lookups import Lookups
from services.mail.messages.kinds import KINDS, WITH_ANSWER_LINKS
from services.mail.messages.models import Message
from services.mail.texts.contents import ContentReader
from services.mail.texts.templates import VARIABLES


def find_sending_unit(lookups: Lookups, message: Message) -> str | None:
    """Return the unit that gets a message's replies, or None if each recipient's own unit does."""
    if message.unit is None and message.source and message.about_id:
        with suppress(NotFound):
            return lookups.occasion(message.source, message.about_id).unit
    return message.unit


def read_reply_values(
    reader: ContentReader, message: Message, recipients: Sequence[Recipient]
) -> dict[UUID, dict[str, str]]:
    """Return each recipient's template values for replying and for withdrawing a sign-up.

    `contact_address` receives replies. It is empty for security notices, ballots and surveys.
    """
    # A reply would quote a secret link to the unit, or reveal a notice about security.
    takes_replies = not KINDS[message.kind].is_security and message.kind not in WITH_ANSWER_LINKS
    paths = _withdrawal_paths(reader.lookups, message, recipients)
    return {
        recipient.person_id: {
            "contact_address": (recipient.reply_to or "") if takes_replies else "",
            "unit_address": recipient.reply_to or "",
            "withdraw_link": reader.site + path
            if (path := paths.get(str(recipient.person_id)))
            else "",
        }
        for recipient in recipients
    }


def _withdrawal_paths(
    lookups: Lookups, message: Message, recipients: Sequence[Recipient]
) -> dict[str, str]:
    if "withdraw_link" not in VARIABLES.get(message.kind, ()):
        return {}
    # A member signs in to withdraw. A guest cannot, and gets a personal link instead.
    members = [recipient for recipient in recipients if recipient.is_addressed_as_member]
    paths = {str(member.person_id): "/me/calendar" for member in members}
    for occasion_id in message.occasion_ids:
        if message.source and any(
            str(recipient.person_id) not in paths for recipient in recipients
        ):
            with suppress(NotFound):
                paths = {**lookups.participants(message.source, occasion_id).guest_paths, **paths}
    return paths
