"""Steps of a member who reports their own conversations."""

from playwright.sync_api import Page, expect


def report_from_home(page: Page) -> None:
    """Report one conversation with two taps, as the signed-in member, and wait until it counts."""
    page.goto("/me")
    page.get_by_role("button", name="Jag har haft ett samtal").click()
    page.get_by_role("button", name="Räkna det").click()
    expect(page.locator(".toast")).to_contain_text("Ditt samtal räknas för")
