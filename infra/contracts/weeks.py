"""The RPC calls that fetch the data for the weekly mail that suggests what a unit should do.

The mail service sends one `WeekRequest` to each of the other services, and chooses from their
answers a few *things* to do, such as "call three new members". The overview screen shows them too.

- A *chore* is a thing for which people are waiting, such as `call_newcomers`.
- A *remedy* is the thing to do about a goal that is behind, such as `knock` on doors.
- The *turn of the year* lasts from January to April. The overview then also lists yearly *steps*,
  such as printing last year's report, setting targets and holding the annual meeting.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, Literal
from uuid import UUID

from infra.contracts.call import Call
from infra.programme.tree import Tree
from infra.validation.fields import Text, UnitCode

SCOPES_OF_ACTIONS: Mapping[str, str] = {
    "check_expelled": "membership:personal",
    "confirm_board": "membership:appoint",
    "call_newcomers": "membership:welcome",
    "decide_applications": "membership:write",
    "answer_hosts": "campaign:activities",
    "reinstate_members": "membership:fees",
    "report_activities": "campaign:activities",
    "record_completions": "training:write",
    "record_fees": "membership:fees",
    "remind_of_fee": "membership:fees",
    "end_lapses": "membership:write",
    "print_report": "metrics:targets",
    "set_targets": "metrics:targets",
    "hold_meeting": "membership:appoint",
    "enter_board": "membership:appoint",
    "answer_consultation": "membership:organise mail:send",
    "invite_to_course": "training:write",
    "plan_course": "training:write",
    "offer_course": "training:write",
    "call_prospects": "membership:welcome",
    "handle_proposals": "membership:organise mail:send",
    "plan_activity": "campaign:activities",
    "call_members": "membership:welcome",
    "fill_role": "membership:appoint",
    "merge_duplicates": "membership:personal",
    "read_nominations": "membership:nominations",
    "confirm_boards_below": "membership:appoint",
    "support_branches": "metrics:targets",
    "knock": "campaign:write",
    "talk": "campaign:write",
    "plan": "campaign:activities",
    "teach": "training:write",
}
"""The scopes that an officer needs for each kind of thing. If two are listed, both are needed."""


def year_turn_ends_on(today: date) -> date:
    """Return the last day on which this year's overview lists the steps of the year's turn."""
    return date(today.year, 4, 30)


@dataclass(frozen=True, kw_only=True)
class WeekRequest:
    """A request for the data for `unit`'s weekly mail. `children` adds its open child units.

    With `skip_branch_work`, the services leave out the goals' paces, the free seats, and the
    chores for which a unit below has an officer.
    """

    unit: UnitCode
    children: bool = False
    # Set for the overview of a district or the party, whose officers should not be asked to do
    # what the branches do themselves.
    skip_branch_work: bool = False

    def units(self, tree: Tree) -> list[str]:
        below = tree.children(self.unit) if self.children else ()
        return [self.unit, *(code for code in below if tree.check_known(code).open)]


@dataclass(frozen=True, kw_only=True)
class Group:
    """How many people are waiting, for example for a call, and since when the first has waited."""

    count: int
    first_on: date


@dataclass(frozen=True, kw_only=True)
class PeopleFacts:
    """The people and vacant roles in a unit that need attention, for its weekly mail.

    `chores` has the people who wait for an officer, also in subunits, by the kind of thing to do.
    `willing` have volunteered for a small task, and are only counted when a role is vacant.

    `like_expelled` counts the pairs of a current and an expelled member on the unit's duplicates
    list. It is 0 if the request includes child units, because such a pair is never overdue.

    `expired_terms` are the unit's own role holders whose terms have expired, and `expired_boards`
    the units directly below that have any.

    `without_members` lists the units in this subtree that have no members. `just_started` lists the
    units that got their first members in the last week.
    """

    unit: UnitCode
    chores: dict[str, Group] = field(default_factory=dict)
    willing: Group | None = None
    # A request with child units looks for work that they have left undone for too long. These
    # pairs have no deadline, so they are not counted then.
    like_expelled: int = 0
    vacancies: list[str]
    vacated_on: date | None = None  # When the last of the vacant roles became vacant.
    expired_terms: Group | None = None
    expired_boards: list[UnitCode] = field(default_factory=list)
    without_members: list[UnitCode] = field(default_factory=list)
    just_started: list[UnitCode] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class PeopleOfUnits:
    """The facts of each requested unit, starting with the unit that the request names.

    The other fields are about that unit. The last two are set only at the turn of the year, and
    `records_fees` never above the branches, whose lapses would otherwise look done.
    """

    items: list[PeopleFacts]
    # Unlike a chore, these have only a count and no first day: nominations and likely duplicates.
    waiting: dict[str, int] = field(default_factory=dict)
    """How many records wait for an officer, by the kind of thing to do."""
    passed_up: dict[str, list[UnitCode]] = field(default_factory=dict)
    """The branches that have a chore but no officer for it, by the kind of thing to do."""
    # Whether the unit has recorded any fees. If so, and it has no lapsed members left, the step
    # "end lapsed memberships" is shown as done. A district is not told of the lapses that its
    # branches handle, so it gets False, or the step would always look done.
    records_fees: bool = False
    # When the first of the unit's terms of office expires, which shows whether an election is due.
    first_term_ends_on: date | None = None


@dataclass(frozen=True, kw_only=True)
class AnnualMeeting:
    id: UUID
    day: date
    is_held: bool


@dataclass(frozen=True, kw_only=True)
class Calendar:
    """The dates of a unit's latest and next activity, not counting the units below it."""

    unit: UnitCode
    last_on: date | None
    next_on: date | None


