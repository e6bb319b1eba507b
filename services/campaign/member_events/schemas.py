from infra.validation.fields import Code, Count, Data, Day, Flag, Id


class ErasedData(Data):
    member_id = Id(required=True)


class WithdrawnData(Data):
    prospect_id = Id(required=True)


class VoidedMergeData(Data):
    """The data of an event about one member.

    A higher `revision` supersedes the member's events with lower revisions.
    """

    member_id = Id(required=True)
    revision = Count(load_default=0)


class JoinedData(VoidedMergeData):
    unit = Code(required=True)
    joined_on = Day(required=True)
    previous_left_on = Day(load_default=None)
    prospect_id = Id(load_default=None)


class LeftData(VoidedMergeData):
    left_on = Day(required=True)
    rejoined = Flag(load_default=False, allow_none=True)


class TransferredData(VoidedMergeData):
    to_unit = Code(required=True)
    on = Day(required=True)


class MergedData(VoidedMergeData):
    into_id = Id(required=True)
