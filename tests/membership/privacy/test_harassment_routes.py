"""HTTP tests for access control and access logging of harassment reports."""

from uuid import UUID, uuid4

from infra import clock
from infra.security.caller import Person
from services.access.roles.scopes import scopes_of
from tests.membership.client import Client, token_of
from tests.support.process import TIMEOUT_SECONDS

REPORTS = "/me/harassment-reports"


def sign_in(membership: Client, member_id: str, reach: str | None = None) -> str:
    """Return a member's token with a chair's scopes. Without `reach`, it comes from a code."""
    person = Person(UUID(member_id), uuid4(), (), reach, clock.now() if reach else None)
    return membership.token(scopes_of(["chair"]), "SE", subject=member_id, person=person)


def name_two(membership: Client, unit: str) -> list[str]:
    contacts = [membership.post_member(name=name)["id"] for name in ("Bo Ek", "Li Al")]
    path = f"/units/{unit}/harassment-contacts"
    assert membership.send("PUT", path, {"members": contacts}).ok
    return contacts


def logged(membership: Client, about_id: str) -> list[tuple[str, str | None]]:
    return [(entry["who"], entry["who_unit"]) for entry in membership.access_log(about_id)]


def test_only_recipient_with_party_passkey_reads_report(membership: Client) -> None:
    contacts, reporter = name_two(membership, "SE"), membership.post_member()["id"]
    report = {"id": str(uuid4()), "unit": "SE", "text": "Det som hände."}

    answer = membership.post(REPORTS, report, token=sign_in(membership, reporter))

    assert answer == (201, {"id": report["id"]})
    for reach in (None, "skane"):
        token = sign_in(membership, contacts[1], reach)
        assert membership.send("GET", REPORTS, token=token).status_code == 403
    system = token_of(contacts[1], "SE", "me membership:personal")
    assert membership.send("GET", REPORTS, token=system).status_code == 403
    assert membership.get(REPORTS, token=sign_in(membership, reporter, "SE"))["items"] == []
    (read,) = membership.get(REPORTS, token=sign_in(membership, contacts[1], "SE"))["items"]
    assert read["content"]["text"] == report["text"]
    assert logged(membership, report["id"]) == [(contacts[1], "SE")]


def test_member_reports_only_to_own_district_or_party(membership: Client) -> None:
    name_two(membership, "stockholms-lan")
    token = sign_in(membership, membership.post_member()["id"])
    report = {"unit": "stockholms-lan", "text": "Det som hände."}

    status, problem = membership.post(REPORTS, report, token=token)

    assert (status, list(problem["errors"])) == (422, ["unit"])


def test_reports_are_limited_and_never_take_a_members_id(membership: Client) -> None:
    contacts = name_two(membership, "SE")
    token, other = (sign_in(membership, membership.post_member()["id"]) for _ in range(2))
    report = {"unit": "SE", "text": "Det som hände."}

    statuses = [membership.post(REPORTS, report, token=token)[0] for _ in range(11)]

    assert statuses == [201] * 10 + [429]
    assert membership.post(REPORTS, {**report, "id": contacts[0]}, token=other)[0] == 422
    assert membership.post(REPORTS, report, token=other)[0] == 201


def test_looking_up_the_contacts_is_not_logged(membership: Client) -> None:
    contacts = name_two(membership, "skane")
    token = sign_in(membership, membership.post_member()["id"])
    headers = {"Authorization": f"Bearer {token}", "X-Purpose": "Anmälan"}
    url = membership.url("membership") + "/me/harassment-contacts"

    unnamed = membership.get("/me/harassment-contacts", token=token)
    named = membership.http.get(url, headers=headers, timeout=TIMEOUT_SECONDS).json()

    assert (unnamed["is_recipient"], unnamed["units"][0]["names"]) == (False, [])
    assert named["units"][0]["names"] == ["Bo Ek", "Li Al"]
    assert logged(membership, contacts[0]) == []