# Campaign's whole answer: the calendars, and the other things that wait in that service.
@dataclass(frozen=True, kw_only=True)
class Calendars:
    """The latest and next activity dates of each unit in a subtree that has any activities."""

    items: list[Calendar]
    unanswered: dict[UnitCode, Group] = field(default_factory=dict)
    """For each unit, the consultations that its board must answer, and when the first is due."""
    proposals: dict[UnitCode, Group] = field(default_factory=dict)
    """For each unit, the proposals that wait for it, and the Monday of the earliest one's week."""
    annual_meeting: AnnualMeeting | None = None
    """The requested unit's own annual meeting, if it is in this year's first four months."""
    unreported: Group | None = None
    """The requested unit's own activities that await a report, except those only for its board."""
    waiting: dict[str, int] = field(default_factory=dict)
    """How many records wait for the requested unit, by the kind of thing to do."""


@dataclass(frozen=True, kw_only=True)
class Seats:
    """A session of the course for new members that has free seats.

    `free` is None if the seats are unlimited. `place` is None for an online session.
    """

    place: Annotated[str | None, Text(max_length=500)]
    starts_on: date
    free: int | None


@dataclass(frozen=True, kw_only=True)
class UnreportedSessions(Group):
    """A unit's own course sessions that await a report. The details are those of the earliest."""

    session_id: UUID
    title: str
    enrolled: int


@dataclass(frozen=True, kw_only=True)
class TrainingWeek:
    seats: Seats | None
    unreported: UnreportedSessions | None = None


Remedy = Literal["knock", "talk", "plan", "teach"]

WEEKLY_COUNTERS: Mapping[str, Remedy] = {
    "members": "knock",
    "recruited": "knock",
    "prospects": "knock",
    "conversations": "knock",
    "activities": "plan",
    "participants": "plan",
    "guests": "plan",
    "courses": "teach",
}
"""Maps what a goal counts to the action that the weekly mail suggests if a unit is behind."""


@dataclass(frozen=True, kw_only=True)
class GoalPace:
    """A unit's progress towards a yearly target. `expected` is where it should be by today.

    `carried_from` is the earlier year for which the target was set, if it has carried over.
    """

    key: str
    counts: str
    value: int
    target: int
    expected: int
    carried_from: int | None = None


@dataclass(frozen=True, kw_only=True)
class GoalPaces:
    """A unit's progress this year on the main goals whose counters are in WEEKLY_COUNTERS.

    `targets_year` is the year for which the unit should now set targets. `has_last_report` and
    `has_divided_targets` are set only at the turn of the year, and only if the unit has that step.
    """

    items: list[GoalPace]
    targets_year: int | None = None
    has_last_report: bool = False  # Whether there is anything to report for last year.
    # Whether the unit has divided this year's targets, or None if it has no targets to divide.
    has_divided_targets: bool | None = None


@dataclass(frozen=True, kw_only=True)
class OfficersRequest:
    unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class Officer:
    unit: UnitCode
    member_id: UUID
    role: str


@dataclass(frozen=True, kw_only=True)
class Officers:
    """Those in a unit's subtree who may get the weekly mail, listed once for each role.

    They are the officers of the open branches, and the leaders of the party and the districts.
    """

    items: list[Officer]


@dataclass(frozen=True, kw_only=True)
class PastWeek:
    """A branch's new members, conversations and activities in the last seven days."""

    unit_name: str | None = None
    recruited: int = 0
    conversations: int = 0
    activities: int = 0


GET_PAST_WEEK = Call("metrics", "get_past_week", WeekRequest, PastWeek)
GET_CAMPAIGN_WEEK = Call("campaign", "get_week", WeekRequest, Calendars)
GET_MEMBERSHIP_WEEK = Call("membership", "get_week", WeekRequest, PeopleOfUnits)
LIST_OFFICERS = Call("membership", "list_officers", OfficersRequest, Officers)
GET_METRICS_WEEK = Call("metrics", "get_week", WeekRequest, GoalPaces)
GET_TRAINING_WEEK = Call("training", "get_week", WeekRequest, TrainingWeek)
