"""Finds the endpoint that answers a request.

An endpoint is normally a route's `HttpEntrypoint`. If no route matches, it is a `WebPage` or an
`UnmatchedRoute`. These have the same attributes, so `Application` treats all three alike.
"""

from collections.abc import Callable
from typing import Any
from wsgiref.types import WSGIEnvironment

from werkzeug.exceptions import BadHost, HTTPException, MethodNotAllowed
from werkzeug.routing import Map
from werkzeug.wrappers import Request, Response

from infra.core.errors import Malformed, NotAllowed, NotFound, Problem
from infra.transport.api.results import RawResponse
from infra.transport.http.responses import response_to

NO_ROUTE = "No route has this path. See /docs."


class UnmatchedRoute:
    """Answers requests that no route matches."""

    url = "unknown"
    route = None
    untraced = False
    logs_only_failures = False

    def __init__(self, error: Exception) -> None:
        self._error = error

    def handle_request(self, _request: Request) -> Response:
        raise self._error


class WebPage:
    """Answers a request for the URL of a web page."""

    url = "page"
    route = None
    untraced = False
    logs_only_failures = False

    def __init__(self, page: RawResponse) -> None:
        self._page = page

    def handle_request(self, request: Request) -> Response:
        return response_to(request, self._page, None)


def match_endpoint(
    url_map: Map, find_page: Callable[[str], RawResponse], environ: WSGIEnvironment
) -> tuple[Any, Any]:
    """Return the endpoint that matches the request, and the path parameters."""
    try:
        return _match_route(url_map, environ)
    except Problem as error:
        page = find_page(environ["PATH_INFO"])
        is_page = error.status == 404 and page.status == 200
        if is_page and environ["REQUEST_METHOD"] in ("GET", "HEAD"):
            return WebPage(page), {}
        return UnmatchedRoute(error), {}


def _match_route(url_map: Map, environ: WSGIEnvironment) -> tuple[Any, Any]:
    """Return the route's endpoint and the path parameters. Raises a Problem if none matches."""
    # Stored text never contains NUL, so such a path cannot match anything.
    # The gateway resolves `..` before it applies its limits, so `..` would evade them.
    if "\0" in environ["PATH_INFO"] or ".." in environ["PATH_INFO"].split("/"):
        raise NotFound(NO_ROUTE)
    try:
        # werkzeug would fail later on a query that is not UTF-8.
        environ.get("QUERY_STRING", "").encode("latin-1").decode()
    except UnicodeError:
        raise Malformed("The query is not UTF-8. Percent-encode it.") from None
    try:
        urls = url_map.bind_to_environ(environ)
        return urls.match()
    except BadHost:
        raise Malformed("The header Host is not the name of a host.") from None
    except MethodNotAllowed as error:
        # werkzeug also raises this when a value in the path is malformed, which gets 404.
        if environ["REQUEST_METHOD"] not in urls.allowed_methods():
            methods = ", ".join(sorted(error.valid_methods or ()))
            problem = NotAllowed(f"This path accepts {methods}.")
            problem.headers["Allow"] = methods
            raise problem from None
    except (HTTPException, ValueError):
        # The path matches no route, or only after a redirect, or has an overlong number.
        pass
    raise NotFound(NO_ROUTE)
