"""Decides, just before sending, who still gets a message and what it says."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from uuid import UUID

import structlog
from cryptography.fernet import InvalidToken

from infra.contracts.languages import known_language
from infra.contracts.recipients import (
    GET_ADDRESS_CODE,
    GET_APPLICANT_MAIL,
    GET_NOTICE_MAILS,
    AddressCodeRequest,
    ApplicantRequest,
    NoticesRequest,
    Recipient,
    RecipientsRequest,
    RecipientsResponse,
    Unreachable,
)
from infra.core.errors import NotFound
from infra.domain.mailed_codes import clean_code
from infra.localisation import clock
from infra.localisation.texts import ADDRESSES
from infra.programme.tree import ROOT
from infra.security.encryption import Cipher
from services.mail.lookups import Lookups
from services.mail.messages.deliveries import MAX_WAIT, StoredSecret
from services.mail.messages.kinds import (
    CANCELLATIONS,
    KINDS,
    TO_APPLICANTS,
    TO_FORMER_ADDRESSES,
    TO_SIGNERS,
)
from services.mail.messages.models import Message
from services.mail.sending.replies import find_sending_unit, read_reply_values
from services.mail.sending.smtp import Outcome
from services.mail.texts.contents import Content, ContentReader
from services.mail.texts.phrases import PHRASES

log = structlog.get_logger(__name__)

EXPIRED = Outcome("failed", "expired")


@dataclass
class Screening:
    """The result of the check before sending: who gets a message, and why the others do not."""

    mails: dict[UUID, tuple[Recipient, Content]] = field(default_factory=dict)
    dropped: dict[Outcome, list[UUID]] = field(default_factory=lambda: defaultdict(list))

    def suppress(self, person_id: UUID, reason: str) -> None:
        self.dropped[Outcome("suppressed", reason)].append(person_id)

    def suppress_opt_outs(self, message: Message, opted_in_at: Mapping[UUID, datetime]) -> None:
        """Leave out those who have opted out according to the membership service.

        The opt-out's event may not have arrived yet, so this service's own choices can lack it.
        """
        for person_id, (recipient, _) in list(self.mails.items()):
            if recipient.opted_out_at is None or not message.choice:
                continue
            opted_in = opted_in_at.get(person_id)
            has_resubscribed = opted_in is not None and opted_in > recipient.opted_out_at
            if not has_resubscribed:
                del self.mails[person_id]
                self.suppress(person_id, "unsubscribed")


def outcome_for_all(message: Message, restored_at: datetime | None) -> Outcome | None:
    """Return the outcome for all recipients if the message must not be sent, and otherwise None."""
    if message.stopped_at is not None:
        return Outcome("suppressed", "stopped")
    if restored_at is not None and message.due_at < restored_at:
        return Outcome("unknown", "restored")
    if message.due_at + MAX_WAIT < clock.now():
        return EXPIRED
    return None


def screen(
    reader: ContentReader, message: Message, addressee_ids: Sequence[UUID], unsubscribed: set[UUID]
) -> Screening:
    """Decide who still gets the message, and fetch their e-mail addresses and contents.

    An addressee is a person or, for some kinds of mail, an application, a signature or a proposal.
    Raises Unavailable if a service is down.
    """
    if message.kind == "address_code" and message.about_id is not None:
        return _screen_address_code(reader, message.about_id, addressee_ids)
    if message.kind in TO_APPLICANTS:
        return _screen_applicants(reader, addressee_ids)
    if message.kind in TO_SIGNERS:
        return _screen_signers(reader, message.kind, addressee_ids)
    if message.kind == "membership_changed":
        return _screen_notices(reader, addressee_ids)
    if message.kind == "proposal_outcome":
        return _screen_authors(reader, addressee_ids)
    return _screen_people(reader, message, addressee_ids, unsubscribed)


def _screen_people(
    reader: ContentReader, message: Message, person_ids: Sequence[UUID], unsubscribed: set[UUID]
) -> Screening:
    screening = Screening()
    for person_id in unsubscribed:
        screening.suppress(person_id, "unsubscribed")
    recipients = []
    subscribed = [person_id for person_id in person_ids if person_id not in unsubscribed]
    concerned = reader.find_concerned(message, subscribed) if subscribed else []
    for person_id in set(subscribed) - set(concerned):
        screening.suppress(person_id, "outdated")
    if concerned:
        response = _find_recipients(reader.lookups, message, concerned)
        for unreachable in response.unreachable:
            screening.suppress(unreachable.person_id, unreachable.obstacle)
        in_audience = _find_in_audience(reader, message, response.recipients)
        for recipient in response.recipients:
            if recipient.person_id in in_audience:
                recipients.append(recipient)
            else:
                screening.suppress(recipient.person_id, "left_unit")
    contents = reader.read(message, recipients) if recipients else {}
    replies = read_reply_values(reader, message, recipients)
    for recipient in recipients:
        if content := contents.get(recipient.person_id):
            values = {**content.values, "first_name": recipient.first_name or ""}
            values |= replies[recipient.person_id] | vars(recipient.fee)
            screening.mails[recipient.person_id] = recipient, replace(content, values=values)
        else:
            screening.suppress(recipient.person_id, "outdated")
    return screening


def screen_secret(
    reader: ContentReader, cipher: Cipher, message: Message, person_id: UUID, encrypted: bytes
) -> Screening:
    """Check that a sign-in code or an invitation to sign in should still be sent, and load it."""
    try:
        stored = cipher.decrypt_as(StoredSecret, encrypted)
    except InvalidToken:
        log.error("secret_unreadable")
        return Screening(dropped={Outcome("failed", "error"): [person_id]})
    if message.kind == "sign_in_code":
        return _screen_code(reader, person_id, stored)
    screening = _screen_people(reader, message, [person_id], set())
    if mail := screening.mails.pop(person_id, None):
        recipient, content = mail
        if stored["address_id"] == str(recipient.address_id):
            values = {**content.values, "secret": stored["secret"]}
            screening.mails[person_id] = recipient, replace(content, values=values)
        else:
            screening.suppress(person_id, "outdated")
    return screening


def _screen_code(reader: ContentReader, person_id: UUID, stored: StoredSecret) -> Screening:
    if stored["email"] is None:
        return Screening(dropped={Outcome("suppressed", "not_member"): [person_id]})
    recipient = Recipient(
        person_id=person_id,
        unit=ROOT,
        first_name=None,
        email=stored["email"],
        address_id=person_id,
        language=known_language(stored["language"]),
    )
    values = {"site": reader.site, "party": reader.party, "secret": stored["secret"]}
    values["code_link"] = f"{reader.site}/start#code={clean_code(stored['secret'])}"
    return Screening(mails={person_id: (recipient, Content(values))})


def _form_link(page: str, form_id: UUID, code: str | None) -> str:
    """Return the link that fills in a public form's code, or an empty string without a code."""
    return f"{page}#code={clean_code(code)}&form={form_id}" if code else ""


