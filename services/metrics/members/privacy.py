"""The personal data that this service needs to count each office holder and prospect once."""

from sqlalchemy import select

from infra.contracts.export_sections import Section
from services.metrics.counting.leader_counts import CountedOffer
from services.metrics.counting.officers import CountedRole
from services.metrics.counting.prospects_asked import CountedAsk

SECTIONS = {
    "roles": Section(
        select(
            CountedRole.started_on,
            CountedRole.ended_on,
            CountedRole.term_changes,
            CountedRole.role,
            CountedRole.unit,
        ),
        CountedRole.member_id,
        CountedRole.holder_id,
    ),
    "leader_offers": Section(
        select(CountedOffer.offered_on, CountedOffer.completed_on).where(
            CountedOffer.offered_on.is_not(None) | CountedOffer.completed_on.is_not(None)
        ),
        CountedOffer.member_id,
    ),
    "counted_asks": Section(select(CountedAsk.asks), CountedAsk.prospect_id),
}
