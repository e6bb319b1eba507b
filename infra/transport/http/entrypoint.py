"""The `@http` decorator, which exposes a method over HTTP, and a stable one over RPC too."""

from collections.abc import Callable
from dataclasses import is_dataclass, replace
from typing import Any, get_args, get_origin, get_type_hints

from nameko.extensions import register_entrypoint
from nameko.web.handlers import HttpRequestHandler
from werkzeug.wrappers import Response

from infra.core.errors import Problem
from infra.database import Created
from infra.database.paging import Page
from infra.observability.record_log import DescribeSent
from infra.security.caller import Caller
from infra.security.context import Client
from infra.transport.api.admission import Admission
from infra.transport.api.arguments import Arguments
from infra.transport.api.declaration import (
    IDEMPOTENCY_KEY,
    MAX_BODY,
    MAX_VALUES,
    SMALL_BODY,
    ChangeLog,
    Route,
    parse_body,
)
from infra.transport.api.event_wait import with_event_wait
from infra.transport.api.repetitions import read_key
from infra.transport.api.results import RawResponse
from infra.transport.http.batch import Batch
from infra.transport.http.requests import (
    client_address,
    decoded_headers,
    expected_size,
    read_body,
    read_parameters,
    single_values,
)
from infra.transport.http.responses import response_to
from infra.transport.http.server import HttpServer
from infra.transport.rpc.entrypoint import RpcEntrypoint
from infra.transport.workers import Resources, run_worker

Method = Callable[..., Any]


def http(
    method: str,
    url: str,
    scope: str | None,
    *,
    response: type[Any] | None = None,
    in_stable_api: bool = False,
    untraced: bool = False,
    logs_only_failures: bool = False,
    is_always_admitted: bool = False,
    takes_link_token: bool = False,
    max_body: int | None = None,
    max_values: int = MAX_VALUES,
    writes: bool | None = None,
    handler_authorises: tuple[str, ...] = (),
    needs_recent_passkey: bool = True,
    change_log_retention: ChangeLog = "long",
    logs_refused: DescribeSent | None = None,
) -> Callable[[Method], Method]:
    """Expose the decorated method over HTTP. See `Route` for the options.

    `scope` is the OAuth scope that the caller's token needs, or None if no token is needed. The
    request and response classes come from the method's type hints, unless `response` names one.
    A stable operation that needs a token and returns JSON is also an RPC method of the same name.

    `needs_recent_passkey` and `change_log_retention` are safeguards for what officers and systems
    change. Neither applies to a GET, an untraced route, or what visitors (no scope) and members
    (scope `me`) do for themselves.
    """
    if method == "GET" or scope in (None, "me") or untraced:
        needs_recent_passkey = False
        change_log_retention = None
    route = Route(
        method,
        url,
        scope=scope,
        in_stable_api=in_stable_api,
        untraced=untraced,
        logs_only_failures=logs_only_failures,
        is_always_admitted=is_always_admitted,
        takes_link_token=takes_link_token,
        max_values=max_values,
        writes=method != "GET" if writes is None else writes,
        handler_authorises=handler_authorises,
        needs_recent_passkey=needs_recent_passkey,
        change_log_retention=change_log_retention,
        logs_refused=logs_refused,
    )
    return lambda function: _expose(function, _with_type_hints(route, function, response, max_body))


def _with_type_hints(
    route: Route, function: Method, response: type[Any] | None, max_body: int | None
) -> Route:
    """Complete a route with what the method's type hints say, unless `@http` has overridden it.

    The body's limit defaults to MAX_BODY for a batch, and to SMALL_BODY otherwise.
    """
    hints = get_type_hints(function)
    container, content = _split_result(hints["return"])
    is_batch = _is_batch(hints.get("body"))
    return replace(
        route,
        body=hints.get("body"),
        query=hints.get("query"),
        headers=hints.get("headers"),
        has_parameters="parameters" in hints,
        max_body=max_body or (MAX_BODY if is_batch else SMALL_BODY),
        is_batch=is_batch,
        response=response or (content if _has_schema(content) else None),
        many=container is Page,
        creates=container is Created,
    )


