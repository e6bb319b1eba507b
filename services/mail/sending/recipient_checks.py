"""Decides, just before sending, who still gets a message and what it says.

Mail can wait for days, so everything is fetched now. For example, an invitation to Malmö's members
is queued for Anna and Bo, and Bo then moves to Lund. The `Screening` has Anna's e-mail address and
content in `mails`, and Bo in `dropped`, as "suppressed" for the reason "left_unit". The stage in
`screening.py` applies this result to the deliveries.

- A message's *kind*, such as the welcome, says who still needs it and how its content is read.
- An *addressee* is whom a delivery is queued for, by id. A `Recipient` has their e-mail address.
- A `PersonKind` is addressed to a member or a prospect.
- A `RecordMailKind` is addressed to a *record* that holds an e-mail address of its own, such as an
  application.
- A *secret* is a sign-in code (`CodeKind`) or the token of an invitation to create a passkey. It is
  stored with its delivery, encrypted.
- An *audience* is the stored query for a message's recipients, such as all members of Malmö.
- An *occasion* is the activity or course session that a message is about.
- A *choice* is a group of mail that a person can turn off, such as `reminders`.
"""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from uuid import UUID

import structlog
from cryptography.fernet import InvalidToken

from infra.contracts.languages import LANGUAGES, known_language
from infra.contracts.occasions import GET_OCCASION
from infra.contracts.recipients import Recipient, RecipientsRequest, RecipientsResponse
from infra.core.errors import NotFound
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.security.encryption import Cipher
from services.mail.lookups import Lookups
from services.mail.messages.deliveries import MAX_WAIT, StoredSecret
from services.mail.messages.models import Message
from services.mail.sending.transports import Outcome
from services.mail.texts.contents import Content, ContentReader, Contents
from services.mail.texts.kind_types import CodeKind, PersonKind, RecordMailKind
from services.mail.texts.kinds import KINDS, choice_of

log = structlog.get_logger(__name__)

EXPIRED = Outcome("failed", "expired")


@dataclass
class Screening:
    """The result of the check before sending: who gets a message, and why the others do not."""

    mails: dict[UUID, tuple[Recipient, Content]] = field(default_factory=dict)
    dropped: dict[Outcome, list[UUID]] = field(default_factory=lambda: defaultdict(list))

    def suppress(self, addressee_id: UUID, reason: str) -> None:
        self.dropped[Outcome("suppressed", reason)].append(addressee_id)

    def suppress_repeats(self, already_mailed: set[UUID]) -> None:
        """Leave out those who have already got the message under a merged duplicate's id."""
        for person_id in already_mailed & self.mails.keys():
            del self.mails[person_id]
            self.suppress(person_id, "outdated")

    def suppress_opt_outs(self, message: Message, opted_in_at: Mapping[UUID, datetime]) -> None:
        """Leave out those who have opted out according to the membership service.

        The opt-out's event may not have arrived yet, so this service's own choices can lack it.
        """
        for person_id, (recipient, _) in list(self.mails.items()):
            if recipient.opted_out_at is None or not choice_of(message):
                continue
            opted_in = opted_in_at.get(person_id)
            has_resubscribed = opted_in is not None and opted_in > recipient.opted_out_at
            if not has_resubscribed:
                del self.mails[person_id]
                self.suppress(person_id, "unsubscribed")


def outcome_for_all(
    message: Message, restored_at: datetime | None, held: timedelta = timedelta()
) -> Outcome | None:
    """Return the outcome for all recipients if the message must not be sent, and otherwise None.

    `held` is how long mail has just waited after a leap of the clock, which does not age it.
    """
    if message.stopped_at is not None:
        return Outcome("suppressed", "stopped")
    if restored_at is not None and message.due_at < restored_at:
        return Outcome("unknown", "restored")
    if message.due_at + MAX_WAIT + held < clock.now():
        return EXPIRED
    return None


