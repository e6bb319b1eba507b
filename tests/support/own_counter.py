"""Gives the tests a counter of the party's own, which the Swedish programme lacks."""

from infra.programme.current import PROGRAMME
from infra.programme.model import OwnCounter

LEAFLETS = OwnCounter(name={"sv": "Flygblad", "en": "Leaflets"})


def declare() -> None:
    """Add the counter `leaflets` to this process's programme. No goal uses it."""
    PROGRAMME.counters["leaflets"] = LEAFLETS
