"""Decides which years have an annual report, and which year is shown by default."""

from datetime import date

from sqlalchemy.orm import Session

from infra.programme.tree import ROOT, Tree
from services.metrics.counting.queries import matches, values_in_year
from services.metrics.goals.first_year import SIGNS_OF_USE, year_of_installation
from services.metrics.goals.pace import Period
from services.metrics.goals.scoreboard import GoalReader


def default_year(session: Session, tree: Tree, unit: str, today: date) -> int:
    """Return last year if it is January and the unit has a report for it, and else this year."""
    shows_last_year = today.month == 1 and has_last_report(session, tree, unit, today)
    return today.year - 1 if shows_last_year else today.year


def has_last_report(session: Session, tree: Tree, unit: str, today: date) -> bool:
    """Return whether the unit has anything to report for last year."""
    return has_data_in_year(GoalReader(session, tree, Period(today.year - 1, today)), unit)


def has_data_in_year(reader: GoalReader, unit: str) -> bool:
    """Return whether the party used Samtal in the report's year, and the unit has any figures.

    A year before the installation counts only if it has reported work, such as conversations.
    Members and roles do not show that, because an import adds them to earlier years too.
    """
    year = reader.period.year
    this_year = reader.period.day.year
    if year > this_year:
        return False
    flows = values_in_year(reader.session, [ROOT], year, stocks=())[ROOT]
    installed_in = year_of_installation(reader.session)
    was_installed = year >= min(installed_in, this_year)
    has_reported_work = any(count for name, count in flows.items() if matches(name, SIGNS_OF_USE))
    was_used = was_installed or has_reported_work
    return was_used and any(reader.measures([unit])[unit].values())
