"""The public form on which people register their interest in the party.

All requests from one person belong to one prospect, and each has its own withdrawal token. No
response or rate limit reveals whether a person is registered.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, Literal
from uuid import UUID, uuid5

from marshmallow import ValidationError
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.contracts.languages import DEFAULT_LANGUAGE, Language
from infra.core.errors import Conflict, NotFound, TooManyRequests
from infra.core.ids import new_id
from infra.database import AdvisoryLock, advisory_lock
from infra.database.idempotent_create import matches_request
from infra.database.queries import get_row
from infra.domain.mailed_codes import LIFETIME
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.link_tokens import digest
from infra.validation.fields import ChoiceField, NewId, NoticeVersion, Text, UnitCode
from infra.validation.schema import from_attributes, not_none
from services.membership.events import MailRequested, MembershipEvent
from services.membership.joining.personal_links import Via, find_recruiter, lock_invited
from services.membership.joining.proofs import ConfirmedPerson, Proof, create_proof, is_valid_proof
from services.membership.joining.prospects.mail_list import has_withdrawn
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    WISHES,
    WITHDRAWN,
    InterestToken,
    Prospect,
)
from services.membership.joining.prospects.retention import withdraw_prospect
from services.membership.joining.prospects.schemas import ProspectRequest, Wish
from services.membership.joining.prospects.use_cases import register_prospect
from services.membership.member_details.attempts import count_attempt, count_public_form, mailbox_of
from services.membership.member_details.events import Source
from services.membership.member_details.formats import Email, Phone, fold_name
from services.membership.member_details.privacy_notice import resolve_version
from services.membership.member_details.vault import Vault

LinkToken = Annotated[str, Text(22, 100)]
"""A random token that the web page generates, and later uses to withdraw or confirm its form."""


MAX_DAILY_REQUESTS_PER_UNIT = 200
MAX_PER_CLIENT_IN_FULL_UNIT = 3
"""How many interest forms one IP address may send in a day to a unit that is at its daily limit."""

MAX_DAILY_SIGNUPS_PER_MAILBOX = 5
"""The daily limit on sign-ups per e-mail address, since anybody can type another's address."""

MAX_PROSPECTS_PER_NUMBER = 5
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
class InvitedSignupRequest:
    """A prospect's sign-up for an activity. `invitation_token` is in their invitation's link."""

    invitation_token: Annotated[str, Text(max_length=100)]
    activity_id: UUID
    series: bool = False


@dataclass(frozen=True, kw_only=True)
class SubscriptionRequest:
    """A prospect's consent to mailings. `subscription_token` is in the link that was mailed."""

    subscription_token: Annotated[str, Text(max_length=100)]
    notice_version: NoticeVersion = None


@dataclass(frozen=True, kw_only=True)
class WithdrawalRequest:
    token: LinkToken


@dataclass(frozen=True, kw_only=True)
class InterestResponse:
    """An empty object, so that the response does not reveal whether the person is known."""


@dataclass(frozen=True, kw_only=True)
class ProspectSignedUp(MembershipEvent, subject="prospect/{prospect_id}"):
    """A person signed up for an activity on the public page. The sign-up is unverified.

    If a prospect signs up for the same activity twice, the later sign-up has the greater
    `signup_id`. `series` is true if the sign-up includes the later dates of a repeating activity,
    and left out otherwise.
    """

    prospect_id: UUID
    activity_id: UUID
    signup_id: UUID
    series: bool | None = None


@dataclass(frozen=True, kw_only=True)
class ProspectSignupWithdrawn(MembershipEvent, subject="prospect/{prospect_id}"):
    """A sign-up from the public page was withdrawn, and the person stays a prospect."""

    prospect_id: UUID
    activity_id: UUID
    signup_id: UUID


@dataclass(frozen=True, kw_only=True)
class ProspectWithdrawn(MembershipEvent, subject="prospect/{prospect_id}"):
    """Everything that a prospect submitted on public forms was withdrawn or discarded as spam.

    The person no longer counts as a prospect, and their activity sign-ups no longer apply.
    `asked_on` is the day the person was first invited to join the party.
    """

    prospect_id: UUID
    unit: UnitCode
    source: Source
    registered_on: date
    asked_on: date | None = None


