"""Schemas for the event fields that the metrics service reads from other services."""

from marshmallow import fields

from infra.validation.fields import Code, Count, Data, Day, Flag, Id, Text


class UnitFact(Data):
    unit = Code(required=True)


class MembershipData(UnitFact):
    joined_on = Day(required=True)
    source = Text(high=40, required=True)
    previous_left_on = Day(load_default=None)


class JoinedData(MembershipData):
    was_prospect = Flag(load_default=False)


class LeftData(UnitFact):
    left_on = Day(required=True)
    reason = Text(high=40, required=True)


class TransferredData(Data):
    from_unit = Code(required=True)
    to_unit = Code(required=True)
    on = Day(required=True)


class WholeMembershipData(MembershipData):
    """A membership with its transfers and, if it has ended, the leaving date and reason."""

    transfers = fields.List(fields.Nested(TransferredData), required=True)
    left_unit = Code(load_default=None)
    left_on = Day(load_default=None)
    reason = Text(high=40, load_default=None)


class VoidedMembershipData(WholeMembershipData, JoinedData):
    pass


class VoidedMergeData(Data):
    member_id = Id(required=True)
    into_id = Id(required=True)
    revision = Count(load_default=0)


class MergedData(WholeMembershipData, VoidedMergeData):
    """A duplicate membership and the member it was merged into."""


class ConversationData(UnitFact):
    arena = Text(high=40, required=True)
    held_on = Day(required=True)
    count = Count(1, required=True)


class AssignmentData(UnitFact):
    assignment_id = Id(required=True)
    member_id = Id(required=True)
    role = Text(high=40, required=True)
    revision = Count(load_default=0)


class StartedData(AssignmentData):
    started_on = Day(required=True)
    first = Flag(load_default=False)
    days_since_joined = Count(load_default=0)


class EndedData(AssignmentData):
    ended_on = Day(required=True)


class VoidedAssignmentData(StartedData):
    """The fields of a voided assignment, as originally published."""


class CommitmentData(UnitFact):
    key = Text(high=64, required=True)
    fulfilled_on = Day(required=True)


class ReopenedData(UnitFact):
    key = Text(high=64, required=True)
    reopened_on = Day(required=True)


class ObligationData(UnitFact):
    obligation_id = Id(required=True)
    member_id = Id(required=True)
    kind = Text(high=40, required=True)
    due_on = Day(load_default=None)
    offered_on = Day(load_default=None)
    on_time = Flag(load_default=None)
    version = Count(1, required=True)


class ActivityData(UnitFact):
    activity_id = Id(required=True)
    kind = Text(high=40, required=True)
    held_on = Day(required=True)
    members = Count(0, required=True)
    guests = Count(0, required=True)
    version = Count(1, required=True)


class ConferenceData(UnitFact):
    held_on = Day(required=True)


class PanelData(UnitFact):
    wave_id = Id(required=True)
    participated = Flag(required=True)
    rewarding = Count(1, 5, load_default=None)
    voice_matters = Count(1, 5, required=True)
    influence_local = Count(1, 5, required=True)
    influence_regional = Count(1, 5, required=True)
    influence_national = Count(1, 5, required=True)


class ProspectData(UnitFact):
    source = Text(high=40, required=True)
    registered_on = Day(required=True)


class WithdrawnProspectData(ProspectData):
    asked_on = Day(load_default=None)


class AskData(UnitFact):
    prospect_id = Id(required=True)
    asked_on = Day(required=True)


class MentorshipStartedData(UnitFact):
    started_on = Day(required=True)


class MentorshipEndedData(UnitFact):
    ended_on = Day(required=True)


class VoidedMentorshipData(MentorshipStartedData, MentorshipEndedData):
    pass


class CourseData(UnitFact):
    kind = Text(high=40, required=True)
    completed_on = Day(required=True)


class PolicyInputData(UnitFact):
    origin = Text(high=40, required=True, data_key="from")


class PolicyAnswerData(PolicyInputData):
    answered_on = Day(required=True)


class SegmentData(UnitFact):
    on = Day(required=True)
    segment = Text(high=40, required=True)
    count = Count(required=True)


class YearData(UnitFact):
    year = Count(1900, 9998, required=True)
    volunteers = Count(required=True)
    workplaces = Count(required=True)
    version = Count(1, required=True)
