"""One random sequence: two evenings with two phones and an officer, whose steps a seed chooses."""

import re
from collections.abc import Callable, Sequence
from datetime import datetime, timedelta
from random import Random

from playwright.sync_api import BrowserContext

from infra.localisation import clock
from tests.conftest import System
from tests.web.phone import ALL_SENT
from tests.web.volunteer.generated.figures import check_figures
from tests.web.volunteer.generated.model import Model, Report
from tests.web.volunteer.generated.officer import Officer
from tests.web.volunteer.generated.oracle import MAX_WAIT, Oracle
from tests.web.volunteer.generated.phones import VOLUNTEER_PAGE, Line, Phone

STEPS_PER_EVENING = 25
EVENING = timedelta(hours=17)
OUTCOMES = {
    "Samtal": "conversation",
    "Ingen öppnade": "no_answer",
    "Kom tillbaka": "return_later",
    "Tackade nej": "declined",
}
SAVE = re.compile(r"Spara (\d+) samtal")
WHOLE_FLOOR = re.compile(r"Ingen öppnade på våning (\d+)")
BAD_LINES: list[Line] = ["none", "slow_requests", "slow_replies", "lost_replies"]
KEEP_PAGE_OPEN = "Stäng inte sidan"

CONTROL_WEIGHTS = {
    "Samtal$": 12,
    "Spara": 8,
    "Ångra|Hämta område|Tillbaka|Börja|Stäng|Avbryt|Skicka|Vad ville": 7,
    "Våning.*(klar|kom tillbaka)": 5,
    "Ingen öppnade|Kom tillbaka|Tackade nej|Antal|Meny|Klar|Ämne": 3,
    "Logga ut|Byt telefon|English|Integritetspolicy": 15,
}
"""How often a control is chosen, by the beginning of its name. Any other control has weight 1."""


