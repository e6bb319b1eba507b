"""Shows members their mentor, mentees and officers, with the details that each chooses to share.

This access is not logged, as the log would tell an officer which members had opened their page.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Literal
from uuid import UUID

from sqlalchemy import ForeignKey, delete, literal, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.domain.organisation.roles import FIRST_LEADER, LEADERS
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.schema import UNSET, from_attributes
from services.membership.member_details.member import HOME_KINDS, Member
from services.membership.member_details.merged_records import select_merge_targets
from services.membership.member_details.privacy_notice import current_version
from services.membership.member_details.vault import Vault
from services.membership.roles.models import HeldRole
from services.membership.welcome.mentorships import Mentorship, involved_condition

CONTACT_ROLES = (
    *(key for key in PROGRAMME.roles_with("welcome") if key not in LEADERS),
    FIRST_LEADER,
)

Relation = Literal["mentor", "mentee", "officer"]


class ContactChoice(Base):
    """Which personal details a member shows to their mentor, mentees or local members.

    When two member records are merged, the choice is not transferred. If they were in fact two
    people, one person's choice would otherwise expose the other's details. A name that the
    duplicate had hidden stays hidden, until the remaining member chooses.
    """

    __tablename__ = "contact_choice"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), primary_key=True)
    shows_name: Mapped[bool]
    shows_phone: Mapped[bool]
    shows_email: Mapped[bool]
    notice_version: Mapped[int | None]


@dataclass(frozen=True, kw_only=True)
class Visibility:
    """Which details a member shows to those who have them as a mentor, mentee or local officer."""

    shows_name: bool
    shows_phone: bool
    shows_email: bool


@dataclass(frozen=True, kw_only=True)
class VisibilityPatch:
    """The choices to change. Omitted ones stay as they are."""

    shows_name: bool = UNSET
    shows_phone: bool = UNSET
    shows_email: bool = UNSET


@dataclass(frozen=True, kw_only=True)
class OwnContact:
    """A member's mentor, mentee or local officer, with the details that this person shares."""

    relation: Relation
    role: str | None = None
    unit_name: str | None = None
    name: str | None
    phone: str | None
    email: str | None


def get_visibility(session: Session, member_id: UUID) -> Visibility:
    if choice := session.get(ContactChoice, member_id):
        return from_attributes(Visibility, choice)
    hiding = select(ContactChoice.member_id).filter_by(shows_name=False)
    targets = select_merge_targets(Member.id.in_(hiding))
    is_hidden = session.scalar(select(literal(member_id).in_(targets)))
    return Visibility(shows_name=not is_hidden, shows_phone=False, shows_email=False)


def set_visibility(session: Session, member: Member, visibility: Visibility) -> None:
    """Store which details the member shows to their contacts. The member must be locked."""
    session.execute(delete(ContactChoice).filter_by(member_id=member.id))
    # The default needs no row, which would let the name be shown after a merge with a hidden one.
    is_default = visibility == Visibility(shows_name=True, shows_phone=False, shows_email=False)
    if not is_default or visibility != get_visibility(session, member.id):
        version = current_version(session)
        session.add(ContactChoice(member_id=member.id, notice_version=version, **vars(visibility)))


def list_contacts(session: Session, vault: Vault, tree: Tree, member: Member) -> list[OwnContact]:
    """Return the member's mentor, mentees and local officers. An unconfirmed member has none.

    A mentor and a mentee see each other's contact details only if both show a phone or an e-mail.
    """
    if member.confirmed_at is None:
        return []
    own = get_visibility(session, member.id)
    shows_own_details = own.shows_phone or own.shows_email
    query = select(Mentorship).where(involved_condition(member.id), Mentorship.ended_on.is_(None))
    contacts = []
    for mentorship in session.scalars(query.order_by(Mentorship.started_on, Mentorship.id)).all():
        is_mentee = mentorship.mentee_id == member.id
        details = visible_details(
            session, vault, mentorship.mentor_id if is_mentee else mentorship.mentee_id
        )
        if not shows_own_details:
            details |= {"phone": None, "email": None}
        contacts.append(OwnContact(relation="mentor" if is_mentee else "mentee", **details))
    local = [code for code in tree.path(member.unit) if tree.check_known(code).kind in HOME_KINDS]
    return contacts + officers_to_ask(session, vault, tree, local)


def officers_to_ask(
    session: Session, vault: Vault, tree: Tree, units: Sequence[str]
) -> list[OwnContact]:
    """Return the welcome officers and chair who show at least one detail, such as their name.

    Each role is taken from the first of `units` in which it has such a holder.
    """
    query = select(HeldRole).where(
        HeldRole.unit.in_(units),
        HeldRole.role.in_(CONTACT_ROLES),
        HeldRole.ended_on.is_(None),
    )
    held = list(session.scalars(query.order_by(HeldRole.started_on, HeldRole.id)))
    held.sort(
        key=lambda held_role: (CONTACT_ROLES.index(held_role.role), units.index(held_role.unit))
    )
    officers: dict[UUID, OwnContact] = {}
    nearest: dict[str, str] = {}
    for held_role in held:
        details = visible_details(session, vault, held_role.member_id)
        if not any(details.values()):
            continue
        nearest.setdefault(held_role.role, held_role.unit)
        if held_role.unit == nearest[held_role.role]:
            name = tree.check_known(held_role.unit).name
            officer = OwnContact(relation="officer", role=held_role.role, unit_name=name, **details)
            officers.setdefault(held_role.member_id, officer)
    return list(officers.values())


def visible_details(session: Session, vault: Vault, member_id: UUID) -> dict[str, str | None]:
    personal = vault.decrypt(session.get_one(Member, member_id).personal)
    choice = get_visibility(session, member_id)
    return {
        "name": personal.get("name") if choice.shows_name else None,
        "phone": personal.get("phone") if choice.shows_phone else None,
        "email": personal.get("email") if choice.shows_email else None,
    }


def export_visibility(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    choice = session.get(ContactChoice, member_id)
    if choice is None:
        return []
    return [{**vars(from_attributes(Visibility, choice)), "notice_version": choice.notice_version}]


def erase_visibility(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(ContactChoice).where(ContactChoice.member_id.in_(member_ids)))