def register_interest(
    session: Session, tree: Tree, request: InterestRequest, vault: Vault, client: str = ""
) -> None:
    """Register the person as a prospect of the unit. The call is idempotent.

    A prospect is matched by an earlier form with the same name, phone and e-mail address, so that
    nobody can change another person's details. `_prospect_to_reuse` describes the one exception.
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
    _count_request(session, vault, request.unit, client)
    prospect = (
        _same_person(session, person_index)
        or _prospect_to_reuse(session, vault, request)
        or _new_prospect(session, tree, vault, request, notice_version)
    )
    earlier = requests_of(session, [prospect.id])
    stored = InterestToken(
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
    # Over the limit, skip silently: an error would reveal that the e-mail address is known.
    if request.activity_id and _use_signup_attempt(session, vault, "signup", request.email):
        _sign_up(session, stored, earlier)
    if request.wants_mail or not request.activity_id:
        _subscribe(session, vault, request, prospect, stored)
    session.add(stored)
    _update_from_requests(prospect, [*earlier, stored])


def _person_index(vault: Vault, request: InterestRequest) -> bytes:
    """Hash the details by which two forms are known to be from the same person."""
    # Not casefold(), which would equal two mailboxes that differ by ß and ss.
    email = request.email and request.email.lower()
    details = (request.unit, fold_name(request.name), request.phone, email)
    return vault.index("interest", "/".join(detail or "" for detail in details))


def _is_replay(session: Session, request: InterestRequest, person_index: bytes) -> bool:
    stored = session.get(InterestToken, digest(request.token))
    if stored is None:
        return session.get(Prospect, _prospect_id(request)) is not None
    in_index = ["unit", "name", "phone", "email"]
    not_stored = ["token", "consent", "language", "via", "proof"]
    # Comparing `wants_mail` would reveal whether the address has declined mail.
    without = [*in_index, *not_stored, "notice_version", "wants_mail"]
    if not matches_request(stored, request, without=without, person_index=person_index):
        message = "The token belongs to another request. Send a new token."
        raise Conflict("token_in_use", message, {"token": [message]})
    return True


def _same_person(session: Session, person_index: bytes) -> Prospect | None:
    sent_before = select(InterestToken.prospect_id).filter_by(person_index=person_index)
    query = select(Prospect).where(Prospect.id.in_(sent_before), Prospect.status.in_(OPEN_STATUSES))
    return session.scalars(query.order_by(Prospect.id).with_for_update()).first()


def _prospect_to_reuse(session: Session, vault: Vault, request: InterestRequest) -> Prospect | None:
    """Lock and return an existing prospect to add the form to, or None to allow a new prospect.

    A prospect is reused if too many already share the form's contact details, because refusing the
    form would reveal that the details are registered. The reused prospect has the same e-mail
    address as the form (or both have none), so that mail never goes to somebody else.
    """
    prospects = _with_same(session, vault, request, "phone" if request.email is None else "email")
    if len(prospects) < MAX_PROSPECTS_PER_NUMBER:
        return None
    return next(
        (prospect for prospect in prospects if request.email or prospect.email_index is None), None
    )


def _usable_phone(session: Session, vault: Vault, request: InterestRequest) -> str | None:
    """Return the form's phone number, or None if too many prospects have it and e-mail will do."""
    if request.phone is None or request.email is None:
        return request.phone
    is_full = len(_with_same(session, vault, request, "phone")) >= MAX_PROSPECTS_PER_NUMBER
    return None if is_full else request.phone


def _with_same(
    session: Session, vault: Vault, request: InterestRequest, field: Literal["phone", "email"]
) -> Sequence[Prospect]:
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
    # Only a new prospect gets a recruiter, since anybody can send a known person's details.
    recruiter = find_recruiter(session, vault, request.via)
    source = "activity" if request.activity_id else "digital"
    source = "conversation" if request.conversation_id else source
    new = ProspectRequest(
        id=_prospect_id(request),
        unit=request.unit,
        consent_at=clock.now(),
        source="recruiter" if recruiter else source,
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
        request.wish,
        recruiter=recruiter,
        notice_version=notice_version,
        language=request.language,
    )
    return created.value


def _prospect_id(request: InterestRequest) -> UUID:
    """Derive the prospect's id by hashing, so that the caller cannot choose the id.

    Otherwise an attacker could give a new prospect the id of a member. Withdrawing the form request
    would then erase that member.
    """
    return uuid5(request.id, request.token)