class Canvass:
    """Runs a sequence. A method in `PHONE_ACTIONS` does nothing if it is not possible just now."""

    def __init__(
        self, seed: int, system: System, contexts: Sequence[BrowserContext], start: datetime
    ) -> None:
        self.steps: list[str] = []
        self._random = Random(seed)
        self._server = system.running["campaign"]
        self._server.advance_clock(start)
        self._evening_start = start
        self._model = Model()
        self._now = start
        self._officer = Officer(system, self._random, self._model, lambda: self._now)
        self._oracle = Oracle(self._model, self._officer, start)
        self._phones = [
            Phone(name, context, self._oracle, is_suspending=self._random.random() < 0.5)
            for name, context in zip(("Anna", "Bo"), contexts, strict=True)
        ]

    @property
    def now(self) -> datetime:
        return self._now

    def run(self) -> None:
        anna = self._phones[0]
        share_of_bo = self._random.choice([0, 0, 0.4])
        # Sequences that leave out some actions and favour others reach more unusual states.
        weights = {
            action: weight * self._random.choice([0, 1, 1, 3])
            for action, weight in (PHONE_ACTIONS | OFFICER_ACTIONS).items()
        }
        weights |= {action: PHONE_ACTIONS[action] for action in IN_EVERY_SEQUENCE}
        self._run_evening(weights, share_of_bo)
        self._pass_night()
        self._run_evening(weights, share_of_bo)
        for phone in self._phones:
            if phone.loads:
                self._step(phone, Canvass.get_coverage_and_return)
        if self._random.random() < 0.7:
            self._step(anna, Officer.void_row)
        check_figures(self._model, self._officer, self._oracle.days)

    def _run_evening(self, weights: dict[Callable[..., None], float], share_of_bo: float) -> None:
        anna, bo = self._phones
        self._step(anna, Canvass.join)
        present = {anna}
        for _ in range(STEPS_PER_EVENING):
            phone = bo if self._random.random() < share_of_bo else anna
            [action] = self._random.choices(list(weights), list(weights.values()))
            self._step(phone, action if phone in present else Canvass.join)
            present.add(phone)

    def _pass_night(self) -> None:
        """Anna's last taps often stay on her phone until the next evening."""
        anna = self._phones[0]
        if self._random.random() < 0.5:
            self._step(anna, Canvass.lose_coverage)
            for _ in range(2):
                self._step(anna, Canvass.save_conversation)
        if self._random.random() < 0.5:
            self._step(anna, Canvass.end_canvass)
        self._step(anna, Canvass.wait_until_next_evening)
        self._step(anna, Officer.begin_second_evening)
        if anna.line != "good":
            self._step(anna, Canvass.change_line)

    def _step(self, phone: Phone, action: Callable[..., None]) -> None:
        self._oracle.step += 1
        owner = action.__qualname__.partition(".")[0]
        actor = "Officer" if owner == "Officer" or action in OFFICER_ACTIONS else phone.name
        self.steps.append(f"{self._oracle.step:3} {self._now:%d %T} {actor}: {action.__name__}")
        if owner == "Officer":
            action(self._officer)
        else:
            action(self, phone)
        for checked_phone in self._phones:
            self._oracle.check_phone(checked_phone)

    def _describe(self, detail: object) -> None:
        self.steps[-1] += f" ({detail})"

    def describe_screens(self) -> str:
        return "\n".join(f"{phone.name} sees {phone.screen}" for phone in self._phones)

    def close(self) -> None:
        for phone in self._phones:
            phone.switch_off()

    # Time

    def _pass_time(self, duration: timedelta) -> None:
        self._now += duration
        self._oracle.now = self._now
        self._oracle.days.add(clock.day_of(self._now))
        self._server.advance_clock(self._now)
        for phone in self._phones:
            phone.pass_time()

    def wait(self, _: Phone) -> None:
        seconds = self._random.choice([3, 6, 16, 25, 30])
        self._describe(f"{seconds} s")
        self._pass_time(timedelta(seconds=seconds))

    def wait_until_tokens_expire(self, _: Phone) -> None:
        for _minute in range(11):
            self._pass_time(timedelta(minutes=1))

    def take_a_break(self, _: Phone) -> None:
        """Everybody pockets their phone. One break may outlast the canvass by over a week."""
        lengths = [timedelta(minutes=20)] * 6
        if self._now - self._evening_start < timedelta(hours=2):
            lengths += [timedelta(hours=2), timedelta(days=1), timedelta(days=8)]
        length = self._random.choice(lengths)
        self._describe(length)
        self._pocket_phones(length)

    def wait_until_next_evening(self, _: Phone) -> None:
        tomorrow = clock.day_of(self._now) + timedelta(days=1)
        self._evening_start = clock.local_midnight(tomorrow) + EVENING
        self._pocket_phones(self._evening_start - self._now)

    def _pocket_phones(self, duration: timedelta) -> None:
        for phone in self._phones:
            self.hide(phone)
        self._pass_time(duration)

    def end_canvass(self, _: Phone) -> None:
        """The minute keeps earlier taps before the end, although the server's clock runs on."""
        self._pass_time(timedelta(minutes=1))
        self._officer.end_canvass()

    # The page's controls

    def use_control(self, phone: Phone) -> None:
        self._pass_time(timedelta(seconds=1))
        if not phone.screen.controls:
            self._return_to_page(phone)
            return
        names = phone.screen.controls
        [index] = self._random.choices(range(len(names)), [_weight_of(name) for name in names])
        self._use(phone, index)

    def save_conversation(self, phone: Phone) -> None:
        self._pass_time(timedelta(seconds=1))
        self._use_if_shown(phone, "Samtal|Spara .*")

    def talk_elsewhere(self, phone: Phone) -> None:
        """Single random controls seldom get as far as a saved conversation in another arena."""
        self._pass_time(timedelta(seconds=1))
        for name in ("Samtal på annan plats", "Var", SAVE.pattern):
            self._use_if_shown(phone, name)

    def _use_if_shown(self, phone: Phone, pattern: str) -> None:
        for index, name in enumerate(phone.screen.controls):
            if re.fullmatch(pattern, name):
                self._use(phone, index)
                return

    def _use(self, phone: Phone, index: int) -> None:
        name = phone.screen.controls[index]
        agrees = self._random.random() < 0.8
        value = self._value_for(name)
        at_door = f" at {phone.screen.selected}" if name in OUTCOMES and phone.screen.doors else ""
        self._describe(name + at_door)
        is_tap = self._note_tap(phone, name)
        loads = phone.loads
        phone.use(index, value, agrees=agrees)
        if name == "Integritetspolicy" and phone.can_send_at_once:
            self._oracle.check_sent(phone, before=self._now)
        may_repeat = (is_tap or name == "Hämta område") and phone.loads == loads
        if may_repeat and name in phone.screen.controls and self._random.random() < 0.2:
            self._describe("twice")
            phone.use(phone.screen.controls.index(name))

    def _value_for(self, name: str) -> object:
        if name == "Antal":
            return self._random.choice([2, 5, 200, 300])
        return "Fler bussar." if name.startswith("Vad ville") else self._random.randrange(12)

    def _note_tap(self, phone: Phone, name: str) -> bool:
        """Tell the model what a button means, by what the screen shows. True if it saves."""
        screen = phone.screen
        tap = (phone.name, self._oracle.step, self._now)
        place = (self._oracle.assignment_of(phone), screen.area)
        reports = []
        if match := SAVE.fullmatch(name):
            reports = [Report(*tap, int(match[1]))]
        elif outcome := OUTCOMES.get(name):
            conversations = int(outcome == "conversation")
            reports = [Report(*tap, conversations, outcome, *place, screen.selected or None)]
            if screen.doors.get(screen.selected, "open") != "open":
                self._model.correct(reports[0])
        elif match := WHOLE_FLOOR.fullmatch(name):
            reports = [
                Report(*tap, 0, "no_answer", *place, door)
                for door, mark in screen.doors.items()
                if mark == "open" and door.split(".")[1] == match[1]
            ]
        elif name == "Ångra":
            self._model.undo(*tap)
        if reports:
            self._model.tap(reports)
        return bool(reports)

    # Joining, leaving and returning

    def join(self, phone: Phone) -> None:
        """Scan the code and begin. The second phone may instead continue as the first volunteer."""
        first = self._phones[0]
        if phone.loads:
            self.join_again(phone)
            return
        code = phone is not first and self._random.random() < 0.5 and first.ask_for_code()
        phone.open_tab(self._link_url())
        if code and phone.front:
            self._oracle.note_pairing_code(code, first)
            self._describe("with Anna's code")
            phone.run(phone.front, "pair", code)
        elif "Börja" in phone.screen.controls:
            phone.use(phone.screen.controls.index("Börja"))

    def _link_url(self) -> str:
        return f"/start#k={self._officer.link.token}"

    def scan_code_again(self, phone: Phone) -> None:
        self._open_tab(phone, self._link_url())

    def open_second_tab(self, phone: Phone) -> None:
        self._open_tab(phone, VOLUNTEER_PAGE)

    def _open_tab(self, phone: Phone, url: str) -> None:
        if _must_stay(phone):
            return
        self.hide(phone)
        if len(phone.tabs) > 1:
            phone.close(phone.tabs[0])
        phone.open_tab(url)

    def switch_tab(self, phone: Phone) -> None:
        others = [tab for tab in phone.tabs if tab is not phone.front]
        if others and not _must_stay(phone):
            self.hide(phone)
            phone.show(self._random.choice(others))

    def hide(self, phone: Phone) -> None:
        was_on_page = phone.is_on_page
        phone.hide()
        if was_on_page:
            self._oracle.check_sent(phone, before=self._now)

    def close_tab(self, phone: Phone) -> None:
        """Close the page. It has no time to ask for a token, so it can send only if it has one."""
        if not phone.tabs or _must_stay(phone):
            return
        can_send = phone.can_send_at_once
        phone.close(phone.front or phone.tabs[0])
        if can_send:
            self._oracle.check_sent(phone, before=self._now)

    def reload(self, phone: Phone) -> None:
        if phone.front and phone.is_on_page:
            phone.navigate(phone.front, VOLUNTEER_PAGE)

    def _return_to_page(self, phone: Phone) -> None:
        self._describe("returns to the page")
        if not phone.front and phone.tabs:
            phone.show(phone.last_shown if phone.last_shown in phone.tabs else phone.tabs[-1])
        elif phone.front and phone.line != "good":
            phone.set_line("good")
        elif phone.front or self._oracle.is_signed_out(phone):
            self._officer.show_new_code()
            self.join_again(phone)
        else:
            self._open_tab(phone, self._random.choice([VOLUNTEER_PAGE, self._link_url()]))

    # Faults

    def change_line(self, phone: Phone) -> None:
        is_mended = phone.line != "good" and self._random.random() < 0.6
        line: Line = "good" if is_mended else self._random.choice(BAD_LINES)
        self._describe(line)
        phone.set_line(line)

    def lose_coverage(self, phone: Phone) -> None:
        phone.set_line("none")

    def lose_database(self, phone: Phone) -> None:
        is_announced = self._random.random() < 0.5
        phone.run_in_all_tabs("loseDatabase", is_announced)

    def get_coverage_and_return(self, phone: Phone) -> None:
        """End the sequence: with coverage, the page must send all or admit that it is lost."""
        phone.set_line("good")
        if not phone.is_on_page:
            self._return_to_page(phone)
        if not phone.is_on_page:
            self.open_second_tab(phone)
        self._pass_time(MAX_WAIT)
        if self._oracle.is_signed_out(phone):
            self._officer.show_new_code()
            self.join_again(phone)
        if not phone.is_on_page:
            self.open_second_tab(phone)
        if phone.screen.queue == ALL_SENT:
            self._oracle.check_doors_on_server(phone)

    def join_again(self, phone: Phone) -> None:
        self.scan_code_again(phone)
        if "Börja" in phone.screen.controls:
            phone.use(phone.screen.controls.index("Börja"))


