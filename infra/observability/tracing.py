"""OpenTelemetry tracing. It is off unless SAMTAL_TRACES is set.

Spans are recorded for HTTP requests, RPC calls, event publishing and event handling. Requests and
events carry a W3C `traceparent`, which links the spans. Spans hold only names, types and statuses.
"""

import time
from collections.abc import Mapping, Sequence
from importlib import import_module
from typing import Any

from infra.core.errors import ConfigError

Span = Any
"""An OpenTelemetry span, or None if tracing is off. The dependency is optional."""

_tracers: dict[str, Any] = {}
_processors: list[Any] = []


def is_enabled() -> bool:
    return bool(_tracers)


def configure(services: Sequence[str], url: str) -> None:
    """Send the spans of these services to an OpenTelemetry collector (OTLP over HTTP)."""
    try:
        exporter = import_module("opentelemetry.exporter.otlp.proto.http.trace_exporter")
        export = import_module("opentelemetry.sdk.trace.export")
    except ImportError as error:
        raise ConfigError(
            "SAMTAL_TRACES needs an extra. Run pip install '.[traces]' in a clone of the project, "
            "or build the service's image with --build-arg EXTRA=traces"
        ) from error
    begin(services, export.BatchSpanProcessor(exporter.OTLPSpanExporter(endpoint=url)))


def begin(services: Sequence[str], processor: Any) -> None:
    """Send the spans of these services to `processor`."""
    sdk = import_module("opentelemetry.sdk.trace")
    resources = import_module("opentelemetry.sdk.resources")
    _processors.append(processor)
    for service in services:
        resource = resources.Resource.create({"service.name": f"samtal-{service}"})
        provider = sdk.TracerProvider(resource=resource)
        provider.add_span_processor(processor)
        _tracers[service] = provider.get_tracer("samtal")


def end() -> None:
    """Flush the remaining spans and stop tracing."""
    _tracers.clear()
    while _processors:
        _processors.pop().shutdown()


def start(service: str, name: str, kind: str, parent: object, seconds_ago: float = 0.0) -> Span:
    """Start a span, as a child of `parent` if that is a valid `traceparent` header value."""
    if service not in _tracers:
        return None
    api = import_module("opentelemetry.trace")
    w3c = import_module("opentelemetry.trace.propagation.tracecontext")
    carrier = {"traceparent": parent} if isinstance(parent, str) else {}
    parent_context = w3c.TraceContextTextMapPropagator().extract(carrier)
    started = time.time_ns() - int(seconds_ago * 1e9)
    tracer = _tracers[service]
    return tracer.start_span(name, parent_context, api.SpanKind[kind], start_time=started)


def header(span: Span) -> str | None:
    """Return the `traceparent` header value for children of `span`."""
    if span is None:
        return None
    ids = span.get_span_context()
    return f"00-{ids.trace_id:032x}-{ids.span_id:016x}-{ids.trace_flags:02x}"


def finish(span: Span, attributes: Mapping[str, object] | None = None) -> None:
    if span is not None:
        span.set_attributes(attributes or {})
        span.end()
