"""Handles the public form on which people ask to be contacted, or sign up for an activity.

Each form is stored as a submission (an `InterestToken` row), which belongs to a prospect. The web
page sends a random token with the form, and can later withdraw the form with that token.

Anybody can type anybody's details into the form, which leads to two rules:

1. A form never changes a prospect's name or contact details. If Eva Berg sends the same details
   twice, she is one prospect with two submissions. If her second form has another phone number, it
   creates a second prospect.
2. No response or error may depend on whether the person is known, since a stranger could otherwise
   find out who is interested in the party. Limits on an e-mail address or a phone number are
   therefore applied silently.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Annotated, Literal
from uuid import UUID, uuid5

from marshmallow import ValidationError
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.languages import DEFAULT_LANGUAGE, Language
from infra.core.errors import Conflict, TooManyRequests
from infra.core.ids import new_id
from infra.database import AdvisoryLock, advisory_lock
from infra.database.idempotent_create import matches_request
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.link_tokens import digest
from infra.validation.fields import ChoiceField, NewId, NoticeVersion, Text, UnitCode
from infra.validation.schema import from_attributes, not_none
from services.membership.events import MailRequested
from services.membership.joining.personal_links import Via, find_recruiter
from services.membership.joining.proofs import Proof, is_valid_proof
from services.membership.joining.prospects.events import ProspectSignedUp
from services.membership.joining.prospects.mail_list import has_withdrawn_consent
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    WISHES,
    InterestToken,
    Prospect,
)
from services.membership.joining.prospects.schemas import ProspectRequest
from services.membership.joining.prospects.submissions import submissions_of, summarise_submissions
from services.membership.joining.prospects.use_cases import register_prospect
from services.membership.member_details.attempts import count_attempt, count_public_form, mailbox_of
from services.membership.member_details.formats import Email, Phone, fold_name
from services.membership.member_details.privacy_notice import resolve_version
from services.membership.member_details.vault import Vault

LinkToken = Annotated[str, Text(22, 100)]
"""A random token that the web page generates, and later uses to withdraw or confirm its form."""


MAX_DAILY_REQUESTS_PER_UNIT = 200
MAX_PER_CLIENT_IN_FULL_UNIT = 3
"""How many interest forms one IP address may send in a day to a unit that is at its daily limit."""

SIGNUP_LIMIT = "signup"
SUBSCRIPTION_LIMIT = "list"
MAX_DAILY_USES_PER_MAILBOX = 5
"""How many sign-ups, and how many requests for mailings, one mailbox can have in a day.

Both cause mail, and anybody can type another person's e-mail address.
"""

MAX_PROSPECTS_PER_CONTACT = 5
"""The maximum number of prospects in one unit with the same phone number or e-mail address.

