"""Times every GET route over HTTP, and as RPC where it is one, and the searches for members."""

import time
from collections.abc import Callable
from contextlib import closing
from functools import partial
from urllib.parse import urlencode

import requests

from bench.full_size.installation import PURPOSE, Installation
from bench.full_size.read_requests import (
    FILTERS,
    PATH_VALUES,
    SEARCHES,
    Reader,
    Route,
    Values,
    list_get_routes,
)
from bench.results import Results
from bench.screens import CHAIRS
from tests.support.rpc import PlainCaller


class NotAnsweredError(Exception):
    """A read could not be sent, or was refused."""


def measure(installation: Installation) -> None:
    readers = [Reader(installation, name) for name in CHAIRS]
    routes = list(list_get_routes())
    with closing(PlainCaller(installation.system.broker.uri, "bench")) as caller:
        timer = ReadTimer(installation, caller)
        for route in routes:
            depends_on_reader = route.parameters("path") or "unit" in route.parameters("query")
            for query in ({}, *FILTERS.get(route.name, ())):
                timer.time_route(route, query, readers if depends_on_reader else readers[:1])
    for path, searches in SEARCHES.items():
        for search in searches:
            for reader in readers:
                timer.time_search(path, search, reader)
    installation.results |= {"routes": len(routes), "reads": timer.reads}


class ReadTimer:
    """`reads` has the times by request and reader, with a `refusal` if there was no answer."""

    def __init__(self, installation: Installation, caller: PlainCaller) -> None:
        self.installation = installation
        self.caller = caller
        self.reads: dict[str, dict[str, Results]] = {}

    def time_route(self, route: Route, query: Values, readers: list[Reader]) -> None:
        name = f"{route.name}?{urlencode(query)}" if query else route.name
        ways = {f"GET {name}": self.send_over_http}
        if route.is_rpc:
            ways[f"RPC {name}"] = self.send_as_rpc
        for label, send in ways.items():
            for reader in readers:
                self.record(label, reader, partial(send, route, reader, query), route.is_file)

    def time_search(self, path: str, search: Values, reader: Reader) -> None:
        def send(token: str) -> None:
            body = search | {"unit": reader.unit}
            self.check(self.installation.request("POST", "membership", path, token, json=body))

        label = f"POST /membership{path} for {', '.join(search.values())}"
        self.record(label, reader, send, is_file=False)

    def record(
        self, label: str, reader: Reader, send: Callable[[str], None], is_file: bool
    ) -> None:
        """Time a read with the first token that is accepted. Repeat it, unless it gives a file.

        If no token is accepted, keep the slowest refusal, because that may be a timeout.
        """
        refusals = []
        for token in reader.tokens():
            read = time_once(partial(send, token))
            if "refusal" not in read:
                break
            refusals.append(read)
        else:
            read = max(refusals, key=lambda refusal: refusal["ms"])
        first_ms = read["ms"]
        if not is_file and "refusal" not in read:
            read = time_once(partial(send, token))
        read |= {"first_ms": first_ms, "is_file": is_file}
        self.reads.setdefault(label, {})[reader.name] = read

    def send_over_http(self, route: Route, reader: Reader, query: Values, token: str) -> None:
        path = route.path.format(**choose_values(route, "path", reader))
        query = choose_values(route, "query", reader) | query
        self.check(self.installation.request("GET", route.service, path, token, params=query))

    def send_as_rpc(self, route: Route, reader: Reader, query: Values, token: str) -> None:
        arguments = choose_values(route, "path", reader) | choose_values(route, "query", reader)
        arguments |= {**query, "headers": PURPOSE}
        address = f"{route.service}.{route.operation['operationId']}"
        if error := self.caller.call(address, token, arguments)["error"]:
            raise NotAnsweredError(f"{error['exc_type']}: {error['value'][:200]}")

    @staticmethod
    def check(response: requests.Response) -> None:
        if not response.ok:
            raise NotAnsweredError(f"{response.status_code}: {response.text[:300]}")


def choose_values(route: Route, place: str, reader: Reader) -> Values:
    """Return the reader's unit, the election year and the other values that the route requires."""
    known = reader.values | PATH_VALUES.get(route.name, {})
    values = {}
    for name, is_required in route.parameters(place).items():
        if is_required or name in ("unit", "year"):
            if name not in known:
                raise NotAnsweredError(f"The benchmark has no `{name}` for it.")
            values[name] = known[name]
    return values


def time_once(send: Callable[[], None]) -> Results:
    read: Results = {}
    start = time.perf_counter()
    try:
        send()
    except NotAnsweredError as error:
        read["refusal"] = " ".join(str(error).split())
    return read | {"ms": round((time.perf_counter() - start) * 1000, 1)}
