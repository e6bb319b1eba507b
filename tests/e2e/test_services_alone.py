"""Each service works with only its own files, and the packages of its own dependency group."""

import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import grimp
import pytest
from packaging.requirements import Requirement

from infra.config import SERVICES
from infra.localisation import clock
from samtal.main import MODULES, SERVICE_COMMANDS
from tests.conftest import System, own_databases
from tests.e2e.retries import post_twice
from tests.samtal.broker_admin import virtual_host
from tests.servers import PostgresServer, RabbitServer, free_ports
from tests.support.lone_services import (
    PYPROJECT,
    LoneService,
    entries_of,
    packages_of_service,
    requirements_of_group,
)
from tests.support.process import eventually

pytestmark = pytest.mark.slow

OUR_PACKAGES = ("infra", "samtal", "services")
BRANCH = "1280"


@pytest.fixture(scope="module")
def imports() -> grimp.ImportGraph:
    """All imports in the source, including those inside functions, which a start would miss."""
    graph = grimp.build_graph(*OUR_PACKAGES, include_external_packages=True, cache_dir=None)
    # This import happens only where the library is installed.
    graph.remove_import(importer="infra.programme.checks", imported="pyproj")
    for module in graph.modules:
        if package := module.rpartition(".")[0]:
            graph.add_import(importer=module, imported=package)
    return graph


@pytest.fixture(scope="module")
def alone(
    tmp_path_factory: pytest.TempPathFactory, broker: RabbitServer, databases: PostgresServer
) -> Iterator[System]:
    """Six separate installations, each of which migrates its database and runs its service."""
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    with virtual_host(broker, "alone") as uri, ExitStack() as stack:
        env = {"SAMTAL_AMQP_URI": uri, **own_databases(databases, "alone")}
        running = {}
        for name in SERVICES:
            service = LoneService.install(name, tmp_path_factory.mktemp(name))
            migration = service.samtal("migrate", "--service", name, env=env)
            assert migration.returncode == 0, migration.stderr
            running[name] = service.launch(env, ports)
            stack.callback(running[name].close)
        for process in running.values():
            process.wait_ready()
        system = System(running, "real")
        system.settle()
        yield system


def test_metrics_needs_at_most_50_packages() -> None:
    assert len(packages_of_service("metrics")) <= 50


@pytest.mark.parametrize("service", SERVICES)
def test_plain_installation_has_packages_of_service(service: str) -> None:
    installed = {Requirement(line).name for line in PYPROJECT["project"]["dependencies"]}
    needed = {requirement.name for requirement in requirements_of_group(service)}
    assert needed - installed == set()


def test_group_for_traces_has_packages_of_extra() -> None:
    extra = PYPROJECT["project"]["optional-dependencies"]["traces"]
    in_group = {requirement.name for requirement in requirements_of_group("traces")}
    assert in_group == {Requirement(line).name for line in extra}


@pytest.mark.parametrize("service", SERVICES)
def test_group_has_every_package_that_service_can_import(
    imports: grimp.ImportGraph, service: str
) -> None:
    modules = imports.find_upstream_modules(f"services.{service}", as_package=True)
    for command in SERVICE_COMMANDS:
        modules |= imports.find_upstream_modules(f"samtal.{MODULES[command]}")
    entries = set().union(*map(entries_of, packages_of_service(service)))
    installed = {entry.partition(".")[0] for entry in entries}
    imported = {module.partition(".")[0] for module in modules}
    assert imported - {*installed, *OUR_PACKAGES, *sys.stdlib_module_names} == set()


def test_command_names_what_installation_lacks(tmp_path: Path) -> None:
    metrics = LoneService.install("metrics", tmp_path)
    remedies = {
        "doctor": "combined image",
        "run metrics campaign": "lacks campaign",
        "migrate": "samtal migrate --service NAME",
    }
    for command, remedy in remedies.items():
        result = metrics.samtal(*command.split(), env={})
        assert result.returncode == 2, result.stderr
        assert remedy in result.stderr


@pytest.mark.parametrize("service", SERVICES)
def test_lone_service_learns_units_and_serves_documentation(alone: System, service: str) -> None:
    eventually(lambda: alone.call("GET", service, "/health/ready").json()["units"], "has units")
    for path in ("/docs", "/docs/swagger-ui-bundle.js", "/openapi.json"):
        assert alone.call("GET", service, path).status_code == 200, path


def test_lone_access_serves_web_application(alone: System) -> None:
    assert alone.call("GET", "access", "/web/routes.js").status_code == 200


def test_lone_metrics_counts_events_of_other_lone_services(alone: System) -> None:
    today = str(clock.today())
    member = {"unit": BRANCH, "joined_on": today, "source": "digital", "name": "Kim Öst"}
    post_twice(alone, "membership", "/members", member)
    report = {"unit": BRANCH, "arena": "door", "held_on": today, "count": 3}
    post_twice(alone, "campaign", "/conversations", report)
    alone.settle()

    board = alone.call("GET", "metrics", f"/goals?unit={BRANCH}").json()
    values = {goal["key"]: goal["value"] for goal in board["goals"]}
    assert values["members_recruited"] == 1
    assert values["conversations"] == 3
