"""The RPC calls that fetch the data for the weekly mail that suggests what a unit should do.

The mail service sends one `WeekRequest` to each of the other services, and chooses from their
answers a few *to-dos*, such as "call three new members". The overview screen shows them too.

- *Waiting people* are those for whom an officer must do something, such as `call_newcomers`.
- A *remedy* is what to do about a goal that is behind, such as `knock` on doors.
- The *yearly steps* are a checklist that the overview also has from January to April, with steps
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
"""The scopes that an officer needs for each kind of to-do. If two are listed, both are needed."""


def yearly_steps_end_on(today: date) -> date:
    """Return the last day on which this year's overview lists the yearly steps."""
    return date(today.year, 4, 30)


@dataclass(frozen=True, kw_only=True)
class WeekRequest:
    """A request for the data for `unit`'s weekly mail."""

    unit: UnitCode
    children: bool = False
    """Also asks about the unit's open child units, to find work that they have left undone."""
    skip_branch_work: bool = False
    """Set for the overview of a district or the party, which should not do the branches' work.

    The answers then have no `GoalPace` and no `Seats`. They also leave out the waiting people whom
    an officer further down can look after.
    """

    def units(self, tree: Tree) -> list[str]:
        """Return the codes of `unit` and, if they are asked for, of its open child units."""
        below = tree.children(self.unit) if self.children else ()
        return [self.unit, *(code for code in below if tree.check_known(code).open)]


@dataclass(frozen=True, kw_only=True)
class Group:
    """How many people are waiting, for example for a call, and since when the first has waited."""

    count: int
    first_on: date


@dataclass(frozen=True, kw_only=True)
class PeopleFacts:
    """The people and vacant roles in a unit that need attention, for its weekly mail."""

    unit: UnitCode
    waiting_people: dict[str, Group] = field(default_factory=dict)
    """The people who wait for an officer, also in subunits, by the kind of to-do."""
    willing: Group | None = None
    """The members who have volunteered for a small task. Counted only if a role is vacant."""
    like_expelled: int = 0
    """The likely duplicates that pair a current member with an expelled one.

    It is 0 in a request with `children`, which looks for overdue work. These have no deadline.
    """
    vacancies: list[str]
    vacated_on: date | None = None
    """When the last of the vacant roles became vacant."""
    expired_terms: Group | None = None
    """The unit's own role holders whose terms of office have expired."""
    expired_boards: list[UnitCode] = field(default_factory=list)
    """The child units in which somebody's term of office has expired."""
    without_members: list[UnitCode] = field(default_factory=list)
    """The units in this subtree that have no members."""
    just_started: list[UnitCode] = field(default_factory=list)
    """The units that got their first members in the last week."""


@dataclass(frozen=True, kw_only=True)
class PeopleOfUnits:
    """Membership's answer. All fields but `items` are about the unit that the request names."""

    items: list[PeopleFacts]
    """The facts of that unit, followed by those of any child units that were asked for."""
    waiting: dict[str, int] = field(default_factory=dict)
    """How many nominations and likely duplicates wait for an officer, by the kind of to-do."""
    passed_up: dict[str, list[UnitCode]] = field(default_factory=dict)
    """The branches that have waiting people but no officer for them, by the kind of to-do."""
    records_fees: bool = False
    """For the yearly steps: whether the unit has recorded any fees.

    If so, and it has no lapsed members left, the step "end lapsed memberships" is shown as done.
    A district or the party always gets False, because it is not told of its branches' lapses.
    """
    first_term_ends_on: date | None = None
    """For the yearly steps: when the first term of office expires, and an election is due."""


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


@dataclass(frozen=True, kw_only=True)
class Calendars:
    """Campaign's answer: the units' calendars, and the work that waits in that service."""

    items: list[Calendar]
    """A calendar for each unit in the subtree that has any activities."""
    unanswered: dict[UnitCode, Group] = field(default_factory=dict)
    """For each unit, the consultations that its board must answer, and when the first is due."""
    proposals: dict[UnitCode, Group] = field(default_factory=dict)
    """For each unit, the proposals that wait for it, and the Monday of the earliest one's week."""
    annual_meeting: AnnualMeeting | None = None
    """The requested unit's own annual meeting, if it is in this year's first four months."""
    unreported: Group | None = None
    """The requested unit's own activities that await a report, except those only for its board."""
    waiting: dict[str, int] = field(default_factory=dict)
    """How many records wait for the requested unit, by the kind of to-do."""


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
    """A unit's progress this year on the main goals whose counters are in WEEKLY_COUNTERS."""

    items: list[GoalPace]
    targets_year: int | None = None
    """The year for which the unit should now set targets, if any."""
    has_last_report: bool = False
    """For the yearly steps: whether there is anything to report for last year."""
    has_divided_targets: bool | None = None
    """For the yearly steps: whether this year's targets are divided. None if there are none."""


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
