"""Adds an example request and response to each stable operation in the OpenAPI document.

The examples come from the `examples.json` of each service and of `infra/service`. A test sends
their requests in order, and can record the responses.
"""

from collections.abc import Callable
from functools import cache
from importlib import resources
from typing import Any, TypedDict

import orjson


class Example(TypedDict, total=False):
    parameters: dict[str, Any]
    """The example's path parameters, query parameters and headers."""
    body: Any
    response: Any


@cache
def read_examples(package: str) -> dict[str, Example]:
    """Return a package's examples by operation id."""
    file = resources.files(package) / "examples.json"
    return orjson.loads(file.read_bytes()) if file.is_file() else {}


def add_example(operation: dict[str, Any], method: Callable[..., Any]) -> None:
    package = ".".join(method.__module__.split(".")[:2])
    example = read_examples(package).get(method.__name__, {})
    for parameter in operation["parameters"]:
        if parameter["name"] in example.get("parameters", {}):
            parameter["example"] = example["parameters"][parameter["name"]]
    if "body" in example:
        _add_to_content(operation["requestBody"], example["body"])
    if "response" in example:
        for status in operation["responses"].keys() & {"200", "201"}:
            _add_to_content(operation["responses"][status], example["response"])


def _add_to_content(part: dict[str, Any], value: Any) -> None:
    part["content"] = {name: media | {"example": value} for name, media in part["content"].items()}
