"""Each release's stored backup, and the responses that were recorded with it.

The people in the backups are invented, and the backups are encrypted with the tests' data key.
"""

from pathlib import Path
from typing import Any

from tests.conftest import System
from tests.membership.client import PURPOSE, Client
from tests.samtal.backup.installation import get

FOLDER = Path(__file__).with_name("releases")


def read_responses(system: System, member_id: str) -> dict[str, Any]:
    """Return the party's goal board and a member's export, without what each request changes."""
    goals = get(system, "metrics", "/goals?unit=SE")["goals"]
    membership = Client.of(system.running["membership"])
    export = membership.get(f"/members/{member_id}/export", None, PURPOSE)
    assert export["access_log"].pop()["what"] == "export"
    return {
        "goals": {
            goal["key"]: {"value": goal["value"], "target": goal["target"]} for goal in goals
        },
        "export": export,
    }
