"""What members and their party tell each other: consultations, nominations and mailings."""

from collections.abc import Iterator, Mapping
from datetime import timedelta
from functools import cache, partial
from http import HTTPStatus
from uuid import UUID, uuid4

from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT
from infra.security.auth import Tokens
from infra.security.caller import NO_UNIT, Person
from samtal.client import TOKEN_LIFE_SECONDS, Client, Refused
from samtal.demo.activity_calendar import Activity
from samtal.demo.annual_plan import add_template
from samtal.demo.members import Member
from samtal.demo.plan import Plan
from samtal.demo.roles import ELECTED_IN_DEMO, HeldRole
from samtal.demo.story_events import Request, Step, StoryEvent

BRANCH, DISTRICT, PARTY = range(3)
"""The indexes of the branch, its district and the party in a branch's `path` of unit codes."""

CONSULTATIONS = (
    (
        PARTY,
        "Vilken fråga är viktigast just nu?",
        ("Skolan", "Vården", "Jobben", "Klimatet"),
        1_400,
    ),
    (PARTY, "Vad ska vi lägga mest kraft på?", ("Samtal vid dörren", "Öppna möten"), 300),
    (DISTRICT, "Ska bussen bli gratis för unga?", ("Ja", "Nej"), 300),
    (BRANCH, "Ska skoldagen börja senare?", ("Ja", "Nej", "Vet inte"), 700),
)
"""The demo's polls of members, as (asking unit, question, options, answers in a full-size demo)."""

NOMINATIONS = (
    ("Vice ordförande", "Har lett dörrknackningen hela hösten och får folk att komma tillbaka."),
    ("Ledamot i styrelsen", "Känner många på sjukhuset och lyssnar mer än hen pratar."),
)
SUBJECT = "Tre sätt att komma igång"
TEXT = """\
Hej!

Vad roligt att du har gått med! Här är tre sätt att komma igång:

1. Kom på ett möte. Vi ses på tisdagar klockan 18, och det finns alltid fika.
2. Följ med och knacka dörr en lördag. Du går tillsammans med någon som har gjort det förut.
3. Berätta vad du vill förändra i kommunen när vi ringer.

Vi ses!
Styrelsen"""
NEWS_SUBJECT = "Nytt från styrelsen"
NEWS_TEXT = """\
Hej!

Tack till alla som har knackat dörr och kommit på våra möten. \
Nästa gång får du gärna ta med en vän.

Alla möten finns i kalendern på din sida.

Styrelsen"""


