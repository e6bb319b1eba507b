"""Records calls, and reads the call lists."""

from dataclasses import replace
from datetime import timedelta
from typing import get_args
from uuid import UUID

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.welcome.call_lists import (
    DUE_LISTS,
    CallListQuery,
    ListName,
    count_people,
    list_people,
)
from services.membership.welcome.calls import MemberCall, MemberCallRequest, record_call

TODAY = clock.today()


def lists(database: Database, unit: str = "SE", *, with_own: bool = False) -> dict[str, list[UUID]]:
    """Return the lists that are not empty, read in pages of two and checked against the counts."""
    people: dict[str, list[UUID]] = {}
    with database.read_only() as session:
        tree = load_tree(session)
        for name in get_args(ListName):
            query = CallListQuery(unit=unit, list=name, limit=2)
            page = list_people(session, tree, query)
            people[name] = [*page.items]
            while page.next:
                page = list_people(session, tree, replace(query, cursor=page.next))
                people[name] += page.items
        counts = count_people(session, tree, unit)
    assert vars(counts) == {name: len(ids) for name, ids in people.items()}
    assert people.pop("all") == [person_id for name in DUE_LISTS for person_id in people[name]]
    return {name: ids for name, ids in people.items() if ids and (with_own or name != "own")}


def call_member(database: Database, member_id: UUID, answer: str, days_ago: int = 0) -> MemberCall:
    request = MemberCallRequest(called_on=TODAY - timedelta(days=days_ago), answer=answer)
    with database.transaction() as session:
        return record_call(session, session.get_one(Member, member_id), request).value
