"""The demo's two waves of the member panel, and the members' answers.

`invitation` makes the service draw a sample of members and mail each a link with a token. `answers`
later reads those tokens from the mailbox, and uses each to send one invented form.
"""

import re
from base64 import urlsafe_b64decode
from functools import partial
from uuid import UUID

from infra.programme.tree import ROOT
from samtal.client import Client
from samtal.demo.plan import Plan
from samtal.demo.received_mail import Mailbox
from samtal.demo.story_events import Count, Request, Step, StoryEvent

WAVES = ("Medlemspanel, omgång 1", "Medlemspanel, omgång 2")
GOOD_SHARES = {
    "participated": (0.52, 0.6),
    "rewarding": (0.66, 0.75),
    "voice_matters": (0.41, 0.52),
    "influence_local": (0.48, 0.55),
    "influence_regional": (0.33, 0.38),
    "influence_national": (0.3, 0.25),
}
"""The share of positive answers to each question of the member panel, in each survey wave."""

GOOD_GRADES = (4, 4, 5)
BAD_GRADES = (1, 2, 3, 3)
ANSWERS = 1_200
"""The number of answers to each wave in a full-size demo."""
REPLY_SHARE = 0.8
"""The share of the invited members who answer."""
SPARE_INVITATIONS = 2
MIN_PUBLISHED_ANSWERS = 10
PANEL_LINK = re.compile(rb"/svara#p=([\w-]{64})")


class Wave:
    """One round of the demo's member survey. It is dated the day on which the demo first runs."""

    def __init__(self, plan: Plan, number: int) -> None:
        self._plan = plan
        self._number = number
        self._id = plan.id("wave", WAVES[number])
        self._mailbox = Mailbox(PANEL_LINK)
        self._tokens: list[str] = []

    def invitation(self) -> StoryEvent:
        plan = self._plan
        wave = {"id": self._id, "name": WAVES[self._number]}
        term = {"opens_on": plan.started_on, "closes_on": plan.day(14)}
        invited_count = round(plan.scaled(ANSWERS) / REPLY_SHARE) + SPARE_INVITATIONS
        sample = {"seed": 0, "size": invited_count}
        steps = [
            Request("membership", "/panel/waves", {**wave, **term}),
            Request("membership", f"/panel/waves/{self._id}/invitations", sample),
        ]
        return StoryEvent(plan.started_on, steps)

    def answers(self) -> StoryEvent:
        """Return the steps that answer the mailed invitations, and then close the wave."""
        forms = self._invent_forms()
        steps: list[Step] = [partial(self._answer, *numbered) for numbered in enumerate(forms)]
        steps.append(Request("membership", f"/panel/waves/{self._id}/close", {}))
        day = self._plan.started_on
        counts = []
        is_last_wave = self._number == len(WAVES) - 1
        if is_last_wave and len(forms) >= MIN_PUBLISHED_ANSWERS:
            # `check.py` reads every share as met / due. Here that is participated / answered.
            participant_count = sum(1 for form in forms if form["participated"])
            counts.append(Count("panel.due", day, (ROOT,), len(forms)))
            counts.append(Count("panel.met", day, (ROOT,), participant_count))
        return StoryEvent(day, steps, counts)

    def _invent_forms(self) -> list[dict[str, object]]:
        """Return each respondent's answers. Every question gets its share of positive answers."""
        count = self._plan.scaled(ANSWERS)
        rng = self._plan.random("wave", self._number)
        is_positive: dict[str, list[bool]] = {}  # By question, and then by respondent.
        for question, shares in GOOD_SHARES.items():
            positive_count = count * shares[self._number]
            is_positive[question] = [respondent < positive_count for respondent in range(count)]
            rng.shuffle(is_positive[question])
        forms = []
        for respondent in range(count):
            form: dict[str, object] = {}
            for question in GOOD_SHARES:
                grades = GOOD_GRADES if is_positive[question][respondent] else BAD_GRADES
                form[question] = rng.choice(grades)
            # This question takes yes or no instead. After a no, "rewarding" is not asked.
            form["participated"] = is_positive["participated"][respondent]
            if not form["participated"]:
                form["rewarding"] = None
            forms.append(form)
        return forms

    def _answer(self, number: int, body: dict[str, object], client: Client) -> None:
        """Send answer `number`, with the token of the invitation that arrived as that number."""
        while len(self._tokens) <= number:
            # A token begins with the id of its wave.
            tokens = self._mailbox.wait_for_new(client)
            prefix = UUID(self._id).bytes
            self._tokens += [
                token for token in tokens if urlsafe_b64decode(token).startswith(prefix)
            ]
        client.post("membership", "/panel/answers", {"token": self._tokens[number], **body})
