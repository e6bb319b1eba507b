import re
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, Any

from marshmallow import ValidationError

from infra.ids import new_id
from infra.validation.fields import NewId, Text, UnitCode, Word
from services.membership.assignments.models import OFFICER_ROLES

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
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    agreed_on: date
    until: date
    text: Annotated[str | None, Note(high=2000)] = None


@dataclass(frozen=True, kw_only=True)
class FollowUpResponse(FollowUpRequest):
    """An agreement to support a unit.

    `counted_for` is the unit above, if the agreement was made from above. For a district, it
    counts towards a commitment. `voided` marks a mistake. Lists omit voided agreements.
    """

    ended_on: date | None
    counted_for: UnitCode | None
    voided: bool


@dataclass(frozen=True, kw_only=True)
class ListedFollowUp(FollowUpResponse):
    unit_name: str


@dataclass(frozen=True, kw_only=True)
class FollowUpUndoRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class FollowUpEndRequest:
    ended_on: date


@dataclass(frozen=True, kw_only=True)
class NeedResponse:
    """A summary of how much support a unit needs.

    `need` is 0 for a unit without members, because nobody is there to support.

    `heard_on` is the last day in the past year when the unit or a descendant was active. New
    members, conversations, activities, courses, new assignments and recorded commitments all count.

    `silent` is true if the unit has been inactive for more than 90 days.

    `open_follow_ups` counts the open agreements with the unit and its descendants. `follow_up_on`
    is the earliest of their planned end dates.
    """

    unit: UnitCode
    name: str
    need: int
    vacancies: list[Annotated[str, Word(*OFFICER_ROLES)]]
    silent: bool
    heard_on: date | None
    members: int
    members_a_year_ago: int
    open_follow_ups: int
    follow_up_on: date | None
