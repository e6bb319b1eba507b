from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import Service, subscribe
from services.membership.vocabulary.schemas import TopicData
from services.membership.vocabulary.use_cases import add_interests


class VocabularyHandlers(Service):
    @subscribe("campaign.topic_added.v1")
    def add_topics(self, session: Session, events: list[Event[TopicData]]) -> None:
        add_interests(session, {event.data.word for event in events})
