"""A service whose features replace each other can't be imported, so `make check` fails."""

import pytest

from infra.http import route
from infra.service import Service


def feature(name: str, url: str | None = None, method: str = "GET") -> type:
    def respond(_: Service) -> None:
        pass

    return type(
        "Feature", (Service,), {name: route(method, url, None)(respond) if url else respond}
    )


@pytest.mark.parametrize("url", ["/areas/<uuid:area_id>", "/areas/<uuid:other_id>"])
def test_a_route_in_two_features_is_refused(url: str) -> None:
    features = feature("one", "/areas/<uuid:area_id>"), feature("other", url)
    with pytest.raises(TypeError, match="both answer GET /areas/"):
        type("Both", features, {})


def test_a_shared_route_cannot_be_declared_again() -> None:
    with pytest.raises(TypeError, match="both answer GET /freshness"):
        feature("lag", "/freshness")


@pytest.mark.parametrize("name", ["freshness", "create", "retry_dead_letters"])
def test_a_feature_cannot_override_a_shared_method(name: str) -> None:
    with pytest.raises(TypeError, match=f"both define {name}"):
        feature(name)


def test_a_service_cannot_override_its_feature() -> None:
    features = (feature("areas"),)
    with pytest.raises(TypeError, match="both define areas"):
        type("Overriding", features, {"areas": None})


@pytest.mark.parametrize("name", ["areas", "read_gauges"])
def test_a_name_in_two_features_is_refused(name: str) -> None:
    features = feature(name), feature(name)
    with pytest.raises(TypeError, match=f"both define {name}"):
        type("Both", features, {})


def test_two_methods_of_a_url_and_an_intended_override_are_allowed() -> None:
    features = feature("read", "/areas"), feature("add", "/areas", "POST"), feature("read_gauges")
    assert issubclass(type("All", features, {}), Service)
