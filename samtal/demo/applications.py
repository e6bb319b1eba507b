"""Sends the form for joining as somebody whom the tried branch's registrar must approve."""

import re
import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from uuid import uuid4

import click

from samtal.client import Client
from samtal.demo.facts import Fact
from samtal.demo.members import Member
from samtal.demo.pacing import POLL_SECONDS, STALLED_SECONDS
from samtal.demo.plan import Plan
from services.mail.mailbox.queries import newest_messages

CODE = re.compile(r"kod för att bli medlem i .*:\s+(\d{6})")
MESSAGES_READ = 10


@dataclass(frozen=True)
class Joining:
    """Sends the form and the mailed code, unless an interrupted run has done so."""

    unit: str
    name: str
    email: str

    def __call__(self, client: Client) -> None:
        if client.get("membership", "/applications", unit=self.unit)["total"]:
            return
        key, earlier = uuid4().hex, self._codes(client)
        client.post("membership", "/joining", {**vars(self), "key": key, "consent": True})
        deadline = time.monotonic() + STALLED_SECONDS
        while not (new := self._codes(client) - earlier):
            if time.monotonic() > deadline:
                raise click.ClickException(
                    "The code for joining does not arrive. Run samtal doctor to see why."
                )
            time.sleep(POLL_SECONDS)
        client.post("membership", "/joining/confirm", {"key": key, "code": new.pop()})

    def _codes(self, client: Client) -> set[str]:
        messages = newest_messages(client.settings.home / "mailbox", self.email, MESSAGES_READ)
        return {code for message in messages for code in CODE.findall(message.text)}


def generate(plan: Plan, members: Iterable[Member]) -> Iterator[Fact]:
    """Yield a relative who applies with a member's address. It waits, so it counts as nothing."""
    for member in members:
        is_ordinary = member.branch.is_tried and member.imported and not member.core
        if is_ordinary and "email" in member.person:
            name = f"Tuva {member.person['name'].split()[-1]}"
            yield Fact(plan.imported_on, [Joining(plan.tried.code, name, member.person["email"])])
            return
