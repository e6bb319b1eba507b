"""Checks that a part of Samtal is installed, since a service's own image has no other service."""

from collections.abc import Sequence
from importlib.util import find_spec

from infra.config import SERVICES
from infra.core.errors import ConfigError


def require_services(names: Sequence[str]) -> None:
    """Raise ConfigError unless these services are installed."""
    if absent := _absent_services(names):
        raise ConfigError(
            f"this installation lacks {', '.join(absent)}. Name only the service that it was built "
            "for, as in `samtal run NAME` or `samtal migrate --service NAME`."
        )


def require_all_services() -> None:
    """Raise ConfigError unless the whole of Samtal is installed."""
    if absent := _absent_services(SERVICES):
        raise ConfigError(
            f"this command needs all services, but this installation lacks {', '.join(absent)}. "
            "Run it in the combined image, which is built without SERVICE."
        )


def _absent_services(names: Sequence[str]) -> list[str]:
    return [name for name in names if not find_spec(f"services.{name}")]
