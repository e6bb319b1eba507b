from collections.abc import Collection, Mapping
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from services.membership.contact_marks.models import BouncedAddress, CallChoice


def copy_bounces(session: Session, new_ids: Mapping[UUID, UUID]) -> None:
    """Copy bounces from people's old ids, which are the keys, to their new ids.

    Mail carries the choice about calls to a new id itself, and publishes it.
    """
    rows = session.scalars(select(BouncedAddress).where(BouncedAddress.person_id.in_(new_ids)))
    copies = [{"person_id": new_ids[row.person_id], "email_mark": row.email_mark} for row in rows]
    insert_ignore(session, BouncedAddress, copies, "person_id")


def merge_bounces(session: Session, from_id: UUID, into_id: UUID) -> None:
    """The duplicate keeps its rows, so they are right again if the merge is voided."""
    copy_bounces(session, {from_id: into_id})


def delete_marks(session: Session, person_ids: Collection[UUID]) -> None:
    for model in (BouncedAddress, CallChoice):
        session.execute(delete(model).where(model.person_id.in_(person_ids)))


def erase_marks(session: Session, member_id: UUID) -> None:
    delete_marks(session, [member_id])


def export_marks(session: Session, _vault: object, member_id: UUID) -> list[Mapping[str, object]]:
    """Return a row for each address that bounced, and one for the choice about calls."""
    bounces = session.scalars(select(BouncedAddress).where(BouncedAddress.person_id == member_id))
    rows: list[Mapping[str, object]] = [{"kind": "bounced_address"} for _ in bounces]
    if choice := session.get(CallChoice, member_id):
        rows.append({"kind": "call_choice", "do_not_call": choice.do_not_call})
    return rows
