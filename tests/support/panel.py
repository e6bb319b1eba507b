"""Creates a member survey wave with answers in the shared test system."""

import time
from typing import Any
from uuid import uuid4

from infra.localisation import clock
from services.membership.panel.schemas import MAX_DRAW_SIZE
from tests.conftest import System
from tests.support.answer_links import panel_tokens

GRADED = ("voice_matters", "influence_local", "influence_regional", "influence_national")


def answered_wave(system: System, unit: str, members: int, **answer: object) -> str:
    """Create an open survey wave with answers, and return its id.

    `members` is the number of new members to register in the unit. Each new member submits the same
    answer, whose fields are set by the keyword arguments. Existing members do not answer.
    """

    def post(path: str, body: dict[str, object]) -> Any:
        response = system.call("POST", "membership", path, body)
        assert response.ok, response.text
        return response.json()

    today = str(clock.today())
    join = {"unit": unit, "joined_on": today, "source": "digital"}
    people = (
        {"name": f"Kim Ask {n}", "email": f"{uuid4().hex}@example.se"} for n in range(members)
    )
    new = [post("/members", {**join, **person})["id"] for person in people]
    # Waves that close on the same day are ordered by id, and this wave must sort last.
    wave_id = f"ffffffff-ffff-4fff-bfff-{time.time_ns() // 1_000_000:012x}"
    post("/panel/waves", {"id": wave_id, "name": "Nu", "opens_on": today, "closes_on": today})
    post(f"/panel/waves/{wave_id}/invitations", {"seed": 1, "size": MAX_DRAW_SIZE})
    tokens = panel_tokens(system.running["membership"], wave_id)
    for member_id in new:
        post("/panel/answers", {"token": tokens[member_id], **dict.fromkeys(GRADED, 5), **answer})
    return wave_id
