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
    """A role in a unit until an instant, on a number of devices.

    Volunteers get it for at most 90 days, and all others for a year. The link of an officer names
    the assignment that is their post, and ends with it, or with its creator's link. Volunteers with
    an `activity_id` get the areas of that activity. The `label` is for those who manage links.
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
    """`opened` devices have used the link. Only the response that creates it has its `key`.

    The link is the address of the pages with `#k=` and the key.
    """

    opened: Annotated[int, Count()]
    created_at: Annotated[datetime, Moment()]
    revoked_at: Annotated[datetime | None, Moment(allow_none=True)]
    key: Annotated[str | None, Text(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class LinksQuery(UnitPageQuery):
    """With `open`, the links that still give access, or those that do not."""

    open: Annotated[bool | None, QueryFlag(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class DeviceRequest:
    """The key of a link, and the random `id` by which the device is known."""

    key: Annotated[str, Text(high=100, required=True)]
    id: Annotated[UUID, Id(required=True)]


@dataclass(frozen=True, kw_only=True)
class LinkPreview:
    """A link's access and state: `open`, `used` by other devices, `ended` or `revoked`."""

    role: Annotated[str, Text()]
    unit: Annotated[str, Text()]
    unit_name: Annotated[str, Text()]
    until: Annotated[datetime, Moment()]
    state: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class RevokeRequest:
    pass
