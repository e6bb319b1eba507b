"""Generates demo consultations (polls of the members) and their answers."""

from collections.abc import Iterable, Iterator, Mapping
from datetime import timedelta
from functools import partial
from typing import NamedTuple

from infra.organisation.tree import ROOT
from infra.security.auth import Tokens
from samtal.client import TOKEN_LIFE_SECONDS, Client
from samtal.demo.facts import Fact, Request
from samtal.demo.members import Member
from samtal.demo.plan import Plan

OPEN_BEFORE_DAYS, OPEN_AFTER_DAYS = 7, 90


class Question(NamedTuple):
    unit: str
    text: str
    options: tuple[str, ...]
    answers: int
    """How many members answer."""
    is_closed: bool = False

    def id_in(self, plan: Plan) -> str:
        return plan.id("consultation", self.unit, self.text)


def questions(plan: Plan) -> tuple[Question, ...]:
    """Return two questions from the party, and one each from a district and the tried branch."""
    issues = ("Skolan", "Vården", "Jobben", "Klimatet")
    focus = ("Samtal vid dörren", "Öppna möten", "Studiecirklar")
    district = plan.largest(1)[0].district
    local = round(120 * plan.tried_size)
    return (
        Question(ROOT, "Vilken fråga är viktigast i valet?", issues, plan.scaled(5_000), True),
        Question(ROOT, "Vad ska vi lägga mest kraft på i vår?", focus, plan.scaled(1_200)),
        Question(district, "Ska bussen bli gratis för unga?", ("Ja", "Nej"), plan.scaled(400)),
        Question(plan.tried.code, "Ska skoldagen börja senare?", ("Ja", "Nej", "Vet inte"), local),
    )


def generate(plan: Plan) -> Iterator[Fact]:
    opens = plan.imported_on - timedelta(days=OPEN_BEFORE_DAYS)
    closes = plan.imported_on + timedelta(days=OPEN_AFTER_DAYS)
    for question in questions(plan):
        body = {
            "id": question.id_in(plan),
            "unit": question.unit,
            "question": question.text,
            "options": question.options,
            "opens_at": f"{opens}T08:00:00Z",
            "closes_at": f"{closes}T20:00:00Z",
        }
        yield Fact(plan.imported_on, [Request("campaign", "/consultations", body)])


def answers(plan: Plan, members: Iterable[Member]) -> Iterator[Fact]:
    """Yield the members' answers, dated the day of the first demo run.

    The first option is the most popular.
    """
    day = plan.imported_on
    # Transfers are sent after the answers, so the service still has transferred members in their
    # old branch. Leave them out.
    present = [
        each for each in members if each.is_member_on(day) and each.branch_on(day) == each.branch
    ]
    for question in questions(plan):
        rng = plan.random(question.text, "consultation")
        consultation_id = question.id_in(plan)
        weights = range(len(question.options) + 1, 1, -1)
        invited = [each for each in present if question.unit in each.branch_on(day).path]
        for member in rng.sample(invited, min(len(invited), question.answers)):
            (option,) = rng.choices(range(len(question.options)), weights)
            answer_id = plan.id("consultation answer", question.text, member.id)
            body = {"id": answer_id, "option": option}
            yield Fact(day, [partial(_answer, consultation_id, member.id, body)])


def closings(plan: Plan) -> Iterator[Fact]:
    """Close the questions that are to show a result, once their answers are in."""
    for question in questions(plan):
        if question.is_closed:
            path = f"/consultations/{question.id_in(plan)}/close"
            yield Fact(plan.imported_on, [Request("campaign", path, {})])


def _answer(
    consultation_id: str, member_id: str, body: Mapping[str, object], client: Client
) -> None:
    """Answer the consultation as the member, with the token that their link would give."""
    token = Tokens(client.settings.secrets).sign(
        member_id, "campaign:answer", ROOT, TOKEN_LIFE_SECONDS, resource=consultation_id
    )
    headers = {"Authorization": f"Bearer {token}"}
    client.post("campaign", f"/consultations/{consultation_id}/answers", body, headers)
