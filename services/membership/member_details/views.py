"""Builds responses with personal data, logs that access, and looks up officers' names.

Routes show members through a `MemberView`, which logs each reading. The logs themselves show who
acted through `Names`, which logs nothing.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.languages import LANGUAGES
from infra.database.change_log import ActorMixin
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, IsoDateTime
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import UNSET, from_attributes
from services.membership.member_details.access_log import log_access
from services.membership.member_details.contact_flags import WithMailOptOut, show_opt_outs
from services.membership.member_details.formats import Gender
from services.membership.member_details.member import SIDE_ORGANISATIONS, Member, personal_values
from services.membership.member_details.officer_names import OfficerName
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
    personal = vault.decrypt(member.personal)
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


@dataclass(frozen=True, kw_only=True)
class OfficerResponse:
    """A person who performed an action, with the roles that they used and the roles' unit.

    For a year after an officer is renamed, merged or erased, `name` includes their earlier name.
    After that, an erased person has no name. A person who acted only as a member has no roles or
    unit.
    """

    name: str | None
    roles: list[str]
    unit: str | None
    unit_name: str | None


class Names:
    """Looks up members' names by id. A merged duplicate gets the name of the member who remains.

    These lookups are not logged, because people may know which officer acted on their record.
    A caller that shows other members' names must check access to them, and log it if necessary.
    """

    def __init__(self, session: Session, vault: Vault, ids: Iterable[UUID | None]) -> None:
        self._vault = vault
        self._members = _remaining_members(session, {member_id for member_id in ids if member_id})
        query = select(OfficerName.id, OfficerName.name).where(OfficerName.id.in_(self._members))
        # The encrypted names that officers had before a recent renaming, merge or erasure.
        self._earlier_names: dict[UUID | None, bytes] = dict(session.execute(query).all())

    def remaining_id(self, member_id: UUID) -> UUID:
        """Return the id of the member that this one was merged into, or else the same id."""
        return self._members[member_id].id if member_id in self._members else member_id

    def unit_of(self, member_id: UUID) -> str:
        return self._members[member_id].unit

    def of(self, member_id: UUID | None) -> str | None:
        """Return the name, unless the member is erased."""
        member = self._members.get(member_id) if member_id else None
        if member is None:
            return None
        return self._vault.decrypt(member.personal).get("name")

    def of_actor(self, member_id: UUID | None) -> str | None:
        """Return a name for logs. A recently renamed officer is "New Name (Old Name)"."""
        name = self.of(member_id)
        earlier_name = self._vault.decrypt(self._earlier_names.get(member_id, b"")).get("name")
        if not name:
            return earlier_name
        if earlier_name and earlier_name != name:
            return f"{name} ({earlier_name})"
        return name

    def officer(self, tree: Tree, row: ActorMixin) -> OfficerResponse | None:
        """Describe the person who acted. Returns None if a system did."""
        if row.who_roles is None:  # Only a system has None. A person without roles has "".
            return None
        unit = tree.get(row.who_unit or "")
        return OfficerResponse(
            name=self.of_actor(row.actor_id),
            roles=row.who_roles.split(),
            unit=row.who_unit,
            unit_name=unit.name if unit else None,
        )


def _remaining_members(session: Session, ids: Collection[UUID]) -> dict[UUID, Member]:
    """Return each id's member, or the member who remains if the id is a merged duplicate's."""
    if not ids:
        return {}
    members = session.scalars(select(Member).where(Member.id.in_(ids))).all()
    targets = _remaining_members(
        session, {member.merged_into for member in members if member.merged_into}
    )
    return {
        member.id: targets[member.merged_into] if member.merged_into else member
        for member in members
    }
