"""Tests the gateway's configuration in a local nginx, without real services behind it."""

import json
import re
import socket
import ssl
from contextlib import ExitStack, closing
from http.client import HTTPConnection, HTTPResponse
from pathlib import Path
from select import select
from wsgiref.types import WSGIApplication

import pytest
import requests
from werkzeug.wrappers import Request, Response

from infra.config import SERVICES
from infra.core.error_codes import ERROR_CODES
from infra.localisation.texts import CATALOGUES
from services.access.pages.files import load_web_files
from services.mail.mailings.schemas import MAX_BODY
from tests.samtal.doctor.web_server import serve
from tests.servers import free_ports
from tests.servers.pebble import self_signed
from tests.support.gateway import GATEWAY, gateway
from tests.support.process import PROJECT, eventually
from tests.support.slow_clients import stalled_connections

pytestmark = pytest.mark.servers("nginx", "openssl")


def test_problem_documents_of_gateway_have_declared_codes() -> None:
    configuration = "".join(path.read_text("utf-8") for path in GATEWAY.glob("*.conf"))
    codes = set(re.findall(r'"type":"([^"]*)"', configuration))
    assert "unavailable" in codes
    assert codes <= set(ERROR_CODES)


@pytest.mark.parametrize(
    ("line", "headers", "status", "cause"),
    [
        (f"GET /campaign/areas?unit={'x' * 9000} HTTP/1.1", "", 414, "URL"),
        ("GET /campaign/areas HTTP/1.1", f"Cookie: {'x' * 9000}\r\n", 431, "header"),
        ("GET /campaign/areas HTTP/1.1", f"X-Note: {'x' * 1000}\r\n" * 50, 431, "header"),
        ("POST /campaign/areas HTTP/1.1", "Content-Length: many\r\n", 400, "Content-Length"),
        ("POST /campaign/areas HTTP/1.1", "Transfer-Encoding: gzip\r\n", 400, "not valid HTTP"),
        ("TRACE /campaign/areas HTTP/1.1", "", 400, "method"),
        ("GET /campaign/%zz HTTP/1.1", "", 400, "URL"),
    ],
    ids=["URL", "long header", "many headers", "length", "encoding", "method", "escape"],
)
def test_refusal_says_why(tmp_path: Path, line: str, headers: str, status: int, cause: str) -> None:
    with gateway(tmp_path) as (url, _):
        port = int(url.rpartition(":")[2])
        with socket.create_connection(("127.0.0.1", port), timeout=60) as connection:
            connection.sendall(f"{line}\r\nHost: samtal\r\n{headers}\r\n".encode())
            answer = HTTPResponse(connection)
            answer.begin()
            problem = json.load(answer)
    assert answer.status == status
    assert answer.headers["Content-Type"] == "application/problem+json"
    assert problem["status"] == status
    assert cause in problem["detail"]


def test_only_messages_with_files_may_be_larger(tmp_path: Path) -> None:
    statuses = {"mailings": 503, "mailings/test": 503, "invitations": 503, "audience": 413}
    with gateway(tmp_path) as (url, _):
        for path, status in statuses.items():
            response = requests.post(f"{url}/mail/{path}", b"x" * MAX_BODY, timeout=60)
            assert response.status_code == status


def test_get_cannot_carry_an_upload(tmp_path: Path) -> None:
    """Over HTTP/2, such a body of unknown size would not be counted."""
    with gateway(tmp_path) as (url, _):
        for path in ("/", "/campaign/a", "/mail/mailings", "/membership/interest"):
            for body, status in ((None, 503), (iter([b"x" * 110_000]), 413)):
                assert requests.get(url + path, data=body, timeout=60).status_code == status
        assert requests.get(f"{url}/reading/prometheus", timeout=60).status_code == 404


