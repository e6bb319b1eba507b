from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import Count, NewId, QueryFlag, Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.text_fields import Label

MAX_DEVICES = 500


@dataclass(frozen=True, kw_only=True)
class LinkRequest:
    """A request for a link with which volunteers report in a unit, for at most 90 days.

    `activity_id` gives volunteers access to that activity's areas. `label` is a note for the people
    who manage links.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    until: datetime
    devices: Annotated[int, Count(1, MAX_DEVICES)] = 1
    label: Annotated[str | None, Label()] = None
    activity_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class LinkResponse(LinkRequest):
    """An evening's link. `opened` is the number of devices that have used it.

    `creator` is the id of the member who created it, or the subject of another system's token.

    The `key` is returned only when the link is created. The link is the site's URL plus `/start#k=`
    and the key.
    """

    opened: int
    created_at: datetime
    revoked_at: datetime | None
    creator: str | None
    key: str | None


@dataclass(frozen=True, kw_only=True)
class LinksQuery(UnitPageQuery):
    """Filters for listing links.

    The `open` flag selects links by whether they still grant access.
    """

    open: QueryFlag | None = None
    creator: Annotated[str | None, Text(high=64)] = None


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

    unit: str
    unit_name: str
    until: datetime
    state: str


@dataclass(frozen=True, kw_only=True)
class RevokeRequest:
    pass
