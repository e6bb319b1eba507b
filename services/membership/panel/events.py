from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.validation.fields import StrictInt, UnitCode
from services.membership.events import MembershipEvent

Grade = Annotated[int, StrictInt(1, 5)]


@dataclass(frozen=True, kw_only=True)
class PanelSampleDrawn(MembershipEvent, subject="panel_wave/{wave_id}"):
    """A random sample of members was drawn for the member survey. The event names none of them."""

    wave_id: UUID
    draw_id: UUID


@dataclass(frozen=True, kw_only=True)
class PanelAnswered(MembershipEvent, subject="panel_wave/{wave_id}", anonymous=True):
    """A member answered the member survey. The event reveals neither the member nor the day.

    Answers are published when the survey round (`wave_id`) closes, in groups of at least 10 per
    question. `closed_on` is the round's last day, which is the same for all of its answers.

    `unit` is normally the member's district. It is the whole party if the district had so few
    invitations or answers that a member could be identified.

    Grades range from 1 (not at all) to 5 (very much). `rewarding` is only asked of members who took
    part in a local activity in the last 30 days.
    """

    wave_id: UUID
    closed_on: date
    unit: UnitCode
    participated: bool
    rewarding: Grade | None = None
    voice_matters: Grade
    influence_local: Grade
    influence_regional: Grade
    influence_national: Grade
