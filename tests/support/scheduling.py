"""A pytest plugin that decides, from a test's fixtures, when and where it runs.

Tests that share a running system form a group. One worker runs the whole group, so the system
starts once, and stops it afterwards, since even an idle system takes a tenth of a core.
"""

import gc
from functools import cached_property
from typing import Any

import pytest
from xdist.scheduler import LoadFileScheduling

from tests.support.kinds import fixtures_of, folder_of

SYSTEMS = {
    "platform": "platform",
    "real": "real",
    "broker": "real",
    "mail": "mail",
    "installation": "installation",
    "embedded": "embedded",
}
"""Maps a fixture to the system that it shares. A test belongs to the first one that it uses."""

LARGE_FOLDERS = {"attacks", "contract", "web"}
"""These start first, on systems of their own, or one worker would be left with most of the work."""

SLOW_FOLDERS = {"chaos", "deploy", "e2e", "samtal"}
"""These start next, so that quick tests fill the end of the run."""

CACHE_KEY = "samtal/groups"


def group_of(item: pytest.Item) -> str | None:
    names = fixtures_of(item)
    folder = folder_of(item)
    system = next((SYSTEMS[name] for name in SYSTEMS if name in names), None)
    return f"{system} for {folder}" if system and folder in LARGE_FOLDERS else system


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Put the slow tests first."""
    items.sort(key=lambda item: not (group_of(item) or folder_of(item) in SLOW_FOLDERS))
    items.sort(key=lambda item: folder_of(item) not in LARGE_FOLDERS)


@pytest.hookimpl(tryfirst=True)
def pytest_collection_finish(session: pytest.Session) -> None:
    # The scheduler runs in another process, and gets only the tests' ids.
    if getattr(session.config, "workerinput", {}).get("workerid") == "gw0":
        session.config.cache.set(CACHE_KEY, {item.nodeid: group_of(item) for item in session.items})
    # Otherwise each full garbage collection walks all modules and tests, which takes seconds.
    gc.freeze()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item, nextitem: pytest.Item | None) -> object:
    """Run a group's last test as if it were the session's last, which ends all fixtures."""
    is_worker = hasattr(item.config, "workerinput")
    if is_worker and nextitem and group_of(item) not in (None, group_of(nextitem)):
        return item.ihook.pytest_runtest_protocol(item=item, nextitem=None)
    return None


class Scheduling(LoadFileScheduling):
    """Gives a worker a whole group at a time, or a file of the other tests.

    We override a private method because xdist 3.8 ignores `xdist_group` marks under pytest 9.2.
    """

    @cached_property
    def groups(self) -> Any:
        return self.config.cache.get(CACHE_KEY, {})

    def _split_scope(self, nodeid: str) -> str:
        return self.groups.get(nodeid) or super()._split_scope(nodeid)


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: Any) -> Scheduling:
    return Scheduling(config, log)
