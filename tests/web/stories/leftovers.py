"""Finds what a page or a mail of the Irish programme shows of the Swedish one."""

import re
from urllib.parse import parse_qs, urlsplit

from playwright.sync_api import Page

from infra.programme.loader import find_folder, load_programme
from tests.web.pictures import IS_DRAWN

SWEDEN = load_programme(find_folder("sweden"))
NAMES = [
    *(form["en"] for level in SWEDEN.levels.values() for form in (level.one, level.other)),
    *(role.name["en"] for role in SWEDEN.roles.values()),
]
LEFT_OUT = ["conference", "unions?", "personal (identity )?numbers?", "commitments?", "on the map"]
SWEDISH = ["swed\\w+", "svenska", "sweref", "municipalit\\w+", "congress", "voters?", "partiet"]
SWEDISH += ["och", "att", "inte", "kommun", "medlem\\w*", "mot-oss", "svara", "avregistrera", "ute"]
LEFTOVER = re.compile(
    rf"(?i:\b({'|'.join([*NAMES, *LEFT_OUT, *SWEDISH])})\b|[åäö])|\bSE\b|\+46|\b0\d\d-\d"
    r"|\{(?!retention_periods|minimum_age)[\w.]+\}|\b(undefined|null|NaN)\b"
    # A text's key, or a name with .se. Files and example.org are neither.
    r"|\b[a-z_]{2,}\.(?!org\b|ie\b|csv\b|xlsx\b|ics\b|example\b)[a-z_]{2,}\b"
)

LINK_TOKEN = re.compile(r"(?<=#\w=)[\w-]{20,}")
"""The random part of a link, which could spell a leftover such as "SE-" by chance."""

READ_PAGE = """() => {
  const texts = [document.title];
  const attributes = ["aria-label", "placeholder", "title", "alt"];
  const shown = ":not(script, style, noscript, svg *, #country *)";
  for (const element of document.body.querySelectorAll(shown)) {
    for (const node of element.childNodes) if (node instanceof Text) texts.push(node.data);
    for (const name of attributes) texts.push(element.getAttribute(name));
    if (element.matches("a[href^='/']")) texts.push(element.pathname);
    if (element.matches("input[readonly], textarea")) texts.push(element.value);
  }
  return texts.filter(Boolean);
}"""
READ_LINKS = """() => [...document.querySelectorAll("a[href^='/']:not([download], [target])")]
  .map((link) => link.pathname + link.search)"""


class Leftovers:
    """Collects the texts with a leftover, so that one run reports them all."""

    def __init__(self) -> None:
        self.places: dict[str, str] = {}

    def read_text(self, text: str, place: str) -> None:
        for line in LINK_TOKEN.sub("", text).splitlines():
            if match := LEFTOVER.search(line):
                self.places.setdefault(f"[{match[0]}] {line.strip()}", place)

    def read_page(self, page: Page) -> None:
        self.read_text("\n".join(page.evaluate(READ_PAGE)), page.url)

    def follow_links(self, page: Page, *addresses: str) -> set[str]:
        """Read each kind of screen that links lead to, and return the kinds. None may fail."""
        waiting = list(addresses)
        screens = set()
        while waiting:
            address = waiting.pop(0)
            if screen_of(address) not in screens:
                screens.add(screen_of(address))
                page.goto(address)
                wait_until_drawn(page)
                self.read_page(page)
                for alert in page.locator("main [role=alert]:visible").all_inner_texts():
                    if alert.strip():
                        self.places.setdefault(f"[alert] {alert}", address)
                waiting += page.evaluate(READ_LINKS)
        return screens


def wait_until_drawn(page: Page) -> None:
    """On a slow machine the sign-in grows old, and some screens ask for the passkey again."""
    page.wait_for_function(f"() => ({IS_DRAWN})() || !!document.querySelector('dialog[open]')")
    confirm = page.get_by_role("button", name="Confirm with your passkey")
    if confirm.is_visible():
        confirm.click()
    page.wait_for_function(IS_DRAWN)


def screen_of(address: str) -> str:
    """Return the address without what names a record, a unit or a time."""
    _, _, path, query, _ = urlsplit(address)
    path = re.sub(r"/[0-9a-f-]{36}|(?<=/units)/.+|(?<=/join)/.+|(?<=/meet-us)/.+", "/*", path)
    values = parse_qs(query)
    if "tab" in values:
        return f"{path}?tab={values['tab'][0]}"
    return f"{path}?goal" if "goal" in values else path
