from dataclasses import dataclass
from typing import Annotated

from marshmallow import ValidationError

from infra.validation.fields import Text, UnitCode
from services.membership.fields import Email, PersonalNumber, Phone
from services.membership.members.schemas import ShownMemberResponse
from services.membership.personal_data.contacts import ContactResponse
from services.membership.personal_data.spelling import typed_words

MAX_FOUND = 50


@dataclass(frozen=True, kw_only=True)
class PersonSearchRequest:
    """Search criteria. A person must match all of the given fields.

    `name` accepts whole words or prefixes of at least two letters, in any order. Case and accents
    are ignored.
    """

    unit: UnitCode | None = None
    name: str | None = None
    phone: Phone | None = None
    email: Email | None = None

    def __post_init__(self) -> None:
        details = {name: value for name, value in vars(self).items() if name != "unit"}
        if not any(details.values()):
            raise ValidationError(f"Send one of `{'`, `'.join(details)}`.", "name")
        if self.name and not typed_words(self.name):
            raise ValidationError("The name has no letters. Send the start of a name.", "name")


@dataclass(frozen=True, kw_only=True)
class SearchRequest(PersonSearchRequest):
    """Search criteria. A member must match all of the given fields.

    `name` matches the start of any word in the name, ignoring accents.
    """

    personal_number: PersonalNumber | None = None
    member_number: Annotated[str | None, Text(high=40)] = None


@dataclass(frozen=True, kw_only=True)
class FoundMember(ShownMemberResponse):
    """A member with contact details. `personal` needs the scope `membership:personal`."""

    contact: ContactResponse


@dataclass(frozen=True, kw_only=True)
class SearchResponse:
    """Up to 50 matching members, current members first.

    If `truncated` is true, there are more matches, so narrow the search.
    """

    members: list[FoundMember]
    truncated: bool
