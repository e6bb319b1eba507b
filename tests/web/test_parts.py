"""The shared parts, on a screen of the tests' own."""

from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

import pytest
from playwright.sync_api import Page, Route, expect

from tests.web.conftest import DESK, check_accessibility, wait_until_loaded

SCREEN = """async () => {
  const main = document.querySelector("script[src]").src;
  const web = (name) => import(new URL(`../${name}.js`, main));
  const names = ["api/client", "parts/drawing", "frame/frame", "parts/form", "parts/html",
    "parts/dialog", "parts/layout", "parts/table", "texts/formats"];
  Object.assign(window, ...(await Promise.all(names.map(web))));
  const people = ["Örjan", "Åsa", "Zara", ...Array.from({ length: 57 }, (_, n) => `Ada ${n}`)];
  window.table = new Table({ label: "People", key: String, selectAs: String, empty: "",
    columns: [{ label: "Namn", cell: String, sortBy: String }] });
  const add = () => openForm({
    title: "Ny",
    fields: (f) => html`${f.input("name", "Namn", { invalid: "Namnet är upptaget." })}`,
    save: async (values) => {
      await post("/saved", { body: { name: values.text("name") }, token: null });
      return { done: "Sparat.", undo: () => post("/undone", { body: {}, token: null }) };
    },
  });
  const more = [false, button("Sällan", add)];
  const heading = { title: "Test", actions: button("Ny", add), more };
  show(publicFrame(() => page(heading, table.view(people))));
}"""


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
    # Only some conflicts suggest that the unanswered attempt was saved.
    conflict = {"type": "person_erased", "status": 409, "errors": {"name": ["Erased."]}}
    screen.route("/saved", lambda route: route.fulfill(status=409, json=conflict))
    save.click()
    expect(screen.get_by_role("alert")).to_contain_text("Personen raderades ur registret")
    conflict = {"type": "id_in_use", "status": 409}
    save.click()
    expect(screen.get_by_role("alert")).to_contain_text("första försök verkar ha sparats")
    bodies: list[object] = []

    def accept(route: Route) -> None:
        bodies.append(route.request.post_data_json)
        route.fulfill(json={})

    screen.route("/{saved,undone}", accept)
    save.dblclick()
    screen.get_by_role("button", name="Ångra").click()
    expect(screen.get_by_role("status")).to_contain_text("Ångrat.")
    assert bodies == [{"name": "Åsa"}, {}]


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
