"""The demo's proposals from members, a meeting and the doors, with some outcomes."""

from collections.abc import Iterator
from datetime import date
from functools import partial
from uuid import UUID

from infra.domain.organisation.roles import OFFICER_ROLES
from samtal.demo.activity_calendar import Activity
from samtal.demo.members import Member
from samtal.demo.plan import Plan
from samtal.demo.roles import HeldRole
from samtal.demo.story_events import Request, StoryEvent
from samtal.demo.voice import DISTRICT, PARTY, own_token
from services.campaign.proposals.schemas import derive_proposal_id

FROM_DOORS = (
    ("skola", "Det ska vara högst 24 elever i en klass.", DISTRICT),
    ("vård", "Alla ska få en tid på vårdcentralen inom tre dagar.", PARTY),
    ("kollektivtrafik", "Bussarna ska gå senare på helgen.", None),
    ("kollektivtrafik", "Det behövs en nattbuss på fredagar och lördagar.", None),
    ("trygghet", "Vägen mellan torget och skolan ska få bättre belysning.", None),
)
"""What volunteers have heard, as (topic, text, the level that the branch has passed it to)."""

FROM_MEETING = (
    ("bostad", "Kommunen ska bygga fler hyresrätter nära stationen."),
    ("äldre", "Mötesplatsen för äldre ska ha öppet även på kvällarna."),
)
ANSWERED = "Ordna barnpassning på våra möten."
ANSWER = "Bra idé! Vi börjar på årsmötet."
WAITING = "Biblioteket ska ha öppet på söndagar."

INCLUDED = {
    "Bussarna ska gå till midnatt på alla linjer.": ("kollektivtrafik", None),
    "Varje skola ska ha en skolsköterska, varje dag.": ("skola", "Skolsköterskan är aldrig där."),
    "Alla elever ska få frukost i skolan.": ("skola", "Många barn kommer hungriga till skolan."),
    "Fritidsgårdarna ska ha öppet på helgerna.": ("fritid", None),
}
"""Statements that began as proposals: (topic, the member's words, or None if heard at a door)."""


def find_author(plan: Plan, members: list[Member], roles: list[HeldRole]) -> Member:
    """Return the member whom a visitor becomes: the first to join of those who are not officers."""
    day = plan.started_on
    holders = {role.member.id for role in roles if role.role in OFFICER_ROLES}
    current = [
        member
        for member in members
        if member.joined_on <= day and (member.left_on or date.max) > day
    ]
    return min(current, key=lambda member: (member.id in holders, member.joined_on, member.id))


def proposals(plan: Plan, author: Member, calendar: list[Activity]) -> Iterator[StoryEvent]:
    """Yield the requests that fill the inboxes of the demo branch and of the units above it."""
    for topic, text, level in FROM_DOORS:
        steps = [_submit(plan, topic, text)]
        if level is not None:
            steps.append(_handle(plan, "pass", text, to_unit=plan.demo.path[level]))
        yield StoryEvent(plan.started_on, steps)
    held = [
        activity
        for activity in calendar
        if activity.branch.is_demo and activity.day < plan.started_on
    ]
    for meeting in [activity for activity in held if activity.template.kind == "theme_meeting"][
        -1:
    ]:
        path = f"/activities/{meeting.id}/proposals"
        steps = [Request("campaign", path, _body(plan, *proposal)) for proposal in FROM_MEETING]
        yield StoryEvent(plan.started_on, steps)
    steps = [_submit(plan, "kultur", WAITING, author), _submit(plan, "barn", ANSWERED, author)]
    yield StoryEvent(plan.started_on, [*steps, _handle(plan, "answer", ANSWERED, text=ANSWER)])


def include(plan: Plan, author: Member, consultation_id: str, statement: str) -> list[Request]:
    """Return the requests that make one of the proposals in INCLUDED a statement in a draft."""
    topic, words = INCLUDED[statement]
    text = words or statement
    return [
        _submit(plan, topic, text, author if words else None),
        _handle(plan, "include", text, consultation_id=consultation_id, text=statement),
    ]


def _body(plan: Plan, topic: str, text: str) -> dict[str, object]:
    return {"retry_id": plan.id("proposal", text), "topic": topic, "text": text}


def _submit(plan: Plan, topic: str, text: str, author: Member | None = None) -> Request:
    body = _body(plan, topic, text)
    if author is None:
        return Request("campaign", "/door-proposals", {**body, "unit": plan.demo.code})
    return Request("campaign", "/me/proposals", body, token=partial(own_token, author.id))


def _handle(plan: Plan, action: str, proposal: str, **fields: str) -> Request:
    proposal_id = derive_proposal_id(UUID(plan.id("proposal", proposal)))
    return Request("campaign", f"/proposals/{action}", {"ids": [str(proposal_id)], **fields})
