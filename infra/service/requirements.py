"""What every service must do for the others, and the check that it does so before it starts."""

import inspect
from collections import defaultdict

from infra.contracts.privacy import EXPORT_PERSON
from infra.core.errors import ConfigError
from infra.events.event import type_of
from infra.service.base import Service
from infra.service.event_handlers import EventHandler
from infra.service.person_exports import PersonExports

REQUIRED_EVENTS = {
    ("access", "tokens_revoked"): "Inherit from TokenRevocations.",
    ("access", "connection_tokens_revoked"): "Inherit from TokenRevocations.",
    ("membership", "unit_registered"): "Inherit from UnitHandlers.",
    ("membership", "unit_changed"): "Inherit from UnitHandlers.",
    ("membership", "member_erased"): "Add a handler that erases, or set `no_erasure_reason`.",
}
"""The events that every service but their publisher must handle, each with the remedy."""


def check_requirements(service_cls: type[Service]) -> None:
    """Raise ConfigError, listing all faults, if the service does not meet a requirement."""
    faults = [
        *_find_unhandled_events(service_cls),
        *find_events_handled_twice(service_cls),
        *_find_export_faults(service_cls),
    ]
    if faults:
        heading = f"{service_cls.name} cannot start. See docs/contributing/add-a-service.md."
        raise ConfigError("\n- ".join([heading, *faults]))


def find_events_handled_twice(service_cls: type[Service]) -> list[str]:
    """Describe each event for which the service has more than one handler."""
    faults = []
    for event_type, method_names in _handler_names_by_event_type(service_cls).items():
        if len(method_names) > 1:
            methods = " and ".join(f"`{name}`" for name in method_names)
            faults.append(f"{methods} handle the same event, {event_type}. Make them one handler.")
    return faults


def _handler_names_by_event_type(service_cls: type[Service]) -> dict[str, list[str]]:
    names_by_type = defaultdict(list)
    for name, method in inspect.getmembers(service_cls, inspect.isfunction):
        for entrypoint in getattr(method, "nameko_entrypoints", ()):
            if isinstance(entrypoint, EventHandler):
                names_by_type[entrypoint.event_type].append(name)
    return dict(names_by_type)


def _find_unhandled_events(service_cls: type[Service]) -> list[str]:
    handled_types = _handler_names_by_event_type(service_cls).keys()
    faults = []
    for (source, name), remedy in REQUIRED_EVENTS.items():
        if source == service_cls.name or type_of(source, name) in handled_types:
            continue
        if name == "member_erased" and service_cls.no_erasure_reason:
            continue
        faults.append(f"It does not handle the event {source}.{name}. {remedy}")
    return faults


def _find_export_faults(service_cls: type[Service]) -> list[str]:
    # Membership is not asked for an export, because it is the service that asks the others.
    if service_cls.name not in EXPORT_PERSON:
        return []
    if not issubclass(service_cls, PersonExports):
        return ["It does not answer for a person's export. Inherit from PersonExports."]
    if not (service_cls.export_sections or service_cls.no_export_reason):
        return ["It exports nothing about a person. Set `export_sections` or `no_export_reason`."]
    return []
