"""Generates the tried branch's mailing and invitation. The demo's mail stays in its mailbox."""

from collections.abc import Iterator

from samtal.demo import meetings
from samtal.demo.facts import Fact, Request
from samtal.demo.plan import Plan

SUBJECT = "Tre sätt att komma igång"
TEXT = """\
Hej!

Vad roligt att du har gått med! Här är tre sätt att komma igång:

1. Kom på ett möte. Vi ses på tisdagar klockan 18, och det finns alltid fika.
2. Följ med och knacka dörr en lördag. Du går tillsammans med någon som har gjort det förut.
3. Berätta vad du vill förändra i kommunen när vi ringer.

Vi ses!
Styrelsen"""


def generate(plan: Plan) -> Iterator[Fact]:
    """Yield what the branch sends to its new members on the day of the first run.

    A mailing to all members would bury every other message in the mailbox.
    """
    audience = {"unit": plan.tried.code, "member_list": "new"}
    mailing = {"id": plan.id("mailing"), "subject": SUBJECT, "text": TEXT, **audience}
    yield Fact(plan.imported_on, [Request("mail", "/mailings", mailing)])
    for meeting in meetings.next_open(plan)[:1]:
        about = {"kind": "meeting", "about_id": meeting.id}
        invitation = {"id": plan.id("invitation"), **about, **audience}
        yield Fact(plan.imported_on, [Request("mail", "/invitations", invitation)])
