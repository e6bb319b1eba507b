"""Stories 1, 3 and 6 in an empty installation of the Irish programme, which shows nothing Swedish.

Everything is done in the browser, since the other tests' shortcuts know the Swedish programme.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import timedelta
from io import BytesIO
from pathlib import Path

import pytest
import zxingcpp
from PIL import Image
from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from infra.localisation.clock import today
from tests.conftest import System
from tests.support import process
from tests.support.secret_mail import (
    code_sent_to,
    invitation_sent_to,
    joining_code_sent_to,
    texts_sent_to,
)
from tests.web.conftest import DESK, add_authenticator, expect_on_board, new_page
from tests.web.steps.mailbox import wait_for_mail
from tests.web.stories.leftovers import Leftovers

pytestmark = pytest.mark.extended

REGISTER = """Member number,Name,E-mail,Telephone,Eircode,County,Joined,Interests
1,Aoife Byrne,aoife@example.org,085 012 3451,D02 X285,Dublin South,2019-03-01,rail
2,Declan Walsh,declan@example.org,085 012 3452,V94 T9PX,Limerick,2020-03-01,fares
3,Niamh Kelly,niamh@example.org,085 012 3453,H91 TK33,Galway,2021-03-01,buses
4,Eoin Murphy,eoin@example.org,085 012 3454,H91 E2K3,Galway,2022-03-01,buses
5,Orla Ryan,orla@example.org,085 012 3455,H91 CF50,Galway,2023-03-01,cycling
"""
PEOPLE = ("aoife", "declan", "niamh", "eoin", "orla", "sean")
TEMPLATE = "Where should the bus go?"


@dataclass
class Visitor:
    """A person's browser. The page is searched for leftovers before each click."""

    page: Page
    leftovers: Leftovers

    def click(self, name: str, role: str = "button") -> None:
        within = self.page.locator("body:not(:has(dialog[open])), dialog[open]")
        target = within.get_by_role("link" if role == "link" else "button", name=name, exact=True)
        expect(target.first).to_be_visible()
        self.leftovers.read_page(self.page)
        target.first.click()

    def fill(self, values: dict[str, str]) -> None:
        within = self.page.locator("body:not(:has(dialog[open])), dialog[open]")
        for label, value in values.items():
            labelled = within.get_by_label(re.compile(rf"^\s*{re.escape(label)}\b"))
            labelled.and_(within.locator("input")).first.fill(value)

    def save(self, button: str, notice: str) -> None:
        self.click(button)
        expect(self.page.locator(".toast")).to_contain_text(notice)

    def appoint(self, vacancy: str, name: str) -> None:
        self.click(f"Appoint: {vacancy}")
        self.page.get_by_role("dialog").get_by_role("searchbox").fill(name)
        self.page.get_by_role("dialog").get_by_role("button", name=name).click()
        self.save("Appoint", f"{name} is now")


@dataclass
class Installation:
    system: System
    browser: Browser
    home: Path
    leftovers: Leftovers = field(default_factory=Leftovers)

    @contextmanager
    def visit(self, address: str) -> Iterator[Visitor]:
        """The browser asks for Swedish, which the programme does not have."""
        with new_page(self.browser, self.system) as page:
            page.goto(address)
            yield Visitor(page, self.leftovers)

    @contextmanager
    def create_passkey(self, link: str, role: str) -> Iterator[Visitor]:
        with self.visit(link) as officer:
            officer.page.set_viewport_size(DESK)
            add_authenticator(officer.page)
            expect(officer.page.get_by_role("main")).to_contain_text(role)
            officer.click("Create a passkey")
            expect(officer.page.get_by_role("navigation", name="Menu")).to_be_visible()
            yield officer

    def invitation_of(self, person: str) -> str:
        return f"/start#i={invitation_sent_to(self.system, f'{person}@example.org')}"

    def set_up(self) -> str:
        options = ["--name=Aoife Byrne", "--email=aoife@example.org", "--branch=Dublin South"]
        env = self.system.running["access"].env
        return process.samtal(["setup", *options], self.home, env).stdout.strip()


@pytest.fixture
def ireland(browser: Browser, tmp_path: Path) -> Iterator[Installation]:
    # The fork server has already read the Swedish programme.
    running = process.start(SERVICES, tmp_path, {"SAMTAL_PROGRAMME": "ireland"})
    yield Installation(System(dict.fromkeys(SERVICES, running), "embedded"), browser, tmp_path)
    running.close()


