"""Tests the HTTP behaviour that all services share, in embedded and real mode."""

import gzip
import json
import socket
import time
from collections.abc import Iterator
from http.client import HTTPResponse
from select import select
from typing import Any
from uuid import uuid4

import jwt
import pytest
import requests

from infra.config import SERVICES
from infra.config.secrets import Secrets
from infra.security.auth import Tokens
from infra.transport.api.admission import MAX_BODY_MEMORY
from infra.transport.api.declaration import SMALL_BODY
from tests.conftest import System
from tests.support.process import TOKEN_KEY, eventually
from tests.support.slow_clients import connect, stalled_connections

PROBLEM = "application/problem+json"
REPORT = {"unit": "1280", "arena": "door", "held_on": "2026-05-04"}


def post(embedded: System, body: bytes | Iterator[bytes], **headers: str) -> requests.Response:
    url = embedded.url("campaign") + "/conversations"
    defaults = {"Authorization": f"Bearer {embedded.token()}", "Content-Type": "application/json"}
    return requests.post(url, data=body, headers={**defaults, **headers}, timeout=90)


def problem(answer: requests.Response, status: int) -> dict[str, Any]:
    assert answer.status_code == status, answer.text
    assert answer.headers["Content-Type"] == PROBLEM
    body: dict[str, Any] = answer.json()
    assert body["status"] == status
    assert body["title"]
    return body


@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.parametrize(
    "path", ["/health/live", "/health/ready", "/prometheus", "/openapi.json", "/docs"]
)
def test_common_routes_need_no_token(embedded: System, service: str, path: str) -> None:
    assert requests.get(embedded.url(service) + path, timeout=90).status_code == 200


@pytest.mark.parametrize("service", SERVICES)
def test_docs_page_assets_are_served(embedded: System, service: str) -> None:
    page = requests.get(embedded.url(service) + "/docs", timeout=90).text
    for name in ("swagger-ui.css", "swagger-ui-bundle.js", "page.css", "page.js"):
        assert f'"docs/{name}"' in page
        assert requests.get(f"{embedded.url(service)}/docs/{name}", timeout=90).status_code == 200
    problem(requests.get(f"{embedded.url(service)}/docs/../secrets.json", timeout=90), 404)
    # Older Swagger UI versions cannot render OpenAPI 3.1.
    version = embedded.call("GET", service, "/openapi.json").json()["openapi"]
    script = requests.get(f"{embedded.url(service)}/docs/swagger-ui-bundle.js", timeout=90).text
    assert version.startswith("3.1.")
    assert "isOAS31" in script


def test_long_response_does_not_wait_for_delayed_tcp_ack(
    embedded: System,
) -> None:
    url = embedded.url("membership") + "/openapi.json"
    times = []
    with requests.Session() as session:
        for _ in range(60):
            began = time.perf_counter()
            answer = session.get(url, timeout=90)
            times.append(time.perf_counter() - began)

    assert len(answer.content) > 20_000
    # Only the later requests can show the 40 ms delay, because TCP does not delay ACKs on a new
    # connection.
    assert min(times[30:]) < 0.035


@pytest.mark.parametrize(
    ("body", "headers"),
    [
        (b"{", {}),
        (b"not json", {}),
        (b'{"unit": NaN}', {}),
        (b'{"unit": "\\u00e5", "count": NaN}', {}),
        (b"\xff\xfe{}", {}),
        (b"[" * 10_000 + b"]" * 10_000, {}),
        (b'{"a":' * 10_000 + b'"\\u00e5"' + b"}" * 10_000, {}),
    ],
)
def test_invalid_json_body_returns_400(
    embedded: System, body: bytes, headers: dict[str, str]
) -> None:
    problem(post(embedded, body, **headers), 400)


@pytest.mark.parametrize("body", [b"[]", b'"text"', b"5", b"null", b"true"])
def test_non_object_json_body_returns_422(embedded: System, body: bytes) -> None:
    assert problem(post(embedded, body), 422)["errors"] == {"body": ["Invalid input type."]}


def test_oversized_body_returns_413(embedded: System) -> None:
    problem(post(embedded, b" " * 50_000_000), 413)
    assert post(embedded, b"{}").status_code == 422


