"""Tests export, history and erasure with all six services."""

import sqlite3
from collections.abc import Iterator
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import pytest
import requests

from infra.config import SERVICES
from infra.database.attempts import MAX_DAILY_OWN_ACTIONS
from infra.localisation import clock
from infra.security.caller import Person
from services.access.roles.scopes import scopes_of
from tests.conftest import System
from tests.membership.client import PURPOSE, Client
from tests.membership.factories.members import Row
from tests.support import fork_server, people
from tests.support.process import SHARED, answer_token, eventually

pytestmark = pytest.mark.slow

TODAY = str(clock.today())


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    running = fork_server.start(SERVICES, tmp_path_factory.mktemp("rights"), SHARED)
    yield System(dict.fromkeys(SERVICES, running), "embedded")
    running.close()


def fetch(site: System, path: str, token: str | None = None) -> Any:
    return Client.of(site.running["membership"]).get(path, token, PURPOSE)


def create(site: System, service: str, path: str, token: str | None = None, **body: Any) -> Any:
    response = site.call("POST", service, path, body, token)
    assert response.ok, response.text
    return response.json()


def new_member(site: System, **changes: Any) -> Row:
    member = Client.of(site.running["membership"]).post_member(**people.fake_person() | changes)
    site.settle()
    return member


def new_prospect(site: System, **changes: Any) -> str:
    person = {name: people.fake_person()[name] for name in ("name", "email")}
    consent_at = clock.rfc3339(clock.now() - timedelta(days=2))
    body = {"unit": "1280", "source": "activity", "consent_at": consent_at, **person, **changes}
    return str(create(site, "membership", "/prospects", **body)["id"])


def hold_activity(site: System, title: str, unit: str = "1280", **attendance: list[str]) -> None:
    starts_at, ends_at = (clock.rfc3339(clock.now() - timedelta(minutes=n)) for n in (2, 1))
    about = {"unit": unit, "kind": "theme_meeting", "title": title, "place": "Folkets hus"}
    closed = {"open": False, "closed_reason": "Styrelsen", "mode": "physical"}
    times = {"starts_at": starts_at, "ends_at": ends_at}
    activity = create(site, "campaign", "/activities", **about, **closed, **times)
    create(site, "campaign", f"/activities/{activity['id']}/attendance", None, **attendance)


def titles(rows: list[Row]) -> list[str]:
    return [row["title"] for row in rows if row["title"]]


def test_export_has_all_services_and_is_logged(site: System) -> None:
    member = new_member(site, name="Åsa Öberg", joined_on=TODAY)
    hold_activity(site, "Om vården", member_ids=[member["id"]])
    site.settle_mail()

    export = fetch(site, f"/members/{member['id']}/export")

    assert export["member"]["personal"]["name"] == "Åsa Öberg"
    assert titles(export["campaign"]["attendance"]) == ["Om vården"]
    assert "member_education" in [row["kind"] for row in export["training"]["obligations"]]
    assert [row["kind"] for row in export["mail"]["deliveries"]] == ["welcome"]
    assert export["access"]["roles"] == []
    assert export["metrics"]["roles"] == []
    assert export["unit_names"]["1280"].startswith("Malmö")
    assert export["access_log"][-1]["what"] == "export"


def test_only_own_export_says_that_member_answered(site: System) -> None:
    member = new_member(site)
    opens_at, closes_at = (clock.rfc3339(clock.now() + timedelta(days=n)) for n in (-1, 9))
    question = {"unit": "1280", "question": "Vad är viktigast?", "options": ["Skolan", "Vården"]}
    times = {"opens_at": opens_at, "closes_at": closes_at}
    asked = create(site, "campaign", "/consultations", **question, **times)["id"]
    token = answer_token(member["id"], asked)
    create(site, "campaign", f"/consultations/{asked}/answers", token, option=1)

    own = fetch(site, "/me/export", Client.of(site.running["membership"]).sign_in(member))
    officers = fetch(site, f"/members/{member['id']}/export", site.token(unit="1280"))

    assert own["campaign"]["answered_consultations"] == [{"question": "Vad är viktigast?"}]
    assert "viktigast" not in str(officers)
    assert "answered_consultations" not in officers["campaign"]


def test_export_fails_and_history_says_so_without_other_services(membership: Client) -> None:
    member_id = membership.post_member()["id"]
    path = f"/members/{member_id}"

    export = membership.with_purpose(f"{path}/export")
    history = membership.with_purpose(f"{path}/history").json()

    assert export.status_code == 503
    assert "training" in export.json()["detail"]
    assert [entry["kind"] for entry in history["entries"]] == ["joined"]
    assert set(history["missing"]) == {"campaign", "mail", "training"}
    assert membership.readers(member_id) == [("test", "history")]
    assert membership.get("/audit")["items"] == []


