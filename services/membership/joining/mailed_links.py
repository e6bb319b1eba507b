"""What happens when a prospect follows a link in a mail from the party.

After the interest form, a mail asks the prospect to confirm that they want invitations and
mailings, and the mail about a sign-up asks them to confirm that it is theirs. Either link proves
their forms (`proven_forms.py`). Later, each invitation has a link with which they sign up for the
activity. The token in a link identifies the prospect, so nobody has to sign in or fill in a form.
"""

from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import NotFound, TooManyRequests
from infra.core.ids import new_id
from infra.database import AdvisoryLock, advisory_lock
from infra.domain.mailed_codes import LIFETIME
from infra.events import outbox
from infra.localisation import clock
from infra.validation.fields import NoticeVersion, Text
from services.membership.joining.personal_links import lock_invited
from services.membership.joining.proofs import ConfirmedPerson, create_proof
from services.membership.joining.prospects.events import ProspectSignedUp
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.proven_forms import join_same_person
from services.membership.joining.prospects.submissions import submissions_of
from services.membership.member_details.attempts import count_attempt
from services.membership.member_details.privacy_notice import resolve_version
from services.membership.member_details.vault import Vault

MAX_DAILY_SIGNUPS_PER_LINK = 5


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
class SignupConfirmationRequest:
    """A guest's word that they sent the form. `confirmation_token` is in the mailed link."""

    confirmation_token: Annotated[str, Text(max_length=100)]


def confirm_signup(session: Session, vault: Vault, request: SignupConfirmationRequest) -> None:
    """Prove a guest's forms. The mail may be forwarded, so this gives no consent and no proof."""
    advisory_lock(session, AdvisoryLock.PROSPECT_REGISTRATIONS)
    prospect = lock_invited(session, vault, request.confirmation_token, "confirmation")
    if prospect.status != "joined":
        _prove_forms(session, vault, prospect)


def _prove_forms(session: Session, vault: Vault, prospect: Prospect) -> None:
    for submission in submissions_of(session, [prospect.id]):
        submission.is_proven = True
    join_same_person(session, vault, prospect)


def confirm_subscription(
    session: Session, vault: Vault, request: SubscriptionRequest
) -> ConfirmedPerson | None:
    """Record that the owner of a prospect's e-mail address agrees to invitations and mailings.

    Returns a proof of the e-mail address, with which the browser can sign or join without a mailed
    code. The link works for ever, but a proof must be as hard to get as a code, which works once
    and for 30 minutes. So None is returned if any of the prospect's forms that asked for mailings
    is older than that, or was confirmed before.

    The call is idempotent. Raises NotFound if the token is wrong, or the request was withdrawn.
    """
    notice_version = resolve_version(session, request.notice_version)
    advisory_lock(session, AdvisoryLock.PROSPECT_REGISTRATIONS)
    prospect = lock_invited(session, vault, request.subscription_token, "subscription")
    if prospect.status == "joined":
        return None
    submissions = submissions_of(session, [prospect.id])
    wanting_mail = [submission for submission in submissions if submission.wants_mail]
    if not wanting_mail:
        raise NotFound("The request for mailings was withdrawn. Send `POST /interest` again.")
    earns_proof = all(
        submission.confirmed_at is None and submission.sent_at > clock.now() - LIFETIME
        for submission in wanting_mail
    )
    for submission in wanting_mail:
        if submission.confirmed_at is None:
            submission.confirmed_at = clock.now()
            submission.confirmed_notice_version = notice_version
    person = vault.decrypt(prospect.personal or b"")
    _prove_forms(session, vault, prospect)
    if not earns_proof:
        return None
    return create_proof(vault, person["name"] or "", person["email"] or "")


def sign_up_invited(session: Session, vault: Vault, request: InvitedSignupRequest) -> None:
    """Sign a prospect up for an activity, using the token in their mailed invitation.

    The mail may have been forwarded, so the prospect's details and consent are left unchanged.
    """
    prospect = lock_invited(session, vault, request.invitation_token)
    if not count_attempt(session, vault, "invited", prospect.id.hex, MAX_DAILY_SIGNUPS_PER_LINK):
        message = "The link has had too many requests in 24 hours. Try again tomorrow."
        raise TooManyRequests(message, {"invitation_token": [message]})
    signup = ProspectSignedUp(
        prospect_id=prospect.id,
        activity_id=request.activity_id,
        signup_id=new_id(),
        series=request.series or None,
    )
    outbox.append(session, signup)
