"""Exports everything stored about one person."""

from collections.abc import Callable, Mapping
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Base
from infra.database.queries import get_row
from services.membership.addresses.use_cases import export_address_changes
from services.membership.assignments.use_cases import export_assignments
from services.membership.audit.queries import export_audit
from services.membership.contact_marks.use_cases import export_marks
from services.membership.duplicates.merge_details import export_details
from services.membership.duplicates.queries import merged_ids_of
from services.membership.journeys.use_cases import export_journey
from services.membership.member_calls.use_cases import export_calls
from services.membership.members.field_rules import COLUMNS, ENCRYPTED
from services.membership.members.models import Member, PastMembership, Transfer
from services.membership.mentorships.use_cases import export_mentorships
from services.membership.panel.use_cases import export_panel
from services.membership.personal_data.vault import Vault
from services.membership.privacy.readers import export_accesses
from services.membership.prospects.retention import export_prospects
from services.membership.tasks.consents import export_consents

ExportRows = Callable[[Session, Vault, UUID], list[Mapping[str, object]]]


def export_past_memberships(
    session: Session, _: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    query = select(PastMembership).where(PastMembership.member_id == member_id)
    return [_columns(row) for row in session.scalars(query.order_by(PastMembership.number))]


def export_transfers(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(Transfer).where(Transfer.member_id == member_id)
    return [_columns(row) for row in session.scalars(query.order_by(Transfer.id))]


EXPORTS: Mapping[str, ExportRows] = {
    "past_memberships": export_past_memberships,
    "transfers": export_transfers,
    "address_changes": export_address_changes,
    "prospects": export_prospects,
    "assignments": export_assignments,
    "mentorships": export_mentorships,
    "willingness": export_consents,
    "calls": export_calls,
    "journey": export_journey,
    "panel": export_panel,
    "contact_marks": export_marks,
    "merges": export_details,
    "access_log": export_accesses,
    "audit": export_audit,
}
"""Each function returns one feature's rows about a member."""


def export_member(session: Session, vault: Vault, member_id: UUID) -> Mapping[str, object]:
    """Return all data on a member and their merged duplicates, in ExportResponse format."""
    ids = merged_ids_of(session, member_id)
    members = [_member_fields(vault, get_row(session, Member, each)) for each in ids]
    rows = {
        name: [row for each in ids for row in export_rows(session, vault, each)]
        for name, export_rows in EXPORTS.items()
    }
    return {"member": members[0], "merged": members[1:], **rows}


def _member_fields(vault: Vault, member: Member) -> Mapping[str, object]:
    names = [column.key for column in Member.__table__.columns if COLUMNS[column.key].exported]
    personal = vault.decrypt(member.personal)
    return {
        **{name: getattr(member, name) for name in names},
        "personal": {name: personal.get(name) for name in ENCRYPTED},
    }


def _columns(row: Base) -> Mapping[str, object]:
    return {column.key: getattr(row, column.key) for column in row.__table__.columns}
