from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.errors import Forbidden
from infra.http import Created, route
from infra.service import Service
from services.campaign.activities import queries, signup_schemas
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.signups import cancel_signup, get_signup, list_signups, sign_up
from services.campaign.members.known_members import units_of_members


class SignupRoutes(Service):
    @route(
        "POST",
        "/activities/<uuid:activity_id>/signups",
        "campaign:write",
        response=signup_schemas.SignupResponse,
    )
    def sign_up(self, activity_id: UUID, body: signup_schemas.SignupRequest) -> Created[Signup]:
        """Sign up a member or a prospect. If the activity is full, they join the waiting list.

        If the activity is open to the public, callers from other units can also sign up their own
        members.
        """
        with self.database.transaction() as session:
            activity = queries.get_activity(session, activity_id, lock=True)
            self._authorise_signup(session, activity, body.member_id)
            return Created(*sign_up(session, activity, body))

    @route(
        "GET",
        "/activities/<uuid:activity_id>/signups",
        "campaign:read",
        response=signup_schemas.SignupResponse,
    )
    def list_signups(self, activity_id: UUID, query: signup_schemas.SignupsQuery) -> Page[Signup]:
        """List an activity's sign-ups in sign-up order."""
        with self.database.read_only() as session:
            activity = self.get_reachable(session, Activity, activity_id)
            return list_signups(session, activity, query)

    @route(
        "POST",
        "/activities/<uuid:activity_id>/signups/<uuid:signup_id>/cancel",
        "campaign:write",
        response=signup_schemas.SignupResponse,
    )
    def cancel_signup(
        self, activity_id: UUID, signup_id: UUID, body: signup_schemas.SignupCancelRequest
    ) -> Signup:
        """Cancel a sign-up. The seat goes to the first person on the waiting list."""
        with self.database.transaction() as session:
            activity = queries.get_activity(session, activity_id, lock=True)
            signup = get_signup(session, activity, signup_id)
            self._authorise_signup(session, activity, signup.member_id)
            return cancel_signup(session, activity, signup_id)

    def _authorise_signup(
        self, session: Session, activity: Activity, member_id: UUID | None
    ) -> None:
        """Raise Forbidden unless the token covers the activity's unit.

        If the activity is open to the public, a token for the member's unit is also accepted.
        """
        tree = self.unit_tree(session)
        if activity.open and not self.caller.reaches(tree, activity.unit) and member_id is not None:
            unit = units_of_members(session, [member_id]).get(member_id)
            if unit is None or not self.caller.reaches(tree, unit):
                raise Forbidden("The token does not reach the member's unit. Use one that does.")
        else:
            self.caller.must_reach(tree, activity.unit)
