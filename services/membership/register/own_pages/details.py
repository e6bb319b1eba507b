"""Describes the signed-in member's details, and the changes that they can make themselves."""

from dataclasses import dataclass, replace
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.languages import LANGUAGES
from infra.core.errors import invalid
from infra.database.attempts import count_own_action
from infra.domain.list_edits import check_merged_length, merge_list_edit
from infra.localisation.country.countries import HOME_COUNTRY
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import UNSET, from_attributes, provided_fields
from services.membership.joining.applications.settings import get_fee
from services.membership.member_details.birth_dates import check_minimum_age
from services.membership.member_details.bounces import is_flagged
from services.membership.member_details.fee_status import asked_to_pay_condition, fee_owed_condition
from services.membership.member_details.formats import (
    MAX_WORDS,
    Country,
    Gender,
    Phone,
    PostalCode,
    VocabularyWords,
)
from services.membership.member_details.member import Member
from services.membership.member_details.postal_codes import is_valid_postal_code
from services.membership.member_details.privacy_notice import current_version
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.schemas import (
    MemberPatch,
    OwnUnion,
    UnionRequest,
    check_any_field,
)
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import UnionResponse, describe_personal
from services.membership.register.updates import update_own_member

WORD_LISTS = ("interests", "competences")


@dataclass(frozen=True, kw_only=True)
class MeResponse:
    """The signed-in member's details. If `email_bounced`, only essential mail is sent."""

    id: UUID
    name: str | None
    email: str | None
    email_bounced: bool
    phone: str | None
    street: str | None
    postal_code: str | None
    city: str | None
    country: str | None
    language: Annotated[str | None, ChoiceField(*LANGUAGES)]
    birth_date: PartialDate | None
    gender: Gender | None
    union: UnionResponse | None
    interests: list[str]
    competences: list[str]
    unit: str
    unit_name: str
    joined_on: PartialDate | None
    confirmed_at: datetime | None
    paid_until: date | None
    is_asked_to_pay: bool


@dataclass(frozen=True, kw_only=True)
class MePatch:
    """Changes to a member's own details. Null removes a value, and omitted fields stay.

    With `earlier_interests` or `earlier_competences`, which is the list that the page showed, only
    the words that differ from it are added or removed.
    """

    phone: Phone | None = UNSET
    street: str | None = UNSET
    postal_code: PostalCode | None = UNSET
    city: str | None = UNSET
    country: Country | None = UNSET
    language: Annotated[str | None, ChoiceField(*LANGUAGES)] = UNSET
    birth_date: PartialDate | None = UNSET
    gender: Gender | None = UNSET
    union: UnionRequest | None = UNSET
    interests: VocabularyWords = UNSET
    competences: VocabularyWords = UNSET
    earlier_interests: VocabularyWords = UNSET
    earlier_competences: VocabularyWords = UNSET

    def __post_init__(self) -> None:
        check_any_field(self)
        provided = provided_fields(self)
        for name in WORD_LISTS:
            if f"earlier_{name}" in provided and name not in provided:
                raise ValidationError(f"Send it together with `{name}`.", f"earlier_{name}")


@dataclass(frozen=True, kw_only=True)
class LeftResponse:
    left_on: date


def change_self(session: Session, vault: Vault, member: Member, changes: MePatch) -> None:
    """Apply a member's changes to their own details. The member must be locked.

    Raises Invalid for a new date of birth that is below the minimum age, and for a new postcode
    that the programme's country cannot have, unless the member lives abroad.
    """
    provided = dict(provided_fields(changes))
    for name in WORD_LISTS:
        if name in provided:
            earlier = provided.pop(f"earlier_{name}", None)
            stored = getattr(member, name)
            provided[name] = merge_list_edit(stored, earlier, provided[name])
            check_merged_length(name, provided[name], stored=stored, max_length=MAX_WORDS)
    patch = MemberPatch(**provided)
    personal = vault.decrypt(member.personal)
    born = changes.birth_date
    if born and str(born) != personal.get("birth_date"):
        check_minimum_age(born)
    code = provided.get("postal_code")
    is_at_home = provided.get("country", personal.get("country")) in (None, HOME_COUNTRY)
    if (
        code
        and code != personal.get("postal_code")
        and is_at_home
        and not is_valid_postal_code(code)
    ):
        raise invalid("postal_code", "Not a postcode. Correct it, or send its `country`.")
    if changes.union:
        union = OwnUnion(**vars(changes.union), notice_version=current_version(session))
        patch = replace(patch, union=union)
    earlier_revision = revision_of(member)
    update_own_member(session, member, patch, vault)
    # Changes are rate-limited, except those that only remove details, which may withdraw a consent.
    if any(provided.values()) and revision_of(member) != earlier_revision:
        count_own_action(session, "change_details", member.id)


def describe_self(session: Session, vault: Vault, tree: Tree, member: Member) -> MeResponse:
    # `asked_to_pay_condition` also includes newcomers in units that record no fees. Without a
    # payment link, membership may be free, so only those who owe the fee are asked.
    asked_condition = (
        asked_to_pay_condition() if get_fee(session).payment_link else fee_owed_condition()
    )
    return from_attributes(
        MeResponse,
        describe_personal(vault, member),
        id=member.id,
        interests=member.interests,
        competences=member.competences,
        confirmed_at=member.confirmed_at,
        paid_until=member.paid_until,
        is_asked_to_pay=bool(session.scalar(select(asked_condition).where(Member.id == member.id))),
        unit=member.unit,
        unit_name=tree.check_known(member.unit).name,
        joined_on=member.joined,
        email_bounced=is_flagged(session, member),
    )
