"""RPC schemas with which the membership service asks other services for data about a person."""

from collections.abc import Mapping
from dataclasses import dataclass
from uuid import UUID

from infra.config import SERVICES
from infra.contracts.call import Call
from infra.validation.partial_dates import PartialDate

Rows = list[Mapping[str, object]]


@dataclass(frozen=True, kw_only=True)
class PersonRequest:
    """Asks a service for its data about one person. `ids` are all the ids that the person has had.

    Data that is hidden from officers is included only if the person is asking (`is_own`).
    """

    ids: list[UUID]
    is_own: bool = False


@dataclass(frozen=True, kw_only=True)
class PersonExport:
    sections: Mapping[str, Rows]


@dataclass(frozen=True, kw_only=True)
class HistoryEntry:
    """One entry in a person's history, such as joining, starting a role or completing a course.

    `kind` says what happened, and `word` adds a detail, such as which role. `about_id` is the id of
    an activity or course session, and `by` is the officer who phoned the person. A caller gets the
    entry only if their token covers `unit`.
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
    """Lists which of the requested members a course session's organisers may see by name.

    `unit` is the unit that holds the session, or None if there is no such session.
    """

    unit: str | None
    members: list[UUID]


FIND_SEATS = Call("training", "find_seats", SeatsRequest, Seats)
GET_HISTORY = {
    service: Call(service, "get_history", PersonRequest, History)
    for service in ("mail", "campaign", "training")
}
LIST_NOT_RESTORED = {
    service: Call(service, "list_not_restored", PersonRequest, History)
    for service in ("campaign", "training")
}
EXPORT_PERSON = {
    service: Call(service, "export_person", PersonRequest, PersonExport)
    for service in SERVICES
    if service != "membership"
}
