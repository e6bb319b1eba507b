"""What ordinary HTTP clients send is honoured, ignored where HTTP allows that, or refused."""

from uuid import uuid4

import pytest
import requests

from tests.conftest import System

IGNORED = {
    "Accept": "application/xml",
    "Accept-Charset": "iso-8859-1",
    "Content-Encoding": "identity",
    "Content-Type": "Application/JSON; charset=UTF-8",
    "If-Modified-Since": "Tue, 01 Jan 2030 00:00:00 GMT",
    "If-Range": '"1"',
    "Prefer": "return=minimal",
    "Range": "bytes=0-1",
}


def send(system: System, method: str, headers: dict[str, str]) -> requests.Response:
    body = {"unit": "1280", "name": uuid4().hex} if method == "POST" else None
    headers = {"Authorization": f"Bearer {system.token()}", **headers}
    url = system.url("campaign") + "/workplaces"
    return requests.request(method, url, json=body, headers=headers, timeout=90)


@pytest.mark.parametrize(
    ("name", "remedy"),
    [
        ("If-Match", "`revision`"),
        ("If-Unmodified-Since", "`revision`"),
        ("If-None-Match", "`id`"),
        ("Idempotency-Key", "`id`"),
        ("Content-Range", "whole body"),
    ],
)
def test_only_writes_refuse_unsupported_headers(embedded: System, name: str, remedy: str) -> None:
    assert remedy in send(embedded, "POST", {name: "*"}).json()["errors"][name][0]
    assert send(embedded, "GET", {name: "*"}).status_code == 200


def test_key_that_a_browser_adds_is_ignored(embedded: System) -> None:
    assert send(embedded, "POST", {"Idempotency-Key": '"1"', "Origin": "null"}).status_code == 201


def test_optional_headers_are_never_refused(embedded: System) -> None:
    statuses = [send(embedded, method, IGNORED).status_code for method in ("POST", "GET", "HEAD")]
    assert statuses == [201, 200, 200]


def test_wrong_method_gets_the_allowed_ones(embedded: System) -> None:
    assert send(embedded, "DELETE", {}).headers["Allow"] == "GET, HEAD, POST"


def test_library_that_accepts_html_gets_a_problem_document(embedded: System) -> None:
    headers = {"Accept": "text/html, */*; q=.2", "Authorization": "Bearer expired"}
    assert send(embedded, "GET", headers).json()["type"] == "unauthorized"


def test_client_credentials_may_be_percent_encoded(embedded: System) -> None:
    name = f"fees_{uuid4().hex}"
    secret = f"a-{uuid4().hex}"
    body = {"name": name, "scopes": [], "unit": "SE", "secret": secret}
    assert embedded.call("POST", "access", "/connections", body).ok
    client = (name.replace("_", "%5F"), secret.replace("-", "%2D"))
    url = embedded.url("access") + "/oauth/token"
    grant = {"grant_type": "client_credentials"}
    assert requests.post(url, grant, auth=client, timeout=90).ok
