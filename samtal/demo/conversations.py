"""Conversations with voters: the campaign and the volunteers' reports."""

import math
from collections import Counter
from collections.abc import Iterator
from datetime import date
from random import Random

from infra.programme.tree import ROOT
from samtal.demo.members import Member
from samtal.demo.plan import Branch, Path, Plan, election_day, is_election_year
from samtal.demo.story_events import BatchItem, Count, Request, StoryEvent

CONVERSATIONS = 212_000
ELECTION_YEAR_CONVERSATIONS = 1_600_000
REPORT_SIZE = 14
"""Mean conversations per report."""
ELECTION_YEAR_REPORT_SIZE = 150
"""The mean in an election year. Large reports save time, but make a branch's topics uneven."""

ARENAS = {
    "door": 42,
    "neighbourhood": 14,
    "phone": 16,
    "online": 10,
    "workplace": 9,
    "own_network": 6,
    "member_activity": 3,
}
OUTDOORS = ("door", "neighbourhood")
TOPICS = {
    "vård": 28,
    "skola": 22,
    "trygghet": 17,
    "bostad": 11,
    "jobb": 9,
    "pension": 7,
    "klimat": 6,
}
ONLINE_TEXTS = {
    "share_texts": (
        "Vad borde bli bättre där du bor? Jag är nyfiken på riktigt, och tar det vidare.",
        "I år vill vi prata med fler än någonsin. Vilken fråga ska vi börja med?",
    ),
    "arguments": (
        "”Ni hörs bara när det är val.” Därför frågar vi nu. Vad vill du att vi tar tag i?",
        "”Det spelar ingen roll vad jag tycker.” Det vi hör blir förslag, och alla får svar.",
    ),
}
WORKPLACES = ("Sjukhuset", "Bussdepån", "Centrallagret")
CAMPAIGN_DAYS = 60
"""The campaign begins this many days before the demo's first run, and ends as many after it."""


def canvass_day(plan: Plan) -> date:
    """Return the day of the latest canvass, which is over at whatever hour the demo first runs."""
    return plan.day_avoiding_holidays(-1)


def earlier_canvass_day(plan: Plan) -> date:
    """Return the day of the canvass before it.

    It cannot be much earlier, because the API refuses an area assignment that is over a week old.
    """
    return plan.day_avoiding_holidays(-4)


def yearly_totals(plan: Plan, year: int) -> dict[Branch, int]:
    total = ELECTION_YEAR_CONVERSATIONS if is_election_year(year) else CONVERSATIONS
    return plan.divide_by_size(
        plan.scaled(total), seed=("talks", year), factor=lambda profile: profile.talking
    )


def _talking_weight(day: date) -> float:
    """Return a day's relative number of conversations: high before an election, low in July."""
    weight = (1.5 if day.weekday() == 5 else 1.0) * (0.3 if day.month == 7 else 1.0)
    if not is_election_year(day.year):
        return weight
    days_left = (election_day(day.year) - day).days
    return weight * (0.3 if days_left < 0 else 1 + 7 * math.exp(-days_left / 14))


def campaign(plan: Plan, report_events: list[StoryEvent]) -> Iterator[StoryEvent]:
    """Yield a campaign that is half over, with targets, and the demo branch's workplaces."""
    campaign_id = plan.id("campaign")
    body = {"id": campaign_id, "unit": ROOT, "name": "Samtalskampanjen", "method": "door_knocking"}
    term = {"starts_on": plan.day(-CAMPAIGN_DAYS), "ends_on": plan.day(CAMPAIGN_DAYS)}
    steps = [Request("campaign", "/campaigns", {**body, **term})]
    steps.append(Request("campaign", f"/campaigns/{campaign_id}", ONLINE_TEXTS, "PATCH"))
    targets = _campaign_targets(plan, report_events)
    branches_by_unit = plan.districts | {plan.demo.code: [plan.demo]}
    for unit, branches in branches_by_unit.items():
        goal = {"target": max(1, sum(targets[branch] for branch in branches))}
        steps.append(Request("campaign", f"/campaigns/{campaign_id}/goals/{unit}", goal, "PUT"))
    for name in WORKPLACES:
        workplace = {"id": plan.id("workplace", name), "unit": plan.demo.code, "name": name}
        steps.append(Request("campaign", "/workplaces", workplace))
    yield StoryEvent(plan.started_on, steps)


