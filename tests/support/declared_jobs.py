"""Lists a service's background jobs from its code."""

import inspect

from infra.service.timers import Timer
from samtal.installation.run import service_class


def find_timers(service: str) -> dict[str, Timer]:
    return {
        name: entrypoint
        for name, method in inspect.getmembers(service_class(service), inspect.isfunction)
        for entrypoint in getattr(method, "nameko_entrypoints", ())
        if isinstance(entrypoint, Timer)
    }
