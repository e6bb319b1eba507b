"""How the arguments of an RPC call are sorted into path, query, body and headers."""

from dataclasses import dataclass
from typing import Annotated, Any

import pytest
from nameko.exceptions import IncorrectSignature

from infra.transport.api.declaration import Route
from infra.transport.rpc.signature import RpcSignature
from infra.validation.fields import Text
from tests.infra.transport.rpc.sample_requests import NAME


@dataclass(frozen=True)
class Period:
    start: Annotated[str, Text(data_key="from")]


@dataclass(frozen=True)
class Target:
    count: int


def signature(url: str = "/goals/<goal>/<int:year>", **options: Any) -> RpcSignature:
    parts: dict[str, Any] = {"query": Period, "body": Target, **options}
    return RpcSignature(Route("PUT", url, scope="metrics:write", **parts))


@pytest.mark.parametrize("keyword", ["from", "from_"])
def test_arguments_are_sorted_into_the_parts_of_a_request(keyword: str) -> None:
    kwargs = {"year": 2026, keyword: "May", "count": 3, "headers": {"X-Purpose": "Plan"}}
    assert signature().bind(["members"], kwargs) == {
        "path": {"goal": "members", "year": 2026},
        "query": {"from": "May"},
        "body": {"count": 3},
        "headers": {"X-Purpose": "Plan"},
    }


@pytest.mark.parametrize(
    ("args", "kwargs", "message"),
    [
        ([], {"cuont": NAME}, "`cuont`. The method takes: count, from, goal, headers, year."),
        ([], {"body": {"count": NAME}}, "Unknown argument `body`"),
        ([], {NAME: 1}, "Unknown argument `(unknown)`"),
        ([NAME], {"goal": NAME}, "`goal` is given twice"),
        ([], {"from": NAME, "from_": NAME}, "`from` is given twice"),
        ([NAME] * 3, {}, "Pass all arguments except goal, year by keyword"),
    ],
)
def test_wrong_argument_is_named_without_its_value(
    args: list[Any], kwargs: dict[str, Any], message: str
) -> None:
    with pytest.raises(IncorrectSignature) as raised:
        signature().bind(args, kwargs)
    assert message in str(raised.value)
    assert NAME not in str(raised.value)


@pytest.mark.parametrize(
    ("url", "query", "name"),
    [("/<count>", None, "count"), ("/", Target, "count"), ("/<headers>", None, "headers")],
)
def test_route_cannot_use_a_name_twice(url: str, query: type[Any] | None, name: str) -> None:
    with pytest.raises(TypeError, match=f"`{name}` in both"):
        signature(url, query=query)


def test_internal_call_passes_its_body_whole() -> None:
    body = {"count": 3, "added_later": True}
    assert signature(ignores_unknown=True).bind([], {"body": body})["body"] == body
