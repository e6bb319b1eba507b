"""Finds the first year in which the party used Samtal. Earlier years have no results to judge."""

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.programme.counters import OWN
from infra.programme.tree import ROOT
from infra.programme.vocabulary import WELCOME_CALL
from services.metrics.counting.queries import first_year_with
from services.metrics.goals.schemas import FIRST_YEAR
from services.metrics.goals.targets.models import Target

REPORTED_MEASURES = {
    "conversations": "conversations.",
    "activities": "activities.",
    "courses": "courses.",
}
"""The work that somebody must report. An import of the register adds none of it."""

SIGNS_OF_USE = (*REPORTED_MEASURES.values(), f"{OWN}.")
"""The measures that show that the party used Samtal in a year: that work, and its own counters."""


def first_year(session: Session) -> int:
    """Return the first year for which the party has any statistics.

    It is the earliest of the year in which Samtal was installed, the first year with a target, and
    the first year with reported data. Imported members' join dates do not count as data.
    """
    measures = [*SIGNS_OF_USE, f"{WELCOME_CALL}.due"]
    years = [
        year_of_installation(session),
        first_year_with(session, ROOT, measures),
        session.scalar(select(func.min(Target.year))),
    ]
    return max(FIRST_YEAR, min(year for year in years if year))


def year_of_installation(session: Session) -> int:
    # The feed's single head row is created together with the service's database.
    return clock.day_of(session.scalars(select(FeedHead.created_at)).one()).year
