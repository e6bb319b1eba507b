from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import Service, subscribe
from services.membership.correspondence.schemas import BounceData, CallChoiceData
from services.membership.correspondence.use_cases import apply_bounces, apply_call_choices


class CorrespondenceHandlers(Service):
    @subscribe("mail.address_bounced.v1")
    def follow_bounces(self, session: Session, events: list[Event[BounceData]]) -> None:
        apply_bounces(session, (event.data for event in events))

    @subscribe("mail.call_choice_changed.v1")
    def follow_call_choices(self, session: Session, events: list[Event[CallChoiceData]]) -> None:
        apply_call_choices(session, (event.data for event in events))
