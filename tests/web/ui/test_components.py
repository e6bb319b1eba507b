"""The shared parts, on a screen of the tests' own."""

from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import DESK, check_accessibility, new_page, sign_in, wait_until_loaded
from tests.web.controls import asked_about_input, expect_toast, follow, press

pytestmark = pytest.mark.extended

SCREEN = """async () => {
  const main = document.querySelector("script[src]").src;
  const web = (name) => import(new URL(`../${name}.js`, main));
  const names = ["api/client", "ui/render", "shell/shell", "ui/form", "ui/html",
    "ui/dialog", "ui/layout", "ui/share", "ui/table", "texts/formats"];
  // The dialogs export a `confirm` too, which must not replace the built-in one.
  Object.assign(window, ...(await Promise.all(names.map(web))), { confirm });
  const people = ["Örjan", "Åsa", "Zara", ...Array.from({ length: 57 }, (_, n) => `Ada ${n}`)];
  window.table = new Table({ label: "People", key: String, checkboxLabel: String, empty: "",
    columns: [{ label: "Namn", cell: String, sortBy: String }] });
  const add = () => openFormDialog({
    title: "Ny",
    fields: (f) => html`${f.input("name", "Namn", { errorMessage: "Namnet är upptaget." })}`,
    save: async (values) => {
      await post("/saved", { body: { name: values.text("name") }, token: null });
      return { successMessage: "Sparat.", undo: () => post("/undone", { body: {}, token: null }) };
    },
  });
  const menuItems = [false, button("Sällan", add)];
  const heading = { title: "Test", actions: button("Ny", add), menuItems };
  mount(publicShell(() => page(heading, table.render(people))));
}"""
WOULD_ASK = "!dispatchEvent(new Event('beforeunload', { cancelable: true }))"


@pytest.fixture
def screen(page: Page) -> Page:
    page.goto("/nowhere")
    wait_until_loaded(page)
    page.evaluate(SCREEN)
    return page


def test_table_pages_sorts_and_keeps_its_selection(screen: Page) -> None:
    screen.set_viewport_size(DESK)
    names = screen.get_by_role("rowheader")
    expect(screen.get_by_text("Visar 50 av 60")).to_be_visible()
    screen.get_by_label("Välj Åsa").check()
    screen.get_by_role("button", name="Namn").click()
    screen.get_by_role("button", name="Visa fler").click()
    expect(screen.locator("tbody tr").nth(50)).to_be_focused()
    assert names.all_inner_texts()[-4:] == ["Ada 56", "Zara", "Åsa", "Örjan"]
    expect(screen.get_by_label("Välj Åsa")).to_be_checked()
    assert screen.evaluate("[...table.selected]") == ["Åsa"]


def test_more_options_close_and_get_the_focus_back(screen: Page) -> None:
    more, rare = (screen.get_by_role("button", name=name) for name in ("Fler val", "Sällan"))
    for close in (
        lambda: screen.keyboard.press("Escape"),
        screen.get_by_role("heading").click,
        screen.get_by_role("button", name="Visa fler").focus,
    ):
        more.click()
        expect(rare).to_be_in_viewport(ratio=1)
        close()
        expect(rare).to_be_hidden()
    more.press("Enter")
    check_accessibility(screen)
    screen.keyboard.press("Tab")
    screen.keyboard.press("Enter")
    screen.get_by_role("dialog").get_by_role("button", name="Avbryt").click()
    expect(more).to_be_focused()
    expect(rare).to_be_hidden()


