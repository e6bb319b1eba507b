"""Declares each kind of mail. No other module chooses what to do by a kind's name.

`kind_types.py` explains the fields, and docs/contributing/add-a-message.md has an example. The page
on which the party rewords its mail lists the kinds in the order of this module.

Just before sending, `is_outdated` says whether to drop the mail, and `read` returns the variables
for its template. Creating a kind adds it to KINDS. The class says whom and what the mail concerns:

    PlainKind       a member or prospect
    BatchKind       the same, but `read` serves many recipients at once
    OccasionKind    the same, about an activity or a course session
    QuestionKind    the same, about a consultation or a survey
    RecordMailKind  the e-mail address in a record, such as an application, which `fetch` gets
    CodeKind        the e-mail address for which a sign-in code was requested
"""

from collections.abc import Callable, Mapping
from dataclasses import replace

from services.mail.messages.models import Message
from services.mail.messages.priorities import (
    BULK,
    CODE,
    OTHER_SECRET,
    OTHER_VISITOR,
    TIMELY,
    URGENT,
    URGENT_VISITOR,
)
from services.mail.preferences.reminder_limit import FEE_REMINDER_CHOICE
from services.mail.texts import monday_mail, occasions, plain_mail, record_mail, signup_mail
from services.mail.texts.kind_types import (
    DECLARED,
    BatchKind,
    CodeKind,
    InvitationTarget,
    Kind,
    OccasionKind,
    PlainKind,
    QuestionKind,
    RecordMailKind,
    Retention,
    SentByOfficers,
    never,
)

KINDS: Mapping[str, Kind] = DECLARED
"""Every kind that this module declares, by name."""


def names_where(test: Callable[[Kind], object]) -> tuple[str, ...]:
    """Return the names of the kinds that pass a test, for use in an SQL condition."""
    return tuple(name for name, kind in KINDS.items() if test(kind))


def choice_of(message: Message) -> str | None:
    """Return the setting with which a recipient opts out of the message, or None if nobody can."""
    return None if message.is_summons else KINDS[message.kind].choice


_COMMON_VARIABLES = ("first_name", "unit", "contact_address")
_OCCASION_VARIABLES = (*_COMMON_VARIABLES, "title", "when", "details")
_SEAT_VARIABLES = (*_OCCASION_VARIABLES, "withdraw_link")

# Automatic mail to members and participants

