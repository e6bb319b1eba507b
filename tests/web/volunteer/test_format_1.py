"""Reports that a phone has stored under format 1 reach the server, each once."""

from collections.abc import Callable
from typing import Any
from uuid import uuid4

import pytest
from playwright.sync_api import Page, expect

from infra.localisation import clock
from tests.access.client import ok
from tests.conftest import System
from tests.support.process import eventually
from tests.web.conftest import join_canvass
from tests.web.phone import ALL_SENT, HAS_ASKED, count_conversations

pytestmark = pytest.mark.extended

NewLink = Callable[..., dict[str, Any]]

UNIT = "1283"  # Helsingborg, which no other test reports from.

# Replaces the phone's database with one of format 1 that has the same session and area.
STORE_AS_FORMAT_1 = """async ({ entries, today }) => {
  const { deleteDB, openDB } = await import("/web/lib/idb/index.js");
  const present = await openDB("samtal");
  const [device, session, { area: { reports, ...area } }] = await Promise.all(
    ["device", "session", "log"].map((name) => present.get("state", name)),
  );
  present.close();
  await deleteDB("samtal");
  const database = await openDB("samtal", 1, {
    upgrade(created) {
      created.createObjectStore("state");
      created.createObjectStore("queue", { keyPath: "id" });
    },
  });
  const states = { device, session, today: { ...today, area, last: null, hasAsked: true } };
  for (const [name, value] of Object.entries(states)) await database.put("state", value, name);
  for (const [index, entry] of entries.entries()) {
    if (entry.area_id) entry.body.assignment_id = area.assignment_id;
    await database.put("queue", { ...entry, made_at: Date.now() - entries.length + index });
  }
  database.close();
}"""


def entry(body: dict[str, Any], **fields: Any) -> dict[str, Any]:
    report_id = str(uuid4())
    return {"id": report_id, "body": {"id": report_id, **body}, **fields}


@pytest.mark.parametrize("mode", ["visits", "tally"])
def test_waiting_reports_are_sent(
    mode: str, page: Page, embedded: System, new_link: NewLink
) -> None:
    entrances = [{"label": "Storgatan 9", "floors": 1, "doors": 3}]
    area = {"unit": UNIT, "name": f"Trappan {mode}", "entrances": entrances, "mode": mode}
    area_id = ok(embedded.call("POST", "campaign", "/areas", area))["id"]
    before = count_conversations(embedded, UNIT)
    join_canvass(page, embedded, new_link(unit=UNIT))
    page.goto("/ute")
    eventually(lambda: page.evaluate(HAS_ASKED), "the phone has its area")

    today = str(clock.today())

    def door(name: str, outcome: str) -> dict[str, Any]:
        visit = {"area_id": area_id, "door": name, "outcome": outcome}
        visit["visited_at"] = clock.rfc3339(clock.now())
        tally = {"on": today, "conversation": 0, "no_answer": 0, outcome: 1}
        return entry(visit if mode == "visits" else tally, area_id=area_id, unit=UNIT)

    undone = door("1.1.1", "conversation") | {"sent": True}
    entries = [
        entry({"unit": UNIT, "arena": "workplace", "count": 5, "held_on": today}),
        undone,
        {"id": f"void {undone['id']}", "voids": undone["id"]},
        door("1.1.1", "no_answer"),
        door("1.1.2", "conversation"),
    ]
    page.goto("/web/canvass/storage.js")  # Any file of the same origin will do.
    page.evaluate(STORE_AS_FORMAT_1, {"entries": entries, "today": {"day": today, "count": 8}})

    for _ in range(2):
        page.goto("/ute")
        expect(page.get_by_text(ALL_SENT, exact=True)).to_be_visible()
        expect(page.locator("h1")).to_have_text("8 samtal i dag")
    expect(page.locator(".refused")).to_have_count(0)
    assert count_conversations(embedded, UNIT) - before == 6
    [progress] = ok(embedded.call("GET", "campaign", f"/areas/{area_id}"))["rounds"]
    assert progress["doors"] == 2
    assert progress["conversations"] == 1
