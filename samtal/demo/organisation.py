"""The demo's units, the party's settings, fulfilled commitments and support agreements.

The "demo branch" is the one that visitors sign in to. `plan.started_on` is the day of the demo's
first run, and `plan.day(-24)` is 24 days before it.
"""

from collections.abc import Iterator
from datetime import date, timedelta
from functools import partial

from infra.domain.organisation.commitments import CATALOGUE
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT
from samtal.client import Client
from samtal.demo.members import ASSOCIATIONS
from samtal.demo.plan import Path, Plan
from samtal.demo.state import PARTY_NAME
from samtal.demo.story_events import Count, Request, Step, StoryEvent
from services.access.demo.roles import DEMO_BRANCH

FOUNDED_ON = date(1952, 1, 1)
FEE_TEXT = "200 kr per kalenderår."
COLOUR = "#b5122e"
"""The invented party is red, because the default colour is the teal that marks good results."""

AGREEMENTS = (
    (DEMO_BRANCH, "Distriktet ordnar en ringkväll för att nå fler väljare.", -24, 50),
    (DEMO_BRANCH, "Distriktet utbildar tio nya dörrknackare.", -190, -110),
    ("1081", "Ombudsmannen hjälper till att hitta en medlemsansvarig.", -40, 20),
    ("1060", "Distriktet kallar till ett årsmöte, så att en ordförande kan väljas.", -60, -5),
)
"""Help that a district has promised: (branch, text, start, end), in days from the first run."""

ENDED_AFTER_DAYS = 30
"""An agreement is marked as ended if it ran out more than this long before the first run."""


def units(plan: Plan) -> Iterator[StoryEvent]:
    """Add the demo's branches and associations, and the party's settings."""
    steps: list[Step] = [partial(_set_branches, plan)]
    for code, (name, _) in ASSOCIATIONS.items():
        body = {"code": code, "name": name, "kind": "association", "parent": plan.demo.code}
        steps.append(Request("membership", "/units", {**body, "on": FOUNDED_ON}))
    yield StoryEvent(
        plan.started_on,
        [
            *steps,
            _name_party,
            _set_fee,
            _review_notice,
            partial(_set_contact_addresses, plan),
            partial(_show_members, plan),
            *map(_end_first_day, plan.demo.path),
        ],
    )


def _set_branches(plan: Plan, client: Client) -> None:
    """Add the demo's branches. Close the others, which exist if `samtal run` made the folder."""
    codes = {branch.code for branch in plan.branches}
    is_open = {unit["code"]: unit["open"] for unit in client.pages("membership", "/units")}
    for unit in PROGRAMME.units:
        if unit.code in codes and unit.code not in is_open:
            body = {key: getattr(unit, key) for key in ("name", "kind", "parent", "population")}
            client.post("membership", "/units", {**body, "code": unit.code, "on": FOUNDED_ON})
        elif unit.kind == "branch" and unit.code not in codes and is_open.get(unit.code):
            closing = {"on": plan.started_on, "open": False}
            client.call("membership", "PATCH", f"/units/{unit.code}", closing)


def _end_first_day(unit: str) -> Request:
    """Let the unit's chair see the goals, and not the checklist of a new installation."""
    choice = {"unit": unit, "steps": ["first_day"], "is_skipped": True}
    return Request("mail", "/week/steps", choice, "PUT")


def _name_party(client: Client) -> None:
    settings = client.get("access", "/organisation")
    if settings["name"] is None:
        client.patch("access", "/organisation", {"name": PARTY_NAME, "colour": COLOUR})


def _set_contact_addresses(plan: Plan, client: Client) -> None:
    for code, email in ((ROOT, "kansliet@example.org"), (plan.demo.code, "styrelsen@example.org")):
        path = f"/units/{code}/contact-address"
        # A unit without its own address inherits one. `unit` says whose address was returned.
        if client.get("membership", path)["unit"] != code:
            client.put("membership", path, {"email": email})


def _show_members(plan: Plan, client: Client) -> None:
    path = f"/units/{plan.demo.code}/public-page"
    if not client.get("membership", path)["shows_members"]:
        client.put("membership", path, {"shows_members": True})


def _set_fee(client: Client) -> None:
    rule = client.get("membership", "/joining/rule")
    if rule["fee_text"] is None:
        fee = {"fee_text": FEE_TEXT, "payment_url": "https://example.org/betala"}
        client.patch("membership", "/joining/rule", fee)


def _review_notice(client: Client) -> None:
    if not client.get("membership", "/privacy-notice")["is_reviewed"]:
        draft = client.get("membership", "/privacy-notice/source")["draft"]
        client.patch("membership", "/privacy-notice/source", {"texts": draft})


def commitments(plan: Plan) -> Iterator[StoryEvent]:
    """Yield the demo events in which units tick off commitments (duties set by the party)."""
    # The units that tick any off, as (level, path, share of their commitments).
    reporting: list[tuple[str, Path, float]] = [
        ("party", (ROOT,), 0.85),
        *(("district", (district, ROOT), 0.2) for district in plan.districts),
        *(("branch", branch.path, 0.7) for branch in plan.featured),
    ]
    for level, path, usual_share in reporting:
        unit = path[0]
        # The demo branch and the units above it tick off more than the others.
        share = 0.85 if unit in plan.demo.path else usual_share
        for commitment in CATALOGUE.values():
            is_detected_automatically = commitment.fact is not None
            if is_detected_automatically or level not in commitment.levels:
                continue
            years = plan.years if commitment.yearly else plan.years[:1]
            for year in years:
                rng = plan.random(unit, commitment.key, year)
                day = date(year, 1, 10) + timedelta(days=rng.randrange(300))
                if rng.random() < share:
                    url = f"/units/{unit}/commitments/{commitment.key}"
                    request = Request("membership", url, {"fulfilled_on": day})
                    yield StoryEvent(day, [request], [Count(commitment.key, day, path)])


def agreements(plan: Plan) -> Iterator[StoryEvent]:
    """Yield the demo events in which a district promises help to branches that need support."""
    for unit, text, start_offset, end_offset in AGREEMENTS:
        agreement_id = plan.id("follow-up", text)
        agreed_on = plan.day(start_offset)
        until = plan.day(end_offset)
        body = {"id": agreement_id, "unit": unit, "agreed_on": agreed_on, "until": until}
        steps = [Request("membership", "/support-agreements", {**body, "text": text})]
        if end_offset < -ENDED_AFTER_DAYS:
            path = f"/support-agreements/{agreement_id}/end"
            steps.append(Request("membership", path, {"ended_on": until}))
        # The branches are in the demo branch's district, which thereby fulfils a commitment.
        count = Count("organise.weak_areas", agreed_on, (plan.demo.district, ROOT))
        yield StoryEvent(plan.started_on, steps, [count])
