import re
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError, fields

from infra.validation.fields import Code, Count, Day, Flag, NewId, Text
from infra.validation.schema import nested

CONTACT_DETAILS = re.compile(
    r"@|(?:\+|(?<![\d.])0)(?:[ ()/.-]{0,3}\d){6}|(?<!\d)(?:\d{2})?\d{6}[-+ ]?\d{4}(?!\d)"
)
"""Matches an e-mail address, a telephone number or a Swedish personal number."""

DATE = re.compile(r"(?<!\d)\d{4}-\d{2}-\d{2}(?![\d-])")


class Note(Text):
    """A free text without contact details."""

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> str:
        text = super()._deserialize(value, attr, data, **kwargs)
        if CONTACT_DETAILS.search(DATE.sub("", text)):
            raise ValidationError("Leave out e-mail addresses, telephone and personal numbers.")
        return text


@dataclass(frozen=True, kw_only=True)
class FollowUpRequest:
    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    agreed_on: Annotated[date, Day(required=True)]
    until: Annotated[date, Day(required=True)]
    text: Annotated[str | None, Note(high=2000, load_default=None, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class FollowUpResponse(FollowUpRequest):
    ended_on: Annotated[date | None, Day(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class FollowUpEndRequest:
    ended_on: Annotated[date, Day(required=True)]


@dataclass(frozen=True, kw_only=True)
class NeedResponse:
    """A summary of how much support a unit needs, with its open follow-ups.

    `heard_on` is the last day in the past year when the unit or a descendant was active. New
    members, conversations, activities, courses, new assignments and recorded commitments all count.

    `silent` is true if the unit has been inactive for more than 90 days.
    """

    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]
    need: Annotated[int, Count()]
    vacancies: Annotated[list[str], fields.List(Text())]
    silent: Annotated[bool, Flag()]
    heard_on: Annotated[date | None, Day(allow_none=True)]
    members: Annotated[int, Count()]
    members_a_year_ago: Annotated[int, Count()]
    follow_ups: Annotated[list[FollowUpResponse], fields.List(nested(FollowUpResponse))]
