"""A member changes their e-mail address with a code that is mailed to the new one.

Without the code, a typing error would lock the member out, and give a stranger their pages.
"""

from dataclasses import dataclass
from datetime import timedelta
from uuid import UUID

from sqlalchemy import Select, func, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.correspondence.languages import known_language
from infra.correspondence.recipients import AddressCode, Recipient
from infra.errors import Invalid, NotFound, TooManyRequests, invalid
from infra.events import outbox
from infra.ids import new_id
from infra.security.mailed_codes import (
    MAX_ATTEMPTS,
    WRONG_GUESSES,
    TypedCode,
    format_code,
    is_same_code,
)
from services.membership.member_details.attempts import mailbox_of, use_attempt
from services.membership.member_details.formats import Email
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.posts.holders import check_may_change
from services.membership.register.addresses import (
    REQUEST_RETENTION,
    AddressRequest,
    AddressRequested,
    address_of,
)
from services.membership.register.updates import update_member

CODE_LIFETIME = timedelta(minutes=30)
MAX_REQUESTS_PER_DAY = 5
MAX_DAILY_CODES_PER_MAILBOX = 10


@dataclass(frozen=True, kw_only=True)
class NewAddressRequest:
    email: Email


@dataclass(frozen=True, kw_only=True)
class AddressConfirmation:
    code: TypedCode


def request_address(session: Session, vault: Vault, member: Member, email: str) -> None:
    """Have a code mailed to the address. Earlier codes stop working. The member must be locked."""
    check_may_change(session, member)
    if email.casefold() == address_of(vault.decrypt(member.personal)):
        raise invalid("email", "This is your present address. Write the new one.")
    is_recent = AddressRequest.at > clock.now() - REQUEST_RETENTION
    recent = select(func.count()).where(AddressRequest.member_id == member.id, is_recent)
    if session.scalars(recent).one() >= MAX_REQUESTS_PER_DAY:
        raise TooManyRequests("You have asked for too many codes. Try again tomorrow.")
    session.execute(update(AddressRequest).filter_by(member_id=member.id).values(wanted=None))
    request = AddressRequest(
        id=new_id(),
        member_id=member.id,
        at=clock.now(),
        attempts_left=MAX_ATTEMPTS,
        wanted=vault.encrypt({"email": email}),
    )
    session.add(request)
    # An error would tell that others have asked for the address.
    if use_attempt(session, vault, "address", mailbox_of(email), MAX_DAILY_CODES_PER_MAILBOX):
        outbox.append(session, AddressRequested(request_id=request.id, member_id=member.id))


def confirm_address(session: Session, vault: Vault, member: Member, code: str) -> Invalid | None:
    """Change the address if the code is right. The member must be locked.

    Returns the error of a wrong code, which the caller raises after committing the attempt.
    """
    request = session.scalar(_waiting().filter_by(member_id=member.id))
    if request is None or not is_same_code(code, _code_of(vault, request)):
        if request is not None:
            request.attempts_left -= 1
            WRONG_GUESSES.inc()
        refusal = invalid("code", "The code is wrong or too old. Check it, or ask for a new one.")
        refusal.more["attempts_left"] = request.attempts_left if request else 0
        return refusal
    email, request.wanted = vault.decrypt(request.wanted or b"")["email"], None
    update_member(session, member, MemberPatch(email=email), vault)
    return None


def get_address_code(session: Session, vault: Vault, request_id: UUID) -> AddressCode:
    """Raises NotFound if the request no longer waits for its code."""
    request = session.scalar(_waiting().filter_by(id=request_id))
    if request is None:
        raise NotFound("The request needs no code any more.")
    member = session.get_one(Member, request.member_id)
    recipient = Recipient(
        person_id=member.id,
        unit=member.unit,
        # The address may be mistyped, so the message tells nothing about the member.
        first_name=None,
        email=vault.decrypt(request.wanted or b"")["email"],
        address_id=request.id,
        language=known_language(vault.decrypt(member.personal).get("language")),
    )
    return AddressCode(recipient=recipient, code=_code_of(vault, request))


def _waiting() -> Select[AddressRequest]:
    return select(AddressRequest).where(
        AddressRequest.wanted.is_not(None),
        AddressRequest.attempts_left > 0,
        AddressRequest.at > clock.now() - CODE_LIFETIME,
    )


def _code_of(vault: Vault, request: AddressRequest) -> str:
    """Derive the code from the id with a secret key, so that it is stored nowhere."""
    return format_code(vault.index("address.code", str(request.id)))
