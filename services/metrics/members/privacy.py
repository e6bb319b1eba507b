"""What metrics stores about a person: only what it needs to count each elected leader once."""

from sqlalchemy import select

from infra.domain.privacy.sections import Section
from services.metrics.counting.leader_education import CountedOffer
from services.metrics.counting.officers import Assignment
from services.metrics.counting.prospects_asked import CountedAsk

SECTIONS = {
    "posts": Section(
        select(Assignment.started_on, Assignment.ended_on, Assignment.role, Assignment.unit),
        Assignment.member_id,
        Assignment.holder_id,
    ),
    "leader_offers": Section(
        select(CountedOffer.offered_on, CountedOffer.completed_on), CountedOffer.member_id
    ),
    "counted_asks": Section(select(CountedAsk.asks), CountedAsk.prospect_id),
}
