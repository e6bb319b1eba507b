"""Fetches special mail, whose e-mail address belongs to a record such as a form, and its variables.

The `fetch` functions return the mail by the id that its delivery has.
"""

from collections.abc import Callable, Sequence
from typing import get_args
from uuid import UUID

from infra.contracts.mail_requests import MembershipChange, RecordType, SpecialMail
from infra.domain.mailed_codes import clean_code
from infra.localisation.texts import ADDRESSES
from infra.validation.schema import not_none
from services.mail.lookups import Lookups
from services.mail.messages.models import Message
from services.mail.texts.contents import Content, ContentReader
from services.mail.texts.plain_mail import read_notice

Fetch = Callable[[Lookups, Message, Sequence[UUID]], dict[UUID, SpecialMail]]


def fetch_from(record_type: RecordType) -> Fetch:
    """Return the function that fetches the mail to membership's records of one type."""

    def fetch(lookups: Lookups, message: Message, ids: Sequence[UUID]) -> dict[UUID, SpecialMail]:
        return lookups.special_mails(record_type, ids)

    return fetch


def fetch_address_code(
    lookups: Lookups, message: Message, member_ids: Sequence[UUID]
) -> dict[UUID, SpecialMail]:
    """The delivery has the member's id, so that the member's export lists it."""
    return lookups.special_mails("address_request", [not_none(message.about_id)])


def fetch_authors(
    lookups: Lookups, message: Message, proposal_ids: Sequence[UUID]
) -> dict[UUID, SpecialMail]:
    """The deliveries have the proposals' ids, so that this service never stores an author."""
    authors = lookups.authors(proposal_ids)
    return {proposal_id: SpecialMail(recipient=author) for proposal_id, author in authors.items()}


def read_nothing(reader: ContentReader, message: Message, mail: SpecialMail) -> Content:
    return Content()


def read_application(reader: ContentReader, message: Message, mail: SpecialMail) -> Content:
    values = {
        "secret": mail.code or "",
        "code_link": _form_link(reader.site + ADDRESSES["join"], mail),
        "meet_link": reader.site + ADDRESSES["meet"],
    }
    return Content(values, flags={"is_waiting": mail.is_waiting, "is_shared": mail.is_shared})


def read_signature_code(reader: ContentReader, message: Message, mail: SpecialMail) -> Content:
    """A signer who needs no code any more still gets the link to their signature."""
    values = _petition_values(reader, mail)
    page = values["link"].partition("#")[0]
    return Content(values | {"contents": mail.code or "", "code_link": _form_link(page, mail)})


def read_petition_outcome(reader: ContentReader, message: Message, mail: SpecialMail) -> Content:
    return Content(_petition_values(reader, mail) | {"contents": not_none(mail.outcome)})


def _petition_values(reader: ContentReader, mail: SpecialMail) -> dict[str, str]:
    return {
        "title": not_none(mail.title),
        "link": reader.site + not_none(mail.path),
        "unit": reader.unit_name(mail.recipient.unit),
    }


def _form_link(page: str, mail: SpecialMail) -> str:
    """Return the link that fills in a public form's code, or an empty string without a code."""
    if mail.code is None:
        return ""
    return f"{page}#code={clean_code(mail.code)}&form={mail.recipient.person_id}"


def read_address_code(reader: ContentReader, message: Message, mail: SpecialMail) -> Content:
    code = not_none(mail.code)
    link = f"{reader.site}/me/details?code#address_code={clean_code(code)}"
    return Content({"secret": code, "code_link": link})


def read_address_change(reader: ContentReader, message: Message, mail: SpecialMail) -> Content:
    notice = read_notice(reader, message, mail.recipient)
    return notice.with_values(unit_address=mail.recipient.reply_to or "")


def read_membership_change(reader: ContentReader, message: Message, mail: SpecialMail) -> Content:
    values = {
        "unit": reader.unit_name(mail.recipient.unit),
        "when": reader.phrases.format_instant(not_none(mail.changed_at)),
        "day": reader.phrases.format_day(mail.left_on) if mail.left_on else "",
        "contacts": not_none(mail.contacts),
        "join_link": reader.site + ADDRESSES["join"],
    }
    flags = {change: change == mail.change for change in get_args(MembershipChange)}
    return Content(values, flags=flags)
