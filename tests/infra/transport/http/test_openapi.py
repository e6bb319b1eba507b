"""What the OpenAPI documents of all services have in common."""

from collections.abc import Iterator
from typing import Any

import orjson
import pytest

from infra.config import SERVICES
from infra.transport.http import openapi
from samtal.installation.run import service_class
from services.membership.service import MembershipService

EACH_SERVICE = pytest.mark.parametrize("service", SERVICES)


def membership() -> dict[str, Any]:
    return openapi.document(MembershipService)


@pytest.mark.slow
@EACH_SERVICE
def test_only_pages_and_files_without_token_are_undocumented(service: str) -> None:
    for method, route in openapi.list_routes(service_class(service)):
        # The token endpoint takes a form, and RFC 6749 describes it.
        if not openapi.is_documented(route) and route.url != "/oauth/token":
            assert route.method == "GET", method.__name__
            assert route.scope is None, method.__name__
    assert not {"/", "/docs", "/web/{name}"} & set(
        openapi.document(service_class(service))["paths"]
    )


@EACH_SERVICE
def test_no_default_is_null(service: str) -> None:
    assert b'"default":null' not in orjson.dumps(openapi.document(service_class(service)))


@EACH_SERVICE
def test_schema_names_need_no_number_to_be_unique(service: str) -> None:
    names = openapi.document(service_class(service))["components"]["schemas"]
    assert [name for name in names if name[-1].isdigit()] == []


def test_problem_type_lists_the_codes_and_admits_later_ones() -> None:
    schemas = openapi.document(MembershipService, stable=True)["components"]["schemas"]
    assert {"not_found", "confirmation_needed", "id_in_use"} <= set(schemas["ErrorCode"]["enum"])
    choices = schemas["Problem"]["properties"]["type"]["anyOf"]
    assert choices == [{"$ref": "#/components/schemas/ErrorCode"}, {"type": "string"}]


def test_operation_is_named_after_method_and_path() -> None:
    operation = membership()["paths"]["/members"]["post"]
    assert operation["operationId"] == "join"
    assert operation["tags"] == ["members"]


def test_field_with_default_is_required_only_in_responses() -> None:
    schemas = membership()["components"]["schemas"]
    assert "population" not in schemas["UnitRequest"]["required"]
    assert "population" in schemas["UnitResponse"]["required"]
    assert "personal" not in schemas["ShownMemberResponse"]["required"]


def test_body_default_is_stated_in_description() -> None:
    schemas = openapi.document(service_class("campaign"))["components"]["schemas"]
    count = schemas["ConversationRequest"]["properties"]["count"]
    assert count["description"].endswith("The default is `1`.")
    assert "default" not in count


def closed_parts(part: Any, schemas: dict[str, Any], path: str = "") -> Iterator[str]:
    """Yield the path of each schema in `part` that would refuse a new value or a new field."""
    if isinstance(part, list):
        part = dict(enumerate(part))
    if not isinstance(part, dict):
        return
    if any(
        list(choice) == ["type"] and choice["type"] != "null" for choice in part.get("anyOf", ())
    ):
        return
    if "enum" in part or part.get("additionalProperties") is False:
        yield path
    if name := part.get("$ref", "").rpartition("/")[2]:
        yield from closed_parts(schemas.pop(name, None), schemas, name)
    for key, value in part.items():
        yield from closed_parts(value, schemas, f"{path}.{key}")


@EACH_SERVICE
def test_stable_responses_admit_new_values_and_fields(service: str) -> None:
    document = openapi.document(service_class(service), stable=True)
    responses = [
        operation["responses"] for path in document["paths"].values() for operation in path.values()
    ]
    assert list(closed_parts(responses, dict(document["components"]["schemas"]))) == []


@EACH_SERVICE
def test_every_operation_declares_problem_for_server_errors(service: str) -> None:
    document = openapi.document(service_class(service))
    for path in document["paths"].values():
        for operation in path.values():
            content = operation["responses"]["5XX"]["content"]
            assert content["application/problem+json"]["schema"]["$ref"].endswith("/Problem")


def test_problem_declares_member_id_of_duplicate() -> None:
    document = openapi.document(service_class("membership"), stable=True)
    problem = document["components"]["schemas"]["Problem"]
    assert problem["properties"]["member_id"]["format"] == "uuid"
    assert "member_id" not in problem["required"]
