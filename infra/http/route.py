"""The `@route` decorator, which exposes a service method over HTTP."""

from collections.abc import Callable, Mapping
from dataclasses import KW_ONLY, dataclass, is_dataclass
from typing import Any, TypeVar, get_args, get_origin, get_type_hints

from nameko.extensions import Entrypoint, register_entrypoint
from werkzeug.wrappers import Request, Response

from infra import context
from infra.database.paging import Page
from infra.http.batch import Batch
from infra.http.eventlet_protocol import REQUEST_RECEIVED
from infra.http.requests import (
    MAX_BODY,
    SMALL_BODY,
    expected_size,
    load_body,
    load_headers,
    single_values,
)
from infra.http.responses import Created, Raw, response_to
from infra.http.server import HttpServer
from infra.security.auth import Caller
from infra.validation.fields import Within
from infra.validation.schema import load, schema_of

Method = TypeVar("Method", bound=Callable[..., Any])


@dataclass(frozen=True)
class Route:
    """The declaration of one HTTP endpoint.

    The `body`, `query` and `headers` fields are the classes used to parse those parts of the
    request. The service method receives the parsed objects and the path parameters as keyword
    arguments. It can read the authenticated caller from `self.caller`.
    """

    method: str
    url: str
    _: KW_ONLY
    scope: str | None
    """The scope that the token needs, or None for a public route."""
    body: type[Any] | None = None
    query: type[Any] | None = None
    headers: type[Any] | None = None
    response: type[Any] | None = None
    """The response class, unless the method returns a Raw."""
    many: bool = False
    """Whether the method returns a Page. If so, `response` describes one item."""
    creates: bool = False
    """Whether the route can respond with 201 Created."""
    anonymous: bool = False
    """If true, requests are not logged and their correlation headers are ignored."""
    keyed: bool = False
    """If true, a `key` query parameter can replace the token. The method must verify the key."""
    redirected: bool = False
    """Whether another site redirects the browser to this route.

    If so, the method receives the unvalidated query string as `parameters`.
    """
    max_body: int = SMALL_BODY
    """The maximum size of the request body in bytes."""


def route(
    method: str,
    url: str,
    scope: str | None,
    *,
    response: type[Any] | None = None,
    anonymous: bool = False,
    keyed: bool = False,
    max_body: int | None = None,
) -> Callable[[Method], Method]:
    """Expose the decorated method as an HTTP endpoint. See `Route` for the options.

    The request and response classes come from the method's type hints. Pass `response` to override
    the response class. `max_body` defaults to MAX_BODY for a batch and SMALL_BODY otherwise.
    """

    def register(function: Method) -> Method:
        hints = get_type_hints(function)
        container, content = _split_result(hints["return"])
        entrypoint = HttpEntrypoint(
            Route(
                method,
                url,
                scope=scope,
                body=hints.get("body"),
                query=hints.get("query"),
                headers=hints.get("headers"),
                response=response or (content if _has_schema(content) else None),
                many=container is Page,
                creates=container is Created,
                anonymous=anonymous,
                keyed=keyed,
                redirected="parameters" in hints,
                max_body=max_body or _default_limit(hints.get("body")),
            )
        )
        register_entrypoint(function, entrypoint)
        return function

    return register


def _split_result(result: Any) -> tuple[Any, Any]:
    """Split `Page[T]` or `Created[T]` into (wrapper, T). Any other type T gives (None, T)."""
    container = get_origin(result)
    return (container, get_args(result)[0]) if container in (Page, Created) else (None, result)


def _has_schema(content: Any) -> bool:
    return is_dataclass(content) and content is not Raw


def _default_limit(body: Any) -> int:
    return MAX_BODY if isinstance(body, type) and issubclass(body, Batch) else SMALL_BODY


class HttpEntrypoint(Entrypoint):
    """Runs a service method for the requests of its route."""

    server = HttpServer()

    def __init__(self, route: Route) -> None:
        super().__init__()
        self.route = route
        self.url = route.url
        self.anonymous = route.anonymous

    def setup(self) -> None:
        self.server.add_route(self.route.method, self.url, self)

    def stop(self) -> None:
        self.server.stop()

    def handle(self, request: Request, path_values: Mapping[str, Any]) -> Response:
        """Authorise and run a request. `Application` turns exceptions into error responses."""
        route = self.route
        caller = None
        if route.scope is not None:
            # Check capacity before reading the body, so that rejecting a request is cheap.
            self.server.check_capacity()
            if not (route.keyed and "key" in request.args):
                caller = self._authorise(request, route.scope, path_values)
        if route.body is None:
            return self._respond(request, path_values, caller)
        with self.server.reserve_memory(expected_size(request, route.max_body)):
            return self._respond(request, path_values, caller)

    def _respond(
        self, request: Request, path_values: Mapping[str, Any], caller: Caller | None
    ) -> Response:
        arguments = {**path_values, **self._load(request, caller)}
        request.environ[REQUEST_RECEIVED]()
        result = self._run(arguments, caller)
        if isinstance(result, Raw):
            result = result.encoded_for(request)
        response = response_to(result, self.route.response)
        # Respond with 304 if the client already has this ETag.
        return response.make_conditional(request) if "ETag" in response.headers else response

    def _authorise(self, request: Request, scope: str, path_values: Mapping[str, Any]) -> Caller:
        caller: Caller = self.container.tokens.caller(request.headers.get("Authorization"))
        # For a token tied to one resource, log the resource instead of the person.
        context.begin(context.current().of(caller.resource or caller.subject, caller.unit))
        caller.require(scope)
        caller.check_resource(path_values.values())
        return caller

    def _load(self, request: Request, caller: Caller | None) -> dict[str, Any]:
        route = self.route
        loaded: dict[str, Any] = {}
        if route.query is not None:
            values = single_values(request)
            if caller and isinstance(schema_of(route.query).fields.get("unit"), Within):
                values.setdefault("unit", caller.unit)
            loaded["query"] = load(route.query, values)
        if route.redirected:
            loaded["parameters"] = request.args.to_dict()
        if route.headers is not None:
            loaded["headers"] = load_headers(route.headers, request)
        if route.body is not None:
            loaded["body"] = load_body(route.body, request, route.max_body)
        return loaded

    def _run(self, arguments: dict[str, Any], caller: Caller | None) -> Any:
        method = getattr(self.container.new_service(self, caller), self.method_name)
        if self.route.scope is None and self.route.body is None and self.route.query is None:
            # Health checks, metrics and pages are served even when the service is at capacity.
            return method(**arguments)
        self.server.check_capacity()
        with self.server.request_slots:
            return method(**arguments)
