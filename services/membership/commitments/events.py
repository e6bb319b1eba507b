from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.events.schema_hints import SchemaHint, UnitCode
from services.membership.events import MembershipFact

CommitmentKey = Annotated[
    str, SchemaHint({"pattern": "^[a-z_]+[.][a-z_]+$", "examples": ["planning.open_activity"]})
]


@dataclass(frozen=True)
class CommitmentFulfilled(MembershipFact, subject="unit/{unit}"):
    """A unit fulfilled a commitment of the reform programme."""

    unit: UnitCode
    key: CommitmentKey
    fulfilled_on: date


@dataclass(frozen=True)
class CommitmentReopened(MembershipFact, subject="unit/{unit}"):
    """A fulfilled commitment is open again.

    The fact that fulfilled it was undone, or ended on `reopened_on`. This event cancels one
    `commitment_fulfilled`. A commitment is fulfilled on a day if it has more fulfilments than
    reopenings up to that day. A yearly commitment counts only that year's events.
    """

    unit: UnitCode
    key: CommitmentKey
    reopened_on: date
