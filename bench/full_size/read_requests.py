"""Lists the GET routes of the OpenAPI documents, and finds the values with which to call them."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

from bench.full_size.installation import Installation
from bench.full_size.people import person
from bench.screens import CHAIRS, LARGEST_BRANCH
from bench.system import BRANCHES, DISTRICT_OF
from infra.config import SERVICES
from infra.localisation import clock
from infra.security.caller import Person
from infra.transport.rpc.entrypoint import RpcEntrypoint
from samtal.installation.run import service_class
from tests.support.api_documents import full_document
from tests.support.process import answer_token

Values = dict[str, Any]

ELECTION_YEAR = (clock.today() - timedelta(days=182)).year
"""The calendar year that has most of the history."""

YEAR_AGO = str(clock.today() - timedelta(days=364))

FILTERS: dict[str, list[Values]] = {
    "/membership/members": [{"union": "lo"}, {"interest": "skola"}, {"status": "left"}],
    "/membership/member-list": [{"order": "name"}, {"interest": "skola"}],
    "/membership/events": [{"names": "member_merged"}],
    "/campaign/events": [{"names": "conversation_voided"}],
    "/campaign/conversations": [{"workplace": "x"}, {"from": YEAR_AGO, "to": YEAR_AGO}],
    "/campaign/conversations/topics": [{"from": YEAR_AGO}],
    "/campaign/areas": [{"status": "done"}],
    "/training/obligations": [{"status": "overdue"}],
    "/metrics/goals/{key}/series": [{"step": "day", "from": YEAR_AGO}],
    "/metrics/goals/{key}/breakdown": [{"level": "branch"}],
}
"""Further queries for a route. Most match few rows or none, which makes a list search longest."""

PATH_VALUES: dict[str, Values] = {"/metrics/goals/{key}/waves": {"key": "local_participation"}}
"""The routes for which a reader's usual values do not fit."""

SEARCHES: dict[str, list[Values]] = {
    "/members/search": [{"name": "Anna Berggren"}, {"name": "Anx"}, {"email": person(5)["email"]}],
    "/member-list/search": [{"name": "Andersdotter"}],
    "/call-list/search": [{"name": "Anna"}],
    "/fees/search": [{"member_number": person(5)["member_number"]}],
}
"""Membership's searches, which are reads but use POST, because a URL must not contain a name."""

SAMPLE_IDS = {
    "member_id": ("membership", "member WHERE unit IN {branches} AND status = 'member'"),
    "prospect_id": ("membership", "prospect WHERE unit IN {branches} AND status = 'registered'"),
    "role_id": ("membership", "held_role WHERE unit IN {branches}"),
    "import_id": ("membership", "member_import"),
    "petition_id": ("membership", "petition"),
    "wave_id": ("membership", "panel_wave"),
    "activity_id": ("campaign", "activity WHERE unit IN {branches} AND status = 'held'"),
    "area_id": ("campaign", "area WHERE unit IN {branches}"),
    "conversation_id": ("campaign", "conversation WHERE unit IN {branches}"),
    "campaign_id": ("campaign", "campaign"),
    "consultation_id": ("campaign", "consultation"),
    "template_id": ("campaign", "template"),
    "workplace_id": ("campaign", "workplace"),
    "plan_id": ("campaign", "annual_plan"),
    "entry_id": ("campaign", "annual_plan_entry"),
    "completion_id": ("training", "completion"),
    "course_id": ("training", "course"),
    "session_id": ("training", "course_session"),
    "message_id": ("mail", "message WHERE kind = 'mailing'"),
}
"""For each id in a path, the database and the SQL source that has such records."""


@dataclass(frozen=True)
class Route:
    service: str
    path: str
    operation: Any
    is_rpc: bool

    @property
    def name(self) -> str:
        return f"/{self.service}{self.path}"

    @property
    def is_file(self) -> bool:
        return "application/json" not in self.operation["responses"]["200"]["content"]

    def parameters(self, place: str) -> dict[str, bool]:
        """Return whether each parameter in "path", "query" or "header" is required."""
        return {
            parameter["name"]: parameter.get("required", False)
            for parameter in self.operation.get("parameters", ())
            if parameter["in"] == place
        }


def list_get_routes() -> Iterator[Route]:
    for service in SERVICES:
        for path, operations in full_document(service)["paths"].items():
            if operation := operations.get("get"):
                method = getattr(service_class(service), operation["operationId"])
                is_rpc = any(isinstance(e, RpcEntrypoint) for e in method.nameko_entrypoints)
                yield Route(service, path, operation, is_rpc)


class Reader:
    """One of the three CHAIRS, with a value for each parameter that a route can require."""

    def __init__(self, installation: Installation, name: str) -> None:
        self.installation = installation
        self.name = name
        self.unit = CHAIRS[name]
        holders = f"/holders?unit={self.unit}&own=true&role=chair"
        self.member_id = installation.call("GET", "access", holders)["items"][0]["member_id"]
        duplicate_ids = "SELECT md5('member 0')::uuid, md5('member 1')::uuid"
        first, second = installation.sql("membership", duplicate_ids).split("|")
        self.values: Values = {
            "unit": self.unit,
            "code": self.unit,
            "year": ELECTION_YEAR,
            "key": "conversations",
            "to": next(branch for branch in BRANCHES if branch != LARGEST_BRANCH),
            "first": first,
            "second": second,
            "first_day": str(clock.today()),
            "every": "week",
            "count": 10,
            **self._find_ids(),
        }

    def _find_ids(self) -> Values:
        branches = [b for b in BRANCHES if self.unit in (b, DISTRICT_OF[b], "SE")]
        listed = "('" + "', '".join(branches) + "')"
        ids = {}
        for name, (service, source) in SAMPLE_IDS.items():
            query = f"SELECT id FROM {source.format(branches=listed)} ORDER BY id LIMIT 1"
            if found := self.installation.sql(service, query):
                ids[name] = found
        return ids

    def tokens(self) -> list[str]:
        """Return the chair's own token, and others for the routes that refuse an officer."""
        chair = Person(UUID(self.member_id), uuid4(), ("chair",), self.unit, datetime.now(UTC))
        return [
            self.installation.token(unit=self.unit, subject=self.member_id, person=chair),
            self.installation.token(unit=self.unit),
            answer_token(self.member_id, self.values["consultation_id"]),
        ]
