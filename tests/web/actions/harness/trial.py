"""Performs one action several times from the same stored state, and compares the outcomes."""

import os
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from playwright.sync_api import Page

from tests.web.actions.harness.comparison import Changes, Comparison
from tests.web.actions.harness.installation import Installation
from tests.web.actions.harness.left_out import AFTER_UNDO, ALWAYS, HISTORY
from tests.web.actions.harness.listing import Action, riding_on
from tests.web.actions.harness.reloading import differences_from_reload
from tests.web.actions.harness.remains import shown_remains, stored_remains
from tests.web.actions.harness.user import (
    LOST_REQUEST,
    LOST_RESPONSE,
    UNDO,
    Control,
    Step,
    User,
    View,
)

ONLY_RULE = os.getenv("RULES")
"""Either "undo" or "reload" leaves out the other rule, and the disturbances."""

START = "start"
BEFORE_PRESS = "before-press"
FIRST_IS_FINAL = "Dina senare ändringar sparades inte"
"""A part of the text `form.first_is_final`."""

READ_STORAGE = (
    "() => location.protocol == 'about:' ? [{}, {}] : [{...localStorage}, {...sessionStorage}]"
)
WRITE_STORAGE = """saved => location.protocol == 'about:' || [localStorage, sessionStorage].forEach(
    (storage, index) => { storage.clear(); Object.assign(storage, saved[index]); })"""


def _nothing() -> None:
    pass


@dataclass(frozen=True)
class Case:
    """How a person performs an action. docs/contributing/tests.md has an example."""

    url: str
    fill: Step | None
    """All that comes before the last press, such as opening a dialog and filling it in."""
    press: Control
    edit: Step | None = None
    """Changes the filled-in form. Every form needs it, or else `no_edit`."""
    no_edit: str = ""
    """Why the form cannot be edited."""
    again: Step | None = None
    """Fills in a creating form for the second time, if `fill` and `edit` cannot do that."""
    no_again: str = ""
    """Why the page does not offer a creating form for a second time."""
    check: Step = _nothing
    """Asserts something more after each run, for example that a shown secret works."""
    or_says: str = ""
    """A part of another true message, with which the page may end after a lost response."""
    history: Mapping[str, str] = field(default_factory=dict)
    """What else records the first version before an edit, as in `left_out.HISTORY`."""
    repeated: Mapping[str, str] = field(default_factory=dict)
    """What a repetition records again on purpose, and why, as in `left_out.ALWAYS`."""
    never_lost: Mapping[str, str] = field(default_factory=dict)
    """The routes whose failure the action ignores, and why it may."""
    new_lines: str = ""
    """Why the screen has new lines after the undo, for example because it shows a log."""
    remaining: Mapping[str, str] = field(default_factory=dict)
    """What else the undo leaves on purpose, and why, as in `left_out.AFTER_UNDO`."""
    deselect: Step = _nothing
    """Ends a search or a selection that outlasts the action, but not a reload."""
    until_reload: str = ""
    """Why the screen differs from a reloaded one, for example because it shows a secret once."""


@dataclass(frozen=True)
class Outcome:
    view: View
    changes: Changes