def _sign_up(session: Session, stored: InterestToken, earlier: list[InterestToken]) -> None:
    """Publish the form's sign-up. A repeated sign-up keeps the id that it got the first time."""
    ids = {
        (earlier_request.activity_id, earlier_request.series): earlier_request.signup_id
        for earlier_request in earlier
        if earlier_request.signup_id
    }
    stored.signup_id = ids.get((stored.activity_id, stored.series)) or new_id()
    activity_id = not_none(stored.activity_id)
    series = stored.series or None
    event = from_attributes(ProspectSignedUp, stored, activity_id=activity_id, series=series)
    outbox.append(session, event)


def _subscribe(
    session: Session,
    vault: Vault,
    request: InterestRequest,
    prospect: Prospect,
    stored: InterestToken,
) -> None:
    """Note the wish for mailings, and have it confirmed by the form's proof or by a mailed link."""
    if has_withdrawn(session, vault, request.email):
        return
    stored.wants_mail = _use_signup_attempt(session, vault, "list", request.email)
    if not (stored.wants_mail and request.email):
        return
    if _has_proof_for(vault, request, prospect):
        stored.confirmed_at = clock.now()
        stored.confirmed_notice_version = stored.notice_version
    else:
        outbox.append(session, MailRequested(kind="subscription", to_ids=[prospect.id]))


def _has_proof_for(vault: Vault, request: InterestRequest, prospect: Prospect) -> bool:
    """Whether the form proves the prospect's e-mail address, which an officer may have changed."""
    present = vault.decrypt(prospect.personal or b"").get("email") or ""
    is_same = present.lower() == (request.email or "").lower()
    return is_same and is_valid_proof(vault, request.proof, request.email)


def confirm_subscription(
    session: Session, vault: Vault, request: SubscriptionRequest
) -> ConfirmedPerson | None:
    """Record that the owner of a prospect's e-mail address agrees to invitations and mailings.

    The link does not expire, so it yields a proof only as a code would: once, within 30 minutes.
    The call is idempotent. Raises NotFound if the token is wrong, or the request was withdrawn.
    """
    notice_version = resolve_version(session, request.notice_version)
    prospect = lock_invited(session, vault, request.subscription_token, "subscription")
    asking = [
        stored_request
        for stored_request in requests_of(session, [prospect.id])
        if stored_request.wants_mail
    ]
    if not asking:
        raise NotFound("The request for mailings was withdrawn. Send `POST /interest` again.")
    is_fresh = all(
        not mail_request.confirmed_at and mail_request.sent_at > clock.now() - LIFETIME
        for mail_request in asking
    )
    for mail_request in asking:
        if mail_request.confirmed_at is None:
            mail_request.confirmed_at = clock.now()
            mail_request.confirmed_notice_version = notice_version
    person = vault.decrypt(prospect.personal or b"")
    return create_proof(vault, person["name"] or "", person["email"] or "") if is_fresh else None


def sign_up_invited(session: Session, vault: Vault, request: InvitedSignupRequest) -> None:
    """Sign a prospect up for an activity, using the token in their mailed invitation.

    The mail may have been forwarded, so the prospect's details and consent are left unchanged.
    """
    prospect = lock_invited(session, vault, request.invitation_token)
    if not count_attempt(session, vault, "invited", prospect.id.hex, MAX_DAILY_SIGNUPS_PER_MAILBOX):
        raise _too_many("invitation_token", "The link")
    signup = ProspectSignedUp(
        prospect_id=prospect.id,
        activity_id=request.activity_id,
        signup_id=new_id(),
        series=request.series or None,
    )
    outbox.append(session, signup)


def withdraw_interest(session: Session, token: str) -> None:
    """Delete the form request with this token, if it still exists.

    The request is already gone if the person has joined the party.
    """
    request = session.get(InterestToken, digest(token))
    if request is not None:
        prospect = get_row(session, Prospect, request.prospect_id, lock=True)
        # Read again, because another transaction may have deleted the request before the lock.
        requests = requests_of(session, [prospect.id])
        if request in requests:
            _delete_requests(session, prospect, requests, [request])


def discard_requests(session: Session, prospect: Prospect) -> None:
    """Withdraw all the interest forms sent for a prospect. The caller must hold the row lock."""
    if prospect.status == WITHDRAWN:
        return
    requests = requests_of(session, [prospect.id])
    if requests:
        _delete_requests(session, prospect, requests, requests)
    elif not (prospect.confirmed and prospect.status in OPEN_STATUSES):
        raise Conflict(
            "prospect_without_request",
            "The prospect has no request from the public page. Decline them instead.",
        )