def test_exports_and_erasure_of_prospect_need_the_passkey_again(site: System) -> None:
    running = Client.of(site.running["membership"])
    chair = new_member(site)
    running.appoint(chair, "1280", "registrar")
    long_ago = clock.now() - timedelta(minutes=6)
    person = Person(UUID(chair["id"]), uuid4(), ("registrar",), "1280", long_ago)
    stale = running.token(scopes_of(["registrar"]), "1280", subject=chair["id"], person=person)
    prospect = f"/prospects/{new_prospect(site)}"

    for response in (
        running.with_purpose(f"/members/{chair['id']}/export", token=stale),
        running.with_purpose(f"{prospect}/export", token=stale),
        site.call("POST", "membership", f"{prospect}/erase", {}, stale),
        site.call(
            "POST", "membership", f"/members/{new_member(site)['id']}/pseudonymise", {}, stale
        ),
    ):
        assert response.json()["type"] == "confirmation_needed"


def test_history_follows_unit_and_scope(site: System) -> None:
    member = new_member(site)
    path = f"/members/{member['id']}"
    hold_activity(site, "Hemma", member_ids=[member["id"]])
    hold_activity(site, "Borta", "1281", member_ids=[member["id"]])
    create(
        site,
        "membership",
        f"{path}/call-notes",
        call={"called_on": TODAY, "answer": "wants_to_leave"},
    )

    whole = fetch(site, f"{path}/history")
    names_only = fetch(site, f"{path}/history", site.token("history:read", "1280"))

    assert set(titles(whole["entries"])) == {"Hemma", "Borta"}
    assert whole["missing"] == []
    assert "wants_to_leave" in [entry["word"] for entry in whole["entries"]]
    assert [(entry["kind"], entry["title"]) for entry in names_only["entries"]] == [
        ("attended", "Hemma"),
        ("joined", None),
    ]


def test_history_has_courses_and_the_welcome(site: System) -> None:
    member_id = new_member(site, joined_on=TODAY)["id"]
    course = {"kind": "member_education", "title": "Grundkurs", "unit": "SE", "always_open": True}
    path = f"/sessions/{create(site, 'training', '/courses', None, **course)['id']}/completions"
    create(site, "training", path, member_id=member_id, completed_on=TODAY)
    site.settle_mail()

    entries = fetch(site, f"/members/{member_id}/history", site.token("history:read", "1280"))

    kinds = {entry["kind"]: entry["title"] or entry["word"] for entry in entries["entries"]}
    assert kinds["completed"] == "Grundkurs"
    assert kinds["mailed"] == "welcome"


def test_organiser_reads_only_the_names_of_guests_with_a_seat(site: System) -> None:
    guest, stranger = (new_member(site, name="Gun Gäst")["id"] for _ in range(2))
    course = create(site, "training", "/courses", kind="academy", title="Tala", unit="SE")
    when = {"starts_on": TODAY, "mode": "physical", "open": True}
    held = create(site, "training", "/sessions", course_id=course["id"], unit="1281", **when)
    path = f"/sessions/{held['id']}/enrolments"
    create(site, "training", path, site.token(unit="1280"), member_ids=[guest])
    organiser = site.token("membership:names training:read training:write", "1281")

    def search(token: str) -> requests.Response:
        body = {"session_id": held["id"], "members": [guest, stranger]}
        return Client.of(site.running["membership"]).with_purpose(
            "/names/search", body, token, "Deltagare i kurs"
        )

    enrolled = site.call("POST", "training", path, {"member_ids": [stranger]}, organiser)
    assert enrolled.status_code == 422
    assert list(enrolled.json()["errors"]) == ["member_ids.0"]
    assert search(organiser).json()["items"] == [{"id": guest, "name": "Gun Gäst"}]
    log = Client.of(site.running["membership"]).access_log(guest)
    assert [access["purpose"] for access in log].count("Deltagare i kurs") == 1
    assert search(site.token("membership:names", "1281")).status_code == 403
    assert search(site.token(unit="1282")).status_code == 403
    create(site, "training", f"{path}/{guest}/withdraw")
    assert search(organiser).json()["items"] == []


def guests_in_campaign(site: System) -> set[UUID]:
    return stored_ids(site, "campaign", "SELECT prospect_id FROM prospect_attendance")


def stored_ids(site: System, service: str, query: str) -> set[UUID]:
    file = Path(site.running[service].env["SAMTAL_HOME"]) / f"{service}.db"
    with closing(sqlite3.connect(file)) as database:
        return {UUID(value) for (value,) in database.execute(query) if value}


