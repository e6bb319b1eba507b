from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.core.ids import new_id
from infra.domain.organisation.departures import JoinedData
from infra.programme.tree import ROOT
from infra.validation.fields import ChoiceField, Id, NewId, StrictInt, Text, UnitCode
from infra.validation.query_strings import Paging, UnitQuery
from services.training.courses.models import OBLIGATION_KINDS
from services.training.obligations.deadlines import INTRODUCTION
from services.training.obligations.events import STATUSES


@dataclass(frozen=True, kw_only=True)
class ObligationResponse:
    """An obligation to offer a member training."""

    id: UUID
    obligation_id: Annotated[UUID, Id(attribute="id", dump_only=True)]
    """The same as `id`, under the name that the events use."""
    member_id: UUID
    unit: UnitCode
    kind: Annotated[str, ChoiceField(*OBLIGATION_KINDS)]
    """The kind of training that the member is owed."""
    opened_on: date
    """The day on which the member joined, or began their first elected office.

    If only the month or year of joining is known, the first day of that month or year is used.
    """
    due_on: date | None
    """The deadline for offering the training, or null if the member never was in office."""
    offered_on: date | None
    """The day the obligation was met, by an offer of training or by a completed course."""
    completed_on: date | None
    """The day on which the member first completed a course of this kind."""
    on_time: bool | None
    """Whether the member was offered the training by the deadline. Null if not yet offered."""
    status: Annotated[str, ChoiceField(*STATUSES)]
    """`open` or `overdue` until training is offered, then `met` or `met_late`; or `cancelled`."""
    version: Annotated[int, StrictInt(1)]
    completed_in: UnitCode | None
    """The unit that held the course, if a completed course met the obligation."""


@dataclass(frozen=True, kw_only=True)
class SummaryQuery(UnitQuery):
    kind: Annotated[str | None, ChoiceField(*OBLIGATION_KINDS)] = None
    """Only obligations for this kind of training."""


@dataclass(frozen=True, kw_only=True)
class ObligationsExportQuery(SummaryQuery):
    stage: Annotated[str | None, ChoiceField("owed", "late", "due_this_year", "offered")] = None
    """`owed`: members not yet offered a course. `offered`: offered one, but yet to take it.

    `late` are the owed members whose deadline has passed, and `due_this_year` those whose deadline
    is today or later this year.
    """
    status: Annotated[str | None, ChoiceField(*STATUSES)] = None
    """Only obligations with this status."""


@dataclass(frozen=True, kw_only=True)
class ObligationsQuery(ObligationsExportQuery, Paging):
    pass


@dataclass(frozen=True, kw_only=True)
class SummaryResponse:
    """The number of obligations to offer members training, by status, in a unit and below it.

    `on_time_share` is `met` divided by the sum of `met`, `met_late` and `overdue`, or null if that
    sum is 0. Among the members who got an offer, `took_part` counts those who have completed a
    course, and `offered` counts the current members who have not. `late` and `due_this_year` count
    the stages of `GET /obligations` with those names.
    """

    unit: UnitCode
    open: int
    overdue: int
    met: int
    met_late: int
    cancelled: int
    late: int
    due_this_year: int
    offered: int
    took_part: int
    on_time_share: float | None


@dataclass(frozen=True, kw_only=True)
class OpeningRequest:
    """A request to extend the duty to offer the online introduction course to existing members.

    `most` is the maximum number of members to include. Null means no limit.
    """

    unit: UnitCode = ROOT
    kind: Annotated[str, ChoiceField(INTRODUCTION)]
    joined_before: date
    most: Annotated[int | None, StrictInt(1)] = None


@dataclass(frozen=True, kw_only=True)
class OpeningResponse:
    opened: int


@dataclass(frozen=True, kw_only=True)
class JoinedSourceData(JoinedData):
    """A `member_joined` event, with the fields that decide what training is owed, and by when.

    `source` is how the member was recruited. A membership counts as imported if that is `import`,
    or if `imported` or `imported_on` is set. A member with a code name is owed no training.
    """

    source: Annotated[str, Text(1, 40)]
    has_code_name: bool | None = None
    imported: bool | None = None
    imported_on: date | None = None

    @property
    def is_imported(self) -> bool:
        # `imported` says that the membership came from a file, but is left out when a correction
        # publishes the event again. `imported_on` marks any membership that began elsewhere.
        return bool(self.source == "import" or self.imported or self.imported_on)


CHANNELS = ("in_person", "phone", "text_message", "mail", "letter", "enrolment", "other")
"""How an offer can be made. The list is fixed, because free text could hold unencrypted names."""


@dataclass(frozen=True, kw_only=True)
class OfferRequest:
    """A conversation in which a member was offered a course session. `via` is its channel.

    For a self-paced course, `session_id` is the id of the course.
    """

    id: NewId = field(default_factory=new_id)
    member_id: UUID
    session_id: UUID
    offered_on: date
    via: Annotated[str | None, ChoiceField(*CHANNELS)] = None


@dataclass(frozen=True, kw_only=True)
class ConversationOffers:
    """The offers of one conversation. `replaces` names offers that these correct."""

    offers: Annotated[list[OfferRequest], Length(1, len(OBLIGATION_KINDS))]
    replaces: Annotated[list[UUID], Length(max=len(OBLIGATION_KINDS))] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class OfferResponse(OfferRequest):
    """An offer of a course to a member. `obligation_id` is null if the offer was made by e-mail."""

    kind: Annotated[str, ChoiceField(*OBLIGATION_KINDS)]
    obligation_id: UUID | None
    withdrawn_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class KindWithdrawalRequest:
    kind: Annotated[str, ChoiceField(*OBLIGATION_KINDS)]


@dataclass(frozen=True, kw_only=True)
class KindWithdrawalResponse(KindWithdrawalRequest):
    """The party's duty to offer a member a course, as it stands after withdrawing the offers made.

    `offered_on` is null, unless the member has completed such a course, which counts as an offer.
    """

    offered_on: date | None
