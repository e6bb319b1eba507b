"""Starts docker-compose.yml and tests it through the gateway. No container is restarted."""

import json
import sys
from base64 import b64encode
from collections import Counter
from collections.abc import Mapping
from pathlib import Path
from uuid import uuid4

import pytest
import requests

from infra.config import SERVICES
from infra.localisation import clock
from tests.containers.stack import BRANCH, DAY, YEAR, Caller, Failed, Stack, is_well, report
from tests.containers.subscribers import add_subscriber
from tests.support.process import eventually
from tests.support.slow_clients import send_one_byte, stalled_connections
from tests.support.ticker import EXAMPLES, check_ticker, request_token, running

pytestmark = pytest.mark.timeout(1800)


def test_first_start_prints_address_and_setup_command(stack: Stack) -> None:
    output = stack.compose("logs", "--no-color", "--no-log-prefix", "ready")
    assert "Samtal is ready at http://localhost:8080" in output
    command = output.strip().splitlines()[-1].partition("scripts/samtal ")[2].split()
    chair = ("--name", "Åsa Öberg", "--email", "asa.oberg@example.org", "--branch", "Lund")
    address, _, token = stack.samtal(*command, *chair).strip().partition("/start#i=")
    assert address == "http://localhost:8080"
    preview = requests.post(
        f"{stack.url()}/access/invitations/preview", json={"token": token}, timeout=60
    )
    assert preview.json()["name"] == "Åsa Öberg"
    assert requests.get(stack.url(), timeout=60).text.startswith("<!doctype html>")


def create(caller: Caller, path: str, body: Mapping[str, object]) -> str:
    """Create something, wait until its events are handled, and return its id."""
    new_id = str(uuid4())
    response = caller.post(path, {**body, "id": new_id})
    assert response.status_code == 201, response.text
    wait_for_events(caller)
    return new_id


def wait_for_events(caller: Caller) -> None:
    def is_current(service: str) -> bool:
        return bool(caller.get(f"/{service}/freshness").json().get("current"))

    eventually(lambda: all(map(is_current, SERVICES)), "every service is current")


def read_counters(caller: Caller, unit: str) -> Counter[str]:
    goals = caller.get(f"/metrics/goals?unit={unit}&year={YEAR}").json()["goals"]
    values = {goal["key"]: goal["value"] for goal in goals}
    return Counter(
        recruited=values["members_recruited"],
        conversations=values["conversations"],
        courses=values["courses_completed"],
    )


def test_three_core_events_are_counted_for_branch_district_and_party(caller: Caller) -> None:
    wait_for_events(caller)
    district = caller.get(f"/membership/units/{BRANCH}").json()["parent"]
    before = {unit: read_counters(caller, unit) for unit in (BRANCH, district, "SE")}

    member = {"unit": BRANCH, "joined_on": DAY, "source": "digital", "name": "Eva Berg"}
    member_id = create(caller, "/membership/members", member)
    create(caller, "/campaign/conversations", report(count=3))
    course = {"kind": "member_education", "title": "Grundkurs"}
    course_id = create(caller, "/training/courses", course)
    session = {"unit": BRANCH, "municipality": BRANCH, "starts_on": DAY, "mode": "physical"}
    session_id = create(caller, "/training/sessions", {"course_id": course_id, **session})
    completion = {"member_id": member_id, "completed_on": DAY}
    create(caller, f"/training/sessions/{session_id}/completions", completion)

    added = Counter(recruited=1, conversations=3, courses=1)
    for unit, earlier in before.items():
        assert read_counters(caller, unit) == earlier + added, unit


def test_bare_logs_command_shows_every_service(stack: Stack) -> None:
    lines = stack.compose("logs", "--no-color").splitlines()
    shown = {line.split()[0].rpartition("-")[0] for line in lines}
    assert shown >= {*SERVICES, "secrets", "migrate", "postgres", "rabbitmq"}


