"""Tests that a request's memory is freed as soon as it is answered."""

import gc
import weakref

from werkzeug.routing import Map, Rule
from werkzeug.test import EnvironBuilder
from werkzeug.wrappers import Request, Response

from infra.transport.http.application import Application


class Endpoint:
    """An endpoint that echoes the request body."""

    url = "/"
    untraced = True
    logs_only_failures = False
    route = None

    def __init__(self) -> None:
        self.requests: list[weakref.ref[Request]] = []

    def handle_request(self, request: Request) -> Response:
        self.requests.append(weakref.ref(request))
        return Response(request.data)


def test_request_is_freed_without_garbage_collection() -> None:
    endpoint = Endpoint()
    application = Application(Map([Rule("/", endpoint=endpoint)]), "campaign")
    environ = EnvironBuilder(data=b"long").get_environ()
    gc.disable()
    try:
        answer = application(environ, lambda *_: None)
        request = endpoint.requests[0]()
    finally:
        gc.enable()

    assert b"".join(answer) == b"long"
    assert request is None