def _expose(function: Method, route: Route) -> Method:
    """Register the method's entrypoints, and return it wrapped so that it gets its arguments."""
    _, content = _split_result(get_type_hints(function)["return"])
    returns_json = content is not RawResponse or route.response is not None
    arguments = Arguments(function, route)
    wrapped = arguments.wrap()
    # `with_event_wait` runs the whole method again if a late event may have caused a refusal.
    # A batch has committed some parts by then, so `store_items` repeats only the refused items.
    if not route.is_batch:
        wrapped = with_event_wait(wrapped)
    # Any argument can be personal data, and so can a member's id in a path.
    sensitive = tuple(arguments.request_names)
    options = {"expected_exceptions": Problem, "sensitive_arguments": sensitive}
    register_entrypoint(wrapped, HttpEntrypoint(route, **options))
    if route.in_stable_api and route.scope is not None and returns_json:
        register_entrypoint(wrapped, RpcEntrypoint(route, **options))
    return wrapped


def _split_result(result: Any) -> tuple[Any, Any]:
    """Split `Page[T]` or `Created[T]` into (wrapper, T). Any other type T gives (None, T)."""
    container = get_origin(result)
    return (container, get_args(result)[0]) if container in (Page, Created) else (None, result)


def _has_schema(content: Any) -> bool:
    return is_dataclass(content) and content is not RawResponse


def _is_batch(body: Any) -> bool:
    return isinstance(body, type) and issubclass(body, Batch)


class HttpEntrypoint(HttpRequestHandler):
    """Runs a service method in a worker for each request of its route."""

    server = HttpServer()
    resources = Resources()
    admission = Admission()

    def __init__(self, route: Route, **options: Any) -> None:
        super().__init__(route.method, route.url, **options)
        self.route = route
        self.untraced = route.untraced
        self.logs_only_failures = route.logs_only_failures

    def stop(self) -> None:
        # nameko would stop the server last, after it has closed the database.
        super().stop()
        self.admission.is_stopping = True
        self.server.stop()

    def handle_request(self, request: Any) -> Response:
        """Authorise and run a request. `Application` turns exceptions into error responses."""
        route = self.route
        caller = self._authorise(request)
        if route.body is None:
            return self._respond(request, caller, b"")
        with self.admission.reserve_memory(expected_size(request, route)):
            return self._respond(request, caller, read_body(request, route.max_body))

    def _authorise(self, request: Any) -> Caller | None:
        if self.route.scope is None or (self.route.takes_link_token and "token" in request.args):
            return None
        caller = self.resources.tokens.caller(request.headers.get("Authorization"))
        self.route.authorise(caller)
        # A token that is limited to one record works only for URLs with that record's id.
        caller.check_resource(request.path_values.values())
        return caller

    def _respond(self, request: Any, caller: Caller | None, body: bytes) -> Response:
        route = self.route
        parameters = read_parameters(request) if route.has_parameters else None
        route.check_headers(request.headers, caller)
        with self.admission.admit(route, len(body)) as pause:
            query = single_values(request) if route.query else {}
            headers = decoded_headers(request) if route.headers else {}
            sent = parse_body(body, route.max_values)
            with route.logging_refusal(request.path_values, sent):
                arguments = request.path_values | route.load(caller, query, headers, sent)
                if parameters is not None:
                    arguments["parameters"] = parameters
                if caller is not None:
                    self.container.service_cls.check_caller(self.resources.database, caller)
                client = None if caller else Client(client_address(request))
                key = request.headers.get(IDEMPOTENCY_KEY)
                write = read_key(route, caller, key, request.path_values, query, sent)
                result = run_worker(
                    self,
                    (),
                    arguments,
                    caller=caller,
                    client=client,
                    pause=pause,
                    keyed_write=write,
                )
            route.note_answer(result)
            return response_to(request, result, route.response)
