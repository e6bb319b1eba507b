"""Decides which years have an annual report, and which year is shown by default."""

from datetime import date

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.programme.vocabulary import WELCOME_CALL
from services.metrics.counting.queries import first_year_with, matches, values_in_year
from services.metrics.goals.pace import Period
from services.metrics.goals.schemas import FIRST_YEAR
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.models import Target
from services.metrics.reports import subtree


def first_year(session: Session) -> int:
    """Return the first year for which the party has any statistics.

    It is the earliest of the year in which Samtal was installed, the first year with a target, and
    the first year with reported data. Imported members' join dates do not count as data.
    """
    measures = [*subtree.REPORTED_MEASURES.values(), f"{WELCOME_CALL}.due"]
    years = [
        _year_of_installation(session),
        first_year_with(session, ROOT, measures),
        session.scalar(select(func.min(Target.year))),
    ]
    return max(FIRST_YEAR, min(year for year in years if year))


def default_year(session: Session, tree: Tree, unit: str, today: date) -> int:
    """Return last year if it is January and the unit has a report for it, and else this year."""
    shows_last_year = today.month == 1 and has_last_report(session, tree, unit, today)
    return today.year - 1 if shows_last_year else today.year


def has_last_report(session: Session, tree: Tree, unit: str, today: date) -> bool:
    """Return whether the unit has anything to report for last year."""
    return has_data_in_year(GoalReader(session, tree, Period(today.year - 1, today)), unit)


def has_data_in_year(reader: GoalReader, unit: str) -> bool:
    """Return whether the party used Samtal in the report's year, and the unit has any figures.

    A year before the installation counts only if it has conversations, activities or courses.
    Members and roles do not show that, because an import adds them to earlier years too.
    """
    year = reader.period.year
    this_year = reader.period.day.year
    if year > this_year:
        return False
    flows = values_in_year(reader.session, [ROOT], year, stocks=())[ROOT]
    reported = tuple(subtree.REPORTED_MEASURES.values())
    installed_in = _year_of_installation(reader.session)
    was_installed = year >= min(installed_in, this_year)
    has_reported_work = any(count for name, count in flows.items() if matches(name, reported))
    was_used = was_installed or has_reported_work
    return was_used and any(reader.measures([unit])[unit].values())


def _year_of_installation(session: Session) -> int:
    # The feed's single head row is created together with the service's database.
    return clock.day_of(session.scalars(select(FeedHead.created_at)).one()).year
