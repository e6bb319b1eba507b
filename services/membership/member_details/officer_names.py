"""Saves officers' earlier names, so that the logs show who acted even after a rename or erasure."""

from collections import Counter
from collections.abc import Collection, Mapping
from datetime import date, datetime
from uuid import UUID

from sqlalchemy import LargeBinary, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from infra.database.change_log import ChangeEntry
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.member_details.access_log import Access
from services.membership.member_details.audit_log import AuditEntry
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData, Vault


class OfficerName(Base):
    """An officer's earlier name, encrypted, so that logs show who acted. `id` is the member id."""

    __tablename__ = "officer_name"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    name: Mapped[bytes] = mapped_column(LargeBinary)
    kept_until: Mapped[date]


def list_role_entries(session: Session, member_ids: Collection[UUID]) -> list[AuditEntry]:
    """Return the audit entries which show that a member's records have held an officer's role.

    A role whose every appointment was voided is left out, unless the member has acted since.
    Otherwise two officers could hide who did something, by voiding the role afterwards.
    """
    query = select(AuditEntry).where(AuditEntry.member_id.in_(member_ids))
    entries = session.scalars(query.where(AuditEntry.role.is_not(None))).all()
    counts = Counter((entry.kind, entry.unit, entry.role) for entry in entries)
    voided = [
        entry
        for entry in entries
        if counts["role_voided", entry.unit, entry.role]
        >= max(1, counts["role_started", entry.unit, entry.role])
    ]
    if voided and _has_acted(session, member_ids, since=min(entry.at for entry in voided)):
        return list(entries)
    return [entry for entry in entries if entry not in voided]


def _has_acted(session: Session, member_ids: Collection[UUID], since: datetime) -> bool:
    """Return whether this service's logs have a reading or a change by the member as an officer."""
    subjects = [str(member_id) for member_id in member_ids]
    # A new passkey counts too, since the member may have used it only in another service.
    conditions = (
        (Access.at, Access.who.in_(subjects) & (Access.who_roles != "")),
        (AuditEntry.at, AuditEntry.who.in_(subjects) & (AuditEntry.who_roles != "")),
        (AuditEntry.at, AuditEntry.who.in_(subjects) & (AuditEntry.kind == "passkey_registered")),
        (ChangeEntry.at, ChangeEntry.who.in_(subjects) & (ChangeEntry.who_unit != "")),
    )
    return any(session.scalar(select(exists().where(at >= since, by))) for at, by in conditions)


def keep_officer_name(session: Session, vault: Vault, member: Member) -> None:
    """Save an officer's name before it changes. If a name is already saved, extend its expiry."""
    entries = list_role_entries(session, [member.id])
    if member.personal and any(entry.kind == "role_started" for entry in entries):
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
