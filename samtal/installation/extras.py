"""Checks that a part of Samtal is installed, since an installation may have only one service."""

from collections.abc import Iterator, Sequence
from functools import cache
from importlib import metadata
from importlib.util import find_spec

from packaging.requirements import Requirement

from infra.core.errors import ConfigError


def require_services(names: Sequence[str]) -> None:
    """Raise ConfigError unless the files and the packages of these services are installed."""
    if absent := [name for name in names if not find_spec(f"services.{name}")]:
        raise ConfigError(
            f"this installation lacks {', '.join(absent)}. Name only the service that it was built "
            "for, as in `samtal run NAME` or `samtal migrate --service NAME`."
        )
    require_extras(names)


def require_extras(extras: Sequence[str]) -> None:
    """Raise ConfigError unless the packages of these extras in pyproject.toml are installed."""
    if incomplete := [extra for extra in extras if any(_missing_packages(extra))]:
        raise ConfigError(
            "this command needs packages that are not installed. Run "
            f"`pip install '.[{','.join(incomplete)}]'` in the project's folder, or use the "
            "combined image. The extra `operator` installs all services and commands."
        )


def _missing_packages(extra: str) -> Iterator[str]:
    for requirement in _requirements():
        if not requirement.marker or not requirement.marker.evaluate({"extra": extra}):
            continue
        if requirement.name == "samtal":
            for included in requirement.extras:
                yield from _missing_packages(included)
        elif not any(metadata.distributions(name=requirement.name)):
            yield requirement.name


@cache
def _requirements() -> list[Requirement]:
    """Return what pyproject.toml requires. Parsing it for each extra would delay every command."""
    return [Requirement(line) for line in metadata.requires("samtal") or ()]
