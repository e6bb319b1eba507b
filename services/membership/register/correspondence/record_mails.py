"""Reads the mail to records that hold an e-mail address of their own, for the mail service."""

from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.mail_requests import RecordMail, RecordMailsRequest
from infra.core.errors import NotFound
from infra.programme.tree import Tree
from services.membership.joining.applications.queries import mail_to
from services.membership.joining.petitions.signing.mails import mails_to
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.notice_recipients import (
    get_former_address,
    read_notice,
)
from services.membership.register.own_pages.new_address import get_address_code

LOGGED_RECORD_TYPES = ("address_change", "membership_notice")
"""Reading these is recorded in the member's access log, and so needs a writing transaction."""


@dataclass(frozen=True)
class UnitContacts:
    """These give a unit's e-mail address, and a text that says whom to contact there."""

    email_of: Callable[[str], str | None]
    describe: Callable[[str], str]


def read_record_mails(
    session: Session,
    tree: Tree,
    vault: Vault,
    contacts: UnitContacts,
    request: RecordMailsRequest,
    who: str,
) -> list[RecordMail]:
    """Return the mail for each of the requested records that still needs one."""
    match request.record_type:
        case "application":
            return _read_each(request.ids, partial(mail_to, session, tree, vault))
        case "signature":
            return mails_to(session, vault, request.ids)
        case "address_request":
            return _read_each(request.ids, partial(get_address_code, session, vault))
        case "address_change":
            return _read_each(request.ids, partial(_read_change, session, vault, contacts, who))
        case "membership_notice":
            read = partial(read_notice, session, vault, contacts_of=contacts.describe, who=who)
            return _read_each(request.ids, read)


def _read_each(ids: Iterable[UUID], read: Callable[[UUID], RecordMail | None]) -> list[RecordMail]:
    mails = []
    for record_id in ids:
        with suppress(NotFound):
            if mail := read(record_id):
                mails.append(mail)
    return mails


def _read_change(
    session: Session, vault: Vault, contacts: UnitContacts, who: str, change_id: UUID
) -> RecordMail:
    recipient = get_former_address(session, vault, change_id, who)
    return RecordMail(recipient=replace(recipient, reply_to=contacts.email_of(recipient.unit)))
