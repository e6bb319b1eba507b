"""The declaration of a route, and the checks that HTTP and RPC both apply to a request."""

import re
from collections.abc import Container, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import KW_ONLY, dataclass
from functools import cached_property
from typing import Any, Literal

from marshmallow import ValidationError

from infra.core.errors import Forbidden, Invalid, Problem, TooLarge, invalid
from infra.formats import json
from infra.observability import record_log, refusals, route_outcomes
from infra.security import context
from infra.security.caller import Caller
from infra.security.scopes import STABLE_ONLY
from infra.validation.batch_results import BatchResponse
from infra.validation.fields import SubtreeFilter
from infra.validation.schema import load as load_dataclass
from infra.validation.schema import schema_of

SMALL_BODY = 64_000
"""The size limit in bytes for a request body about a single object."""

MAX_BODY = 5_000_000
"""The size limit in bytes for a batch or a long list. A 1,000-item batch is far smaller."""

MAX_VALUES = 100_000
"""The usual limit on the JSON values in a body, which bounds the parsing time.

Even the largest batches have fewer.
"""

PATH_VARIABLE = re.compile(r"<(?:(?P<kind>\w+):)?(?P<name>\w+)>")

IDEMPOTENCY_KEY = "Idempotency-Key"

USE_REVISION = "To detect a concurrent change, send `revision` in the body, if the record has one."
USE_ID = "To avoid a duplicate, choose the `id` of what you create, and send it in the body."
UNSUPPORTED_HEADERS = {
    "If-Match": USE_REVISION,
    "If-Unmodified-Since": USE_REVISION,
    "If-None-Match": USE_ID,
    IDEMPOTENCY_KEY: USE_ID,
    "Content-Range": "Send the whole body in one request.",
}
"""The headers that a write must not ignore, because its sender relies on them, with remedies.

IDEMPOTENCY_KEY is supported where the write gets a receipt.
"""

ChangeLog = Literal["long", "short"] | None
"""How long the change log keeps the entry about a request, or None if it gets no entry.

A long entry lasts as long as the audit log. A short entry is hidden until somebody asks for it, and
expires after 90 days.
"""


