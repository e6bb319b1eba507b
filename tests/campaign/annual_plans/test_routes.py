"""Tests for the template and annual plan routes."""

from datetime import timedelta
from typing import Any
from uuid import uuid4

from infra.localisation import clock
from tests.campaign.client import Client

Row = dict[str, Any]

TOMORROW = (clock.today() + timedelta(days=1)).isoformat()
NOBODY = "6f1d0f0e-8a37-4d0a-9f39-0d2b2c0c4a11"
LINK = {"title": "Affisch", "url": "https://example.se/affisch"}


def template_body(**changes: Any) -> Row:
    """Build a request body for a template."""
    body = {
        "id": str(uuid4()),
        "unit": "SE",
        "kind": "theme_meeting",
        "title": "Öppet möte om skolan",
        "material": "# Så gör ni",
        "links": [LINK],
    }
    return {**body, **changes}


def annual_plan_body(**changes: Any) -> Row:
    """Build a request body for an annual plan."""
    body = {
        "id": str(uuid4()),
        "unit": "SE",
        "title": "Årshjul",
        "starts_on": "2027-01-01",
        "ends_on": "2030-12-31",
        "phases": [{"name": "Lyssna", "from": "2027-01-01", "to": "2027-12-31"}],
    }
    return {**body, **changes}


def entry_body(template_id: str, **changes: Any) -> Row:
    """Build a request body for an entry."""
    body = {
        "id": str(uuid4()),
        "template_id": template_id,
        "title": "Temamöte i mars",
        "phase": "Lyssna",
        "from": "2027-03-01",
        "to": "2027-03-31",
        "units": ["SE"],
        "unit_kind": "branch",
    }
    return {**body, **changes}


def publish_new_annual_plan(campaign: Client) -> tuple[str, str, Row]:
    """Publish a new annual plan. Return (URL path, entry id, template request body)."""
    template = template_body()
    campaign.create("/templates", template)
    path = f"/annual-plans/{campaign.create('/annual-plans', annual_plan_body())}"
    entry = campaign.create(f"{path}/entries", entry_body(template["id"]))
    status, _ = campaign.post(f"{path}/publish", {})
    assert status == 200
    return path, entry, template


def test_template_can_be_created_versioned_reviewed_and_shared(campaign: Client) -> None:
    body = template_body(unit="1280")
    first, again = (campaign.post("/templates", body) for _ in range(2))
    path = f"/templates/{body['id']}"
    better = {"title": "Bättre", "material": "Ny text", "links": []}
    version = campaign.post(f"{path}/versions", better)
    review = {"unit": "1280", "grade": 4, "text": "Många kom.", "tried_on": "2026-03-01"}
    reviewed = campaign.post(f"{path}/reviews", review)
    foreign = campaign.get(path, unit="0180")
    shared = campaign.post(f"{path}/share", {})
    seen = campaign.get(path, unit="0180")
    old = campaign.get(f"{path}?version=1")
    listed = campaign.get("/templates?unit=0180&shared=true", unit="0180")

    assert first[0] == 201
    assert again[0] == 200
    assert again[1] == first[1]
    assert {name: first[1][name] for name in body} == body
    assert first[1]["version"] == 1
    assert first[1]["grade"] is None
    assert first[1]["reviews"] == 0
    assert version[0] == 201
    assert version[1]["version"] == 2
    assert reviewed[0] == 200
    assert reviewed[1]["version"] == 2
    assert foreign[0] == 403
    assert shared[0] == 200
    assert seen[0] == 200
    assert seen[1]["title"] == "Bättre"
    assert seen[1]["grade"] == 4.0
    assert seen[1]["latest"] == 2
    assert [row["version"] for row in seen[1]["versions"]] == [2, 1]
    assert old[1]["title"] == body["title"]
    assert old[1]["links"] == [LINK]
    assert "material" not in listed[1]["items"][0]
    assert body["id"] in {row["id"] for row in listed[1]["items"]}
    assert campaign.get(f"{path}/reviews")[1]["items"] == [reviewed[1]]


