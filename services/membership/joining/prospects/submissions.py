"""Reads and withdraws the interest forms that are stored for a prospect.

Each form that somebody sends from a public page is stored as an `InterestSubmission`.
A prospect can have several, and the prospect's own row summarises them.

For example, Eva asks to know more on 3 May, and asks to join on 10 May. Her prospect row then has
the wish `join`, and a consent from 10 May. If she withdraws the second form, the row goes back to
`know_more` and 3 May. If she withdraws the first too, she is erased.

The exception is a prospect who was also registered in another way, by an officer or by signing a
petition. `Prospect.confirmed` is then true, and the prospect is kept without any submissions.
So is one who has become a member.
"""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database.queries import get_row
from infra.events import outbox
from infra.localisation import clock
from infra.security.link_tokens import digest
from infra.validation.schema import from_attributes, not_none
from services.membership.joining.prospects.events import ProspectSignupWithdrawn, ProspectWithdrawn
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    WISHES,
    WITHDRAWN,
    InterestSubmission,
    Prospect,
)
from services.membership.joining.prospects.retention import withdraw_prospect
from services.membership.joining.prospects.schemas import Wish
from services.membership.joining.prospects.use_cases import decrypt_personal, set_personal
from services.membership.member_details.vault import Vault

ORIGINS = ("conversation_id", "activity_id")
"""What led to a prospect. They keep the first that is known, until its form is withdrawn."""


def submissions_of(session: Session, prospect_ids: Collection[UUID]) -> list[InterestSubmission]:
    """Return the submissions of these prospects, oldest first."""
    query = select(InterestSubmission).where(InterestSubmission.prospect_id.in_(prospect_ids))
    return list(
        session.scalars(query.order_by(InterestSubmission.sent_at, InterestSubmission.digest))
    )


def summarise_submissions(prospect: Prospect, submissions: list[InterestSubmission]) -> None:
    """Update a prospect from all their submissions, which must be sorted oldest first.

    The prospect gets the strongest wish, the first conversation and activity, and the last consent.
    """
    wishes = [submission.wish for submission in submissions]
    prospect.wish = max(wishes, key=WISHES.index, default=None)
    for name in ORIGINS:
        ids = (getattr(record, name) for record in (prospect, *submissions))
        setattr(prospect, name, next(filter(None, ids), None))
    if not submissions:
        return
    latest = submissions[-1]
    # A prospect who was also registered in another way may have a later consent from there.
    other_consent_at = prospect.consent_at if prospect.confirmed else None
    if other_consent_at is None or other_consent_at <= latest.sent_at:
        prospect.consent_at = latest.sent_at
        prospect.notice_version = latest.notice_version
    consent_on = clock.day_of(not_none(prospect.consent_at))
    # `heard_on` is the day of the latest consent or call, from which the retention period runs.
    prospect.heard_on = max(consent_on, prospect.last_asked_on or consent_on)


def withdraw_interest(session: Session, vault: Vault, token: str) -> None:
    """Delete the submission that was sent with this token, if it still exists.

    Once the person is a member, only a submission with a sign-up exists.
    """
    withdraw_submission(session, vault, digest(token))


def withdraw_submission(session: Session, vault: Vault, token_digest: bytes) -> None:
    submission = session.get(InterestSubmission, token_digest)
    if submission is None:
        return
    prospect = get_row(session, Prospect, submission.prospect_id, lock=True)
    # Read again, because another transaction may have deleted the submission before the lock.
    submissions = submissions_of(session, [prospect.id])
    if submission in submissions:
        remaining = [other for other in submissions if other is not submission]
        _delete_submissions(session, vault, prospect, deleted=[submission], remaining=remaining)


def discard_submissions(session: Session, vault: Vault, prospect: Prospect) -> bool:
    """Delete all of a locked prospect's submissions, as spam. Returns False for a repeated call."""
    if prospect.status == WITHDRAWN:
        return False
    submissions = submissions_of(session, [prospect.id])
    if submissions and prospect.status != "joined":
        _delete_submissions(session, vault, prospect, deleted=submissions, remaining=[])
        return True
    # Only a prospect who once had submissions is `confirmed`, so this call is then a repeat.
    is_already_discarded = prospect.confirmed and prospect.status in OPEN_STATUSES
    if not is_already_discarded:
        raise Conflict(
            "prospect_without_request",
            "The prospect has no request from the public page. Decline them instead.",
        )
    return False