@dataclass(frozen=True)
class Route:
    """The declaration of one operation, for HTTP, RPC and OpenAPI.

    The `body`, `query` and `headers` fields are the classes used to parse those parts of the
    request. The service method receives the parsed objects and the path parameters as keyword
    arguments. It can read the authenticated caller from `self.caller`.
    """

    method: str
    url: str
    _: KW_ONLY
    scope: str | None
    """The scope that the token needs, or None if the route needs no token."""
    body: type[Any] | None = None
    query: type[Any] | None = None
    headers: type[Any] | None = None
    response: type[Any] | None = None
    """The class that the response is serialised with. Not used for a `RawResponse`."""
    many: bool = False
    """Whether the method returns a Page. If so, `response` describes one item."""
    is_batch: bool = False
    """Whether the body has items that are stored in several transactions."""
    creates: bool = False
    """Whether the route can respond with 201 Created."""
    in_stable_api: bool = False
    """Whether the route is in the stable API for other systems. If not, it is only for Samtal."""
    untraced: bool = False
    """If true, requests leave no log line, trace or change log entry that could name the sender."""
    logs_only_failures: bool = False
    """If true, a successful request is logged only at debug level, and is not traced."""
    is_always_admitted: bool = False
    """If true, no request is queued or refused as overload, so the method must wait for nothing."""
    takes_link_token: bool = False
    """If true, a token in the URL's query can replace the access token. The handler verifies it."""
    has_parameters: bool = False
    """Whether the method gets the query or form values unvalidated, in a `parameters` argument.

    OAuth 2 routes need this. The values are the query of a GET, or the URL-encoded form of a POST.
    """
    ignores_unknown: bool = False
    """Whether unknown fields in the body are ignored, as they are in calls between services."""
    max_body: int = SMALL_BODY
    """The maximum size of the request body in bytes."""
    max_values: int = MAX_VALUES
    """The maximum number of JSON values in the request body."""
    writes: bool = False
    """Whether the route commits its transaction, and locks the rows that its URL names."""
    handler_authorises: tuple[str, ...] = ()
    """The URL parameters (or the request's `unit`) to which the handler checks access itself."""
    needs_recent_passkey: bool = False
    """Whether a person must have confirmed their identity recently, usually with a passkey."""
    change_log_retention: ChangeLog = None
    logs_refused: record_log.DescribeSent | None = None
    """Picks the values of a refused request that the log gets, from its body and its URL."""

    @cached_property
    def path_variables(self) -> list[str]:
        """The names in the URL, such as `member_id` in `/members/<uuid:member_id>`."""
        return [match["name"] for match in PATH_VARIABLE.finditer(self.url)]

    @property
    def accepts_large_body(self) -> bool:
        """Whether the route takes a batch or a long list, rather than a single object."""
        return self.max_body > SMALL_BODY

    @property
    def takes_key(self) -> bool:
        """Whether a system can send an `Idempotency-Key`. A batch relies on its items' ids."""
        return self.in_stable_api and self.writes and self.method != "GET" and not self.is_batch

    def gives_receipt_to(self, caller: Caller | None) -> bool:
        """Whether the caller's key is honoured. That of a member's or volunteer's page is not."""
        return self.takes_key and caller is not None and not (caller.person or caller.session)

    def authorise(self, caller: Caller) -> None:
        """Add the caller to the log context, and raise Forbidden if the token lacks the scope."""
        context.begin(context.current().of(caller.name, caller.unit, caller.person, caller.scopes))
        # This is called only for routes with a scope. Without one, "" would refuse every token.
        caller.require(self.scope or "")
        if STABLE_ONLY in caller.scopes and not self.in_stable_api:
            raise Forbidden("The operation is internal. A connection can call those at /docs.")

    def check_headers(self, names: Container[str], caller: Caller | None) -> None:
        """Raise Invalid if a write has an unsupported header. `names` are in lower case."""
        only_reads = self.method == "GET" or (self.method == "POST" and not self.writes)
        if only_reads:
            return
        for name, remedy in UNSUPPORTED_HEADERS.items():
            if name.lower() not in names:
                continue
            # Some versions of Firefox add an Idempotency-Key unasked, so browsers may send it.
            if name == IDEMPOTENCY_KEY and (self.gives_receipt_to(caller) or "origin" in names):
                continue
            raise invalid(name, f"{name} is not supported here, so leave it out. {remedy}")

    def load(
        self, caller: Caller | None, query: Mapping[str, str], headers: Mapping[str, str], body: Any
    ) -> dict[str, Any]:
        """Validate the parts of a request, and return them as the method's keyword arguments.

        The keys of `headers` are in lower case. Raises Invalid with the invalid fields.
        """
        loaded: dict[str, Any] = {}
        if self.query is not None:
            # A `SubtreeFilter` that the query leaves out defaults to the token's unit.
            if caller and isinstance(schema_of(self.query).fields.get("unit"), SubtreeFilter):
                query = {"unit": caller.unit, **query}
            loaded["query"] = load_dataclass(self.query, query)
        if self.headers is not None:
            loaded["headers"] = _load_headers(self.headers, headers)
        if self.body is not None:
            loaded["body"] = load_dataclass(self.body, body, ignore_unknown=self.ignores_unknown)
        return loaded

    @contextmanager
    def logging_refusal(self, path_values: Mapping[str, Any], body: Any) -> Iterator[None]:
        """Log the request's record if the `with` block raises, and the route has `logs_refused`."""
        try:
            yield
        except Exception as error:
            if self.logs_refused:
                sent = {**(body if isinstance(body, dict) else {}), **path_values}
                record_log.log_refusal(self.logs_refused, sent, error)
            raise

    def note_answer(self, answer: object) -> None:
        """Note whether a connection's write was refused. `answer` is a result or a Problem.

        A batch counts as refused if all its items are. Samtal's own failures count as nothing.
        """
        about = context.current()
        if not (self.writes and about.is_connection and about.service):
            return
        outcomes = route_outcomes.of(about.service)
        operation = f"{self.method} {self.url}"
        if isinstance(answer, Problem):
            if answer.status < 500:
                outcomes.refused_write(f"`{answer.code}` from {operation}")
        elif isinstance(answer, BatchResponse) and 0 < answer.rejected == len(answer.results):
            outcomes.refused_write(f"`{answer.results[0].type}` from {operation}")
        else:
            outcomes.accepted_write()

    def describe_refusal(self, problem: Problem) -> dict[str, Any]:
        """Return the log fields that say why a request to this route was refused."""
        names = [*self.path_variables, *UNSUPPORTED_HEADERS]
        return refusals.describe_refusal(problem, (self.query, self.headers, self.body), names)


def _load_headers(cls: type[Any], headers: Mapping[str, str]) -> Any:
    schema = schema_of(cls)
    names = [field.data_key or name for name, field in schema.load_fields.items()]
    values = {name: headers[name.lower()] for name in names if name.lower() in headers}
    try:
        return schema.load(values)
    except ValidationError as error:
        raise Invalid("Some headers are wrong.", error.messages_dict) from error


def check_size(size: int, limit: int, message: str | None = None) -> None:
    """Raise TooLarge if a body of `size` bytes exceeds the limit."""
    if size > limit:
        raise TooLarge(message or f"The body is larger than {limit} bytes. Send less at a time.")


def parse_body(body: bytes, max_values: int) -> Any:
    """Parse a JSON body. A missing body counts as an empty object."""
    # Estimate before parsing: every value in an array or object follows one of these characters.
    most_values = body.count(b",") + body.count(b"[") + body.count(b"{")
    if most_values > max_values:
        raise TooLarge(f"The body has more than {max_values} values. Send less at a time.")
    return json.loads(body) if body else {}
