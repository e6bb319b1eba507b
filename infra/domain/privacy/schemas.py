"""The requests and responses of the calls that membership makes to the other services."""

from collections.abc import Mapping
from dataclasses import dataclass
from uuid import UUID

from infra.validation.partial_dates import PartialDate

Rows = list[Mapping[str, object]]


@dataclass(frozen=True, kw_only=True)
class PersonRequest:
    """Asks for one person's data by all their ids: as a member, a merged duplicate and a prospect.

    `is_own` is true if the person asks for it themselves. Only then are secret sections included.
    """

    ids: list[UUID]
    is_own: bool = False


@dataclass(frozen=True, kw_only=True)
class PersonExport:
    sections: Mapping[str, Rows]


@dataclass(frozen=True, kw_only=True)
class HistoryEntry:
    """Something that happened to a person. `kind` says what, and `word` is its role or variant.

    `title` names the activity, course, role or mailing, and `by` the officer who called. `about_id`
    is the id of an activity or a course session. A caller gets the entry only if their token covers
    `unit`. `on` is an exact day, except that a joining date can be a month, a year or unknown.
    """

    on: PartialDate | None
    kind: str
    word: str | None = None
    title: str | None = None
    by: str | None = None
    about_id: UUID | None = None
    unit: str | None = None


@dataclass(frozen=True, kw_only=True)
class History:
    entries: list[HistoryEntry]


@dataclass(frozen=True, kw_only=True)
class SeatsRequest:
    session_id: UUID
    members: list[UUID]


@dataclass(frozen=True, kw_only=True)
class Seats:
    """The requested members whose names the organisers of a course session may read.

    `unit` is the unit that holds the session, or None if there is no such session.
    """

    unit: str | None
    members: list[UUID]
