"""No core write needs another service, and what is written during an outage counts exactly once."""

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from infra.config import SERVICES
from infra.localisation import clock
from tests.conftest import System, migrate, own_databases
from tests.e2e.retries import post_twice
from tests.samtal.broker_admin import virtual_host
from tests.servers import PostgresServer, RabbitServer, free_ports
from tests.support import fork_server

BRANCH = "1280"
COUNTED_UNITS = (BRANCH, "skane", "SE")
CORE_GOALS = ("members_recruited", "conversations", "courses_completed")


@pytest.fixture
def site(tmp_path: Path, broker: RabbitServer, databases: PostgresServer) -> Iterator[System]:
    """One process per service. It shares the servers with other tests, but no queue or database."""
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    with virtual_host(broker, "independent") as uri:
        env = {"SAMTAL_AMQP_URI": uri, **own_databases(databases, "independent")}
        migrate(tmp_path, env)
        system = System({}, "real")
        try:
            for service in SERVICES:
                system.running[service] = fork_server.launch([service], tmp_path, env, ports=ports)
            for process in system.running.values():
                process.wait_ready()
            yield system
        finally:
            for process in system.running.values():
                process.close()


@contextmanager
def stopped(site: System, service: str) -> Iterator[None]:
    process = site.running[service]
    assert process.stop() == 0
    process.close()
    yield
    home = process.log.parent
    site.running[service] = fork_server.start([service], home, process.env, ports=process.ports)


def join(site: System) -> str:
    member = {"unit": BRANCH, "joined_on": str(clock.today()), "source": "digital", "name": "Kim"}
    return post_twice(site, "membership", "/members", member)


def log_conversation(site: System) -> None:
    report = {"unit": BRANCH, "arena": "door", "held_on": str(clock.today()), "count": 1}
    post_twice(site, "campaign", "/conversations", report)


def complete_new_course(site: System, member_id: str) -> None:
    """The course is new, because a member can complete each course only once a year."""
    today = str(clock.today())
    course = {"kind": "member_education", "title": "Grundkurs"}
    course_id = post_twice(site, "training", "/courses", course)
    plan = {"course_id": course_id, "unit": BRANCH, "starts_on": today, "mode": "physical"}
    session_id = post_twice(site, "training", "/sessions", plan | {"municipality": BRANCH})
    completion = {"member_id": member_id, "completed_on": today}
    post_twice(site, "training", f"/sessions/{session_id}/completions", completion)


def counted(site: System, unit: str) -> Counter[str]:
    goals = site.call("GET", "metrics", f"/goals?unit={unit}").json()["goals"]
    return Counter({goal["key"]: goal["value"] for goal in goals if goal["key"] in CORE_GOALS})


def test_core_writes_are_accepted_and_counted_whichever_other_service_is_down(site: System) -> None:
    member_id = join(site)
    accepted = Counter(members_recruited=1)
    site.settle()

    for service in SERVICES:
        with stopped(site, service):
            if service != "membership":
                join(site)
                accepted["members_recruited"] += 1
            if service != "campaign":
                log_conversation(site)
                accepted["conversations"] += 1
            if service != "training":
                complete_new_course(site, member_id)
                accepted["courses_completed"] += 1
        site.settle()
        for unit in COUNTED_UNITS:
            assert counted(site, unit) == accepted, f"{unit}, after {service} was down"
