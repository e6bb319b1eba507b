"""The featured branches' former members, from whom the demo's retention curves are estimated.

The demo's own two years are too short for a curve, because unpaid fees hold the second year back.
"""

from collections.abc import Iterator
from contextlib import closing
from datetime import date, timedelta
from itertools import pairwise, product

from sqlalchemy import update

from infra.clock import add_months
from infra.database import Database
from samtal.client import Client
from samtal.demo import people
from samtal.demo.facts import BatchItem, Fact, Request
from samtal.demo.members import ASSOCIATIONS
from samtal.demo.plan import Plan
from samtal.demo.profiles import FEATURED
from services.membership.member_details.member import Member

MONTHS = (6, 12, 18, 24, 36, 48)
"""Points of a retention curve. Each featured branch has lost members between every two of them."""

MIN_DEPARTURES, MEMBERS_PER_DEPARTURE = 2, 70
"""These give the demo branch, and the rest of its district, the five departures a point needs."""


class Followed(Request):
    """Marks imported members as registered on the day they joined, so that retention counts them.

    It writes straight to the database, because the API cannot backdate an import.
    """

    def __call__(self, client: Client) -> None:
        statement = update(Member).where(
            Member.source == "import",
            Member.joined_unit.in_([*FEATURED, *ASSOCIATIONS]),
            Member.joined_on >= self.body["since"],
        )
        database = Database(client.settings.database(self.service), self.service)
        with closing(database), database.transaction() as session:
            session.execute(statement.values(imported_on=Member.joined_on))


def former_members(plan: Plan) -> Iterator[Fact]:
    """Yield members who left before the demo's first year, and so are in none of its counters."""
    rng, branches = plan.random("former members"), [b for b in plan.branches if b.code in FEATURED]
    for branch, (after, until) in product(branches, pairwise(MONTHS)):
        for number in range(MIN_DEPARTURES + branch.size // MEMBERS_PER_DEPARTURE):
            months = rng.randrange(after, until)
            joined_on = add_months(_first_joining_day(plan), rng.randrange(MONTHS[-1] - months))
            joined_on += timedelta(days=rng.randrange(14))
            left_on = add_months(joined_on, months) + timedelta(days=rng.randint(1, 14))
            body = {
                "id": plan.id("former member", branch.code, until, number),
                "unit": branch.code,
                "name": people.draw_name(rng),
                "source": "import",
                "joined_on": joined_on,
                "left_on": left_on,
                "reason": "own_request",
            }
            yield Fact(left_on, [BatchItem("membership", "/members/batch", body)])


def follow_members(plan: Plan) -> Iterator[Fact]:
    """Yield the step that makes retention count the years in which the former members joined."""
    body = {"since": _first_joining_day(plan)}
    yield Fact(plan.started_on, [Followed("membership", "/members", body)])


def _first_joining_day(plan: Plan) -> date:
    return add_months(plan.first_day, -MONTHS[-1])
