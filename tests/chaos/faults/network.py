"""Network faults: connections that are cut, delayed or black-holed."""

from collections.abc import Callable
from functools import partial
from random import Random

from tests.chaos.faults.fault import Fault, keep_active
from tests.chaos.proxy import Proxy
from tests.chaos.stage import Stage


def to_broker(stage: Stage) -> list[Proxy]:
    """Return the proxies to all broker nodes."""
    return stage.to_broker


def to_node(stage: Stage) -> list[Proxy]:
    """Return the proxy to the broker node that clients try first."""
    return stage.to_broker[:1]


def to_database(stage: Stage) -> list[Proxy]:
    """Return the proxy to the database."""
    return [stage.to_database]


def apply_fault(
    ways: Callable[[Stage], list[Proxy]],
    begin: Callable[[Proxy], None],
    seconds: tuple[float, float],
    stage: Stage,
    chance: Random,
    pace: float,
) -> None:
    """Apply a network fault to the selected proxies for a while, then heal them."""
    try:
        for proxy in ways(stage):
            begin(proxy)
        keep_active(chance, pace, *seconds)
    finally:
        for proxy in ways(stage):
            proxy.heal()


def slow(proxy: Proxy) -> None:
    """Add 50 ms of latency in each direction."""
    proxy.delay(0.05)


def _fault(name: str, family: str, *what: object, **limits: float) -> Fault:
    return Fault(name, family, partial(apply_fault, *what), **limits)  # type: ignore[arg-type]


FAULTS = [
    _fault("cut-broker", "broker", to_broker, Proxy.cut, (0.1, 5.0), after=2.0),
    _fault("cut-node", "broker", to_node, Proxy.cut, (0.1, 5.0), limit=5.0),
    _fault("cut-database", "database", to_database, Proxy.cut, (0.1, 5.0), after=2.0),
    _fault("delay-broker", "broker", to_broker, slow, (2.0, 8.0)),
    _fault("delay-database", "database", to_database, slow, (2.0, 8.0)),
    _fault("black-hole-broker", "broker", to_broker, Proxy.black_hole, (4.0, 20.0)),
    _fault("black-hole-node", "broker", to_node, Proxy.black_hole, (10.0, 25.0), limit=10.0),
    _fault("black-hole-database", "database", to_database, Proxy.black_hole, (4.0, 20.0)),
]
