"""Saves officers' earlier names, so that the logs show who acted even after a rename or erasure."""

from collections.abc import Collection, Mapping
from datetime import date
from uuid import UUID

from sqlalchemy import LargeBinary, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.member_details.audit_log import AuditEntry
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData, Vault


class OfficerName(Base):
    """An officer's earlier name, encrypted, so that logs show who acted. `id` is the member id."""

    __tablename__ = "officer_name"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    name: Mapped[bytes] = mapped_column(LargeBinary)
    kept_until: Mapped[date]


def keep_officer_name(session: Session, vault: Vault, member: Member) -> None:
    """Save an officer's name before it changes. If a name is already saved, extend its expiry."""
    appointed_condition = exists().where(
        AuditEntry.member_id == member.id, AuditEntry.kind == "role_started"
    )
    if member.personal and session.scalar(select(appointed_condition)):
        name = vault.encrypt(PersonalData(name=vault.decrypt(member.personal)["name"]))
        row = {"id": member.id, "name": name, "kept_until": clock.today() + RETENTION.officer_names}
        upsert_all(session, OfficerName, [row], overwrite=["kept_until"])


def forget_unchanged_name(session: Session, vault: Vault, member: Member) -> None:
    """Delete the saved name if the member has that name again."""
    kept = session.get(OfficerName, member.id)
    if kept and vault.decrypt(kept.name)["name"] == vault.decrypt(member.personal)["name"]:
        session.delete(kept)


def erase_officer_names(session: Session, member_ids: Collection[UUID]) -> None:
    session.execute(delete(OfficerName).where(OfficerName.id.in_(member_ids)))


def delete_old_names(session: Session) -> None:
    session.execute(delete(OfficerName).where(OfficerName.kept_until < clock.today()))


def export_officer_name(
    session: Session, vault: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    kept = session.get(OfficerName, member_id)
    return [{"name": vault.decrypt(kept.name).get("name")}] if kept else []
