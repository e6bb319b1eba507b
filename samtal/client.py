"""HTTP client of the services, with retries and readable errors."""

import threading
import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from hashlib import sha256
from typing import Any
from uuid import uuid4

import click
import orjson
import requests

from infra.config import Config
from infra.core.errors import describe_errors
from infra.observability.remedies import start_command
from infra.programme.tree import ROOT
from infra.security.auth import Tokens
from infra.security.scopes import SCOPES

RETRY_DELAYS_SECONDS = (0.1, 0.2, 0.5, 1.0, 2.0, 4.0)
"""The delays between retries of a request. Their total is longer than a service restart takes."""

FIRST_CONTACT_RETRIES = 2
"""How often a request is retried if the service has never answered this client.

The limit is low because such a service is probably not running.
"""

RETRIED_STATUSES = (429, 503)
# The connect timeout and the read timeout, in seconds.
CONNECT_READ_TIMEOUTS = (3.0, 60.0)
SINGLE_TRY_TIMEOUTS = (2.0, 5.0)
TOKEN_LIFE_SECONDS = 3600
CALLER = "samtal-cli"
PAGE_SIZE = 500
NOT_JSON = "The answer is not JSON. Check that no other program uses the service's port."

Json = dict[str, Any]


class Unreachable(click.ClickException):
    """A service is not running, or does not answer in time."""

    def __init__(
        self,
        service: str,
        address: str,
        error: requests.RequestException,
        *,
        embedded: bool = False,
    ) -> None:
        # Embedded services exchange events only within one process, so they must start together.
        command = start_command() if embedded else start_command(service)
        remedy = f"It is stopped, or still starting. Start it with: {command}"
        if isinstance(error, requests.ReadTimeout):
            remedy = "The request timed out, but may still take effect"
        super().__init__(f"{service} does not answer at {address}. {remedy}")


class Refused(click.ClickException):
    """A service returned an error."""

    def __init__(self, service: str, request: str, response: requests.Response) -> None:
        try:
            problem = orjson.loads(response.content)
        except orjson.JSONDecodeError:
            problem = None
        if not isinstance(problem, dict):
            problem = {"detail": NOT_JSON if response.ok else response.reason}
        self.status = response.status_code
        self.is_from_samtal = response.headers.get("Content-Type") == "application/problem+json"
        detail = problem.get("detail") or problem.get("title") or "no reason given"
        reason = describe_errors(detail, problem.get("errors") or {})
        super().__init__(f"{service} refused {request} ({self.status}): {reason}")


class Retries:
    """Decides whether one request is tried again, and waits before each retry.

    `completed` is the client's live count of answered requests, by service. Other threads add to
    it while this request waits.
    """

    def __init__(self, completed: Counter[str], service: str) -> None:
        self._completed = completed
        self._service = service
        self._completed_earlier = completed[service]
        self._count = 0

    @property
    def are_used_up(self) -> bool:
        return self._count == len(RETRY_DELAYS_SECONDS)

    def allow_after_error(self, error: requests.RequestException) -> bool:
        """Whether to retry a request that got no response."""
        has_ever_answered = self._completed_earlier > 0
        limit = len(RETRY_DELAYS_SECONDS) if has_ever_answered else FIRST_CONTACT_RETRIES
        return isinstance(error, requests.ConnectionError) and self._count < limit

    def reset_if_others_succeed(self) -> None:
        """Start over if other threads' requests get through, since the service is only busy."""
        if self._completed[self._service] != self._completed_earlier:
            self._completed_earlier = self._completed[self._service]
            self._count = 0

    def wait(self, min_seconds: int = 0) -> None:
        time.sleep(max(min_seconds, RETRY_DELAYS_SECONDS[self._count]))
        self._count += 1


