"""The fixtures of the cases. Each case has the whole installation to itself, and begins empty."""

import os
from collections.abc import Callable, Iterator
from contextlib import closing
from difflib import get_close_matches
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Error, Page, expect

from infra.config import SERVICES
from tests.support import fork_server
from tests.support.databases import clone_all_databases
from tests.support.process import CACHED_FILES, SHARED, STORED_STATE
from tests.web.actions.harness.installation import EMPTY, Installation
from tests.web.actions.harness.listing import has_undo, list_actions
from tests.web.actions.harness.trial import ONLY_RULE, Case, Trial
from tests.web.actions.harness.user import TIMEOUT_MS, describe
from tests.web.conftest import (
    DESK,
    EXPECT_TIMEOUT_MS,
    open_page,
    reset_page,
    site_of,
    without_script_errors,
)

NETWORK = Path(__file__).parent / "harness/network.js"


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if ONLY_RULE == "undo":
        markers = {item: item.get_closest_marker("action") for item in items}
        others = [item for item, marker in markers.items() if not (marker and _is_undone(marker))]
        config.hook.pytest_deselected(items=others)
        items[:] = [item for item in items if item not in others]


def _is_undone(marker: pytest.Mark) -> bool:
    action = list_actions().get(marker.args[0])
    return action is not None and has_undo(action) and marker.kwargs.get("undo", True)


@pytest.fixture(scope="package")
def installation(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Installation]:
    env = SHARED | CACHED_FILES | STORED_STATE | {"SAMTAL_WEBHOOK_NETWORKS": "127.0.0.1/32"}
    if os.getenv("DATABASE") == "postgresql":
        env |= clone_all_databases(request.getfixturevalue("databases"), "actions")
    with closing(fork_server.start(SERVICES, tmp_path_factory.mktemp("actions"), env)) as running:
        system = Installation(dict.fromkeys(SERVICES, running), "embedded")
        for service in SERVICES:
            running.wait_for_events(service)
        system.run_jobs("training.create_first_courses")
        system.empty_state = system.ask("mark", EMPTY)
        yield system


@pytest.fixture
def embedded(installation: Installation) -> Installation:
    installation.ask("back_to", EMPTY)
    return installation


@pytest.fixture(scope="package")
def shared_page(browser: Browser, installation: Installation) -> Iterator[Page]:
    page = open_page(browser, site_of(installation))
    with page.context:
        page.context.add_init_script(path=NETWORK)
        page.set_default_timeout(TIMEOUT_MS)
        page.on("dialog", lambda question: question.accept())
        expect.set_options(timeout=TIMEOUT_MS)
        yield page
        expect.set_options(timeout=EXPECT_TIMEOUT_MS)


@pytest.fixture
def page(shared_page: Page, embedded: Installation) -> Iterator[Page]:
    shared_page.set_viewport_size(DESK)
    with without_script_errors(shared_page):
        yield shared_page
        reset_page(shared_page, site_of(embedded))


@pytest.fixture
def trial(
    request: pytest.FixtureRequest, page: Page, embedded: Installation
) -> Callable[..., None]:
    """Tries the action that the test's marker names. It takes the fields of `Case`."""
    marker = request.node.get_closest_marker("action")
    (name,) = marker.args
    actions = list_actions()
    assert name in actions, f"There is no such action. See {get_close_matches(name, actions)}."
    assert not actions[name].owner, f"The cases of {actions[name].owner} perform this action."

    def run(*steps: Any, **options: Any) -> None:
        case = Case(*steps, **options)
        try:
            Trial(page, embedded, actions[name], case, has_undo=_is_undone(marker)).run()
        except Error as error:
            error.add_note(f"{page.url} shows:\n{describe(page)}")
            raise

    return run
