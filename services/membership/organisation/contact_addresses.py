"""A unit's public e-mail address. A unit without an address inherits one from the unit above.

The address is public, but may be a person's, so it is encrypted and kept out of events and logs.
"""

from dataclasses import dataclass, replace

from marshmallow import ValidationError
from sqlalchemy import ForeignKey, LargeBinary, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.recipients import RecipientsResponse
from infra.database import Base, upsert_all
from infra.domain.organisation.units import load_tree
from infra.programme.tree import KINDS, Tree, check_open_unit
from infra.validation.fields import UnitCode
from services.membership.member_details.formats import Email
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.vault import EmailData, Vault


class ContactAddress(Base):
    """A unit's public e-mail address, stored encrypted. `id` is the unit's code."""

    __tablename__ = "contact_address"

    id: Mapped[str] = mapped_column(ForeignKey("unit.code"), primary_key=True)
    content: Mapped[bytes] = mapped_column(LargeBinary)
    email_index: Mapped[bytes] = mapped_column(LargeBinary)


@dataclass(frozen=True, kw_only=True)
class ContactAddressRequest:
    """A unit's new contact address. A null `email` removes the unit's own address."""

    email: Email | None

    def __post_init__(self) -> None:
        # Refuse non-ASCII letters before the @, and "=?", which starts an encoded word in a mail
        # header. Such an address would make all the unit's mail depend on SMTPUTF8.
        if self.email and ("=?" in self.email or not self.email.rpartition("@")[0].isascii()):
            message = "Not all mail servers accept this address. Use plain letters before the @."
            raise ValidationError(message, "email")


@dataclass(frozen=True, kw_only=True)
class ContactAddressResponse:
    """A unit's public e-mail address, if any. `unit` set it, and may be a higher unit."""

    email: Email | None = None
    unit: UnitCode | None = None
    unit_name: str | None = None


def find_contact_address(
    session: Session, tree: Tree, vault: Vault, unit: str
) -> ContactAddressResponse:
    """Return the unit's contact address, or else the address of the nearest unit above."""
    path = tree.path(unit)
    rows = session.scalars(select(ContactAddress).where(ContactAddress.id.in_(path)))
    nearest = min(rows, key=lambda row: path.index(row.id), default=None)
    if nearest is None:
        return ContactAddressResponse()
    email = vault.decrypt_as(EmailData, nearest.content)["email"]
    name = tree.check_known(nearest.id).name
    return ContactAddressResponse(email=email, unit=nearest.id, unit_name=name)


def describe_contacts(session: Session, tree: Tree, vault: Vault, unit: str) -> str:
    """Name the unit's branch and the unit above it, each on a line with any contact address."""
    path = [tree.check_known(unit_code) for unit_code in tree.path(unit)]
    from_branch_up = [node for node in path if node.kind not in ("association", "club")]
    lines = []
    for path_unit in from_branch_up[:2]:
        contact = find_contact_address(session, tree, vault, path_unit.code)
        lines.append(f"{contact.unit_name}: {contact.email}" if contact.email else path_unit.name)
    # If both units use the same contact address, show its line once.
    return "\n".join(dict.fromkeys(lines))


def add_reply_addresses(
    session: Session, tree: Tree, vault: Vault, response: RecipientsResponse, unit: str | None
) -> RecipientsResponse:
    """Set each recipient's Reply-To to the e-mail address of `unit`, or else of their own unit."""
    units = {unit or recipient.unit for recipient in response.recipients}
    emails = {
        unit_code: find_contact_address(session, tree, vault, unit_code).email
        for unit_code in units
    }
    recipients = [
        replace(recipient, reply_to=emails[unit or recipient.unit])
        for recipient in response.recipients
    ]
    return replace(response, recipients=recipients)


def set_contact_address(
    session: Session, tree: Tree, vault: Vault, unit: str, email: str | None
) -> None:
    check_open_unit(tree, unit, KINDS, "code")
    if email is None:
        delete_contact_address(session, unit)
        return
    stored = session.get(ContactAddress, unit)
    if stored and vault.decrypt_as(EmailData, stored.content)["email"] == email:
        return
    content = vault.encrypt(EmailData(email=email))
    blind_index = vault.index("email", email.casefold())
    row = {"id": unit, "content": content, "email_index": blind_index}
    upsert_all(session, ContactAddress, [row], overwrite=["content", "email_index"])


def delete_contact_address(session: Session, unit: str) -> None:
    session.execute(delete(ContactAddress).filter_by(id=unit))


def erase_contact_addresses(session: Session, member: Member, can_access: UnitAccessCheck) -> None:
    """Remove an erased member's e-mail address wherever it is a unit's public contact address.

    Only units that the caller can access are changed. Otherwise an officer could remove any unit's
    address by registering a fake member with that address and erasing them.

    A unit keeps the address if one of its current members has it too, except if the erased member
    is pseudonymised, and may be in danger.
    """
    is_pseudonymised = member.status == "member"
    sharers = (
        select(Member.unit)
        .filter_by(email_index=member.email_index)
        .where(Member.current_condition())
    )
    units = session.scalars(select(ContactAddress.id).filter_by(email_index=member.email_index))
    for unit in filter(can_access, units.all()):
        tree = load_tree(session)
        sharers_units = session.scalars(sharers).all()
        if is_pseudonymised or not any(tree.within(home, unit) for home in sharers_units):
            delete_contact_address(session, unit)
