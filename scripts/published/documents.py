"""Generates the documents, and compares them with the committed ones."""

import json
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from infra.contracts.public_events import PUBLIC_EVENTS
from infra.core.version import FORMAT
from samtal.feeds.catalogue import all_event_classes, public_event_classes, summary
from samtal.feeds.subscriptions import subscriptions
from scripts.published import (
    asyncapi,
    compatibility,
    events_markdown,
    field_limits,
    formats,
    goal_definitions,
    guides,
    log_events,
    schema,
    service_events,
)
from scripts.published.schema import Schema

SCHEMAS = Path("docs/events")
LOG_EVENTS = Path("docs/operating/log-events.md")
GOALS = Path("docs/goals.md")
COMPATIBILITY = Path("docs/compatibility.md")
STORED_EVENTS = formats.FOLDER / "events.txt"
"""The schema of every event, also of those that are newer than the newest format."""
DEMO_CATALOGUE = Path("web/demo/events/catalogue.json")
"""The list of events that the demo shows, since an installation does not contain `docs/`."""
START_OF_PART = "<!-- made by scripts/generate-documents -->"


def schemas() -> dict[str, Schema]:
    return {
        "envelope": schema.envelope(),
        **{event_class.type(): schema.of(event_class) for event_class in all_event_classes()},
    }


def public_schemas() -> dict[str, Schema]:
    return {
        name: event_schema
        for name, event_schema in schemas().items()
        if name in ("envelope", *PUBLIC_EVENTS)
    }


def generate(root: Path, dump_yaml: Callable[[Any], str]) -> dict[Path, str]:
    """Return the content of every generated file, keyed by its path relative to `root`."""
    events = public_event_classes()
    by_type = public_schemas()
    subscribed = [
        subscription for subscription in subscriptions() if subscription.event_type in PUBLIC_EVENTS
    ]
    document = asyncapi.document(events, by_type, subscribed, f"format {FORMAT}")
    catalogue = {
        cls.type(): {
            "summary": summary(cls),
            "fields": events_markdown.describe_fields(cls, by_type[cls.type()]),
        }
        for cls in events
    }
    return {
        **{
            SCHEMAS / f"{name}.json": _to_json(event_schema)
            for name, event_schema in by_type.items()
        },
        Path("docs/events.md"): events_markdown.page(events, by_type),
        Path("docs/asyncapi.yaml"): dump_yaml(document),
        STORED_EVENTS: "\n".join([*compatibility.record_lines("stored", schemas()), ""]),
        **_pages_with_tables(root),
        **_service_readmes(root),
        **guides.generate(),
        **field_limits.generate(),
        DEMO_CATALOGUE: _to_json(catalogue),
    }


def unreadable_events(root: Path) -> list[str]:
    """Return a message for each change to the code that makes an event in a feed unreadable."""
    stored = (root / STORED_EVENTS).read_text(encoding="utf-8")
    problems = compatibility.breaking_changes(
        compatibility.recorded_schemas("stored", stored), schemas()
    )
    exception = f"If that is not on main yet, first run: git checkout main -- {STORED_EVENTS}"
    return [*problems, exception] if problems else []


def stale(root: Path, files: dict[Path, str]) -> list[Path]:
    """Return the generated files that are missing or out of date on disk."""
    return [
        path
        for path, text in files.items()
        if not (root / path).is_file() or (root / path).read_text(encoding="utf-8") != text
    ]


def obsolete_schemas(root: Path, files: dict[Path, str]) -> list[Path]:
    """Return the schema files on disk whose event is not a public event in the code."""
    paths = [path.relative_to(root) for path in sorted((root / SCHEMAS).glob("*.json"))]
    return [path for path in paths if path not in files]


def _pages_with_tables(root: Path) -> dict[Path, str]:
    logged = (root / LOG_EVENTS).read_text(encoding="utf-8")
    logged = _replace_part(logged, "log events", log_events.markdown_table())
    goals = (root / GOALS).read_text(encoding="utf-8")
    goals = _replace_part(goals, "goals", goal_definitions.goals_table())
    promises = (root / COMPATIBILITY).read_text(encoding="utf-8")
    promises = _replace_part(promises, "formats", formats.markdown_table(root))
    return {LOG_EVENTS: logged, GOALS: goals, COMPATIBILITY: promises}


def _service_readmes(root: Path) -> dict[Path, str]:
    event_classes = all_event_classes()
    handlers = subscriptions()
    readmes = {}
    for path in sorted(root.glob("services/*/README.md")):
        lines = service_events.markdown_lines(path.parent.name, event_classes, handlers)
        readme = path.read_text(encoding="utf-8")
        readmes[path.relative_to(root)] = _replace_part(readme, "events", lines)
    return readmes


def _replace_part(document: str, name: str, lines: Iterable[str]) -> str:
    """Return the document with new lines in its generated part called `name`.

    The part lies between `START_OF_PART` and an `<!-- end of NAME -->` comment. A document that
    lacks the part, such as a new service's README, gets it as its last section.
    """
    end = f"<!-- end of {name} -->"
    part = "\n".join([START_OF_PART, *lines, end])
    if end not in document:
        return f"{document}\n## {name.capitalize()}\n\n{part}\n"
    before_end, after_part = document.split(end)
    before_part, _ = before_end.rsplit(START_OF_PART, maxsplit=1)
    return before_part + part + after_part


def _to_json(value: Any) -> str:
    return json.dumps(value, indent=2, ensure_ascii=False) + "\n"