def consultations(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Yield the requests that create and answer the demo's polls. The first is then closed."""
    staying = [member for member in members if not member.is_recruit and not member.left_on]
    for number, (level, question, options, answers) in enumerate(CONSULTATIONS):
        unit = plan.demo.path[level]
        consultation_id = plan.id("consultation", number)
        body = {"id": consultation_id, "unit": unit, "question": question, "options": options}
        term = {"opens_at": f"{plan.day(-7)}T08:00:00Z", "closes_at": f"{plan.day(90)}T20:00:00Z"}
        steps: list[Step] = [Request("campaign", "/consultations", {**body, **term})]
        rng = plan.random("consultation", number)
        path = f"/consultations/{consultation_id}"
        asked = [member for member in staying if unit in member.path]
        answer_count = min(len(asked) // 2, plan.scaled(answers))
        # Earlier options are more popular: three options have the weights 4, 3 and 2.
        weights = range(len(options) + 1, 1, -1)
        for member in rng.sample(asked, answer_count):
            (option,) = rng.choices(range(len(options)), weights)
            steps.append(partial(answer_as, member.id, consultation_id, option))
        if number == 0:
            steps.append(Request("campaign", f"{path}/close", {}))
        yield StoryEvent(plan.started_on, steps)


def answer_as(
    member_id: str, consultation_id: str, choice: int | Mapping[str, str], client: Client
) -> None:
    """Answer a consultation as a member, unless it is closed or the member has already answered.

    `choice` is the number of an option, or maps the text of each statement to an answer.
    """
    token = Tokens(client.settings.secrets).sign(
        member_id, "campaign:answer", ROOT, TOKEN_LIFE_SECONDS, resource=consultation_id
    )
    path = f"/consultations/{consultation_id}"
    headers = {"Authorization": f"Bearer {token}"}
    body: dict[str, object] = {"option": choice}
    if not isinstance(choice, int):
        ids = _read_statement_ids(client, path)
        body = {"ballot": [{"statement_id": ids[text], "answer": choice[text]} for text in choice]}
    try:
        client.post("campaign", f"{path}/answers", body, headers)
    except Refused as refusal:
        if refusal.status != HTTPStatus.CONFLICT:
            raise


@cache
def _read_statement_ids(client: Client, path: str) -> dict[str, str]:
    return {
        statement["text"]: statement["id"]
        for statement in client.get("campaign", path)["statements"]
    }


def nominations(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Yield requests in which some of the demo branch's members nominate others for election."""
    active = [member for member in members if member.is_active][::-1]
    for number, (role, reason) in enumerate(NOMINATIONS):
        nominator, nominee = active[2 * number : 2 * number + 2]
        texts = {"name": nominee.person["name"], "role": role, "reason": reason}
        body = {"id": plan.id("nomination", number), "unit": plan.demo.code, **texts}
        token = partial(own_token, nominator.id)
        yield StoryEvent(
            plan.started_on, [Request("membership", "/me/nominees", body, token=token)]
        )


def visibility(plan: Plan, roles: list[HeldRole]) -> Iterator[StoryEvent]:
    """Make the demo branch's role holders show their names and contact details to members."""
    body = {"shows_name": True, "shows_phone": True, "shows_email": True}
    begun = [held_role for held_role in roles if held_role.started_on <= plan.started_on]
    holders = {held_role.member.id for held_role in begun if held_role.path == plan.demo.path}
    for holder in sorted(holders):
        request = Request("membership", "/me/visibility", body, "PATCH", partial(own_token, holder))
        yield StoryEvent(plan.started_on, [request])


def leaders(
    plan: Plan, roles: list[HeldRole], open_activities: list[Activity]
) -> Iterator[StoryEvent]:
    """Yield requests in which councillors offer to lead. They and the activity leaders then get one
    of the `open_activities` each, as far as there are enough.
    """
    in_demo = [role for role in roles if role.path == plan.demo.path and not role.member.is_recruit]
    councillors = [role for role in in_demo if ELECTED_IN_DEMO.get(role.title) == "public"]
    activity_leaders = [role for role in in_demo if role.role == "activity_leader"]
    offer = {"is_offered": True, "topics": ["skola", "vård"]}
    steps = [
        Request("campaign", "/me/leader-offer", offer, "PUT", partial(own_token, role.member.id))
        for role in councillors
    ]
    answer = {"accepts": True, "is_public": True}
    for held_role, activity in zip(councillors + activity_leaders, open_activities, strict=False):
        hosts = {"leader_id": held_role.member.id, "partners": ["abf"]}
        path = f"/me/led-activities/{activity.id}/answer"
        token = partial(own_token, held_role.member.id)
        steps.append(Request("campaign", f"/activities/{activity.id}", hosts, "PATCH"))
        steps.append(Request("campaign", path, answer, token=token))
    yield StoryEvent(plan.started_on, steps)


def host_offer(plan: Plan, host_id: str) -> Iterator[StoryEvent]:
    """Yield a member's offer to host a coffee, which waits for the demo branch's answer."""
    coffee = next(template for template in PROGRAMME.templates if template.members_may_host)
    template_id = plan.id("template", "hosted")
    start = clock.start_of(plan.started_on + timedelta(days=14)) + timedelta(hours=14)
    times = {"starts_at": start, "ends_at": start + timedelta(hours=1)}
    body = {"id": plan.id("host offer"), "template_id": template_id, "place": "Biblioteket"}
    offer = Request(
        "campaign", "/me/host-offers", {**body, **times}, token=partial(own_token, host_id)
    )
    yield StoryEvent(plan.started_on, [add_template(template_id, coffee), offer])


def own_token(member_id: str, tokens: Tokens) -> str:
    """Return a token for a member's own pages."""
    person = Person(UUID(member_id), uuid4())
    return tokens.sign(member_id, "me", NO_UNIT, TOKEN_LIFE_SECONDS, person=person)


def mailings(plan: Plan, open_activities: list[Activity]) -> Iterator[StoryEvent]:
    """Yield the requests that send the demo branch's mailings and an invitation to an activity."""
    news = {"id": plan.id("news"), "subject": NEWS_SUBJECT, "text": NEWS_TEXT}
    everybody = {"unit": plan.demo.code, "member_list": "all"}
    yield StoryEvent(plan.started_on, [Request("mail", "/mailings", news | everybody)])
    audience = {"unit": plan.demo.code, "member_list": "new"}
    mailing = {"id": plan.id("mailing"), "subject": SUBJECT, "text": TEXT, **audience}
    yield StoryEvent(plan.started_on, [Request("mail", "/mailings", mailing)])
    for activity in open_activities[:1]:
        invitation = {"id": plan.id("invitation"), "kind": "activity", "about_id": activity.id}
        yield StoryEvent(plan.started_on, [Request("mail", "/invitations", invitation | audience)])
