"""Mistakes that mypy must find. This module is only checked, and never run.

If mypy stops finding one, its `type: ignore` becomes unused, and `make check-types` fails.
"""

from dataclasses import dataclass
from typing import Any

from nameko.extensions import DependencyProvider

from infra.contracts import recipients
from infra.service import Provider
from infra.validation.schema import from_attributes
from services.membership.dependencies import EntrypointsBase


class NewProvider(DependencyProvider):
    def get_dependency(self, worker_ctx: Any) -> str:
        return ""


class Entrypoints(EntrypointsBase):
    new = NewProvider()

    def misuse_dependencies(self, provider: Provider) -> None:
        self.caller.requre_confirmation()  # type: ignore[attr-defined]
        self.database.transacton()  # type: ignore[attr-defined]
        print(self.settings.no_such_setting)  # type: ignore[attr-defined]
        self.new.uper()  # type: ignore[attr-defined]
        print(provider.resources.setings)  # type: ignore[attr-defined]

    def misuse_calls(self, request: recipients.PaperRequest) -> None:
        self.rpc.ask(recipients.GET_PAPR_COPY, request)  # type: ignore[attr-defined]
        self.rpc.ask(recipients.GET_PAPER_COPY, 42)  # type: ignore[misc]


@dataclass
class Stored:
    name: str | None


@dataclass
class Shown:
    name: str
    count: int


def misuse_from_attributes(stored: Stored, shown: Shown, values: dict[str, Any]) -> None:
    from_attributes(Shown, stored, name="")  # type: ignore[attr-defined]
    from_attributes(Shown, stored, count=1)  # type: ignore[arg-type]
    from_attributes(Shown, shown, cuont=1)  # type: ignore[call-arg]
    from_attributes(Shown, shown, count="1")  # type: ignore[arg-type]
    from_attributes(Shown, shown, **vars(stored))  # type: ignore[arg-type]
    from_attributes(Shown, shown, **values)  # type: ignore[misc]
