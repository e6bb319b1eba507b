"""A stand-in for access, which calls other services as `POST /calls` asks.

In embedded mode, membership runs in the same process.
"""

from samtal.installation import runner  # noqa: I001  it patches the standard library, so it comes first

import json
import sys
from dataclasses import dataclass
from typing import Annotated, Any
from unittest.mock import patch

from infra.service import http
from infra import config
from infra.core.errors import Problem
from infra.service import Service
from infra.transport.rpc.client import RpcClient
from infra.service.dependencies import CallerProvider
from infra.validation.fields import Text
from samtal.installation.run import service_class

TIMEOUT_SECONDS = 4


@dataclass(frozen=True, kw_only=True)
class Call:
    service: str
    method: str
    token: Annotated[str, Text(1, 5000)]
    arguments: Annotated[str, Text(1, 5000)]


class Calling:
    name = "access"
    hosts_others = False
    find_page = Service.find_page
    caller = CallerProvider()
    rpc = RpcClient(TIMEOUT_SECONDS)

    @http("GET", "/health/ready", None)
    def check_ready(self) -> dict[str, Any]:
        return {}

    @http("POST", "/calls", None)
    def call(self, body: Call) -> dict[str, Any]:
        try:
            arguments = json.loads(body.arguments)
            return {"result": self.rpc.send(body.service, body.method, body.token, **arguments)}
        except Problem as problem:
            return {
                "error": type(problem).__name__,
                "code": problem.code,
                "fields": problem.errors,
                **problem.more,
            }
        except Exception as error:
            return {"error": type(error).__name__}


settings = config.load(decrypts=True)
services: list[Any] = [service_class("membership"), Calling] if settings.embedded else [Calling]
# The stand-in stores nothing, so it lacks what a real service needs in order to start.
with patch.object(runner, "check_requirements"):
    containers = runner.Runner(services, settings)
sys.exit(containers.run())
