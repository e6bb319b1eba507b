from infra.http import route
from services.membership.dependencies import MembershipRoutesBase
from services.membership.interest_form import schemas, use_cases

MAX_BODY = 2000


class InterestRoutes(MembershipRoutesBase):
    @route("POST", "/interest", None, max_body=MAX_BODY)
    def register_interest(self, body: schemas.InterestRequest) -> schemas.InterestResponse:
        """Ask to be contacted. An officer of the unit calls or writes."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            tree = self.unit_tree(session, lock=True)
            use_cases.register_interest(session, tree, body, vault)
        return schemas.InterestResponse()

    @route("POST", "/interest/withdraw", None, max_body=MAX_BODY)
    def withdraw_interest(self, body: schemas.WithdrawalRequest) -> schemas.InterestResponse:
        """Delete the details that a person sent with the same key."""
        with self.database.transaction() as session:
            use_cases.withdraw_interest(session, body.key)
        return schemas.InterestResponse()