def count_erased(session: Session, prospect_ids: Collection[UUID]) -> int:
    """Return how many of the prospects have been erased together with their submissions."""
    query = select(Prospect.id).where(Prospect.id.in_(prospect_ids), Prospect.status == WITHDRAWN)
    return len(session.scalars(query).all())


def _delete_submissions(
    session: Session,
    vault: Vault,
    prospect: Prospect,
    *,
    deleted: list[InterestSubmission],
    remaining: list[InterestSubmission],
) -> None:
    """Delete submissions, and erase the prospect if nothing else has registered the person."""
    if not (remaining or prospect.confirmed or prospect.status == "joined"):
        erase_sender(session, prospect)
        return
    # Submissions for the same activity share one sign-up, which ends with the last of them.
    kept_signup_ids = {submission.signup_id for submission in remaining}
    deleted_by_signup_id = {submission.signup_id: submission for submission in deleted}
    for submission in deleted_by_signup_id.values():
        if submission.signup_id in kept_signup_ids:
            continue
        if submission.activity_id and submission.signup_id:
            outbox.append(session, from_attributes(ProspectSignupWithdrawn, submission))
    for submission in deleted:
        if submission.added_phone and prospect.personal:
            _take_back_phone(vault, prospect, submission, remaining)
        for name in ORIGINS:
            if getattr(prospect, name) == getattr(submission, name):
                setattr(prospect, name, None)
        session.delete(submission)
    summarise_submissions(prospect, remaining)


def erase_sender(session: Session, prospect: Prospect, into_id: UUID | None = None) -> None:
    """Erase a locked prospect whose forms were withdrawn, or moved to the prospect `into_id`."""
    # After a merge of units, `counted_in` is the former unit, which counted the prospect.
    unit = prospect.counted_in or prospect.unit
    event = from_attributes(
        ProspectWithdrawn, prospect, prospect_id=prospect.id, unit=unit, into_id=into_id
    )
    outbox.append(session, event)
    withdraw_prospect(session, prospect.id)


def _take_back_phone(
    vault: Vault,
    prospect: Prospect,
    deleted: InterestSubmission,
    remaining: list[InterestSubmission],
) -> None:
    """Remove the phone number that a form added, unless another form has the same details."""
    for other in remaining:
        if other.person_index == deleted.person_index:
            other.added_phone = True
            return
    set_personal(vault, prospect, decrypt_personal(vault, prospect) | {"phone": None})


def reused_prospects(session: Session, prospect_ids: Collection[UUID]) -> set[UUID]:
    """Return the ids of the prospects that may hold submissions from several people.

    That happens when a form with another name is added to an existing prospect, because it has the
    same first name, or because too many prospects have the form's e-mail address or phone number.
    """
    query = select(InterestSubmission.prospect_id).where(
        InterestSubmission.prospect_id.in_(prospect_ids)
    )
    several_people_condition = func.count(InterestSubmission.person_index.distinct()) > 1
    other_name_condition = func.count().filter(~InterestSubmission.has_same_name) > 0
    query = query.group_by(InterestSubmission.prospect_id)
    return set(session.scalars(query.having(several_people_condition, other_name_condition)))


def wishes_of(session: Session, prospect_ids: Collection[UUID]) -> dict[UUID, list[Wish]]:
    """Return what each prospect asked for on the public form, by prospect id.

    A repeated wish is listed once, with its latest date. A wish to join the party is listed first.
    """
    latest = {}
    for submission in submissions_of(session, prospect_ids):
        # The submissions come oldest first, so a later date replaces an earlier one.
        key = (submission.prospect_id, submission.wish, submission.activity_id)
        latest[key] = clock.day_of(submission.sent_at)
    wishes: dict[UUID, list[Wish]] = {prospect_id: [] for prospect_id in prospect_ids}
    for (prospect_id, wish, activity_id), sent_on in latest.items():
        wishes[prospect_id].append(Wish(wish=wish, activity_id=activity_id, sent_on=sent_on))
    for of_prospect in wishes.values():
        of_prospect.sort(key=lambda listed_wish: -WISHES.index(listed_wish.wish))
    return wishes