def _screen_applicants(reader: ContentReader, application_ids: Sequence[UUID]) -> Screening:
    screening = Screening()
    for application_id in application_ids:
        try:
            mail = reader.lookups.ask(
                GET_APPLICANT_MAIL, ApplicantRequest(application_id=application_id)
            )
        except NotFound:
            mail = None
        # An applicant who has joined gets the welcome instead.
        if mail is None or mail.has_joined:
            screening.suppress(application_id, "outdated")
        else:
            values = {"site": reader.site, "party": reader.party, "secret": mail.code or ""}
            values["code_link"] = _form_link(
                reader.site + ADDRESSES["join"], application_id, mail.code
            )
            values["is_waiting"] = "yes" if mail.is_waiting else ""
            values["meet_link"] = reader.site + ADDRESSES["meet"]
            values["is_shared"] = "yes" if mail.is_shared else ""
            screening.mails[application_id] = mail.recipient, Content(values)
    return screening


def _screen_signers(reader: ContentReader, kind: str, signature_ids: Sequence[UUID]) -> Screening:
    screening = Screening()
    for mail in reader.lookups.signer_mails(signature_ids):
        recipient = mail.recipient
        contents = mail.code if kind == "signature_code" else mail.outcome
        # A signer who needs no code any more still needs the link.
        if contents or kind == "signature_code":
            phrases = PHRASES[recipient.language]
            values = {
                "title": mail.title,
                "contents": contents or "",
                "link": reader.site + mail.path,
            }
            page = values["link"].partition("#")[0]
            values["code_link"] = _form_link(page, recipient.person_id, mail.code)
            values["unit"] = phrases.format_unit(reader.party, reader.tree.get(recipient.unit))
            screening.mails[recipient.person_id] = recipient, Content(values)
    for signature_id in set(signature_ids) - screening.mails.keys():
        screening.suppress(signature_id, "outdated")
    return screening


