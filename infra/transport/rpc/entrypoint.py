"""The nameko entrypoint that answers RPC calls to stable operations and internal methods."""

import time
from collections.abc import Mapping
from typing import Any

import structlog
from kombu.utils import json as kombu_json
from marshmallow import ValidationError
from nameko.exceptions import IncorrectSignature, MalformedRequest
from nameko.extensions import Entrypoint

from infra import tracing
from infra.core.errors import Malformed, Problem, Unauthorized, invalid
from infra.formats import json
from infra.observability import outages, route_outcomes, telemetry
from infra.security import context
from infra.transport.api.admission import Admission
from infra.transport.api.declaration import (
    IDEMPOTENCY_KEY,
    PATH_VARIABLE,
    Route,
    check_size,
    parse_body,
)
from infra.transport.api.repetitions import read_key
from infra.transport.api.results import RawResponse, as_json, as_problem
from infra.transport.rpc.server import RpcServer
from infra.transport.rpc.signature import RpcSignature
from infra.transport.workers import Resources, run_worker
from infra.validation.fields import Id, StrictInt, Text, safe_field_name

log = structlog.get_logger(__name__)

PATH_FIELDS: dict[str | None, Any] = {"uuid": Id(), "int": StrictInt(), None: Text()}
"""Maps each type of URL path parameter to the marshmallow field that validates it."""

NAMEKO_ERRORS = (IncorrectSignature, MalformedRequest)
"""The errors that nameko's clients know, and that are therefore not converted to a Problem."""


