from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import validate

from infra.validation.fields import StrictInt, UnitCode
from services.campaign.events import CampaignEvent

MAX_OPTIONS = 10
MAX_UNITS = 400
Option = Annotated[int, StrictInt(0, MAX_OPTIONS - 1)]


@dataclass(frozen=True, kw_only=True)
class ConsultationOpened(CampaignEvent, subject="consultation/{consultation_id}"):
    """A unit's consultation (a poll of members) opened for answers."""

    consultation_id: UUID
    unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class ConsultationWithdrawn(CampaignEvent, subject="consultation/{consultation_id}"):
    """A consultation was withdrawn before it closed.

    It accepts no more answers and has no results.
    """

    consultation_id: UUID
    unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class OptionCount:
    """The number of answers for one option in a unit and all units below it.

    Options are numbered from 0.
    """

    unit: UnitCode
    option: Option
    count: int


@dataclass(frozen=True, kw_only=True)
class ConsultationClosed(CampaignEvent, subject="consultation/{consultation_id}"):
    """A consultation (a poll of members) has closed. `results` is for the unit that asked.

    `results` is empty if fewer than 5 members answered, or if they reacted to statements instead of
    choosing among options.
    """

    consultation_id: UUID
    unit: UnitCode
    answers: int
    results: Annotated[list[OptionCount], validate.Length(max=1000)]


@dataclass(frozen=True, kw_only=True)
class BoardAnswerPublished(CampaignEvent, subject="consultation/{consultation_id}"):
    """A unit's board published its response to the result of a consultation (a poll of members).

    The event does not include the text. `units` and `opened_at` identify whom to notify: members
    who were already confirmed at `opened_at`, and have belonged to `units` at some time since.
    `on_time` is true if the board responded within the programme's `board_answer_days`.
    """

    consultation_id: UUID
    unit: UnitCode
    units: Annotated[list[UnitCode], validate.Length(max=MAX_UNITS)]
    opened_at: datetime
    answered_on: date
    on_time: bool
