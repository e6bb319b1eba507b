"""The public pages as the server sends them, which is all that a chat app's crawler sees."""

import re
from dataclasses import replace
from datetime import timedelta
from html import unescape
from typing import Any
from uuid import UUID, uuid4, uuid5

import pytest
import requests

from infra.contracts.public_pages import PublicActivities, PublicDetails
from infra.localisation.clock import now, rfc3339, today
from infra.localisation.texts import CATALOGUES
from infra.programme.tree import Node, Tree
from services.access.pages.branding import OrganisationResponse
from services.access.pages.files import load_web_files
from services.access.public_pages.page_choice import choose_page
from services.access.public_pages.rendering import Html, Renderer, next_milestone
from services.access.public_pages.wording import Wording, choose_language
from tests.access.client import ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.images import upload_body

BRANCH = "0330"
"""Knivsta."""

MARKUP = '"><script>alert(1)</script>{0}'


def fetch(system: System, path: str, **headers: str) -> requests.Response:
    return requests.get(system.url("access") + path, headers=headers, timeout=90)


def preview_of(page: requests.Response) -> dict[str, str]:
    tags = re.findall(r'<meta property="og:([\w:]+)" content="([^"]*)">', page.text)
    return {name: unescape(value) for name, value in tags}


def start_petition(
    system: System, title: str, text: str = "Bussen behövs.", unit: str = BRANCH
) -> str:
    body = {"unit": unit, "title": title, "text": text, "recipient": title}
    petition = system.call("POST", "membership", "/petitions", body | {"last_day": str(today())})
    return str(ok(petition)["id"])


def plan(system: System, title: str, path: str = "/activities", **more: Any) -> str:
    start = now() + timedelta(days=2)
    body = {"unit": BRANCH, "kind": "theme_meeting", "title": title, "mode": "physical"}
    body |= {"starts_at": rfc3339(start), "ends_at": rfc3339(start + timedelta(hours=1))}
    return str(ok(system.call("POST", "campaign", path, body | more))["id"])


def test_each_page_has_its_own_preview_with_markup_as_text(embedded: System) -> None:
    titles = {
        f"/upprop/{start_petition(embedded, MARKUP, MARKUP)}": MARKUP,
        f"/mot-oss/{BRANCH}/{plan(embedded, MARKUP, place=MARKUP, description=MARKUP)}": MARKUP,
        f"/mot-oss/{BRANCH}": "Var med och förändra Knivsta",
        f"/bli-medlem/{BRANCH}": "Bli medlem",
    }
    for path, title in titles.items():
        page = fetch(embedded, f"{path}).?fbclid=1&fbclid=2")
        preview = preview_of(page)
        assert preview["title"] == title
        assert preview["url"].endswith(path) is True
        assert title != MARKUP or MARKUP in preview["description"]
        assert re.fullmatch(r"http://.+\.png", preview["image"])
        assert "<script>" not in page.text
        assert "Set-Cookie" not in page.headers
        assert preview_of(fetch(embedded, path, **{"Accept-Language": "en-US"})) == preview


def test_only_the_url_changes_the_language_of_a_preview(embedded: System) -> None:
    for query, title, url_ending in (
        ("", "Bli medlem", BRANCH),
        ("?lang=en", CATALOGUES["en"]["public_pages"]["meet.wish.join"], "?lang=en"),
        ("?lang=xx", "Bli medlem", BRANCH),
    ):
        page = fetch(embedded, f"/bli-medlem/{BRANCH}{query}", **{"Accept-Language": "en-US"})
        assert preview_of(page)["title"] == title
        assert preview_of(page)["url"].endswith(url_ending)
        assert '<html lang="en"' in page.text
        assert page.headers["Vary"] == "Accept-Language, Accept-Encoding"


def test_unknown_and_non_public_things_get_the_same_page(embedded: System) -> None:
    closed = plan(embedded, "Internt", open=False, closed_reason="Bara för medlemmar")
    mistake = plan(embedded, "Felplanerat")
    ok(embedded.call("POST", "campaign", f"/activities/{mistake}/cancel", {"reason": "mistake"}))
    paths = [
        f"/mot-oss/{BRANCH}/{activity_id}" for activity_id in (closed, mistake, uuid4(), "cut")
    ]
    paths += [f"/upprop/{uuid4()}", "/upprop/cut", "/mot-oss/9999"]
    pages = [fetch(embedded, path) for path in paths]
    assert {(page.status_code, page.text) for page in pages} == {(404, pages[0].text)}


