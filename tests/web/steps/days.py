"""Moves an installation to a later day."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import date, datetime, time
from pathlib import Path

import pytest
import time_machine
from playwright.sync_api import Browser, Page

from infra.config import SERVICES
from infra.localisation import clock
from tests.access.client import Member, ok
from tests.conftest import System
from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, offset_seconds
from tests.support import fork_server
from tests.web.conftest import new_page, share_cookies


@contextmanager
def on_day(browser: Browser, system: System, day: date) -> Iterator[Page]:
    """Start the stopped installation again at noon on `day`, and open a page with that clock."""
    noon = datetime.combine(day, time(12), clock.TIME_ZONE)
    stopped = system.running["access"]
    offset = offset_seconds() + round((noon - clock.now()).total_seconds())
    with pytest.MonkeyPatch.context() as patch, time_machine.travel(noon.timestamp()):
        patch.setenv(OFFSET_VARIABLE, str(offset))
        home = Path(stopped.env["SAMTAL_HOME"])
        with closing(fork_server.start(SERVICES, home, ports=stopped.ports)) as running:
            system.running = dict.fromkeys(SERVICES, running)
            system.settle()
            with new_page(browser, system, reuse=False) as page:
                yield page
            system.settle()


def sign_in_again(page: Page, officer: Member) -> None:
    ok(officer.use_passkey())
    share_cookies(page, officer)
