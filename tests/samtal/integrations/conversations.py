"""Reports conversations, and lists those that a webhook's site has received."""

from uuid import uuid4

from tests.access.webhooks.sample_site import Site
from tests.conftest import System
from tests.support.process import eventually


def report(system: System) -> str:
    body = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2026-05-04"}
    eventually(lambda: system.call("POST", "campaign", "/conversations", body).ok, "it is logged")
    return body["id"]


def received(site: Site) -> list[str]:
    return [event["data"]["conversation_id"] for event in site.events]
