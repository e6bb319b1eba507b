"""Works out the day by which an elected member must be offered leader education.

Training lists the members who are late, and metrics counts them, so both use this one rule.
The programme's months run from the start of the member's unbroken time in office, in any roles
and units. For example, with six months:

    10 January    Anna is elected secretary.                 Her deadline is 10 July.
    1 March       She resigns, and becomes chair that day.   Her deadline is still 10 July.
    1 May         Her term has expired.                      She is out of office.
    20 May        She is elected again.                      Her deadline is 20 November.
"""

from collections.abc import Collection
from datetime import date, timedelta

from infra.domain.organisation.held_roles import ElectedPeriod
from infra.localisation.clock import add_months
from infra.programme.current import PROGRAMME

_OBLIGATION = PROGRAMME.obligations.get("leader_education")
OFFER_WITHIN_MONTHS = (_OBLIGATION.within_months or 0) if _OBLIGATION else 0

MAX_HANDOVER = timedelta(days=1)
"""A role that ends on 31 December and one that starts on 1 January are one time in office."""


def offer_deadlines(offices: Collection[ElectedPeriod]) -> dict[date, date]:
    """Map the first day of each of one member's unbroken times in office to its deadline.

    The deadline is the last day on which the member does not yet count as not offered.
    """
    deadlines = {}
    was_in_office = False
    left_office_on: date | None = None
    for day in sorted({day for office in offices for day in office.change_days}):
        is_in_office = any(office.is_held(day) for office in offices)
        if was_in_office and not is_in_office:
            left_office_on = day
        elif is_in_office and not was_in_office:
            is_handover = left_office_on is not None and day - left_office_on <= MAX_HANDOVER
            if not is_handover:
                deadlines[day] = add_months(day, OFFER_WITHIN_MONTHS)
        was_in_office = is_in_office
    return deadlines
