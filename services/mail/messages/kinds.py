"""The kinds of message, and how each is sent."""

from typing import NamedTuple

CODE, OTHER_SECRET, URGENT, JOINING, OTHER_FORM, TIMELY, BULK = range(7)
"""The sending priorities, highest first. CODE is for sign-in codes, which no statistics include."""

VISITOR_PRIORITIES = (JOINING, OTHER_FORM)
"""The priorities of mail that anybody can cause, by typing an e-mail address into a public form."""


class Kind(NamedTuple):
    """How a kind of message is sent. The lowest `priority` goes first.

    `choice` names the setting with which a recipient opts out. `flags_address` says whether bounces
    can get an e-mail address flagged as not working. An `is_security` message has a fixed text and
    no unsubscribe link, and is sent even to a flagged e-mail address.

    With `is_once_per_household`, members who share an e-mail address get one copy. With
    `has_reminder_limit`, a member gets at most one such mail in 30 days. `is_screened_together` is
    for messages that differ only in their recipient, so that one lookup can serve many of them.
    """

    priority: int
    choice: str | None = None
    is_security: bool = False
    flags_address: bool = True
    is_once_per_household: bool = False
    has_reminder_limit: bool = False
    is_screened_together: bool = False


KINDS = {
    # Anyone can request a code, and a bounce flag would reveal that the address is a member's.
    "sign_in_code": Kind(CODE, is_security=True, flags_address=False),
    "joining": Kind(JOINING, is_security=True, flags_address=False),
    "signature_code": Kind(OTHER_FORM, is_security=True, flags_address=False),
    "subscription": Kind(OTHER_FORM, is_security=True, flags_address=False),
    "address_code": Kind(OTHER_SECRET, is_security=True, flags_address=False),
    "joining_declined": Kind(URGENT, is_security=True, flags_address=False),
    "role_invitation": Kind(OTHER_SECRET, is_security=True),
    "address_changed": Kind(URGENT, is_security=True, flags_address=False),
    "number_changed": Kind(URGENT, is_security=True, flags_address=False),
    "member_merged": Kind(URGENT, is_security=True, flags_address=False),
    "merge_voided": Kind(URGENT, is_security=True, flags_address=False),
    "passkey_registered": Kind(URGENT, is_security=True),
    # Nothing may tie this mail to a member: no bounce flag, unsubscribe link or reply address.
    "proposal_outcome": Kind(TIMELY, is_security=True, flags_address=False),
    "large_read": Kind(URGENT, is_security=True),
    "list_exported": Kind(URGENT, is_security=True),
    "connection_added": Kind(URGENT, is_security=True),
    "connection_suspended": Kind(URGENT, is_security=True),
    "mailings_paused": Kind(URGENT, is_security=True),
    "payment_changed": Kind(URGENT, is_security=True),
    # A file can end thousands of memberships, which must not delay urgent mail.
    "membership_changed": Kind(TIMELY, is_security=True, flags_address=False),
    "confirmation": Kind(URGENT),
    "waiting_list": Kind(URGENT),
    "seat": Kind(URGENT),
    "moved": Kind(URGENT),
    "cancelled": Kind(URGENT),
    "released": Kind(URGENT),
    "leader_request": Kind(URGENT),
    "host_accepted": Kind(URGENT),
    "host_declined": Kind(URGENT),
    "new_mentee": Kind(TIMELY),
    "welcome": Kind(TIMELY, is_screened_together=True),
    "reminder": Kind(TIMELY, "reminders"),
    "fee_reminder": Kind(BULK, "reminders", has_reminder_limit=True),
    "week": Kind(BULK, "week"),
    "activity": Kind(BULK, "invitations"),
    "course": Kind(BULK, "invitations"),
    "consultation": Kind(BULK, "questions"),
    "board_answer": Kind(BULK, "questions"),
    "panel": Kind(BULK, "questions"),
    "mailing": Kind(BULK, "mailings", is_once_per_household=True),
    # A signer has no choices to turn off, but gets a link that deletes their e-mail address.
    "petition_outcome": Kind(BULK, is_security=True, flags_address=False),
}

TO_FORMER_ADDRESSES = {
    "edit": "address_changed",
    "merge": "member_merged",
    "merge_void": "merge_voided",
    "number_added": "number_changed",
    "number_changed": "number_changed",
}
"""Maps why a member's details changed to the kind of notice for their old e-mail address."""

CANCELLATIONS = ("cancelled", "released")
"""The kinds of message that cancel a calendar entry. They are also sent to former members."""

TO_APPLICANTS = ("joining", "joining_declined")
TO_SIGNERS = ("signature_code", "petition_outcome")
QUESTIONS = ("consultation", "panel")
WITH_ANSWER_LINKS = (*QUESTIONS, "board_answer")
SENT_BY_OFFICERS = ("activity", "course", *QUESTIONS, "mailing", "fee_reminder")
