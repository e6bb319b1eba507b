"""What forms and buttons do when a write gets no answer, on a screen of the tests' own.

tests/web/actions holds every real action to the same rules.
"""

from typing import Any

import pytest
from playwright.sync_api import Page, Route, expect

from tests.web.conftest import check_accessibility, wait_until_loaded
from tests.web.controls import expect_toast, field, press

pytestmark = pytest.mark.extended

SCREEN = """async () => {
  const main = document.querySelector("script[src]").src;
  const web = (name) => import(new URL(`../${name}.js`, main));
  const names = ["api/client", "api/requests", "ui/render", "shell/shell", "ui/form", "ui/html",
    "ui/layout", "ui/mutation", "ui/resource"];
  Object.assign(window, ...(await Promise.all(names.map(web))));
  const write = (path, body) => post(path, { body, token: null });
  const stored = createResource(() => get("/one/stored", { token: null }));
  const toBody = (values) => ({ name: values.text("name"), place: values.text("place") });
  const fieldsWith = (defaults) => (f) => html`
    ${f.input("name", "Namn", { value: defaults()?.name })}
    ${f.input("place", "Plats", { value: defaults()?.place ?? "Torget" })}`;
  const save = async (values) => {
    await write("/one/create", { id: values.id, name: values.text("name") });
    return { successMessage: "Skapad.", undo: () => write("/one/delete", {}) };
  };
  const change = async (values) => {
    const { changes, earlier } = values.diff(toBody);
    await write("/one/change", changes);
    return { successMessage: "Ändrad.", undo: () => write("/one/change", earlier) };
  };
  const form = (label, actions, defaults = () => null) =>
    button(label, () => openFormDialog({ title: label, fields: fieldsWith(defaults), ...actions }));
  const action = (label, run) => button(label, () => runMutation(async () => {
    const result = await run();
    return { successMessage: `${label} klar.`, ...result };
  }));
  mount(publicShell(() => page({ title: "Test" }, html`
    ${form("Skapa", { save, change })} ${form("Rösta", { save })}
    ${form("Ändra", { change }, () => stored.value)}
    ${action("A", () => write("/one/a", { id: newId() }))}
    ${action("B", () => write("/one/b", {}))}
    ${action("C", () => write("/two/c", {}))}
    ${action("Radera", () => remove("/one/gone", { token: null }))}
    ${action("Två steg", async () => {
      await write("/one/a", {});
      return secondStep(() => write("/two/c", {}),
        { done: { successMessage: "Båda klara." }, stillToDo: "Det andra steget återstår." });
    })}`)));
  await stored.refetch();
}"""
NO_ANSWER = "Inget svar från servern"
LOST = "lost"
HELD = "held"


class Server:
    """Records the page's writes. Each takes the next of `answers`, or else succeeds."""

    def __init__(self) -> None:
        self.writes: list[tuple[str, Any]] = []
        self.answers: list[Any] = []
        self.held: list[Route] = []
        self.stored = {"name": "Åsa", "place": "Torget"}

    def handle(self, route: Route) -> None:
        if route.request.method == "GET":
            route.fulfill(json=self.stored)
            return
        self.writes.append((route.request.url.rsplit("/", 1)[1], route.request.post_data_json))
        answer = self.answers.pop(0) if self.answers else {}
        if answer == LOST:
            route.abort()
        elif answer == HELD:
            self.held.append(route)
        else:
            route.fulfill(status=answer.get("status", 200), json=answer)

    @property
    def names(self) -> list[str]:
        return [name for name, _ in self.writes]

    @property
    def bodies(self) -> list[Any]:
        return [body for _, body in self.writes]


@pytest.fixture
def server(page: Page) -> Server:
    server = Server()
    page.goto("/nowhere")
    wait_until_loaded(page)
    page.route("/{one,two}/*", server.handle)
    page.evaluate(SCREEN)
    return server


def send_without_answer(page: Page, server: Server, form: str, name: str = "Bo") -> None:
    server.answers.insert(0, LOST)
    press(page, form)
    field(page, "Namn").fill(name)
    press(page, "Spara")
    expect(page.get_by_role("alert")).to_contain_text(NO_ANSWER)


def test_edit_after_a_stored_attempt_is_an_ordinary_change(page: Page, server: Server) -> None:
    send_without_answer(page, server, "Skapa")
    field(page, "Namn").fill("Bosse")
    press(page, "Spara")
    expect_toast(page, "Ändrad.")
    press(page, "Ångra")
    expect_toast(page, "Ångrat.")
    assert server.names == ["create", "create", "change", "delete"]
    assert server.bodies[1] == server.bodies[0]
    assert server.bodies[2] == {"name": "Bosse"}


def test_form_without_change_says_that_its_first_version_stands(page: Page, server: Server) -> None:
    send_without_answer(page, server, "Rösta")
    field(page, "Namn").fill("Bosse")
    press(page, "Spara")
    expect_toast(page, "Dina senare ändringar sparades inte. Skapad.")
    assert [body["name"] for body in server.bodies] == ["Bo", "Bo"]


