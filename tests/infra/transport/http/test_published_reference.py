"""The published reference has only stable operations, each described and with a true example.

With RECORD_EXAMPLES=1, the last test writes the responses that an `examples.json` lacks, and
replaces those whose fields have changed. It keeps the others, whose ids and times would differ.
"""

import json
import os
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
import requests
from jsonschema import Draft202012Validator

from infra.config import SERVICES
from infra.transport.http import openapi
from infra.transport.http.openapi_examples import Example, read_examples
from samtal.installation.run import service_class
from tests.conftest import System
from tests.support import fork_server
from tests.support.process import PROJECT

EACH_SERVICE = pytest.mark.parametrize("service", SERVICES)
GENERATED_NOTES = ("The default is `", "Can only be `")

COURSE = {
    "id": "019b5a10-7c00-7000-8000-00000000c001",
    "kind": "member_education",
    "title": "Medlemsutbildning",
}
ACTIVITY = {
    "id": "019b5a10-7c00-7000-8000-00000000e002",
    "unit": "1281",
    "kind": "social",
    "title": "Vinterpromenad",
    "mode": "physical",
    "place": "Stadsparken",
    "starts_at": "2027-01-09T10:00:00Z",
    "ends_at": "2027-01-09T12:00:00Z",
}
WORKPLACE = {"id": "019b5a10-7c00-7000-8000-00000000e003", "unit": "1280", "name": "Kockums"}
CAMPAIGN = {
    "id": "019b5a10-7c00-7000-8000-00000000e004",
    "unit": "1280",
    "name": "Vi lyssnar",
    "method": "listen",
    "starts_on": "2026-04-01",
}
TEMPLATE = {"id": "019b5a10-7c00-7000-8000-00000000e005", "unit": "1280", "title": "Öppet hus"}
CHAIR = "019b5a10-7c00-7000-8000-00000000a004"
MEMBER = {"unit": "1281", "name": "Bo Ek", "joined_on": "2020-01-01", "source": "import"}
ROLE = {"unit": "1281", "role": "chair", "started_on": "2026-03-01"}
SESSION = {
    "id": "019b5a10-7c00-7000-8000-00000000c0ca",
    "course_id": COURSE["id"],
    "unit": "1280",
    "mode": "physical",
    "starts_on": "2026-12-12",
}
# No example has this event, so the URL is never called.
WEBHOOK = {"url": "http://127.0.0.1:1/", "events": ["campaign.activity_reopened.v1"]}
SETUP = (
    ("membership", "/members", MEMBER | {"id": CHAIR}),
    (
        "membership",
        "/roles",
        ROLE | {"id": "019b5a10-7c00-7000-8000-00000000a005", "member_id": CHAIR},
    ),
    ("campaign", "/activities", ACTIVITY),
    ("campaign", "/workplaces", WORKPLACE),
    ("campaign", "/campaigns", CAMPAIGN),
    ("campaign", "/templates", TEMPLATE),
    ("training", "/courses", COURSE),
    ("training", "/sessions", SESSION),
    ("access", "/connections", {"name": "atlas", "unit": "SE", "scopes": []}),
    ("access", "/connections/atlas/webhook", WEBHOOK),
)
"""What the examples use, and do not create themselves."""


def reference(service: str) -> dict[str, Any]:
    return openapi.document(service_class(service), stable=True)


def operations(document: dict[str, Any]) -> dict[str, Any]:
    return {
        operation["operationId"]: operation | {"method": method, "path": path}
        for path, methods in document["paths"].items()
        for method, operation in methods.items()
    }


@EACH_SERVICE
def test_served_reference_has_exactly_the_stable_operations(embedded: System, service: str) -> None:
    routes = openapi.list_routes(service_class(service))
    served = operations(embedded.call("GET", service, "/openapi.json").json())
    assert set(served) == {method.__name__ for method, route in routes if route.in_stable_api}


@pytest.mark.parametrize("service", ["membership", "campaign", "training", "metrics"])
def test_reference_begins_with_its_purpose_and_core_operation(service: str) -> None:
    document = reference(service)
    assert document["info"]["description"].startswith(service.title())
    assert document["servers"] == [{"url": f"/{service}"}]
    name, first = next(iter(operations(document).items()))
    assert name == vars(service_class(service))["core_operation"]
    assert first["tags"] == [document["tags"][0]["name"]]


