"""Generates demo data for the member panel survey.

There are two survey waves, so that the goal board can show a trend.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import timedelta
from http import HTTPStatus

from samtal.client import Client, Refused
from samtal.demo.plan import Plan

PARTICIPATED_SHARES = (0.53, 0.60)
GOOD_SHARES = {
    "rewarding": (0.66, 0.75),
    "voice_matters": (0.41, 0.52),
    "influence_local": (0.48, 0.55),
    "influence_regional": (0.33, 0.36),
    "influence_national": (0.27, 0.25),
}
"""For each question, the fraction of positive answers in survey waves 1 and 2."""

MIN_GOOD_GRADE = 4
GRADES = {True: (4, 4, 5), False: (1, 2, 3, 3)}
ANSWERS = 3_600
REPLY_SHARE = 0.6
OPEN_DAYS = 14
MIN_PUBLISHED_ANSWERS = 10
GOALS = {
    "local_participation": "participated",
    "rewarding_conversation": "rewarding",
    **{question: question for question in GOOD_SHARES if question != "rewarding"},
}
"""Maps each panel goal to the survey question that measures it."""


@dataclass(frozen=True)
class Wave:
    id: str
    name: str
    answers: list[dict[str, int | None]]

    def share(self, question: str) -> float | None:
        """Return the fraction of positive answers, or None if there are too few to publish."""
        answers = [answer[question] for answer in self.answers]
        grades = [grade for grade in answers if grade is not None]
        good = sum(grade is True or grade >= MIN_GOOD_GRADE for grade in grades)
        return good / len(grades) if len(grades) >= MIN_PUBLISHED_ANSWERS else None


def generate(plan: Plan) -> list[Wave]:
    """Return the two survey waves.

    Both waves close on the day of the first demo run, because answers cannot be backdated. The
    metrics service orders waves of the same day by id, so the second wave gets the higher id.
    """
    ids = sorted(plan.id("panel wave", number) for number in (1, 2))
    names = ("Medlemspanel, omgång 1", "Medlemspanel, omgång 2")
    return [Wave(ids[wave], names[wave], list(_answers(plan, wave))) for wave in (0, 1)]


def invite(client: Client, plan: Plan, wave: Wave) -> int:
    """Create a survey wave and draw its sample. Returns the number of links that mail will send.

    A wave that an earlier run has closed gets none.
    """
    body = {
        "id": wave.id,
        "name": wave.name,
        "opens_on": plan.imported_on,
        "closes_on": plan.imported_on + timedelta(days=OPEN_DAYS),
    }
    if client.post("membership", "/panel/waves", body)["closed_on"] is not None:
        return 0
    draw = {"seed": 0, "size": round(len(wave.answers) / REPLY_SHARE)}
    return int(client.post("membership", f"/panel/waves/{wave.id}/invitations", draw)["invited"])


def answer(client: Client, body: dict[str, object]) -> None:
    """Post an answer, unless an interrupted run has already used its token."""
    try:
        client.post("membership", "/panel/answers", body)
    except Refused as refusal:
        if refusal.status != HTTPStatus.CONFLICT:
            raise


def _answers(plan: Plan, wave: int) -> Iterator[dict[str, int | None]]:
    """Yield shuffled answers that match the configured shares of positive answers."""
    count = plan.scaled(ANSWERS)
    rng = plan.random("panel", wave)
    participated = [number < count * PARTICIPATED_SHARES[wave] for number in range(count)]
    rng.shuffle(participated)
    grades = {}
    for question, shares in GOOD_SHARES.items():
        good = [number < count * shares[wave] for number in range(count)]
        rng.shuffle(good)
        grades[question] = [rng.choice(GRADES[each]) for each in good]
    for number in range(count):
        answer: dict[str, int | None] = {name: grades[name][number] for name in grades}
        if not participated[number]:
            answer["rewarding"] = None
        yield {"participated": participated[number], **answer}
