"""A valid request for each route of mail, and the data that it needs."""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING
from uuid import UUID, uuid4

from infra.security.caller import Person
from tests.contract.seeded_data.base import Example, Factory, PathValues, empty
from tests.contract.seeded_data.values import RECENT, Body
from tests.mail.factories import token_sent_to
from tests.support.process import eventually

if TYPE_CHECKING:
    from tests.contract.seeded_data import SeededData


class MailFactory(Factory):
    service = "mail"

    @cached_property
    def unsubscribe_token(self) -> str:
        """The token of a mailing that has reached the local mailbox."""
        unit = self.seeded.membership.unit()
        address = f"{uuid4().hex}@example.se"
        self.seeded.membership.member(unit=unit, email=address, joined_on=str(RECENT))
        self.api.system.settle()
        self.write("POST", "/mailings", {"unit": unit, "subject": "Nytt", "text": "Hej."})
        return token_sent_to(self.api.system, address)

    def own_mailing(self) -> None:
        """Let the only member of a new branch read its mailing to all members."""
        unit = self.seeded.membership.new_branch()
        person = Person(UUID(self.seeded.membership.member(unit=unit)), uuid4())
        name = "mail GET /me/mailings"
        self.api.stand_ins[name] = person
        self.api.system.settle()
        self.write(
            "POST", "/mailings", {**_mailing(self.seeded), "unit": unit, "member_list": "all"}
        )
        op = self.api.operation(name)
        eventually(lambda: self.api.send(op).json()["items"], "the mailing is prepared")

    def invitation(self) -> str:
        """Invite `seeded.member_id` to an activity, and return the message's id."""
        return str(self.write("POST", "/invitations", _invitation(self.seeded))["id"])


def _draft(seeded: SeededData) -> Body:
    return {"unit": seeded.home, "subject": "Höstens program", "text": "Kom på torsdag."}


def _mailing(seeded: SeededData) -> Body:
    return {"id": str(uuid4()), **_draft(seeded), "member_list": "new"}


def _invitation(seeded: SeededData) -> Body:
    about = {"kind": "activity", "about_id": seeded.campaign.activity_id, "text": "Ta med en vän."}
    audience = {"unit": seeded.home, "member_list": "all", "member_ids": [seeded.member_id]}
    return {"id": str(uuid4()), **about, **audience}


def _mail_template(_: SeededData) -> Body:
    return {"subject": "Snart: {{ title }}", "text": "{{ details }}"}


IN_PATHS: PathValues = {
    "kind": lambda _: "reminder",
    "message_id": lambda seeded: seeded.mail.invitation(),
}

EXAMPLES = {
    "mail POST /audience": Example(
        lambda seeded: {"unit": seeded.home, "member_list": "all"}, replay="harmless"
    ),
    "mail PATCH /preferences": Example(
        lambda seeded: {
            "token": seeded.mail.unsubscribe_token,
            **dict.fromkeys(
                ("reminders", "invitations", "questions", "mailings", "week", "calls"), False
            ),
        },
        replay="harmless",
    ),
    "mail POST /preferences/lookup": Example(
        lambda seeded: {"token": seeded.mail.unsubscribe_token}, replay="harmless"
    ),
    "mail POST /fee-reminders": Example(
        lambda seeded: {"id": str(uuid4()), "unit": seeded.home}, conflict={"unit": "1281"}
    ),
    "mail POST /invitations": Example(_invitation, conflict={"text": "Något annat."}),
    "mail POST /mailings": Example(_mailing, conflict={"subject": "Ett annat"}),
    "mail POST /mailings/preview": Example(lambda _: {"text": "**Kom!**"}, replay="harmless"),
    "mail POST /mailings/test": Example(_draft, replay="differs"),
    "mail PATCH /me/preferences": Example(
        lambda _: dict.fromkeys(
            ("reminders", "invitations", "questions", "mailings", "week", "calls"), True
        ),
        replay="harmless",
    ),
    "mail POST /messages/confirm": Example(
        lambda seeded: {"message_ids": [seeded.mail.invitation()]}, replay="harmless"
    ),
    "mail POST /messages/{message_id}/resend": Example(empty, replay="harmless"),
    "mail POST /messages/{message_id}/stop": Example(empty, replay="harmless"),
    "mail POST /messages/{message_id}/take-down": Example(replay="harmless"),
    "mail DELETE /templates/{kind}": Example(replay="harmless"),
    "mail PATCH /templates/{kind}": Example(_mail_template, replay="harmless"),
    "mail POST /templates/{kind}/preview": Example(_mail_template, replay="harmless"),
    "mail PUT /week/steps": Example(
        lambda seeded: {"unit": seeded.home, "steps": ["mentor"], "is_skipped": True},
        replay="harmless",
    ),
    "mail POST /unsubscribe": Example(replay="harmless"),
}
