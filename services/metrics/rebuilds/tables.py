"""The tables that are refilled when the counters are rebuilt."""

from infra.database import Base
from infra.organisation.units import Unit
from services.metrics.counters.models import DayCounter, UnitVersion, YearCounter
from services.metrics.counting.activities import CountedActivity
from services.metrics.counting.assignments import Assignment
from services.metrics.counting.commitments import CountedCommitment
from services.metrics.counting.leader_education import CountedOffer
from services.metrics.counting.merged_members import MergedMember
from services.metrics.counting.obligations import CountedObligation
from services.metrics.counting.panel_answers import PanelCount
from services.metrics.counting.prospects_asked import CountedAsk
from services.metrics.counting.reported_totals import ReportedSegment, ReportedYear

REBUILT_TABLES: tuple[type[Base], ...] = (
    Unit,
    UnitVersion,
    CountedActivity,
    CountedAsk,
    Assignment,
    CountedCommitment,
    MergedMember,
    CountedObligation,
    CountedOffer,
    DayCounter,
    PanelCount,
    ReportedSegment,
    ReportedYear,
    YearCounter,
)
"""Every table that the event handlers write."""
