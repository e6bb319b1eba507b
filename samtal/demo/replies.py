"""Simulates people who act on the demo's e-mails, by answering a survey or applying to join."""

import re
import time
from base64 import urlsafe_b64decode
from collections.abc import Iterator
from email import message_from_bytes
from functools import partial
from pathlib import Path
from uuid import UUID, uuid4

import click

from infra.programme.tree import ROOT
from samtal.client import Client
from samtal.demo.filler import POLL_SECONDS, STALLED_SECONDS
from samtal.demo.members import Member
from samtal.demo.plan import Plan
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
JOINING_CODE = re.compile(r"kod för att bli medlem i .*:\s+([\d ]{14})".encode())
SIGNATURE_CODE = re.compile(r"kod för att skriva under .*:\s+([\d ]{14})".encode())

PETITION = {
    "title": "Behåll kvällsbussen till Svängsta",
    "text": "Kvällsbussen ska sluta gå efter klockan 19. Då kommer den som jobbar sent inte hem, "
    "och unga kan inte ta sig till träningen.\n\nVi vill att regionen tänker om. "
    "[Läs förslaget till ny tidtabell](https://example.org/tidtabell).",
    "recipient": "regionens trafiknämnd",
}
PETITION_UPDATE = "Över 400 har skrivit under! Nämnden har lovat att ta emot namnen. Dela gärna."
SIGNERS = ("Alva Provberg", "Elias Testlund", "Noor Exempel", "Sixten Provén", "Ylva Testdal")
PAPER_SIGNATURES = 407


class Mailbox:
    """Finds a pattern in the demo's messages, and reads each message once."""

    def __init__(self, pattern: re.Pattern[bytes]) -> None:
        self._pattern = pattern
        self._read: set[Path] = set()

    def read_new(self, client: Client) -> Iterator[str]:
        """Yield the pattern's match in each e-mail received since the last call, oldest first."""
        new = set((client.settings.home / "mailbox" / "new").glob("*")) - self._read
        self._read |= new
        for path in sorted(
            new, key=lambda mail_file: (mail_file.stat().st_mtime_ns, mail_file.name)
        ):
            for part in message_from_bytes(path.read_bytes()).walk():
                content = part.get_payload(decode=True)
                if isinstance(content, bytes) and (match := self._pattern.search(content)):
                    yield match[1].decode()
                    break

    def skip_existing(self, client: Client) -> None:
        """Ignore the e-mails received so far, which an interrupted run can have left."""
        list(self.read_new(client))

    def wait_for_new(self, client: Client) -> list[str]:
        deadline = time.monotonic() + STALLED_SECONDS
        while not (matches := list(self.read_new(client))):
            if time.monotonic() > deadline:
                raise click.ClickException("Mail does not arrive. Run samtal doctor to see why.")
            time.sleep(POLL_SECONDS)
        return matches


class Wave:
    """One round of the demo's member survey. It is dated the day on which the demo first runs."""

    def __init__(self, plan: Plan, number: int) -> None:
        self._plan = plan
        self._number = number
        # Metrics orders the waves of one day by id, so the first wave gets the lowest id.
        self._id = sorted(plan.id("wave", name) for name in WAVES)[number]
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
            # The check reads every share as on_time / due. Here that is participated / answered.
            participant_count = sum(1 for form in forms if form["participated"])
            counts.append(Count("panel.due", day, (ROOT,), len(forms)))
            counts.append(Count("panel.on_time", day, (ROOT,), participant_count))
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


def application(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Yield a membership application that needs approval, as it uses a member's e-mail address."""
    person = next(m.person for m in members if not m.is_active and not m.left_on)
    form = {"unit": plan.demo.code, "name": f"Tuva {person['name'].split()[-1]}"}
    form["birth_date"] = f"{plan.started_on.year - 19}-03-14"
    yield StoryEvent(plan.started_on, [partial(_apply, {**form, "email": person["email"]})])


def _apply(form: dict[str, str], client: Client) -> None:
    if client.get("membership", "/applications", unit=form["unit"])["total"]:
        return  # An earlier run has applied.
    token = uuid4().hex
    mailbox = Mailbox(JOINING_CODE)
    mailbox.skip_existing(client)
    client.post("membership", "/joining", {**form, "token": token, "consent": True})
    code = mailbox.wait_for_new(client)[-1]
    client.post(
        "membership", "/joining/confirm", {"token": token, "email": form["email"], "code": code}
    )


def petition(plan: Plan) -> Iterator[StoryEvent]:
    """Yield the demo branch's petition. Most signatures are on paper, so few e-mails are sent."""
    petition_id = plan.id("petition")
    day = plan.started_on
    body = {"id": petition_id, "unit": plan.demo.code, **PETITION, "last_day": plan.day(90)}
    update = {"id": plan.id("petition update"), "text": PETITION_UPDATE}
    steps: list[Step] = [
        Request("membership", "/petitions", body),
        Request("membership", f"/petitions/{petition_id}", {"paper": PAPER_SIGNATURES}, "PATCH"),
        partial(_sign, petition_id),
        Request("membership", f"/petitions/{petition_id}/updates", update),
    ]
    count = Count("signatures", day, plan.demo.path, PAPER_SIGNATURES + len(SIGNERS))
    yield StoryEvent(day, steps, [count])


def _sign(petition_id: str, client: Client) -> None:
    mailbox = Mailbox(SIGNATURE_CODE)
    mailbox.skip_existing(client)
    already_signed = client.get("membership", f"/petitions/{petition_id}")["online"]
    for name in SIGNERS[already_signed:]:
        token = uuid4().hex
        email = f"{name.split()[0].lower()}@example.org"
        form = {
            "token": token,
            "petition_id": petition_id,
            "revision": 1,
            "name": name,
            "email": email,
        }
        client.post("membership", "/signatures", form)
        code = mailbox.wait_for_new(client)[-1]
        client.post("membership", "/signatures/confirm", {"token": token, "code": code})