def test_normal_start_logs_no_error_and_no_routine_connection(stack: Stack) -> None:
    log = stack.compose("logs", "--no-color")
    assert "[error]" not in log
    assert '"level":"error"' not in log
    assert "accepting AMQP connection" not in log


def test_setting_in_env_file_reaches_running_service(stack: Stack) -> None:
    assert stack.compose("exec", "-T", "membership", "printenv", "SAMTAL_YOUNG_AGE") == "31\n"


def test_first_start_leaves_one_private_file_in_clone(stack: Stack) -> None:
    [file] = (stack.folder / "secrets").iterdir()
    assert file.name == "samtal.env"
    assert file.stat().st_mode & 0o777 == 0o600
    assert file.stat().st_uid == stack.folder.stat().st_uid


def test_env_file_reaches_all_but_its_passwords_do_not(tmp_path: Path) -> None:
    receivers = {
        "SAMTAL_SMTP_URL": {"mail", "migrate", "watch"},
        "SAMTAL_BOUNCE_URL": {"mail"},
        "SAMTAL_DATABASE_ADMIN": {"secrets"},
        "SAMTAL_BROKER_ADMIN": {"secrets"},
        "SAMTAL_OIDC_CLIENT_SECRET": {"access"},
        "SAMTAL_LOG_LEVEL": {*SERVICES, "migrate", "watch", "secrets", "ready"},
    }
    stack = Stack(tmp_path)
    stack.copy()
    (tmp_path / ".env").write_text("".join(f"{name}=set\n" for name in receivers), encoding="utf-8")
    settings = {
        name: service.get("environment", {}) for name, service in stack.config()["services"].items()
    }
    for variable, expected in receivers.items():
        assert {
            name for name, environment in settings.items() if environment.get(variable)
        } == expected


@pytest.mark.parametrize(("kind", "container"), [("DATABASE", "postgres"), ("BROKER", "rabbitmq")])
def test_external_server_replaces_its_container(tmp_path: Path, kind: str, container: str) -> None:
    stack = Stack(tmp_path)
    stack.copy()
    (tmp_path / ".env").write_text(f"SAMTAL_{kind}_ADMIN=set\n", encoding="utf-8")
    services = stack.config()["services"]
    unused = [name for name, service in services.items() if service["deploy"].get("replicas") == 0]
    assert unused == [container]
    assert services["migrate"]["environment"]["SAMTAL_EXTERNAL_SERVERS"].split() == unused
    assert "network_mode" not in services["secrets"]


def test_rehearsal_has_no_setting_port_or_writable_folder_of_the_clone(tmp_path: Path) -> None:
    rehearsal = Stack(tmp_path, files=("docker-compose.yml", "infra/deploy/rehearsal.yml"))
    rehearsal.copy()
    (tmp_path / ".env").write_text("SAMTAL_MAIL_FROM=real@party.example\n")
    services = rehearsal.config()["services"]
    assert "real@party.example" not in json.dumps(services)
    for name, service in services.items():
        ports = [f"{port['host_ip']}:{port['published']}" for port in service.get("ports", [])]
        assert ports == (["127.0.0.1:8070"] if name == "gateway" else []), name
        for mount in service["volumes"]:
            assert mount["type"] == "volume" or mount["read_only"], name


def test_every_service_is_restarted_after_a_crash(stack: Stack) -> None:
    services = stack.config()["services"]
    assert {services[name]["restart"] for name in SERVICES} == {"unless-stopped"}


def test_containers_are_hardened(stack: Stack) -> None:
    for name, service in stack.config()["services"].items():
        assert service["read_only"] is True, name
        assert service["cap_drop"] == ["ALL"], name
        user_id = service["user"].partition(":")[0]
        assert user_id.isdigit(), name
        if int(user_id) == 0:
            # Only root can hand folders to other users. That container has no network.
            assert name == "secrets"
            assert service["network_mode"] == "none"
        assert service["logging"]["options"].keys() == {"max-size", "max-file"}, name
        assert "memory" in service["deploy"]["resources"]["limits"], name
        for variable, value in service.get("environment", {}).items():
            is_secret = any(word in variable for word in ("PASSWORD", "KEY", "URI", "URL", "TOKEN"))
            # A URL without credentials is not a secret.
            is_address = "://" in value and "@" not in value
            assert not (is_secret and value) or is_address or value.startswith("/run/secrets/"), (
                variable
            )


