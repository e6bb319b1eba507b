"""The uploaded picture of a unit, an activity or a petition, stored by the service that owns it."""

from collections.abc import Iterable
from dataclasses import dataclass
from hashlib import sha256
from typing import Annotated, ClassVar, NamedTuple
from uuid import UUID

from sqlalchemy import LargeBinary, String, delete, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import NotFound, invalid
from infra.database import Base, upsert_all
from infra.validation.fields import Text

SIZES = ((1200, 630), (600, 315))
"""The sizes of `large` and `small` in pixels. Chat apps expect the first in a link preview."""

MAX_IMAGE_LENGTH = 4_000_000
"""The longest upload in base64, which is a file of 3 MB. The browser shrinks larger photographs."""

TOO_LARGE = "The picture is larger than 3 MB. Send a smaller picture."


class Picture(Base):
    """A picture as two JPEG files. `version` is a hash, so that a new picture gets a new URL."""

    __tablename__ = "picture"

    kind: Mapped[str] = mapped_column(String(20), primary_key=True)
    id: Mapped[UUID] = mapped_column(primary_key=True)
    alt: Mapped[str] = mapped_column(String(200))
    version: Mapped[str] = mapped_column(String(16))
    large: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    small: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)


class Owner(NamedTuple):
    """What a picture belongs to. `path` is the owner's URL, such as `/membership/units/1280`."""

    kind: str
    id: UUID
    path: str

    @property
    def key(self) -> dict[str, object]:
        return {"kind": self.kind, "id": self.id}


@dataclass(frozen=True, kw_only=True)
class PictureRequest:
    """A picture's alternative text, and a JPEG, PNG or WebP file of at most 3 MB in base64.

    Without `image`, only the alternative text of the present picture is changed.
    """

    too_large: ClassVar[str] = TOO_LARGE

    alt: str
    image: Annotated[str, Text(max_length=MAX_IMAGE_LENGTH, too_long=TOO_LARGE)] | None = None


@dataclass(frozen=True, kw_only=True)
class PublicPicture:
    """The paths of a picture in 1200 by 630 and in 600 by 315 pixels, and its alternative text."""

    url: str
    small_url: str
    alt: str


@dataclass(frozen=True, kw_only=True)
class PictureResponse:
    """The uploaded picture, or null if pages show a generated cover."""

    picture: PublicPicture | None


def find_pictures(session: Session, owners: Iterable[Owner]) -> dict[Owner, PublicPicture]:
    """Return the pictures of those owners that have one."""
    owners = list(owners)
    rows = session.scalars(select(Picture).where(Picture.id.in_({owner.id for owner in owners})))
    stored = {(row.kind, row.id): row for row in rows}
    return {
        owner: PublicPicture(
            url=f"{owner.path}/picture/large.jpg?v={row.version}",
            small_url=f"{owner.path}/picture/small.jpg?v={row.version}",
            alt=row.alt,
        )
        for owner in owners
        if (row := stored.get((owner.kind, owner.id)))
    }


def describe_picture(session: Session, owner: Owner) -> PictureResponse:
    return PictureResponse(picture=find_pictures(session, [owner]).get(owner))


def read_file(session: Session, owner: Owner, name: str) -> bytes:
    """Return `large.jpg` or `small.jpg`, or raise NotFound. The caller must check access."""
    column = {"large.jpg": Picture.large, "small.jpg": Picture.small}.get(name)
    file = None if column is None else session.scalar(select(column).filter_by(**owner.key))
    if file is None:
        raise NotFound("There is no such picture.")
    return file


def store_picture(session: Session, owner: Owner, alt: str, large: bytes, small: bytes) -> None:
    values = {"alt": alt, "version": sha256(large).hexdigest()[:16], "large": large, "small": small}
    upsert_all(session, Picture, [owner.key | values], overwrite=values)


def change_alt(session: Session, owner: Owner, alt: str) -> None:
    change = update(Picture).filter_by(**owner.key).values(alt=alt).returning(Picture.id)
    if session.scalar(change) is None:
        raise invalid("image", "There is no picture yet. Send one.")


def delete_picture(session: Session, owner: Owner) -> PictureResponse:
    session.execute(delete(Picture).filter_by(**owner.key))
    return PictureResponse(picture=None)
