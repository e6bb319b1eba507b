"""A valid request for each route of metrics, and the data that it needs."""

from __future__ import annotations

from typing import TYPE_CHECKING
from uuid import uuid4

from tests.contract.seeded_data.base import Example, Factory, PathValues
from tests.contract.seeded_data.values import TODAY, Body

if TYPE_CHECKING:
    from tests.contract.seeded_data import SeededData


class MetricsFactory(Factory):
    service = "metrics"

    def set_up(self) -> None:
        self.wait_for_home("PATCH /targets/{year}/{unit}")

    def aim(self) -> None:
        """Set a conversation target for the branch, so that tests can split the target."""
        self.write("PUT", f"/targets/conversations/2031/{self.seeded.branch}", {"target": 1000})

    def target_change(self) -> None:
        """Leave a change in the party's history, and the targets as they were."""
        path = f"/targets/members_welcomed/{TODAY.year}/SE"
        self.write("PUT", path, {"target": 1, "local": True})
        assert self.api.system.call("DELETE", "metrics", f"{path}?local=true").ok


def _break_down(seeded: SeededData) -> Body:
    seeded.metrics.aim()
    return {"by": "even", "fixed": [{"unit": seeded.home, "target": 5}], "preview": False}


def _saved_target(seeded: SeededData) -> Body:
    save = {"id": str(uuid4())}
    goals = [{"key": "conversations", "local_target": uuid4().int % 10**9}]
    seeded.metrics.write("PATCH", f"/targets/2033/{seeded.home}", save | {"goals": goals})
    return save


IN_PATHS: PathValues = {
    "key": lambda _: "conversations",
}

EXAMPLES = {
    "metrics PATCH /targets/{year}/{unit}": Example(
        lambda _: {
            "goals": [
                {
                    "key": "conversations",
                    "target": None,
                    "local_target": None,
                    "baseline": {"value": 5, "source": "Verksamhetsberättelsen"},
                }
            ],
            "force": False,
        },
        samples={
            "earlier": {
                "target": 5,
                "local_target": 5,
                "baseline": {"value": 4, "source": "Protokollet"},
            }
        },
        replay="harmless",
    ),
    "metrics POST /targets/{year}/{unit}/undo": Example(
        _saved_target, path={"year": lambda _: 2033}, replay="harmless"
    ),
    "metrics GET /goals/{key}/waves": Example(
        path={"key": lambda _: "voice_matters"}, query={"unit": "SE"}
    ),
    "metrics GET /panel-results": Example(query={"unit": "SE"}),
    "metrics POST /rebuild": Example(lambda _: {"id": str(uuid4())}, replay="exclusive"),
    "metrics DELETE /targets/{key}/{year}/{unit}": Example(replay="harmless"),
    "metrics PUT /targets/{key}/{year}/{unit}": Example(
        lambda _: {
            "target": 5,
            "local": True,
            "force": False,
        },
        replay="harmless",
    ),
    "metrics POST /targets/{key}/{year}/{unit}/break-down": Example(
        _break_down, path={"unit": lambda seeded: seeded.branch}, replay="harmless"
    ),
    "metrics PATCH /targets/{key}/{year}/{unit}/break-down": Example(
        lambda seeded: {
            "parts": [{"unit": seeded.home, "target": 5}],
            "force": True,
        },
        path={
            "year": lambda _: 2032,
            "unit": lambda seeded: seeded.branch,
        },
        samples={"earlier": 4},
        replay="harmless",
    ),
}
