"""The requests and responses for members' roles.

A `role` is one of the programme's officer roles, such as `chair`, or `elected_office`, or a kind of
volunteer task. The kind `local` is a task that a unit has defined itself, such as making coffee.
"""

from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.core.errors import Invalid
from infra.core.ids import new_id
from infra.programme.current import PROGRAMME
from infra.validation.fields import ChoiceField, NewId, QueryBool, StrictInt, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from infra.validation.text_fields import Label
from services.membership.member_details.contact_flags import WithMailOptOut
from services.membership.member_details.views import ContactResponse
from services.membership.roles.events import (
    ROLES,
    SPHERES,
    Role,
)

FIELDS_OF_ROLES = {
    "title": ("elected_office", "local"),
    "sphere": ("elected_office",),
    "mandate_until": ("elected_office", *PROGRAMME.roles),
    "task_id": ("local",),
}
"""Fields that only some roles have."""


REQUIRED_FIELDS = ("title", "sphere")
"""Fields that are mandatory for the roles to which they apply (see FIELDS_OF_ROLES)."""


@dataclass(frozen=True, kw_only=True)
class RoleRequest:
    """A request to give a member a role. With a `task_id`, `title` defaults to the task's title."""

    id: NewId = field(default_factory=new_id)
    member_id: UUID
    unit: UnitCode
    role: Annotated[str, ChoiceField(*ROLES)]
    """An officer's role such as `chair`, or `elected_office`, or a kind of volunteer task."""
    title: Annotated[str | None, Label()] = None
    """The name of an elected office or a local task."""
    sphere: Annotated[str | None, ChoiceField(*SPHERES)] = None
    """The kind of elected office: on the unit's board (`party`), `off_board`, or `public`."""
    area: Annotated[str | None, Label()] = None
    """The area that the role concerns."""
    question: Annotated[str | None, Label()] = None
    """The political issue that the role concerns."""
    task_id: UUID | None = None
    started_on: date
    """The role's first day."""
    mandate_until: date | None = None
    """The last day of the term. The role does not end by itself. A volunteer task has no term."""


@dataclass(frozen=True, kw_only=True)
class RoleResponse(RoleRequest):
    """A role that a member holds in a unit: as an officer, elected, or as a volunteer."""

    role: Role
    """The kind of role, such as `chair`. It may since have been removed from the programme."""
    is_start_known: bool
    """False if the real start is unknown, and `started_on` is the day the role was imported."""
    ended_on: date | None
    """The day on which the role ended, or null while it lasts."""
    grade: int | None
    """An evaluation of the role, from 1 to 5."""
    experience: str | None
    """An evaluation of the role, in words."""
    voided: bool
    """Whether the role was entered by mistake. Lists omit voided roles."""


@dataclass(frozen=True, kw_only=True)
class ListedRole(WithMailOptOut, RoleResponse):
    contact: ContactResponse = UNSET
    """Contact details, if `X-Purpose` is sent. Without `membership:contacts`, only the name."""
    shares_address: bool = UNSET
    """Whether another member has the holder's e-mail address.

    It needs the `X-Purpose` header and the scope `membership:appoint`.
    """


@dataclass(frozen=True, kw_only=True)
class EndRequest:
    ended_on: date


@dataclass(frozen=True, kw_only=True)
class RoleEvaluationRequest:
    """An evaluation of a role, not of the person. Omitted fields are left unchanged."""

    grade: Annotated[int, StrictInt(1, 5)] = UNSET
    """The first evaluation needs a grade."""
    experience: Annotated[str | None, Label(max_length=1000)] = UNSET


@dataclass(frozen=True, kw_only=True)
class RolesQuery(UnitPageQuery):
    own: QueryBool | None = None
    """Whether the role is in the unit itself, and not in a descendant."""
    children: QueryBool | None = None
    """Whether the role is in a direct child of the requested unit."""
    officers: QueryBool | None = None
    """Whether the role is an officer's role, which grants permissions."""
    leaders: QueryBool | None = None
    """Whether the role allows its holder to appoint officers."""
    elected: QueryBool | None = None
    """Whether the holder counts as elected today, which needs a term that has not expired."""
    tasks: QueryBool | None = None
    """Whether the role is a volunteer task."""
    role: Annotated[str | None, ChoiceField(*ROLES)] = None
    """Only the holders of this role."""
    member_id: UUID | None = None
    """Only this member's roles."""
    open: QueryBool | None = None
    """Whether the role has not ended."""


def check_role_fields(request: RoleRequest) -> None:
    """Raise Invalid if a field is missing or not allowed for the role."""
    errors = {}
    for name, roles in FIELDS_OF_ROLES.items():
        is_sent = getattr(request, name) is not None
        is_allowed = request.role in roles
        is_required = is_allowed and name in REQUIRED_FIELDS and request.task_id is None
        if is_sent and not is_allowed:
            errors[name] = ["This role does not have the field. Leave it out."]
        elif is_required and not is_sent:
            errors[name] = ["This role requires the field."]
    if errors:
        raise Invalid("Some fields do not fit the role.", errors)