@pytest.mark.parametrize("service", SERVICES)
def test_each_url_prefix_is_routed_to_its_service(caller: Caller, service: str) -> None:
    title = caller.get(f"/{service}/openapi.json").json()["info"]["title"]
    assert title == f"Samtal {service}"


@pytest.mark.parametrize(
    ("path", "status"),
    [
        ("/", 200),
        ("/health/gateway", 200),
        ("/nowhere/goals", 404),
        ("/metrics/prometheus", 404),
        ("/campaign/nothing", 404),
        ("/training/docs", 200),
        ("/training/docs/swagger-ui.css", 200),
    ],
)
def test_gateway_returns_expected_status_for_each_path(
    caller: Caller, path: str, status: int
) -> None:
    response = caller.get(path)
    assert response.status_code == status, response.text
    if status == 404:
        assert response.headers["Content-Type"] == "application/problem+json"


def test_oversized_body_returns_413(caller: Caller) -> None:
    response = caller.post("/campaign/conversations", {"unit": "x" * 7_000_000})
    assert response.status_code == 413
    assert response.json()["status"] == 413


def test_large_batch_passes_through_gateway(caller: Caller) -> None:
    items = [{**report(), "unit": "0180"} for _ in range(1000)]
    assert caller.post("/campaign/conversations/batch", {"items": items}).json()["created"] == 1000


def test_rate_limit_affects_only_offending_caller(stack: Stack, caller: Caller) -> None:
    token = stack.tokens().sign("eager", "", "SE", 600)
    request = f"GET /campaign/health/live HTTP/1.0\r\nAuthorization: Bearer {token}\r\n\r\n"
    with stalled_connections(caller.gateway, 1000, request.encode()) as clients:
        # The limit is the same for all services. On a slow machine, campaign is busy for a while.
        assert caller.get("/training/health/live").ok
        eventually(lambda: caller.get("/campaign/health/live").ok, "campaign answers")
        answers = [client.recv(4096) for client in clients]
    refused = [answer for answer in answers if b" 429 " in answer.splitlines()[0]]
    assert refused
    assert all(b"Retry-After: 1" in answer and b"problem+json" in answer for answer in refused)


def test_1500_slow_clients_do_not_delay_other_requests(caller: Caller) -> None:
    with stalled_connections(caller.gateway, 1500) as clients:
        times = []
        for _ in range(10):
            assert send_one_byte(clients[:50]) == 0
            times.append(caller.get("/campaign/health/live").elapsed.total_seconds())
    assert min(times) < 0.5


def test_welcome_message_is_kept_in_the_mailbox_volume(stack: Stack, caller: Caller) -> None:
    member = {"name": "Kim Öst", "email": "kim@party.example", "unit": BRANCH, "source": "digital"}
    joined = caller.post("/membership/members", {**member, "joined_on": str(clock.today())})
    joined.raise_for_status()
    read = ("exec", "-T", "mail", "sh", "-c", "cat /var/lib/samtal/mailbox/new/* || true")
    eventually(lambda: "kim@party.example" in stack.compose(*read), "the message is there", 180)