def _delete_requests(
    session: Session,
    prospect: Prospect,
    requests: list[InterestToken],
    deleted: list[InterestToken],
) -> None:
    """Delete some form requests. An unconfirmed prospect is erased with their last request."""
    remaining = [request for request in requests if request not in deleted]
    if not remaining and not prospect.confirmed:
        unit = prospect.counted_in or prospect.unit
        event = from_attributes(ProspectWithdrawn, prospect, prospect_id=prospect.id, unit=unit)
        outbox.append(session, event)
        withdraw_prospect(session, prospect.id)
        return
    kept_signups = {request.signup_id for request in remaining}
    for request in {
        deleted_request.signup_id: deleted_request for deleted_request in deleted
    }.values():
        if request.activity_id and request.signup_id and request.signup_id not in kept_signups:
            outbox.append(session, from_attributes(ProspectSignupWithdrawn, request))
    for request in deleted:
        session.delete(request)
    _update_from_requests(prospect, remaining)


def _update_from_requests(prospect: Prospect, requests: list[InterestToken]) -> None:
    """Update a prospect from their public form requests, which must be sorted oldest first."""
    prospect.wish = max((request.wish for request in requests), key=WISHES.index, default=None)
    prospect.conversation_id = next(
        filter(None, (request.conversation_id for request in requests)), None
    )
    prospect.activity_id = next(filter(None, (request.activity_id for request in requests)), None)
    if not requests:
        return
    consent_at = requests[-1].sent_at
    # An officer may have recorded a more recent consent.
    if prospect.confirmed and prospect.consent_at is not None:
        consent_at = max(consent_at, prospect.consent_at)
    prospect.consent_at = consent_at
    if consent_at == requests[-1].sent_at:
        prospect.notice_version = requests[-1].notice_version
    prospect.heard_on = max(filter(None, (clock.day_of(consent_at), prospect.last_asked_on)))


def _use_signup_attempt(session: Session, vault: Vault, name: str, email: str | None) -> bool:
    limit = MAX_DAILY_SIGNUPS_PER_MAILBOX
    return email is None or count_attempt(session, vault, name, mailbox_of(email), limit)


def _count_request(session: Session, vault: Vault, unit: str, client: str) -> None:
    """Count an interest form against the daily limits of the unit and of the IP address `client`.

    Raises TooManyRequests only if both limits are reached. A form from a person who is already
    registered counts too, so that the limit does not reveal who is registered.
    """
    unit_has_room = count_attempt(session, vault, "unit", unit, MAX_DAILY_REQUESTS_PER_UNIT)
    has_few = count_attempt(
        session, vault, "client", f"{unit} {client}", MAX_PER_CLIENT_IN_FULL_UNIT
    )
    if not (unit_has_room or has_few):
        raise _too_many("unit", "The unit")


def _too_many(field: str, subject: str) -> TooManyRequests:
    message = f"{subject} has had too many requests in 24 hours. Try again tomorrow."
    return TooManyRequests(message, {field: [message]})


def requests_of(session: Session, prospect_ids: Collection[UUID]) -> list[InterestToken]:
    """Return the form requests of these prospects, oldest first."""
    query = select(InterestToken).where(InterestToken.prospect_id.in_(prospect_ids))
    return list(session.scalars(query.order_by(InterestToken.sent_at, InterestToken.digest)))


def reused_prospects(session: Session, prospect_ids: Collection[UUID]) -> set[UUID]:
    """Return the ids of the prospect records that hold interest forms from several people."""
    query = select(InterestToken.prospect_id).where(InterestToken.prospect_id.in_(prospect_ids))
    several_people_condition = func.count(InterestToken.person_index.distinct()) > 1
    return set(
        session.scalars(query.group_by(InterestToken.prospect_id).having(several_people_condition))
    )


def wishes_of(session: Session, prospect_ids: Collection[UUID]) -> dict[UUID, list[Wish]]:
    """Return what each prospect asked for on the public form, by prospect id.

    A repeated wish is listed once, with its latest date. A wish to join the party is listed first.
    """
    latest = {
        (request.prospect_id, request.wish, request.activity_id): clock.day_of(request.sent_at)
        for request in requests_of(session, prospect_ids)
    }
    wishes: dict[UUID, list[Wish]] = {prospect_id: [] for prospect_id in prospect_ids}
    for (prospect_id, wish, activity_id), sent_on in latest.items():
        wishes[prospect_id].append(Wish(wish=wish, activity_id=activity_id, sent_on=sent_on))
    for of_prospect in wishes.values():
        of_prospect.sort(key=lambda listed_wish: -WISHES.index(listed_wish.wish))
    return wishes