WELCOME = BatchKind(
    name="welcome",
    priority=TIMELY,
    # There is only one for each joining form, and a flood of sign-ups must not hold it back.
    visitor_priority=URGENT_VISITOR,
    is_outdated=never,
    read=occasions.read_welcomes,
    own_template_variables=(*_OCCASION_VARIABLES, "introduction_link", "fee_text", "payment_link"),
    is_screened_together=True,
    has_payment_link=True,
    # It may be the only mail about the membership, so no template can leave these out.
    has_membership_links=True,
    is_in_history=True,
)
CONFIRMATION = OccasionKind(
    name="confirmation",
    priority=URGENT,
    is_outdated=occasions.is_over_or_cancelled,
    read=signup_mail.read_confirmation,
    own_template_variables=_SEAT_VARIABLES,
)
WAITING_LIST = OccasionKind(
    name="waiting_list",
    priority=URGENT,
    is_outdated=occasions.is_over_or_cancelled,
    read=signup_mail.read_waiting_list,
    own_template_variables=(*_SEAT_VARIABLES, "dates"),
)
SEAT = OccasionKind(
    name="seat",
    priority=URGENT,
    is_outdated=occasions.is_over_or_cancelled,
    read=signup_mail.read_seat,
    own_template_variables=_SEAT_VARIABLES,
    must_arrive=True,
)
MOVED = OccasionKind(
    name="moved",
    priority=URGENT,
    # Only an organiser can cause this or a cancellation, and a guest who misses it comes in vain.
    visitor_priority=URGENT_VISITOR,
    is_outdated=occasions.is_over_or_cancelled,
    read=signup_mail.read_move,
    own_template_variables=(*_SEAT_VARIABLES, "is_signed_up"),
    reaches_summoned=True,
    must_arrive=True,
)
CANCELLED = OccasionKind(
    name="cancelled",
    priority=URGENT,
    visitor_priority=URGENT_VISITOR,
    is_outdated=lambda occasion: occasion.is_over or not occasion.is_cancelled,
    read=signup_mail.read_cancellation,
    own_template_variables=(*_OCCASION_VARIABLES, "dates"),
    reaches_summoned=True,
    reaches_former_members=True,
    must_arrive=True,
)
# It also goes to those whom the cancellation never reached, because other news of the activity may
# have been dropped while it was cancelled.
ON_AGAIN = replace(MOVED, name="on_again")
RELEASED = OccasionKind(
    name="released",
    priority=URGENT,
    is_outdated=lambda occasion: occasion.is_over,
    read=signup_mail.read_release,
    own_template_variables=(*_OCCASION_VARIABLES, "dates", "is_signed_up"),
    reaches_former_members=True,
    must_arrive=True,
)
LEADER_REQUEST = OccasionKind(
    name="leader_request",
    priority=URGENT,
    is_outdated=occasions.is_over_or_cancelled,
    read=occasions.read_occasion,
    own_template_variables=(*_OCCASION_VARIABLES, "overview_link"),
)
NEW_MENTEE = PlainKind(
    name="new_mentee",
    priority=TIMELY,
    requested_by="membership",
    is_outdated=never,
    read=plain_mail.read_new_mentee,
    own_template_variables=(*_COMMON_VARIABLES, "overview_link"),
)
HOST_ACCEPTED = OccasionKind(
    name="host_accepted",
    priority=URGENT,
    requested_by="campaign",
    is_outdated=occasions.is_over_or_cancelled,
    read=occasions.read_hosted_activity,
    own_template_variables=(*_OCCASION_VARIABLES, "overview_link"),
)
HOST_DECLINED = PlainKind(
    name="host_declined",
    priority=URGENT,
    requested_by="campaign",
    is_outdated=never,
    read=plain_mail.read_declined_host,
    own_template_variables=(*_COMMON_VARIABLES, "when"),
)
REMINDER = OccasionKind(
    name="reminder",
    priority=TIMELY,
    choice="reminders",
    is_outdated=occasions.is_reminder_outdated,
    read=signup_mail.read_reminder,
    own_template_variables=_SEAT_VARIABLES,
    skips_waiting_list=True,
)
WEEK = BatchKind(
    name="week",
    priority=BULK,
    choice="week",
    is_outdated=monday_mail.is_too_late,
    find_people_with_content=monday_mail.read_for_officers,
    read=monday_mail.read_monday_mail,
    own_template_variables=(*_COMMON_VARIABLES, "to_dos", "overview_link"),
)
BOARD_ANSWER = QuestionKind(
    name="board_answer",
    priority=BULK,
    choice="questions",
    is_outdated=lambda question: question.board_answer is None,
    read=plain_mail.read_question,
)

# Mail that officers send

_MAY_INVITE_CHOSEN = ("activities", "welcome", "training")
"""The responsibilities that allow inviting members who are chosen one by one, but no whole list."""

_INVITATION = SentByOfficers(
    responsibilities=("mailings",), responsibilities_for_chosen=_MAY_INVITE_CHOSEN, has_letters=True
)
_QUESTION = SentByOfficers(
    responsibilities=("mailings",),
    responsibilities_for_chosen=_MAY_INVITE_CHOSEN,
    has_letters=False,
)