def test_rejected_form_keeps_its_input_and_can_be_undone(screen: Page) -> None:
    name = screen.get_by_role("textbox")
    save = screen.get_by_role("button", name="Spara")
    rejection = {"type": "invalid", "status": 422, "errors": {"name": ["Taken."]}}
    screen.route("/saved", lambda route: route.fulfill(status=422, json=rejection))
    screen.get_by_role("button", name="Ny").click()
    save.click()
    expect(name).to_have_accessible_description("Fyll i det här fältet.")
    name.fill("Åsa")
    save.click()
    expect(name).to_have_accessible_description("Namnet är upptaget.")
    check_accessibility(screen)
    screen.route("/saved", lambda route: route.abort())
    save.click()
    expect(screen.get_by_role("alert")).to_contain_text("Inget svar från servern")
    expect(name).to_have_value("Åsa")
    conflict = {"type": "person_erased", "status": 409, "errors": {"name": ["Erased."]}}
    screen.route("/saved", lambda route: route.fulfill(status=409, json=conflict))
    save.click()
    expect(screen.get_by_role("alert")).to_contain_text("Personen raderades ur registret")
    bodies: list[object] = []

    def accept(route: Route) -> None:
        bodies.append(route.request.post_data_json)
        route.fulfill(json={})

    screen.route("/{saved,undone}", accept)
    save.dblclick()
    screen.get_by_role("button", name="Ångra").click()
    expect(screen.get_by_role("status")).to_contain_text("Ångrat.")
    assert bodies == [{"name": "Åsa"}, {}]


def test_toast_leaves_the_buttons_of_a_long_form_free(screen: Page) -> None:
    screen.evaluate("""async () => {
      const main = document.querySelector("script[src]").src;
      const { showErrorToast } = await import(new URL("../ui/toast.js", main));
      const fields = (f) => f.textarea("text", "Text", { rows: 40 });
      openFormDialog({ title: "Lång", fields, save: async () => {} });
      showErrorToast("Det gick inte att spara ändringen. Försök igen om en stund.");
    }""")
    toast = screen.locator("dialog .toast")
    expect(toast).to_be_in_viewport(ratio=1)
    is_on_top = """(button) => {
      const { x, y, width, height } = button.getBoundingClientRect();
      return document.elementFromPoint(x + width / 2, y + height / 2) === button;
    }"""
    assert screen.get_by_role("button", name="Spara").evaluate(is_on_top)


def test_back_and_escape_close_only_the_dialog(screen: Page) -> None:
    opener = screen.get_by_role("button", name="Ny")
    for leave in (screen.go_back, lambda: screen.keyboard.press("Escape")):
        opener.click()
        expect(screen.get_by_role("textbox")).to_be_focused()
        leave()
        expect(screen.locator("dialog")).to_have_count(0)
        expect(opener).to_be_focused()
        screen.go_forward()
    # Two presses of Escape can come before the history has moved.
    screen.evaluate("void (openDialog('A', () => ''), openDialog('B', () => ''))")
    screen.evaluate("document.querySelectorAll('dialog').forEach((dialog) => dialog.close())")
    expect(screen.locator("dialog")).to_have_count(0)


def test_dialog_asks_before_its_input_is_lost(screen: Page) -> None:
    press(screen, "Ny")
    screen.get_by_role("textbox").fill("Åsa")
    for leave in (
        lambda: screen.evaluate("history.back()"),
        lambda: screen.keyboard.press("Escape"),
        lambda: screen.evaluate("document.querySelector('dialog').close()"),
        lambda: press(screen, "Stäng"),
        lambda: press(screen, "Avbryt"),
    ):
        with asked_about_input(screen, discard=False):
            leave()
        expect(screen.get_by_role("textbox")).to_have_value("Åsa")

    with asked_about_input(screen, discard=True):
        screen.keyboard.press("Escape")
    expect(screen.locator("dialog")).to_have_count(0)
    assert not screen.evaluate(WOULD_ASK)


@pytest.mark.parametrize("has_touch", [False, True])
def test_page_asks_only_between_typing_and_saving(
    browser: Browser, embedded: System, has_touch: bool
) -> None:
    with new_page(browser, embedded, has_touch=has_touch) as page:
        sign_in(page, embedded, unit=unused_branch())
        page.goto("/goals/targets")
        target = page.get_by_role("spinbutton", name="Väljarsamtal")
        target.click()
        assert not page.evaluate(WOULD_ASK)

        target.fill("30")
        with asked_about_input(page, discard=False), page.expect_event("dialog") as question:
            follow(page, "Alla mål")
        assert question.value.type == ("confirm" if has_touch else "beforeunload")
        expect(target).to_have_value("30")

        press(page, "Spara")
        expect_toast(page, "Målen är sparade.")
        assert not page.evaluate(WOULD_ASK)


