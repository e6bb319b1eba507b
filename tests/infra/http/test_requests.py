"""Headers are loaded into a dataclass whose fields name them."""

from dataclasses import dataclass
from typing import Annotated

import pytest
from werkzeug.test import EnvironBuilder
from werkzeug.wrappers import Request as HttpRequest

from infra.errors import Invalid
from infra.http.requests import load_headers
from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class SampleHeaders:
    """An optional header and a required one."""

    why: Annotated[str | None, Text(data_key="X-Why", load_default=None)]
    how: Annotated[str, Text(high=9, data_key="X-How", required=True)]


def request_with(**headers: str) -> HttpRequest:
    """A request with these headers, and another one."""
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    return HttpRequest(EnvironBuilder(headers={"X-Other": "x", **named}).get_environ())


def test_header_names_ignore_case_and_other_headers_are_ignored() -> None:
    assert load_headers(SampleHeaders, request_with(x_how="so")) == SampleHeaders(
        why=None, how="so"
    )
    assert (
        load_headers(SampleHeaders, request_with(X_HOW="so", X_Why="therefore")).why == "therefore"
    )


@pytest.mark.parametrize("encoding", ["utf-8", "latin-1"])
def test_a_header_is_read_in_the_encoding_that_its_sender_used(encoding: str) -> None:
    request = request_with(X_How="so")
    request.environ["HTTP_X_WHY"] = "välkommen".encode(encoding).decode("latin-1")

    assert load_headers(SampleHeaders, request).why == "välkommen"


@pytest.mark.parametrize(
    ("headers", "named"),
    [({}, {"X-How"}), ({"X_How": "far too long"}, {"X-How"}), ({"X_Why": ""}, {"X-How", "X-Why"})],
)
def test_a_bad_header_is_named(headers: dict[str, str], named: set[str]) -> None:
    with pytest.raises(Invalid) as refused:
        load_headers(SampleHeaders, request_with(**headers))

    assert set(refused.value.errors) == named
