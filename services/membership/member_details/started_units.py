"""Finds the units that have started to use Samtal, meaning those with registered members."""

from datetime import date

from sqlalchemy import Exists, case, exists, or_

from infra.domain.organisation.units import Unit
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from services.membership.member_details.member import Member


def with_members_condition(before: date | None = None) -> Exists:
    """SQL condition: the unit itself has members. The outer query must select from `Unit`.

    With `before`, only members who were registered in the unit before that day count. Imported
    joining dates are ignored, because Samtal knows nothing of what a unit did before its import.
    """
    member_condition = exists().where(Member.unit == Unit.code, Member.current_condition())
    if before is None:
        return member_condition
    installed_condition = exists().where(FeedHead.created_at < clock.start_of(before))
    registered_condition = case(
        (Member.imported_on.is_not(None), Member.imported_on < before),
        # A member imported through the API with an exact joining day has no `imported_on`, so the
        # day on which this database was created stands in for the day of the import.
        (Member.source == "import", installed_condition),
        else_=Member.joined_on < before,
    )
    return member_condition.where(
        registered_condition, or_(Member.moved_on.is_(None), Member.moved_on < before)
    )
