"""The events about a member's joining, moving and leaving, and about corrections of those.

A published event cannot be changed. A correction therefore takes back the member's whole history,
and publishes it again with a higher `revision`. For example, Eva's joining day is corrected:

    1. member_joined       Malmö, 1 May    no revision, which is lower than any revision
    2. membership_voided   Malmö, 1 May    revision 1
    3. member_joined       Malmö, 3 May    revision 1

A subscriber that keeps a copy of Eva ignores event 1 if it arrives after the others, because its
revision is lower. A subscriber that only counts remembers nothing about Eva. Event 2 repeats the
old values for its sake, so that it can subtract what it added for event 1.

A merge takes back a duplicate's history in the same way, with `member_merged`. If the merge is
undone, the history is published again, so a subscriber that counts can ignore `merge_voided`.

A field that is None is left out of the event. For an optional flag, that means false.
"""

from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.observability.record_log import Record
from infra.programme.vocabulary import SOURCES
from infra.validation.fields import ChoiceField, StrictInt, UnitCode
from infra.validation.partial_dates import PartialDate
from services.membership.events import MembershipEvent

# `exclusion` means that the member was expelled.
DEPARTURE_REASONS = ("own_request", "unpaid", "death", "exclusion")
Source = Annotated[str, ChoiceField(*SOURCES)]
DepartureReason = Annotated[str, ChoiceField(*DEPARTURE_REASONS)]
Revision = Annotated[int, StrictInt(1)]
"""A number that rises, not always by 1, each time a member's history is published again.

Subscribers should treat that member's events with a lower revision as void.
"""


@dataclass(frozen=True, kw_only=True)
class MemberJoined(MembershipEvent, subject="member/{member_id}"):
    """A person joined or rejoined the party.

    `joined_on` is a day, a month or a year. If it is unknown, it is omitted and the member does not
    count as recruited. Only a member with an exact day is due a welcome call.

    `rejoined` is true for a former member, and `previous_left_on` is the day on which they last
    left. If that day is in the year of `joined_on`, the member does not count as recruited.

    This event is published again, with a higher `revision`, after `membership_voided` and after
    `merge_voided`. `prospect_id` is then omitted, and `has_code_name` is true for a pseudonymised
    member, who is owed no training. `was_prospect` is true if the person was a prospect before
    joining.

    `imported` is true if the membership came from a file, and then no welcome mail is sent.
    `imported_on` is the day on which a membership that began elsewhere entered the register.

    `confirmed_at` is omitted while nobody has verified a person who joined online.
    `member_confirmed` reports the verification.
    """

    member_id: UUID
    unit: UnitCode
    joined_on: PartialDate | None = None
    source: Source
    rejoined: bool
    previous_left_on: date | None = None
    was_prospect: bool | None = None
    revision: Revision | None = None
    prospect_id: UUID | None = None
    has_code_name: bool | None = None
    # An event that is published again has `imported_on`, but never `imported`.
    imported: bool | None = None
    imported_on: date | None = None
    confirmed_at: datetime | None = None

    def log_record(self) -> Record:
        return Record("join", "counted", self.unit)


@dataclass(frozen=True, kw_only=True)
class MemberConfirmed(MembershipEvent, subject="member/{member_id}"):
    """A member who joined online was verified by a payment, a welcome call or an officer.

    After `confirmation_voided`, the member can be verified again, with another `confirmed_at`.
    """

    member_id: UUID
    confirmed_at: datetime


@dataclass(frozen=True, kw_only=True)
class ConfirmationVoided(MembershipEvent, subject="member/{member_id}"):
    """What verified a member, such as a payment, was a mistake and has been taken back.

    Subscribers should ignore the member's verification with this `confirmed_at`.
    """

    member_id: UUID
    confirmed_at: datetime


@dataclass(frozen=True, kw_only=True)
class MemberLeft(MembershipEvent, subject="member/{member_id}"):
    """A membership ended.

    This event is published again, with a higher `revision`, after `membership_voided` and after
    `merge_voided`. That includes an old membership, and `rejoined` is then true if the person has
    since rejoined the party.
    """

    member_id: UUID
    unit: UnitCode
    left_on: date
    reason: DepartureReason
    revision: Revision | None = None
    rejoined: bool | None = None


@dataclass(frozen=True, kw_only=True)
class MemberTransferred(MembershipEvent, subject="member/{member_id}"):
    """A member moved to another unit. This does not count as joining or leaving the party.

    This event is published again, with a higher `revision`, after `membership_voided` and after
    `merge_voided`.
    """

    member_id: UUID
    from_unit: UnitCode
    to_unit: UnitCode
    on: date
    revision: Revision | None = None


@dataclass(frozen=True, kw_only=True)
class UndoneTransfer:
    from_unit: UnitCode
    to_unit: UnitCode
    on: date


@dataclass(frozen=True, kw_only=True)
class MemberMerged(MembershipEvent, subject="member/{member_id}"):
    """A duplicate member was merged into the member `into_id`.

    One event is published for each of the duplicate's membership periods. Subscribers should undo
    that period's `member_joined` in `unit` and each of its transfers. If `left_on` is set, they
    should also undo the `member_left` in `left_unit`.

    A merge does not raise the duplicate's `revision`, so this event has the same `revision` as the
    events that it takes back.

    If the merge is undone and the duplicate is merged once more, this event is published again,
    with a higher `revision`.
    """

    member_id: UUID
    into_id: UUID
    unit: UnitCode
    joined_on: PartialDate | None = None
    source: Source
    transfers: list[UndoneTransfer]
    previous_left_on: date | None = None
    imported_on: date | None = None
    left_unit: UnitCode | None = None
    left_on: date | None = None
    reason: DepartureReason | None = None
    revision: Revision | None = None


@dataclass(frozen=True, kw_only=True)
class MembershipVoided(MembershipEvent, subject="member/{member_id}"):
    """The earlier events about a membership were wrong.

    One event is published for each of the member's membership periods. Subscribers should undo that
    period's `member_joined` in `unit` and each of its transfers. If `left_on` is set, they should
    also undo the `member_left` in `left_unit`.

    The corrected events follow, with the same `revision` as this event. It is published again, with
    a higher `revision`, at each further correction.
    """

    member_id: UUID
    unit: UnitCode
    joined_on: PartialDate | None = None
    source: Source
    transfers: list[UndoneTransfer]
    revision: Revision
    previous_left_on: date | None = None
    imported_on: date | None = None
    was_prospect: bool | None = None
    left_unit: UnitCode | None = None
    left_on: date | None = None
    reason: DepartureReason | None = None


@dataclass(frozen=True, kw_only=True)
class MergeVoided(MembershipEvent, subject="member/{member_id}"):
    """An earlier merge of a member into `into_id` was a mistake and has been undone.

    The member's membership events are published again, with this `revision`. They restore what
    `member_merged` took back, so a subscriber that counts must ignore this event.
    """

    member_id: UUID
    into_id: UUID
    revision: Revision


@dataclass(frozen=True, kw_only=True)
class MemberErased(MembershipEvent, subject="member/{member_id}"):
    """A member was erased, after leaving or because their personal details are protected.

    Subscribers erase their data about the member, also the member's id in stored events, but keep
    their counts.
    """

    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class MemberChanged(MembershipEvent, subject="member/{member_id}"):
    """A member was added or changed, which includes leaving, moving, merging and erasure.

    Fetch the member, and delete your copy if they are merged, not found or outside your units. A
    member's `revision` can change without this event, so fetch the member again before an edit.
    """

    member_id: UUID