Several are allowed because a family can share a phone.
"""


@dataclass(frozen=True, kw_only=True)
class InterestRequest:
    """A person's request to be contacted, with their consent to store the details.

    `token` lets the person withdraw the request later. `activity_id` is an activity that they plan
    to attend, and `series` includes its later dates. `conversation_id` is the conversation with a
    volunteer that led to the request. `via` is the token in a member's personal link. `language`
    is the language of the mail to a new prospect.

    A request without an activity also asks for invitations and mailings. With an activity, it does
    so only if `wants_mail` is true. They begin when the person has confirmed by a mailed link, or
    at once if the request has a valid `proof`.
    """

    id: NewId = field(default_factory=new_id)
    token: LinkToken
    unit: UnitCode
    wish: Annotated[str, ChoiceField(*WISHES)]
    name: Annotated[str, Text(max_length=100)]
    phone: Phone | None = None
    email: Email | None = None
    consent: bool
    notice_version: NoticeVersion = None
    activity_id: UUID | None = None
    series: bool = False
    conversation_id: UUID | None = None
    wants_mail: bool = False
    language: Language = DEFAULT_LANGUAGE
    via: Via = None
    proof: Proof = None

    def __post_init__(self) -> None:
        if self.phone is None and self.email is None:
            raise ValidationError("Send a telephone number or an e-mail address.", "phone")
        if not self.consent:
            raise ValidationError("The person must agree that this is stored.", "consent")


@dataclass(frozen=True, kw_only=True)
class WithdrawalRequest:
    token: LinkToken


@dataclass(frozen=True, kw_only=True)
class InterestResponse:
    """An empty object, so that the response does not reveal whether the person is known."""


def register_interest(
    session: Session, tree: Tree, request: InterestRequest, vault: Vault, client: str = ""
) -> None:
    """Store a form from the IP address `client`, and create its prospect if needed.

    The call is idempotent.
    """
    person_index = _person_index(vault, request)
    # Serialise registrations, because concurrent requests would not see each other's new prospect.
    advisory_lock(session, AdvisoryLock.PROSPECT_REGISTRATIONS)
    if _is_replay(session, request, person_index):
        return
    # Check before looking up the person, so that known and unknown people get the same errors.
    tree.check_active_on(request.unit, clock.today())
    notice_version = resolve_version(session, request.notice_version)
    count_public_form(session, vault, "interest", client)
    _count_against_unit_limit(session, vault, request.unit, client)
    prospect = (
        _same_person(session, person_index)
        or _prospect_to_reuse(session, vault, request)
        or _new_prospect(session, tree, vault, request, notice_version)
    )
    earlier = submissions_of(session, [prospect.id])
    submission = InterestToken(
        digest=digest(request.token),
        prospect_id=prospect.id,
        person_index=person_index,
        sent_at=clock.now(),
        notice_version=notice_version,
        wish=request.wish,
        conversation_id=request.conversation_id,
        activity_id=request.activity_id,
        series=request.series,
    )
    if request.activity_id:
        _sign_up(session, vault, request, submission, earlier)
    if request.wants_mail or not request.activity_id:
        _subscribe(session, vault, request, prospect, submission)
    session.add(submission)
    summarise_submissions(prospect, [*earlier, submission])


def _person_index(vault: Vault, request: InterestRequest) -> bytes:
    """Hash the details by which two forms are known to be from the same person."""
    # casefold() would make two mailboxes equal if one has "ß" where the other has "ss".
    email = request.email.lower() if request.email else None
    details = (request.unit, fold_name(request.name), request.phone, email)
    return vault.index("interest", "/".join(detail or "" for detail in details))


def _is_replay(session: Session, request: InterestRequest, person_index: bytes) -> bool:
    """Return whether this form has been handled. Raises Conflict if another form has its token."""
    submission = session.get(InterestToken, digest(request.token))
    if submission is None:
        # A withdrawal deletes the submission, but the row of the prospect that it created remains.
        return session.get(Prospect, _prospect_id(request)) is not None
    in_person_index = ["unit", "name", "phone", "email"]
    not_stored = ["token", "consent", "language", "via", "proof"]
    # These can differ from what was sent. For example, `wants_mail` is stored as false for an
    # e-mail address whose owner has declined mail, and a Conflict would reveal that to the sender.
    set_by_server = ["notice_version", "wants_mail"]
    without = [*in_person_index, *not_stored, *set_by_server]
    if not matches_request(submission, request, without=without, person_index=person_index):
        message = "The token belongs to another request. Send a new token."
        raise Conflict("token_in_use", message, {"token": [message]})
    return True


def _same_person(session: Session, person_index: bytes) -> Prospect | None:
    """Lock and return the undecided prospect who has sent a form with exactly these details."""
    sent_before = select(InterestToken.prospect_id).filter_by(person_index=person_index)
    query = select(Prospect).where(Prospect.id.in_(sent_before), Prospect.status.in_(OPEN_STATUSES))
    return session.scalars(query.order_by(Prospect.id).with_for_update()).first()


def _prospect_to_reuse(session: Session, vault: Vault, request: InterestRequest) -> Prospect | None:
    """Lock and return an existing prospect to add the form to, or None to allow a new prospect.

    For example, five prospects with different names have eva@example.org, and a form comes with a
    sixth name. Refusing it would reveal that the e-mail address is registered, so the form is added
    to one of the five, and the sixth name is dropped.
    """
    field: Literal["phone", "email"] = "phone" if request.email is None else "email"
    sharing = _lock_prospects_sharing(session, vault, request, field)
    if len(sharing) < MAX_PROSPECTS_PER_CONTACT:
        return None
    if request.email:
        return sharing[0]
    # The form has only a phone number, so mail about it must not go to somebody's e-mail address.
    without_email = (prospect for prospect in sharing if prospect.email_index is None)
    return next(without_email, None)


def _usable_phone(session: Session, vault: Vault, request: InterestRequest) -> str | None:
    """Return the form's phone number, or None if too many prospects have it and e-mail will do."""
    if request.phone is None or request.email is None:
        return request.phone
    sharing = _lock_prospects_sharing(session, vault, request, "phone")
    return request.phone if len(sharing) < MAX_PROSPECTS_PER_CONTACT else None


def _lock_prospects_sharing(
    session: Session, vault: Vault, request: InterestRequest, field: Literal["phone", "email"]
) -> Sequence[Prospect]:
    """Return the unit's undecided prospects from the public form with the same `field`."""
    column = Prospect.phone_index if field == "phone" else Prospect.email_index
    query = select(Prospect).where(
        column == vault.index(field, getattr(request, field).casefold()),
        Prospect.unit == request.unit,
        Prospect.status.in_(OPEN_STATUSES),
        Prospect.from_public_form,
    )
    return session.scalars(query.order_by(Prospect.id).with_for_update()).all()


