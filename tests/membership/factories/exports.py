"""Other systems' exports with their expected results, for tests of the command and of the page."""

import re
from datetime import date
from pathlib import Path
from typing import Any, NamedTuple

from infra.localisation import clock
from tests.support.process import ServiceProcess

EXPORTS = Path(__file__).parents[1] / "importing" / "exports"
EXPORTED_ON = date(2026, 12, 22)


def moved(day: str) -> str:
    """Return the day that is as far from today as `day` was from the day of the export."""
    return str(clock.today() + (date.fromisoformat(day) - EXPORTED_ON))


class Export(NamedTuple):
    """A file, the branch that imports it, the answers that it needs, and the result by name."""

    name: str
    unit: str
    answers: dict[str, str]
    people: dict[str, dict[str, object]]

    def write(self, folder: Path) -> Path:
        """Write a copy of the file as if it were exported today, and return its path."""
        text = (EXPORTS / self.name).read_text("utf-8")
        path = folder / self.name
        path.write_text(re.sub(r"\d{4}-\d\d-\d\d", lambda day: moved(day[0]), text), "utf-8")
        return path

    def check(self, membership: ServiceProcess) -> None:
        """Assert that the branch has the expected people from the file, and only those."""
        found = {}
        for member in membership.call("GET", "membership", f"/members?unit={self.unit}").json()[
            "items"
        ]:
            if member["source"] == "import":
                person = _describe(membership, member["id"])
                name = person["name"].split()[0]
                found[name] = {key: person[key] for key in self.people.get(name, ())}
        assert found == self.people


def _describe(membership: ServiceProcess, member_id: str) -> dict[str, Any]:
    headers = {"Authorization": f"Bearer {membership.token()}", "X-Purpose": "Test"}
    url = f"{membership.url('membership')}/members/{member_id}/export"
    export = membership.http.get(url, headers=headers).json()
    kinds = sorted(flag["kind"] for flag in export["contact_flags"])
    # The flags also mirror the mail service's choice, some time after the import.
    opt_outs = [channel for channel in ("calls", "mail") if f"opt_out_{channel}" in kinds]
    return {**export["member"], **export["member"]["personal"], "opt_outs": opt_outs}


EXAMPLES = (
    Export(
        "civicrm.csv",
        "1402",
        {"meaning:Membership Status: expired": "unpaid"},
        {
            "Aina": {"status": "member", "paid_until": moved("2026-12-31"), "opt_outs": []},
            "Bror": {"status": "member", "opt_outs": ["calls", "mail"]},
            "Cilla": {"status": "left", "departure_reason": "death"},
            "Dan": {"status": "left", "departure_reason": "own_request"},
            "Elin": {"status": "left", "departure_reason": "unpaid"},
        },
    ),
    Export(
        "action-network.csv",
        "1419",
        {"subscribers": "add"},
        {"Aina": {"opt_outs": []}, "Bror": {"opt_outs": ["mail"]}, "Cilla": {"opt_outs": ["mail"]}},
    ),
    Export(
        "paid-on.csv",
        "1421",
        {"paid_day:Betald": "year_end"},
        {
            "Daga": {"paid_until": moved("2026-02-14")[:4] + "-12-31"},
            "Dagb": {"paid_until": moved("2026-12-19")[:4] + "-12-31"},
        },
    ),
    Export("future.csv", "1284", {}, {"Fa": {"status": "member", "left_on": None}}),
    Export("abroad.csv", "1485", {}, {"Greta": {"country": "DE", "postal_code": "10115"}}),
)
