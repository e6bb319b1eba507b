import pytest
import requests

from services.access.demo_roles.schemas import TRIED_BRANCH
from tests.access.conftest import Device
from tests.access.people import Member, ok
from tests.conftest import System


def begin(device: Device, role: str, **headers: str) -> requests.Response:
    device.http.headers.pop("X-Forwarded-For", None)
    return device.post("/access/trials/begin", {"role": role, "unit": TRIED_BRANCH}, **headers)


def test_roles_cannot_be_tried_outside_the_demo(embedded: System, device: Device) -> None:
    assert ok(embedded.call("GET", "access", "/trials"))["roles"] == []
    assert begin(device, "volunteer").status_code == 404


@pytest.mark.usefixtures("set_progress")
def test_roles_cannot_be_tried_through_a_proxy(device: Device) -> None:
    assert begin(device, "volunteer", Via="1.1 proxy").status_code == 404


@pytest.mark.usefixtures("set_progress")
def test_new_role_ends_earlier_sessions(embedded: System, device: Device) -> None:
    Member(embedded, TRIED_BRANCH)
    ok(begin(device, "member"))
    ok(device.post("/access/me/token"))
    ok(device.open(ok(begin(device, "volunteer"))["key"]))
    assert device.post("/access/me/token").status_code == 401
    device.token()
    ok(begin(device, "member"))
    assert device.post("/access/token").status_code == 401
