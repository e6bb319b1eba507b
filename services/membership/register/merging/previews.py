"""Shows what a merge of two members would leave, with the functions that the merge itself uses."""

from dataclasses import dataclass, replace
from datetime import date
from typing import Annotated, cast
from uuid import UUID

from infra.validation.fields import ChoiceField, UnitCode
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import from_attributes
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import mergeable_values, merged_values
from services.membership.member_details.schemas import MemberResponse, describe_member
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.member_details.views import (
    PersonalResponse,
    describe_personal,
    personal_response,
)
from services.membership.register.merging.merged_fields import merged_personal
from services.membership.register.merging.merges import (
    MERGEABLE_STATUSES,
    newer_contact_details,
    rejoin_as,
)


@dataclass(frozen=True, kw_only=True)
class PreviewQuery:
    first: UUID
    second: UUID
    unit: UnitCode | None = None
    """The unit whose list of possible duplicates has the pair, unless the caller chose the pair."""


@dataclass(frozen=True, kw_only=True)
class ComparedMember(MemberResponse):
    personal: PersonalResponse


@dataclass(frozen=True, kw_only=True)
class MergedDetails:
    """The details that the member who remains would have after a merge."""

    personal: PersonalResponse
    unit: UnitCode
    joined_on: PartialDate | None
    left_on: date | None
    reason: Annotated[str | None, ChoiceField(*DEPARTURE_REASONS)]
    paid_until: date | None


@dataclass(frozen=True, kw_only=True)
class MergePreview:
    """A merge into the member `into`. Send `rejoins` with the request for it."""

    into: UUID
    rejoins: bool
    result: MergedDetails


@dataclass(frozen=True, kw_only=True)
class MergePreviews:
    """Two records, and the merge into each of them, in the same order.

    `members` is empty if the unit does not list the pair. `merges` is empty unless the records are
    two, and neither has been merged or erased.
    """

    members: list[ComparedMember]
    merges: list[MergePreview]


def preview_merges(vault: Vault, first: Member, second: Member) -> MergePreviews:
    members = [
        from_attributes(
            ComparedMember, describe_member(member), personal=describe_personal(vault, member)
        )
        for member in (first, second)
    ]
    are_mergeable = first.status in MERGEABLE_STATUSES and second.status in MERGEABLE_STATUSES
    if first is second or not are_mergeable:
        return MergePreviews(members=members, merges=[])
    merges = [_preview(vault, second, target=first), _preview(vault, first, target=second)]
    return MergePreviews(members=members, merges=merges)


def _preview(vault: Vault, duplicate: Member, *, target: Member) -> MergePreview:
    personal = merged_personal(vault.decrypt(target.personal), vault.decrypt(duplicate.personal))
    columns = merged_values(mergeable_values(target), mergeable_values(duplicate))
    result = from_attributes(
        MergedDetails,
        describe_member(target),
        personal=personal_response(personal),
        paid_until=columns["paid_until"],
    )
    left_on = target.left_on
    # For example, the target left in 2019, and the duplicate joined in 2024.
    if left_on and duplicate.status == "member" and duplicate.joined_on >= left_on:
        rejoin = rejoin_as(duplicate, left_on)
        personal |= cast("PersonalData", newer_contact_details(vault, duplicate))
        result = replace(
            result,
            personal=personal_response(personal),
            unit=rejoin.unit,
            joined_on=rejoin.joined_on,
            left_on=None,
            reason=None,
        )
        return MergePreview(into=target.id, rejoins=True, result=result)
    return MergePreview(into=target.id, rejoins=False, result=result)
