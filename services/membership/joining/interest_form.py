"""Handles the public form on which people ask to be contacted, or sign up for an activity.

Each form is stored as an `InterestSubmission`, which belongs to a prospect. The web page sends a
random token with the form, and can later withdraw the form with that token.

Anybody can type anybody's details into the form. No response or error may therefore depend on
whether the person is known, or a stranger could find out who is interested in the party. For that
reason, a form that is over a mailbox's limit is stored and answered like any other, and only a mail
tells that it signed nobody up.
"""

from sqlalchemy.orm import Session

from infra.core.errors import Conflict, TooManyRequests
from infra.core.ids import new_id
from infra.database import AdvisoryLock, advisory_lock
from infra.database.idempotent_create import matches_request
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.link_tokens import digest
from infra.validation.schema import from_attributes, not_none
from services.membership.events import MailRequested
from services.membership.joining.interest_schemas import InterestRequest
from services.membership.joining.interest_senders import (
    add_missing_phone,
    derive_prospect_id,
    find_or_register_prospect,
    has_same_name,
)
from services.membership.joining.proofs import is_valid_proof
from services.membership.joining.prospects.events import ProspectSignedUp
from services.membership.joining.prospects.mail_list import has_withdrawn_consent
from services.membership.joining.prospects.models import InterestSubmission, Prospect
from services.membership.joining.prospects.proven_forms import join_same_person
from services.membership.joining.prospects.submissions import (
    submissions_of,
    summarise_submissions,
    withdraw_interest,
)
from services.membership.member_details.attempts import (
    count_attempt,
    count_public_form,
    is_first_refusal_today,
    mailbox_of,
)
from services.membership.member_details.name_words import fold_name
from services.membership.member_details.privacy_notice import resolve_version
from services.membership.member_details.vault import Vault

MAX_DAILY_REQUESTS_PER_UNIT = 200
MAX_PER_CLIENT_IN_FULL_UNIT = 3
"""How many interest forms one IP address may send in a day to a unit that is at its daily limit."""

SIGNUP_LIMIT = "signup"
SUBSCRIPTION_LIMIT = "list"
MAX_DAILY_USES_PER_MAILBOX = 5
"""How many sign-ups, and how many requests for mailings, one mailbox can have in a day.

Both cause mail, and anybody can type another person's e-mail address.
"""


def register_interest(
    session: Session, tree: Tree, request: InterestRequest, vault: Vault, ip_address: str = ""
) -> None:
    """Store a form, and create its prospect if needed. The call is idempotent."""
    person_index = _person_index(vault, request)
    # Serialise registrations, because concurrent requests would not see each other's new prospect.
    advisory_lock(session, AdvisoryLock.PROSPECT_REGISTRATIONS)
    if _is_replay(session, request, person_index):
        return
    # Check before looking up the person, so that known and unknown people get the same errors.
    tree.check_active_on(request.unit, clock.today())
    notice_version = resolve_version(session, request.notice_version)
    count_public_form(session, vault, "interest", ip_address)
    _count_against_unit_limit(session, vault, request.unit, ip_address)
    if request.replaces:
        withdraw_interest(session, vault, request.replaces)
    prospect = find_or_register_prospect(
        session, tree, vault, request, person_index, notice_version
    )
    earlier = submissions_of(session, [prospect.id])
    submission = InterestSubmission(
        digest=digest(request.token),
        prospect_id=prospect.id,
        person_index=person_index,
        sent_at=clock.now(),
        notice_version=notice_version,
        wish=request.wish,
        conversation_id=request.conversation_id,
        activity_id=request.activity_id,
        series=request.series,
        has_same_name=has_same_name(vault, prospect, request),
        added_phone=add_missing_phone(session, vault, prospect, request, earlier),
    )
    submission.is_proven = _has_proof_for(vault, request, prospect)
    if request.activity_id:
        _sign_up(session, vault, request, submission, earlier)
    if request.wants_mail or not request.activity_id:
        _subscribe(session, vault, request, prospect, submission)
    session.add(submission)
    summarise_submissions(prospect, [*earlier, submission])
    if submission.is_proven:
        join_same_person(session, vault, prospect)


def _person_index(vault: Vault, request: InterestRequest) -> bytes:
    """Hash the details by which two forms are known to be from the same person."""
    # casefold() would make two mailboxes equal if one has "ß" where the other has "ss".
    email = request.email.lower() if request.email else None
    details = (request.unit, fold_name(request.name), request.phone, email)
    return vault.index("interest", "/".join(detail or "" for detail in details))


def _is_replay(session: Session, request: InterestRequest, person_index: bytes) -> bool:
    """Return whether this form has been handled. Raises Conflict if another form has its token."""
    submission = session.get(InterestSubmission, digest(request.token))
    if submission is None:
        # A withdrawal deletes the submission, but the row of the prospect that it created remains.
        return session.get(Prospect, derive_prospect_id(request)) is not None
    in_person_index = ["unit", "name", "phone", "email"]
    not_stored = ["token", "replaces", "consent", "language", "via", "proof"]
    # These can differ from what was sent. For example, `wants_mail` is stored as false for an
    # e-mail address whose owner has declined mail, and a Conflict would reveal that to the sender.
    set_by_server = ["notice_version", "wants_mail"]
    without = [*in_person_index, *not_stored, *set_by_server]
    if not matches_request(submission, request, without=without, person_index=person_index):
        message = "The token belongs to another request. Send a new token."
        raise Conflict("token_in_use", message, {"token": [message]})
    return True


def _sign_up(
    session: Session,
    vault: Vault,
    request: InterestRequest,
    submission: InterestSubmission,
    earlier: list[InterestSubmission],
) -> None:
    """Publish the sign-up for the form's activity, unless the mailbox is over its daily limit."""
    if not _count_against_mailbox_limit(session, vault, SIGNUP_LIMIT, request.email):
        if is_first_refusal_today(session, vault, "interest", not_none(request.email)):
            notice = MailRequested(kind="signup_limit", to_ids=[submission.prospect_id])
            outbox.append(session, notice)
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
    submission: InterestSubmission,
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
    if submission.is_proven:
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


def _count_against_unit_limit(session: Session, vault: Vault, unit: str, ip_address: str) -> None:
    """Count a form against the daily limits of the unit, and of the IP address in that unit.

    Raises TooManyRequests only if both limits are reached, so that one sender who floods a unit
    with forms cannot shut everybody else out.
    """
    unit_has_room = count_attempt(session, vault, "unit", unit, MAX_DAILY_REQUESTS_PER_UNIT)
    client_has_room = count_attempt(
        session, vault, "client", f"{unit} {ip_address}", MAX_PER_CLIENT_IN_FULL_UNIT
    )
    if not (unit_has_room or client_has_room):
        message = "The unit has had too many requests in 24 hours. Try again tomorrow."
        raise TooManyRequests(message, {"unit": [message]})