def _must_stay(phone: Phone) -> bool:
    """Whether a tab has asked not to be closed. The volunteer then keeps to that tab."""
    return any(tab.screen.says(KEEP_PAGE_OPEN) for tab in phone.tabs)


def _weight_of(name: str) -> int:
    return next((weight for start, weight in CONTROL_WEIGHTS.items() if re.match(start, name)), 1)


PHONE_ACTIONS: dict[Callable[..., None], float] = {
    Canvass.use_control: 100,
    Canvass.talk_elsewhere: 8,
    Canvass.wait: 10,
    Canvass.change_line: 18,
    Canvass.hide: 4,
    Canvass.switch_tab: 5,
    Canvass.lose_database: 4,
    Canvass.close_tab: 3,
    Canvass.take_a_break: 2,
    Canvass.reload: 1,
    Canvass.open_second_tab: 1.5,
    Canvass.scan_code_again: 1.5,
    Canvass.wait_until_tokens_expire: 1,
}
"""Each action with its usual weight."""

IN_EVERY_SEQUENCE = (Canvass.use_control, Canvass.talk_elsewhere, Canvass.change_line)

OFFICER_ACTIONS: dict[Callable[..., None], float] = {
    Officer.take_back_area: 2,
    Officer.report_door: 2,
    Officer.void_row: 3,
    Officer.void_report: 1,
    Canvass.end_canvass: 1,
    Officer.withdraw_phone: 1,
    Officer.show_new_code: 1,
    Officer.end_campaign: 1,
    **dict.fromkeys(
        [
            Officer.correct_report,
            Officer.take_back_areas_of_phone,
            Officer.assign_area,
            Officer.begin_next_round,
            Officer.reopen_area,
            Officer.change_way_of_reporting,
            Officer.remove_doors,
            Officer.delete_area,
            Officer.change_topics,
            Officer.take_area_out_of_campaign,
            Officer.choose_area_for_campaign,
            Officer.rename_and_move_unit,
        ],
        0.5,
    ),
    **dict.fromkeys([Officer.close_unit, Officer.merge_unit], 0.25),
}