class Trial:
    def __init__(
        self, page: Page, system: Installation, action: Action, case: Case, *, has_undo: bool
    ) -> None:
        self._page = page
        self._user = User(page)
        self._system = system
        self._action = action
        self._case = case
        riders = riding_on(action)
        changing = [rider for rider in riders if rider.kind == "change"]
        self._routes = [route for performed in (action, *changing) for route in performed.routes]
        self._change_routes = [route for performed in changing for route in performed.routes]
        self._undo_routes = [
            route for performed in riders if performed.kind == "undo" for route in performed.routes
        ]
        self._has_undo = has_undo
        self._is_switch = False
        self._may_count_second_tap = False
        self._cookies = page.context.cookies()
        self._storage = page.evaluate(READ_STORAGE)
        self._comparison = Comparison(system.empty_state + system.ask("mark", START))

    def run(self) -> None:
        is_form = self._action.kind != "button"
        assert not is_form or self._case.edit or self._case.no_edit, "A form's case needs `edit`."
        done, undone = self._run_undisturbed()
        if ONLY_RULE:
            return
        self._run_with_losses(done, undone)
        if self._may_count_second_tap:
            self._run_with_double_taps(done, undone)
        if is_form:
            self._run_with_second_thoughts(done)

    def _run_undisturbed(self) -> tuple[Outcome, Outcome | None]:
        self._begin(None)
        screen = self._user.read_screen()
        self._fill_in(self._case.fill)
        screen += f"\n{self._user.read_screen()}"
        self._system.ask("mark", BEFORE_PRESS)
        done = self._outcome(self._user.press(self._case.press))
        self._is_switch = self._user.is_at_switch
        self._expect_success(done, self._action.routes)
        assert self._differences(Outcome(done.view, {}), done), f"Nothing is stored.\n{done.view}"
        if ONLY_RULE != "undo":
            self._expect_same_after_reload(done.view)
        self._case.check()
        if ONLY_RULE == "reload":
            return done, None
        if not self._has_undo:
            is_unclaimed = UNDO in done.view.buttons and self._undo_routes
            assert not is_unclaimed, "The page offers an undo, so remove `undo=False`."
            return done, None
        advice = "If only another case can have one, mark this one with `undo=False`."
        assert UNDO in done.view.buttons, f"The page offers no undo. {advice}\n{done.view}"
        self._user.plan(self._undo_routes)
        undone = self._outcome(self._user.press(self._user.in_toast(UNDO)))
        self._expect_success(undone, self._undo_routes)
        self._expect_no_remains(screen, undone.view)
        return done, undone

    def _run_with_double_taps(self, done: Outcome, undone: Outcome | None) -> None:
        self._begin(self._case.fill)
        view = self._user.double_tap(self._case.press)
        if self._is_switch and self._differences(done, self._outcome(view)):
            # The second tap has turned the switch back, so a third must do what one would have.
            view = self._user.press(self._case.press)
            self._expect("three taps", done, view, self._history())
            return
        self._expect("a double tap", done, view)
        self._case.check()
        if undone:
            self._user.plan(self._undo_routes)
            view = self._user.double_tap(self._user.in_toast(UNDO))
            self._expect("a double tap on the undo", undone, view)

    def _run_with_losses(self, done: Outcome, undone: Outcome | None) -> None:
        self._begin(self._case.fill)
        view = self._press_through_losses(self._case.press, self._routes, done)
        self._expect("a lost request and a lost response", done, view, or_says=self._case.or_says)
        self._case.check()
        if undone:
            assert UNDO in view.buttons, f"After a lost response, there is no undo.\n{view}"
            view = self._press_through_losses(self._user.in_toast(UNDO), self._undo_routes, undone)
            self._expect("a lost request and a lost response of the undo", undone, view)

    def _press_through_losses(self, control: Control, routes: list[str], done: Outcome) -> View:
        """Lose each write's request, and then its response. The third attempt gets through.

        The first attempt is a double tap. If that sends only one write, it equals a single tap, and
        so needs no run of its own.
        """
        to_lose = {write["route"] for write in done.view.writes} - set(self._case.never_lost)
        fates = {route: [LOST_REQUEST, LOST_RESPONSE] for route in to_lose}
        self._user.plan(routes, fates)
        is_switch = control is self._case.press and self._is_switch
        view = self._user.press(control) if is_switch else self._user.double_tap(control)
        self._may_count_second_tap |= is_switch or len(view.writes) > 1
        while fate := view.writes[-1]["fate"]:
            self._expect_doubt(view, done)
            if fate == LOST_RESPONSE:
                self._system.settle()
            view = self._user.try_again(view, prefers_toast=fate == LOST_REQUEST)
        return view

    def _run_with_second_thoughts(self, done: Outcome) -> None:
        """After a lost response, edit the form, or close it and begin again."""
        case = self._case
        first_write = done.view.writes[0]
        is_creating = self._comparison.has_new_id(first_write["request"] + first_write["body"])
        if not (case.edit or is_creating):
            return
        self._begin(self._fill_and_edit)
        is_in_dialog = bool(self._user.rest().dialogs)
        edited = self._outcome(self._user.press(case.press))
        self._expect_success(edited, self._action.routes)
        twice = None
        if is_creating and is_in_dialog and not case.no_again:
            twice = self._outcome(self._begin_again())
        if case.edit:
            assert self._differences(done, edited, self._history()), "The edit changes nothing."
            self._begin(case.fill)
            self._lose_response(done)
            case.edit()
            self._expect_edit(done, edited, self._user.press(case.press))
        if twice:
            self._begin(self._fill_and_edit)
            self._lose_response(edited)
            self._expect("a lost response, closing and beginning again", twice, self._begin_again())

    def _expect_edit(self, done: Outcome, edited: Outcome, view: View) -> None:
        disturbance = "a lost response and an edit"
        is_final = any(FIRST_IS_FINAL in message for message in view.messages)
        if is_final and self._action.kind == "save":
            self._expect(f"{disturbance} that came too late", done, view, or_says=FIRST_IS_FINAL)
            return
        self._expect(disturbance, edited, view, self._history(), self._case.or_says)
        has_changed = any(write["route"] in self._change_routes for write in view.writes)
        assert has_changed or not self._change_routes, f"The edit did not run `change`.\n{view}"
        if self._has_undo and UNDO in view.buttons:
            # The undo may have been made for the first version, and name an outdated revision.
            self._user.plan(self._undo_routes)
            undone = self._outcome(self._user.press(self._user.in_toast(UNDO)))
            self._expect_success(undone, self._undo_routes, "The undo after an edit")

    def _begin(self, fill: Step | None) -> None:
        """Put back what the services and the browser had stored, and fill in the page."""
        self._page.evaluate(WRITE_STORAGE, self._storage)
        self._system.ask("back_to", START)
        if self._page.context.cookies() != self._cookies:
            self._page.context.clear_cookies()
            self._page.context.add_cookies(self._cookies)  # type: ignore[arg-type]
        if "#" in self._case.url:
            self._page.goto("/web/shell/icon.svg")  # A new fragment alone would load nothing.
        self._page.goto(self._case.url)
        self._user.plan([])
        self._user.rest()
        self._fill_in(fill)

    def _fill_in(self, fill: Step | None) -> None:
        if fill:
            fill()
            self._user.rest()
        self._user.plan(self._routes)

    def _fill_and_edit(self) -> None:
        for step in (self._case.fill, self._case.edit):
            (step or _nothing)()

    def _lose_response(self, done: Outcome) -> None:
        self._user.plan(self._routes, {done.view.writes[0]["route"]: [LOST_RESPONSE]})
        self._expect_doubt(self._user.press(self._case.press), done)
        self._system.settle()

    def _begin_again(self) -> View:
        self._user.close_dialogs()
        if self._user.rest().path != self._case.url.split("?")[0].split("#")[0]:
            self._page.goto(self._case.url)
        (self._case.again or self._fill_and_edit)()
        self._user.rest()
        return self._user.press(self._case.press)

    def _history(self) -> list[str]:
        return [*HISTORY, *self._case.history]

    def _outcome(self, view: View) -> Outcome:
        return Outcome(view, self._system.ask("changes", START))

    def _differences(self, expected: Outcome, found: Outcome, more: Collection[str] = ()) -> str:
        left_out = [*ALWAYS, *self._case.repeated, *more]
        return self._comparison.differences(expected.changes, found.changes, left_out)

    def _says_the_same(self, first: View, second: View) -> bool:
        return self._comparison.plain_words(first.words) == self._comparison.plain_words(
            second.words
        )

    def _expect_success(
        self, outcome: Outcome, routes: list[str], what: str = "The undisturbed run"
    ) -> None:
        is_claimed = any(write["route"] in routes for write in outcome.view.writes)
        assert is_claimed, f"{what} performs another action than {routes}.\n{outcome.view}"
        is_accepted = outcome.view.writes[-1].get("status") in range(200, 300)
        assert is_accepted, f"{what} fails.\n{outcome.view}"

    def _expect_same_after_reload(self, view: View) -> None:
        __tracebackhide__ = True
        if self._case.until_reload:
            return
        self._case.deselect()
        if differences := differences_from_reload(self._page):
            lines = [f"  {line}" for line in differences]
            raise AssertionError("\n".join(["A reload changes the screen:", *lines, str(view)]))

    def _expect_no_remains(self, screen_before: str, view: View) -> None:
        __tracebackhide__ = True
        changes = self._system.ask("changes", BEFORE_PRESS)
        remains = stored_remains(changes, [*ALWAYS, *AFTER_UNDO, *self._case.remaining])
        if not self._case.new_lines:
            remains += shown_remains(screen_before, self._user.read_screen())
        if remains:
            lines = [f"  {line}" for line in remains]
            raise AssertionError("\n".join(["After the undo, this remains:", *lines, str(view)]))

    def _expect_doubt(self, view: View, done: Outcome) -> None:
        is_warning = view.messages and not self._says_the_same(view, done.view)
        assert is_warning, f"The page does not say that it got no answer.\n{view}"

    def _expect(
        self,
        disturbance: str,
        expected: Outcome,
        view: View,
        left_out: Collection[str] = (),
        or_says: str = "",
    ) -> None:
        __tracebackhide__ = True
        faults = []
        if differences := self._differences(expected, self._outcome(view), left_out):
            faults.append(f"What is stored differs from the undisturbed run:\n{differences}")
        says_other_truth = or_says and any(or_says in message for message in view.messages)
        if not (says_other_truth or self._says_the_same(view, expected.view)):
            faults.append(f"The undisturbed run said {expected.view.words}.")
        if faults:
            raise AssertionError("\n".join([f"After {disturbance}:", *faults, str(view)]))
