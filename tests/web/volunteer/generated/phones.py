"""A volunteer's phone with its tabs, each of which runs the real page inside `surroundings.js`."""

import json
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from itertools import count
from pathlib import Path
from typing import Any, Literal, Protocol
from urllib.parse import urlsplit

from playwright.sync_api import BrowserContext, Page

Line = Literal["good", "none", "slow_requests", "slow_replies", "lost_replies"]
"""A phone's connection. A slow line holds its requests or replies until the line changes."""

SURROUNDINGS = Path(__file__).with_name("surroundings.js")
VOLUNTEER_PAGE = "/ute"
LATE_MODULES = {
    VOLUNTEER_PAGE: ["/web/texts/volunteer/index.js", "/web/lib/lean-qr/nano.mjs"],
    "/start": ["/web/texts/start/index.js", "/web/canvass/deliveries.js"],
}
"""The modules that each page imports only after it has loaded."""

TOKEN_LIFETIME = timedelta(minutes=9)
"""Somewhat less than the server allows, because its clock may be ahead."""

_visit_numbers = count()


@dataclass(frozen=True)
class Screen:
    """What a tab shows. `doors` maps each door in view, such as `1.2.1`, to its mark."""

    heading: str = ""
    queue: str = ""
    last: str = ""
    area: str = ""
    progress: str = ""
    notices: list[str] = field(default_factory=list)
    doors: dict[str, str] = field(default_factory=dict)
    selected: str = ""
    controls: list[str] = field(default_factory=list)

    def says(self, words: str) -> bool:
        return any(words in notice for notice in self.notices)


@dataclass(frozen=True)
class Exchange:
    """A request that reached the server, and its reply, which the page may never have got."""

    path: str
    status: int
    body: Any
    reply: Any


class Observer(Protocol):
    """Knows the time and the current step, and is told all that happens on a phone."""

    now: datetime
    step: int

    def note_exchange(self, phone: "Phone", exchange: Exchange) -> None: ...

    def note_question(self, phone: "Phone", question: str) -> None: ...

    def note_emptied(self, phone: "Phone") -> None: ...

    def note_screen(self, phone: "Phone", screen: Screen) -> None: ...


@dataclass(eq=False)
class Tab:
    page: Page
    screen: Screen = field(default_factory=Screen)
    token_expires_at: datetime | None = None


