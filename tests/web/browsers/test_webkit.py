"""A member's and a volunteer's first steps in WebKit, the engine of every browser on an iPhone.

The browser has the machine's clock, whereas the services have the tests' clock. So these tests
expect no text that depends on the browser's date.
"""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from tests.access.client import Member
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.secret_mail import code_sent_to, joining_code_sent_to
from tests.web.browsers.webkit import WebKit, open_webkit
from tests.web.phone import ALL_SENT, count_conversations

BRANCH = unused_branch()

FIND_MISSHAPEN = """const parts = document.querySelectorAll(
  "main, h1, h2, dialog, input, select, textarea, button, [class*=alert]",
);
const isShown = (part) => part.getClientRects().length && !part.closest(".ds-sr-only");
const isMisshapen = ({ offsetWidth, offsetHeight }) =>
  offsetHeight < 10 || offsetHeight > 10_000 || offsetWidth > innerWidth;
return [...parts].filter(isShown).filter(isMisshapen).map((part) => part.cloneNode().outerHTML);"""
"""Returns the tags of the elements that have collapsed, or have grown far beyond the window."""

KNOWS_SERVER_TIME = """const requests = performance.getEntriesByType("resource");
return requests.some((request) => request.name.includes("/campaign/"));"""
"""The volunteer's page learns the server's time with the token that it needs to call campaign.

Until then, it would date a tap by the browser's clock, and campaign could refuse that date.
"""


@pytest.fixture
def webkit(tmp_path: Path, embedded: System) -> Iterator[WebKit]:
    """Return a new browser, whose user has chosen Swedish."""
    with open_webkit(tmp_path) as browser:
        browser.open(f"{embedded.url('access')}/web/shell/icon.svg")
        browser.run("localStorage.setItem('lang', 'sv')")
        yield browser


def expect_page(webkit: WebKit, text: str) -> None:
    """Wait for the text and for all of the page's data, and then check the page's layout."""
    webkit.wait_for_text(text)
    assert webkit.run(FIND_MISSHAPEN) == []


def test_visitor_joins_and_sees_their_home(webkit: WebKit, embedded: System) -> None:
    email = f"{uuid4().hex}@example.se"
    webkit.open(f"{embedded.url('access')}/bli-medlem/{BRANCH}?lang=sv")
    webkit.wait_for("return document.querySelector('[data-started]') !== null")
    expect_page(webkit, "Födelsedatum")
    webkit.fill("För- och efternamn", "Greta Lind")
    webkit.fill("E-post", email)
    webkit.fill("Födelsedatum", "1990-03-17")
    webkit.press("Jag vill bli medlem")
    webkit.press("Bli medlem")

    expect_page(webkit, "Titta i din e-post")
    webkit.fill("Kod med tolv siffror", joining_code_sent_to(embedded, email))
    webkit.press("Bli medlem")
    expect_page(webkit, "Välkommen som medlem!")

    embedded.settle()
    webkit.press("Till Min sida")
    expect_page(webkit, "Ditt medlemskap bekräftas när")


def test_member_signs_in_and_saves_a_form(webkit: WebKit, embedded: System) -> None:
    member = Member(embedded, BRANCH, name="Iris Sjuberg")
    webkit.open(f"{embedded.url('access')}/start")
    expect_page(webkit, "E-postadress")
    webkit.fill("E-postadress", member.email)
    webkit.press("Skicka kod")
    webkit.fill("Kod", code_sent_to(embedded, member.email))
    webkit.press("Logga in")
    expect_page(webkit, "Hej Iris")

    webkit.press("Mina uppgifter")
    expect_page(webkit, member.email)
    webkit.press("Ändra uppgifter")
    webkit.fill("Telefon", "0701740698")
    expect_page(webkit, "Avbryt")
    webkit.press("Spara")
    expect_page(webkit, "070-174 06 98")


def test_volunteers_tap_is_counted(
    webkit: WebKit, embedded: System, new_link: Callable[..., dict[str, Any]]
) -> None:
    link = new_link(unit=BRANCH)
    webkit.open(f"{embedded.url('access')}/start#k={link['token']}")
    webkit.press("Börja")
    webkit.wait_for(KNOWS_SERVER_TIME)
    webkit.press("Spara 1 samtal")
    expect_page(webkit, "1 samtal i dag")
    expect_page(webkit, ALL_SENT)
    assert count_conversations(embedded, BRANCH) == 1