def follow_checklist(leader: Visitor, ireland: Installation) -> None:
    def next_step(done: int, link: str) -> None:
        ireland.system.settle()
        leader.page.goto("/")
        expect(leader.page.locator(".all-steps")).to_contain_text(f"{done} of 7 steps done")
        leader.click(link, "link")

    # units.csv has given the name.
    next_step(1, "Import a file")
    (ireland.home / "register.csv").write_text(REGISTER, "utf-8")
    leader.page.get_by_label("File of members").set_input_files(ireland.home / "register.csv")
    leader.click("Upload")
    expect(leader.page.get_by_label("Telephone", exact=True)).to_have_value("phone")
    leader.click("Preview the result")
    expect(leader.page.get_by_role("main")).to_contain_text("New: 4. Changed: 1. Ended: 0.")
    leader.click("Import 5 rows")
    expect(leader.page.get_by_role("dialog")).to_be_visible()
    leader.click("Import")
    expect(leader.page.get_by_role("heading", name="The file is imported")).to_be_visible()

    next_step(2, "State the fee")
    leader.page.locator("[name=fee_text]").fill("20 euro a year")
    leader.save("Save", "The settings are saved.")

    next_step(3, "Set the address")
    leader.click("Set an address")
    leader.fill({"E-mail address": "office@example.org"})
    leader.save("Save", "The contact address is saved.")

    next_step(4, "Review the text")
    leader.click("Publish")
    leader.save("Publish the version", "Version 2 is published.")

    next_step(5, "Appoint the convenor")
    leader.appoint("Convenor, West", "Declan Walsh")

    # East also has a member, so the step is not done until East has a convenor too.
    next_step(5, "Set targets")
    leader.page.locator("[name=public_meetings]").fill("80")
    leader.save("Save", "The targets are saved.")


def plan_ten_weeks(officer: Visitor) -> None:
    """Plan weekly activities from tomorrow, and invite to the first."""
    page = officer.page
    page.goto("/activities")
    officer.click("Plan an activity")
    page.get_by_role("dialog").get_by_label("Template").select_option(label=TEMPLATE)
    page.get_by_label("Repeat").select_option("week")
    officer.fill({"Day": str(today() + timedelta(days=1)), "Place": "The library"})
    officer.save("Save", "10 activities are planned")
    page.goto("/activities")
    officer.click(TEMPLATE, "link")
    officer.click("Invite")
    page.get_by_label("Interest").select_option("buses")
    expect(page.get_by_text("2 members will get it")).to_be_visible()
    officer.save("Send invitation", "on its way to 2 people")


def show_code_at_door(officer: Visitor, ireland: Installation) -> str:
    """Return the address in the QR code that a volunteer shows after a conversation."""
    officer.page.goto("/doors")
    officer.click("New area")
    officer.fill(
        {"Name": "Salthill", "Address": "1 Quay Road", "Floors": "1", "Doors per floor": "2"}
    )
    officer.save("Save the area", "Salthill is saved")
    officer.click("Start the canvass")
    expect(officer.page.get_by_role("dialog")).to_be_visible()
    officer.click("Start the canvass")
    expect(officer.page.get_by_role("img", name="Code with the link")).to_be_visible()
    link = officer.page.get_by_role("dialog").get_by_role("textbox").input_value()
    with ireland.visit(link) as phone:
        phone.click("Start")
        expect(phone.page.get_by_role("heading", name="Salthill")).to_be_visible()
        phone.click("Conversation")
        expect(phone.page.locator("h1")).to_have_text("1 conversation today")
        phone.click("Wants to know more")
        expect(phone.page.get_by_role("dialog").get_by_role("img")).to_be_visible()
        [code] = zxingcpp.read_barcodes(Image.open(BytesIO(phone.page.screenshot())))
        ireland.leftovers.read_text(code.text, "the code at the door")
        return str(code.text)


def sign_up(visitor: Visitor) -> None:
    visitor.click(f"See all 10 dates: {TEMPLATE}", "link")
    visitor.fill({"Name": "Sean Doyle", "Telephone": "085 012 3456"})
    visitor.page.get_by_label("may store my details").check()
    visitor.click("I'm coming")
    expect(visitor.page.locator("h1")).to_contain_text("See you")


