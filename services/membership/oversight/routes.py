from infra.database.paging import Page
from infra.http import route
from infra.validation.query_strings import UnitPageQuery
from services.membership.dependencies import MembershipRoutesBase
from services.membership.oversight.queries import list_audit
from services.membership.oversight.schemas import AuditResponse


class AuditRoutes(MembershipRoutesBase):
    @route("GET", "/audit", "membership:appoint")
    def list_audit(self, query: UnitPageQuery) -> Page[AuditResponse]:
        """List what was done with posts and personal data in a unit and below, newest first.

        Names need the scope `membership:contacts`. They are not recorded in the access log.
        """
        vault = self.open_vault()
        with self.read_only_in(query.unit) as (session, tree):
            return list_audit(session, vault, tree, query, self.caller)