def test_oversized_chunked_body_returns_413(embedded: System) -> None:
    problem(post(embedded, (b" " * 100_000 for _ in range(60))), 413)


def test_upload_returns_503_when_memory_budget_is_exhausted(embedded: System) -> None:
    size = 5_000_000
    beginning = (
        "POST /conversations/batch HTTP/1.1\r\nHost: slow\r\nContent-Type: application/json\r\n"
        f"Authorization: Bearer {embedded.token()}\r\nContent-Length: {size}\r\n\r\n"
    )
    with stalled_connections(
        embedded.url("campaign"), MAX_BODY_MEMORY // size + 5, beginning.encode()
    ) as clients:
        answered, _, _ = select(clients, [], [], 90)
        assert answered[0].recv(12) == b"HTTP/1.1 503"
        assert post(embedded, b"{}").status_code == 422
    batch = {"items": [], "note": " " * SMALL_BODY}
    eventually(
        lambda: embedded.call("POST", "campaign", "/conversations/batch", batch).status_code == 422,
        "large bodies are read again",
    )


def test_wrong_content_type_or_compressed_body_returns_415(embedded: System) -> None:
    problem(post(embedded, b"<a/>", **{"Content-Type": "application/xml"}), 415)
    problem(post(embedded, gzip.compress(b"{}"), **{"Content-Encoding": "gzip"}), 415)


@pytest.mark.parametrize("kind", ["application/x-www-form-urlencoded", "multipart/form-data"])
def test_form_body_returns_415(embedded: System, kind: str) -> None:
    problem(post(embedded, b"unit=1280", **{"Content-Type": kind}), 415)


def test_batch_route_accepts_larger_bodies_than_other_routes(embedded: System) -> None:
    detail = problem(post(embedded, b" " * (SMALL_BODY + 1)), 413)["detail"]
    assert str(SMALL_BODY) in detail
    batch = {"items": [REPORT], "note": " " * SMALL_BODY}
    answer = embedded.call("POST", "campaign", "/conversations/batch", batch)
    assert set(problem(answer, 422)["errors"]) == {"note"}


@pytest.mark.parametrize(
    "chunks", [b"zz\r\n{}\r\n", b"2;" + b"x" * 5000 + b"\r\n{}\r\n", b"-5\r\n"]
)
def test_malformed_chunks_return_400(embedded: System, chunks: bytes) -> None:
    host, port = embedded.url("campaign").removeprefix("http://").split(":")
    head = (
        f"POST /conversations HTTP/1.1\r\nHost: samtal\r\nTransfer-Encoding: chunked\r\n"
        f"Authorization: Bearer {embedded.token()}\r\nContent-Type: application/json\r\n\r\n"
    )
    with socket.create_connection((host, int(port)), timeout=90) as connection:
        connection.sendall(head.encode() + chunks)
        connection.shutdown(socket.SHUT_WR)
        answer = HTTPResponse(connection)
        answer.begin()
        assert answer.status == 400
        assert answer.headers["Content-Type"] == PROBLEM


@pytest.mark.parametrize("has_token", [True, False])
def test_endless_chunk_line_ends_the_connection(embedded: System, has_token: bool) -> None:
    head = (
        "POST /conversations HTTP/1.1\r\nHost: samtal\r\nTransfer-Encoding: chunked\r\n"
        f"Authorization: Bearer {embedded.token() if has_token else ''}\r\n"
        "Content-Type: application/json\r\n\r\n"
    )
    with connect(embedded.url("campaign")) as client, pytest.raises(ConnectionError):
        client.sendall(head.encode() + b"1" * 50_000_000)


def test_responses_have_cache_and_security_headers(embedded: System) -> None:
    answer = embedded.call("GET", "campaign", "/conversations?limit=1")
    assert answer.headers["Cache-Control"] == "no-store"
    assert answer.headers["X-Content-Type-Options"] == "nosniff"
    page = requests.get(embedded.url("campaign") + "/docs", timeout=90)
    assert "frame-ancestors 'none'" in page.headers["Content-Security-Policy"]
    assert "'unsafe-inline'" not in page.headers["Content-Security-Policy"].split("style-src")[0]


