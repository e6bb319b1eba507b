"""Reads the personal details in a request, in the form in which they are encrypted and stored."""

from typing import cast

from infra.domain.date_checks import check_not_future
from infra.localisation import clock
from infra.validation.partial_dates import first_day
from infra.validation.schema import provided_fields
from services.membership.member_details.formats import normalise_address
from services.membership.member_details.member_fields import PERSONAL_FIELDS
from services.membership.member_details.schemas import (
    MemberPatch,
    MemberRequest,
    OwnUnion,
    UnionRequest,
)
from services.membership.member_details.vault import PersonalData, UnionData


def personal_part(request: MemberRequest | MemberPatch) -> PersonalData:
    """Return the personal data fields provided in the request, as JSON values."""
    provided = provided_fields(request)
    personal = cast(
        "PersonalData", {name: provided[name] for name in PERSONAL_FIELDS if name in provided}
    )
    if request.birth_date:
        personal["birth_date"] = str(request.birth_date)
    if request.union:
        personal["union"] = union_data(request.union)
    if isinstance(request, MemberRequest):
        return normalise_address(personal)
    # A patch may have a postcode but no country. The caller must therefore combine it with the
    # stored address, and normalise the result.
    return personal


def union_data(union: UnionRequest) -> UnionData:
    data: UnionData = {
        "organisation": union.organisation,
        "official": union.official,
        "consent_at": clock.rfc3339(union.consent_at),
    }
    if isinstance(union, OwnUnion) and union.notice_version:
        data["notice_version"] = union.notice_version
    return data


def check_personal_dates(request: MemberRequest | MemberPatch) -> None:
    check_not_future("birth_date", first_day(request.birth_date))
    if request.union:
        check_not_future("union.consent_at", clock.day_of(request.union.consent_at))
