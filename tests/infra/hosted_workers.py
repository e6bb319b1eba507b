"""nameko's extensions see every entrypoint, but no personal data and no token."""

import logging
from collections import defaultdict
from types import SimpleNamespace
from uuid import uuid4

import pytest
from nameko.extensions import DependencyProvider
from nameko.testing.services import dummy, entrypoint_hook

from examples.private_tracer import PrivateTracer
from infra import config
from infra.core.errors import Problem
from infra.localisation import clock
from infra.security.auth import Tokens
from infra.security.caller import Caller
from infra.security.scopes import SCOPES
from infra.transport.rpc.client import RpcClient
from infra.transport.workers import container_config
from services.campaign.service import CampaignService
from services.membership.register import entrypoints
from services.membership.service import MembershipService
from tests.support.process import eventually, session

PEOPLE = {
    "HttpEntrypoint": {"name": "Åsa Öberg", "email": "asa.oberg@example.org"},
    "RpcEntrypoint": {"name": "Bo Ekholm", "email": "bo.ekholm@example.org"},
}
HOOKS = ["setup", "result", "teardown"]


class Client:
    name = "access"
    rpc = RpcClient()

    @dummy
    def call(self, service, method, token, arguments):
        try:
            return self.rpc.send(service, method, token, **arguments)
        except Problem as problem:
            return problem.document()


@pytest.fixture
def hosted(container_factory, caplog):
    """Membership and campaign with a tracer, and functions that call membership in both ways."""
    hooks = defaultdict(list)

    class Recorder(DependencyProvider):
        def worker_setup(self, worker_ctx):
            hooks[worker_ctx.call_id].append("setup")

        def worker_result(self, worker_ctx, result=None, exc_info=None):
            hooks[worker_ctx.call_id].append("result")

        def worker_teardown(self, worker_ctx):
            hooks[worker_ctx.call_id].append("teardown")

    caplog.set_level(logging.DEBUG, "nameko")
    caplog.set_level(logging.DEBUG, "nameko_tracer")
    settings = config.load()
    client = container_factory(Client, {})
    for cls in (MembershipService, CampaignService):
        traced = type("Traced", (cls,), {"tracer": PrivateTracer(), "recorder": Recorder()})
        container_factory(traced, container_config(settings, cls.name)).start()
    client.start()
    token = Tokens(settings.secrets).sign("registrar", " ".join(SCOPES), "SE", 3600)

    def http(method, path, body=None, service="membership"):
        headers = {"Authorization": f"Bearer {token}", "X-Purpose": "test"}
        url = settings.url(service) + path
        with session() as connection:
            return connection.request(method, url, json=body, headers=headers).json()

    def rpc(method, **arguments):
        with entrypoint_hook(client, "call") as call:
            return call("membership", method, token, arguments)

    def records():
        return caplog.get_records("setup") + caplog.get_records("call")

    def traces():
        return [record.nameko_trace for record in records() if hasattr(record, "nameko_trace")]

    return SimpleNamespace(
        http=http, rpc=rpc, token=token, hooks=hooks, records=records, traces=traces
    )


def join_through(hosted, kind, **changes):
    body = {"unit": "1280", "joined_on": str(clock.today()), "source": "digital"}
    body |= PEOPLE[kind] | changes
    is_http = kind == "HttpEntrypoint"
    return hosted.http("POST", "/members", body) if is_http else hosted.rpc("join", **body)


def results(hosted, method):
    traces = [trace for trace in hosted.traces() if trace["stage"] == "response"]
    return [trace for trace in traces if trace["entrypoint_name"] == method]


def test_tracer_sees_all_entrypoints_but_no_personal_data(hosted, monkeypatch):
    def fail(_session, _tree, body, *_):
        raise ValueError(f"{body.name} at {body.email}")

    for kind, person in PEOPLE.items():
        member = join_through(hosted, kind)["id"]
        assert join_through(hosted, kind, id=member, source="union")["status"] == 409
        assert person["email"] in str(hosted.http("GET", f"/members/{member}"))
        read = hosted.rpc("get_member", member_id=member, headers={"X-Purpose": "test"})
        assert person["email"] in str(read)
    monkeypatch.setattr(entrypoints, "join", fail)
    assert [join_through(hosted, kind)["status"] for kind in PEOPLE] == [500, 500]
    eventually(
        lambda: results(hosted, "copy_units") and results(hosted, "close_waves"), "traced", 20
    )

    for kind in PEOPLE:
        joins = [trace for trace in results(hosted, "join") if trace["entrypoint_type"] == kind]
        assert [trace.get("exception_type") for trace in joins] == [None, "Conflict", "ValueError"]
        assert joins[0]["context_data"]["caller"] == "registrar"
    traces = [
        *results(hosted, "join"),
        *results(hosted, "copy_units"),
        *results(hosted, "close_waves"),
    ]
    assert {trace["entrypoint_type"] for trace in traces} == {*PEOPLE, "EventHandler", "Timer"}
    assert [hosted.hooks[trace["call_id"]] for trace in traces] == [HOOKS] * len(traces)
    logged = "\n".join(
        f"{logging.Formatter().format(record)} {vars(record)}" for record in hosted.records()
    )
    assert "Failed to log" not in logged
    assert "calling handler for <WorkerContext [membership.join]" in logged
    for secret in (
        hosted.token,
        member,
        *(text for person in PEOPLE.values() for text in person.values()),
    ):
        assert secret not in logged


def test_anonymous_routes_leave_no_trace(hosted):
    proposal = {"unit": "SE", "topic": "skola", "text": "More buses."}
    hosted.http("POST", "/door-proposals", proposal, service="campaign")
    questions = ("voice_matters", "influence_local", "influence_regional", "influence_national")
    answer = {"token": "invitation", "participated": False} | dict.fromkeys(questions, 3)
    hosted.http("POST", "/panel/answers", answer)
    join_through(hosted, "HttpEntrypoint")

    methods = [call_id.split(".")[1] for call_id in hosted.hooks]
    assert methods.count("submit_door_proposal") == 1
    assert methods.count("answer_panel") == 1
    traced = {trace["entrypoint_name"] for trace in hosted.traces()}
    assert traced & {"join", "submit_door_proposal", "answer_panel"} == {"join"}


def test_traced_caller_of_consultation_link_hides_the_member():
    member = str(uuid4())
    consultation = str(uuid4())
    caller = Caller(member, frozenset({"campaign:answer"}), "SE", 0, resource=consultation)
    assert member not in f"{caller} {caller!r}"
