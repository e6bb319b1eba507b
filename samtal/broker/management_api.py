"""Client for RabbitMQ's management API, for operations that AMQP does not support."""

from typing import Any
from urllib.parse import quote, unquote, urlsplit

import click
import requests

from infra.config import Config
from infra.config.server_trust import CERTIFICATE_ADVICE, authorities_file
from infra.observability.remedies import explain_outage

TIMEOUT_SECONDS = 60.0


class ManagementApi:
    """Calls the API at SAMTAL_BROKER_API, using the virtual host from SAMTAL_AMQP_URI."""

    def __init__(self, settings: Config) -> None:
        if settings.broker_api is None:
            raise click.ClickException(
                "Set SAMTAL_BROKER_API to RabbitMQ's management API, http://user:…@broker:15672"
            )
        self._api = f"{settings.broker_api.rstrip('/')}/api"
        path = urlsplit((settings.amqp_uri or "").split(";")[0]).path
        self.vhost = unquote(path[1:]) or "/"

    def get(self, *path: str) -> Any:
        """Return the JSON at `path`, or None if it is not found."""
        return self._call("GET", path)

    def load(self, definitions: dict[str, Any]) -> None:
        """Import RabbitMQ definitions, such as users and queues. Nothing is deleted."""
        self._call("POST", ("definitions",), definitions)

    def delete(self, *path: str) -> None:
        self._call("DELETE", path)

    def _call(self, method: str, path: tuple[str, ...], body: Any = None) -> Any:
        url = "/".join([self._api, *(quote(part, "") for part in path)])
        with requests.Session() as session:
            # Use the password in the URL, not one from .netrc.
            session.trust_env = False
            session.verify = authorities_file() or True
            try:
                response = session.request(method, url, json=body, timeout=TIMEOUT_SECONDS)
            except requests.exceptions.SSLError as error:
                raise click.ClickException(f"SAMTAL_BROKER_API: {CERTIFICATE_ADVICE}.") from error
            except OSError as error:
                raise click.ClickException(
                    explain_outage("rabbitmq", error)
                    or "The management API does not answer. Check SAMTAL_BROKER_API."
                ) from error
        if response.status_code == requests.codes.not_found:
            # Lists such as `users` always exist.
            if len(path) == 1:
                raise click.ClickException(
                    "SAMTAL_BROKER_API is not RabbitMQ's management API. Write it without /api, "
                    "as http://user:…@broker:15672"
                )
            return None
        # A failed health check returns 503 with the details in the body.
        if not response.ok and path[0] != "health":
            raise click.ClickException(f"The management API returned {response.status_code}.")
        return response.json() if method == "GET" else None
