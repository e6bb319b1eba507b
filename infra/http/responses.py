"""Builds HTTP responses, including RFC 9457 problem documents for errors."""

from dataclasses import replace
from typing import Any

from werkzeug.wrappers import Request, Response

from infra.api.results import Created, Raw, as_json
from infra.errors import Problem
from infra.formats import json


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
    if not isinstance(result, Raw):
        status = 201 if isinstance(result, Created) and result.new else 200
        return Response(as_json(result, response_cls), status, content_type="application/json")
    raw = _encoded_for(request, result)
    response = Response(raw.body, raw.status, raw.headers, content_type=raw.content_type)
    if raw.tag is not None:
        response.set_etag(raw.tag)
        response.make_conditional(request)
    return response


def _encoded_for(request: Request, raw: Raw) -> Raw:
    if raw.compressed is None:
        return raw
    varies_by = filter(None, [raw.headers.get("Vary"), "Accept-Encoding"])
    headers = {**raw.headers, "Vary": ", ".join(varies_by)}
    if not request.accept_encodings.quality("gzip"):
        return replace(raw, headers=headers)
    headers["Content-Encoding"] = "gzip"
    return replace(raw, body=raw.compressed, tag=f"{raw.tag}-gzip", headers=headers)
