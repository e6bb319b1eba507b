from dataclasses import dataclass
from datetime import date
from typing import Annotated

from marshmallow import fields, validate

from infra.validation.fields import UnitCode
from services.membership.events import MembershipFact

CommitmentKey = Annotated[
    str,
    fields.String(metadata={"examples": ["planning.open_activity"]}),
    validate.Regexp("^[a-z_]+[.][a-z_]+$"),
]


@dataclass(frozen=True, kw_only=True)
class CommitmentFulfilled(MembershipFact, subject="unit/{unit}"):
    """A unit fulfilled a commitment of the reform programme."""

    unit: UnitCode
    key: CommitmentKey
    fulfilled_on: date


@dataclass(frozen=True, kw_only=True)
class CommitmentReopened(MembershipFact, subject="unit/{unit}"):
    """A commitment that was fulfilled is no longer fulfilled.

    Either the event that fulfilled the commitment was undone, or the required role became vacant on
    `reopened_on`.

    Each reopening cancels one `commitment_fulfilled` event. To get the state on a given day, count
    the fulfilments up to that day and subtract the reopenings. For a yearly commitment, count only
    that year's events.
    """

    unit: UnitCode
    key: CommitmentKey
    reopened_on: date
