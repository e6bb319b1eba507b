"""`@route`: a method of a service that answers HTTP requests."""

from collections.abc import Callable, Mapping
from dataclasses import KW_ONLY, dataclass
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
from infra.validation.schema import has_schema, load, schema_of

Method = TypeVar("Method", bound=Callable[..., Any])


@dataclass(frozen=True)
class Route:
    """Answers `method url` with what the decorated service method returns.

    The method gets the values in the path, `body`, `query` and `headers` by name, each as an
    instance of its class, and the caller in `self.caller`.
    """

    method: str
    url: str
    _: KW_ONLY
    scope: str | None
    """The scope that the token needs; None makes the route public."""
    body: type[Any] | None = None
    query: type[Any] | None = None
    headers: type[Any] | None = None
    response: type[Any] | None = None
    """The fields of the response, unless the method returns a Raw."""
    many: bool = False
    """The method returns a page, and `response` describes its items."""
    creates: bool = False
    """The response may be 201."""
    anonymous: bool = False
    """Requests are not logged, and their correlation headers are ignored."""
    keyed: bool = False
    """A `key` in the query, which the method checks, replaces the token and its caller."""
    redirected: bool = False
    """Another site sends the browser here. The method gets its `parameters`, whatever they are."""
    max_body: int = SMALL_BODY
    """Bytes that the body may have."""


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
    """Answer HTTP requests with the decorated method, as `Route` says.

    Its type hints give the rest. `response` names another class for the response. Without
    `max_body`, a batch may have MAX_BODY bytes, and any other body SMALL_BODY.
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
                response=response or (content if has_schema(content) else None),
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
    """Page or Created, with the class in its brackets; otherwise None and the class itself."""
    container = get_origin(result)
    return (container, get_args(result)[0]) if container in (Page, Created) else (None, result)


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
        """Authorise and run a request; raises what the application answers with a problem."""
        route = self.route
        caller = None
        if route.scope is not None:
            # Refused before its body is read, a request costs next to nothing.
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
        # The caller may have the body with this tag already.
        return response.make_conditional(request) if "ETag" in response.headers else response

    def _authorise(self, request: Request, scope: str, path_values: Mapping[str, Any]) -> Caller:
        caller: Caller = self.container.tokens.caller(request.headers.get("Authorization"))
        # The log names what such a token is for, not the person who has it.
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
            # Health checks, metrics and pages are answered at capacity, too.
            return method(**arguments)
        self.server.check_capacity()
        with self.server.request_slots:
            return method(**arguments)