def test_branch_can_read_adapt_and_drop_its_entries(campaign: Client) -> None:
    path, entry, template = publish_new_annual_plan(campaign)
    own = f"{path}/entries/{entry}/adaptations/1280"
    change = {"title": "Torgmöte", "from": "2027-03-08", "material": "Vår text"}

    (before,) = campaign.get(f"{path}?unit=1280", unit="1280")[1]["entries"]
    adapted = [campaign.call("PATCH", own, change, unit="1280") for _ in range(2)]
    (after,) = campaign.get(f"{path}?unit=1280", unit="1280")[1]["entries"]
    whole = campaign.get(f"{path}/entries/{entry}?unit=1280", unit="1280")
    dropped = campaign.call("PATCH", own, {"dropped": True}, unit="1280")

    assert before["title"] == "Temamöte i mars"
    assert before["from"] == "2027-03-01"
    assert before["adapted_by"] is None
    assert adapted[0] == adapted[1]
    assert adapted[0][0] == 200
    assert adapted[0][1]["version"] == 1
    assert after["title"] == "Torgmöte"
    assert after["from"] == "2027-03-08"
    assert after["to"] == "2027-03-31"
    assert after["kind"] == "theme_meeting"
    assert after["planned"] == 0
    assert after["held"] == 0
    assert whole[1]["material"] == "Vår text"
    assert whole[1]["links"] == template["links"]
    assert dropped[1]["dropped"] is True
    assert dropped[1]["version"] == 2
    assert campaign.get(f"{path}?unit=skane")[1]["entries"] == []
    assert campaign.call("PATCH", own, change, unit="1281")[0] == 403
    assert campaign.get(path, unit="1280")[1]["entries"][0]["dropped"]


def test_annual_plan_can_be_published_once_it_has_entries(campaign: Client) -> None:
    path = f"/annual-plans/{campaign.create('/annual-plans', annual_plan_body(unit='skane'))}"
    empty = campaign.post(f"{path}/publish", {})
    template = campaign.create("/templates", template_body())
    bare = campaign.create("/templates", template_body(material=None, links=[]))
    body = entry_body(template, units=["skane"])
    refused = campaign.post(f"{path}/entries", {**body, "template_id": bare})
    added = campaign.post(f"{path}/entries", body)
    draft = campaign.get(f"{path}?unit=1280", unit="1280")
    of_another = campaign.get(path, unit="0180")
    published = [campaign.post(f"{path}/publish", {}) for _ in range(2)]
    seen = campaign.get(f"{path}?unit=1280", unit="1280")
    withdrawn = campaign.call("PATCH", f"{path}/entries/{body['id']}", {"withdrawn": True})

    assert empty[0] == 409
    assert refused[0] == 422
    assert added[0] == 201
    assert seen[0] == 200
    # Child units take part in planning, so they can see their parent's drafts.
    assert draft[0] == 200
    assert of_another[0] == 403
    assert set(refused[1]["errors"]) == {"template_id"}
    assert published[0] == published[1]
    assert published[0][1]["published_at"] is not None
    assert [row["id"] for row in seen[1]["entries"]] == [body["id"]]
    assert withdrawn[1]["withdrawn_at"] is not None
    assert campaign.get(f"{path}?unit=0180")[0] == 422


def test_only_the_owner_unpublishes_an_annual_plan(campaign: Client) -> None:
    def seen_by_branch() -> set[str]:
        annual_plans = campaign.get("/annual-plans?unit=0180", unit="0180")[1]["items"]
        return {f"/annual-plans/{listed_plan['id']}" for listed_plan in annual_plans}

    path, _, _ = publish_new_annual_plan(campaign)
    assert path in seen_by_branch()

    refused = campaign.post(f"{path}/unpublish", {}, unit="1280")
    status, annual_plan = campaign.post(f"{path}/unpublish", {})

    assert refused[0] == 403
    assert status == 200
    assert annual_plan["published_at"] is None
    assert path not in seen_by_branch()


def test_planned_activities_are_counted_in_annual_plan_adoption_report(campaign: Client) -> None:
    path, entry, _ = publish_new_annual_plan(campaign)
    body = {
        "unit": "1280",
        "kind": "theme_meeting",
        "title": "Skolan på torget",
        "mode": "physical",
        "starts_at": "2027-03-15T17:00:00Z",
        "ends_at": "2027-03-15T19:00:00Z",
        "entry_id": entry,
    }
    campaign.create("/activities", body)

    whole = campaign.get(f"{path}/adoption")[1]
    skane = campaign.get(f"{path}/adoption?unit=skane", unit="skane")[1]
    following = {"id": str(uuid4()), "title": "Nästa", "years": 4}
    again = [campaign.post(f"{path}/next", following) for _ in range(2)]
    copied = campaign.get(f"/annual-plans/{following['id']}")[1]

    assert whole["unit"] == "SE"
    assert whole["entries"] == 1
    assert whole["planned"] == 1
    assert whole["held"] == 0
    assert [row["unit"] for row in whole["children"]] == ["skane", "stockholms-lan"]
    malmo = next(row for row in skane["children"] if row["unit"] == "1280")
    assert malmo["activities_planned"] == 1
    assert malmo["activities_held"] == 0
    assert [status for status, _ in again] == [201, 200]
    assert copied["starts_on"] == "2031-01-01"
    assert copied["previous_id"] == path.split("/")[2]
    assert [(row["from"], row["planned"]) for row in copied["entries"]] == [("2031-03-01", 0)]
    assert following["id"] in {row["id"] for row in campaign.get("/annual-plans")[1]["items"]}


