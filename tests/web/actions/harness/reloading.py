"""Compares a page that has just performed an action with the same page when it is loaded anew."""

from difflib import ndiff

from playwright.sync_api import Page

from infra.validation.schema import not_none
from tests.web.actions.harness.user import User

THANKS = "The screen confirms what was done, which a reloaded one has no reason or no way to know."
"""The most common value of a case's `until_reload`."""

READ_SCREEN = """() => {
    const main = document.querySelector("main");
    const folded = main.querySelectorAll("details:not([open])");
    for (const details of folded) details.open = true;
    const lines = main.innerText.split("\\n").map((line) => line.trim()).filter(Boolean);
    for (const details of folded) details.open = false;
    const nameOf = (input) => input.ariaLabel ?? input.labels[0]?.textContent.trim();
    const ticked = [...main.querySelectorAll("input:checked")];
    return [...lines, ...ticked.map((input) => `[x] ${nameOf(input)}`)];
}"""
REFETCH = """async () => {
    const shell = document.querySelector("script[src$='/shell/main.js']");
    if (shell) await (await import(new URL("../ui/resource.js", shell.src))).refetchAll();
}"""


def differences_from_reload(page: Page) -> list[str]:
    """Return the lines that only one of the two shows. Call it when all events are handled.

    The page is loaded in another tab, since a reload would take away the toast with the undo. The
    first tab repeats its reads, which may have come before the action's events. What then differs
    is the page's own copy, or something that it never reads again.
    """
    page.evaluate(REFETCH)
    shown = _read(page)
    # A tab that the page opens gets a copy of its session storage.
    with page.expect_popup() as opened:
        page.evaluate("void open()")
    with opened.value as other_tab:
        other_tab.set_viewport_size(not_none(page.viewport_size))
        other_tab.goto(page.url)
        reloaded = _read(other_tab)
    labels = {"-": "only before", "+": "only after"}
    lines = ndiff(shown, reloaded)
    return [f"{labels[line[0]]}:{line[1:]}" for line in lines if line[0] in labels]


def _read(page: Page) -> list[str]:
    User(page).rest()
    lines: list[str] = page.evaluate(READ_SCREEN)
    return lines
