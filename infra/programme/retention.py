"""Declares how long each kind of personal data is kept.

Every job that deletes personal data takes its period from `RETENTION`, and so does the privacy
notice. A programme sets the periods that are the party's decision, in its `[retention]` section.

What belongs to a membership has no period of its own, and is erased with the former member: the
person's details, roles, sign-ups, attendance, courses, reported conversations, consents, mail
choices and passkeys, and the fact that they answered a consultation or the panel.

Two things outlive an erasure without a time limit. The statistics keep the membership's dates,
units and reason for leaving, under a random id. Blind indexes of the person's details keep an old
file from importing them again, and flag a new application from somebody who was expelled.
"""

from dataclasses import dataclass
from datetime import timedelta

from infra.programme.current import PROGRAMME

_CHOSEN = PROGRAMME.retention


@dataclass(frozen=True, kw_only=True)
class RetentionPeriods:
    """The retention period of each kind of personal data, always in whole days."""

    former_members: timedelta = timedelta(days=_CHOSEN.former_members_days)
    """Everything about a member, counted from their departure or a later last paid day."""
    recorded_departures: timedelta = timedelta(days=90)
    """The least time between recording a departure and the automatic erasure of the member."""
    requested_erasures: timedelta = timedelta(days=14)
    """How long an officer's erasure waits after the recording of a departure, or after a merge."""
    prospects: timedelta = timedelta(days=_CHOSEN.prospects_days)
    """A prospect who has not joined, counted from their consent or the latest contact."""
    withdrawn_consents: timedelta = timedelta(days=365)
    """The blind index of a mailbox whose owner withdrew consent, which blocks new subscriptions."""
    forms: timedelta = timedelta(days=1)
    """An application that is unconfirmed or has led to a membership, an unconfirmed new e-mail
    address, a mailed code, and the blind indexes that the daily rate limits count."""
    waiting_applications: timedelta = timedelta(days=90)
    """An application that waits for an officer's decision."""
    declined_applications: timedelta = timedelta(days=7)
    signatures: timedelta = timedelta(days=90)
    """A signer's details, counted from the petition's last day."""
    pictures: timedelta = timedelta(days=365)
    """The picture of a petition or an activity, counted from its last day. A unit's picture is kept
    until it is removed or the unit closes."""
    calls: timedelta = timedelta(days=_CHOSEN.calls_days)
    """Who called a member or a prospect, and what a member said about paying or leaving. The day,
    and whether the person answered, stay for the statistics. The period also applies to an
    officer's note on a support agreement or a canvass link, counted from when that ended."""
    host_offers: timedelta = timedelta(days=30)
    nominations: timedelta = timedelta(days=365)
    proposals: timedelta = timedelta(days=_CHOSEN.proposals_days)
    """A proposal with its author and answer, counted from the Monday of the week it arrived."""
    door_outcomes: timedelta = timedelta(days=30)
    """The outcome at each door, counted from the end of the round's last assignment."""
    mail: timedelta = timedelta(days=400)
    """A message, and the record of who received it."""
    former_addresses: timedelta = timedelta(days=14)
    """A replaced e-mail address, and a notice of a changed membership. The mail service retries a
    notice for seven days."""
    merged_duplicates: timedelta = timedelta(days=30)
    """The details of a duplicate record, which are kept so that the merge can be undone."""
    uploads: timedelta = timedelta(days=7)
    """An uploaded file and its rows, counted from the upload, and anew when it is imported."""
    sessions: timedelta = timedelta(days=90)
    """A member's session, with the name of their browser. An officer's session is shorter."""
    access_log: timedelta = timedelta(days=_CHOSEN.access_log_days)
    """The record of who read a person's details."""
    audit_log: timedelta = timedelta(days=_CHOSEN.audit_log_days)
    """The record of a sensitive action. An appointment is kept until the member is erased, too."""
    routine_changes: timedelta = timedelta(days=90)
    """The record of an everyday change, such as planning a meeting. Others follow `audit_log`."""
    officer_names: timedelta = timedelta(days=365)
    """The name of a renamed or erased officer, which the two logs show."""
    receipts: timedelta = timedelta(days=2)
    """The answer to another system's write, which is kept in case that system repeats it."""
    backups: timedelta = timedelta(days=30)
    """A nightly backup, which still contains the people who were erased after it was taken."""


RETENTION = RetentionPeriods()
