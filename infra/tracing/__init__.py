"""OpenTelemetry tracing. It is off unless SAMTAL_TRACES is set.

Spans are recorded for HTTP requests, RPC calls, events, mail and webhooks, and for their SQL.
Requests, events and mail carry a W3C `traceparent`, which links the spans. Spans hold only names,
ids, types and statuses, and never an error's message, which can quote personal data.
"""

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from importlib import import_module
from typing import Any

from infra.core.errors import ConfigError
from infra.security import context

Span = Any
"""An OpenTelemetry span, or None if tracing is off. The dependency is optional."""

REQUEST_ID = "samtal.request_id"
HTTP_STATUS = "http.response.status_code"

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


def start(
    service: str | None, name: str, kind: str, parent: object, seconds_ago: float = 0.0
) -> Span:
    """Start a span, as a child of `parent` if that is a valid `traceparent` header value."""
    if service is None or service not in _tracers:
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


def start_step(name: str, kind: str = "CLIENT") -> Span:
    """Start a span under the context's span, if there is one, and with the same request id."""
    about = context.current()
    if about.span is None or not about.span.is_recording():
        return None
    span = start(about.service, name, kind, header(about.span))
    describe(span, about.span.attributes.get(REQUEST_ID))
    return span


def describe(
    span: Span, request_id: object = None, attributes: Mapping[str, object] | None = None
) -> None:
    """Add the request's id if it is valid, and the attributes that have a value."""
    if span is not None:
        values = {REQUEST_ID: context.valid_request_id(request_id), **(attributes or {})}
        span.set_attributes({name: value for name, value in values.items() if value is not None})


def fail(span: Span, error_type: str) -> None:
    """Mark the span as failed. `error_type` is a class's name, a code or a status."""
    if span is not None:
        span.set_attribute("error.type", error_type)
        span.set_status(import_module("opentelemetry.trace").StatusCode.ERROR)


def finish(span: Span) -> None:
    if span is not None:
        span.end()


@contextmanager
def finishing(*spans: Span) -> Iterator[None]:
    """Finish the spans at the end of the block, as failed if it raises."""
    try:
        yield
    except BaseException as error:
        for span in spans:
            fail(span, type(error).__name__)
        raise
    finally:
        for span in spans:
            finish(span)


def trace_id(traceparent: object) -> str | None:
    """Return a trace's id for a log line, or None if tracing is off."""
    valid = context.valid_traceparent(traceparent) if _tracers else None
    return valid.split("-")[1] if valid else None


def log_fields(traceparents: Iterable[object]) -> dict[str, list[str]]:
    """Return the field `trace_ids` for a log line about events, or none if tracing is off."""
    if not _tracers:
        return {}
    ids = list(dict.fromkeys(filter(None, map(trace_id, traceparents))))
    return {"trace_ids": ids} if ids else {}
