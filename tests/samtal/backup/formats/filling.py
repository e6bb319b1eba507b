"""Fills an installation with invented people, so that every lasting table has rows.

Most rows come from the contract tests' example of each route. The rest are made here, each by a
function that names the tables that it is for.
"""

from contextlib import closing
from datetime import timedelta
from uuid import uuid4

from infra.config import SERVICES
from infra.events.losses import EventLoss
from infra.localisation import clock
from infra.service.timers import Timer
from samtal.installation.run import service_class
from tests.conftest import System
from tests.contract.event_actions import drive
from tests.contract.seeded_data import SeededData
from tests.contract.seeded_data.values import RECENT, TODAY
from tests.contract.valid_requests import ask
from tests.membership.client import PURPOSE, Client
from tests.samtal.backup.formats.clocks import clock_from
from tests.samtal.backup.installation import BRANCH, Installation
from tests.support.answer_links import database_of

YEARS_AGO = timedelta(days=800)
"""Longer than the access log is kept."""


def live_through_the_past(samtal: Installation) -> None:
    """log_expiry and access_log_gap: a member's details were read years ago, before a restore."""
    with clock_from(clock.now() - YEARS_AGO, samtal):
        with samtal.running() as system:
            system.settle()
            membership = Client.of(system.running["membership"])
            member = membership.post_member(name="Ada Tid", joined_on=str(clock.today()))
            membership.get(f"/members/{member['id']}/export", None, PURPOSE)
            system.settle_mail()
        backup = samtal.home.with_name("past.backup")
        samtal.samtal("backup", backup)
        samtal.destroy_folder()
        samtal.samtal("restore", backup)


def fill(seeded: SeededData) -> None:
    for op in seeded.api.operations:
        # Testing or replaying a webhook would call its URL.
        if op.method != "GET" and "/webhook" not in op.path:
            response = ask(seeded, op)
            # Some routes are only for the demo, or for single sign-on.
            assert response.status_code < 500, f"{op}: {response.text}"
    drive(seeded)
    for add_rows in (_guests, _merged_officer, _departures, _lapses, _similar_names, _failover):
        add_rows(seeded)
    _new_address(seeded)
    _departed_leader(seeded)
    seeded.campaign.leader_offer()
    _tally(seeded)
    _webhook(seeded)


def run_every_job(system: System) -> None:
    """Leave no job anything to change when the backup is opened."""
    jobs = [
        f"{service}.{name}"
        for service in SERVICES
        for name in dir(service_class(service))
        for entrypoint in getattr(getattr(service_class(service), name), "nameko_entrypoints", ())
        if isinstance(entrypoint, Timer)
    ]
    # One service's job can cause work for another service's job.
    for _ in range(3):
        system.settle_mail()
        system.run_jobs(*jobs)
    system.settle_mail()


def _guests(seeded: SeededData) -> None:
    """prospect_attendance and joined_prospect: a prospect attends a meeting, and then joins."""
    prospects = [seeded.membership.prospect(), seeded.membership.prospect()]
    attendance = {"prospect_ids": prospects, "guests": 2, "held_on": str(RECENT)}
    path = f"/activities/{seeded.campaign.activity()}/attendance"
    seeded.campaign.write("POST", path, attendance)
    seeded.membership.member(prospect_id=prospects[0], joined_on=str(TODAY))


def _merged_officer(seeded: SeededData) -> None:
    """officer_name, retired_number and moved_record: the duplicate has things of its own."""
    duplicate = seeded.membership.member(member_number="9001")
    role = {"member_id": duplicate, "unit": seeded.home, "role": "study_organiser"}
    seeded.membership.write("POST", "/roles", role | {"started_on": str(RECENT)})
    seeded.api.system.settle()
    seeded.training.offer(member_id=duplicate)
    into = seeded.membership.member(member_number="9002", personal_number=None)
    seeded.membership.write("POST", f"/members/{duplicate}/merge", {"into": into})