def test_staying_with_a_form_keeps_the_language(browser: Browser, embedded: System) -> None:
    with new_page(browser, embedded, viewport=DESK) as page:
        sign_in(page, embedded, unit=unused_branch())
        page.goto("/goals/targets")
        page.get_by_role("spinbutton", name="Väljarsamtal").press("3")

        with asked_about_input(page, discard=False):
            press(page, "English")

        page.goto("/goals")
        assert page.locator("h1").inner_text() == "Mål"


def test_unsaved_input_cannot_keep_a_signed_out_page(browser: Browser, embedded: System) -> None:
    with new_page(browser, embedded, viewport=DESK) as page:
        page.on("dialog", lambda question: question.dismiss())
        sign_in(page, embedded, unit=unused_branch())
        page.goto("/goals/targets")
        page.get_by_role("spinbutton", name="Väljarsamtal").press("3")

        other_tab = page.context.new_page()
        other_tab.goto("/goals/targets")
        press(other_tab, "Logga ut")

        page.wait_for_url("/start*")


def test_times_are_stockholms_on_every_day(screen: Page) -> None:
    days = [date(2027, 1, 1) + timedelta(days=count) for count in range(365)]
    times = [time(0), time(1, 30), time(2, 30), time(3), time(23, 59)]
    pairs = [(str(day), f"{clock:%H:%M}") for day in days for clock in times]
    instants = screen.evaluate("pairs => pairs.map((pair) => instantOf(...pair))", pairs)
    zone = ZoneInfo("Europe/Stockholm")
    expected = [
        datetime.combine(day, clock, zone).astimezone(UTC) for day in days for clock in times
    ]
    assert [datetime.fromisoformat(instant) for instant in instants] == expected
    shown = screen.evaluate("all => all.map((one) => `${dayOf(one)} ${timeOf(one)}`)", instants)
    assert shown == [f"{instant.astimezone(zone):%F %H:%M}" for instant in expected]


def test_form_keeps_its_values_while_it_renders_again(screen: Page) -> None:
    screen.evaluate("""() => {
      const ways = ["Buss", "Tåg"].map((value) => ({ value, label: value }));
      const fields = (f) => html`${f.input("day", "Dag", { type: "date", value: "2027-03-04" })}
        ${f.choices("ways", "Resa", ways, { values: [] })}
        ${f.values.all("ways").includes("Tåg") ? f.input("seat", "Plats") : ""}
        ${button("Fönster", () => f.set("seat", "12 A"))}`;
      window.form = new Form({ fields, save: async () => {} });
      mount(publicShell(() => page({ title: "Test" }, form.render())));
    }""")
    screen.get_by_label("Tåg").check()
    press(screen, "Fönster")
    expect(screen.get_by_label("Plats")).to_have_value("12 A")
    screen.get_by_label("Tåg").uncheck()
    assert screen.evaluate("form.values.names()") == ["day", "ways"]
    screen.get_by_label("Tåg").check()
    expect(screen.get_by_label("Plats")).to_have_value("12 A")

    # A date's value is empty while one of its parts is, and the other parts must stay.
    day = screen.get_by_label("Dag")
    day.press("Backspace")
    expect(day).to_have_value("")
    assert day.evaluate("(input) => input.validity.badInput")


def test_refused_copy_says_what_to_do(screen: Page) -> None:
    screen.evaluate("""() => {
      navigator.clipboard.writeText = () => Promise.reject(new DOMException("", "NotAllowedError"));
      openDialog("Dela", () => copyableLink("https://example.org"));
    }""")
    press(screen, "Kopiera länken")
    expect(screen.get_by_role("dialog")).to_contain_text("Markera texten och kopiera den själv")
