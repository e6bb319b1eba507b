"""Reports that a phone has stored under format 2 reach the server, each once.

The files in `format_2/` are the databases that format 2's page left on two phones without coverage.
Never replace them, because phones still have such data. Their volunteers tapped:

    1. a conversation, which they undid after the page had tried to send it
    2. "No answer"
    3. "Come back"
    4. only in `visits.json`: a correction of the first door, which they undid
    5. five conversations at a workplace
    6. a conversation with a topic, which the page still holds back
"""

import json
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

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

UNIT = "1284"  # Höganäs, which no other test reports from.
DATABASES = Path(__file__).with_name("format_2")

REPLACE_DATABASE = """async (values) => {
  const { deleteDB, openDB } = await import("/web/lib/idb/index.js");
  await deleteDB("samtal");
  const database = await openDB("samtal", 1, {
    upgrade: (created) => created.createObjectStore("state"),
  });
  for (const [name, value] of Object.entries(values)) await database.put("state", value, name);
  database.close();
}"""


def read_database(mode: str, assignment: dict[str, Any]) -> Any:
    """Return a stored database, as if its taps had been made just now, in this assignment."""
    text = (DATABASES / f"{mode}.json").read_text("utf-8")
    stored = json.loads(text)
    area = stored["log"]["area"]
    now = clock.now()
    text = text.replace(area["area_id"], assignment["area_id"])
    text = text.replace(area["assignment_id"], assignment["id"])
    text = text.replace(stored["session"]["subject"], assignment["assignee"])
    values_by_field = {
        "unit": UNIT,
        "made_at": clock.rfc3339(now),
        "day": str(clock.day_of(now)),
        "until": assignment["until"],
        "seen_at|topicsUntil": int(now.timestamp() * 1000),
    }
    for names, value in values_by_field.items():
        text = re.sub(rf'"({names})": ("[^"]+"|\d+)', rf'"\1": {json.dumps(value)}', text)
    return json.loads(text)


@pytest.mark.parametrize("mode", ["visits", "tally"])
def test_waiting_reports_are_sent(
    mode: str, page: Page, embedded: System, new_link: NewLink
) -> None:
    entrances = [{"label": f"Storgatan 9 {mode}", "floors": 1, "doors": 5}]
    area = {"unit": UNIT, "name": f"Trappan {mode}", "entrances": entrances, "mode": mode}
    area_path = f"/areas/{ok(embedded.call('POST', 'campaign', '/areas', area))['id']}"
    before = count_conversations(embedded, UNIT)
    join_canvass(page, embedded, new_link(unit=UNIT))
    page.goto("/ute")
    eventually(lambda: page.evaluate(HAS_ASKED), "the phone has its area")
    assignment = ok(embedded.call("GET", "campaign", area_path))["assignment"]

    page.goto("/web/canvass/storage.js")  # Any file of the same origin will do.
    page.evaluate(REPLACE_DATABASE, read_database(mode, assignment))

    for _ in range(2):
        page.goto("/ute")
        expect(page.get_by_text(ALL_SENT, exact=True)).to_be_visible()
        expect(page.locator("h1")).to_have_text("6 samtal i dag")
        expect(page.get_by_role("heading", name="Trappan")).to_be_visible()
    expect(page.locator(".refused, .notice")).to_have_count(0)
    assert count_conversations(embedded, UNIT) - before == 6
    [progress] = ok(embedded.call("GET", "campaign", area_path))["rounds"]
    assert progress["doors"] == 3
    assert progress["conversations"] == 1