def test_closed_petition_and_cancelled_meeting_say_so(embedded: System) -> None:
    petition = start_petition(embedded, "Stängt krav")
    activity = plan(embedded, "Inställd träff")
    ok(embedded.call("POST", "membership", f"/petitions/{petition}/close", {}))
    ok(embedded.call("POST", "campaign", f"/activities/{activity}/cancel", {"reason": "other"}))
    for path, words in (
        (f"/upprop/{petition}", "Uppropet är stängt."),
        (f"/mot-oss/{BRANCH}/{activity}", "Mötet är inställt."),
    ):
        page = fetch(embedded, path)
        assert words in preview_of(page)["description"]
        assert words in page.text.partition("<main>")[2]
        assert "<form" not in page.text


def test_branch_shows_open_petitions_and_one_card_for_a_series(embedded: System) -> None:
    start_petition(embedded, "Öppet krav")
    plan(embedded, "Bokcirkel", "/activities/series", every="week", count=5)
    embedded.settle()
    page = fetch(embedded, f"/mot-oss/{BRANCH.lstrip('0')}").text
    assert page.count("<h3>Bokcirkel</h3>") == 1
    assert "Se alla 5 gånger" in page
    assert "Öppet krav" in page


def test_petition_shows_progress_links_and_updates(embedded: System) -> None:
    petition = start_petition(embedded, "Bussen", "Se https://example.org/buss.")
    ok(embedded.call("PATCH", "membership", f"/petitions/{petition}", {"paper": 412}))
    update = f"/petitions/{petition}/updates"
    ok(embedded.call("POST", "membership", update, {"text": "Regionen har svarat."}))
    page = fetch(embedded, f"/upprop/{petition}", **{"Accept-Language": "en-GB"}).text
    for expected in ("88 to go", 'href="https://example.org/buss"', "Regionen har svarat."):
        assert expected in page
    assert f'<time datetime="{today()}">' in page


def render(renderer: Renderer, address: str, code: str) -> Html:
    method, arguments = choose_page(renderer.tree, address, code, "")
    return method(renderer, *arguments)


def make_renderer(branch: str = BRANCH) -> Renderer:
    units = (("SE", "party", None), (branch, "branch", "SE"))
    tree = Tree(Node(code, "Knivsta", kind, up, None, True, today()) for code, kind, up in units)
    return Renderer(
        wording=Wording("en", load_web_files()),
        preview_wording=Wording("sv", load_web_files()),
        tree=tree,
        organisation=OrganisationResponse(name="Party", colour="#ffd500", logo=None),
        site="https://party.example",
        web_files=load_web_files(),
        ask_campaign=lambda _: PublicActivities(items=[]),
        ask_membership=lambda _: PublicDetails(contact_email="knivsta@example.org"),
    )


@pytest.mark.parametrize("code", ["Norr-1", "norr-1", "NORR-1"])
def test_branch_with_capitals_in_its_code_has_a_page(code: str) -> None:
    assert "knivsta@example.org" in render(make_renderer("Norr-1"), "meet", code).text


def test_branch_loads_few_photographs_at_first(embedded: System) -> None:
    unit = unused_branch()
    for number in range(5):
        owners = {
            "membership": f"/petitions/{start_petition(embedded, f'Krav {number}', unit=unit)}",
            "campaign": f"/activities/{plan(embedded, f'Möte {number}', unit=unit)}",
        }
        for service, path in owners.items():
            ok(embedded.call("PUT", service, f"{path}/picture", upload_body()))
    main = fetch(embedded, f"/mot-oss/{unit}").text.partition("</main>")[0]
    unfolded = re.sub(r"(?s)<details.*?</details>", "", main)
    # With the cover, the logo, the font, the scripts and the page itself, five make 15 requests.
    assert [markup.count("small.jpg") for markup in (main, unfolded)] == [10, 5]
    assert main.count('loading="lazy"') >= 10


def test_page_appears_without_the_service_that_is_down() -> None:
    working = make_renderer()
    no_campaign = replace(working, ask_campaign=lambda _: None)
    no_membership = replace(working, ask_membership=lambda _: None)

    branch = render(no_campaign, "meet", BRANCH).text
    assert "The activities cannot be shown" in branch
    assert "knivsta@example.org" in branch
    assert "No activities are planned" in render(no_membership, "meet", BRANCH).text
    assert "The fee cannot be shown" in render(no_membership, "join", BRANCH).text
    # A 404 would tell a crawler that the page is gone.
    assert no_campaign.render_activity(None, uuid4()).status == 503
    assert no_membership.render_petition(uuid4()).status == 503


