from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import Service, subscribe
from services.campaign.activities.signup_schemas import SignedUpData, WithdrawnSignupData
from services.campaign.activities.signups import sign_up_prospect, withdraw_public_signup


class SignupHandlers(Service):
    @subscribe("membership.prospect_signed_up.v1", SignedUpData)
    def sign_up_prospects(self, session: Session, events: list[Event]) -> None:
        # Lock activities in a fixed order, so that two batches cannot deadlock.
        for event in sorted(events, key=lambda event: event.data["activity_id"]):
            sign_up_prospect(session, **event.data)

    @subscribe("membership.prospect_signup_withdrawn.v1", WithdrawnSignupData)
    def withdraw_public_signups(self, session: Session, events: list[Event]) -> None:
        for event in sorted(events, key=lambda event: event.data["activity_id"]):
            withdraw_public_signup(session, **event.data)
