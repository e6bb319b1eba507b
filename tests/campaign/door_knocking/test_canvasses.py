"""What a canvass's campaign and its early end mean for the phones' areas and reports."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from uuid import UUID, uuid4

import pytest

from infra.localisation import clock
from tests.access.client import Device, ok
from tests.campaign.door_knocking.phone import Phone
from tests.conftest import System
from tests.support.door_reports import phone_report


class Canvasser(Phone):
    """A phone that gets its token from the access service, as a real one does."""

    def join(self, campaign_id: str | None = None) -> None:
        body = {"unit": self.unit, "until": self.until.isoformat(), "devices": 5}
        link = {**body, "campaign_id": campaign_id}
        self.link = ok(self.system.call("POST", "access", "/canvass-links", link))
        self.device = Device(self.system)
        self.subject = ok(self.device.open(self.link["token"]))["subject"]
        self.renew_token()

    def renew_token(self) -> None:
        self.token = self.device.token()["token"]

    def end_canvass(self) -> None:
        """Send the requests of the button "End the canvass"."""
        path = f"/canvass-links/{self.link['id']}/end-canvass"
        phones = ok(self.system.call("POST", "access", path, {}))["phones"]
        self.as_officer("/areas/take-back", {"unit": self.unit, "assignees": phones})

    def add_campaign(self, **changes: object) -> str:
        body = {
            "unit": self.unit,
            "name": "Maj",
            "method": "door_knocking",
            "starts_on": "2024-01-01",
        }
        return str(self.as_officer("/campaigns", body | changes)["id"])

    def choose(self, area_id: str, campaign_id: str) -> None:
        body = {"campaign_id": campaign_id}
        ok(self.system.call("PATCH", "campaign", f"/areas/{area_id}", body))

    def read(self, path: str) -> dict[str, object]:
        return dict(ok(self.system.call("GET", "campaign", path, token=self.token)))

    def progress(self, campaign_id: str) -> int:
        path = f"/campaigns/{campaign_id}/progress?unit={self.unit}"
        return int(ok(self.system.call("GET", "campaign", path))["conversations"])


@pytest.fixture
def phone(embedded: System) -> Canvasser:
    return Canvasser(embedded)


def test_all_that_a_phone_reports_counts_for_its_canvass_campaign(phone: Canvasser) -> None:
    campaign_id = phone.add_campaign(text="Fråga om bussen")
    phone.join(campaign_id)
    visited = phone.take_area("visits")
    tallied = phone.take_area()
    without_door = phone.door(str(uuid4()), 1)
    elsewhere = phone_report(phone.unit, count=10)

    causes = phone.causes(
        phone.door(visited, 1), phone.door(tallied, None), without_door, elsewhere
    )
    ok(phone.post("/conversations", phone.report(100)))

    assert causes == [None, None, "area_changed", None]
    assert phone.progress(campaign_id) == 113
    shown = {"id": campaign_id, "name": "Maj", "text": "Fråga om bussen"}
    assert phone.read("/canvass-campaign") == {"campaign": shown}


@pytest.mark.parametrize("kind", ["unknown", "over", "of another unit"])
def test_reports_count_without_a_campaign_that_does_not_fit(phone: Canvasser, kind: str) -> None:
    changes = {"ends_on": "2024-02-01"} if kind == "over" else {"unit": "2417"}
    phone.join(str(uuid4()) if kind == "unknown" else phone.add_campaign(**changes))
    area_id = phone.take_area()

    assert phone.causes(phone.door(area_id, None), phone_report(phone.unit)) == [None, None]
    assert phone.conversations() == 2
    assert phone.read("/canvass-campaign") == {"campaign": None}


def test_report_can_be_repeated_after_the_campaign_has_been_ended(phone: Canvasser) -> None:
    campaign_id = phone.add_campaign()
    phone.open_link(clock.now(), phone.until, UUID(campaign_id))
    report = phone.report(3)
    ok(phone.post("/conversations", report))
    phone.as_officer(f"/campaigns/{campaign_id}/end", {"ended_on": "2024-02-01"})

    assert phone.post("/conversations", report).status_code == 200


def test_chosen_areas_are_the_only_ones_handed_out_for_the_campaign(phone: Canvasser) -> None:
    campaign_id = phone.add_campaign()
    phone.add_area()
    chosen = phone.add_area()
    phone.choose(chosen, campaign_id)
    phone.join(campaign_id)

    assert phone.hand_out().json()["area_id"] == chosen
    assert phone.hand_out().json()["type"] == "no_free_area"


@pytest.mark.parametrize("has_campaign", [False, True])
def test_area_counts_for_its_own_campaign_unless_the_canvass_has_one(
    phone: Canvasser, has_campaign: bool
) -> None:
    of_area = phone.add_campaign()
    of_canvass = phone.add_campaign()
    area_id = phone.add_area()
    phone.choose(area_id, of_area)
    phone.join(of_canvass if has_campaign else None)
    ok(phone.hand_out())

    phone.send(phone.door(area_id, None))

    assert phone.progress(of_canvass) == int(has_campaign)
    assert phone.progress(of_area) == int(not has_campaign)
    assert ok(phone.system.call("GET", "campaign", f"/areas/{area_id}"))["campaign_id"] == of_area


@pytest.mark.parametrize("has_new_token", [False, True])
def test_reports_that_wait_when_the_canvass_is_ended_count(
    phone: Canvasser, has_new_token: bool
) -> None:
    campaign_id = phone.add_campaign()
    phone.join(campaign_id)
    visited = phone.take_area("visits")
    tallied = phone.take_area()
    queue = [phone.door(visited, 1), phone.door(tallied, None), phone_report(phone.unit, count=3)]

    phone.end_canvass()
    if has_new_token:
        phone.renew_token()

    assert phone.causes(*queue) == [None] * 3
    assert phone.progress(campaign_id) == 5


def test_phone_gets_no_area_after_the_canvass_is_ended(phone: Canvasser) -> None:
    phone.join()
    phone.add_area()

    phone.end_canvass()

    assert phone.hand_out().status_code == 401
    phone.renew_token()
    assert phone.hand_out().json()["type"] == "access_ended"
    phone.join()
    assert phone.hand_out().status_code == 201


def test_phone_gets_no_area_after_it_is_withdrawn(phone: Canvasser) -> None:
    phone.add_area()
    phones = [{"subject": phone.subject, "since": (clock.now() - timedelta(hours=1)).isoformat()}]
    request = {"unit": phone.unit, "phones": phones, "voids_reports": False, "frees_areas": True}

    phone.as_officer("/phones/clear-up", request)

    assert phone.hand_out().status_code == 401


@pytest.mark.parametrize("voided", ["before", "at once", "afterwards", None])
def test_withdrawn_phone_adds_nothing_if_its_reports_were_voided(
    phone: Canvasser, voided: str | None
) -> None:
    phone.join()
    phone.send(phone_report(phone.unit))
    phones = [{"subject": phone.subject, "since": (clock.now() - timedelta(hours=1)).isoformat()}]
    choices = {"voids_reports": voided == "at once", "frees_areas": False}
    row = {"logged_by": phone.subject, "on": str(clock.today()), "reason": "withdrawn"}
    if voided == "before":
        phone.as_officer("/conversations/void", {"unit": phone.unit} | row)
        phone.renew_token()
    phone.as_officer("/phones/clear-up", {"unit": phone.unit, "phones": phones} | choices)
    if voided == "afterwards":
        phone.as_officer("/conversations/void", {"unit": phone.unit} | row)

    responses = [
        phone.post("/phone-reports", {"items": [phone_report(phone.unit)]}),
        phone.post("/conversations", phone.report(1)),
        phone.post("/conversations/batch", {"items": [phone.report(1)]}),
    ]

    assert [response.status_code == 401 for response in responses] == [bool(voided)] * 3
    assert phone.conversations() == (0 if voided else 4)


def test_area_that_is_taken_while_the_canvass_is_ended_becomes_free(system: System) -> None:
    phone = Canvasser(system)
    area_id = phone.add_area()
    for _ in range(5):
        phone.join()
        with ThreadPoolExecutor() as pool:
            hand_out = pool.submit(phone.hand_out)
            phone.end_canvass()

        assert hand_out.result().status_code in (201, 401)
        assert ok(system.call("GET", "campaign", f"/areas/{area_id}"))["status"] == "free"
