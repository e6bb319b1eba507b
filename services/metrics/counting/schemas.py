"""Schemas for the event fields that the metrics service reads from other services."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.domain.organisation.held_roles import StartedData
from infra.domain.organisation.merges import MergeData
from infra.validation.fields import StrictInt, Text, UnitCode, Version
from infra.validation.partial_dates import PartialDate


@dataclass(frozen=True, kw_only=True)
class UnitEventData:
    unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class MembershipData(UnitEventData):
    joined_on: PartialDate | None = None
    source: Annotated[str, Text(1, 40)]
    previous_left_on: date | None = None
    imported_on: date | None = None


@dataclass(frozen=True, kw_only=True)
class JoinedData(MembershipData):
    was_prospect: bool = False


@dataclass(frozen=True, kw_only=True)
class WelcomeData(UnitEventData):
    joined_on: date


@dataclass(frozen=True, kw_only=True)
class LeftData(UnitEventData):
    left_on: date
    reason: Annotated[str, Text(1, 40)]


@dataclass(frozen=True, kw_only=True)
class TransferredData:
    from_unit: UnitCode
    to_unit: UnitCode
    on: date


@dataclass(frozen=True, kw_only=True)
class WholeMembershipData(MembershipData):
    """A membership with its transfers and, if it has ended, the leaving date and reason."""

    transfers: list[TransferredData]
    left_unit: UnitCode | None = None
    left_on: date | None = None
    reason: Annotated[str, Text(1, 40)] | None = None


@dataclass(frozen=True, kw_only=True)
class VoidedMembershipData(WholeMembershipData, JoinedData):
    pass


@dataclass(frozen=True, kw_only=True)
class MergedData(WholeMembershipData, MergeData):
    """A duplicate membership and the member it was merged into."""


@dataclass(frozen=True, kw_only=True)
class ConversationData(UnitEventData):
    arena: Annotated[str, Text(1, 40)]
    held_on: date
    count: Annotated[int, StrictInt(1)]


@dataclass(frozen=True, kw_only=True)
class CounterReportData(UnitEventData):
    counter: Annotated[str, Text(1, 40)]
    day: date
    count: Annotated[int, StrictInt(1)]


@dataclass(frozen=True, kw_only=True)
class TaskData(StartedData):
    # Whether this is the member's first voluntary task.
    first: bool = False
    days_since_joined: int | None = None


@dataclass(frozen=True, kw_only=True)
class CommitmentData(UnitEventData):
    key: Annotated[str, Text(1, 64)]
    fulfilled_on: date


@dataclass(frozen=True, kw_only=True)
class ReopenedData(UnitEventData):
    key: Annotated[str, Text(1, 64)]
    reopened_on: date


@dataclass(frozen=True, kw_only=True)
class ObligationData(UnitEventData):
    obligation_id: UUID
    member_id: UUID
    kind: Annotated[str, Text(1, 40)]
    due_on: date | None = None
    offered_on: date | None = None
    completed_on: date | None = None
    on_time: bool | None = None
    version: Version


@dataclass(frozen=True, kw_only=True)
class ActivityData(UnitEventData):
    activity_id: UUID
    kind: Annotated[str, Text(1, 40)]
    held_on: date
    members: int
    guests: int
    version: Version


@dataclass(frozen=True, kw_only=True)
class ConferenceData(UnitEventData):
    held_on: date


@dataclass(frozen=True, kw_only=True)
class PanelData(UnitEventData):
    wave_id: UUID
    closed_on: date
    participated: bool
    rewarding: Annotated[int, StrictInt(1, 5)] | None = None
    voice_matters: Annotated[int, StrictInt(1, 5)]
    influence_local: Annotated[int, StrictInt(1, 5)]
    influence_regional: Annotated[int, StrictInt(1, 5)]
    influence_national: Annotated[int, StrictInt(1, 5)]


@dataclass(frozen=True, kw_only=True)
class ProspectData(UnitEventData):
    source: Annotated[str, Text(1, 40)]
    registered_on: date


@dataclass(frozen=True, kw_only=True)
class BoardAnswerData(UnitEventData):
    answered_on: date
    on_time: bool


@dataclass(frozen=True, kw_only=True)
class SignaturesData(UnitEventData):
    counted_on: date
    change: Annotated[int, StrictInt(-1_000_000, 1_000_000)]


@dataclass(frozen=True, kw_only=True)
class LapsesData(UnitEventData):
    # The month of the members' last paid day. The numbers below are changes, not totals.
    month: date
    unrenewed: Annotated[int, StrictInt(-1_000_000, 1_000_000)]
    lapsed: Annotated[int, StrictInt(-1_000_000, 1_000_000)]
    # Lapsed members who were transferred into the unit, minus those transferred out of it.
    lapsed_moved: Annotated[int, StrictInt(-1_000_000, 1_000_000)] = 0


@dataclass(frozen=True, kw_only=True)
class WithdrawnProspectData(ProspectData):
    asked_on: date | None = None


@dataclass(frozen=True, kw_only=True)
class AskData(UnitEventData):
    prospect_id: UUID
    asked_on: date


@dataclass(frozen=True, kw_only=True)
class MentorshipStartedData(UnitEventData):
    started_on: date


@dataclass(frozen=True, kw_only=True)
class MentorshipEndedData(UnitEventData):
    ended_on: date


@dataclass(frozen=True, kw_only=True)
class VoidedMentorshipData(MentorshipStartedData, MentorshipEndedData):
    pass


@dataclass(frozen=True, kw_only=True)
class CourseData(UnitEventData):
    kind: Annotated[str, Text(1, 40)]
    completed_on: date


@dataclass(frozen=True, kw_only=True)
class ProposalData(UnitEventData):
    source: Annotated[str, Text(1, 40)]


@dataclass(frozen=True, kw_only=True)
class ProposalAnswerData(ProposalData):
    answered_on: date


@dataclass(frozen=True, kw_only=True)
class SegmentData(UnitEventData):
    on: date
    segment: Annotated[str, Text(1, 40)]
    count: int


@dataclass(frozen=True, kw_only=True)
class YearData(UnitEventData):
    year: Annotated[int, StrictInt(1900, 9998)]
    volunteers: int
    workplaces: int
    version: Version
