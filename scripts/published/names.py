"""Lists the names that callers, subscribers, operators and older replicas rely on.

scripts/release records them.
"""

from collections.abc import Iterator
from typing import Any

import click

from infra.config import SERVICES
from infra.core.error_codes import ERROR_CODES
from infra.database import AdvisoryLock
from infra.transport.http import openapi
from samtal.installation.run import service_class
from samtal.main import cli
from scripts.published import metric_names


def published_names() -> Iterator[str]:
    """Yield one line per name, such as `command samtal goals --unit`."""
    for service in SERVICES:
        yield from _api_names(service, openapi.document(service_class(service), stable=True))
    yield from (f"error {code}" for code in ERROR_CODES)
    yield from (f"metric {metric.name}" for metric in metric_names.metrics())
    yield from _command_names("samtal", cli)


def lock_lines() -> list[str]:
    return [f"lock {lock.name} {lock.value}" for lock in AdvisoryLock]


def _api_names(service: str, document: dict[str, Any]) -> Iterator[str]:
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            name = operation["operationId"]
            yield f"operation {service} {name} {method.upper()} {path}"
            for parameter in operation.get("parameters", ()):
                yield f"parameter {service} {name} {parameter['name']}"
    for name, schema in document["components"]["schemas"].items():
        yield from (f"field {service} {name} {field}" for field in schema.get("properties", ()))


def _command_names(path: str, command: click.Command) -> Iterator[str]:
    yield f"command {path}"
    for parameter in command.params:
        if isinstance(parameter, click.Option):
            yield from (f"command {path} {option}" for option in parameter.opts)
    if isinstance(command, click.Group):
        context = click.Context(command)
        for name in command.list_commands(context):
            if subcommand := command.get_command(context, name):
                yield from _command_names(f"{path} {name}", subcommand)