def _screen_notices(reader: ContentReader, notice_ids: Sequence[UUID]) -> Screening:
    """Address the mail about changed memberships. The kind of change is a template variable."""
    screening = Screening()
    request = NoticesRequest(notice_ids=[*notice_ids])
    for mail in reader.lookups.ask(GET_NOTICE_MAILS, request).mails:
        recipient = mail.recipient
        phrases = PHRASES[mail.recipient.language]
        values = {
            mail.change: "yes",
            "first_name": recipient.first_name or "",
            "unit": phrases.format_unit(reader.party, reader.tree.get(recipient.unit)),
            "when": phrases.format_instant(mail.changed_at),
            "day": phrases.format_day(mail.left_on) if mail.left_on else "",
            "contacts": mail.contacts,
            "join_link": reader.site + ADDRESSES["join"],
            **vars(recipient.fee),
        }
        screening.mails[recipient.person_id] = recipient, Content(values)
    for notice_id in set(notice_ids) - screening.mails.keys():
        screening.suppress(notice_id, "outdated")
    return screening


def _screen_authors(reader: ContentReader, proposal_ids: Sequence[UUID]) -> Screening:
    """Address the mail about proposals. It quotes none, so it does not show who wrote which."""
    screening = Screening()
    authors = reader.lookups.authors(proposal_ids) if proposal_ids else {}
    for proposal_id in proposal_ids:
        if author := authors.get(proposal_id):
            values = {"site": reader.site, "first_name": author.first_name or ""}
            screening.mails[proposal_id] = author, Content(values)
        else:
            # The true reason, such as a missing e-mail address, would point to the author.
            screening.suppress(proposal_id, "outdated")
    return screening


def _find_recipients(lookups: Lookups, message: Message, ids: list[UUID]) -> RecipientsResponse:
    if message.kind not in TO_FORMER_ADDRESSES.values():
        purpose = f"Sending mail: {message.kind}"
        request = RecipientsRequest(
            person_ids=[*ids],
            purpose=purpose,
            despite_bounce=KINDS[message.kind].is_security,
            despite_departure=message.kind in CANCELLATIONS,
            sending_unit=find_sending_unit(lookups, message),
            choice=message.choice,
        )
        return lookups.recipients(request)
    try:
        former = [lookups.former_address(person_id).recipient for person_id in ids]
    except NotFound:
        gone = [Unreachable(person_id=person_id, obstacle="no_address") for person_id in ids]
        return RecipientsResponse(recipients=[], unreachable=gone)
    return RecipientsResponse(recipients=former, unreachable=[])


def _screen_address_code(reader: ContentReader, request_id: UUID, ids: Sequence[UUID]) -> Screening:
    screening = Screening()
    for person_id in ids:
        try:
            mail = reader.lookups.ask(GET_ADDRESS_CODE, AddressCodeRequest(request_id=request_id))
        except NotFound:
            screening.suppress(person_id, "outdated")
        else:
            values = {"site": reader.site, "party": reader.party, "secret": mail.code}
            page = f"{reader.site}/me/details?code"
            values["code_link"] = f"{page}#address_code={clean_code(mail.code)}"
            screening.mails[person_id] = mail.recipient, Content(values)
    return screening


def _find_in_audience(
    reader: ContentReader, message: Message, recipients: Sequence[Recipient]
) -> Collection[UUID]:
    """Return the recipients who still belong to the units, role or list that the mail is for."""
    audience = message.audience
    ids = {recipient.person_id for recipient in recipients}
    includes_those_who_left = audience and audience.get("in_units_since")
    if audience is None or includes_those_who_left:
        return ids
    if audience.get("role") or audience.get("member_list") in ("board", "prospects"):
        return reader.lookups.remaining(audience, ids)
    inside = {
        recipient.person_id
        for recipient in recipients
        if any(
            unit == ROOT or reader.tree.within(recipient.unit, unit) for unit in audience["units"]
        )
    }
    # The others may have been moved by a merge of units that this service has not yet heard of.
    return inside.union(reader.lookups.remaining(audience, ids - inside))
