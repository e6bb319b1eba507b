"""Tests for loading request headers into a dataclass."""

from dataclasses import dataclass
from typing import Annotated

import pytest
from werkzeug.test import EnvironBuilder
from werkzeug.wrappers import Request as HttpRequest

from infra.core.errors import Invalid
from infra.transport.http import Route
from infra.transport.http.requests import decoded_headers
from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class SampleHeaders:
    """Declares one optional and one required header."""

    why: Annotated[str | None, Text(data_key="X-Why")] = None
    how: Annotated[str, Text(max_length=9, data_key="X-How")]


def request_with(**headers: str) -> HttpRequest:
    """Build a request with these headers, plus one unrelated header."""
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    return HttpRequest(EnvironBuilder(headers={"X-Other": "x", **named}).get_environ())


def load_headers(cls: type[SampleHeaders], request: HttpRequest) -> SampleHeaders:
    route = Route("GET", "/", scope=None, headers=cls)
    loaded: SampleHeaders = route.load(None, {}, decoded_headers(request), None)["headers"]
    return loaded


def test_declared_headers_are_loaded_regardless_of_case() -> None:
    assert load_headers(SampleHeaders, request_with(x_how="so")) == SampleHeaders(
        why=None, how="so"
    )
    assert (
        load_headers(SampleHeaders, request_with(X_HOW="so", X_Why="therefore")).why == "therefore"
    )


@pytest.mark.parametrize("encoding", ["utf-8", "latin-1"])
def test_header_is_decoded_from_utf8_or_latin1(encoding: str) -> None:
    request = request_with(X_How="so")
    request.environ["HTTP_X_WHY"] = "välkommen".encode(encoding).decode("latin-1")

    assert load_headers(SampleHeaders, request).why == "välkommen"


@pytest.mark.parametrize(
    ("headers", "named"),
    [({}, {"X-How"}), ({"X_How": "far too long"}, {"X-How"}), ({"X_Why": ""}, {"X-How", "X-Why"})],
)
def test_invalid_headers_are_named_in_the_error(headers: dict[str, str], named: set[str]) -> None:
    with pytest.raises(Invalid) as refused:
        load_headers(SampleHeaders, request_with(**headers))

    assert set(refused.value.errors) == named