ACTIVITY = OccasionKind(
    name="activity",
    priority=BULK,
    choice="invitations",
    sent_by_officers=_INVITATION,
    invites_to=InvitationTarget(
        source="campaign", list_path="/campaign/activities", admits_prospects=True
    ),
    is_outdated=occasions.is_over_or_cancelled,
    skips_cancelled_date=True,
    read=occasions.read_activity_invitation,
    own_template_variables=(*_OCCASION_VARIABLES, "text", "signup_link", "is_formal"),
    is_in_history=True,
)
COURSE = OccasionKind(
    name="course",
    priority=BULK,
    choice="invitations",
    sent_by_officers=_INVITATION,
    invites_to=InvitationTarget(
        source="training", list_path="/training/sessions", admits_unconfirmed=True
    ),
    is_outdated=occasions.is_over_or_cancelled,
    read=occasions.read_course_invitation,
    own_template_variables=(*_OCCASION_VARIABLES, "text", "signup_link"),
    is_in_history=True,
)
CONSULTATION = QuestionKind(
    name="consultation",
    priority=BULK,
    choice="questions",
    sent_by_officers=_QUESTION,
    invites_to=InvitationTarget(source="campaign", list_path="/campaign/consultations"),
    is_outdated=lambda question: question.is_over,
    read=plain_mail.read_question,
    asks_question=True,
)
PANEL = QuestionKind(
    name="panel",
    priority=BULK,
    choice="questions",
    sent_by_officers=_QUESTION,
    is_outdated=lambda question: question.is_over,
    read=plain_mail.read_question,
    asks_question=True,
)
MAILING = PlainKind(
    name="mailing",
    priority=BULK,
    choice="mailings",
    sent_by_officers=SentByOfficers(responsibilities=("mailings",), has_letters=True),
    is_outdated=never,
    read=plain_mail.read_mailing,
    own_template_variables=(*_COMMON_VARIABLES, "subject", "text"),
    is_once_per_household=True,
    is_in_history=True,
    is_news=True,
)
FEE_REMINDER = BatchKind(
    name="fee_reminder",
    priority=BULK,
    choice=FEE_REMINDER_CHOICE,
    sent_by_officers=SentByOfficers(
        responsibilities=("mailings", "fees", "register"), has_letters=True
    ),
    is_outdated=never,
    read=plain_mail.read_fee_reminders,
    own_template_variables=(*_COMMON_VARIABLES, "fee_text", "payment_link"),
    has_reminder_limit=True,
    has_payment_link=True,
)

# Codes and secret links

SIGN_IN_CODE = CodeKind(
    name="sign_in_code",
    priority=CODE,
    read=plain_mail.read_sign_in_code,
    is_security=True,
    # Anyone can request a code, and a bounce flag would reveal that the address is a member's.
    flags_address=False,
    retention=Retention.AS_FORMS,
)
ROLE_INVITATION = PlainKind(
    name="role_invitation",
    priority=OTHER_SECRET,
    is_outdated=never,
    read=plain_mail.read_role_invitation,
    is_security=True,
)
ADDRESS_CODE = RecordMailKind(
    name="address_code",
    priority=OTHER_SECRET,
    requested_by="membership",
    fetch=record_mail.fetch_address_code,
    is_outdated=never,
    read=record_mail.read_address_code,
)

# Mail to people who have filled in a form

APPLICATION = RecordMailKind(
    name="joining",
    priority=URGENT_VISITOR,
    requested_by="membership",
    fetch=record_mail.fetch_from("application"),
    # An applicant who has joined gets the welcome instead.
    is_outdated=lambda mail: mail.has_joined,
    read=record_mail.read_application,
    retention=Retention.AS_FORMS,
)
DECLINED_APPLICATION = RecordMailKind(
    name="joining_declined",
    # Declining a robot's applications must not use the room that security notices need.
    priority=OTHER_VISITOR,
    requested_by="membership",
    fetch=record_mail.fetch_from("application"),
    is_outdated=lambda mail: mail.has_joined,
    read=record_mail.read_application,
)
SUBSCRIPTION = PlainKind(
    name="subscription",
    priority=OTHER_VISITOR,
    requested_by="membership",
    is_outdated=never,
    read=plain_mail.read_subscription,
    is_security=True,
    flags_address=False,
)
# A page must not tell that an e-mail address is over its daily limit, so these two do.
SIGNUP_LIMIT = PlainKind(
    name="signup_limit",
    priority=OTHER_VISITOR,
    requested_by="membership",
    is_outdated=never,
    read=plain_mail.read_notice,
)
CODE_LIMIT = RecordMailKind(
    name="code_limit",
    priority=OTHER_VISITOR,
    requested_by="membership",
    fetch=record_mail.fetch_form,
    is_outdated=never,
    read=record_mail.read_nothing,
    retention=Retention.AS_FORMS,
)
SIGNUP_REFUSED = OccasionKind(
    name="signup_refused",
    priority=OTHER_VISITOR,
    requested_by="campaign",
    is_outdated=lambda occasion: not occasion.open,
    read=occasions.read_occasion,
)
SIGNATURE_CODE = RecordMailKind(
    name="signature_code",
    priority=OTHER_VISITOR,
    requested_by="membership",
    fetch=record_mail.fetch_from("signature"),
    is_outdated=never,
    read=record_mail.read_signature_code,
    retention=Retention.AS_FORMS,
)
# A signer has no choices to turn off, but gets a link that deletes their e-mail address.
PETITION_OUTCOME = RecordMailKind(
    name="petition_outcome",
    priority=BULK,
    requested_by="membership",
    fetch=record_mail.fetch_from("signature"),
    is_outdated=lambda mail: not mail.outcome,
    read=record_mail.read_petition_outcome,
)
# Nothing may tie this mail to a member, so it quotes no proposal.
PROPOSAL_OUTCOME = RecordMailKind(
    name="proposal_outcome",
    priority=TIMELY,
    requested_by="campaign",
    fetch=record_mail.fetch_authors,
    is_outdated=never,
    read=record_mail.read_nothing,
    # Delete the deliveries soon. An author of several proposals gets only one mail, so their states
    # hint at which proposals have the same author.
    retention=Retention.AS_FORMS_ONCE_SENT,
)

