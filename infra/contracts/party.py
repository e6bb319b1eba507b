"""The RPC call with which the mail service gets the party's name from the access service."""

from dataclasses import dataclass

from infra.contracts.call import Call


@dataclass(frozen=True, kw_only=True)
class PartyRequest:
    """The request for the party's name. It has no fields."""


@dataclass(frozen=True, kw_only=True)
class Party:
    """The party's name, which is None until the party's chair has set it."""

    name: str | None


GET_PARTY = Call("access", "get_party", PartyRequest, Party)
