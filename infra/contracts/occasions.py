"""The mail service's RPC calls about occasions, which are activities and course sessions."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated, Literal
from uuid import UUID

from infra.contracts.call import Call
from infra.localisation.texts import ADDRESSES
from infra.programme.tree import Tree
from infra.validation.fields import Text, UnitCode

Mode = Literal["physical", "remote", "hybrid"]


def public_path_of(tree: Tree, unit: str, activity_id: UUID) -> str:
    """Return the URL path of an activity's public sign-up page."""
    nodes = filter(None, map(tree.get, tree.path(unit)))
    branches = [node.code for node in nodes if node.kind == "branch"]
    branch_or_unit = branches[0] if branches else unit
    return f"{ADDRESSES['meet']}/{branch_or_unit}/{activity_id}"


@dataclass(frozen=True, kw_only=True)
class OccasionRequest:
    id: UUID


@dataclass(frozen=True, kw_only=True)
class SeriesDate:
    starts_at: datetime
    ends_at: datetime
    mode: Mode
    place: Annotated[str | None, Text(max_length=500)]


@dataclass(frozen=True, kw_only=True)
class OccasionDetails:
    """The details of an activity or course session, for use in mail and calendar entries.

    `later_dates` lists the remaining dates of a repeating activity. `is_formal` marks a meeting
    that takes decisions. `leader_id` is set only if the activity's leader may be named in public.
    `open` marks a public activity, or a course session that admits members of other units.
    """

    id: UUID
    uid: str  # The id of the calendar entry, by which a calendar recognises an update.
    version: int
    unit: UnitCode
    open: bool
    title: str
    description: Annotated[str | None, Text(max_length=20_000)]
    mode: Mode
    place: Annotated[str | None, Text(max_length=500)]
    link: Annotated[str | None, Text(max_length=500)]
    starts_on: date | None  # None for a self-paced course.
    starts_at: datetime | None
    ends_at: datetime | None
    is_cancelled: bool
    is_over: bool
    board_only: bool = False
    is_formal: bool = False
    leader_id: UUID | None = None
    later_dates: list[SeriesDate] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class Participants:
    """The ids of the members and prospects who have a seat, or are on the waiting list.

    The lists are kept even if the activity or course session is cancelled. `guest_paths` maps a
    prospect's id to the path of the page on which they can withdraw their sign-up.

    `earlier_ids` are the earlier dates of an activity's series. An invitation to one of them also
    listed this date.
    """

    seated: list[UUID]
    waiting: list[UUID]
    guest_paths: Mapping[str, str] = field(default_factory=dict)
    earlier_ids: list[UUID] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class DayRequest:
    day: date


@dataclass(frozen=True, kw_only=True)
class OccasionIds:
    """The ids of the activities or course sessions on a given day that have participants."""

    ids: list[UUID]


@dataclass(frozen=True, kw_only=True)
class WelcomeRequest:
    """Asks what to suggest in the welcome mail to a new member of `unit`."""

    unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class WelcomeOccasion:
    """The activity or introductory course to suggest in a new member's welcome mail, if any."""

    occasion: OccasionDetails | None
    participant_ids: list[UUID] = field(default_factory=list)
    """Those who have already signed up for the activity, and so need no invitation."""


GET_OCCASION = {
    service: Call(service, "get_occasion", OccasionRequest, OccasionDetails)
    for service in ("campaign", "training")
}
LIST_PARTICIPANTS = {
    service: Call(service, "list_participants", OccasionRequest, Participants)
    for service in ("campaign", "training")
}
LIST_OCCASIONS = {
    service: Call(service, "list_occasions", DayRequest, OccasionIds)
    for service in ("campaign", "training")
}
GET_WELCOME_OCCASION = {
    service: Call(service, "get_welcome_occasion", WelcomeRequest, WelcomeOccasion)
    for service in ("campaign", "training")
}
