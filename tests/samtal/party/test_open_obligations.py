"""End-to-end tests of `samtal training open-obligations`."""

from collections.abc import Iterator
from datetime import date

import pytest

from tests.samtal.in_process import operate
from tests.support import fork_server
from tests.support.process import SHARED, ServiceProcess
from tests.training.factories import create_database, deliver, joined, people

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ServiceProcess]:
    """The training service on its own, with five imported members."""
    home = tmp_path_factory.mktemp("opening")
    database = create_database(home)
    with database.transaction() as session:
        deliver(
            session,
            [joined(date(2020, 1, 1), member_id, source="import") for member_id in people(5)],
        )
    database.close()
    running = fork_server.start(["training"], home, SHARED)
    yield running
    running.close()


def opened(running: ServiceProcess, *more: str, ok: bool = True) -> str:
    """Run `samtal training open-obligations` and return its output."""
    kind = ["--kind", "digital_introduction", "--joined-before", "2021-01-01"]
    result = operate(running, "training", "open-obligations", *kind, *more, ok=ok)
    return result.stdout + result.stderr


def test_existing_members_get_introduction_obligation_only_once(running: ServiceProcess) -> None:
    body = {"unit": "1280", "kind": "digital_introduction", "joined_before": "2021-01-01"}
    two = running.call("POST", "training", "/obligations/open", {**body, "most": 2})

    assert two.json() == {"opened": 2}
    assert "Opened obligations for 3 members." in opened(running)
    assert "Opened obligations for 0 members." in opened(running)


def test_unknown_unit_is_reported(running: ServiceProcess) -> None:
    assert "unit: There is no such unit." in opened(running, "--unit", "nowhere", ok=False)
