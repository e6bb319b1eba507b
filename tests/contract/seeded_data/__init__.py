"""One valid request for each route, and the test data that those requests need.

When you add a route, add it to `EXAMPLES` in its service's module, and any new path parameter to
`IN_PATHS` there. The contract tests then cover the route, and they fail if an entry is missing.
"""

from collections.abc import Callable
from copy import copy
from typing import Self
from uuid import uuid4

import pytest

from infra.config import SERVICES
from tests.contract.api import Api, Operation
from tests.contract.seeded_data import (
    access,
    campaign,
    mail,
    membership,
    metrics,
    petitions,
    pictures,
    training,
)
from tests.contract.seeded_data.base import Example, PathValues
from tests.contract.seeded_data.values import EARLIER, SAMPLE_VALUES, Body

_DEAD_LETTERS = Example(lambda _: {"ids": [str(uuid4())]}, replay="harmless")

EXAMPLES: dict[str, Example] = {
    **{f"{service} POST /dead-letters/retry": _DEAD_LETTERS for service in SERVICES},
    **{f"{service} POST /dead-letters/discard": _DEAD_LETTERS for service in SERVICES},
    **access.EXAMPLES,
    **campaign.EXAMPLES,
    **mail.EXAMPLES,
    **membership.EXAMPLES,
    **metrics.EXAMPLES,
    **petitions.EXAMPLES,
    **pictures.EXAMPLES,
    **training.EXAMPLES,
}

IN_PATHS: PathValues = {
    "dead_letter_id": lambda _: uuid4(),
    "name": lambda _: "swagger-ui.css",
    "unit": lambda seeded: seeded.home,
    "year": lambda _: 2031,
    **access.IN_PATHS,
    **campaign.IN_PATHS,
    **mail.IN_PATHS,
    **membership.IN_PATHS,
    **metrics.IN_PATHS,
    **petitions.IN_PATHS,
    **training.IN_PATHS,
}


def example_of(op: Operation) -> Example:
    return EXAMPLES.get(str(op), Example())


def samples_of(op: Operation) -> Body:
    """Return valid values for the fields that the route's example leaves out, by name."""
    return SAMPLE_VALUES | example_of(op).samples


class SeededData:
    """Creates and holds the test data that the contract tests share.

    Most data belongs to `self.home`, a new unit under `self.branch`. The annual plan
    belongs to `self.district`.
    """

    def __init__(self, api: Api, branch: str = "1280", district: str = "skane") -> None:
        self.api = api
        self.branch: str = branch
        self.district: str = district
        self._unsent_paths: dict[str, dict[str, str]] = {}
        self._unsent_bodies: dict[str, Body] = {}
        self._shared: dict[Callable[[SeededData], object], str] = {}
        self.access: access.AccessFactory = access.AccessFactory(self)
        self.campaign: campaign.CampaignFactory = campaign.CampaignFactory(self)
        self.mail: mail.MailFactory = mail.MailFactory(self)
        self.membership: membership.MembershipFactory = membership.MembershipFactory(self)
        self.metrics: metrics.MetricsFactory = metrics.MetricsFactory(self)
        self.training: training.TrainingFactory = training.TrainingFactory(self)

        self.closed = self.membership.unit()
        path = f"/units/{self.closed}"
        self.membership.write("PATCH", path, {"on": str(EARLIER), "open": False})
        # Create this unit last. Events arrive in order, so a service that knows this unit also
        # knows that the other one is closed.
        self.home: str = self.membership.unit()
        api.system.settle()
        self.member_id: str = self.membership.member()
        self.officer = self.access.holder()
        api.person = access.person_of(self.officer)

        self.membership.set_up()
        api.system.settle()
        self.training.set_up()
        self.campaign.set_up()
        self.metrics.set_up()

    def with_api(self, api: Api) -> Self:
        """Return the same data with another client."""
        other = copy(self)
        other.api = api
        for service in vars(self).keys() & SERVICES:
            factory = copy(getattr(self, service))
            factory.seeded = other
            setattr(other, service, factory)
        return other

    def body(self, op: Operation) -> Body:
        """Return a valid, fully populated request body for the route, with fresh ids."""
        build = example_of(op).body
        if build is None:
            pytest.fail(f"Add a body for {op} to EXAMPLES in {_module_of(op)}.")
        return build(self)

    def path_values(self, op: Operation) -> dict[str, str]:
        """Return valid path parameters for the route, to be used with `body`."""
        values = IN_PATHS | example_of(op).path
        missing = set(op.in_path) - set(values)
        if missing:
            pytest.fail(f"Add {missing} of {op} to IN_PATHS in {_module_of(op)}.")
        return {name: str(values[name](self)) for name in op.in_path}

    def unsent(self, op: Operation) -> tuple[dict[str, str], Body | None]:
        """Return cached valid path parameters and a body, for building invalid requests.

        The server rejects those requests without storing anything, so the values can be reused.
        """
        if op.body is not None and str(op) not in self._unsent_bodies:
            self._unsent_bodies[str(op)] = self.body(op)
        return self.unsent_path(op), self._unsent_bodies.get(str(op))

    def unsent_path(self, op: Operation) -> dict[str, str]:
        """Return cached valid path parameters, for requests that are refused or only read.

        All routes share one member, one activity and so on, unless the example has its own.
        """
        if not example_of(op).path:
            return {name: self.shared(IN_PATHS[name]) for name in op.in_path}
        if str(op) not in self._unsent_paths:
            self._unsent_paths[str(op)] = self.path_values(op)
        return self._unsent_paths[str(op)]

    def shared(self, create: Callable[["SeededData"], object]) -> str:
        """Create a resource at the first call, and return its id. No request may change it."""
        if create not in self._shared:
            self._shared[create] = str(create(self))
        return self._shared[create]

    def query(self, op: Operation) -> dict[str, str]:
        """Return valid query parameters for the route. `unit` defaults to `self.home`."""
        good = {"unit": self.home, "goal": "conversations"} | example_of(op).query
        if op.path == "/unsubscribe":
            good["token"] = self.mail.unsubscribe_token
        values = {name: value for name, value in good.items() if name in op.query}
        return {name: value(self) if callable(value) else value for name, value in values.items()}


def _module_of(op: Operation) -> str:
    return f"tests/contract/seeded_data/{op.service}.py"