def _new_prospect(
    session: Session, tree: Tree, vault: Vault, request: InterestRequest, notice_version: int | None
) -> Prospect:
    # Only a new prospect gets a recruiter. Otherwise a member could take the credit for an existing
    # prospect, by sending a form with that person's details from their own personal link.
    recruiter = find_recruiter(session, vault, request.via)
    new = ProspectRequest(
        id=_prospect_id(request),
        unit=request.unit,
        consent_at=clock.now(),
        source=_source(request, recruiter),
        conversation_id=request.conversation_id,
        activity_id=request.activity_id,
        name=request.name,
        email=request.email,
        phone=_usable_phone(session, vault, request),
    )
    created = register_prospect(
        session,
        tree,
        new,
        vault,
        public_form_wish=request.wish,
        recruiter=recruiter,
        notice_version=notice_version,
        language=request.language,
    )
    return created.value


def _source(request: InterestRequest, recruiter: str | None) -> str:
    if recruiter:
        return "recruiter"
    if request.conversation_id:
        return "conversation"
    return "activity" if request.activity_id else "digital"


def _prospect_id(request: InterestRequest) -> UUID:
    """Derive the prospect's id by hashing, so that the caller cannot choose the id.

    Otherwise an attacker could give a new prospect the id of a member. Withdrawing the form would
    then erase that member.
    """
    return uuid5(request.id, request.token)


def _sign_up(
    session: Session,
    vault: Vault,
    request: InterestRequest,
    submission: InterestToken,
    earlier: list[InterestToken],
) -> None:
    """Publish the sign-up for the form's activity, unless the mailbox is over its daily limit."""
    if not _count_against_mailbox_limit(session, vault, SIGNUP_LIMIT, request.email):
        return
    # A second form for the same activity keeps the id of the first form's sign-up.
    earlier_ids = {
        (other.activity_id, other.series): other.signup_id for other in earlier if other.signup_id
    }
    earlier_id = earlier_ids.get((submission.activity_id, submission.series))
    submission.signup_id = earlier_id or new_id()
    activity_id = not_none(submission.activity_id)
    series = submission.series or None  # The event has None instead of False.
    event = from_attributes(ProspectSignedUp, submission, activity_id=activity_id, series=series)
    outbox.append(session, event)


def _subscribe(
    session: Session,
    vault: Vault,
    request: InterestRequest,
    prospect: Prospect,
    submission: InterestToken,
) -> None:
    """Note the wish for mailings, and have it confirmed by the form's proof or by a mailed link.

    The wish is ignored if the mailbox's owner has unsubscribed, or the mailbox is over its limit.
    """
    if has_withdrawn_consent(session, vault, request.email):
        return
    if not _count_against_mailbox_limit(session, vault, SUBSCRIPTION_LIMIT, request.email):
        return
    submission.wants_mail = True
    if not request.email:
        return
    if _has_proof_for(vault, request, prospect):
        submission.confirmed_at = clock.now()
        submission.confirmed_notice_version = submission.notice_version
    else:
        outbox.append(session, MailRequested(kind="subscription", to_ids=[prospect.id]))


def _has_proof_for(vault: Vault, request: InterestRequest, prospect: Prospect) -> bool:
    """Whether the form proves the prospect's e-mail address, which an officer may have changed."""
    stored_email = vault.decrypt(prospect.personal or b"").get("email") or ""
    is_same = stored_email.lower() == (request.email or "").lower()
    return is_same and is_valid_proof(vault, request.proof, request.email)


def _count_against_mailbox_limit(
    session: Session, vault: Vault, limit_name: str, email: str | None
) -> bool:
    """Count one use of the e-mail address, and return whether it is within the daily limit."""
    if email is None:
        return True
    return count_attempt(session, vault, limit_name, mailbox_of(email), MAX_DAILY_USES_PER_MAILBOX)


def _count_against_unit_limit(session: Session, vault: Vault, unit: str, client: str) -> None:
    """Count a form against the daily limits of the unit, and of the IP address in that unit.

    Raises TooManyRequests only if both limits are reached, so that one sender who floods a unit
    with forms cannot shut everybody else out.
    """
    unit_has_room = count_attempt(session, vault, "unit", unit, MAX_DAILY_REQUESTS_PER_UNIT)
    client_has_room = count_attempt(
        session, vault, "client", f"{unit} {client}", MAX_PER_CLIENT_IN_FULL_UNIT
    )
    if not (unit_has_room or client_has_room):
        message = "The unit has had too many requests in 24 hours. Try again tomorrow."
        raise TooManyRequests(message, {"unit": [message]})
