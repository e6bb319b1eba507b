"""Serves all services on one port in embedded mode, like the container gateway."""

from typing import Any
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

applications: dict[str, WSGIApplication] = {}
"""The applications of the services in this process."""


def with_gateway_routing(own: WSGIApplication) -> WSGIApplication:
    """Wrap a WSGI app so that `/<service>/…` paths go to the named service.

    For example, `/campaign/areas` goes to `/areas` of the campaign service. All other paths go to
    the wrapped app.
    """

    def application(environ: WSGIEnvironment, start_response: StartResponse) -> Any:
        service, slash, path = environ["PATH_INFO"].removeprefix("/").partition("/")
        if not slash or service not in applications:
            return own(environ, start_response)
        environ["SCRIPT_NAME"] = f"/{service}"
        environ["PATH_INFO"] = f"/{path}"
        return applications[service](environ, start_response)

    return application
