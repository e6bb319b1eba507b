"""Builds HTTP responses, including RFC 9457 problem documents for errors."""

import gzip
import re
from dataclasses import replace
from typing import Any

from werkzeug.wrappers import Request, Response

from infra.core.errors import Problem
from infra.database import Created
from infra.formats import json
from infra.transport.api.results import RawResponse, as_json

MIN_COMPRESSED_BYTES = 500
SECRET = re.compile(rb'token["=]|secret"|"url"|"link":"|#\w+=')
"""A token or a secret in a field or a link, a webhook's URL, or the link to an online meeting."""


def problem_response(problem: Problem) -> Response:
    """Build the RFC 9457 response for an error."""
    body = json.dumps(problem.document())
    response = Response(body, problem.status, content_type="application/problem+json")
    response.headers.update(problem.headers)
    if problem.status == 503:
        response.headers["Retry-After"] = "1"
    return response


def response_to(request: Request, result: Any, response_cls: type[Any] | None) -> Response:
    """Convert a service method's result to a response, serialised with `response_cls`."""
    if not isinstance(result, RawResponse):
        status = 201 if isinstance(result, Created) and result.is_new else 200
        body = as_json(result, response_cls)
        compressed = gzip.compress(body, 4, mtime=0) if _may_compress(request, body) else None
        result = RawResponse(body, "application/json", status, compressed=compressed)
    raw = _encoded_for(request, result)
    response = Response(raw.body, raw.status, raw.headers, content_type=raw.content_type)
    if raw.tag is not None:
        response.set_etag(raw.tag)
        response.make_conditional(request)
    return response


def _may_compress(request: Request, body: bytes) -> bool:
    """Return whether JSON is worth compressing, and has no secret that its length could betray.

    Writes issue credentials, and a request with a purpose reads people's details.
    """
    is_plain_read = request.method == "GET" and "X-Purpose" not in request.headers
    return is_plain_read and len(body) >= MIN_COMPRESSED_BYTES and not SECRET.search(body)


def _encoded_for(request: Request, raw: RawResponse) -> RawResponse:
    if raw.compressed is None:
        return raw
    varies_by = filter(None, [raw.headers.get("Vary"), "Accept-Encoding"])
    headers = {**raw.headers, "Vary": ", ".join(varies_by)}
    if not request.accept_encodings.quality("gzip"):
        return replace(raw, headers=headers)
    headers["Content-Encoding"] = "gzip"
    return replace(raw, body=raw.compressed, tag=raw.tag and f"{raw.tag}-gzip", headers=headers)
