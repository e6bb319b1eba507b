"""Appoints harassment contacts, and submits and reads reports."""

from uuid import UUID, uuid4

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.validation.query_strings import Paging
from services.membership.member_details.vault import Vault
from services.membership.privacy.harassment import (
    HarassmentReportRequest,
    list_reports,
    name_contacts,
    report_harassment,
)

ALL = Paging(limit=100, cursor=None)


def name(database: Database, unit: str, *members: UUID) -> None:
    """Appoint the given members as the unit's harassment contacts."""
    with database.transaction() as session:
        name_contacts(session, load_tree(session), unit, members)


def report(database: Database, vault: Vault, request: HarassmentReportRequest) -> bool:
    """Submit a harassment report. Returns False if the same report already exists."""
    with database.transaction() as session:
        return report_harassment(session, vault, request)[1]


def report_request(unit: str = "SE") -> HarassmentReportRequest:
    """Build a harassment report request."""
    return HarassmentReportRequest(id=uuid4(), unit=unit, text="Det som hände.")


def readable(database: Database, subject: UUID) -> list[UUID]:
    """Return the ids of the reports that the user `subject` can read."""
    with database.read_only() as session:
        return [each.id for each in list_reports(session, subject, ALL).items]
