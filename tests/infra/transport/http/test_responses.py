"""JSON is compressed only where its length can betray no secret."""

import gzip
import json
from typing import Any

import pytest
from werkzeug.wrappers import Request

from infra.transport.http.responses import response_to

BODY = {"roles": ["secretary"] * 100, "link": None}
GZIP = {"Accept-Encoding": "gzip"}


def test_plain_read_is_compressed() -> None:
    response = response_to(Request.from_values(headers=GZIP), BODY, None)
    assert json.loads(gzip.decompress(response.data)) == BODY
    assert response.content_encoding == "gzip"
    assert response.headers["Vary"] == "Accept-Encoding"
    # With an ETag, the browser would be allowed to store the response.
    assert "ETag" not in response.headers


@pytest.mark.parametrize(
    ("method", "headers", "fields"),
    [
        ("GET", {}, {}),
        ("POST", GZIP, {}),
        ("GET", GZIP | {"X-Purpose": "A call"}, {}),
        ("GET", GZIP, {"items": [{"token": "a"}]}),
        ("GET", GZIP, {"client_secret": "a"}),
        ("GET", GZIP, {"url": "https://example.org/hooks/a"}),
        ("GET", GZIP, {"link": "https://video.example/j/1?pwd=a"}),
        ("GET", GZIP, {"path": "/calendar.ics?token=a"}),
        ("GET", GZIP, {"text": "Open /start#i=a"}),
    ],
)
def test_others_are_not(method: str, headers: dict[str, str], fields: dict[str, Any]) -> None:
    request = Request.from_values(method=method, headers=headers)
    assert json.loads(response_to(request, BODY | fields, None).data) == BODY | fields
