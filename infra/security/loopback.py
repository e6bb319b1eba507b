"""Checks that a request comes from this computer, because the demo lets anybody sign in."""

from dataclasses import dataclass, fields
from typing import Annotated
from urllib.parse import urlsplit

from infra.config import SERVICES, Config, is_compose_demo
from infra.validation.fields import Text

LOOPBACK = ("127.0.0.1", "localhost")


@dataclass(frozen=True, kw_only=True)
class HostHeader:
    host: Annotated[str, Text(0, data_key="Host")] = ""
    forwarded: Annotated[str, Text(0, data_key="Forwarded")] = ""
    forwarded_for: Annotated[str, Text(0, data_key="X-Forwarded-For")] = ""
    forwarded_host: Annotated[str, Text(0, data_key="X-Forwarded-Host")] = ""
    scheme: Annotated[str, Text(0, data_key="X-Forwarded-Proto")] = ""
    via: Annotated[str, Text(0, data_key="Via")] = ""
    real_ip: Annotated[str, Text(0, data_key="X-Real-IP")] = ""

    @property
    def is_loopback(self) -> bool:
        """Whether the request was sent to a loopback host without passing through a proxy."""
        if any(getattr(self, field.name) for field in fields(HostHeader) if field.name != "host"):
            return False
        try:
            return urlsplit(f"//{self.host}").hostname in LOOPBACK
        except ValueError:
            return False


def is_local_demo(settings: Config, headers: HostHeader) -> bool:
    """Whether this is a demo that only this computer can reach, and the request used no proxy.

    The demo must listen on loopback only, except in Docker, where infra/deploy/demo.yml restricts
    the published port instead. The demo's own gateway adds none of a proxy's headers.
    """
    listeners = (HostHeader(host=settings.listen_address(name)) for name in SERVICES)
    is_private = is_compose_demo() or all(listener.is_loopback for listener in listeners)
    return settings.is_demo and is_private and headers.is_loopback
