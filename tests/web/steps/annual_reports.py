"""Prints an annual report."""

import re

from playwright.sync_api import Page, expect

A4_POINTS = (595, 842)


def print_on_a4(page: Page) -> None:
    page.evaluate("addEventListener('beforeprint', () => (document.body.dataset.printed = ''))")
    page.get_by_role("button", name="Skriv ut").click()
    expect(page.locator("body[data-printed]")).to_have_count(1)
    content = page.pdf(prefer_css_page_size=True)
    sizes = re.findall(rb"/MediaBox \[0 0 ([\d.]+) ([\d.]+)\]", content)
    assert 3 <= len(sizes) <= 8
    assert {(round(float(width)), round(float(height))) for width, height in sizes} == {A4_POINTS}
