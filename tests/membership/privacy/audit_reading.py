"""Reads the audit log, for the tests of what it shows."""

from infra.database import Database
from infra.database.change_queries import UnitChangeLogQuery
from infra.domain.organisation.units import load_tree
from infra.security import context
from infra.security.caller import Caller
from services.membership.member_details.vault import Vault
from services.membership.privacy.audit import AuditResponse, list_audit


def audit(
    database: Database, vault: Vault, unit: str = "1280", scope: str = "membership:contacts"
) -> list[AuditResponse]:
    """Return the audit as the unit's chair sees it, but oldest first."""
    caller = Caller("chair", frozenset([scope]), unit, 0)
    query = UnitChangeLogQuery(unit=unit, limit=100, cursor=None)
    with context.use_context(context.NOTHING.of("chair", unit)), database.read_only() as session:
        return [*reversed(list_audit(session, vault, load_tree(session), query, caller, []).items)]