class RpcEntrypoint(Entrypoint):
    """Runs a route's method in a worker, with the same checks as over HTTP.

    `RpcSignature` says which arguments a call takes. Its token is `auth_token` in the context data,
    and `idempotency_key` there stands for the header. Of the other context data, only a valid
    `correlation_id` and `traceparent` reach the worker. The rest is free text, which the worker's
    own calls would pass on.
    """

    server = RpcServer()
    resources = Resources()
    admission = Admission()

    def __init__(self, route: Route, **options: Any) -> None:
        if route.untraced:
            raise TypeError(f"{route.url} cannot be untraced and stable, since calls are logged.")
        super().__init__(**options)
        self.route = route
        self.signature = RpcSignature(route)

    def setup(self) -> None:
        self.server.methods[self.method_name] = self

    def stop(self) -> None:
        self.server.stop()

    def handle_call(self, payload: bytes, headers: Mapping[str, Any]) -> bytes:
        """Run, trace and log a call, and return its result as JSON.

        Raises the error that the caller is to receive.
        """
        service = self.container.service_name
        parent = headers.get("nameko.traceparent")
        span = None if self.route.logs_only_failures else self._start_span(parent)
        request_id = headers.get("nameko.correlation_id")
        call_context = context.from_request(
            service, request_id, tracing.header(span) or parent, span
        )
        tracing.describe(span, call_context.correlation_id)
        operation = f"RPC {self.method_name}"
        started = time.perf_counter()
        with context.use_context(call_context):
            try:
                result = self._authorise_and_run(payload, headers)
            except Exception as raised:
                is_namekos = isinstance(raised, NAMEKO_ERRORS)
                error = raised if is_namekos else as_problem(raised, self, operation)
                seconds = time.perf_counter() - started
                if self.route.logs_only_failures:
                    # Such a call is traced only if it fails, so its span is backdated.
                    span = self._start_span(parent, seconds_ago=seconds)
                    tracing.describe(span, call_context.correlation_id)
                tracing.fail(span, type(error).__name__)
                tracing.finish(span)
                self._record_failure(error, seconds)
                raise error from None
            # If this method's last call failed on the database, the outage may now be over.
            outages.database(service).succeeded_if_awaited(self)
            route_outcomes.of(service).succeeded(operation)
            tracing.finish(span)
            self._record_success(time.perf_counter() - started)
            return result

    def _start_span(self, parent: Any, seconds_ago: float = 0.0) -> tracing.Span:
        name = f"call {self.method_name}"
        return tracing.start(self.container.service_name, name, "SERVER", parent, seconds_ago)

    def _record_success(self, seconds: float) -> None:
        self._count(200, seconds)
        ms = round(seconds * 1000, 2)
        if self.route.logs_only_failures:
            log.debug("call_answered", method=self.method_name, ms=ms)
        else:
            log.info("call_answered", method=self.method_name, ms=ms, error=None)

    def _record_failure(self, error: Exception, seconds: float) -> None:
        # Over HTTP, the NAMEKO_ERRORS would have been Malformed.
        problem = error if isinstance(error, Problem) else Malformed()
        self._count(problem.status, seconds)
        self.route.note_answer(problem)
        log.info(
            "call_answered",
            method=self.method_name,
            ms=round(seconds * 1000, 2),
            error=type(error).__name__,
            **self.route.describe_refusal(problem),
        )

    def _count(self, status: int, seconds: float) -> None:
        labels = (self.container.service_name, self.route.url, str(status))
        telemetry.REQUESTS.labels(*labels).observe(seconds)

    def _authorise_and_run(self, payload: bytes, headers: Mapping[str, Any]) -> bytes:
        route = self.route
        token = headers.get("nameko.auth_token")
        if not isinstance(token, str) or not token:
            raise Unauthorized('Send the token as context_data={"auth_token": …}.')
        caller = self.resources.tokens.caller(f"Bearer {token}")
        route.authorise(caller)
        check_size(len(payload), route.max_body)
        with (
            self.admission.reserve_memory(len(payload)),
            self.admission.admit(route, len(payload), is_call=True) as pause,
        ):
            # A call has the same parts as an HTTP request: `path`, `query`, `headers` and `body`.
            parts = self._bind(_parse(payload, route.max_values))
            arguments = _path_values(route, parts["path"])
            caller.check_resource(arguments.values())
            http_headers = {name.lower(): text for name, text in _texts(parts, "headers").items()}
            if (key := headers.get("nameko.idempotency_key")) is not None:
                http_headers.setdefault(IDEMPOTENCY_KEY.lower(), key)
            route.check_headers(http_headers, caller)
            with route.logging_refusal(arguments, parts["body"]):
                query = _texts(parts, "query")
                loaded = route.load(caller, query, http_headers, parts["body"])
                self.container.service_cls.check_caller(self.resources.database, caller)
                key = http_headers.get(IDEMPOTENCY_KEY.lower())
                write = read_key(route, caller, key, arguments, query, parts["body"])
                result = run_worker(
                    self, (), arguments | loaded, caller=caller, pause=pause, keyed_write=write
                )
            route.note_answer(result)
            if isinstance(result, RawResponse) and isinstance(result.body, bytes):
                return result.body
            return as_json(result, route.response)

    def _bind(self, call: Any) -> dict[str, Any]:
        if not isinstance(call, dict) or not isinstance(call.get("kwargs"), dict):
            raise MalformedRequest("The message has no `kwargs`.")
        args = call.get("args", [])
        if not isinstance(args, list):
            raise MalformedRequest("The message's `args` is not a list.")
        return self.signature.bind(args, call["kwargs"])


def _parse(payload: bytes, max_values: int) -> Any:
    """Parse an RPC call's JSON, converting kombu's wrapped UUIDs, dates and times to strings."""
    # This also applies the limits, which kombu's parser lacks.
    call = parse_body(payload, max_values)
    try:
        return json.plain(kombu_json.loads(payload)) if b'"__type__"' in payload else call
    except Exception:
        raise Malformed("Send only JSON values, UUIDs, dates and times.") from None


def _path_values(route: Route, sent: Mapping[str, Any]) -> dict[str, Any]:
    values = {}
    for variable in PATH_VARIABLE.finditer(route.url):
        name = variable["name"]
        if sent.get(name) is None:
            raise invalid(name, "Missing data for required field.")
        try:
            values[name] = PATH_FIELDS[variable["kind"]].deserialize(sent[name])
        except ValidationError as error:
            raise invalid(name, " ".join(error.messages)) from error
    return values


def _texts(parts: Mapping[str, Any], part: str) -> dict[str, str]:
    """Return an RPC call's `query` or `headers` with string values, as they would be over HTTP."""
    values = parts[part]
    if not isinstance(values, dict):
        raise invalid(part, "Send an object with names and values.")
    for name, value in values.items():
        if isinstance(value, list | dict):
            raise invalid(safe_field_name(name), "Send a text, a number, true or false.")
    return {
        name: value if isinstance(value, str) else str(value).lower()
        for name, value in values.items()
        if value is not None
    }
