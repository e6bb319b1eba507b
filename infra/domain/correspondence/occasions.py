"""The mail service's RPC calls about occasions, which are activities and course sessions."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from typing import Annotated, Literal
from uuid import UUID

from infra.domain.texts import ADDRESSES
from infra.domain.tree import Tree
from infra.validation.fields import Text, UnitCode

HISTORY_PERIOD = timedelta(days=365)
"""How far back a member's own calendar goes."""


def public_path_of(tree: Tree, unit: str, activity_id: UUID) -> str:
    """Return the URL path of an activity's public sign-up page, with the branch's code if any."""
    branches = (node for node in map(tree.get, tree.path(unit)) if node and node.kind == "branch")
    branch = next((f"/{node.code}" for node in branches), "")
    return f"{ADDRESSES['meet']}{branch}#a={activity_id}"


@dataclass(frozen=True, kw_only=True)
class OccasionRequest:
    id: UUID


@dataclass(frozen=True, kw_only=True)
class SeriesDate:
    starts_at: datetime
    ends_at: datetime
    mode: Literal["physical", "remote", "hybrid"]
    place: Annotated[str | None, Text(high=500)]


@dataclass(frozen=True, kw_only=True)
class OccasionDetails:
    """The details of an activity or course session, for use in mail and calendar entries.

    A session without times has only `starts_on`, and an always-open course has no date.
    `later_dates` lists the remaining dates of a repeating activity. `is_formal` marks a decision
    meeting. `leader_id` is set only if the leader of all the dates may be named in public.
    """

    id: UUID
    uid: str
    version: int
    unit: UnitCode
    open: bool
    title: str
    description: Annotated[str | None, Text(high=20_000)]
    mode: Literal["physical", "remote", "hybrid"]
    place: Annotated[str | None, Text(high=500)]
    link: Annotated[str | None, Text(high=500)]
    starts_on: date | None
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
    """

    seated: list[UUID]
    waiting: list[UUID]
    guest_paths: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, kw_only=True)
class OwnActivitiesRequest:
    """Identifies a member by the token in their calendar's URL, or by id if they are signed in."""

    token: Annotated[str | None, Text(20, 100)] = None
    member_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class OwnActivities:
    """The owner of a calendar, and the activities in which they have a seat."""

    member_id: UUID
    items: list[OccasionDetails]


@dataclass(frozen=True, kw_only=True)
class OwnOccasionsRequest:
    member_id: UUID
    since: date


@dataclass(frozen=True, kw_only=True)
class OwnOccasions:
    """The course sessions in which a member has a seat, for their calendar."""

    items: list[OccasionDetails]


@dataclass(frozen=True, kw_only=True)
class DayRequest:
    day: date


@dataclass(frozen=True, kw_only=True)
class OccasionIds:
    """The ids of one day's planned activities or course sessions in which somebody has a seat."""

    ids: list[UUID]


@dataclass(frozen=True, kw_only=True)
class WelcomeRequest:
    """Asks what to suggest in the welcome mail to a new member of `unit`."""

    unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class WelcomeOccasion:
    """The open activity or digital introduction course that a welcome mail suggests, if any."""

    occasion: OccasionDetails | None