# Security notices


def _notice_to_former_address(name: str) -> RecordMailKind:
    return RecordMailKind(
        name=name,
        priority=URGENT,
        fetch=record_mail.fetch_from("address_change"),
        is_outdated=never,
        read=record_mail.read_address_change,
        must_arrive=True,
    )


ADDRESS_CHANGED = _notice_to_former_address("address_changed")
NUMBER_CHANGED = _notice_to_former_address("number_changed")
MEMBER_MERGED = _notice_to_former_address("member_merged")
MERGE_VOIDED = _notice_to_former_address("merge_voided")
MEMBERSHIP_CHANGED = RecordMailKind(
    name="membership_changed",
    # A file can end thousands of memberships, which must not delay urgent mail.
    priority=TIMELY,
    requested_by="membership",
    fetch=record_mail.fetch_from("membership_notice"),
    is_outdated=never,
    read=record_mail.read_membership_change,
    must_arrive=True,
)
PASSKEY_REGISTERED = PlainKind(
    name="passkey_registered",
    priority=URGENT,
    is_outdated=never,
    read=plain_mail.read_notice,
    is_security=True,
    must_arrive=True,
)
LARGE_READ = PlainKind(
    name="large_read",
    priority=URGENT,
    requested_by="membership",
    is_outdated=never,
    read=plain_mail.read_large_read,
    is_security=True,
    must_arrive=True,
)
LIST_EXPORTED = PlainKind(
    name="list_exported",
    priority=URGENT,
    requested_by="membership",
    is_outdated=never,
    read=plain_mail.read_notice,
    is_security=True,
    must_arrive=True,
)
PROSPECT_TO_CHECK = PlainKind(
    name="prospect_to_check",
    priority=TIMELY,
    requested_by="membership",
    is_outdated=never,
    read=plain_mail.read_prospect_to_check,
    is_security=True,
)
PAYMENT_CHANGED = PlainKind(
    name="payment_changed",
    priority=URGENT,
    requested_by="membership",
    is_outdated=never,
    read=plain_mail.read_notice,
    is_security=True,
    must_arrive=True,
)
CONNECTION_ADDED = PlainKind(
    name="connection_added",
    priority=URGENT,
    is_outdated=never,
    read=plain_mail.read_connection,
    is_security=True,
    must_arrive=True,
)
CONNECTION_SUSPENDED = PlainKind(
    name="connection_suspended",
    priority=URGENT,
    is_outdated=never,
    read=plain_mail.read_connection,
    is_security=True,
    must_arrive=True,
)
MAILINGS_PAUSED = PlainKind(
    name="mailings_paused",
    priority=URGENT,
    is_outdated=never,
    read=plain_mail.read_notice,
    is_security=True,
    must_arrive=True,
)
