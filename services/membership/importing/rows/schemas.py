from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError
from marshmallow.validate import Length

from infra.errors import Invalid
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import SOURCES
from infra.spreadsheets.fields import types_of
from infra.validation.fields import UnitCode, Word
from infra.validation.schema import first_errors, provided_fields, schema_of
from services.membership.member_details.events import LEAVE_REASONS
from services.membership.member_details.member import SIDE_ORGANISATIONS, MemberPatch, MemberRequest

POST_FIELDS = ("posts", "post_unit", "post_started_on")


@dataclass(frozen=True, kw_only=True)
class RegisterRow(MemberPatch):
    """An imported row, with the same fields as a member registration request.

    Null and omitted fields are ignored. The member gets those `posts` that they do not hold in
    `post_unit`, from `post_started_on`. The defaults are the member's branch and today.
    """

    id: UUID | None = None
    unit: UnitCode | None = None
    joined_on: date | None = None
    source: Annotated[str | None, Word(*SOURCES)] = None
    prospect_id: UUID | None = None
    left_on: date | None = None
    reason: Annotated[str | None, Word(*LEAVE_REASONS)] = None
    posts: Annotated[
        list[Annotated[str, Word(*PROGRAMME.posts)]] | None, Length(max=len(PROGRAMME.posts))
    ] = None
    post_unit: UnitCode | None = None
    post_started_on: date | None = None

    @property
    def member_fields(self) -> dict[str, Any]:
        """The member's own fields that the row states."""
        fields = provided_fields(self).items()
        return {
            name: value for name, value in fields if value is not None and name not in POST_FIELDS
        }

    def as_join(self) -> MemberRequest:
        """Convert the row to a MemberRequest. Raises Invalid if a field is missing or wrong."""
        values = {"source": "import", **self.member_fields}
        if missing := [name for name in ("name", "unit", "joined_on") if name not in values]:
            text = "No member matches this row, and a new one needs this field."
            raise Invalid("Some fields are missing.", {name: [text] for name in missing})
        try:
            return MemberRequest(**values)
        except ValidationError as error:
            raise Invalid("Some fields are wrong.", first_errors(error.messages)) from error


IS_USED = {
    "personal_number": PROGRAMME.country.personal_number is not None,
    "affiliations": bool(SIDE_ORGANISATIONS),
    "union": PROGRAMME.features.trade_unions,
    "language": len(PROGRAMME.languages) > 1,
}
FIELD_TYPES = {
    name: kind
    for name, kind in types_of(schema_of(RegisterRow)).items()
    if IS_USED.get(name.partition(".")[0], True)
}
"""The fields that the columns of a file of members can have."""