@pytest.mark.parametrize(
    ("chosen", "accepted", "language"),
    [
        (None, "", "sv"),
        (None, "*", "sv"),
        (None, "de, sv-FI;q=0.8, en;q=0.5", "sv"),
        (None, "de", "en"),
        ("en", "sv", "en"),
        ("xx", "sv", "sv"),
    ],
)
def test_language_follows_the_reader(chosen: str | None, accepted: str, language: str) -> None:
    assert choose_language(chosen, accepted) == language


def test_milestone_is_always_ahead() -> None:
    counts = (0, 49, 50, 99, 100, 412, 500, 1000)
    assert [*map(next_milestone, counts)] == [50, 50, 100, 100, 250, 500, 1000, 2500]


def test_languages_have_the_same_texts_and_placeholders() -> None:
    first, *others = (
        {
            key: set(re.findall(r"\{\w+\}", str(text)))
            for key, text in catalogue["public_pages"].items()
        }
        for catalogue in CATALOGUES.values()
    )
    assert others == [first]


def test_demo_translates_the_title_of_a_leader() -> None:
    byline = Wording("en", load_web_files(is_demo=True)).byline("Bo Ek, Ledamot i fullmäktige")
    assert byline == "Bo Ek, Member of the council"


def test_spellings_of_a_url_share_one_cache_key() -> None:
    tree = make_renderer().tree
    key = uuid4()
    for address, *spellings in (
        ("join", (BRANCH, ""), ("330", "anything")),
        ("join", ("", ""), ("anything", "else")),
        ("meet", ("unknown", ""), (BRANCH, "cut")),
        ("meet", ("one", str(key)), ("other", key.hex.upper())),
        ("petition", (str(key), ""), (f"-{key}", "anything")),
    ):
        assert len({choose_page(tree, address, *spelling) for spelling in spellings}) == 1


def test_path_cannot_hide_a_page_from_the_gateway(embedded: System) -> None:
    assert "Knivsta" not in fetch(embedded, f"/bli-medlem/{BRANCH}%2F..%2F..%2Fx").text


def test_pages_that_were_taken_down_cannot_be_put_back(embedded: System) -> None:
    unit = unused_branch()
    text = "Förtal"
    petition = start_petition(embedded, text, text)
    texts = {"place": text, "description": text, "other_partners": [text]}
    first = plan(embedded, text, "/activities/series", unit=unit, every="week", count=2, **texts)
    second = uuid5(UUID(first), "1")
    for service, path, body, page, undo in (
        (
            "membership",
            f"/petitions/{petition}",
            {"part": "all"},
            f"/upprop/{petition}",
            ("updates", {"text": text}),
        ),
        ("campaign", f"/activities/{second}", None, f"/mot-oss/{unit}/{first}", ("restore", {})),
    ):
        ok(embedded.call("PUT", service, f"{path}/picture", upload_body()))
        taken_down = ok(embedded.call("POST", service, f"{path}/take-down", body))
        assert ok(embedded.call("POST", service, f"{path}/take-down", body)) == taken_down
        attempts = [
            embedded.call("PATCH", service, path, {"title": text}),
            embedded.call("PUT", service, f"{path}/picture", upload_body()),
            embedded.call("POST", service, f"{path}/{undo[0]}", undo[1]),
        ]
        assert {attempt.status_code for attempt in attempts} == {409}
        assert embedded.call("GET", service, f"{path}/picture/small.jpg").status_code == 404
        shown = fetch(embedded, f"{page}?lang=en")
        assert preview_of(shown)["title"] == "Removed"
        assert text not in shown.text


def test_author_cannot_imitate_a_takedown(embedded: System) -> None:
    petition = f"/petitions/{start_petition(embedded, 'Bussen')}"
    activity = f"/activities/{plan(embedded, 'Möte', unit=unused_branch())}"
    attempts = [
        embedded.call("PATCH", "campaign", activity, {"title": "Removed"}),
        embedded.call("PATCH", "membership", petition, {"title": "Borttaget"}),
        embedded.call("POST", "membership", f"{petition}/updates", {"text": "Borttaget"}),
    ]
    assert {attempt.status_code for attempt in attempts} == {422}
