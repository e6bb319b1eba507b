from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.security.caller import Caller
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.audit.models import AuditEntry
from services.membership.members.officers import Names
from services.membership.oversight.schemas import AuditResponse
from services.membership.personal_data.scopes import CONTACTS_SCOPE
from services.membership.personal_data.vault import Vault


def list_audit(
    session: Session, vault: Vault, tree: Tree, query: UnitPageQuery, caller: Caller
) -> Page[AuditResponse]:
    statement = select(AuditEntry).where(is_within(AuditEntry.unit, tree, query.unit))
    entries = page(session, statement, (AuditEntry.at, AuditEntry.id), query)
    ids = [one for each in entries.items for one in (each.actor_id, each.member_id)]
    names = Names(session, vault, ids if CONTACTS_SCOPE in caller.scopes else ())
    return Page([_describe(each, names, tree, caller) for each in entries.items], entries.next)


def _describe(entry: AuditEntry, names: Names, tree: Tree, caller: Caller) -> AuditResponse:
    """Describe an entry. Who held a post in the caller's units is named even after moving away."""
    name, unit = names.of(entry.member_id), tree.get(entry.unit)
    if name and entry.member_id and entry.kind in ("member_exported", "member_erased"):
        name = name if caller.reaches(tree, names.unit_of(entry.member_id)) else None
    return from_attributes(
        AuditResponse,
        entry,
        unit_name=unit.name if unit else None,
        member_name=name,
        actor=names.officer(tree, entry),
    )