REACHABLE = ("Ring 070-123 45 67", "asa@example.se", "19800102-1230")
BAD_LINKS: list[Any] = [
    [{"title": "x", "url": "http://example.se/"}],
    [{"title": "x", "url": "javascript:alert(1)"}],
    [{"title": "x", "url": "https://"}],
    [{"title": "x", "url": "https://asa@example.se/"}],
    [{"title": "x"}],
    [LINK] * 21,
]
BAD_TEMPLATES: list[tuple[Row, str]] = [
    *(({name: text}, name) for name in ("title", "material") for text in REACHABLE),
    *(({"links": links}, "links") for links in BAD_LINKS),
    ({"material": "x" * 20_001}, "material"),
    ({"kind": "Temamöte"}, "kind"),
    ({"kind": "tea_party"}, "kind"),
    ({"author": "Åsa"}, "author"),
    ({"unit": "nowhere"}, "unit"),
]
BAD_ANNUAL_PLANS: list[tuple[Row, str]] = [
    ({"unit": "1280"}, "unit"),
    ({"starts_on": "2014-12-31"}, "starts_on"),
    ({"starts_on": "9999-12-31", "ends_on": "9999-12-31"}, "starts_on"),
    ({"ends_on": "2031-01-01"}, "ends_on"),
    ({"phases": [{"name": "x", "from": "2027-01-02", "to": "2027-01-01"}]}, "phases.0.to"),
    ({"phases": [{"name": "x", "from": "2027-01-02"}]}, "phases.0.to"),
    (
        {"phases": [{"name": f"{i}", "from": "2027-01-01", "to": "2027-01-01"} for i in range(21)]},
        "phases",
    ),
    ({"conference_id": NOBODY}, "conference_id"),
    ({"title": "mejla a@b.se"}, "title"),
]
BAD_ENTRIES: list[tuple[Row, str]] = [
    ({"template_id": NOBODY}, "template_id"),
    ({"template_version": 2}, "template_version"),
    ({"template_version": 0}, "template_version"),
    ({"phase": "Vila"}, "phase"),
    ({"from": "2026-12-31"}, "from"),
    ({"to": "2031-01-01"}, "to"),
    ({"units": []}, "units"),
    ({"units": ["SE", "SE"]}, "units"),
    ({"units": ["nowhere"]}, "units.0"),
    ({"units": ["SE"] * 101}, "units"),
    ({"unit_kind": "side_organisation"}, "unit_kind"),
    ({"title": "070-123 45 67"}, "title"),
]
BAD_REVIEWS: list[tuple[Row, str]] = [
    ({"grade": 0}, "grade"),
    ({"grade": 6}, "grade"),
    ({"grade": 4.5}, "grade"),
    ({"text": "Ring Åsa, 070-123 45 67"}, "text"),
    ({"tried_on": TOMORROW}, "tried_on"),
    ({"tried_on": "2014-12-31"}, "tried_on"),
    ({"version": 9}, "version"),
]
BAD_ADAPTATIONS: list[tuple[Row, str]] = [
    ({"title": "asa@example.se"}, "title"),
    ({"material": "070-123 45 67"}, "material"),
    ({"from": "2026-12-31"}, "from"),
    ({"to": "2027-02-28"}, "to"),
    ({"dropped": "yes"}, "dropped"),
]


def test_invalid_request_returns_field_errors_and_stores_nothing(campaign: Client) -> None:
    path, entry, template = publish_new_annual_plan(campaign)
    good_review = {"unit": "1280", "grade": 4, "tried_on": "2026-03-01"}
    sent: list[tuple[str, str, Row, list[tuple[Row, str]]]] = [
        ("POST", "/templates", template_body(), BAD_TEMPLATES),
        ("POST", "/annual-plans", annual_plan_body(), BAD_ANNUAL_PLANS),
        ("POST", f"{path}/entries", entry_body(template["id"]), BAD_ENTRIES),
        ("POST", f"/templates/{template['id']}/reviews", good_review, BAD_REVIEWS),
        ("PATCH", f"{path}/entries/{entry}/adaptations/1280", {}, BAD_ADAPTATIONS),
    ]

    def counts() -> list[int]:
        lists = ("/templates?limit=500", "/annual-plans?limit=500")
        return [len(campaign.get(list_path)[1]["items"]) for list_path in lists]

    before = counts()
    for method, to, good, bad in sent:
        for changes, field in bad:
            status, problem = campaign.call(method, to, {**good, **changes})
            assert status == 422, (to, changes)
            assert {name.split(".")[0] for name in problem["errors"]} == {field.split(".")[0]}
    assert counts() == before
    assert len(campaign.get(path)[1]["entries"]) == 1


def test_unknown_annual_plan_and_calendar_token_are_not_found(campaign: Client) -> None:
    assert campaign.post(f"/annual-plans/{uuid4()}/entries", entry_body(str(uuid4())))[0] == 404
    assert campaign.post(f"/calendars/{uuid4()}/revoke", {})[0] == 404
