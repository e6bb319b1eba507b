"""The steps by which an activity gets its leader, and the leader ticks who came."""

from playwright.sync_api import Page, expect


def offer_to_lead(page: Page, *topics: str) -> None:
    page.goto("/me/help")
    page.get_by_role("button", name="Erbjud dig att leda möten").click()
    for topic in topics:
        page.get_by_role("dialog").get_by_label(topic, exact=True).check()
    page.get_by_role("dialog").get_by_role("button", name="Spara").click()
    expect(page.get_by_text("Ditt erbjudande är sparat.")).to_be_visible()


def choose_representative(page: Page, name: str) -> None:
    """In the open form of an activity, search all districts."""
    page.get_by_role("button", name="Hitta en folkvald").click()
    dialog = page.get_by_role("dialog", name="Hitta en folkvald")
    dialog.get_by_label("Distrikt").select_option(label="Alla")
    dialog.get_by_role("button", name=name).click()
    expect(page.locator(".leader-field")).to_contain_text(name)


def choose_member(page: Page, name: str) -> None:
    """In the open form of an activity."""
    page.get_by_role("button", name="Välj en medlem").click()
    dialog = page.get_by_role("dialog", name="Välj en medlem")
    dialog.get_by_role("searchbox").fill(name)
    dialog.get_by_role("button", name=name).click()
    expect(page.locator(".leader-field")).to_contain_text(name)


def accept_to_lead(page: Page, title: str, *, is_public: bool = False) -> None:
    page.goto("/me")
    page.get_by_role("button", name=f"Svara: {title}").click()
    if is_public:
        page.get_by_label("Visa mitt namn på den öppna sidan").check()
    page.get_by_role("button", name="Ja, jag leder").click()
    expect(page.get_by_text("Tack! Du leder mötet.")).to_be_visible()
    expect(page.get_by_role("dialog")).to_have_count(0)


def tick_who_came(page: Page, ticks: dict[str, bool], others: int = 0) -> None:
    """The activity must have begun. The members who signed up are ticked at first."""
    page.goto("/me")
    page.get_by_role("link", name="Bocka av vilka som kom").click()
    for name, came in ticks.items():
        page.get_by_role("checkbox", name=name).set_checked(came)
    page.get_by_label("Andra som kom").fill(str(others))
    page.get_by_role("button", name="Spara närvaron").click()
    expect(page.get_by_text("Närvaron är sparad.")).to_be_visible()
