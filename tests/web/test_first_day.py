"""The first day of an empty installation: from `samtal setup` to a branch's officers."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from tests import fork_server
from tests.conftest import System
from tests.secret_mail import invitation_sent_to
from tests.web.conftest import add_authenticator, check, new_page
from tests.web.test_doors import click, row_of
from tests.web.test_posts import BELOW, OWN, choose_member

pytestmark = pytest.mark.long

REGISTER = """name,email,unit,joined_on,source
Petra Partsson,petra@example.org,0180,2010-03-01,import
Dan Distriktsson,dan@example.org,1281,2012-03-01,import
Karin Kommunsson,karin@example.org,1280,2014-03-01,import
Maja Medlemsson,maja@example.org,1280,2016-03-01,import
Viktor Verksson,viktor@example.org,1280,2018-03-01,import
"""


@pytest.fixture
def empty(tmp_path: Path) -> Iterator[System]:
    running = fork_server.start(SERVICES, tmp_path)
    yield System(dict.fromkeys(SERVICES, running), "embedded")
    running.close()


@pytest.fixture
def new_device(browser: Browser, empty: System) -> Iterator[Callable[[], Page]]:
    """Opens a person's own browser, which can keep passkeys."""
    with ExitStack() as stack:

        def open_device() -> Page:
            desk = {"width": 1280, "height": 800}
            page = stack.enter_context(new_page(browser, empty, viewport=desk))
            add_authenticator(page)
            return page

        yield open_device


def create_passkey(page: Page, link: str, post: str) -> Page:
    page.goto(link)
    expect(page.get_by_role("main")).to_contain_text(post)
    click(page, "Skapa nyckel")
    expect(page.get_by_role("navigation", name="Meny")).to_be_visible()
    return page


def accept_invitation(page: Page, system: System, address: str, post: str) -> Page:
    return create_passkey(page, f"/start#i={invitation_sent_to(system, address)}", post)


def follow(page: Page, name: str) -> None:
    page.get_by_role("link", name=name, exact=True).click()


def fill_vacancy(page: Page, vacancy: str, name: str, rights: str) -> None:
    click(page, f"Utse: {vacancy}")
    dialog = choose_member(page, name)
    expect(dialog).to_contain_text(f"{name} får {rights}")
    expect(dialog).to_contain_text(f"Inbjudan går till {name.split(maxsplit=1)[0].lower()}@")
    click(dialog, "Utse")
    expect(page.locator(".notice")).to_contain_text(f"{name} är nu")


def set_up_party(page: Page, system: System, home: Path) -> None:
    page.goto("/")
    expect(page.get_by_text("samtal setup")).to_be_visible()
    env, register = system.running["access"].env, home / "register.csv"
    options = ["--name", "Petra Partsson", "--email", "petra@example.org", "--branch", "Stockholm"]
    link = fork_server.samtal(["setup", *options], home, env).stdout.strip()
    register.write_text(REGISTER, "utf-8")
    assert "4 created" in fork_server.samtal(["import", "members", str(register)], home, env).stdout
    create_passkey(page, link, "Ordförande i hela partiet")


def appoint_officers(chair: Page) -> None:
    follow(chair, "Uppdrag")
    fill_vacancy(chair, "Medlemsansvarig", "Maja Medlemsson", "se namn, telefon och e-post")
    fill_vacancy(chair, "Verksamhetsansvarig", "Viktor Verksson", "planera möten")
    expect(row_of(chair, OWN, "Viktor Verksson")).to_contain_text("Inbjuden")


def sign_in_and_lose_post(officer: Page, chair: Page, system: System) -> None:
    click(officer, "Logga ut")
    click(officer, "Logga in med nyckel")
    menu = officer.get_by_role("navigation", name="Meny").get_by_role("link")
    entries = ["Översikt", "Mål", "Medlemmar", "Utskick", "Möten", "Samtalskampanj", "Årsplan"]
    expect(menu).to_have_text(entries)

    chair.reload()
    expect(row_of(chair, OWN, "Viktor Verksson")).to_contain_text("Har nyckel")
    click(chair, "Avsluta: Viktor Verksson")
    click(chair.get_by_role("dialog"), "Avsluta uppdraget")
    expect(row_of(chair, OWN, "Verksamhetsansvarig")).to_contain_text("Vakant")
    system.settle()
    follow(officer, "Möten")
    expect(officer.locator("h1")).to_have_text("Du har inte behörighet till den här sidan")
    expect(menu).to_have_count(0)


def read_log(page: Page) -> None:
    follow(page, "Logg")
    for sentence, actor in {
        "Petra Partsson utsågs till ordförande i hela partiet.": "Driften",
        "Petra Partsson skapade en nyckel för hela partiet.": "Petra Partsson",
        "Dan Distriktsson utsågs till ordförande i Skåne.": "Petra Partsson",
        "Dan Distriktsson fick en inbjudan till Skåne.": "Samtal",
        "Karin Kommunsson utsågs till ordförande i Malmö.": "Dan Distriktsson",
        "Maja Medlemsson utsågs till medlemsansvarig i Malmö.": "Karin Kommunsson",
        "Viktor Verksson skapade en nyckel för Malmö.": "Viktor Verksson",
        "Viktor Verksson slutade som verksamhetsansvarig i Malmö.": "Karin Kommunsson",
    }.items():
        expect(row_of(page, "Logg", sentence).get_by_role("cell").first).to_contain_text(actor)
    check(page)


def test_chairs_and_officers_are_appointed_and_sign_in(
    empty: System, new_device: Callable[[], Page], tmp_path: Path
) -> None:
    party = new_device()
    set_up_party(party, empty, tmp_path)
    follow(party, "Uppdrag")
    expect(party.get_by_text("samtal mailbox")).to_be_visible()
    click(party, "Avsluta: Petra Partsson")
    click(party.get_by_role("dialog"), "Avsluta uppdraget")
    expect(party.get_by_role("alert")).to_contain_text("Partiet måste ha en ordförande")
    click(party, "Avbryt")
    fill_vacancy(party, "Ordförande, Skåne", "Dan Distriktsson", "göra allt i Skåne")
    expect(row_of(party, BELOW, "Dan Distriktsson")).to_contain_text("Inbjuden")

    district = accept_invitation(new_device(), empty, "dan@example.org", "Ordförande i Skåne")
    follow(district, "Uppdrag")
    fill_vacancy(district, "Ordförande, Malmö", "Karin Kommunsson", "göra allt i Malmö")
    branch = accept_invitation(new_device(), empty, "karin@example.org", "Ordförande i Malmö")
    appoint_officers(branch)
    officer = accept_invitation(new_device(), empty, "viktor@example.org", "Verksamhetsansvarig")
    sign_in_and_lose_post(officer, branch, empty)

    read_log(party)
    follow(party, "Mål")
    for goal, value in {"members_total": 5, "welcome_officers": 1, "programme_officers": 0}.items():
        expect(party.locator(f"[data-goal={goal}] .figure b")).to_have_text(str(value))
