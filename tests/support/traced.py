"""Runs the `samtal` command and writes its trace spans to a file on exit.

Usage: `python -m tests.support.traced FILE run membership`
"""

import samtal.installation.runner  # noqa: F401, I001  it patches the standard library, so it comes first

import json
import sys
from pathlib import Path
from typing import Any

from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

from infra import tracing
from infra.config import SERVICES
from samtal.main import main


def span_as_json(span: Any) -> dict[str, Any]:
    """The fields of a span that tests check."""
    return {
        "service": span.resource.attributes["service.name"],
        "name": span.name,
        "kind": span.kind.name,
        "trace": f"{span.context.trace_id:032x}",
        "id": f"{span.context.span_id:016x}",
        "parent": f"{span.parent.span_id:016x}" if span.parent else None,
        "attributes": dict(span.attributes),
        "start": span.start_time,
        "end": span.end_time,
        "export": span.to_json(),
    }


if __name__ == "__main__":
    file = Path(sys.argv.pop(1))
    exporter = InMemorySpanExporter()
    tracing.begin(SERVICES, SimpleSpanProcessor(exporter))
    try:
        main()
    finally:
        file.write_text(json.dumps([span_as_json(span) for span in exporter.get_finished_spans()]))
