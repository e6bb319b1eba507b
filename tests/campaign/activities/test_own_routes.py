"""HTTP tests for a member's calendar address, and for what they lose when they leave."""

from datetime import timedelta
from uuid import UUID, uuid4

import requests
from icalendar import Calendar

from infra.clock import now, rfc3339, today
from infra.security.caller import NO_UNIT, Person
from tests.access.client import Member, ok, signed_in
from tests.conftest import System


def new_calendar(member: Member) -> str:
    return member.address + str(ok(member.call("POST", "campaign", "/me/calendar", {}))["address"])


def status_of(address: str) -> int:
    return requests.get(address, timeout=90).status_code


def test_one_address_has_activities_and_courses_until_renewed(embedded: System) -> None:
    member, start = signed_in(embedded, "member", "1257"), now() + timedelta(days=3)
    embedded.settle()
    plan = {"unit": "1257", "starts_at": rfc3339(start), "mode": "remote"}
    plan |= {"ends_at": rfc3339(start + timedelta(hours=2)), "link": "https://mote.example.se/rum"}
    activity = {"kind": "theme_meeting", "title": "Skolan", **plan}
    activity_id = ok(embedded.call("POST", "campaign", "/activities", activity))["id"]
    ok(member.call("POST", "campaign", "/me/signups", {"activity_id": activity_id}))
    course = {"kind": "member_education", "title": "Grundkurs"}
    plan["course_id"] = ok(embedded.call("POST", "training", "/courses", course))["id"]
    planned = ok(embedded.call("POST", "training", "/sessions", {**plan, "capacity": 5}))
    enrolment = {"member_ids": [member.member_id]}
    ok(embedded.call("POST", "training", f"/sessions/{planned['id']}/enrolments", enrolment))
    first, second = new_calendar(member), new_calendar(member)

    events = Calendar.from_ical(requests.get(second, timeout=90).content).events
    assert [str(each["SUMMARY"]) for each in events] == ["Skolan", "Grundkurs"]
    assert {str(each["DESCRIPTION"]) for each in events} == {plan["link"]}
    assert {each.start for each in events} == {start.replace(microsecond=0)}
    assert status_of(first) == 404


def test_leaving_closes_own_routes_and_calendar_address(embedded: System) -> None:
    member = signed_in(embedded, "member", "1257")
    embedded.settle()
    address = new_calendar(member)
    assert status_of(address) == 200
    person = Person(UUID(member.member_id), uuid4())
    token = embedded.token("me", NO_UNIT, subject=member.member_id, person=person)

    departure = {"left_on": str(today()), "reason": "own_request"}
    ok(embedded.call("POST", "membership", f"/members/{member.member_id}/leave", departure))
    embedded.settle()

    assert status_of(address) == 404
    for service, path in (
        ("campaign", "/me/activities"),
        ("campaign", "/me/conversations"),
        ("campaign", "/me/calendar"),
        ("access", "/me/canvasses"),
    ):
        response = embedded.call("GET", service, path, token=token)
        assert (response.status_code, "left the party" in response.text) == (403, True), path

    rejoin = {"joined_on": str(today()), "source": "digital", "unit": "1257"}
    ok(embedded.call("POST", "membership", f"/members/{member.member_id}/rejoin", rejoin))
    embedded.settle()
    assert status_of(address) == 404
