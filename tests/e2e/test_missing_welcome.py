"""From a website's request id, the operator finds where a welcome stopped, and what took time."""

import json
import re
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
import requests

from infra.config import SERVICES
from tests.access.webhooks.sample_site import Site, site
from tests.conftest import System
from tests.e2e.scripted import start_traced
from tests.samtal.in_process import operate
from tests.samtal.monitoring.log_files import followed
from tests.servers import free_ports
from tests.servers.smtp import SmtpServer
from tests.support.databases import copy_empty_file
from tests.support.process import eventually

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""

pytestmark = pytest.mark.slow

EMAIL = "signe.hemlig@example.se"
FORM = {
    "name": "Signe Hemlig",
    "email": EMAIL,
    "birth_date": "1981-12-18",
    "unit": "1280",
    "consent": True,
}
REQUEST_ID = "7e57ed00-0000-4000-8000-000000000034"
WEBSITES_TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"
OFFER = "mail.course_offered.v1"


@pytest.fixture
def smtp(tmp_path: Path) -> Iterator[SmtpServer]:
    with SmtpServer(tmp_path / "smtp", free_ports(1)[0]) as server:
        yield server


@pytest.fixture
def traced(tmp_path: Path, smtp: SmtpServer) -> Iterator[tuple[System, Path]]:
    """All services, and the file to which they write their spans when they stop."""
    for name in SERVICES:
        copy_empty_file(name, tmp_path / f"{name}.db")
    env = smtp.env | {"SAMTAL_WEBHOOK_NETWORKS": "127.0.0.1", "SAMTAL_LOG_LEVEL": "INFO"}
    running, spans_file = start_traced(tmp_path, [*SERVICES], env, None)
    with closing(running):
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        system.settle()
        yield system, spans_file


def steps(system: System, first_id: str) -> list[dict[str, Any]]:
    return [line for line in followed(system, first_id) if line["event"] != "events_handled"]


def has_step(system: System, **fields: str) -> bool:
    return any(fields.items() <= line.items() for line in followed(system, REQUEST_ID))


@pytest.mark.story(34)
def test_operator_finds_where_a_welcome_stopped_and_how_long_each_step_took(
    traced: tuple[System, Path], smtp: SmtpServer, site: Site
) -> None:
    system, spans_file = traced
    running = system.running["membership"]
    operate(running, "connection", "add", "atlas")
    webhook = ("atlas", site.url, "--events", "membership.member_joined")
    site.secret = operate(running, "webhook", "add", *webhook).stdout.strip()

    # The website passes on an application. The mail server stops before the applicant confirms.
    ids = {"X-Request-Id": REQUEST_ID, "traceparent": f"00-{WEBSITES_TRACE}-00f067aa0ba902b7-01"}
    website = system.token("membership:join", subject="website")
    assert running.call("POST", "membership", "/applications", FORM, website, ids).ok
    [mail] = eventually(lambda: smtp.received(EMAIL), "the link is mailed")
    eventually(lambda: has_step(system, event="mail_sent"), "the link's mail is logged")
    assert steps(system, REQUEST_ID)[-1]["kind"] == "joining"
    smtp.stop()
    [(code, form_id)] = re.findall(r"#code=(\d+)&form=(\S+)", mail.text)
    confirmation = {"token": str(uuid4()), "email": EMAIL, "code": code, "form_id": form_id}
    url = f"{system.url('membership')}/joining/confirm"
    assert requests.post(url, json=confirmation, timeout=60).ok

    # No welcome comes, and the website's id leads to the reason.
    stopped = {"event": "mail_deferred", "kind": "welcome", "reason": "server_down"}
    eventually(lambda: has_step(system, **stopped), "the log says where the welcome stopped")
    smtp.start()
    eventually(lambda: has_step(system, subscription="training", type=OFFER), "the offer counts")
    eventually(lambda: has_step(system, event="webhook_delivered"), "the webhook has the event")
    assert running.stop() == 0

    # The event's id and the trace's id lead to the same lines, but the website learns nothing.
    lines = followed(system, REQUEST_ID)
    [joined] = site.events
    [link] = [line for line in lines if line["event"] == "application_processed"]
    for other_id in (joined["id"], link["trace_id"], WEBSITES_TRACE):
        assert followed(system, other_id) == lines
    assert REQUEST_ID not in json.dumps(joined)
    assert WEBSITES_TRACE not in json.dumps(joined)

    # The two traces have the time of each step.
    exported = spans_file.read_text("utf-8")
    spans = json.loads(exported)
    of_form = [span for span in spans if span["trace"] == WEBSITES_TRACE]
    of_joining = [span for span in spans if span["trace"] == link["trace_id"]]
    assert {"POST /applications", "send joining"} <= {span["name"] for span in of_form}
    assert {span["attributes"]["samtal.request_id"] for span in of_form} == {REQUEST_ID}
    request_ids = {span["attributes"]["samtal.request_id"] for span in of_joining}
    assert request_ids == {link["correlation_id"]}
    assert "POST webhook atlas" in {span["name"] for span in of_joining}
    in_order = ["POST /joining/confirm", "INSERT member", "send welcome", f"handle {OFFER}"]
    starts = [min(s["start"] for s in of_joining if s["name"] == name) for name in in_order]
    assert starts == sorted(starts)
    connects = [span for span in of_joining if span["name"] == "connect to mail server"]
    assert {span["attributes"].get("error.type") for span in connects} == {"ServerDown", None}
    for private in ("hemlig", "1981-12-18", code, form_id, "/hooks", "from=samtal"):
        assert private not in exported.lower()
