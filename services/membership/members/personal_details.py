"""Reads and checks the personal data in a request."""

from typing import cast

from infra import clock
from infra.validation.date_checks import check_not_future
from infra.validation.schema import provided_fields
from services.membership.members import schemas
from services.membership.members.field_rules import PERSONAL_FIELDS
from services.membership.personal_data.vault import PersonalData, UnionData


def personal_part(request: schemas.MemberRequest | schemas.MemberPatch) -> PersonalData:
    """Return the personal data fields provided in the request, as JSON values."""
    provided = provided_fields(request)
    personal = cast(
        "PersonalData", {name: provided[name] for name in PERSONAL_FIELDS if name in provided}
    )
    if request.birth_date:
        personal["birth_date"] = request.birth_date.isoformat()
    if request.union:
        personal["union"] = union_data(request.union)
    return personal


def union_data(union: schemas.UnionRequest) -> UnionData:
    return {
        "organisation": union.organisation,
        "official": union.official,
        "consent_at": clock.rfc3339(union.consent_at),
    }


def check_personal_dates(request: schemas.MemberRequest | schemas.MemberPatch) -> None:
    check_not_future("birth_date", request.birth_date or None)
    if request.union:
        check_not_future("union.consent_at", clock.day_of(request.union.consent_at))