def screen(
    reader: ContentReader, message: Message, addressee_ids: Sequence[UUID], unsubscribed: set[UUID]
) -> Screening:
    """Decide who still gets the message, and fetch their e-mail addresses and contents.

    Raises Unavailable if a service is down.
    """
    kind = KINDS[message.kind]
    if isinstance(kind, RecordMailKind):
        return _screen_records(reader, kind, message, addressee_ids)
    if isinstance(kind, PersonKind):
        return _screen_people(reader, kind, message, addressee_ids, unsubscribed)
    raise TypeError(f"A {kind.name} mail needs its secret. Use `screen_secret`.")


def _screen_records(
    reader: ContentReader, kind: RecordMailKind, message: Message, record_ids: Sequence[UUID]
) -> Screening:
    screening = Screening()
    mails = kind.fetch(reader.lookups, message, record_ids) if record_ids else {}
    for record_id in record_ids:
        mail = mails.get(record_id)
        if mail is None or kind.is_outdated(mail):
            # Always give this reason. For a proposal's outcome, a more exact one, such as a missing
            # e-mail address, could reveal who wrote the proposal.
            screening.suppress(record_id, "outdated")
            continue
        content = kind.read(reader.in_language(mail.recipient.language), message, mail)
        content = _with_common_values(reader, mail.recipient, content)
        screening.mails[record_id] = mail.recipient, content
    return screening


def _screen_people(
    reader: ContentReader,
    kind: PersonKind,
    message: Message,
    person_ids: Sequence[UUID],
    unsubscribed: set[UUID],
) -> Screening:
    """Narrow the people down step by step, and note the reason for each who is left out."""
    screening = Screening()
    # 1. Who wants this kind of mail?
    for person_id in unsubscribed:
        screening.suppress(person_id, "unsubscribed")
    subscribed = [person_id for person_id in person_ids if person_id not in unsubscribed]

    # 2. Who still needs it? Nobody does if, for example, its activity is over.
    concerned = kind.find_concerned(reader, message, subscribed) if subscribed else []
    for person_id in set(subscribed) - set(concerned):
        screening.suppress(person_id, "outdated")
    if not concerned:
        return screening

    # 3. Who has a working e-mail address?
    response = _find_recipients(reader.lookups, kind, message, concerned)
    for unreachable in response.unreachable:
        screening.suppress(unreachable.person_id, unreachable.obstacle)

    # 4. Who is still in the audience?
    in_audience = _find_in_audience(reader, message, response.recipients)
    recipients = []
    for recipient in response.recipients:
        if recipient.person_id in in_audience:
            recipients.append(recipient)
        else:
            screening.suppress(recipient.person_id, "left_unit")

    # 5. What does it say to each? Nothing, for example, to somebody who has given up their seat.
    contents = _read_contents(reader, kind, message, recipients)
    for recipient in recipients:
        if content := contents.get(recipient.person_id):
            reply_to = recipient.reply_to if kind.takes_replies else None
            content = _with_common_values(reader, recipient, content)
            content = content.with_values(contact_address=reply_to or "")
            screening.mails[recipient.person_id] = recipient, content
        else:
            screening.suppress(recipient.person_id, "outdated")
    return screening


def _read_contents(
    reader: ContentReader, kind: PersonKind, message: Message, recipients: Sequence[Recipient]
) -> Contents:
    """Return the content for each recipient who still needs the message, in their language."""
    contents: Contents = {}
    for language in LANGUAGES:
        if speakers := [recipient for recipient in recipients if recipient.language == language]:
            # What the message is about can be deleted between two calls.
            with suppress(NotFound):
                contents |= kind.read_contents(reader.in_language(language), message, speakers)
    return contents


def _with_common_values(reader: ContentReader, recipient: Recipient, content: Content) -> Content:
    """Add the variables that every template gets."""
    return content.with_values(
        site=reader.site,
        party=reader.party,
        first_name=recipient.first_name or "",
        fee_text=recipient.fee.fee_text,
        payment_link=recipient.fee.payment_link,
    )