def test_member_is_imported_and_then_exported_from_all_services(
    stack: Stack, caller: Caller
) -> None:
    def wait_for(status: str) -> None:
        eventually(lambda: caller.get(path).json()["status"] == status, f"it is {status}", 180)

    member_id = uuid4()
    content = f"id,name,phone,unit,joined_on\n{member_id},Bo Ek,0701740605,0180,2020-01-01".encode()
    upload = {"unit": "SE", "name": "members.csv", "size": len(content)}
    path = f"/membership/imports/{caller.post('/membership/imports', upload).json()['id']}"
    caller.post(f"{path}/parts", {"offset": 0, "content": b64encode(content).decode()})
    wait_for("read")
    caller.post(f"{path}/preview", {"fields": ["id", "name", "phone", "unit", "joined_on"]})
    wait_for("previewed")
    caller.post(f"{path}/apply", {})
    wait_for("applied")
    address = f"{caller.gateway}/membership/members/{member_id}/export"
    export = stack.http.get(address, headers={"X-Purpose": "Request"}, timeout=60)
    assert export.ok, export.text
    assert set(SERVICES) - set(export.json()) == {"membership"}


@pytest.mark.extended
def test_doctor_reports_no_problems(stack: Stack) -> None:
    # The metrics service may lag briefly after a start. A failure shows the doctor's findings.
    assert is_well(stack.samtal("doctor", "--wait", "300"))


@pytest.mark.extended
def test_kombu_example_reads_feed_and_queue(stack: Stack, caller: Caller, tmp_path: Path) -> None:
    earlier = report()
    later = report()
    caller.log(earlier)
    settings = add_subscriber(stack, "atlas", "--events", "campaign.conversation_logged")
    database = tmp_path / "conversations.db"
    with running([sys.executable, EXAMPLES / "with_kombu.py"], tmp_path, settings) as read_output:

        def is_stored(conversation: dict[str, object]) -> bool:
            read_output()
            return database.exists() and str(conversation["id"]).encode() in database.read_bytes()

        eventually(lambda: is_stored(earlier), "it reads the feed")
        caller.log(later)
        eventually(lambda: is_stored(later), "it reads its queue")


@pytest.mark.extended
def test_stock_nameko_service_joins_and_is_removed(
    stack: Stack, caller: Caller, tmp_path: Path
) -> None:
    events = "campaign.conversation_logged,campaign.conversation_voided"
    grant = ("--trusted", "--events", events, "--scope", "membership:read")
    settings = add_subscriber(stack, "ticker", *grant)
    check_ticker(tmp_path, settings, lambda: caller.log(report(3)))
    stack.samtal("subscriber", "remove", "ticker")
    assert request_token(settings).status_code == 401


def test_each_service_has_its_own_broker_user(stack: Stack) -> None:
    def users() -> set[str]:
        listed = stack.compose(
            *("exec", "-T", "rabbitmq", "rabbitmqctl", "--quiet", "list_connections", "user")
        )
        return set(listed.split()) - {"user"}

    eventually(lambda: users() == set(SERVICES), "each service is connected as itself")


def test_service_can_access_only_its_own_database(stack: Stack) -> None:
    # Connect over the network, because the server trusts local connections without a password.
    url = stack.secret("training", "database_url")
    psql = ("exec", "-T", "postgres", "psql", "--command", "SELECT 1")
    stack.compose(*psql, url.format(service="training"))
    with pytest.raises(Failed, match="permission denied"):
        stack.compose(*psql, url.format(service="campaign"))
    with pytest.raises(Failed, match="password authentication failed"):
        stack.compose(*psql, url.replace("training:", "campaign:").format(service="campaign"))


def test_consumer_can_drop_an_open_connection_with_the_images_python(stack: Stack) -> None:
    """It does so before it reconnects, and eventlet's threads differ between Python's versions."""
    program = """
import eventlet; eventlet.monkey_patch()
from pathlib import Path
from infra.transport.rabbitmq.consumer_connection import ConsumerConnection
ConsumerConnection(Path("/run/secrets/amqp_uri").read_text().strip(), 60).close()
print("closed")
"""
    assert "closed" in stack.compose("exec", "-T", "metrics", "python", "-c", program)


def test_image_does_not_contain_pytest_or_second_python(stack: Stack) -> None:
    script = "ls -d /venv/lib/python*; ! ls -d /venv/lib/python*/site-packages/pytest*"
    output = stack.compose("exec", "-T", "metrics", "sh", "-c", f"{script} 2>/dev/null")
    assert len(output.split()) == 1
