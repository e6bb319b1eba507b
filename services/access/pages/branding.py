"""The name, logo and colour of the organisation, which every page shows."""

import re
from base64 import b64decode
from dataclasses import dataclass
from typing import Annotated

from marshmallow import ValidationError
from sqlalchemy import String, types
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from infra.programme.current import PROGRAMME
from infra.programme.model import Programme
from infra.programme.tree import ROOT
from infra.validation.fields import Text
from infra.validation.schema import UNSET, from_attributes, provided_fields

DEFAULT_COLOUR = "#0d6b7a"


def name_in_programme(programme: Programme) -> str | None:
    """Return the party's name from `units.csv`, or None if it is just a generic "the party"."""
    name = programme.root.name
    level = programme.levels["party"]
    return None if name.casefold() in map(str.casefold, level.the.values()) else name


DEFAULT_NAME = name_in_programme(PROGRAMME)


class Organisation(Base):
    """The party's name, colour and logo. The table has one row, or none until they are set."""

    __tablename__ = "organisation"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    name: Mapped[str | None] = mapped_column(String(60))
    colour: Mapped[str] = mapped_column(String(7))
    logo: Mapped[str | None] = mapped_column(types.Text)


MAX_LOGO_BYTES = 100_000
MAX_LOGO_LENGTH = 150_000
MAX_BODY = 200_000

COLOUR = re.compile("#[0-9a-f]{6}")
DATA_URL = re.compile("data:image/(png|jpeg|webp);base64,(.*)")
SIGNATURES = {
    "png": re.compile(rb"\x89PNG\r\n\x1a\n....IHDR", re.DOTALL),
    "jpeg": re.compile(rb"\xff\xd8\xff"),
    "webp": re.compile(rb"RIFF....WEBPVP8", re.DOTALL),
}
"""The magic bytes of each allowed image type. SVG is left out, because it can contain scripts."""


def check_colour(colour: str) -> None:
    if not COLOUR.fullmatch(colour):
        raise ValidationError("Not a colour. Write # and six hexadecimal digits in lower case.")


def check_logo(logo: str) -> None:
    """Raise ValidationError unless the data URL holds a small image of the type that it names."""
    match = DATA_URL.fullmatch(logo)
    if match is None:
        raise ValidationError("Not a PNG, JPEG or WebP image. Send one as a data URL in base64.")
    try:
        image = b64decode(match[2], validate=True)
    except ValueError:
        raise ValidationError("Not valid base64. Encode the image again.") from None
    if not SIGNATURES[match[1]].match(image):
        raise ValidationError("The content is of another type. Send a PNG, JPEG or WebP image.")
    if len(image) > MAX_LOGO_BYTES:
        raise ValidationError(f"Larger than {MAX_LOGO_BYTES // 1000} kB. Send a smaller image.")


@dataclass(frozen=True, kw_only=True)
class OrganisationRequest:
    """The party's name, its colour as `#rrggbb`, and its logo. Omitted fields are left unchanged.

    The logo is a data URL of a PNG, JPEG or WebP image of at most 100 kB.
    """

    name: Annotated[str, Text(1, 60)] | None = UNSET
    """Null restores the programme's name."""
    colour: Annotated[str, check_colour] = UNSET
    logo: Annotated[str, Text(max_length=MAX_LOGO_LENGTH), check_logo] | None = UNSET


@dataclass(frozen=True, kw_only=True)
class OrganisationResponse:
    """The party's name, colour and logo (a data URL). The name defaults to the programme's."""

    name: str | None
    colour: str
    logo: Annotated[str, Text(max_length=MAX_LOGO_LENGTH)] | None


def read_organisation(session: Session) -> OrganisationResponse:
    stored = session.get(Organisation, ROOT)
    return from_attributes(
        OrganisationResponse, stored or Organisation(name=DEFAULT_NAME, colour=DEFAULT_COLOUR)
    )


def change_organisation(session: Session, request: OrganisationRequest) -> OrganisationResponse:
    """Store the fields that the request has, and return all the settings."""
    changes = provided_fields(request)
    values = {**vars(read_organisation(session)), **changes}
    values["name"] = values["name"] or DEFAULT_NAME
    if changes:
        upsert_all(session, Organisation, [{"unit": ROOT, **values}], overwrite=changes)
    return OrganisationResponse(**values)