def test_link_tokens_and_anonymous_requests_are_not_logged(tmp_path: Path) -> None:
    with gateway(tmp_path) as (url, log):
        calendar = f"{url}/campaign/units/1280/calendar.ics?token=opensesame"
        assert requests.get(calendar, timeout=60).status_code == 503
        requests.post(f"{url}/mail/unsubscribe?token=opensesame", timeout=60)
        for size, status in ((10, 503), (7_000_000, 413)):
            answer = requests.post(f"{url}/membership/panel/answers", b"x" * size, timeout=60)
            assert answer.status_code == status
        answers = ("consultations/1/answers", "me/consultation-answers")
        for path in (*answers, "me/proposals", "door-proposals"):
            requests.post(f"{url}/campaign/{path}", b"{}", timeout=60)
        requests.get(f"{url}/metrics/goals", timeout=60)
        eventually(lambda: "metrics" in log.read_text(), "the last request is logged")
    lines = log.read_text()
    assert "campaign" in lines
    assert '"POST","path":"/campaign' not in lines
    assert '"path":"/mail/"' in lines
    assert "opensesame" not in lines
    assert "membership" not in lines


def test_only_failed_polls_are_logged(tmp_path: Path) -> None:
    def answer_feed(text: str) -> str:
        feed = "location = /campaign/events { return 200; }\n"
        return text.replace("location = /health/gateway {", feed + "location = /health/gateway {")

    with gateway(tmp_path, answer_feed) as (url, log):
        assert requests.get(f"{url}/campaign/events", timeout=60).status_code == 200
        assert requests.get(f"{url}/training/events", timeout=60).status_code == 503
        eventually(lambda: "training" in log.read_text(), "the failed poll is logged")
    assert '"status":200' not in log.read_text()


def test_rate_limit_cannot_be_bypassed_by_changing_authorization_header(tmp_path: Path) -> None:
    def lower(text: str) -> str:
        return text.replace("rate=1000r/s", "rate=1r/m").replace("burst=1000", "burst=5")

    with gateway(tmp_path, lower) as (url, _):
        answers = [
            requests.get(f"{url}/metrics/goals", headers={"Authorization": str(n)}, timeout=60)
            for n in range(10)
        ]
    assert {answer.status_code for answer in answers} == {503, 429}


def test_public_pages_are_limited_and_two_slashes_are_refused(tmp_path: Path) -> None:
    def lower(text: str) -> str:
        return text.replace("rate=5r/s", "rate=1r/m").replace(" burst=200 delay=20", "")

    names = ("meet", "join", "petition")
    pages = [catalogue["addresses"][name] for catalogue in CATALOGUES.values() for name in names]
    expected = {"/join": 503, "/access/join/x": 429, "/members": 503}
    expected |= {f"{page}/x": 429 for page in pages}
    with gateway(tmp_path, lower) as (url, _):
        assert {
            path: requests.get(url + path, timeout=60).status_code for path in expected
        } == expected
        with closing(HTTPConnection(url.removeprefix("http://"))) as connection:
            connection.request("GET", "//other.example/")
            assert connection.getresponse().status == 404


def test_form_limit_does_not_apply_to_unsubscribing_or_withdrawing(tmp_path: Path) -> None:
    def statuses(path: str) -> set[int]:
        return {requests.post(url + path, timeout=60).status_code for _ in range(100)}

    with gateway(tmp_path) as (url, _):
        # A meeting's first hundred forms pass, and get 503 because no service is running.
        assert statuses("/membership/interest") == {503}
        assert 429 in statuses("/membership/interest")
        assert 429 in statuses("/membership/joining")
        assert 429 in statuses("/membership/signatures")
        assert statuses("/mail/unsubscribe?token=k") == {503}
        assert statuses("/membership/interest/withdraw") == {503}


def test_no_spelling_of_a_path_avoids_the_form_limit(tmp_path: Path) -> None:
    accepted = []

    @Request.application
    def membership(request: Request) -> Response:
        accepted.append(request.path)
        return Response()

    def allow_one_form(text: str) -> str:
        return text.replace("rate=10r/m", "rate=1r/m").replace(" burst=100 nodelay", "")

    endings = ("", "%0A", "%0D", "%0D%0A", "%09", "%20", "%3F", "%23", "%250A", "#", "/.", ";")
    starts = ("", "/", "%2F", "./", "%2E/", "a/../", "a%2F..%2F", "%252E/")
    paths = [f"joining{ending}" for ending in endings]
    paths += [f"{start}joining" for start in starts]
    paths += ["%6Aoining", "%256Aoining"]
    with ExitStack() as stack:
        port = int(stack.enter_context(serve(membership)).partition(":")[2])
        services = dict.fromkeys(SERVICES, port)
        url, _ = stack.enter_context(gateway(tmp_path, allow_one_form, services=services))
        for path in paths:
            # `requests` would normalise the path.
            with closing(HTTPConnection(url.removeprefix("http://"), timeout=60)) as connection:
                connection.request("POST", f"/membership/{path}")
                connection.getresponse().read()
    assert accepted.count("/joining") == 1


