from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError

from infra.errors import Invalid
from infra.validation.fields import Code, Day, Id, Word
from infra.validation.schema import first_errors, provided_fields, schema_of
from services.membership.members.events import LEAVE_REASONS, SOURCES
from services.membership.members.schemas import MemberPatch, MemberRequest


@dataclass(frozen=True, kw_only=True)
class RegisterRow(MemberPatch):
    """An imported row, with the same fields as a member registration request.

    Null and omitted fields are ignored.
    """

    id: Annotated[UUID | None, Id(allow_none=True)] = None
    unit: Annotated[str | None, Code(allow_none=True)] = None
    joined_on: Annotated[date | None, Day(allow_none=True)] = None
    source: Annotated[str | None, Word(*SOURCES, allow_none=True)] = None
    prospect_id: Annotated[UUID | None, Id(allow_none=True)] = None
    left_on: Annotated[date | None, Day(allow_none=True)] = None
    reason: Annotated[str | None, Word(*LEAVE_REASONS, allow_none=True)] = None

    @property
    def stated(self) -> dict[str, Any]:
        return {name: value for name, value in provided_fields(self).items() if value is not None}

    def as_join(self) -> MemberRequest:
        """Convert the row to a MemberRequest. Raises Invalid if a field is missing or wrong."""
        values = {"source": "import", **self.stated}
        if missing := [name for name in ("name", "unit", "joined_on") if name not in values]:
            text = "No member matches this row, and a new one needs this field."
            raise Invalid("Some fields are missing.", {name: [text] for name in missing})
        for name, field in schema_of(MemberRequest).fields.items():
            default = field.load_default
            values.setdefault(name, default() if callable(default) else default)
        try:
            return MemberRequest(**values)
        except ValidationError as error:
            raise Invalid("Some fields are wrong.", first_errors(error.messages)) from error
