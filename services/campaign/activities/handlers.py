from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import Service, subscribe
from services.campaign.activities.signup_schemas import SignedUpData, WithdrawnSignupData
from services.campaign.activities.signups import sign_up_prospect, withdraw_public_signup


class SignupHandlers(Service):
    @subscribe("membership.prospect_signed_up.v1")
    def sign_up_prospects(self, session: Session, events: list[Event[SignedUpData]]) -> None:
        # Lock activities in a fixed order, so that two batches cannot deadlock.
        for event in sorted(events, key=lambda event: event.data.activity_id):
            data = event.data
            sign_up_prospect(
                session,
                activity_id=data.activity_id,
                signup_id=data.signup_id,
                prospect_id=data.prospect_id,
            )

    @subscribe("membership.prospect_signup_withdrawn.v1")
    def withdraw_public_signups(
        self, session: Session, events: list[Event[WithdrawnSignupData]]
    ) -> None:
        for event in sorted(events, key=lambda event: event.data.activity_id):
            withdraw_public_signup(
                session, activity_id=event.data.activity_id, signup_id=event.data.signup_id
            )