def test_edit_after_a_refused_attempt_is_sent_with_the_same_id(page: Page, server: Server) -> None:
    server.answers = [{"type": "invalid", "status": 422}]
    send_without_answer(page, server, "Rösta")
    field(page, "Namn").fill("Bosse")
    press(page, "Spara")
    expect(page.locator(".toast p")).to_have_text("Skapad.")
    assert [body["name"] for body in server.bodies] == ["Bo", "Bo", "Bosse"]
    assert server.bodies[2]["id"] == server.bodies[0]["id"]


def test_value_that_is_put_back_after_a_stored_attempt_is_sent(page: Page, server: Server) -> None:
    send_without_answer(page, server, "Ändra")
    field(page, "Namn").fill("Åsa")
    field(page, "Plats").fill("Parken")
    press(page, "Spara")
    press(page, "Ångra")
    expect_toast(page, "Ångrat.")
    assert server.bodies[1:] == [
        {"name": "Bo"},
        {"name": "Åsa", "place": "Parken"},
        {"place": "Torget"},
    ]


def test_form_that_is_begun_again_settles_the_old_attempt(page: Page, server: Server) -> None:
    send_without_answer(page, server, "Skapa")
    press(page, "Avbryt")
    expect_toast(page, NO_ANSWER)
    press(page, "Skapa")
    expect_toast(page, "Ditt tidigare försök sparades. Skapad.")
    check_accessibility(page)
    field(page, "Namn").fill("Bo")
    press(page, "Spara")
    expect(page.locator(".toast p")).to_have_text("Skapad.")
    first, repeated, second = (body["id"] for body in server.bodies)
    assert repeated == first
    assert second != first


@pytest.mark.parametrize("again", ["A", "Försök igen"])
def test_button_that_is_pressed_again_repeats_its_request(
    page: Page, server: Server, again: str
) -> None:
    server.answers = [LOST]
    press(page, "A")
    expect_toast(page, NO_ANSWER)
    press(page, again)
    expect(page.locator(".toast p")).to_have_text("A klar.")
    assert server.writes == [server.writes[0]] * 2


def test_unanswered_write_holds_up_only_its_own_service(page: Page, server: Server) -> None:
    server.answers = [LOST]
    press(page, "A")
    expect_toast(page, NO_ANSWER)
    press(page, "C")
    expect_toast(page, "C klar.")
    press(page, "B")
    expect(page.locator(".toast p")).to_have_text(
        ["Ditt tidigare försök sparades. A klar.", "B klar."]
    )
    assert server.names == ["a", "c", "a", "b"]


def test_request_that_crashes_twice_is_given_up(page: Page, server: Server) -> None:
    server.answers = [{"type": "internal", "status": 500}] * 2
    press(page, "A")
    expect_toast(page, NO_ANSWER)
    press(page, "B")
    expect_toast(page, "B klar.")
    assert server.names == ["a", "a", "b"]


def test_repeated_deletion_of_what_is_gone_succeeds(page: Page, server: Server) -> None:
    server.answers = [LOST, {"type": "not_found", "status": 404}]
    press(page, "Radera")
    press(page, "Försök igen")
    expect_toast(page, "Radera klar.")


def test_only_a_tap_on_another_button_waits_its_turn(page: Page, server: Server) -> None:
    server.answers = [HELD]
    with page.expect_request("**/one/a"):
        press(page, "A")
    press(page, "A")
    press(page, "B")
    server.held[0].fulfill(status=409, json={"type": "person_erased", "status": 409})
    expect_toast(page, "B klar.")
    expect_toast(page, "Personen raderades ur registret")
    assert server.names == ["a", "b"]


def test_second_step_is_repeated_by_itself(page: Page, server: Server) -> None:
    server.answers = [{}, LOST]
    press(page, "Två steg")
    expect_toast(page, "Det andra steget återstår.")
    expect_toast(page, NO_ANSWER)
    check_accessibility(page)
    press(page, "Försök igen")
    expect_toast(page, "Båda klara.")
    assert server.names == ["a", "c", "c"]


def test_stale_save_shows_the_newer_values_and_keeps_the_input(page: Page, server: Server) -> None:
    press(page, "Ändra")
    field(page, "Namn").fill("Bo")
    server.stored = {"name": "Cia", "place": "Parken"}
    server.answers = [{"type": "stale_revision", "status": 409}]
    press(page, "Spara")
    expect(field(page, "Namn")).to_have_accessible_description(
        "Någon annan har ändrat detta till: Cia"
    )
    expect(field(page, "Namn")).to_have_value("Bo")
    expect(field(page, "Plats")).to_have_value("Parken")
    press(page, "Spara")
    press(page, "Ångra")
    expect_toast(page, "Ångrat.")
    assert server.bodies[1:] == [{"name": "Bo"}, {"name": "Cia"}]