def _departures(seeded: SeededData) -> None:
    """released_seat and erased_step: two members who were called leave, and one is erased."""
    members = [seeded.membership.known_member(), seeded.membership.known_member()]
    path = f"/sessions/{seeded.training.upcoming_session()}/enrolments"
    seeded.training.write("POST", path, {"member_ids": members})
    for member_id in members:
        call = {"called_on": str(TODAY), "answer": "reached"}
        seeded.membership.write("POST", f"/members/{member_id}/call-notes", {"call": call})
        departure = {"left_on": str(TODAY), "reason": "own_request"}
        seeded.membership.write("POST", f"/members/{member_id}/leave", departure)
    seeded.membership.write("POST", f"/members/{members[0]}/erase", {})


def _new_address(seeded: SeededData) -> None:
    """imposed_address: somebody else changes a member's e-mail address."""
    path = f"/members/{seeded.membership.known_member()}"
    membership = Client.of(seeded.api.system.running["membership"])
    response = membership.send("PATCH", path, {"email": "ny.adress@example.se"}, None, PURPOSE)
    assert response.ok, response.text


def _departed_leader(seeded: SeededData) -> None:
    """taken_record: a member who has offered to lead activities leaves."""
    member_id = seeded.campaign.leader_offer().member_id
    departure = {"left_on": str(TODAY), "reason": "own_request"}
    seeded.membership.write("POST", f"/members/{member_id}/leave", departure)


def _lapses(seeded: SeededData) -> None:
    """published_lapses and ended_lapse: two fees have lapsed, and one membership is ended."""
    unpaid = {"joined_on": str(TODAY - 2 * YEARS_AGO), "paid_until": str(TODAY - YEARS_AGO)}
    seeded.membership.member(**unpaid)
    seeded.membership.member(**unpaid, unit=BRANCH)
    seeded.membership.write("POST", "/lapses/endings", {"unit": seeded.home, "count": 100})


def _similar_names(seeded: SeededData) -> None:
    """likely_match: somebody joins with nearly a member's name, and the same date of birth."""
    seeded.membership.member(name="Karin Lindqvist", birth_date="1971-03-04", personal_number=None)
    seeded.membership.unconfirmed_member(name="Karin Lindkvist", birth_date="1971-03-04")


def _failover(seeded: SeededData) -> None:
    """event_loss. Only a failover of PostgreSQL loses events, so the row is written directly."""
    loss = EventLoss(
        source="campaign",
        epoch=str(uuid4()),
        after=1,
        count=1,
        acknowledged=1,
        found_at=clock.now(),
    )
    with (
        closing(database_of(seeded.api.system.running["metrics"], "metrics")) as database,
        database.transaction() as session,
    ):
        session.add(loss)


def _tally(seeded: SeededData) -> None:
    area_id = seeded.campaign.area()
    assignment = {"assignee": "test", "until": f"{TODAY}T22:00:00Z", "mode": "tally"}
    assignment = seeded.campaign.write("POST", f"/areas/{area_id}/assignments", assignment)
    report = {"id": str(uuid4()), "unit": seeded.home, "arena": "door", "outcome": "no_answer"}
    report |= {"area_id": area_id, "assignment_id": assignment["id"]}
    report |= {"made_at": clock.rfc3339(clock.now())}
    [result] = seeded.campaign.write("POST", "/phone-reports", {"items": [report]})["results"]
    assert result["status"] == "created", result


def _webhook(seeded: SeededData) -> None:
    """webhook and webhook_position. It is never called, since no later step has such an event."""
    webhook = {
        "url": seeded.api.system.url("access"),
        "events": ["campaign.conversation_voided.v1"],
        "header": {"name": "X-Api-Key", "value": "sesame"},
    }
    seeded.api.system.settle()
    seeded.access.write("POST", f"/connections/{seeded.access.receiver}/webhook", webhook)
