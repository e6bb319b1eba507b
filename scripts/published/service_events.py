"""Generates the lists of events that a service publishes and consumes, for its README."""

from collections import defaultdict
from collections.abc import Iterable, Iterator

from infra.events.event import DomainEvent, routing_key
from samtal.feeds.subscriptions import HandlerInfo


def markdown_lines(
    service: str, event_classes: Iterable[type[DomainEvent]], handlers: Iterable[HandlerInfo]
) -> Iterator[str]:
    """Yield two tables: the service's own events by module, and its subscriptions by publisher."""
    published = defaultdict(set)
    for event_class in event_classes:
        if event_class.event_source == service:
            path = event_class.__module__.removeprefix(f"services.{service}.").replace(".", "/")
            published[f"[{path}.py]({path}.py)"].add(event_class.routing_key())
    consumed = defaultdict(set)
    for handler in handlers:
        if handler.service == service:
            publisher = handler.event_type.partition(".")[0]
            consumed[publisher].add(routing_key(handler.event_type))

    yield from _table("publishes", "declared in", published)
    yield ""
    yield from _table("consumes", "from", consumed)


def _table(verb: str, origin_heading: str, names_by_origin: dict[str, set[str]]) -> Iterator[str]:
    if not names_by_origin:
        yield f"The service {verb} no events."
        return
    yield f"| {verb} | {origin_heading} |"
    yield "| --- | --- |"
    for origin, names in sorted(names_by_origin.items()):
        listed = ", ".join(f"`{name}`" for name in sorted(names))
        yield f"| {listed} | {origin} |"
