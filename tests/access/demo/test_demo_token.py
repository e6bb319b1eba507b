import pytest
import requests

from services.access.pages.files import DEMO_PAGES, load_web_files
from tests.access.client import ok
from tests.conftest import System


def ask_for_token(system: System, headers: dict[str, str] | None = None) -> requests.Response:
    return requests.post(f"{system.url('access')}/demo-token", json={}, headers=headers, timeout=90)


@pytest.mark.parametrize("path", DEMO_PAGES)
def test_page_exists_only_in_the_demo(path: str) -> None:
    assert load_web_files(is_demo=True).find_page(path, None).status == 200
    assert load_web_files().find_page(path, None).status == 404
    assert DEMO_PAGES[path] not in load_web_files().by_name


def test_no_token_is_issued_outside_the_demo(embedded: System) -> None:
    assert ask_for_token(embedded).status_code == 404


@pytest.mark.usefixtures("set_progress")
@pytest.mark.parametrize(
    ("headers", "status"),
    [
        ({"Host": "evil.example"}, 404),
        ({"Via": "1.1 proxy"}, 404),
        ({"Sec-Fetch-Site": "cross-site"}, 403),
    ],
)
def test_foreign_request_gets_no_token(
    embedded: System, headers: dict[str, str], status: int
) -> None:
    assert ask_for_token(embedded, headers).status_code == status


@pytest.mark.usefixtures("set_progress")
def test_token_sets_no_cookie_and_reads_only_core_events(embedded: System) -> None:
    response = ask_for_token(embedded)
    assert "Set-Cookie" not in response.headers
    token = ok(response)["token"]
    for name, status in (("member_joined", 200), ("member_left", 403)):
        feed = embedded.call("GET", "membership", f"/events?names={name}", token=token)
        assert feed.status_code == status
