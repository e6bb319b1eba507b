from collections.abc import Mapping
from uuid import UUID

from sqlalchemy import delete, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import insert_ignore
from infra.database.paging import page_of_rows
from infra.database.queries import is_within
from infra.errors import Conflict
from infra.organisation.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.contact_marks.queries import refuses_calls
from services.membership.members.models import Member
from services.membership.personal_data.contacts import contact_of
from services.membership.personal_data.vault import Vault
from services.membership.union_contacts.models import UnionConsent
from services.membership.union_contacts.schemas import UnionContact, UnionContactsResponse


def set_union_consent(session: Session, member: Member, *, agreed: bool) -> None:
    """Store or withdraw the consent. The caller must hold the member's row lock."""
    if not agreed:
        erase_union_consent(session, member.id)
    elif member.status != "member":
        raise Conflict("Only present members can agree to be contacted.")
    else:
        row = {"member_id": member.id, "consent_at": clock.now()}
        insert_ignore(session, UnionConsent, [row], "member_id")


def list_union_contacts(
    session: Session, vault: Vault, tree: Tree, query: UnitPageQuery
) -> UnionContactsResponse:
    """Return the present members who agreed, latest first. The caller must log the access."""
    agreed = (
        select(UnionConsent.member_id, UnionConsent.consent_at, Member.unit)
        .join(Member, Member.id == UnionConsent.member_id)
        .where(Member.is_current(), Member.is_visible())
        .where(is_within(Member.unit, tree, query.unit))
    )
    details = agreed.add_columns(Member.personal, refuses_calls(Member.id).label("refuses_calls"))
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
    return [] if consent is None else [{"consent_at": consent.consent_at}]


def erase_union_consent(session: Session, member_id: UUID) -> None:
    session.execute(delete(UnionConsent).filter_by(member_id=member_id))