def screen_secret(
    reader: ContentReader, cipher: Cipher, message: Message, person_id: UUID, encrypted: bytes
) -> Screening:
    """Check that a sign-in code or an invitation to sign in should still be sent, and load it."""
    try:
        stored = cipher.decrypt_as(StoredSecret, encrypted)
    except InvalidToken:
        log.error("secret_unreadable")
        return Screening(dropped={Outcome("failed", "error"): [person_id]})
    kind = KINDS[message.kind]
    if isinstance(kind, CodeKind):
        return _screen_code(reader, kind, person_id, stored)
    screening = screen(reader, message, [person_id], unsubscribed=set())
    if person_id not in screening.mails:
        return screening
    recipient, content = screening.mails[person_id]
    if stored["address_id"] == str(recipient.address_id):
        screening.mails[person_id] = recipient, content.with_values(secret=stored["secret"])
    else:
        # The member's e-mail address has changed. An invitation to create a passkey goes only to
        # the address for which it was issued.
        del screening.mails[person_id]
        screening.suppress(person_id, "outdated")
    return screening


def _screen_code(
    reader: ContentReader, kind: CodeKind, person_id: UUID, stored: StoredSecret
) -> Screening:
    """Address a sign-in code to the e-mail address stored with it, without reading the register."""
    if stored["email"] is None:  # The code was requested for an address that is no member's.
        return Screening(dropped={Outcome("suppressed", "not_member"): [person_id]})
    recipient = Recipient(
        person_id=person_id,
        unit=ROOT,
        first_name=None,
        email=stored["email"],
        address_id=person_id,  # A placeholder: bounces of a code count against no address.
        language=known_language(stored["language"]),
    )
    content = _with_common_values(reader, recipient, kind.read(reader, stored["secret"]))
    return Screening(mails={person_id: (recipient, content)})


def _find_recipients(
    lookups: Lookups, kind: PersonKind, message: Message, ids: list[UUID]
) -> RecipientsResponse:
    request = RecipientsRequest(
        person_ids=[*ids],
        purpose=f"Sending mail: {kind.name}",
        despite_bounce=kind.is_security,
        despite_departure=kind.reaches_former_members,
        sending_unit=_find_sending_unit(lookups, message),
        choice=choice_of(message),
    )
    return lookups.recipients(request)


def _find_sending_unit(lookups: Lookups, message: Message) -> str | None:
    """Return the unit that gets a message's replies, or None if each recipient's own unit does."""
    # Mail that has no unit of its own, but is about an activity or course, uses that one's unit.
    if message.unit is None and message.source in GET_OCCASION and message.about_id:
        with suppress(NotFound):
            return lookups.occasion(message.source, message.about_id).unit
    return message.unit


def _find_in_audience(
    reader: ContentReader, message: Message, recipients: Sequence[Recipient]
) -> Collection[UUID]:
    """Return the recipients who still belong to the units, role or list that the mail is for."""
    audience = message.audience
    ids = {recipient.person_id for recipient in recipients}
    if audience is None:  # The mail is for named people, or for an occasion's participants.
        return ids
    # Mail about a consultation is also for those who have moved away since it opened.
    if audience.get("in_units_since"):
        return ids
    if audience.get("role") or audience.get("member_list") in ("board", "prospects"):
        return reader.lookups.still_in_audience(audience, ids)
    # For ordinary members the unit decides, and that can be checked without another call.
    inside = {
        recipient.person_id
        for recipient in recipients
        if any(
            unit == ROOT or reader.tree.within(recipient.unit, unit) for unit in audience["units"]
        )
    }
    # The others may have been moved by a merge of units that this service has not yet heard of.
    return inside.union(reader.lookups.still_in_audience(audience, ids - inside))