class Phone:
    """A phone on which at most one tab is visible, the `front` one.

    The browser's context is reused from sequence to sequence, and so are the pages of closed tabs.
    A `suspending` phone, like an iPhone, tells hidden tabs nothing of what other tabs do.
    """

    def __init__(
        self, name: str, context: BrowserContext, observer: Observer, *, is_suspending: bool
    ) -> None:
        self.name = name
        self.tabs: list[Tab] = []
        self.front: Tab | None = None
        self.last_shown: Tab | None = None
        self.line: Line = "good"
        self.line_since = observer.now
        self.loads = 0
        self._context = context
        self._observer = observer
        self._is_suspending = is_suspending

    @property
    def screen(self) -> Screen:
        return self.front.screen if self.front else Screen()

    @property
    def is_on_page(self) -> bool:
        """Whether the volunteer's page is in view, with its count and its queue."""
        return bool(self.screen.queue)

    @property
    def can_send_at_once(self) -> bool:
        """Whether the volunteer's page is in view, and certainly has a valid token."""
        expires_at = self.front.token_expires_at if self.front else None
        return self.is_on_page and expires_at is not None and self._observer.now < expires_at

    def open_tab(self, url: str) -> None:
        self.hide()
        self.front = Tab(self._spare_page())
        self.tabs.append(self.front)
        self.front.page.evaluate("sessionStorage.clear()")
        self._load(self.front, url)

    def hide(self) -> None:
        tab = self.front
        self.front = None
        if tab:
            self.last_shown = tab
            self.run(tab, "setHidden", True)

    def show(self, tab: Tab) -> None:
        self.hide()
        self.front = tab
        self.run(tab, "setHidden", False)

    def close(self, tab: Tab) -> None:
        self.tabs.remove(tab)
        if tab is self.front:
            self.front = None
        self.run(tab, "close")

    def navigate(self, tab: Tab, url: str) -> None:
        """Leave the tab's page for another. The sign-in page for members ends the tab."""
        if url.endswith("/start"):
            self.close(tab)
            return
        self._run_alone(tab, "close")
        self._load(tab, url)

    def set_line(self, line: Line) -> None:
        if line != self.line:
            self.line = line
            self.line_since = self._observer.now
            self.run_in_all_tabs("setLine", line)

    def pass_time(self) -> None:
        """Bring the tabs' clocks up to the observer's, and run the timers that become due."""
        self.run_in_all_tabs("waitUntil", self._observer.now.timestamp() * 1000)

    def ask_for_code(self) -> str | None:
        """Return a code with which another phone can continue, if this one is signed in."""
        cookies = "; ".join(f"{item['name']}={item['value']}" for item in self._context.cookies())
        response = self._context.request.post("/access/codes", data={}, headers={"Cookie": cookies})
        return response.json().get("code") if response.ok else None

    def switch_off(self) -> None:
        """Stop the pages at once, and delete all that the browser has stored for the site."""
        for tab in self.tabs:
            tab.page.evaluate("run(0, 'switchOff')")
        if self.loads:
            self._context.clear_cookies()
            self._context.pages[0].evaluate("run(0, 'deleteStorage')")

    def use(self, index: int, value: object = "", *, agrees: bool = True) -> None:
        """Use one of the screen's `controls`. `agrees` is the answer if the page asks."""
        assert self.front
        self.run(self.front, "use", index, value, agrees)

    def run_in_all_tabs(self, command: str, *arguments: object) -> None:
        """Run a command everywhere before any tab reacts to another, so that none misses it."""
        results = [(tab, self._run_alone(tab, command, *arguments)) for tab in self.tabs]
        for tab, news in results:
            self._follow_up(tab, news)

    def run(self, tab: Tab, command: str, *arguments: object) -> None:
        """Run a command of `surroundings.js`, and everything that it sets off."""
        self._follow_up(tab, self._run_alone(tab, command, *arguments))

    def _run_alone(self, tab: Tab, command: str, *arguments: object) -> dict[str, Any]:
        call = json.dumps([self._observer.step, command, *arguments])
        news: dict[str, Any] = json.loads(tab.page.evaluate(f"run(...{call})"))
        assert not news["errors"], f"A script on {self.name} failed: {news['errors']}"
        for fields in news["exchanges"]:
            exchange = Exchange(**fields)
            if exchange.path == "/access/token" and exchange.status == 200 and self.line == "good":
                tab.token_expires_at = self._observer.now + TOKEN_LIFETIME
            self._observer.note_exchange(self, exchange)
        for question in news["questions"]:
            self._observer.note_question(self, question)
        if news["hasDeletedDatabase"]:
            self._observer.note_emptied(self)
        tab.screen = Screen(**news["screen"])
        if tab is self.front and command != "close" and not news["destination"]:
            self._observer.note_screen(self, tab.screen)
        return news

    def _follow_up(self, tab: Tab, news: dict[str, Any]) -> None:
        """Carry a tab's messages to the other tabs, and go where the tab wants to go."""
        if news["destination"] and tab in self.tabs:
            self.navigate(tab, news["destination"])
        for other in list(self.tabs):
            is_listening = other in self.tabs and (other is self.front or not self._is_suspending)
            if news["messages"] and other is not tab and is_listening:
                self.run(other, "receive", news["messages"])

    def _load(self, tab: Tab, url: str) -> None:
        conditions = {
            "now": self._observer.now.timestamp() * 1000,
            "line": self.line,
            "step": self._observer.step,
            "isHidden": tab is not self.front,
        }
        tab.page.evaluate("conditions => { window.name = conditions }", json.dumps(conditions))
        tab.token_expires_at = None
        self.loads += 1
        parts = urlsplit(url)
        if parts.fragment:
            # Without a new query, the browser would only scroll if the tab was on this URL before.
            parts = parts._replace(query=str(next(_visit_numbers)))
        tab.page.goto(parts.geturl())
        self.run(tab, "load", LATE_MODULES[parts.path])

    def _spare_page(self) -> Page:
        used = [tab.page for tab in self.tabs]
        page = next((page for page in self._context.pages if page not in used), None)
        return page or new_page(self._context)


def new_page(context: BrowserContext) -> Page:
    page = context.new_page()
    page.add_init_script(path=SURROUNDINGS)
    # `window.name` outlasts only a navigation within the site.
    page.goto("/web/shell/icon.svg")
    return page
