"""Who counts as a new member."""

from datetime import date

from sqlalchemy import ColumnElement, and_, or_

from infra import clock
from services.membership.journeys.models import Journey
from services.membership.members.models import Member

NEW_MEMBER_MONTHS = 6
OWED_MONTHS = 12
"""How many months a new member stays listed while a training offer is still due."""

NO_DUE_DAY = date(9999, 12, 31)


def is_new_member() -> ColumnElement[bool]:
    """SQL condition for a member who is outer-joined with their `Journey`."""
    since = clock.add_months(clock.today(), -NEW_MEMBER_MONTHS)
    owed_since = clock.add_months(clock.today(), -OWED_MONTHS)
    return and_(
        Member.joined_on >= owed_since,
        or_(Member.joined_on >= since, Journey.next_due_on.is_not(None)),
    )
