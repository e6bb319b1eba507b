"""Members who agreed to be contacted about union work."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from sqlalchemy import ForeignKey, delete, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, invalid
from infra.database import Base, UtcDateTime, insert_ignore
from infra.database.paging import page_of_rows
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.fields import UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.member_details.contact_flags import calls_refused_condition
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import contact_of


class UnionConsent(Base):
    """A member's consent to be contacted about trade union work. Their union is not stored here.

    When duplicates are merged, the consent is not copied to the remaining record. If the two were
    different people, that would expose the contact details of somebody who never agreed.
    """

    __tablename__ = "union_consent"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), primary_key=True)
    consent_at: Mapped[datetime] = mapped_column(UtcDateTime)
    notice_version: Mapped[int | None]


@dataclass(frozen=True, kw_only=True)
class UnionChoice:
    """Whether union leaders may see the member's name, phone number and e-mail address."""

    agreed: bool


@dataclass(frozen=True, kw_only=True)
class UnionContact:
    """A member to contact about union work. `phone` is null if they want no calls."""

    member_id: UUID
    unit: UnitCode
    consent_at: datetime
    name: str | None
    phone: str | None
    email: str | None


@dataclass(frozen=True, kw_only=True)
class UnionContactsResponse:
    items: list[UnionContact]
    next: str | None
    total: int


def set_union_consent(
    session: Session, member: Member, *, agreed: bool, notice_version: int | None = None
) -> None:
    """Store or withdraw the consent. The caller must hold the member's row lock.

    `notice_version` is None if an officer records the consent, because Samtal showed no notice.
    """
    if agreed and not PROGRAMME.features.trade_unions:
        raise invalid("agreed", "This organisation does no union work. Send false, or nothing.")
    if not agreed:
        erase_union_consent(session, member.id)
    elif member.status != "member":
        raise Conflict("not_current_member", "Only present members can agree to be contacted.")
    else:
        member.check_no_code_name()
        row = {"member_id": member.id, "consent_at": clock.now(), "notice_version": notice_version}
        insert_ignore(session, UnionConsent, [row], returning="member_id")


def list_union_contacts(
    session: Session, vault: Vault, tree: Tree, query: UnitPageQuery
) -> UnionContactsResponse:
    """Return the current members who agreed to be contacted about union work, latest first.

    The result has contact details, so the caller must write the members' access logs.
    """
    agreed = (
        select(UnionConsent.member_id, UnionConsent.consent_at, Member.unit)
        .join(Member, Member.id == UnionConsent.member_id)
        .where(Member.current_condition())
        .where(subtree_condition(Member.unit, tree, query.unit))
    )
    details = agreed.add_columns(
        Member.personal, calls_refused_condition(Member.id).label("refuses_calls")
    )
    page = page_of_rows(session, details, (UnionConsent.consent_at, UnionConsent.member_id), query)
    items = []
    for row in page.items:
        contact = contact_of(vault.decrypt(row.personal))
        phone = None if row.refuses_calls else contact.phone
        items.append(
            from_attributes(UnionContact, row, name=contact.name, email=contact.email, phone=phone)
        )
    total = session.scalar(select(func.count()).select_from(agreed.subquery())) or 0
    return UnionContactsResponse(items=items, next=page.next, total=total)


def export_union_consent(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    consent = session.get(UnionConsent, member_id)
    if consent is None:
        return []
    return [{"consent_at": consent.consent_at, "notice_version": consent.notice_version}]


def erase_union_consent(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(UnionConsent).where(UnionConsent.member_id.in_(member_ids)))
