"""Uploads election districts, starts a canvass and takes an area."""

import io
import json
from typing import Any

from playwright.sync_api import Page, expect
from xlsxwriter import Workbook

from tests.access.client import Device
from tests.conftest import System
from tests.web.controls import click

COLUMNS = ["Valdistriktskod", "Valdistriktsnamn", "Antal röstberättigade", "Antal röstande"]
COLUMNS += ["Antal giltiga valsedlar", "S"]


def take_area(system: System, link_token: str) -> dict[str, Any]:
    """Open a link on a new phone and ask for an area. Returns the session and its assignment."""
    phone = Device(system)
    phone.open(link_token)
    session = phone.token()
    body = {"unit": session["unit"], "assignee": session["subject"], "until": session["until"]}
    response = system.call("POST", "campaign", "/areas/hand-out", body, session["token"])
    assert response.ok, response.text
    return {**session, **response.json()}


def start_canvass(page: Page) -> str:
    """Start a canvass, close its code with Back, and return the code's address."""
    dialog = page.get_by_role("dialog")
    click(page, "Starta dörrknackningen")
    click(dialog, "Starta dörrknackningen")
    expect(dialog.get_by_role("img", name="Kod med länken")).to_be_in_viewport()
    address = dialog.get_by_role("textbox").input_value()
    page.go_back()
    expect(dialog).to_have_count(0)
    expect(page.get_by_role("heading", name="Dörrknackningen slutar")).to_contain_text("21:00")
    return address


def choose_file(page: Page, label: str, content: bytes) -> None:
    page.get_by_label(label).set_input_files({"name": "fil", "mimeType": "", "buffer": content})


def send_file(page: Page, content: bytes) -> None:
    choose_file(page, "Fil från Valmyndigheten", content)
    page.get_by_role("dialog").get_by_role("button", name="Läs in", exact=True).click()


def workbook(*rows: list[Any]) -> bytes:
    file = io.BytesIO()
    with Workbook(file) as book:
        sheet = book.add_worksheet()
        for number, row in enumerate(rows):
            sheet.write_row(number, 0, row)
    return file.getvalue()


def district(code: str | int, name: str, *parts: list[list[float]]) -> dict[str, Any]:
    """A feature as in Valmyndigheten's files of 2022."""
    geometry: dict[str, Any] = {"type": "Polygon", "coordinates": parts}
    if len(parts) > 1:
        geometry = {"type": "MultiPolygon", "coordinates": [[part] for part in parts]}
    return {"type": "Feature", "geometry": geometry, "properties": {"Lkfv": code, "Vdnamn": name}}


def borders(*features: dict[str, Any]) -> bytes:
    return json.dumps({"features": features, "type": "FeatureCollection"}).encode()
