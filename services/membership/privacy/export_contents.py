"""Lists the sections of a person's data export. A feature that stores personal data adds its own.

An export is a JSON object of named sections, most of which are lists of rows:

    {"member": {"id": ..., "personal": {"name": ...}}, "transfers": [...], "calls": [...], ...}

`export.py` builds it. The two response classes only describe its shape in the API's documentation.
They are generated from the lists of sections, so that a new section appears there.
"""

from collections.abc import Callable, Mapping
from dataclasses import make_dataclass
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.export_sections import Section
from infra.contracts.privacy import EXPORT_PERSON, Rows
from infra.database import Base
from services.membership.importing.row_lists import export_import_rows
from services.membership.joining.applications.queries import export_applications
from services.membership.joining.petitions.signers import export_signatures
from services.membership.joining.prospects.asks import RecruitmentContact
from services.membership.joining.prospects.retention import FORM_REQUESTS, export_prospects
from services.membership.member_details.audit_log import export_audit
from services.membership.member_details.contact_flags import export_flags
from services.membership.member_details.member_history import PastMembership, Transfer
from services.membership.member_details.officer_names import export_officer_name
from services.membership.member_details.vault import Vault
from services.membership.panel.use_cases import export_panel
from services.membership.privacy.readers import export_accesses
from services.membership.register.address_retention import (
    export_address_requests,
    export_sign_in_changes,
)
from services.membership.register.fee_system.retention import export_changes
from services.membership.register.lapses.endings import export_ended_lapse
from services.membership.register.merging.snapshots import export_details
from services.membership.register.unions.union_contacts import export_union_consent
from services.membership.roles.member_changes import export_roles
from services.membership.roles.nominee_privacy import export_nominations
from services.membership.roles.willingness import export_consents
from services.membership.welcome.calls import export_calls
from services.membership.welcome.contacts import export_visibility
from services.membership.welcome.journeys import export_journey
from services.membership.welcome.mentorship_upkeep import export_mentorships

ExportRows = Callable[[Session, Vault, UUID], list[Mapping[str, object]]]

PROSPECT_SECTIONS = {
    "asks": Section(
        select(RecruitmentContact.asked_on, RecruitmentContact.answer, RecruitmentContact.voided),
        RecruitmentContact.prospect_id,
    ),
    "form_requests": FORM_REQUESTS,
}

FORMS = {"applications": export_applications, "signatures": export_signatures}
"""The functions that export the joining forms and petition signatures that a person has sent."""


def columns_of(row: Base) -> Mapping[str, object]:
    return {column.key: getattr(row, column.key) for column in row.__table__.columns}


def export_past_memberships(
    session: Session, _: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    query = select(PastMembership).where(PastMembership.member_id == member_id)
    rows = session.scalars(query.order_by(PastMembership.number))
    return [{**columns_of(row), "joined_on": row.joined} for row in rows]


def export_transfers(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(Transfer).where(Transfer.member_id == member_id)
    return [columns_of(row) for row in session.scalars(query.order_by(Transfer.id))]


EXPORTS: Mapping[str, ExportRows] = {
    "past_memberships": export_past_memberships,
    "transfers": export_transfers,
    "sign_in_changes": export_sign_in_changes,
    "address_requests": export_address_requests,
    "unsent_changes": export_changes,
    "ended_lapse": export_ended_lapse,
    "officer_name": export_officer_name,
    "import_rows": export_import_rows,
    "prospects": export_prospects,
    "held_roles": export_roles,
    "mentorships": export_mentorships,
    "willingness": export_consents,
    "nominations": export_nominations,
    "union_contact": export_union_consent,
    "visibility": export_visibility,
    "calls": export_calls,
    "journey": export_journey,
    "panel": export_panel,
    "contact_flags": export_flags,
    "merges": export_details,
    "access_log": export_accesses,
    "audit": export_audit,
}
"""Maps each section of a member's data export to the function that returns its rows."""


# The fields that the route adds: one for each other service, and the names of the units.
_COMMON_FIELDS = [
    *((name, Mapping[str, Rows]) for name in EXPORT_PERSON),
    ("unit_names", Mapping[str, str]),
]


ExportResponse = make_dataclass(
    "ExportResponse",
    [
        ("member", Mapping[str, object]),
        *((name, Rows) for name in ("merged", *EXPORTS, *FORMS)),
        ("mentions", Mapping[str, Rows]),
        *_COMMON_FIELDS,
    ],
)
"""Everything stored about a member: a list for each feature, and an object for each service."""

ProspectExportResponse = make_dataclass(
    "ProspectExportResponse",
    [
        ("prospect", Mapping[str, object]),
        *((name, Rows) for name in (*PROSPECT_SECTIONS, *FORMS, "contact_flags", "access_log")),
        ("changes", Rows),  # `read_sections` always adds the change log.
        *_COMMON_FIELDS,
    ],
)
