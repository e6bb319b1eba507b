from collections.abc import Iterable, Mapping
from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock
from infra.database import increment_all
from infra.organisation.topics import ALIASES
from services.campaign.conversations.models import Conversation, TopicCount


def count_topics(
    session: Session, reports: Iterable[Conversation], topics: Mapping[UUID, list[str]]
) -> None:
    """Increment the topic counts for new reports.

    `topics` maps each report id to the report's topics.
    """
    counts: dict[tuple[UUID | None, str], TopicCount] = {}
    for report in reports:
        for topic in {ALIASES.get(word, word) for word in topics[report.id]}:
            key = (report.topic_group, topic)
            if key not in counts:
                counts[key] = TopicCount(
                    topic_group=report.topic_group,
                    topic=topic,
                    unit=report.unit,
                    month=report.held_on.replace(day=1),
                    logged_on=clock.day_of(report.logged_at),
                    conversations=0,
                )
            counts[key].conversations += report.count
    increment_all(session, TopicCount, list(counts.values()), "conversations")
