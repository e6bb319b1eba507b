"""Simulates an evening of door-knocking on many phones with unreliable connections."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from itertools import count
from typing import Any, NamedTuple
from uuid import uuid4

from playwright.sync_api import Browser, Page, expect

from infra.clock import today
from tests.chaos.proxy import Network, Proxy
from tests.conftest import System

DOORS = 40
"""The number of doors per area: five floors with eight doors each."""

SECONDS_WITHOUT_COVERAGE = 5

PLAY = """async (doors) => {
  const pause = (ms) => new Promise((done) => setTimeout(done, ms));
  window.conversations = 0;
  for (let door = 0; door < doors; door += 1) {
    // The page ignores a second tap within 0.4 seconds.
    await pause(450);
    const [conversation, nobody, , declined] = document.querySelectorAll(".outcomes button");
    const outcome = [conversation, nobody, declined][Math.floor(Math.random() * 3)];
    outcome.click();
    while (!document.querySelector(".area").textContent.includes(`${door + 1} av`)) await pause(20);
    window.conversations += outcome === conversation;
  }
  window.isDone = true;
}"""
"""JavaScript that reports a random outcome for each door, one door at a time."""


class Evening(NamedTuple):
    """The totals that the volunteers entered, and the totals that the services counted."""

    conversations: int
    counted_conversations: int
    doors: int
    counted_doors: int


class Phone(NamedTuple):
    page: Page
    proxy: Proxy


def play(browser: Browser, system: System, unit: str, phones: int) -> Evening:
    """Report every door from each phone, while the phones are offline half of the time."""
    expect.set_options(timeout=300_000)
    for number in range(phones):
        entrance = {"label": f"Port {number + 1}", "floors": 5, "doors": 8}
        area = {"id": str(uuid4()), "unit": unit, "name": f"Kvarter {number + 1}"}
        mode = "visits" if number % 2 else "tally"
        body = {**area, "entrances": [entrance], "mode": mode}
        assert system.call("POST", "campaign", "/areas", body).ok
    before = _goal(system, unit)
    with _phones(browser, system, unit, phones) as evening:
        for phone in evening:
            phone.page.evaluate(f"({PLAY})({DOORS}), null")
        _fail_in_turns(evening)
        for phone in evening:
            phone.proxy.heal()
            phone.page.evaluate("dispatchEvent(new Event('online')), null")
        for phone in evening:
            expect(phone.page.get_by_text("Allt är skickat", exact=True)).to_be_visible()
        conversations = sum(phone.page.evaluate("conversations") for phone in evening)
    counted = _goal(system, unit) - before
    [current] = system.call("GET", "campaign", f"/areas/progress?unit={unit}").json()["rounds"]
    return Evening(conversations, counted, phones * DOORS, current["doors"])


@contextmanager
def _phones(browser: Browser, system: System, unit: str, number: int) -> Iterator[list[Phone]]:
    """Yield a list of simulated phones, each signed in as a volunteer with an area."""
    until = (datetime.now(UTC) + timedelta(hours=5)).isoformat()
    link = {"unit": unit, "until": until, "devices": number}
    key = system.call("POST", "access", "/links", link).json()["key"]
    network = Network()
    phones = []
    for _ in range(number):
        proxy = network.proxy(int(system.url("access").rpartition(":")[2]))
        context = browser.new_context(locale="sv-SE", viewport={"width": 360, "height": 640})
        page = context.new_page()
        page.set_default_timeout(300_000)
        page.goto(f"http://127.0.0.1:{proxy.port}/start#k={key}")
        page.get_by_role("button", name="Börja").click()
        expect(page.locator(".area")).to_contain_text(f"0 av {DOORS}")
        phones.append(Phone(page, proxy))
    yield phones
    for phone in phones:
        phone.page.context.close()
    network.close()


def _fail_in_turns(phones: list[Phone]) -> None:
    """Keep half of the phones offline, swapping halves until all phones have finished."""
    for turn in count():
        for number, phone in enumerate(phones):
            if (turn + number) % 2:
                phone.proxy.cut()
            else:
                phone.proxy.heal()
        phones[0].page.wait_for_timeout(SECONDS_WITHOUT_COVERAGE * 1000)
        if all(phone.page.evaluate("window.isDone") for phone in phones):
            return


def _goal(system: System, unit: str) -> int:
    system.settle()
    path = f"/goals/conversations?unit={unit}&year={today().year}"
    answer: dict[str, Any] = system.call("GET", "metrics", path).json()
    return int(answer["value"])
