"""Tests that a service fails at import if two feature mixins share a name or route."""

import pytest

from infra.service import Service, http


def feature(name: str, url: str | None = None, method: str = "GET") -> type:
    def respond(_: Service) -> None:
        pass

    return type("Feature", (Service,), {name: http(method, url, None)(respond) if url else respond})


@pytest.mark.parametrize("url", ["/areas/<uuid:area_id>", "/areas/<uuid:other_id>"])
def test_same_route_in_two_features_is_rejected(url: str) -> None:
    features = feature("one", "/areas/<uuid:area_id>"), feature("other", url)
    with pytest.raises(TypeError, match="both answer GET /areas/"):
        type("Both", features, {})


def test_feature_cannot_redeclare_a_shared_route() -> None:
    with pytest.raises(TypeError, match="both answer GET /freshness"):
        feature("lag", "/freshness")


@pytest.mark.parametrize("name", ["get_lag", "authorise_unit", "retry_dead_letters"])
def test_feature_cannot_override_a_shared_method(name: str) -> None:
    with pytest.raises(TypeError, match=f"both define {name}"):
        feature(name)


def test_service_cannot_override_a_feature_attribute() -> None:
    features = (feature("areas"),)
    with pytest.raises(TypeError, match="both define areas"):
        type("Overriding", features, {"areas": None})


@pytest.mark.parametrize("name", ["areas", "read_gauges"])
def test_two_features_cannot_define_the_same_attribute(name: str) -> None:
    features = feature(name), feature(name)
    with pytest.raises(TypeError, match=f"both define {name}"):
        type("Both", features, {})


def test_features_can_share_url_with_different_http_methods() -> None:
    features = feature("read", "/areas"), feature("add", "/areas", "POST"), feature("read_gauges")
    assert issubclass(type("All", features, {}), Service)
