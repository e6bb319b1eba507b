"""Which of a caller's request ids become the correlation id of events and log lines."""

from uuid import UUID

import pytest

from infra.security.context import from_request

EXAMPLE = "0af76519-16cd-43dd-8448-eb211c80319c"


@pytest.mark.parametrize("request_id", [EXAMPLE, EXAMPLE.upper(), "a" * 16, "0F" * 32])
def test_uuid_or_hexadecimal_id_is_kept(request_id: str) -> None:
    assert from_request("membership", request_id, None).correlation_id == request_id


@pytest.mark.parametrize(
    "request_id",
    ["anna@example.se", f"anna-{EXAMPLE}", "191212121212", "a" * 15, "a" * 65, "a" * 16 + "\n"],
    ids=["email", "prefix", "personal_number", "short", "long", "line_break"],
)
def test_other_id_is_replaced_with_a_new_uuid(request_id: str) -> None:
    correlation_id = str(from_request("membership", request_id, None).correlation_id)
    assert UUID(correlation_id).version == 7
