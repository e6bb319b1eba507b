"""Demo data for prospects: non-members who agreed to be contacted.

Some prospects are asked to join, and some become members.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import date, timedelta

from samtal.demo import people
from samtal.demo.facts import Count, Fact, Request
from samtal.demo.members import Member
from samtal.demo.people import Person
from samtal.demo.plan import Branch, Plan

SOURCES = ("conversation", "activity")
FORMER_PROSPECT_SHARES = {True: 0.9, False: 0.2}
"""The share of recruits from SOURCES who were prospects, in the tried branch and elsewhere."""

WAITING_SINCE_DAYS = 90
"""The maximum age, in days, of a waiting prospect's record at the first demo run."""

WAITING_PER_DAY = 6.0
WAITING_PER_DAY_IN_TRIED = 0.15
ASKED_SHARE = 0.6
ANSWERS = ("later", "declined", None)


@dataclass(frozen=True, slots=True)
class Prospect:
    id: str
    person: Person
    branch: Branch
    source: str
    registered_on: date
    asked_on: date | None
    answer: str | None
    joined_on: date | None = None

    def fact(self, plan: Plan) -> Fact:
        """Return the demo event that registers this prospect.

        If the prospect was asked to join, the event records that too. It does not create a
        membership.
        """
        consent_at = f"{self.registered_on}T08:00:00Z"
        union = self.person["union"]
        body = {
            "id": self.id,
            "unit": self.branch.code,
            "source": self.source,
            "consent_at": consent_at,
            "name": self.person["name"],
            "phone": self.person.get("phone"),
            "birth_year": {"year": self.person["birth_date"].year, "consent_at": consent_at},
            "union": union and {**union, "consent_at": consent_at},
            "interests": self.person["interests"],
        }
        steps = [Request("membership", "/prospects", body)]
        counts = [Count("prospects", self.registered_on, self.branch.path)]
        if self.asked_on is not None:
            ask = {
                "id": plan.id("ask", self.id),
                "asked_on": self.asked_on,
                "by": plan.id("volunteer", self.branch.code, 0),
                "answer": self.answer,
            }
            steps.append(Request("membership", f"/prospects/{self.id}/asks", ask))
            counts.append(Count("prospects_asked", self.asked_on, self.branch.path))
        if self.joined_on is not None:
            counts.append(Count("prospects_joined", self.joined_on, self.branch.path))
        return Fact(self.joined_on or self.asked_on or self.registered_on, steps, counts)


def generate(plan: Plan, members: Iterable[Member]) -> list[Prospect]:
    """Return all prospects, both those who joined and those who have not.

    Also sets `prospect_id` on the members who were prospects.
    """
    return [*_joined(plan, members), *_waiting(plan)]


def _joined(plan: Plan, members: Iterable[Member]) -> Iterator[Prospect]:
    for member in members:
        rng = plan.random(member.id, "prospect")
        share = FORMER_PROSPECT_SHARES[member.branch.is_tried]
        if member.source in SOURCES and rng.random() < share:
            member.prospect_id = plan.id("prospect", member.id)
            asked_on = member.joined_on - timedelta(days=rng.randint(1, 20))
            registered_on = asked_on - timedelta(days=rng.randint(2, 30))
            about = (member.person, member.branch, member.source, registered_on, asked_on)
            yield Prospect(member.prospect_id, *about, "joined", member.joined_on)


def _waiting(plan: Plan) -> Iterator[Prospect]:
    first_day = plan.imported_on - timedelta(days=WAITING_SINCE_DAYS)
    for number in range((plan.today - first_day).days + 1):
        day = first_day + timedelta(days=number)
        rng = plan.random(day, "prospects")
        mean = WAITING_PER_DAY * plan.scale
        count = int(mean) + (rng.random() < mean % 1)
        rate = WAITING_PER_DAY_IN_TRIED * plan.tried_size
        in_tried = [plan.tried] * (int((number + 1) * rate) - int(number * rate))
        for index, branch in enumerate([*in_tried, *plan.draw_others(rng, count)]):
            asked_on = day + timedelta(days=rng.randint(3, 40))
            answer = rng.choice(ANSWERS)
            is_asked = rng.random() < ASKED_SHARE and asked_on <= plan.today
            yield Prospect(
                id=plan.id("prospect", day, index),
                person=people.draw(rng, day, new=True),
                branch=branch,
                source=rng.choice(SOURCES),
                registered_on=day,
                asked_on=asked_on if is_asked else None,
                answer=answer if is_asked else None,
            )