def test_prospect_is_exported_and_erased_in_all_services(site: System) -> None:
    prospect_id = new_prospect(site, name="Nyfiken Nilsson")
    path = f"/prospects/{prospect_id}"
    running = Client.of(site.running["membership"])
    hold_activity(site, "Öppet hus", prospect_ids=[prospect_id])

    export = fetch(site, f"{path}/export")
    assert export["prospect"]["personal"]["name"] == "Nyfiken Nilsson"
    assert titles(export["campaign"]["guest_attendance"]) == ["Öppet hus"]
    assert titles(fetch(site, f"{path}/history")["entries"]) == ["Öppet hus"]
    assert UUID(prospect_id) in guests_in_campaign(site)

    create(site, "membership", f"{path}/erase")

    eventually(lambda: UUID(prospect_id) not in guests_in_campaign(site), "campaign forgets")
    assert running.with_purpose(f"{path}/export").status_code == 404
    kinds = [entry["kind"] for entry in running.get("/audit?unit=1280")["items"]]
    assert {"prospect_erased", "prospect_exported"} <= set(kinds)


def test_erasure_of_member_reaches_their_time_as_prospect(site: System) -> None:
    prospect_id = new_prospect(site)
    hold_activity(site, "Första gången", prospect_ids=[prospect_id])
    path = f"/members/{new_member(site, prospect_id=prospect_id, joined_on=TODAY)['id']}"
    export = fetch(site, f"{path}/export")
    assert titles(export["campaign"]["guest_attendance"]) == ["Första gången"]
    assert site.call("POST", "membership", f"/prospects/{prospect_id}/erase", {}).status_code == 409

    create(site, "membership", f"{path}/leave", left_on=TODAY, reason="own_request")
    create(site, "membership", f"{path}/erase")

    eventually(lambda: UUID(prospect_id) not in guests_in_campaign(site), "campaign forgets")


def test_prospect_with_a_members_id_opens_and_erases_nothing(site: System) -> None:
    member_id = new_member(site, unit="0180")["id"]
    hold_activity(site, "Hemligt", "0180", member_ids=[member_id])
    fetch(site, f"/members/{member_id}")
    path = f"/prospects/{new_prospect(site, id=member_id)}"

    export = fetch(site, f"{path}/export")
    assert export["campaign"]["attendance"] == []
    assert export["access_log"] == []
    assert titles(fetch(site, f"{path}/history")["entries"]) == []
    create(site, "membership", f"{path}/erase")
    site.settle()

    assert titles(fetch(site, f"/members/{member_id}/history")["entries"]) == ["Hemligt"]


def test_member_cannot_take_a_prospects_id(site: System) -> None:
    body = {"name": "Bo Ek", "unit": "0180", "source": "digital", "joined_on": "2024-05-06"}

    answer = site.call("POST", "membership", "/members", {**body, "id": new_prospect(site)})

    assert answer.status_code == 422
    assert [*answer.json()["errors"]] == ["id"]


def test_member_sees_who_read_and_chair_who_exported(site: System) -> None:
    membership = Client.of(site.running["membership"])
    member = membership.post_member(unit="1283")
    chair = membership.post_member(name="Olle Ord")
    membership.appoint(chair, "skane", "chair")
    token = membership.sign_in(chair, "skane", "chair")
    membership.get(f"/members/{member['id']}", membership.token(subject="crm"), PURPOSE)
    exported = membership.get(f"/members/{member['id']}/export", token, PURPOSE)

    log = membership.get("/me/access-log", token=membership.sign_in(member))["items"]

    district = {"unit": "skane", "unit_name": membership.get("/units/skane")["name"]}
    olle = {"name": "Olle Ord", "roles": ["chair"], **district}
    readers = [(access["what"], access["who"], access["reader"]) for access in log]
    assert readers == [("export", chair["id"], olle), ("read", "crm", None)]
    assert [access["reader"] for access in exported["access_log"]] == [None, olle]
    (entry,) = membership.get("/audit?unit=1283", token=token)["items"]
    assert entry["kind"] == "member_exported"
    assert entry["actor"] == olle
    assert entry["member_name"] == "Åsa Öberg"
    assert membership.get("/me/access-log", token=membership.sign_in(member))["items"] == log
    chairs = membership.get("/me/access-log", token=token)["items"]
    assert [access for access in chairs if not access["who"].startswith("service:")] == []


def test_own_export_is_limited(embedded: System) -> None:
    membership = Client.of(embedded.running["membership"])
    token = membership.sign_in(new_member(embedded))
    for _ in range(MAX_DAILY_OWN_ACTIONS):
        fetch(embedded, "/me/export", token)

    assert membership.send("GET", "/me/export", None, token=token).status_code == 429
