"""Generates the agreements of the tried branch's district with its branches."""

from collections.abc import Iterator
from datetime import timedelta
from typing import NamedTuple

from samtal.demo.facts import Count, Fact, Request
from samtal.demo.plan import Branch, Plan


class Agreement(NamedTuple):
    """An agreement. The days are counted from the first demo run."""

    text: str
    agreed: int
    until: int
    is_ended: bool = False


OF_TRIED = (
    Agreement("Distriktet ordnar en ringkväll för att värva fler medlemmar.", -24, 50),
    Agreement("Distriktet utbildar tio nya dörrknackare.", -190, -110, is_ended=True),
    Agreement("Vi tar fram en rutin för att välkomna nya medlemmar.", -330, -240, is_ended=True),
)
OF_NEIGHBOURS = (
    Agreement("Ombudsmannen hjälper till att hitta en medlemsansvarig.", -40, 20),
    Agreement("Ett öppet möte ordnas tillsammans med grannkommunen.", -100, -10),
)


def generate(plan: Plan) -> Iterator[Fact]:
    neighbours = [each for each in plan.others if each.district == plan.tried.district]
    neighbours.sort(key=lambda branch: branch.population)
    agreements = [
        *((plan.tried, agreement) for agreement in OF_TRIED),
        *zip(neighbours, OF_NEIGHBOURS, strict=False),
    ]
    for branch, agreement in agreements[: max(1, round(len(agreements) * plan.tried_size))]:
        yield _fact(plan, branch, agreement)


def _fact(plan: Plan, branch: Branch, agreement: Agreement) -> Fact:
    agreed_on = plan.imported_on + timedelta(days=agreement.agreed)
    until = plan.imported_on + timedelta(days=agreement.until)
    follow_up_id = plan.id("follow-up", branch.code, agreement.agreed)
    body = {"id": follow_up_id, "unit": branch.code, "agreed_on": agreed_on, "until": until}
    steps = [Request("membership", "/follow-ups", {**body, "text": agreement.text})]
    if agreement.is_ended:
        steps.append(Request("membership", f"/follow-ups/{follow_up_id}/end", {"ended_on": until}))
    return Fact(plan.imported_on, steps, [Count("follow_ups", agreed_on, branch.path[1:])])
