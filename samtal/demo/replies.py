"""Simulates people who apply to join or sign a petition, and confirm it with a mailed code."""

import re
from collections.abc import Iterator
from functools import partial
from uuid import uuid4

from samtal.client import Client
from samtal.demo.members import Member
from samtal.demo.plan import Plan
from samtal.demo.received_mail import Mailbox
from samtal.demo.story_events import Count, Request, Step, StoryEvent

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


def application(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Yield a membership application that needs approval, as it uses a member's e-mail address."""
    person = next(
        member.person for member in members if not member.is_active and not member.left_on
    )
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
