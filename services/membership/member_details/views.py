"""Builds responses with a member's personal data, in a `MemberView` that logs each reading."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.languages import LANGUAGES
from infra.validation.fields import ChoiceField, IsoDateTime
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import UNSET, from_attributes
from services.membership.member_details.access_log import log_access
from services.membership.member_details.contact_flags import WithMailOptOut, show_opt_outs
from services.membership.member_details.formats import Gender
from services.membership.member_details.member import SIDE_ORGANISATIONS, Member
from services.membership.member_details.member_fields import personal_values
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.schemas import MemberResponse, describe_member
from services.membership.member_details.vault import PersonalData, Vault


@dataclass(frozen=True, kw_only=True)
class ContactResponse:
    """A person's contact details, without any other personal data."""

    name: str | None
    """The person's full name."""
    phone: str | None
    """The telephone number. Without a country code, it is a number in the party's country."""
    email: str | None
    """The e-mail address."""


@dataclass(frozen=True, kw_only=True)
class UnionResponse:
    organisation: str
    """The trade union's name."""
    official: bool
    """Whether the person holds an office in the union."""
    consent_at: Annotated[str, IsoDateTime()]
    """When the person agreed to let the party store their union membership."""


@dataclass(frozen=True, kw_only=True)
class PersonalResponse:
    """A member's personal data. After erasure, all fields are null."""

    name: str | None
    """The person's full name."""
    email: str | None
    """The e-mail address."""
    phone: str | None
    """The telephone number. Without a country code, it is a number in the party's country."""
    street: str | None
    """The street address."""
    postal_code: str | None
    """The postal code."""
    city: str | None
    """The postal town."""
    country: str | None
    """The code of the country of the postal address. Null means the party's own country."""
    language: Annotated[str | None, ChoiceField(*LANGUAGES)]
    """The language of the member's mail. Null means the party's default language."""
    personal_number: str | None
    """The national identity number, in countries that have one."""
    birth_date: PartialDate | None
    """The date of birth, or only its month or year."""
    gender: Gender | None
    """The gender that the member chose to state."""
    union: UnionResponse | None
    """The person's trade union membership, which is stored only with their consent."""
    affiliations: list[Annotated[str, ChoiceField(*SIDE_ORGANISATIONS)]] | None
    """The party's affiliated organisations, such as its youth league, that the member is in."""
    member_number: str | None
    """The member's number in another register."""


@dataclass(frozen=True, kw_only=True)
class ShownMemberResponse(WithMailOptOut, MemberResponse):
    """A person's record, optionally with personal data."""

    personal: PersonalResponse = UNSET
    """Personal data. It needs `X-Purpose` and the scope `membership:personal`."""


def describe_personal(vault: Vault, member: Member) -> PersonalResponse:
    """Return the member's decrypted personal data. This does not log the access."""
    return personal_response(vault.decrypt(member.personal))


def personal_response(personal: PersonalData) -> PersonalResponse:
    values = personal_values(personal)
    if union := personal.get("union"):
        values["union"] = UnionResponse(
            organisation=union["organisation"],
            official=union["official"],
            consent_at=union["consent_at"],
        )
    return PersonalResponse(**values)


def contact_of(personal: PersonalData) -> ContactResponse:
    return ContactResponse(
        name=personal.get("name"), phone=personal.get("phone"), email=personal.get("email")
    )


@dataclass(frozen=True)
class MemberView:
    """Builds member responses, and logs each access to personal data.

    `who` is the caller. A view has one of three levels of access:

        the caller has                          `vault`   `whole`   the view shows
        stated no purpose                       None      False     no personal data
        a purpose and the route's scope         set       False     names and contact details
        a purpose and `membership:personal`     set       True      all personal data

    Whenever there is a purpose, the reading is logged. A field that is not shown is UNSET.
    """

    session: Session
    who: str
    purpose: str | None
    vault: Vault | None
    whole: bool

    def show_members(self, members: Sequence[Member], what: str) -> list[ShownMemberResponse]:
        """Return a response for each member, with personal data if the caller may see it.

        `what` is the kind of access to record in the access log.
        """
        self.log({member.id for member in members}, what)
        opt_outs = self.opt_outs([member.id for member in members])
        responses = []
        for member in members:
            personal = UNSET
            if self.vault is not None and self.whole:
                personal = describe_personal(self.vault, member)
            responses.append(
                from_attributes(
                    ShownMemberResponse,
                    describe_member(member),
                    personal=personal,
                    mail_opted_out=opt_outs[member.id],
                )
            )
        return responses

    def contacts(
        self, member_ids: Collection[UUID], can_access: UnitAccessCheck
    ) -> Mapping[UUID, ContactResponse]:
        """Return the members' contact details by id, and log the access.

        A member's value is UNSET if the caller may not see that member. All values are UNSET if the
        caller gave no purpose for reading personal data.
        """
        contacts = dict.fromkeys(member_ids, UNSET)
        if self.vault is not None:
            query = select(Member.id, Member.unit, Member.personal)
            for member in self.session.execute(query.where(Member.id.in_(member_ids))):
                if can_access(member.unit):
                    contacts[member.id] = contact_of(self.vault.decrypt(member.personal))
            shown = [member_id for member_id, contact in contacts.items() if contact is not UNSET]
            self.log(shown, "list")
        return contacts

    def opt_outs(self, ids: Collection[UUID]) -> Mapping[UUID, bool]:
        """Return each person's `mail_opted_out`, or UNSET unless the view shows all their data."""
        return show_opt_outs(self.session, ids) if self.whole else dict.fromkeys(ids, UNSET)

    def names(
        self, member_ids: Collection[UUID], can_access: UnitAccessCheck
    ) -> Mapping[UUID, str | None]:
        """Return the members' names by id, and log the access. A hidden name is UNSET."""
        contacts = self.contacts(member_ids, can_access)
        # A hidden member's contact is UNSET, which is falsy.
        return {
            member_id: contact.name if contact else UNSET for member_id, contact in contacts.items()
        }

    def log(self, ids: Collection[UUID], what: str) -> None:
        """Add to these members' access logs, if the request has an `X-Purpose` header."""
        if self.purpose is not None:
            log_access(self.session, who=self.who, members=ids, purpose=self.purpose, what=what)
