"""The party's chair sets the name, colour and logo."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.conftest import System
from tests.web.conftest import check, sign_in

LOGO = Path(__file__).parents[2] / "web" / "frame" / "icon.png"
UNSET = {"name": None, "colour": "#0d6b7a", "logo": None}


@pytest.fixture(autouse=True)
def unset(embedded: System) -> Iterator[None]:
    assert embedded.call("PUT", "access", "/organisation", UNSET).ok
    yield
    assert embedded.call("PUT", "access", "/organisation", UNSET).ok


@pytest.mark.long
def test_settings_brand_public_page_and_can_be_undone(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit="SE")
    page.goto("/settings")
    page.get_by_label("Partiets namn").fill("<i>Prov</i>")
    page.get_by_label("Färg").fill("#ffd500")
    logo = page.get_by_label("Logotyp")
    logo.set_input_files({"name": "logo.png", "mimeType": "image/png", "buffer": b"<svg/>"})
    page.get_by_role("button", name="Spara", exact=True).click()
    expect(page.get_by_role("alert")).to_contain_text("PNG, JPEG eller WebP")
    logo.set_input_files(LOGO)
    page.get_by_role("button", name="Spara", exact=True).click()
    expect(page.get_by_text("Inställningarna är sparade.")).to_be_visible()

    public = page.context.new_page()
    public.goto("/mot-oss/1280")
    expect(public.get_by_role("banner")).to_contain_text("<i>Prov</i> i Malmö")
    expect(public.locator("img.mark")).to_have_js_property("naturalHeight", 96)
    expect(public.locator(".hero")).to_have_css("background-color", "rgb(255, 213, 0)")
    check(public)

    page.get_by_role("button", name="Ångra").click()
    expect(page.get_by_label("Partiets namn")).to_have_value("")
    assert embedded.call("GET", "access", "/organisation").json() == UNSET
    public.reload()
    expect(public.get_by_role("banner")).to_contain_text("Partiet i Malmö")
