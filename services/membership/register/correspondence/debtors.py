"""Lists the members who may be reminded of the fee, without decrypting anything."""

from datetime import date, timedelta

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.recipients import AudienceRequest, DebtorPage
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.membership.joining.applications.settings import get_fee
from services.membership.member_details import fee_status
from services.membership.member_details.member import Member
from services.membership.register.correspondence.audience import list_audience
from services.membership.roles.holders import ROLE_HOLDER_CONDITION

RECENT_FEES = timedelta(days=45)
LAST_NOTICE = timedelta(days=60)
"""A second reminder is due this long before the membership lapses."""


def list_debtors(session: Session, tree: Tree, request: AudienceRequest) -> DebtorPage:
    overdue_condition = fee_status.overdue_condition()
    page = list_audience(session, tree, request, overdue_condition)
    endable_condition = fee_status.lapsed_condition() & ~ROLE_HOLDER_CONDITION
    query = select(Member.id, Member.unit, fee_status.last_paid_day(), endable_condition).where(
        overdue_condition
    )
    rows = session.execute(query.where(Member.id.in_(page.ids))).all()
    recording = session.scalars(fee_status.units_with_fees(clock.today() - RECENT_FEES))
    recent = {code for unit in recording for code in tree.branch_units(unit)}
    listed = {member_id for member_id, unit, _, _ in rows if unit in recent}
    return DebtorPage(
        reachable=[member_id for member_id in page.reachable if member_id in listed],
        no_address=[member_id for member_id in page.no_address if member_id in listed],
        bounced_before=[member_id for member_id in page.bounced_before if member_id in listed],
        next=page.next,
        due_on={str(member_id): _due_on(day) for member_id, _, day, _ in rows},
        stale=len(rows) - len(listed),
        to_end=[member_id for member_id, _, _, is_to_end in rows if is_to_end],
        fee=get_fee(session),
    )


def _due_on(last_paid: date) -> date:
    second = clock.add_months(last_paid, PROGRAMME.fees.lapse_months) - LAST_NOTICE
    return second if second <= clock.today() else last_paid + timedelta(PROGRAMME.fees.grace_days)
