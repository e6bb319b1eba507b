"""The declaration of an internal call, which one of Samtal's services makes to another."""

from dataclasses import dataclass
from typing import Generic, TypeVar

from infra.core.errors import NotFound, Problem

Request = TypeVar("Request")
Response = TypeVar("Response")


@dataclass(frozen=True)
class Call(Generic[Request, Response]):
    """Declares an internal call once, so that mypy checks both of its sides.

    `service` implements the call with `@internal_rpc`, and others make it with `Rpc.ask`. Both
    sides ignore unknown fields, because the two services may be of different versions.
    """

    service: str
    name: str
    request: type[Request]
    response: type[Response]
    raises: tuple[type[Problem], ...] = (NotFound,)
    """The errors that are normal answers to this call, and reach the caller unchanged."""


class CallFailed(Problem):
    """A running service refused an internal call, failed on it, or sent an invalid response."""
