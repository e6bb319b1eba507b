"""Finds the units in which visitors have changed the demo, whose totals it cannot predict."""

from collections.abc import Iterator

from infra.config import DEMO_CALLER
from infra.programme.tree import ROOT
from samtal.client import Client, Json, request_id_prefix

COUNTED_SERVICES = ("membership", "campaign", "training")
UNIT_FIELDS = ("unit", "from_unit", "to_unit", "code", "parent")


def find_changed_units(client: Client) -> set[str]:
    """Return the codes of the units that visitors' events name, and of all units above them."""
    events = [event for service in COUNTED_SERVICES for event in _read_feed(client, service)]
    requests = {event["correlationid"] for event in events if _is_from_visitor(event)}
    # Every change can affect the party's totals, so a missing field stands for the party.
    named = {
        event["data"].get(field, ROOT)
        for event in events
        if event.get("correlationid") in requests
        for field in UNIT_FIELDS
    }
    parents = {unit["code"]: unit["parent"] for unit in client.pages("membership", "/units")}
    changed: set[str] = set()
    while level := named & parents.keys():
        changed |= level
        named = {parents[code] for code in level}
    return changed


def _is_from_visitor(event: Json) -> bool:
    """Whether a request that the demo did not send is the direct cause of an event."""
    # The event of a background job is correlated with itself, and an anonymous one with nothing.
    cause = event.get("correlationid") or event["id"]
    is_from_demo = cause.startswith(request_id_prefix(DEMO_CALLER))
    return not (event.get("causationid") or cause == event["id"] or is_from_demo)


def _read_feed(client: Client, service: str) -> Iterator[Json]:
    position = 0
    while True:
        page = client.get(service, "/events", after=position)
        yield from page["items"]
        position = page["next"]
        if position >= page["head"]:
            return