class Client:
    """A thread-safe HTTP client for the services. Its token grants the given scopes."""

    def __init__(self, settings: Config, scopes: Sequence[str], caller: str = CALLER) -> None:
        unknown = set(scopes) - set(SCOPES)
        if unknown:
            raise ValueError(f"no such scopes: {sorted(unknown)}")
        self.settings = settings
        self._scopes = " ".join(scopes)
        self._caller = caller
        self._local = threading.local()
        self._completed: Counter[str] = Counter()
        """The number of completed requests by service, from all threads."""
        self._token = ""
        self._renew_at = 0.0

    def get(self, service: str, path: str, **params: Any) -> Json:
        """Send a GET request. Query parameters that are None are omitted."""
        return self.call(service, "GET", path, **params)

    def post(
        self, service: str, path: str, body: Any, headers: Mapping[str, str] | None = None
    ) -> Json:
        return self.call(service, "POST", path, body, headers)

    def put(self, service: str, path: str, body: Any) -> Json:
        return self.call(service, "PUT", path, body)

    def patch(self, service: str, path: str, body: Any) -> Json:
        return self.call(service, "PATCH", path, body)

    def pages(self, service: str, path: str, **params: Any) -> Iterator[Json]:
        """Yield every item of a paginated list, fetching one page at a time."""
        cursor = None
        while True:
            page = self.get(service, path, limit=PAGE_SIZE, cursor=cursor, **params)
            yield from page["items"]
            cursor = page["next"]
            if cursor is None:
                return

    def call(
        self,
        service: str,
        method: str,
        path: str,
        body: Any = None,
        headers: Mapping[str, str] | None = None,
        **params: Any,
    ) -> Json:
        """Send a request and return the JSON response.

        Raises Unreachable if the service does not respond, and Refused if it returns an error.

        A request that finds the service busy or down is retried, never before `Retry-After`. A
        connection can also break after the service has acted, so include an id in create requests,
        or a retry could create a duplicate. A request that times out is not retried, because the
        service may still be working on it.
        """
        data = None if body is None else orjson.dumps(body)
        retries = Retries(self._completed, service)
        while True:
            try:
                response = self._send(
                    service, method, path, CONNECT_READ_TIMEOUTS, headers, data=data, params=params
                )
            except requests.RequestException as error:
                if not retries.allow_after_error(error):
                    raise self._unreachable(service, error) from error
                retries.wait()
                continue
            if response.status_code not in RETRIED_STATUSES:
                self._completed[service] += 1
                return _content(service, f"{method} {path}", response)
            retries.reset_if_others_succeed()
            if retries.are_used_up:
                raise Refused(service, f"{method} {path}", response)
            retries.wait(min_seconds=_retry_after_seconds(response))

    def download(self, service: str, path: str, headers: Mapping[str, str]) -> bytes:
        try:
            response = self._send(service, "GET", path, CONNECT_READ_TIMEOUTS, headers)
        except requests.RequestException as error:
            raise self._unreachable(service, error) from error
        if response.status_code >= 300:
            raise Refused(service, f"GET {path}", response)
        return response.content

    def get_once(self, service: str, path: str) -> Json:
        """Send a GET request with a short timeout and no retries."""
        return _content(service, f"GET {path}", self._send_once(service, path))

    def date(self, service: str) -> str | None:
        """Return the service's current time, from the `Date` response header."""
        return self._send_once(service, "/health/live").headers.get("Date")

    def is_up(self, service: str) -> bool:
        """Return whether any server responds at the service's URL."""
        try:
            self._send_once(service, "/health/live")
        except Unreachable:
            return False
        return True

    def _unreachable(self, service: str, error: requests.RequestException) -> Unreachable:
        return Unreachable(service, self.address(service), error, embedded=self.settings.embedded)

    def address(self, service: str) -> str:
        return self.settings.addresses[service]

    def _send_once(self, service: str, path: str) -> requests.Response:
        try:
            return self._send(service, "GET", path, SINGLE_TRY_TIMEOUTS)
        except requests.RequestException as error:
            raise self._unreachable(service, error) from error

    def _send(
        self,
        service: str,
        method: str,
        path: str,
        timeout: tuple[float, float],
        more_headers: Mapping[str, str] | None = None,
        **options: Any,
    ) -> requests.Response:
        if time.monotonic() >= self._renew_at:
            self._token = sign_token(self.settings, self._scopes, self._caller)
            self._renew_at = time.monotonic() + TOKEN_LIFE_SECONDS / 2
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": "application/json"}
        headers["X-Request-Id"] = request_id_prefix(self._caller) + uuid4().hex
        headers |= more_headers or {}
        url = self.settings.url(service) + path
        # After a redirect, a POST would become a GET, and seem to have succeeded.
        options["allow_redirects"] = False
        return self._session().request(method, url, headers=headers, timeout=timeout, **options)

    def _session(self) -> requests.Session:
        session: requests.Session | None = getattr(self._local, "session", None)
        if session is None:
            session = requests.Session()
            self._local.session = session
            session.headers["User-Agent"] = CALLER
            # Ignore this machine's proxy and .netrc.
            session.trust_env = False
        return session


def request_id_prefix(caller: str) -> str:
    """Return the 16 hexadecimal digits with which the ids of a caller's requests begin.

    A request's id becomes the correlation id of its events, so the demo can recognise its own.
    """
    return sha256(caller.encode()).hexdigest()[:16]


def sign_token(settings: Config, scopes: str, caller: str = CALLER) -> str:
    """Return a new party-wide token that is valid for one hour."""
    return Tokens(settings.secrets).sign(caller, scopes, ROOT, TOKEN_LIFE_SECONDS)


def _retry_after_seconds(response: requests.Response) -> int:
    seconds = response.headers.get("Retry-After", "")
    return int(seconds) if seconds.isdecimal() else 0


def _content(service: str, request: str, response: requests.Response) -> Json:
    if response.status_code >= 300:
        raise Refused(service, request, response)
    try:
        content: Json = orjson.loads(response.content)
    except orjson.JSONDecodeError as error:
        raise Refused(service, request, response) from error
    return content