def _campaign_targets(plan: Plan, report_events: list[StoryEvent]) -> dict[Branch, int]:
    """Return each branch's target, so that the party is about halfway at the demo's first run.

    Twice the campaign's conversations so far are divided among the branches by size. A branch that
    is far ahead gets one and a half times its own result instead, so that none has met its target.
    """
    outdoor_counters = [f"conversations.{arena}" for arena in OUTDOORS]
    so_far_by_branch = Counter[str]()
    for event in report_events:
        for count in event.counts:
            is_in_first_half = plan.day(-CAMPAIGN_DAYS) <= count.on <= plan.started_on
            if count.name in outdoor_counters and is_in_first_half:
                branch_code = count.path[0]
                so_far_by_branch[branch_code] += count.change
    shares = plan.divide_by_size(2 * so_far_by_branch.total(), seed=("campaign",))
    return {
        branch: max(share, so_far_by_branch[branch.code] * 3 // 2)
        for branch, share in shares.items()
    }


def reports(plan: Plan, members: dict[Branch, list[Member]]) -> Iterator[StoryEvent]:
    """Yield conversation reports by active members, which add up to each year's planned total."""
    active_ids = {
        branch: [member.id for member in own if member.is_active] for branch, own in members.items()
    }
    for year in plan.years:
        rng = plan.random("conversations", year)
        sizes = _draw_report_sizes(plan, rng, year)
        reports_per_branch = {branch: len(report_sizes) for branch, report_sizes in sizes.items()}
        for day, branch, number in plan.schedule(reports_per_branch, year, _talking_weight):
            arena = _draw_arena(plan, rng, branch, day)
            size = sizes[branch][number]
            is_in_campaign = arena in OUTDOORS and abs(day - plan.started_on).days <= CAMPAIGN_DAYS
            body = {
                "id": plan.id("report", branch.code, year, number),
                "unit": branch.code,
                "arena": arena,
                "held_on": day,
                "count": size,
                "logged_by": rng.choice(active_ids[branch]),
                "topics": draw_topics(rng),
                "campaign_id": plan.id("campaign") if is_in_campaign else None,
            }
            if arena == "workplace" and branch.is_demo:
                body["workplace"] = rng.choice(WORKPLACES)
            item = BatchItem("campaign", "/conversations/batch", body)
            yield StoryEvent(day, [item], count_conversations(day, branch.path, arena, size))


def _draw_report_sizes(plan: Plan, rng: Random, year: int) -> dict[Branch, list[int]]:
    """Return the number of conversations in each report that a branch makes in `year`."""
    sizes = {}
    for branch, total in yearly_totals(plan, year).items():
        has_large_reports = is_election_year(year) and not branch.is_demo
        mean = ELECTION_YEAR_REPORT_SIZE if has_large_reports else REPORT_SIZE
        sizes[branch] = _split(rng, total, mean)
    return sizes


def _draw_arena(plan: Plan, rng: Random, branch: Branch, day: date) -> str:
    arenas = [arena for arena in ARENAS if branch.profile.knocks_doors or arena not in OUTDOORS]
    (drawn,) = rng.choices(arenas, [ARENAS[arena] for arena in arenas])
    # Visitors should find the demo branch's canvass as its latest result at the doors.
    if drawn == "door" and branch.is_demo and canvass_day(plan) <= day <= plan.started_on:
        return "neighbourhood"
    return drawn


def _split(rng: Random, total: int, mean: int) -> list[int]:
    """Split a number of conversations into reports, and return the size of each."""
    sizes = []
    while total:
        sizes.append(min(total, rng.randint(mean // 2, mean * 3 // 2)))
        total -= sizes[-1]
    return sizes


def draw_topics(rng: Random) -> list[str]:
    return sorted(set(rng.choices(list(TOPICS), list(TOPICS.values()), k=rng.choice((0, 1, 1, 2)))))


def count_conversations(day: date, path: Path, arena: str, count: int) -> list[Count]:
    counters = ("conversations", f"conversations.{arena}")
    # In the Swedish programme, any reported conversation fulfils these two commitments.
    commitments = ("campaign.run", "digital.use")
    names = (*counters, *commitments)
    return [Count(name, day, path, count) for name in names if count]
