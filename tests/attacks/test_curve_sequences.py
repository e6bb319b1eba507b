"""A branch changes its members in any order, and no retention curve shows a few departures."""

from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from random import Random
from typing import Any

import pytest

from infra import clock
from infra.config import SERVICES
from tests.access.client import ok
from tests.attacks.officers import BRANCH, DISTRICT, OTHER_BRANCH, send
from tests.conftest import System
from tests.support import fork_server
from tests.support.people import somebody

YEAR = clock.today().year - 2
DEPARTURE = {"left_on": f"{YEAR}-03-01", "reason": "unpaid"}
SIZE = 30


@pytest.fixture
def party(tmp_path: Path) -> Iterator[System]:
    """A branch's curve depends on every member, so it needs an installation of its own."""
    with closing(fork_server.start(SERVICES, tmp_path)) as running:
        yield System(dict.fromkeys(SERVICES, running), "embedded")


def join(party: System, unit: str, **more: str) -> str:
    body = {**somebody(), "unit": unit, "joined_on": f"{YEAR}-01-10", "source": "digital", **more}
    return str(ok(party.call("POST", "membership", "/members", body))["id"])


def percents(party: System, unit: str) -> dict[str, int]:
    """Return the first point of each curve that the unit's officers see."""
    request = f"membership GET /retention?unit={unit}"
    curves = ok(send(party, party.token("membership:read", unit), request))["curves"]
    return {
        curve["name"] if curve["by"] == "unit" else "all": curve["points"][0]["percent"]
        for curve in curves
    }


def test_curves_hide_few_departures_over_a_sequence_of_requests(party: System) -> None:
    for number in range(SIZE):
        join(party, OTHER_BRANCH, **(DEPARTURE if number < 6 else {}))
    ids = [join(party, BRANCH) for _ in range(SIZE)][:9]
    token = party.token("membership:read membership:write membership:erase", BRANCH)
    random, seen = Random(1), Counter[str]()
    for _ in range(60):
        steps: list[tuple[str, dict[str, Any]]] = [
            *[("leave", DEPARTURE)] * 8,
            *[("leave/void", {"left_on": DEPARTURE["left_on"]})] * 3,
            ("leave", DEPARTURE | {"reason": "death"}),
            ("transfer", {"unit": OTHER_BRANCH, "on": f"{YEAR}-02-01"}),
            ("merge", {"into": random.choice(ids)}),
            ("merge/void", {}),
            ("erase", {}),
        ]
        step, body = random.choice(steps)
        request = f"membership POST /members/{random.choice(ids)}/{step}"
        assert send(party, token, request, body).status_code < 500
        members = [
            ok(send(party, party.token(), f"membership GET /members/{each}")) for each in ids
        ]
        remaining = [each for each in members if each["status"] != "merged"]
        departures = sum(each["reason"] == "unpaid" for each in remaining)
        branch, district = percents(party, BRANCH), percents(party, DISTRICT)
        if 0 < departures < 5:
            seen["hidden"] += 1
            assert (branch, set(district)) == ({}, {"all"})
        else:
            seen["shown"] += bool(departures)
            followed = SIZE - len(ids) + len(remaining)
            assert branch == {"all": round(100 * (1 - departures / followed))}
            assert len(district) == 3
    assert min(seen["hidden"], seen["shown"]) >= 5
    for query, status in ((f"{BRANCH}&by=source", 422), (OTHER_BRANCH, 403), (DISTRICT, 403)):
        assert send(party, token, f"membership GET /retention?unit={query}").status_code == status
