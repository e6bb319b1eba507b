"""Shows an officer what ending a unit's lapsed memberships would do, before they ask for it."""

from dataclasses import dataclass
from datetime import date, timedelta

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.member_details.fee_status import (
    fees_recorded_on,
    last_paid_day,
    payment_recorded_condition,
)
from services.membership.member_details.member import Member
from services.membership.register.fees.fee_lists import count_fee_list
from services.membership.register.lapses.endings import (
    EndingResponse,
    LapseEnding,
    count_to_end,
    endable_condition,
)
from services.membership.register.notices import WITH_ADDRESS_CONDITION, old_lapse_condition

STALE_FEES = timedelta(days=60)
"""If no payment has been recorded for this long, members may only appear to have lapsed."""


@dataclass(frozen=True, kw_only=True)
class YearOfLapses:
    year: int
    count: int


@dataclass(frozen=True, kw_only=True)
class LapsesPreview:
    """What ending a unit's lapsed memberships would do.

    It would end `to_end` memberships, of which `never_paid` have no payment at all. `years` counts
    them by the year of the departure. It skips `officers` who have lapsed, and members whose fees
    are `unknown`. `are_fees_stale` is true if no payment has been recorded for 60 days.
    `mailed` of the members would be told by mail.

    `endings` are the unit's requests of the last 30 days, newest first. They can still be undone.
    """

    lapse_months: int
    to_end: int
    mailed: int
    never_paid: int
    years: list[YearOfLapses]
    officers: int
    unknown: int
    fees_recorded_on: date | None
    are_fees_stale: bool
    endings: list[EndingResponse]


def preview_lapses(session: Session, tree: Tree, unit: str) -> LapsesPreview:
    """Describe what ending the lapsed memberships in the unit and below it would do."""
    years = count_to_end(session, endable_condition(tree, unit))
    recorded_on = fees_recorded_on(session, tree, unit)
    endings = select(LapseEnding).filter_by(unit=unit).order_by(LapseEnding.started_at.desc())
    # A member is told by mail, unless they have no e-mail address or stopped paying long ago.
    mailed_condition = WITH_ADDRESS_CONDITION & ~old_lapse_condition(last_paid_day())
    counts = select(
        func.count().filter(mailed_condition), func.count().filter(~payment_recorded_condition())
    )
    counts = counts.select_from(Member).where(endable_condition(tree, unit))
    mailed, never_paid = session.execute(counts).one()
    return LapsesPreview(
        lapse_months=PROGRAMME.fees.lapse_months,
        to_end=years.total(),
        mailed=mailed,
        never_paid=never_paid,
        years=[YearOfLapses(year=year, count=count) for year, count in sorted(years.items())],
        officers=count_fee_list(session, tree, unit, "lapsed_officers"),
        unknown=count_fee_list(session, tree, unit, "unknown"),
        fees_recorded_on=recorded_on,
        are_fees_stale=recorded_on is None or recorded_on + STALE_FEES <= clock.today(),
        endings=[from_attributes(EndingResponse, ending) for ending in session.scalars(endings)],
    )
