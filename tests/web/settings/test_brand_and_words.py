"""The party's chair sets the name, colour, logo, shared words and the text about harassment."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.conftest import System
from tests.web.conftest import DESK, check_accessibility, sign_in
from tests.web.controls import asked_about_input, click, expect_toast
from tests.web.menus import choose_list

pytestmark = pytest.mark.extended

LOGO = Path(__file__).parents[3] / "web" / "shell" / "icon.png"
INK = "rgb(36, 26, 28)"
UNSET = {"name": None, "colour": "#0d6b7a", "logo": None}


@pytest.fixture(autouse=True)
def unset(embedded: System) -> Iterator[None]:
    assert embedded.call("PATCH", "access", "/organisation", UNSET).ok
    yield
    assert embedded.call("PATCH", "access", "/organisation", UNSET).ok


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

    embedded.settle()
    public = page.context.new_page()
    public.goto("/mot-oss/1280")
    expect(public.get_by_role("banner")).to_contain_text("<i>Prov</i> i Malmö")
    expect(public.locator("img.logo")).to_have_js_property("naturalHeight", 96)
    expect(public.locator(".primary")).to_have_css("background-color", "rgb(255, 213, 0)")
    check_accessibility(public)

    page.get_by_role("button", name="Ångra").click()
    expect(page.get_by_label("Partiets namn")).to_have_value("")
    assert embedded.call("GET", "access", "/organisation").json() == UNSET
    embedded.settle()
    public.reload()
    expect(public.get_by_role("banner")).to_contain_text("Partiet i Malmö")


def test_removed_logo_stays_removed_after_an_invalid_file(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit="SE")
    page.goto("/settings")
    logo = page.get_by_label("Logotyp")
    logo.set_input_files(LOGO)
    click(page, "Spara")
    expect_toast(page, "Inställningarna är sparade.")

    click(page, "Ta bort logotypen")
    logo.set_input_files({"name": "logo.png", "mimeType": "image/png", "buffer": b"<svg/>"})
    expect(logo).to_have_attribute("aria-invalid", "true")
    expect(page.locator(".preview img")).to_have_count(0)
    click(page, "Ta bort logotypen")
    expect(page.get_by_text("Filen går inte att använda")).to_have_count(0)


@pytest.mark.parametrize(
    "colour", [(232, 17, 45), (255, 255, 0), (255, 255, 255), (0, 0, 0), (0, 0, 255)]
)
def test_menu_has_the_name_and_buttons_a_readable_colour(
    page: Page, embedded: System, colour: tuple[int, int, int]
) -> None:
    settings = UNSET | {"name": "Provpartiet", "colour": f"#{bytes(colour).hex()}"}
    assert embedded.call("PATCH", "access", "/organisation", settings).ok
    sign_in(page, embedded)
    page.set_viewport_size(DESK)
    for address, label in {"/mailings": "Nytt utskick", "/start?again": "Skicka kod"}.items():
        page.goto(address)
        expect(page.get_by_role("banner")).to_contain_text("Provpartiet")
        primary = page.locator("[data-variant=primary], .primary").filter(has_text=label)
        expect(primary).to_have_css("background-color", f"rgb{colour}")
        expect(page.locator("a[aria-current], footer a").first).to_have_css("color", INK)
        check_accessibility(page)
        page.emulate_media(color_scheme="dark")
        check_accessibility(page)
        page.emulate_media(color_scheme="light")


def test_chair_adds_words(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit="SE")
    dialog = page.get_by_role("dialog").last
    page.goto("/settings?tab=words")
    click(page, "Lägg till: Ämnen")
    for word, error in {"Skola": "finns redan", "väg 73": "bara bokstäver"}.items():
        dialog.get_by_label("Ord").fill(word)
        click(dialog, "Lägg till")
        expect(dialog.get_by_role("alert")).to_contain_text(error)
    with asked_about_input(page, discard=True):
        click(dialog, "Avbryt")
    for kind, word in {"Ämnen": "Färjetrafik", "Intressen": "Körsång"}.items():
        click(page, f"Lägg till: {kind}")
        dialog.get_by_label("Ord").fill(word.lower())
        click(dialog, "Lägg till")
        expect(page.locator(".card", has_text=kind).first).to_contain_text(word)
    check_accessibility(page)


def test_chair_writes_and_empties_the_harassment_text(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit="SE")
    field = page.get_by_role("textbox", name="Vem man kan kontakta")
    card = page.locator(".card", has_text="Ring 112")
    page.goto("/settings")
    choose_list(page, "Trakasserier")
    field.fill("Ring\x07")
    click(page, "Spara")
    expect(page.get_by_role("link", name="Det finns ett osynligt tecken")).to_be_visible()
    check_accessibility(page)
    for text, shown in (
        ("Ring <b>Tyra</b>.\nEller Ture.", "Ring <b>Tyra</b>."),
        (" ", "Har du eller någon annan"),
    ):
        field.fill(text)
        click(page, "Spara")
        expect_toast(page, "Inställningarna är sparade.")
        page.get_by_role("link", name="Se den som medlem").click()
        expect(card).to_contain_text(shown)
        page.go_back()
