"""Ending an account, an address or a role revokes every token that came from it."""

from collections.abc import Iterator
from contextlib import closing
from uuid import UUID, uuid4

import pytest

from tests.access.client import Member, ok
from tests.attacks.links import Phone
from tests.attacks.officers import BRANCH, DISTRICT, EMBEDDED, Officers, send
from tests.conftest import System
from tests.mail.factories import stored_token
from tests.support.answer_links import consultation_link_token, database_of
from tests.support.process import eventually

pytestmark = EMBEDDED

READS = (
    "campaign GET /me/activities",
    "mail GET /me/preferences",
    "membership GET /me",
    "metrics GET /goals",
    "training GET /me/introduction",
)


@pytest.fixture
def officer(system: System) -> Iterator[Officers]:
    with closing(Officers(system)) as officers:
        yield officers


def wait_until_refused(system: System, token: str) -> None:
    def is_refused() -> bool:
        responses = [send(system, token, request) for request in READS]
        return all(r.status_code in (401, 403) and "expired" not in r.text for r in responses)

    eventually(is_refused, "the last token is refused", 30)


def new_calendar(officer: Member, unit: str) -> str:
    created = ok(officer.call("POST", "campaign", f"/units/{unit}/calendar", {}, unit))
    return officer.address + str(created["address"])


def unsubscribe_token(member: Member) -> str:
    database = database_of(member.system.running["mail"], "mail")
    with closing(database), database.transaction() as session:
        return stored_token(session, UUID(member.member_id), "reminder")


@pytest.mark.parametrize("way", ["address", "merge", "undo", "reset"])
def test_recovering_an_account_ends_its_tokens(system: System, officer: Officers, way: str) -> None:
    member = officer("study_organiser") if way == "reset" else Member(system, BRANCH)
    other = Member(system, BRANCH, email=None)
    merge = f"/members/{other.member_id}/merge"
    if way == "undo":
        ok(system.call("POST", "membership", merge, {"into": member.member_id}))
        system.settle()
    ok(member.use_code())
    token = member.session()["token"]
    answer_token = consultation_link_token(system.running["access"], str(uuid4()), member.member_id)
    links = {
        "/access/consultation-links/token": answer_token,
        "/mail/preferences/lookup": unsubscribe_token(member),
    }

    def statuses() -> list[int]:
        responses = [member.post("/access/me/token")]
        responses += [
            member.post(path, {"token": link_token}) for path, link_token in links.items()
        ]
        return [response.status_code for response in responses]

    assert statuses() == [200] * 3
    if way == "address":
        member.change_address()
    else:
        request = {
            "merge": (
                f"membership POST /members/{member.member_id}/merge",
                {"into": other.member_id},
            ),
            "undo": (f"membership POST {merge}/void", {}),
            "reset": ("access POST /invitations", {"member_id": member.member_id}),
        }[way]
        ok(send(system, system.token(), *request))
    wait_until_refused(system, token)
    assert statuses() == [401, 403, 404]


def test_session_counts_from_the_request_for_its_code(system: System) -> None:
    """Otherwise a code that is entered during a change of address outlives that change."""
    member = Member(system, BRANCH)
    other = Member(system, BRANCH)
    code = member.new_code()
    ok(other.use_code())
    changed_at = other.session()["now"]
    ok(member.verify_code(code))

    [session] = ok(member.call("GET", "access", "/me/sessions"))["items"]
    assert session["opened_at"] < changed_at


def test_ending_a_role_ends_only_its_tokens(system: System, officer: Officers) -> None:
    holder = officer("programme_officer")
    units = (DISTRICT, BRANCH)
    holder.appoint("programme_officer", DISTRICT)
    system.settle()
    tokens = {unit: holder.session(unit)["token"] for unit in units}
    phones = [Phone(system, unit, token) for unit, token in tokens.items()]
    calendars = [new_calendar(holder, unit) for unit in units]

    holder.step_down()

    wait_until_refused(system, tokens[DISTRICT])
    assert [phone.token()["ended"] for phone in phones] == [True, False]
    assert [holder.http.get(calendar_url).status_code for calendar_url in calendars] == [401, 200]
    ok(holder.call("GET", "mail", "/messages"))
