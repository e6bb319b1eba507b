"""Fetches and fills in record mail: mail to an e-mail address that is stored in some record.

Most mail goes to a member's or prospect's address in the register. An applicant, however, is not
in the register yet. The delivery of their code is therefore addressed to the application's id.
Just before it is sent, two functions that its kind names in `kinds.py` are called:

1. A `fetch` function takes the deliveries' addressee ids, and returns a `RecordMail` for each id.
   Here, that has the application's e-mail address and its code.
2. A `read` function turns the `RecordMail` into the variables of the kind's template.
"""

from collections.abc import Callable, Sequence
from typing import get_args
from uuid import UUID

from infra.contracts.mail_requests import MembershipChange, RecordMail, RecordType
from infra.domain.mailed_codes import clean_code
from infra.formats.markdown import format_links
from infra.localisation.texts import ADDRESSES
from infra.validation.schema import not_none
from services.mail.lookups import Lookups
from services.mail.messages.models import Message
from services.mail.texts.contents import Content, ContentReader
from services.mail.texts.plain_mail import read_notice

Fetch = Callable[[Lookups, Message, Sequence[UUID]], dict[UUID, RecordMail]]


def fetch_from(record_type: RecordType) -> Fetch:
    """Return the function that fetches the mail to membership's records of one type."""

    def fetch(lookups: Lookups, message: Message, ids: Sequence[UUID]) -> dict[UUID, RecordMail]:
        return lookups.record_mails(record_type, ids)

    return fetch


def fetch_form(lookups: Lookups, message: Message, ids: Sequence[UUID]) -> dict[UUID, RecordMail]:
    """Fetch the mail to the senders of forms that need a code: applications and signatures."""
    return lookups.record_mails("application", ids) | lookups.record_mails("signature", ids)


def fetch_address_code(
    lookups: Lookups, message: Message, member_ids: Sequence[UUID]
) -> dict[UUID, RecordMail]:
    """Fetch the code that confirms a member's new e-mail address.

    The record is the member's request for the change, whose id is `message.about_id`. The delivery
    is addressed to the member instead, so that the member's data export lists the mail. Membership
    returns the mail under that member's id, so `member_ids` is not needed.
    """
    return lookups.record_mails("address_request", [not_none(message.about_id)])


def fetch_authors(
    lookups: Lookups, message: Message, proposal_ids: Sequence[UUID]
) -> dict[UUID, RecordMail]:
    """Fetch the e-mail address of each proposal's author.

    The deliveries are addressed to the proposals, so that this service never stores who wrote one.
    """
    authors = lookups.authors(proposal_ids)
    return {proposal_id: RecordMail(recipient=author) for proposal_id, author in authors.items()}


def read_nothing(reader: ContentReader, message: Message, mail: RecordMail) -> Content:
    return Content()


def read_application(reader: ContentReader, message: Message, mail: RecordMail) -> Content:
    """Fill in the reply to an application, which has a code until the applicant has entered it.

    `is_waiting` means that a registrar has yet to decide. `is_shared` means that the register has
    the same e-mail address under another name.
    """
    values = {
        "secret": mail.code or "",
        "code_link": _form_link(reader.site + ADDRESSES["join"], mail),
        "meet_link": reader.site + ADDRESSES["meet"],
    }
    return Content(values, flags={"is_waiting": mail.is_waiting, "is_shared": mail.is_shared})


def read_signature_code(reader: ContentReader, message: Message, mail: RecordMail) -> Content:
    """Fill in the mail to somebody who signs a petition. Its template calls the code `contents`.

    If the signature is already confirmed, there is no code, but the mail still has the link with
    which the signer can withdraw.
    """
    values = _petition_values(reader, mail)
    # The link is the petition's page, followed by "#" and the signer's secret.
    petition_page = values["link"].partition("#")[0]
    code_link = _form_link(petition_page, mail)
    return Content(values | {"contents": mail.code or "", "code_link": code_link})


def read_petition_outcome(reader: ContentReader, message: Message, mail: RecordMail) -> Content:
    outcome = format_links(not_none(mail.outcome)).plain
    return Content(_petition_values(reader, mail) | {"contents": outcome})


def _petition_values(reader: ContentReader, mail: RecordMail) -> dict[str, str]:
    return {
        "title": not_none(mail.title),
        "link": reader.site + not_none(mail.path),
        "unit": reader.unit_name(mail.recipient.unit),
    }


def _form_link(page: str, mail: RecordMail) -> str:
    """Return the link that fills in a public form's code, or an empty string without a code."""
    if mail.code is None:
        return ""
    form_id = mail.recipient.person_id  # The id of the application or signature.
    return f"{page}#code={clean_code(mail.code)}&form={form_id}"


def read_address_code(reader: ContentReader, message: Message, mail: RecordMail) -> Content:
    code = not_none(mail.code)
    link = f"{reader.site}/me/details?code#address_code={clean_code(code)}"
    return Content({"secret": code, "code_link": link})


def read_address_change(reader: ContentReader, message: Message, mail: RecordMail) -> Content:
    """Fill in the warning to a member's former e-mail address, with the unit's own to reply to."""
    notice = read_notice(reader, message, mail.recipient)
    return notice.with_values(unit_address=mail.recipient.reply_to or "")


def read_membership_change(reader: ContentReader, message: Message, mail: RecordMail) -> Content:
    """Fill in the notice about a membership that has ended, been moved or otherwise changed."""
    values = {
        "unit": reader.unit_name(mail.recipient.unit),
        "when": reader.phrases.format_instant(not_none(mail.changed_at)),
        "day": reader.phrases.format_day(mail.left_on) if mail.left_on else "",
        "contacts": not_none(mail.contacts),
        "meet_link": reader.site + ADDRESSES["meet"],
        "join_link": reader.site + ADDRESSES["join"],
    }
    # The template has a flag for each kind of change, and one of them is true.
    flags = {change: change == mail.change for change in get_args(MembershipChange)}
    flags["corrected"] = mail.is_corrected
    return Content(values, flags=flags)
