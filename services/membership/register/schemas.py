from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError

from infra.errors import Invalid
from infra.validation.fields import UnitCode, Word
from infra.validation.schema import first_errors, provided_fields
from services.membership.members.events import LEAVE_REASONS, SOURCES
from services.membership.members.schemas import MemberPatch, MemberRequest


@dataclass(frozen=True, kw_only=True)
class RegisterRow(MemberPatch):
    """An imported row, with the same fields as a member registration request.

    Null and omitted fields are ignored.
    """

    id: UUID | None = None
    unit: UnitCode | None = None
    joined_on: date | None = None
    source: Annotated[str | None, Word(*SOURCES)] = None
    prospect_id: UUID | None = None
    left_on: date | None = None
    reason: Annotated[str | None, Word(*LEAVE_REASONS)] = None

    @property
    def stated(self) -> dict[str, Any]:
        return {name: value for name, value in provided_fields(self).items() if value is not None}

    def as_join(self) -> MemberRequest:
        """Convert the row to a MemberRequest. Raises Invalid if a field is missing or wrong."""
        values = {"source": "import", **self.stated}
        if missing := [name for name in ("name", "unit", "joined_on") if name not in values]:
            text = "No member matches this row, and a new one needs this field."
            raise Invalid("Some fields are missing.", {name: [text] for name in missing})
        try:
            return MemberRequest(**values)
        except ValidationError as error:
            raise Invalid("Some fields are wrong.", first_errors(error.messages)) from error