def test_oversized_survey_answer_returns_413(embedded: System) -> None:
    url = embedded.url("membership") + "/panel/answers"
    problem(requests.post(url, json={"token": " " * 2000}, timeout=90), 413)
    problem(requests.post(url, json={"token": " " * 1000}, timeout=90), 422)


def test_unknown_path_or_method_returns_404_or_405(embedded: System) -> None:
    problem(embedded.call("GET", "campaign", "/nothing"), 404)
    problem(embedded.call("DELETE", "campaign", "/conversations"), 405)
    problem(embedded.call("POST", "campaign", "/conversations/not-a-uuid/void", {}), 404)


def test_non_http_bytes_do_not_affect_other_requests(embedded: System) -> None:
    address = embedded.url("campaign").removeprefix("http://").split(":")
    with socket.create_connection((address[0], int(address[1])), timeout=90) as connection:
        connection.sendall(b"\x00\x01\x02 nonsense\r\n\r\n")
    assert post(embedded, b"{}").status_code == 422


@pytest.mark.parametrize(
    ("line", "headers", "status"),
    [
        (f"GET /events?names={'x' * 100_000} HTTP/1.1", "", 414),
        ("GET /events HTTP/1.1", f"X-Request-Id: {'x' * 100_000}\r\n", 431),
        ("GET /events HTTP/1.1", f"X-Request-Id: {'x' * 1000}\r\n" * 90, 431),
        ("GET /events HTTP/1.1", "X-Request-Id: x\r\n" * 200, 431),
        ("POST /conversations HTTP/1.1", "Content-Length: many\r\n", 400),
        ("POST /conversations HTTP/1.1", "Content-Length: -1\r\n", 400),
        ("POST /visits HTTP/1.1", "Content-Length: 2\r\nTransfer-Encoding: chunked\r\n", 400),
        ("GET /events and more HTTP/1.1", "", 400),
        ("GET /events?names=\xff HTTP/1.1", "", 400),
    ],
)
def test_malformed_request_is_refused_with_a_reason_and_not_logged(
    embedded: System, line: str, headers: str, status: int
) -> None:
    host, port = embedded.url("campaign").removeprefix("http://").split(":")
    with socket.create_connection((host, int(port)), timeout=90) as connection:
        connection.sendall(f"{line}\r\nHost: samtal\r\n{headers}\r\n".encode("latin-1"))
        answer = HTTPResponse(connection)
        answer.begin()
        assert answer.status == status
        problem = json.load(answer)
    assert problem["status"] == status
    assert problem["type"] == ("malformed" if status == 400 else "too_large")
    assert problem["detail"]
    assert "and more" not in embedded.running["campaign"].log.read_text(encoding="utf-8")


def test_invalid_host_header_returns_400(embedded: System) -> None:
    response = requests.get(f"{embedded.url('access')}/", headers={"Host": "a" * 64}, timeout=90)
    assert response.status_code == 400
    assert response.json()["title"] == "Malformed request"


def claims(**changes: Any) -> str:
    defaults = {
        "aud": "samtal",
        "exp": 4_000_000_000,
        "sub": "x",
        "scope": "campaign:write",
        "unit": "SE",
        **changes,
    }
    return jwt.encode({k: v for k, v in defaults.items() if v is not None}, TOKEN_KEY, "HS256")


@pytest.mark.parametrize(
    "token",
    [
        None,
        "",
        "x.y.z",
        jwt.encode({"aud": "samtal", "exp": 4_000_000_000}, "another key of at least 32 bytes!!"),
        claims(exp=1_000_000_000),
        claims(aud="another"),
        claims(sub=None),
        claims(exp=None),
        claims(unit=None),
        claims(scope=5),
        claims(unit=["SE"]),
        jwt.encode({"aud": "samtal"}, None, "none"),
    ],
)
def test_missing_or_invalid_token_returns_401(embedded: System, token: str | None) -> None:
    headers = {} if token is None else {"Authorization": f"Bearer {token}"}
    url = embedded.url("campaign") + "/conversations"
    answer = requests.post(url, json=REPORT, headers=headers, timeout=90)
    problem(answer, 401)
    challenge = 'Bearer error="invalid_token"' if token else "Bearer"
    assert answer.headers["WWW-Authenticate"] == challenge


