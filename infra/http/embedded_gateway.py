"""One address for all services of an embedded process, as the gateway is for containers."""

from typing import Any
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

applications: dict[str, WSGIApplication] = {}
"""The applications of the services in this process."""


def answer_for_all(own: WSGIApplication) -> WSGIApplication:
    """Answer `/campaign/areas` as campaign does `/areas`, and all other paths as `own`."""

    def application(environ: WSGIEnvironment, start_response: StartResponse) -> Any:
        service, slash, path = environ["PATH_INFO"].removeprefix("/").partition("/")
        if not slash or service not in applications:
            return own(environ, start_response)
        environ["SCRIPT_NAME"], environ["PATH_INFO"] = f"/{service}", f"/{path}"
        return applications[service](environ, start_response)

    return application
