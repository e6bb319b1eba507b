"""The demo branch's consultations with statements: one finished and answered, and one open."""

from collections.abc import Iterator, Sequence
from functools import partial
from random import Random

from samtal.demo import proposals
from samtal.demo.members import Member
from samtal.demo.plan import Plan
from samtal.demo.story_events import Request, Step, StoryEvent
from samtal.demo.voice import answer_as

Statements = Sequence[tuple[str, int, int]]
"""Each statement's text, with the percentages that agree in two invented camps."""

FINISHED_QUESTION = "Vad ska vi kämpa för i kommunen?"
FINISHED: Statements = (
    ("Bussarna ska gå till midnatt på alla linjer.", 93, 88),
    ("Varje skola ska ha en skolsköterska, varje dag.", 86, 90),
    ("Tomma butikslokaler ska lånas ut till föreningar.", 80, 74),
    ("Hemtjänsten ska ha fasta team, så att de äldre känner igen den som kommer.", 72, 82),
    ("Centrum ska vara fritt från bilar.", 88, 8),
    ("Bygg bostäder på det gamla flygfältet.", 82, 16),
    ("Sätt upp fler kameror på våra torg.", 18, 84),
    ("Parkeringen i centrum ska vara gratis på lördagar.", 12, 80),
    ("Kommunen ska säga ja till fler vindkraftverk.", 80, 24),
    ("Kommunen ska bygga en ny arena.", 24, 30),
)
BOARD_ANSWER = (
    "Tack, alla som svarade! Vi tar bussarna och skolsköterskorna till fullmäktige. "
    "Butikslokalerna får vänta tills vi har träffat ägarna. "
    "Om bilarna i centrum tycker vi olika, så dem pratar vi om på nästa medlemsmöte."
)
OPEN_QUESTION = "Hur gör vi kommunen bättre för barn och unga?"
OPEN: Statements = (
    ("Alla elever ska få frukost i skolan.", 88, 78),
    ("Fritidsgårdarna ska ha öppet på helgerna.", 90, 84),
    ("Alla som går i gymnasiet ska erbjudas ett sommarjobb.", 84, 88),
    ("Kulturskolan ska vara gratis.", 86, 44),
    ("Små byskolor ska finnas kvar, även om de kostar mer.", 34, 86),
    ("Det ska finnas barnomsorg på kvällar och nätter.", 76, 70),
    ("Gatorna runt skolorna ska stängas för bilar på morgonen.", 82, 20),
    ("Sextonåringar ska få rösta i kommunens folkomröstningar.", 66, 26),
)
FINISHED_BALLOTS = 110
"""Just enough to form opinion groups. More would slow the demo down."""
OPEN_BALLOTS = 12

PASS_PERCENT = 6


def consultations(plan: Plan, members: list[Member], author: Member) -> Iterator[StoryEvent]:
    """Yield the requests that draft, open and answer both consultations, and close the first."""
    # Take the last members, so that those who visitors sign in as can still answer.
    voters = [member for member in members if not member.is_recruit and not member.left_on][::-1]
    path = f"/consultations/{plan.id('statements', FINISHED_QUESTION)}"
    steps = _ask(plan, FINISHED_QUESTION, FINISHED, voters[:FINISHED_BALLOTS], author)
    steps.append(Request("campaign", f"{path}/close", {}))
    steps.append(Request("campaign", f"{path}/board-answer", {"text": BOARD_ANSWER}))
    yield StoryEvent(plan.started_on, steps)
    yield StoryEvent(
        plan.started_on, _ask(plan, OPEN_QUESTION, OPEN, voters[:OPEN_BALLOTS], author)
    )


def _ask(
    plan: Plan, question: str, statements: Statements, voters: list[Member], author: Member
) -> list[Step]:
    consultation_id = plan.id("statements", question)
    rng = plan.random("statements", question)
    path = f"/consultations/{consultation_id}"
    draft = {"id": consultation_id, "unit": plan.demo.code, "question": question}
    steps: list[Step] = [Request("campaign", "/consultations", draft)]
    for text, *_ in statements:
        if text in proposals.INCLUDED:
            steps += proposals.include(plan, author, consultation_id, text)
        else:
            body = {"id": plan.id("statement", text), "text": text}
            steps.append(Request("campaign", f"{path}/statements", body))
    term = {"opens_at": f"{plan.day(-7)}T08:00:00Z", "closes_at": f"{plan.day(90)}T20:00:00Z"}
    steps.append(Request("campaign", f"{path}/open", term))
    for member in voters:
        camp = rng.choices((0, 1), (3, 2))[0]
        ballot = {text: _reaction(rng, percents[camp]) for text, *percents in statements}
        steps.append(partial(answer_as, member.id, consultation_id, ballot))
    return steps


def _reaction(rng: Random, agree_percent: int) -> str:
    weights = (agree_percent, 100 - agree_percent, PASS_PERCENT)
    return rng.choices(("agree", "disagree", "pass"), weights)[0]
