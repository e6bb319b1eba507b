from datetime import timedelta

from sqlalchemy import select, true
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from services.membership.fee_calls.schemas import LapsingQuery
from services.membership.fee_calls.use_cases import needs_no_call
from services.membership.members.models import Member
from services.membership.members.queries import member_has_words


def list_lapsing(session: Session, tree: Tree, query: LapsingQuery) -> Page[Member]:
    """Return members whose fee has expired or expires within `query.within` days.

    The earliest expiry comes first. Members without a recorded payment are left out.
    """
    last_day = clock.today() + timedelta(days=query.within)
    statement = select(Member).where(
        is_within(Member.unit, tree, query.unit),
        Member.status == "member",
        Member.paid_until <= last_day,
        ~needs_no_call() if query.to_call else true(),
        *member_has_words(session, query),
        Member.is_visible(),
    )
    return page(session, statement, (Member.paid_until, Member.id), query, ascending=True)
