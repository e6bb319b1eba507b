"""The fields that the access service reads from membership events."""

from infra.validation.fields import Code, Count, Data, Day, Id, Text


class PostData(Data):
    assignment_id = Id(required=True)
    member_id = Id(required=True)
    unit = Code(required=True)
    role = Text(high=40, required=True)
    revision = Count(load_default=0)


class MemberData(Data):
    member_id = Id(required=True)


class MergedData(MemberData):
    into_id = Id(required=True)


class StartedData(PostData):
    started_on = Day(required=True)


class EndedData(PostData):
    ended_on = Day(required=True)
