"""Tests that the generated documents are complete, and that stale ones are reported."""

import json
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import yaml

from infra.contracts.public_events import CORE_EVENTS, PUBLIC_EVENTS
from samtal.feeds.catalogue import public_event_classes
from samtal.feeds.subscriptions import subscriptions
from scripts.published import documents
from scripts.published.corrections import CORRECTED_BY
from tests.samtal import in_process
from tests.support.process import PROJECT

pytestmark = pytest.mark.extended

SCHEMA = "docs/events/training.course_completed.v1.json"
OBSOLETE = "docs/events/training.former_name.v1.json"


def test_catalogue_begins_with_the_core_events_and_has_every_correction() -> None:
    assert tuple(event_class.type() for event_class in public_event_classes()[:3]) == CORE_EVENTS
    public = {event_class.routing_key() for event_class in public_event_classes()}
    corrections = {key for keys in CORRECTED_BY.values() for key in keys}
    assert set(CORRECTED_BY) == public
    assert {key for key in public if key.endswith("_voided")} <= corrections <= public


def test_every_field_in_the_catalogue_has_a_meaning() -> None:
    catalogue = json.loads((PROJECT / documents.DEMO_CATALOGUE).read_bytes())
    assert set(catalogue) == set(PUBLIC_EVENTS)
    for event_type, entry in catalogue.items():
        missing = [name for name, field in entry["fields"].items() if not field["meaning"]]
        assert not missing, f"Explain {event_type} in scripts/published/field_meanings.py."


def test_asyncapi_lists_every_public_event_and_subscription() -> None:
    document = yaml.load((PROJECT / "docs/asyncapi.yaml").read_text("utf-8"), yaml.CSafeLoader)
    types = set(PUBLIC_EVENTS)
    assert set(document["channels"]) == set(document["components"]["messages"]) == types
    documented = {
        (operation["tags"][0]["name"], operation["channel"]["$ref"].rsplit("/", 1)[1])
        for operation in document["operations"].values()
        if operation["action"] == "receive"
    }
    assert documented == {
        (handler.service, handler.event_type)
        for handler in subscriptions()
        if handler.event_type in types
    }
    for reference in references(document):
        assert resolved(document, reference) is not None


def test_asyncapi_gives_every_model_a_name_of_its_own() -> None:
    document = yaml.load((PROJECT / "docs/asyncapi.yaml").read_text("utf-8"), yaml.CSafeLoader)
    components = document["components"]
    titles = [message["payload"]["title"] for message in components["messages"].values()]
    parts = list(components["schemas"].values())
    while parts:
        part = parts.pop()
        part = part.get("items", part)
        if part.keys() & {"properties", "enum"}:
            titles.append(part["title"])
            parts += part.get("properties", {}).values()
    assert {"MemberJoinedV1Event", "MemberJoinedV1", "MemberJoinedV1Source"} <= set(titles)
    assert len(set(titles)) == len(titles)


def references(part: Any) -> list[str]:
    """Return every `$ref` in the document."""
    if isinstance(part, list):
        return [reference for item in part for reference in references(item)]
    if isinstance(part, dict):
        own = [part["$ref"]] if "$ref" in part else []
        return own + [reference for item in part.values() for reference in references(item)]
    return []


def resolved(document: Any, reference: str) -> Any:
    """Return the part of the document that a `$ref` points to."""
    for key in reference.removeprefix("#/").split("/"):
        document = document[key]
    return document


@pytest.fixture
def tree(tmp_path: Path) -> Path:
    """A temporary copy of the generated documents."""
    for folder in (documents.SCHEMAS, documents.LOG_EVENTS.parent, documents.DEMO_CATALOGUE.parent):
        shutil.copytree(PROJECT / folder, tmp_path / folder)
    for name in ("docs/events.md", "docs/asyncapi.yaml", "docs/goals.md", documents.COMPATIBILITY):
        shutil.copy(PROJECT / name, tmp_path / name)
    for folder in ("web/help", "web/api/limits", "docs/releases"):
        shutil.copytree(PROJECT / folder, tmp_path / folder)
    return tmp_path


def generate(root: Path, *options: str) -> tuple[int, str]:
    return in_process.script("generate-documents", *options, root)


def change_fields(root: Path, change: Callable[[dict[str, Any]], object]) -> None:
    """Change the fields in an event's committed schema, so that they differ from the code."""
    schema = json.loads((root / SCHEMA).read_text("utf-8"))
    change(schema["properties"])
    (root / SCHEMA).write_text(json.dumps(schema), "utf-8")


@pytest.mark.parametrize(
    ("now", "stored", "said"),
    [
        ('"completed_on"', '"former_name"', "former_name is gone"),
        ("campaign.area_assigned.v1", "campaign.former_name.v1", "former_name.v1 is gone"),
    ],
)
def test_event_that_has_been_on_main_must_stay_readable(
    tree: Path, now: str, stored: str, said: str
) -> None:
    path = tree / documents.STORED_EVENTS
    recorded = path.read_text("utf-8").replace(now, stored)
    path.write_text(recorded, "utf-8")
    status, output = generate(tree)
    assert status == 1
    assert said in output
    assert path.read_text("utf-8") == recorded


def test_new_readme_gets_the_events_of_its_service(tree: Path) -> None:
    readme = tree / "services/training/README.md"
    readme.parent.mkdir(parents=True)
    readme.write_text("# training\n", "utf-8")
    generate(tree)
    text = readme.read_text("utf-8")
    published, consumed = text.split("| consumes | from |")
    assert text.startswith("# training\n\n## Events\n")
    assert "`course_completed`" in published
    assert "`member_joined`" in consumed
    assert "conversation_logged" not in text


@pytest.mark.slow
def test_new_field_and_manual_edits_require_regenerating_documents(tree: Path) -> None:
    change_fields(tree, lambda fields: fields.pop("completed_on"))
    edited = ["docs/events.md", "docs/asyncapi.yaml"]
    for name in edited:
        text = (tree / name).read_text("utf-8")
        (tree / name).write_text(text.replace("campaign", "campaigns", 1), "utf-8")
    shutil.copy(tree / SCHEMA, tree / OBSOLETE)
    status, output = generate(tree, "--check")
    *stale, last = output.splitlines()
    assert status == 1
    assert last == "Run: scripts/generate-documents"
    assert sorted(stale) == sorted(f"{name} is not current" for name in (SCHEMA, OBSOLETE, *edited))
    assert generate(tree)[0] == 0
    for name in (SCHEMA, *edited):
        assert (tree / name).read_bytes() == (PROJECT / name).read_bytes()
