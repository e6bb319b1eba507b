"""Names two chairs as recipients of harassment reports, and gives them one to read."""

from collections.abc import Iterator, Sequence
from functools import partial
from uuid import UUID, uuid4

from infra.organisation.posts import CHAIR
from infra.organisation.tree import ROOT
from infra.security.auth import Tokens
from infra.security.caller import NO_UNIT, Person
from samtal.client import TOKEN_LIFE_SECONDS, Client
from samtal.demo.assignments import Assignment
from samtal.demo.facts import Fact, Request
from samtal.demo.plan import Plan

TEXT = (
    "På de två senaste mötena har samma person avbrutit och hånat en ny medlem. "
    "Hon har slutat komma. Kan ni prata med styrelsen?"
)


def generate(plan: Plan, assignments: Sequence[Assignment]) -> Iterator[Fact]:
    chairs = {each.unit: each.member.id for each in assignments if each.role == CHAIR}
    named = {"members": [chairs[ROOT], chairs[plan.tried.district]]}
    name = Request("membership", f"/units/{ROOT}/harassment-contacts", named, "PUT")
    report = partial(_report, plan.id("harassment report"), chairs[plan.tried.code])
    yield Fact(plan.imported_on, [name, report])


def _report(report_id: str, member_id: str, client: Client) -> None:
    person = Person(UUID(member_id), uuid4())
    token = Tokens(client.settings.secrets).sign(
        member_id, "me", NO_UNIT, TOKEN_LIFE_SECONDS, person=person
    )
    body = {"id": report_id, "unit": ROOT, "text": TEXT}
    client.post("membership", "/me/harassment-reports", body, {"Authorization": f"Bearer {token}"})
