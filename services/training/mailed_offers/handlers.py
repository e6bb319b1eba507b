from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import Service, subscribe
from services.training.mailed_offers.schemas import MailedOfferData
from services.training.mailed_offers.use_cases import store_mailed_offers


class MailedOfferHandlers(Service):
    @subscribe("mail.course_offered.v1")
    def record_mailed_offers(self, session: Session, events: list[Event[MailedOfferData]]) -> None:
        store_mailed_offers(session, events)

    @subscribe("mail.course_offer_bounced.v1")
    def withdraw_bounced_offers(
        self, session: Session, events: list[Event[MailedOfferData]]
    ) -> None:
        store_mailed_offers(session, events, bounced=True)
