"""Every conversation that the volunteer's page shows as saved is counted, whatever happens.

Each test is one random sequence of taps, faults and officers' actions, and is named by its seed.
docs/contributing/tests.md says what is mixed and checked, and how to repeat a failure.
"""

from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from datetime import date, datetime, timedelta

import pytest
from playwright.sync_api import Browser, BrowserContext, ViewportSize

from infra.config import SERVICES
from infra.localisation import clock
from tests.conftest import System
from tests.support import fork_server
from tests.support.example_counts import examples
from tests.support.process import CACHED_FILES, SHARED
from tests.web.conftest import site_of
from tests.web.volunteer.generated.sequence import EVENING, Canvass

REQUIRED_SEQUENCES = 4
SEEDS = [
    pytest.param(seed, marks=[pytest.mark.extended] if seed > REQUIRED_SEQUENCES else [])
    for seed in range(1, examples(200) + 1)
]
DECEMBER = 12
TINY: ViewportSize = {"width": 320, "height": 1}
"""Nobody looks at these pages, so the browser need not paint them."""


@dataclass
class Stage:
    """An installation and two browsers that the sequences share, with the installation's time."""

    system: System
    contexts: list[BrowserContext]
    now: datetime

    def next_evening(self) -> datetime:
        """Return a start for a sequence, from which it cannot reach the goal's next year."""
        day = clock.day_of(self.now) + timedelta(days=1)
        if day.month == DECEMBER:
            day = date(day.year + 1, 1, 10)
        return clock.local_midnight(day) + EVENING


@pytest.fixture(scope="module")
def stage(browser: Browser, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stage]:
    """The installation is not the shared one, because the sequences move its clock."""
    home = tmp_path_factory.mktemp("generated")
    with closing(fork_server.start(SERVICES, home, SHARED | CACHED_FILES)) as running:
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        # A service worker would install itself at times that the seed does not decide.
        contexts = [
            browser.new_context(base_url=site_of(system), viewport=TINY, service_workers="block")
            for _ in range(2)
        ]
        yield Stage(system, contexts, clock.now())
        for context in contexts:
            context.close()


@pytest.mark.property_test
@pytest.mark.parametrize("seed", SEEDS)
def test_what_the_page_shows_is_counted(stage: Stage, seed: int) -> None:
    with closing(Canvass(seed, stage.system, stage.contexts, stage.next_evening())) as canvass:
        try:
            canvass.run()
        except Exception as error:
            error.add_note("\n".join([f"Seed {seed}:", *canvass.steps, canvass.describe_screens()]))
            raise
        finally:
            stage.now = canvass.now
