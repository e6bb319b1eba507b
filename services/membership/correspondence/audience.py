"""Lists the members whom a message is for, without decrypting anything."""

from sqlalchemy import ColumnElement, or_, select, true
from sqlalchemy.orm import Session

from infra import clock
from infra.correspondence.recipients import AUDIENCE_PAGE_SIZE, AudiencePage, AudienceRequest
from infra.organisation.tree import ROOT, Tree
from services.membership.contact_marks.queries import has_bounced
from services.membership.journeys.new_members import NEW_MEMBER_MONTHS
from services.membership.members.models import Member
from services.membership.panel.models import Drawn

MAX_INDEXED_UNITS = 50
"""With more units, reading all members in order of id beats sorting theirs for each page."""


def list_audience(session: Session, tree: Tree, request: AudienceRequest) -> AudiencePage:
    query = select(
        Member.id,
        Member.email_mark.is_not(None).label("has_address"),
        has_bounced(Member.id, Member.email_mark).label("bounced"),
    ).where(*_conditions(tree, request))
    rows = session.execute(query.order_by(Member.id).limit(AUDIENCE_PAGE_SIZE)).all()
    return AudiencePage(
        reachable=[each for each, has_address, bounced in rows if has_address and not bounced],
        no_address=[each for each, has_address, _ in rows if not has_address],
        bounced_before=[each for each, _, bounced in rows if bounced],
        next=rows[-1].id if len(rows) == AUDIENCE_PAGE_SIZE else None,
    )


def _conditions(tree: Tree, request: AudienceRequest) -> list[ColumnElement[bool]]:
    conditions = [
        # With `status == "member"`, SQLite would use that index and sort all members for each page.
        Member.status.not_in(("left", "erased", "merged")),
        _is_in_units(tree, request.units),
        or_(~Member.protected, Member.unit == request.sender_unit),
    ]
    if request.member_list == "new":
        conditions.append(Member.joined_on >= clock.add_months(clock.today(), -NEW_MEMBER_MONTHS))
    if request.member_ids is not None:
        conditions.append(Member.id.in_(request.member_ids))
    if request.draw_id is not None:
        drawn = select(Drawn.member_id).where(Drawn.draw_id == request.draw_id)
        conditions.append(Member.id.in_(drawn))
    if request.after is not None:
        conditions.append(Member.id > request.after)
    return conditions


def _is_in_units(tree: Tree, units: list[str]) -> ColumnElement[bool]:
    if ROOT in units:
        return true()
    codes = {code for unit in units for code in tree.subtree(unit)}
    return (Member.unit if len(codes) <= MAX_INDEXED_UNITS else Member.unit + "").in_(codes)