def hold_activity(officer: Visitor) -> None:
    """The clock cannot be moved to the day of the activity, so the activity moves."""
    page = officer.page
    page.goto("/activities")
    officer.click(TEMPLATE, "link")
    officer.click("Change")
    officer.fill({"Day": str(today()), "From": "00:00", "To": "00:01"})
    officer.save("Save", "is changed.")
    officer.click("Who came?")
    page.get_by_role("checkbox", name="Sean Doyle").check()
    officer.save("Save: 1 came", "1 came")
    officer.click("Correct attendance")
    officer.fill({"Guests": "4"})
    officer.save("Save: 5 came", "5 came")


def join(visitor: Visitor, system: System) -> None:
    page = visitor.page
    page.get_by_role("link", name="Become a member").click()
    expect(page.get_by_label("County where you live")).to_have_value("galway")
    # If the script prefilled a field in the middle of `fill`, the text would be doubled.
    expect(page.locator("[data-started]")).to_be_visible()
    visitor.fill({"First and last name": "Sean Doyle", "E-mail": "sean@example.org"})
    visitor.fill({"Date of birth": "2004-03-17"})
    expect(page.get_by_label("Trade union")).to_have_count(0)
    page.get_by_label("I want to join, and the movement may store my details.").check()
    visitor.click("Join")
    visitor.fill({"Twelve-digit code": joining_code_sent_to(system, "sean@example.org")})
    visitor.click("Join")
    expect(page.locator("h1")).to_have_text("Welcome as a member!")


def sign_in(member: Visitor, system: System) -> None:
    """Joining has signed the member in on this browser."""
    member.page.context.clear_cookies()
    member.page.goto("/")
    member.fill({"E-mail address": "sean@example.org"})
    member.click("Send a code")
    member.fill({"Code": code_sent_to(system, "sean@example.org")})
    member.page.get_by_label("Code").press("Enter")
    expect(member.page.locator("h1")).to_contain_text("Sean")


def meet_and_join(officer: Visitor, ireland: Installation) -> None:
    plan_ten_weeks(officer)
    with ireland.visit(show_code_at_door(officer, ireland)) as visitor:
        sign_up(visitor)
        ireland.system.settle()
        hold_activity(officer)
        join(visitor, ireland.system)
        ireland.leftovers.follow_links(visitor.page, "/meet-us", "/join")
        sign_in(visitor, ireland.system)
        screens = ireland.leftovers.follow_links(visitor.page, "/me")
        assert {"/me/calendar", "/me/help", "/me/details"} <= screens


@pytest.mark.story(1)
@pytest.mark.story(3)
@pytest.mark.story(6)
def test_irish_installation_runs_three_stories_without_anything_swedish(
    ireland: Installation,
) -> None:
    system = ireland.system
    leftovers = ireland.leftovers
    invitation_of = ireland.invitation_of
    with ireland.create_passkey(ireland.set_up(), "Convenor in the whole movement") as leader:
        follow_checklist(leader, ireland)
        with ireland.create_passkey(invitation_of("declan"), "Convenor in West") as region:
            region.page.goto("/roles")
            region.appoint("Convenor, Galway", "Niamh Kelly")
        with ireland.create_passkey(invitation_of("niamh"), "Convenor in Galway") as group:
            group.page.goto("/roles")
            group.appoint("Events lead, Galway", "Eoin Murphy")
            with ireland.create_passkey(invitation_of("eoin"), "Events lead in Galway") as officer:
                meet_and_join(officer, ireland)
            system.settle()
            assert "/members/*" in leftovers.follow_links(group.page, "/")

        leader.page.goto("/")
        ranking = leader.page.get_by_role("list", name="New members")
        expect(ranking.get_by_role("link", name="West", exact=True)).to_be_visible()
        expect(leader.page.locator(".map")).to_have_count(0)
        expect_on_board(leader.page, system, new_members=1, public_meetings=1)
        expect(leader.page.locator("[data-goal=public_meetings]")).to_contain_text("of 80")
        # One goal has no row, since the only new member can still be called in time.
        expect(leader.page.locator("[data-goal]")).to_have_count(6)
        assert {"/settings", "/annual-report", "/units/*"} <= leftovers.follow_links(
            leader.page, "/"
        )

    wait_for_mail(system, "sean@example.org", "Welcome")
    wait_for_mail(system, "eoin@example.org", TEMPLATE)
    for person in PEOPLE:
        texts = texts_sent_to(system, f"{person}@example.org")
        leftovers.read_text("\n".join(texts), f"mail to {person}")
    assert leftovers.places == {}