def test_path_with_a_line_break_is_refused(tmp_path: Path) -> None:
    with gateway(tmp_path) as (url, _):
        for path in ("/campaign/a%0Ab", "/mail/mailings%0A", "/join%0A"):
            assert requests.get(url + path, timeout=60).status_code == 404


def test_each_path_reaches_its_service_without_the_prefix(tmp_path: Path) -> None:
    def echo(name: str) -> WSGIApplication:
        return Request.application(lambda request: Response(f"{name} {request.full_path}"))

    expected = {f"/{name}/a/b?c=d": f"{name} /a/b?c=d" for name in SERVICES}
    expected["/membership/interest?c=d"] = "membership /interest?c=d"
    expected["/membership/joining?c=d"] = "membership /joining?c=d"
    expected["/membership/signatures?c=d"] = "membership /signatures?c=d"
    expected["/campaign/uploads/0a-1/table?c=d"] = "campaign /uploads/0a-1/table?c=d"
    expected["/mailings/a?c=d"] = "access /mailings/a?c=d"
    with ExitStack() as stack:
        addresses = {name: stack.enter_context(serve(echo(name))) for name in SERVICES}
        ports = {name: int(address.partition(":")[2]) for name, address in addresses.items()}
        url, _ = stack.enter_context(gateway(tmp_path, services=ports))
        assert {path: requests.get(url + path, timeout=60).text for path in expected} == expected


def test_gateway_caches_each_file_of_the_running_version_once(tmp_path: Path) -> None:
    served = []

    @Request.application
    def access(request: Request) -> Response:
        served.append(request.path)
        file = load_web_files().find_file(request.path.removeprefix("/web/"))
        return Response(file.body, headers={**file.headers, "Vary": "Accept-Encoding"})

    current, other = (
        f"/web/@{version}/routes.js" for version in (load_web_files().version, "other")
    )
    with serve(access) as address:
        ports = dict.fromkeys(SERVICES, int(address.partition(":")[2]))
        with gateway(tmp_path, services=ports) as (url, _):
            disguised = current.replace("routes", "api%2F..%2Froutes")
            for number, path in enumerate((disguised, other, other, current)):
                headers = {"Accept-Encoding": f"gzip, invented-{number}"}
                response = requests.get(f"{url}{path}?{number}", headers=headers, timeout=60)
                assert response.content == load_web_files().find_file("routes.js").body
                assert response.headers["X-Content-Type-Options"] == "nosniff"
    assert served == [current, other, other]


@pytest.mark.parametrize(("tls", "client"), [("off", "127.0.0.1"), ("proxy", "10.1.2.3")])
def test_client_cannot_choose_its_forwarded_address(tmp_path: Path, tls: str, client: str) -> None:
    echo = Request.application(lambda request: Response(request.headers["X-Forwarded-For"]))
    with serve(echo) as address:
        ports = dict.fromkeys(SERVICES, int(address.partition(":")[2]))
        with gateway(tmp_path, tls=tls, services=ports) as (url, _):
            headers = {"X-Forwarded-For": "192.0.2.1, 10.1.2.3"}
            assert requests.get(f"{url}/access/sign-in", headers=headers, timeout=60).text == client


def test_https_is_enforced_when_tls_is_on(tmp_path: Path) -> None:
    trusted = str(self_signed(tmp_path / "site.pem", "IP:127.0.0.1"))
    with gateway(tmp_path, tls="on") as (url, _):
        goals = f"{url}/metrics/goals"
        refused = requests.get(goals, timeout=60)
        forwarded = requests.get(goals.replace("http:", "https:"), verify=trusted, timeout=60)
    assert refused.status_code == 400
    assert "https://" in refused.json()["detail"]
    assert forwarded.status_code == 503
    assert forwarded.headers["Strict-Transport-Security"] == "max-age=31536000"


