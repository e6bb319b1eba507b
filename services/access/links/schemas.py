from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Code, Count, Id, Moment, NewId, QueryFlag, Text, Word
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

    id: Annotated[UUID, NewId()]
    role: Annotated[str, Word(*ROLES, required=True)]
    unit: Annotated[str, Code(required=True)]
    until: Annotated[datetime, Moment(required=True)]
    devices: Annotated[int, Count(1, MAX_DEVICES, load_default=1)]
    label: Annotated[str | None, Label(load_default=None, allow_none=True)]
    assignment_id: Annotated[UUID | None, Id(load_default=None, allow_none=True)]
    activity_id: Annotated[UUID | None, Id(load_default=None, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class LinkResponse(LinkRequest):
    """An access link. `opened` is the number of devices that have used it.

    The `key` is returned only when the link is created. The link is the site's URL plus `#k=` and
    the key.
    """

    opened: Annotated[int, Count()]
    created_at: Annotated[datetime, Moment()]
    revoked_at: Annotated[datetime | None, Moment(allow_none=True)]
    key: Annotated[str | None, Text(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class LinksQuery(UnitPageQuery):
    """Filters for listing links.

    The `open` flag selects links by whether they still grant access.
    """

    open: Annotated[bool | None, QueryFlag(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class DeviceRequest:
    """A link's key and the random `id` that identifies the device."""

    key: Annotated[str, Text(high=100, required=True)]
    id: Annotated[UUID, Id(required=True)]


@dataclass(frozen=True, kw_only=True)
class LinkPreview:
    """The access that a link grants, and the link's state.

    The state is `open`, `used` (by other devices), `ended` or `revoked`.
    """

    role: Annotated[str, Text()]
    unit: Annotated[str, Text()]
    unit_name: Annotated[str, Text()]
    until: Annotated[datetime, Moment()]
    state: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class RevokeRequest:
    pass
