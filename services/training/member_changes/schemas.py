"""The fields that the training service reads from membership events."""

from infra.validation.fields import Code, Count, Data, Day, Flag, Id, Text


class MemberData(Data):
    """The data of an event about one member.

    A higher `revision` supersedes the member's events with lower revisions.
    """

    member_id = Id(required=True)
    revision = Count(load_default=0)


class JoinedData(MemberData):
    unit = Code(required=True)
    joined_on = Day(required=True)
    source = Text(high=40, required=True)
    previous_left_on = Day(load_default=None)


class LeftData(MemberData):
    left_on = Day(required=True)
    rejoined = Flag(load_default=False, allow_none=True)


class MergedData(MemberData):
    into_id = Id(required=True)


class ErasedData(Data):
    member_id = Id(required=True)


class TransferredData(MemberData):
    to_unit = Code(required=True)
    on = Day(required=True)


class AssignmentData(MemberData):
    assignment_id = Id(required=True)
    unit = Code(required=True)
    role = Text(high=40, required=True)


class AssignmentStartedData(AssignmentData):
    started_on = Day(required=True)


class AssignmentEndedData(AssignmentData):
    ended_on = Day(required=True)
