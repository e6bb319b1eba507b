"""Generates the documents, and compares them with the committed ones."""

import json
import re
from collections.abc import Callable, Iterable
from importlib import metadata
from pathlib import Path
from typing import Any

from infra.contracts.public_events import PUBLIC_EVENTS
from samtal.feeds.catalogue import all_event_classes, public_event_classes, summary
from samtal.feeds.subscriptions import subscriptions
from scripts.published import asyncapi, events_markdown, guides, log_events, metric_names, schema
from scripts.published.schema import Schema

SCHEMAS = Path("docs/events")
OPERATING = Path("docs/operating/monitor.md")
DEMO_CATALOGUE = Path("web/demo/events/catalogue.json")
"""The list of events that the demo shows, since an installation does not contain `docs/`."""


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
    document = asyncapi.document(events, by_type, subscribed, metadata.version("samtal"))
    operating = (root / OPERATING).read_text(encoding="utf-8")
    operating = _replace_table(operating, "log events", log_events.markdown_table())
    operating = _replace_table(operating, "series", metric_names.markdown_table())
    catalogue = {
        cls.type(): {
            "summary": summary(cls),
            "fields": events_markdown.describe_fields(by_type[cls.type()]),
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
        OPERATING: operating,
        **guides.generate(),
        DEMO_CATALOGUE: _to_json(catalogue),
    }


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


def _replace_table(document: str, name: str, rows: Iterable[str]) -> str:
    """Return the document with the named Markdown table replaced.

    The table lies between a `<!-- made by ... -->` comment and an `<!-- end of NAME -->` comment.
    """
    end = f"<!-- end of {name} -->"
    table = "\n".join(["<!-- made by scripts/generate-documents -->", *rows, end])
    pattern = rf"<!-- made by [^\n]*\n(?:\|[^\n]*\n)*{re.escape(end)}"
    document, count = re.subn(pattern, lambda _: table, document)
    if not count:
        raise ValueError(f"{OPERATING} has no table before {end}")
    return document


def _to_json(value: Any) -> str:
    return json.dumps(value, indent=2, ensure_ascii=False) + "\n"
