from collections.abc import Mapping
from uuid import UUID

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from services.membership.audit.models import AuditEntry
from services.membership.personal_data.vault import Vault


def export_audit(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    """Return what was done to the member and by the member, without the other person."""
    query = select(AuditEntry).where(
        or_(AuditEntry.member_id == member_id, AuditEntry.who == str(member_id))
    )
    return [
        {
            "at": each.at,
            "kind": each.kind,
            "unit": each.unit,
            "post": each.post,
            "is_by_member": each.actor_id == member_id,
            "is_about_member": each.member_id == member_id,
        }
        for each in session.scalars(query.order_by(AuditEntry.at, AuditEntry.id))
    ]
