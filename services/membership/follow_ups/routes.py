from functools import partial
from uuid import UUID

from infra import clock
from infra.database.paging import Page
from infra.http import Created, route
from infra.validation.query_strings import UnitPageQuery, UnitQuery
from services.membership.dependencies import MembershipRoutesBase
from services.membership.follow_ups import queries, schemas, use_cases
from services.membership.follow_ups.models import FollowUp
from services.membership.follow_ups.support_needs import get_support_need, list_support_needs
from services.membership.units.use_cases import get_unit


class FollowUpRoutes(MembershipRoutesBase):
    @route("GET", "/support-needs", "membership:read")
    def list_support_needs(self, query: UnitQuery) -> Page[schemas.NeedResponse]:
        """List child units in order of their need for support."""
        with self.read_only_in(query.unit) as (session, tree):
            return Page(list_support_needs(session, tree, query.unit, clock.today()), None)

    @route("GET", "/units/<code>/support-need", "membership:read")
    def get_support_need(self, code: str) -> schemas.NeedResponse:
        """Show how much support one unit needs."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, get_unit(session, code).code)
            return get_support_need(session, tree, code, clock.today())

    @route("GET", "/follow-ups", "membership:read")
    def list_follow_ups(self, query: UnitPageQuery) -> Page[schemas.ListedFollowUp]:
        """List the open and ended follow-ups of a unit and its descendants, latest first."""
        vault = self.open_vault()
        with self.read_only_in(query.unit) as (session, tree):
            return queries.list_follow_ups(session, tree, query, vault)

    @route("POST", "/follow-ups", "membership:appoint")
    def start_follow_up(self, body: schemas.FollowUpRequest) -> Created[schemas.FollowUpResponse]:
        """Record the support that was agreed for a unit."""
        vault = self.open_vault()
        with self.transaction_in(body.unit) as (session, tree):
            reaches = partial(self.caller.reaches, tree)
            follow_up, new = use_cases.create_follow_up(session, tree, body, vault, reaches)
        return Created(queries.decrypt_follow_up(vault, follow_up), new)

    @route("POST", "/follow-ups/<uuid:follow_up_id>/end", "membership:appoint")
    def end_follow_up(
        self, follow_up_id: UUID, body: schemas.FollowUpEndRequest
    ) -> schemas.FollowUpResponse:
        """End a follow-up."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            follow_up = self.get_reachable(session, FollowUp, follow_up_id, lock=True)
            follow_up.end(body.ended_on)
        return queries.decrypt_follow_up(vault, follow_up)

    @route("POST", "/follow-ups/<uuid:follow_up_id>/reopen", "membership:appoint")
    def reopen_follow_up(
        self, follow_up_id: UUID, body: schemas.FollowUpUndoRequest
    ) -> schemas.FollowUpResponse:
        """Undo the end of a follow-up."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            follow_up = self.get_reachable(session, FollowUp, follow_up_id, lock=True)
            follow_up.reopen()
        return queries.decrypt_follow_up(vault, follow_up)

    @route("POST", "/follow-ups/<uuid:follow_up_id>/void", "membership:appoint")
    def void_follow_up(
        self, follow_up_id: UUID, body: schemas.FollowUpUndoRequest
    ) -> schemas.FollowUpResponse:
        """Void a follow-up that was a mistake, and delete its text.

        If it was made from above, the caller needs access to the unit `counted_for`.
        """
        vault = self.open_vault()
        with self.database.transaction() as session:
            follow_up = self.get_reachable(session, FollowUp, follow_up_id, lock=True)
            self.authorise_unit(session, follow_up.counted_for or follow_up.unit)
            use_cases.void_follow_up(session, follow_up)
        return queries.decrypt_follow_up(vault, follow_up)
