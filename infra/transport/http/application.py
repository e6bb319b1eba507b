"""A service's WSGI application: routes requests, and records metrics and logs."""

import time
from collections.abc import Callable
from dataclasses import replace
from http import HTTPMethod
from typing import Any
from wsgiref.types import StartResponse, WSGIEnvironment

import structlog
from eventlet import sleep
from werkzeug.routing import Map
from werkzeug.wrappers import Request, Response

from infra import tracing
from infra.core.errors import Problem
from infra.database.fair_semaphore import FairSemaphore
from infra.observability import outages, route_outcomes, telemetry
from infra.observability.refusals import describe_refusal
from infra.security import context
from infra.security.context import Context, use_context
from infra.transport.api.results import RawResponse, as_problem
from infra.transport.http import not_found
from infra.transport.http.responses import problem_response, response_to
from infra.transport.http.routing import match_endpoint

log = structlog.get_logger("infra.transport.http")

_REFUSALS = FairSemaphore(32)
"""Lets only so many refusals be answered in each round of the event loop.

A request needs a round for each of its SQL statements. If thousands of refused clients could all
come back in every round, rounds would last a second, and no admitted request would finish in time.
"""


class Application:
    """Dispatches requests to the endpoints in `url_map`.

    Each endpoint must have `handle_request`, `url`, `route`, `untraced` and `logs_only_failures`.
    `find_page` returns the web page for a path that no endpoint has.
    """

    def __init__(
        self,
        url_map: Map,
        service: str,
        find_page: Callable[[str], RawResponse] = lambda _: not_found.PAGE,
    ) -> None:
        self._find_page = find_page
        self._url_map = url_map
        self._service = service

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Any:
        """Answer one request; errors become problem documents."""
        started = time.perf_counter()
        # eventlet detects the end of a chunked body itself.
        environ["wsgi.input_terminated"] = True
        endpoint, path_values = match_endpoint(self._url_map, self._find_page, environ)
        span = None
        if tracing.is_enabled() and not (endpoint.untraced or endpoint.logs_only_failures):
            span = self._start_span(environ, endpoint)
            environ["HTTP_TRACEPARENT"] = tracing.header(span)
        # Keep the request out of `environ`. That reference cycle would delay freeing its memory.
        request = Request(environ, populate_request=False)
        request.path_values = path_values  # type: ignore[attr-defined]
        request_context = self._context_of(environ, endpoint, span)
        tracing.describe(span, request_context.correlation_id)
        with use_context(request_context):
            response, refusal = self._handle(request, endpoint)
            seconds = time.perf_counter() - started
            self._count_and_log(
                _method_of(environ), endpoint, response.status_code, seconds, refusal
            )
        if endpoint.logs_only_failures and response.status_code >= 400:
            # Such a route is traced only if it fails, so its span is started now and backdated.
            span = self._start_span(environ, endpoint, seconds_ago=seconds)
            tracing.describe(span, request_context.correlation_id)
        if span is not None:
            _finish_span(span, response.status_code)
        _add_common_headers(response, request_context.correlation_id)
        return response(environ, start_response)

    def _context_of(self, environ: WSGIEnvironment, endpoint: Any, span: tracing.Span) -> Context:
        """Return the context for the request's log lines and events. An untraced one has no ids."""
        if endpoint.untraced:
            return Context(service=self._service)
        request_id = environ.get("HTTP_X_REQUEST_ID")
        return context.from_request(
            self._service, request_id, environ.get("HTTP_TRACEPARENT"), span
        )

    def _handle(self, request: Request, endpoint: Any) -> tuple[Response, dict[str, Any]]:
        """Return the response, and the log fields that say why, if the request was refused."""
        method = endpoint.route.method if endpoint.route else _method_of(request.environ)
        operation = f"{method} {endpoint.url}"
        try:
            response = endpoint.handle_request(request)
        except Exception as error:
            response, refusal = self._refuse(
                request, endpoint, as_problem(error, endpoint, operation)
            )
            # Let other green threads run. A request that is refused early never waits for anything,
            # so a stream of them would otherwise keep the processor.
            with _REFUSALS.acquire():
                sleep(0)
            return response, refusal
        # If this endpoint's last request failed on the database, the outage may now be over.
        outages.database(self._service).succeeded_if_awaited(endpoint)
        route_outcomes.of(self._service).succeeded(operation)
        return response, {}

    def _refuse(
        self, request: Request, endpoint: Any, problem: Problem
    ) -> tuple[Response, dict[str, Any]]:
        """Return the response to a refused request, and the log fields that say why.

        The response is the problem document, or an HTML error page if a browser followed a link.
        """
        route = endpoint.route
        if route:
            route.note_answer(problem)
        refusal = route.describe_refusal(problem) if route else describe_refusal(problem)
        has_token = request.headers.get("Authorization", "").lower().startswith("bearer ")
        if problem.status == 401:
            challenge = 'Bearer error="invalid_token"' if has_token else "Bearer"
            problem.headers.setdefault("WWW-Authenticate", challenge)
        is_browser = request.method == "GET" and "text/html" in request.headers.get("Accept", "")
        # Some HTTP libraries also accept HTML by default, but a link never sends a bearer token.
        if not is_browser or has_token or problem.status >= 500:
            return problem_response(problem), refusal
        page = replace(self._find_page(request.path), status=problem.status, tag=None)
        response = response_to(request, page, None)
        response.headers.update(problem.headers)
        return response, refusal

    def _start_span(
        self, environ: WSGIEnvironment, endpoint: Any, seconds_ago: float = 0.0
    ) -> tracing.Span:
        name = f"{_method_of(environ)} {endpoint.url}"
        parent = environ.get("HTTP_TRACEPARENT")
        return tracing.start(self._service, name, "SERVER", parent, seconds_ago)

    def _count_and_log(
        self, method: str, endpoint: Any, status: int, seconds: float, refusal: dict[str, Any]
    ) -> None:
        telemetry.REQUESTS.labels(self._service, endpoint.url, str(status)).observe(seconds)
        if endpoint.untraced:
            return
        fields = {"method": method, "route": endpoint.url, "status": status, **refusal}
        if endpoint.logs_only_failures and status < 400:
            log.debug("request_answered", **fields, ms=round(seconds * 1000, 2))
        elif status < 500:
            log.info("request_answered", **fields, ms=round(seconds * 1000, 2))
        else:
            # Repeated warnings are aggregated, so an outage does not flood the log.
            log.warning("request_answered", **fields, ms=round(seconds * 1000, 2))


def _finish_span(span: tracing.Span, status: int) -> None:
    tracing.describe(span, attributes={tracing.HTTP_STATUS: status})
    if status >= 500:
        tracing.fail(span, str(status))
    tracing.finish(span)


def _method_of(environ: WSGIEnvironment) -> str:
    """Return the method for logs and traces. A client can send any text as the method."""
    method: str = environ["REQUEST_METHOD"]
    return method if method in HTTPMethod.__members__ else "OTHER"


def _add_common_headers(response: Response, correlation_id: str | None) -> None:
    if "Cache-Control" not in response.headers:
        is_tagged = "ETag" in response.headers
        response.headers["Cache-Control"] = "private, no-cache" if is_tagged else "no-store"
    response.headers["X-Content-Type-Options"] = "nosniff"
    if correlation_id is not None:
        response.headers["X-Request-Id"] = correlation_id