@EACH_SERVICE
def test_every_stable_field_has_a_description(service: str) -> None:
    document = reference(service)
    fields = {}
    for name, operation in operations(document).items():
        fields |= {
            f"{name}({parameter['name']})": parameter for parameter in operation["parameters"]
        }
    for name, schema in document["components"]["schemas"].items():
        fields |= {
            f"{name}.{field}": field_schema
            for field, field_schema in schema.get("properties", {}).items()
        }

    texts = {name: field.get("description") for name, field in fields.items()}
    missing = [name for name, text in texts.items() if not text or text.startswith(GENERATED_NOTES)]
    assert not missing, f"Write a docstring below these fields: {missing}"


def parts_with_example(operation: dict[str, Any]) -> Iterator[dict[str, Any]]:
    yield from (
        parameter
        for parameter in operation["parameters"]
        if parameter["required"] or "example" in parameter
    )
    yield from operation.get("requestBody", {}).get("content", {}).values()
    if not operation["path"].endswith(".xlsx"):
        yield from operation["responses"]["200"]["content"].values()


@EACH_SERVICE
def test_every_stable_operation_has_a_valid_example(service: str) -> None:
    document = reference(service)
    for name, operation in operations(document).items():
        parts = list(parts_with_example(operation))
        assert {"example" in part for part in parts} == {True}, f"Add {name} to examples.json."
        for part in parts:
            schema = part["schema"] | {"components": document["components"]}
            errors = Draft202012Validator(schema).iter_errors(part["example"])
            assert [error.message for error in errors] == [], name


def send(system: System, service: str, name: str, example: Example) -> requests.Response:
    operation = operations(reference(service))[name]
    places = {parameter["name"]: parameter["in"] for parameter in operation["parameters"]}
    values: dict[str, Any] = {"path": {}, "query": {}, "header": {}}
    for parameter, value in example.get("parameters", {}).items():
        values[places[parameter]][parameter] = value
    return system.running[service].http.request(
        operation["method"],
        system.url(service) + operation["path"].format(**values["path"]),
        params=values["query"],
        headers={"Authorization": f"Bearer {system.token()}", **values["header"]},
        json=example.get("body"),
        timeout=90,
    )


def excerpt(response: requests.Response) -> Any:
    """Return a file's first two lines, or JSON with the first two items of each list."""
    if response.headers["Content-Type"] != "application/json":
        return "".join(response.content.decode("utf-8-sig").splitlines(keepends=True)[:2])
    fields = response.json().items()
    return {name: value[:2] if isinstance(value, list) else value for name, value in fields}


def field_names(value: Any) -> set[str]:
    """Return the names in a JSON value, also nested ones."""
    if isinstance(value, dict):
        return set(value).union(*map(field_names, value.values()))
    return set().union(*map(field_names, value)) if isinstance(value, list) else set()


def layout(response: Any) -> set[str] | list[str]:
    """Return a response's fields, or a CSV file's columns. Its values differ in each run."""
    if not isinstance(response, str):
        return field_names(response)
    first_line = response.splitlines()[0]
    is_json_lines = first_line.startswith("{")
    return field_names(json.loads(first_line)) if is_json_lines else first_line.split(",")


def is_recorded(response: Any, example: Example) -> bool:
    return "response" in example and layout(example["response"]) == layout(response)


def play(system: System, service: str, package: str) -> None:
    is_recording = bool(os.getenv("RECORD_EXAMPLES"))
    examples = read_examples(package)
    for name, example in examples.items():
        response = send(system, service, name, example)
        assert response.ok, f"{name}: {response.text}"
        if ".xlsx" not in response.url and not is_recorded(excerpt(response), example):
            assert is_recording, f"The response of {name} has changed. Run with RECORD_EXAMPLES=1."
            example["response"] = excerpt(response)
    if examples and is_recording:
        text = json.dumps(examples, indent=2, ensure_ascii=False)
        PROJECT.joinpath(*package.split("."), "examples.json").write_text(f"{text}\n", "utf-8")


@pytest.mark.slow
def test_example_requests_succeed_on_a_new_installation(tmp_path: Path) -> None:
    env = {"SAMTAL_WEBHOOK_NETWORKS": "127.0.0.1/32"}
    with closing(fork_server.start(SERVICES, tmp_path, env)) as running:
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        for service, path, body in SETUP:
            response = system.call("POST", service, path, body)
            assert response.ok, response.text
        # Like an integration, the examples do not pause for events between the services.
        for service in SERVICES:
            play(system, service, f"services.{service}")
        play(system, "campaign", "infra.service")
