"""Demo data for policy inputs: suggestions that branches pass on to policymakers."""

from collections.abc import Iterator
from functools import partial

from infra.organisation.tree import ROOT
from samtal.client import Client
from samtal.demo.facts import Fact
from samtal.demo.plan import Plan

INPUTS = (
    ("skola", "conversation", "Mindre klasser i lågstadiet är det vi hör oftast vid dörren."),
    ("vård", "conversation", "Många väntar för länge på en tid hos vårdcentralen."),
    ("bostad", "meeting", "Mötet vill ha fler hyresrätter nära stationen."),
    ("trygghet", "member", "Bättre belysning på vägen mellan torget och skolan."),
    ("kollektivtrafik", "consultation", "De flesta vill ha senare bussar på helgen."),
    ("äldre", "meeting", "Öppna en mötesplats för äldre även på kvällarna."),
)
ANSWER = "Tack! Förslaget är med i förslaget till kommunalt handlingsprogram."
BRANCHES = 24
ANSWERED_SHARE, TAKEN_UP_SHARE = 0.45, 0.3


def generate(plan: Plan) -> Iterator[Fact]:
    """Yield one policy input for each of the largest branches.

    All are dated the day of the first demo run.
    """
    yield from _of_tried(plan)
    for number, branch in enumerate(plan.largest(BRANCHES)):
        topic, origin, text = INPUTS[number % len(INPUTS)]
        body = {
            "id": plan.id("policy input", branch.code),
            "unit": branch.code,
            "topic": topic,
            "from": origin,
            "text": text,
        }
        chance = plan.random(branch.code, "policy input").random()
        yield Fact(plan.imported_on, [partial(_play, plan=plan, body=body, chance=chance)])


def _of_tried(plan: Plan) -> Iterator[Fact]:
    """Yield the tried branch's inputs: waiting at each level, and answered by the district."""
    branch, district = plan.tried.code, plan.tried.district
    cases = ((district, 0), (ROOT, 1), (district, 1), (branch, 1))
    for (topic, origin, text), (to_unit, chance) in zip(INPUTS, cases, strict=False):
        body = {"id": plan.id("tried policy input", topic), "unit": branch, "to_unit": to_unit}
        body |= {"topic": topic, "from": origin, "text": text}
        yield Fact(plan.imported_on, [partial(_play, plan=plan, body=body, chance=chance)])


def _play(client: Client, plan: Plan, body: dict[str, str], chance: float) -> None:
    """Create the policy input, then answer it, take it up or leave it open.

    `chance` is a random number from 0 to 1 that selects the outcome.
    """
    path = f"/policy-inputs/{body['id']}"
    received = client.post("campaign", "/policy-inputs", body)
    if ANSWERED_SHARE <= chance < ANSWERED_SHARE + TAKEN_UP_SHARE:
        client.post("campaign", f"{path}/take-up", {})
    if chance < ANSWERED_SHARE and received["status"] != "answered":
        answer = {"text": ANSWER, "answered_on": plan.today}
        client.post("campaign", f"{path}/answer", answer)