def test_token_with_wrong_scope_or_unit_returns_403(embedded: System) -> None:
    reading = embedded.token("campaign:read")
    problem(embedded.call("POST", "campaign", "/conversations", REPORT, reading), 403)
    elsewhere = embedded.token("campaign:write", "stockholms-lan")
    problem(embedded.call("POST", "campaign", "/conversations", REPORT, elsewhere), 403)
    unknown = embedded.token("campaign:write", "nowhere")
    problem(embedded.call("POST", "campaign", "/conversations", REPORT, unknown), 403)


def test_district_token_can_write_in_its_branches(embedded: System) -> None:
    district = embedded.call("GET", "membership", "/units/1280").json()["parent"]
    token = embedded.token("campaign:write campaign:read", district)
    assert embedded.call("POST", "campaign", "/conversations", REPORT, token).status_code == 201


def test_feed_rejects_token_with_wrong_scope_or_unit(embedded: System) -> None:
    problem(embedded.call("GET", "campaign", "/events", token=embedded.token("campaign:read")), 403)
    district = embedded.token("events:read", "skane")
    problem(embedded.call("GET", "campaign", "/events", token=district), 403)


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ("limit=501", "limit"),
        ("limit=0", "limit"),
        ("limit=many", "limit"),
        ("limit=1.5", "limit"),
        ("cursor=nonsense", "cursor"),
        ("cursor=W10", "cursor"),
        ("unknown=1", "unknown"),
        ("arena=bar", "arena"),
        ("from=2026-02-30", "from"),
        ("limit=1&limit=2", "limit"),
    ],
)
def test_invalid_query_returns_422_naming_the_field(
    embedded: System, query: str, field: str
) -> None:
    answer = embedded.call("GET", "campaign", f"/conversations?{query}")
    assert field in problem(answer, 422)["errors"]


def test_feed_can_be_filtered_by_event_name(embedded: System) -> None:
    page = embedded.call("GET", "membership", "/events?names=unit_changed,unit_registered&limit=5")
    assert {event["type"] for event in page.json()["items"]} == {"membership.unit_registered.v1"}
    invalid = embedded.call("GET", "membership", "/events?names=unit_changed,")
    assert "names" in problem(invalid, 422)["errors"]


def test_unknown_event_name_is_refused_unless_a_service_asks(embedded: System) -> None:
    path = "/events?names=unit_registered,unit_regstered&limit=1"
    refusal = problem(embedded.call("GET", "membership", path), 422)
    assert "member_joined" in refusal["errors"]["names"][0]
    newer_service = Tokens(Secrets(token_key=TOKEN_KEY)).for_service("mail")
    assert embedded.call("GET", "membership", path, token=newer_service).json()["items"]


@pytest.mark.parametrize("path", ["/events", "/events.jsonl"])
def test_feed_can_be_read_from_a_day_or_an_instant(embedded: System, path: str) -> None:
    def read(since: str) -> requests.Response:
        return embedded.call("GET", "membership", f"{path}?since={since}")

    first = embedded.call("GET", "membership", "/events?limit=1").json()["items"][0]
    assert first["id"] in read(first["time"]).text
    assert first["id"] in read("2001-01-01").text
    later = read("9999-12-31")
    assert later.ok
    assert "specversion" not in later.text
    for wrong in ("yesterday", "2026-02-30", "2026-05-01T12:00:00", "0001-01-01T00:00:00%2B02:00"):
        assert "since" in problem(read(wrong), 422)["errors"]


def test_request_id_is_copied_to_response_and_event(embedded: System) -> None:
    url = embedded.url("campaign") + "/conversations"
    headers = {
        "Authorization": f"Bearer {embedded.token()}",
        "X-Request-Id": "0af7651916cd4711",
        "traceparent": "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
    }
    report = {**REPORT, "id": str(uuid4())}
    embedded.settle()
    head = embedded.call("GET", "campaign", "/events?limit=1").json()["head"]
    answer = requests.post(url, json=report, headers=headers, timeout=90)
    assert answer.headers["X-Request-Id"] == "0af7651916cd4711"
    embedded.settle()
    events = embedded.call("GET", "campaign", f"/events?after={head}").json()["items"]
    (event,) = [e for e in events if e["subject"] == f"conversation/{report['id']}"]
    assert event["correlationid"] == "0af7651916cd4711"
    assert event["traceparent"] == headers["traceparent"]
