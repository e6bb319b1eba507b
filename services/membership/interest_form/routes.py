from uuid import UUID

from infra.http import route
from services.membership.dependencies import MembershipRoutesBase
from services.membership.interest_form import schemas, use_cases
from services.membership.prospects.models import Prospect

MAX_BODY = 2000


class InterestRoutes(MembershipRoutesBase):
    @route("POST", "/interest", None, max_body=MAX_BODY)
    def register_interest(self, body: schemas.InterestRequest) -> schemas.InterestResponse:
        """Ask to be contacted by an officer of the unit.

        A unit accepts 200 requests in 24 hours. Further requests get status 429.
        """
        vault = self.open_vault()
        with self.database.transaction() as session:
            tree = self.unit_tree(session, lock=True)
            use_cases.register_interest(session, tree, body, vault)
        return schemas.InterestResponse()

    @route("POST", "/interest/withdraw", None, max_body=MAX_BODY)
    def withdraw_interest(self, body: schemas.WithdrawalRequest) -> schemas.InterestResponse:
        """Withdraw the form request that was sent with this key. Other requests are kept."""
        with self.database.transaction() as session:
            use_cases.withdraw_interest(session, body.key)
        return schemas.InterestResponse()

    @route("POST", "/prospects/<uuid:prospect_id>/discard", "membership:welcome")
    def discard_interest(
        self, prospect_id: UUID, body: schemas.DiscardRequest
    ) -> schemas.InterestResponse:
        """Discard a prospect's public form requests and sign-ups as spam.

        The prospect is also erased and removed from the recruitment statistics, unless an officer
        has registered the same person.
        """
        with self.database.transaction() as session:
            prospect = self.get_reachable(session, Prospect, prospect_id, lock=True)
            use_cases.discard_requests(session, prospect)
        return schemas.InterestResponse()
