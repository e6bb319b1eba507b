"""What mail asks access about the party."""

from dataclasses import dataclass


@dataclass(frozen=True, kw_only=True)
class PartyRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class Party:
    """`name` is None until the party's chair has set it."""

    name: str | None
