"""Fills in a proposal, and finds the page for answering a consultation."""

from playwright.sync_api import Page

from tests.access.factories import Respondent
from tests.web.controls import press_last


def fill_in(page: Page, text: str) -> None:
    page.get_by_role("dialog").get_by_label("Ämne").select_option("kollektivtrafik")
    page.get_by_role("dialog").get_by_label("Förslag", exact=True).fill(text)
    press_last(page, "Skicka förslaget")


def answer_path(asked: Respondent) -> str:
    return f"/svara#r={asked.link_token}"
