from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import Count, NewId, QueryFlag, Text, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.text_fields import Label
from services.access.roles import ROLES

MAX_DEVICES = 500


@dataclass(frozen=True, kw_only=True)
class LinkRequest:
    """A request to create a link that grants a role in a unit.

    Volunteer links last at most 90 days, and other links at most a year.

    For an officer link, `assignment_id` must identify the officer's role assignment. The new link
    stops working when that assignment ends. It also stops working when the creator's own link ends.

    `activity_id` gives volunteers access to that activity's areas. `label` is a note for the people
    who manage links.
    """

    id: NewId = field(default_factory=new_id)
    role: Annotated[str, Word(*ROLES)]
    unit: UnitCode
    until: datetime
    devices: Annotated[int, Count(1, MAX_DEVICES)] = 1
    label: Annotated[str | None, Label()] = None
    assignment_id: UUID | None = None
    activity_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class LinkResponse(LinkRequest):
    """An access link. `opened` is the number of devices that have used it.

    The `key` is returned only when the link is created. The link is the site's URL plus `/start#k=`
    and the key.
    """

    opened: int
    created_at: datetime
    revoked_at: datetime | None
    key: str | None


@dataclass(frozen=True, kw_only=True)
class LinksQuery(UnitPageQuery):
    """Filters for listing links.

    The `open` flag selects links by whether they still grant access.
    """

    open: QueryFlag | None = None
    role: Annotated[str | None, Word(*ROLES)] = None


@dataclass(frozen=True, kw_only=True)
class DeviceRequest:
    """A link's key and the random `id` that identifies the device."""

    key: Annotated[str, Text(high=100)]
    id: UUID


@dataclass(frozen=True, kw_only=True)
class LinkPreview:
    """The access that a link grants, and the link's state.

    The state is `open`, `used` (by other devices), `ended` or `revoked`.
    """

    role: str
    unit: str
    unit_name: str
    until: datetime
    state: str


@dataclass(frozen=True, kw_only=True)
class RevokeRequest:
    pass
