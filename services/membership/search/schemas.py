from dataclasses import dataclass
from typing import Annotated

from marshmallow import ValidationError, fields

from infra.validation.fields import Code, Flag, Text
from infra.validation.schema import nested
from services.membership.fields import Email, PersonalNumber, Phone
from services.membership.personal_data.contacts import Contact
from services.membership.personal_data.schemas import ShownMemberResponse
from services.membership.prospects.schemas import ProspectResponse
from services.membership.search.spelling import typed_words

MAX_FOUND = 50


@dataclass(frozen=True, kw_only=True)
class PersonSearchRequest:
    """People who have all of these details.

    `name` is any words of the name, or their first two or more letters, in any order. Case and
    accents do not matter.
    """

    unit: Annotated[str | None, Code(load_default=None)]
    name: Annotated[str | None, Text(load_default=None)]
    phone: Annotated[str | None, Phone(load_default=None)]
    email: Annotated[str | None, Email(load_default=None)]

    def __post_init__(self) -> None:
        details = {name: value for name, value in vars(self).items() if name != "unit"}
        if not any(details.values()):
            raise ValidationError(f"Send one of `{'`, `'.join(details)}`.", "name")
        if self.name and not typed_words(self.name):
            raise ValidationError("The name has no letters. Send the start of a name.", "name")


@dataclass(frozen=True, kw_only=True)
class SearchRequest(PersonSearchRequest):
    """Members who have all of these details. `name` is the start of any words, without accents."""

    personal_number: Annotated[str | None, PersonalNumber(load_default=None)]
    member_number: Annotated[str | None, Text(high=40, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class FoundMember(ShownMemberResponse):
    """A member with contact details. `personal` needs the scope `membership:personal`."""

    contact: Contact


@dataclass(frozen=True, kw_only=True)
class SearchResponse:
    """At most 50 members, present ones first. If `truncated`, more fit: send more details."""

    members: Annotated[list[FoundMember], fields.List(nested(FoundMember))]
    truncated: Annotated[bool, Flag()]


@dataclass(frozen=True, kw_only=True)
class FoundProspect(ProspectResponse):
    contact: Contact


@dataclass(frozen=True, kw_only=True)
class ProspectSearchResponse:
    """At most 50 prospects. If `truncated`, more fit: send more details."""

    prospects: Annotated[list[FoundProspect], fields.List(nested(FoundProspect))]
    truncated: Annotated[bool, Flag()]
