"""Detects name and route collisions between a service's feature mixins."""

from collections.abc import Collection

from infra.transport.api.declaration import PATH_VARIABLE
from infra.transport.http.openapi import list_routes


def check_overrides(service_cls: type, overridable: Collection[str]) -> None:
    """Raise TypeError if two feature mixins define the same attribute.

    Attributes listed in `overridable` may be overridden by a subclass.
    """
    owners: dict[str, type] = {}
    for feature in service_cls.__mro__:
        for name in vars(feature):
            other = owners.get(name)
            owners[name] = feature
            if other is None or name.startswith("__"):
                continue
            if not (name in overridable and issubclass(other, feature)):
                raise TypeError(f"{other.__name__} and {feature.__name__} both define {name}.")


def check_routes(service_cls: type) -> None:
    """Raise TypeError if two routes have the same method and URL, ignoring variable names."""
    names: dict[tuple[str, str], str] = {}
    for method, route in list_routes(service_cls):
        key = route.method, PATH_VARIABLE.sub(r"<\g<kind>>", route.url)
        if key in names:
            raise TypeError(
                f"{names[key]} and {method.__name__} both answer {route.method} {route.url}."
            )
        names[key] = method.__name__
