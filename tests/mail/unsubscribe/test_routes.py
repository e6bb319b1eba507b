from typing import Any
from uuid import uuid4

import pytest
import requests

from tests.conftest import System
from tests.mail.stored import key_in

ONE_CLICK = {"List-Unsubscribe": "One-Click"}
ALL_ON = dict.fromkeys(("reminders", "invitations", "questions", "mailings", "week", "calls"), True)


def send(system: System, method: str, path: str, **options: Any) -> requests.Response:
    """Send a request to the public address, without a token."""
    url = f"{system.url('access')}/mail{path}"
    return requests.request(method, url, allow_redirects=False, timeout=90, **options)


def choices(system: System, key: str) -> Any:
    return send(system, "POST", "/choices/lookup", json={"key": key}).json()


@pytest.mark.parametrize(
    "body",
    [{"data": ONE_CLICK}, {"files": {name: (None, value) for name, value in ONE_CLICK.items()}}],
    ids=["form", "multipart"],
)
def test_one_click_needs_only_the_key(embedded: System, body: dict[str, Any]) -> None:
    key = key_in(embedded, uuid4())
    for _ in range(2):
        response = send(embedded, "POST", f"/unsubscribe?key={key}", **body)
        assert (response.status_code, response.cookies.items()) == (200, [])
    assert choices(embedded, key) == ALL_ON | {"group": "mailings", "mailings": False}
    assert key not in embedded.running["mail"].log.read_text("utf-8")


def test_get_redirects_to_page_and_changes_nothing(embedded: System) -> None:
    key = key_in(embedded, uuid4())
    response = send(embedded, "GET", f"/unsubscribe?key={key}&utm_source=scanner")
    assert (response.status_code, response.headers["Location"]) == (303, f"/avregistrera#k={key}")
    assert choices(embedded, key) == ALL_ON | {"group": "mailings"}
    hostile = send(embedded, "GET", "/unsubscribe?key=%0D%0Aa:%20%C3%A5")
    assert hostile.headers["Location"] == "/avregistrera#k=%0D%0Aa%3A%20%C3%A5"


def test_unknown_key_gets_not_found_with_remedy(embedded: System) -> None:
    for response in (
        send(embedded, "POST", "/unsubscribe?key=fel", data=ONE_CLICK),
        send(embedded, "POST", "/choices/lookup", json={"key": "fel"}),
        send(embedded, "PATCH", "/choices", json={"key": "fel", "calls": False}),
    ):
        assert response.status_code == 404
        assert "newer message" in response.json()["detail"]
