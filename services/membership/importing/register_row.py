"""The validated values of an imported row, which `files` produces and `rows` imports."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import date
from typing import Annotated, Any, Literal, cast
from uuid import UUID

from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT
from infra.programme.vocabulary import SOURCES
from infra.validation.fields import ChoiceField, UnitCode
from infra.validation.partial_dates import PartialDate, first_day
from infra.validation.schema import provided_fields
from services.membership.importing.findings import Rejected
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.formats import normalise_address
from services.membership.member_details.schemas import MemberPatch, MemberRequest
from services.membership.member_details.vault import PersonalData

ROW_ONLY_FIELDS = (
    "roles",
    "role_started_on",
    "is_name_partial",
    "has_left",
    "refuses_mail",
    "refuses_calls",
    "has_bounced",
    "exemption",
    "recruiter_number",
)
"""The fields that only an imported row has, and that a member does not have."""

RowStatus = Literal["created", "changed", "ended", "rejected", "unchanged"]

LOCAL_KINDS = ("association", "club")
DEPARTURE_FIELDS = ("left_on", "reason", "has_left")

MEMBER_KEYS: tuple[str, ...] = ("id", "member_number", "email", "phone")
"""The fields, apart from the name, by which a row can be matched to a member."""
if PROGRAMME.country.personal_number:
    MEMBER_KEYS = ("personal_number", *MEMBER_KEYS)

KEY_COLUMNS = (*MEMBER_KEYS, "name", "last_name")
"""A file needs at least one of these columns to identify the person in each row."""


@dataclass(frozen=True, kw_only=True)
class RowRole:
    """A role in an imported row. It is in the member's unit, unless `unit` or `level` is set."""

    role: str
    title: str | None = None
    sphere: str | None = None
    unit: UnitCode | None = None
    level: str | None = None
    is_doubtful: bool = False


def should_have_one_holder(role: str, unit: str) -> bool:
    """Return whether a second holder of the role in the unit is likely to be a mistake."""
    definition = PROGRAMME.roles.get(role)
    if definition is None or unit == ROOT:
        return False
    grants_permissions = bool(definition.responsibilities)
    return grants_permissions and bool(definition.board or definition.single)


@dataclass(frozen=True, kw_only=True)
class RegisterRow(MemberPatch):
    """An imported row, with the same fields as a member registration request.

    Null and omitted fields are ignored. An incomplete name (`is_name_partial`) never replaces a
    stored name. `has_left` records a departure whose date and reason are unknown.
    """

    id: UUID | None = None
    unit: UnitCode | None = None
    joined_on: PartialDate | None = None
    source: Annotated[str | None, ChoiceField(*SOURCES)] = None
    left_on: date | None = None
    reason: Annotated[str | None, ChoiceField(*DEPARTURE_REASONS)] = None
    roles: list[RowRole] | None = None
    role_started_on: date | None = None
    is_name_partial: bool = False
    has_left: bool = False
    refuses_mail: bool = False
    refuses_calls: bool = False
    has_bounced: bool = False
    exemption: str | None = None
    """The file's words that suggest that the member owes no fee. The uploader is asked."""
    recruiter_number: str | None = None
    """The cell in the column `recruited_by`, which `recruiters.py` turns into a member's id."""

    @property
    def has_key(self) -> bool:
        return any(getattr(self, name) for name in MEMBER_KEYS)

    @property
    def has_row_only_fields(self) -> bool:
        return any(getattr(self, name) for name in ROW_ONLY_FIELDS)

    def check_has_begun(self) -> None:
        """Raise Rejected if the membership begins on a future day."""
        if first_day(self.joined_on) > clock.today():
            text = "The membership has not begun. The person is left for a later file."
            raise Rejected("future_member", "joined_on", text)

    def without(self, *names: str) -> "RegisterRow":
        """Return a copy in which these fields have their defaults, as if the cells were empty."""
        return replace(self, **{name: getattr(RegisterRow, name) for name in names})

    @property
    def member_fields(self) -> dict[str, Any]:
        """The fields of a member record for which this row has a value."""
        fields = provided_fields(self).items()
        return {
            name: value
            for name, value in fields
            if value is not None and name not in ROW_ONLY_FIELDS
        }

    def normalised_member_fields(self, personal: Mapping[str, object]) -> dict[str, Any]:
        """Return `member_fields`, with the postal address as it would be stored for this person."""
        fields = self.member_fields
        address = cast("PersonalData", {"country": personal.get("country"), **fields})
        return {name: value for name, value in normalise_address(address).items() if name in fields}

    def check_can_join(self) -> None:
        """Raise Rejected unless the row has what a new member needs."""
        self.check_has_begun()
        text = "No member matches this row, and a new one needs this field."
        if not self.name:
            raise Rejected("no_member", "name", text)
        if not self.unit:
            raise Rejected("no_unit", "unit", text)

    def as_member_request(self) -> MemberRequest:
        return MemberRequest(**{"source": "import", "joined_on": None, **self.member_fields})
