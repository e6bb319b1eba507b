from dataclasses import replace
from functools import partial
from uuid import UUID

from infra import clock
from infra.database.paging import Page
from infra.http import Created, route
from infra.validation.query_strings import UnitQuery
from services.membership.dependencies import MembershipRoutesBase
from services.membership.follow_ups import queries, schemas, use_cases
from services.membership.follow_ups.models import FollowUp
from services.membership.follow_ups.support_needs import list_support_needs


class FollowUpRoutes(MembershipRoutesBase):
    @route("GET", "/follow-ups", "membership:read")
    def list_support_needs(self, query: UnitQuery) -> Page[schemas.NeedResponse]:
        """List child units in order of their need for support, with their open follow-ups."""
        vault = self.open_vault()
        with self.read_only_in(query.unit) as (session, tree):
            needs = list_support_needs(session, tree, query.unit, clock.today())
            follow_ups = queries.open_follow_ups(session, tree.subtree(query.unit))
        items = []
        for need in needs:
            of_unit = [each for each in follow_ups if tree.within(each.unit, need.unit)]
            decrypted = [queries.decrypt_follow_up(vault, follow_up) for follow_up in of_unit]
            items.append(replace(need, follow_ups=decrypted))
        return Page(items, None)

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