def test_gateway_offers_http_2_when_tls_is_on(tmp_path: Path) -> None:
    context = ssl.create_default_context(cafile=self_signed(tmp_path / "site.pem", "IP:127.0.0.1"))
    context.set_alpn_protocols(["h2", "http/1.1"])
    with (
        gateway(tmp_path, tls="on") as (url, _),
        socket.create_connection(("127.0.0.1", int(url.rpartition(":")[2]))) as plain,
        context.wrap_socket(plain, server_hostname="127.0.0.1") as secure,
    ):
        assert secure.selected_alpn_protocol() == "h2"


def test_port_80_redirects_people_but_not_programs(tmp_path: Path) -> None:
    [port] = free_ports(1)
    url = f"http://localhost:{port}/join?unit=1280"
    key = self_signed(tmp_path / "site.pem", "DNS:localhost")
    with gateway(tmp_path, tls="on", http_port=port):
        person = requests.get(url, allow_redirects=False, timeout=60)
        programs = [requests.get(url, auth=("a", "b"), timeout=60), requests.post(url, timeout=60)]
        escape = f"http://localhost:{port}/.well-known/acme-challenge/..%2f..%2f{key.name}"
        assert "KEY" not in requests.get(escape, allow_redirects=False, timeout=60).text
    assert person.headers["Location"] == "https://localhost/join?unit=1280"
    assert {(response.status_code, response.json()["type"]) for response in programs} == {
        (400, "tls_required")
    }


def test_responses_generated_by_gateway_have_security_headers(tmp_path: Path) -> None:
    with gateway(tmp_path) as (url, _):
        responses = [
            requests.get(url + p, timeout=60) for p in ("/health/gateway", "/prometheus", "/")
        ]
    assert [response.headers.get("Retry-After") for response in responses] == [None, None, "1"]
    for response in responses:
        assert response.headers["X-Content-Type-Options"] == "nosniff"
        assert response.headers["X-Frame-Options"] == "DENY"
        assert "Strict-Transport-Security" not in response.headers


@pytest.mark.parametrize("size", [b"Content-Length: 5000000", b"Transfer-Encoding: chunked"])
def test_small_requests_are_not_blocked_by_slow_uploads(tmp_path: Path, size: bytes) -> None:
    beginning = b"POST /campaign/conversations HTTP/1.1\r\nHost: slow\r\n%s\r\n\r\n" % size
    with gateway(tmp_path) as (url, _), stalled_connections(url, 40, beginning) as clients:

        def status(length: int) -> int:
            return requests.post(f"{url}/campaign/visits", b"x" * length, timeout=60).status_code

        # Wait until the slow clients hold all 32 upload slots. Otherwise the next upload could get
        # a free slot.
        eventually(lambda: len(select(clients, [], [], 0)[0]) == 8, "the other eight are refused")
        assert status(100_000) == 429
        assert status(100) == 503
        assert requests.get(f"{url}/metrics/goals", timeout=60).status_code == 503


def test_gateway_does_not_buffer_downloads_for_slow_clients(tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as service:
        ports = {"campaign": service.getsockname()[1]}
        request = b"GET /campaign/conversations.csv HTTP/1.1\r\nHost: slow\r\n\r\n"
        with (
            gateway(tmp_path, services=ports) as (url, _),
            socket.create_connection(("127.0.0.1", int(url.rpartition(":")[2]))) as client,
        ):
            client.sendall(request)
            with service.accept()[0] as connection:
                connection.settimeout(2)
                # The send must block: the client reads nothing, and the socket buffers cannot hold
                # 100 MB.
                with pytest.raises(TimeoutError):
                    connection.sendall(b"HTTP/1.1 200 OK\r\n\r\n" + b"x" * 100_000_000)


def test_compose_publishes_ports_only_on_localhost_by_default() -> None:
    published = r'(?:ports: (?:!override )?\[|- )"([^"]+:[\d-]+)"'
    ports = re.findall(published, (PROJECT / "docker-compose.yml").read_text(encoding="utf-8"))
    assert ports
    for port in ports:
        with_defaults = re.sub(r"\$\{\w+:-([^}]*)\}", r"\1", port)
        assert with_defaults.startswith("127.0.0.1:")


def test_other_services_cannot_be_reached_through_access(tmp_path: Path) -> None:
    paths = ("/access/membership/interest", "/access/metrics/prometheus", "/access/token")
    with gateway(tmp_path) as (url, _):
        assert [requests.get(url + p, timeout=60).status_code for p in paths] == [404, 404, 503]
