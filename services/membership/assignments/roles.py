"""Rules for each role: its fields, and whether only one member can hold it."""

from infra.errors import Invalid
from infra.organisation.tree import ROOT
from services.membership.assignments.schemas import AssignmentRequest

FIELDS_OF_ROLES = {
    "title": ("elected_post", "local"),
    "sphere": ("elected_post",),
    "mandate_until": ("elected_post",),
    "task_id": ("local",),
}
"""Fields that only some roles have."""

REQUIRED_FIELDS = ("title", "sphere")
"""Fields that are mandatory for every role that has them (see FIELDS_OF_ROLES)."""


def check_role(request: AssignmentRequest) -> None:
    """Raise Invalid if a field is missing or not allowed for the role."""
    errors = {}
    for name, roles in FIELDS_OF_ROLES.items():
        value = getattr(request, name)
        if value is not None and request.role not in roles:
            errors[name] = ["This role does not have the field. Leave it out."]
        elif (
            value is None
            and name in REQUIRED_FIELDS
            and request.role in roles
            and request.task_id is None
        ):
            errors[name] = ["This role requires the field."]
    if errors:
        raise Invalid("Some fields do not fit the role.", errors)


def post_of(request: AssignmentRequest) -> str | None:
    """Return a key for a position that only one member can hold, or None for other roles.

    An elected position is identified by its title, ignoring case and spacing. Only head office
    has several welcome officers.
    """
    if request.role == "welcome_officer" and request.unit != ROOT:
        return request.role
    if request.role == "elected_post" and request.title is not None:
        return f"{request.sphere}/{' '.join(request.title.casefold().split())}"
    return None if request.task_id is None else f"task/{request.task_id}"
