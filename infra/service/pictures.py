"""What the routes that upload and serve pictures have in common."""

from base64 import b64decode
from typing import Any

from eventlet import tpool
from sqlalchemy import Select
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.database import Database
from infra.database.fair_semaphore import FairSemaphore
from infra.domain import pictures
from infra.domain.pictures import Owner, PictureRequest, PictureResponse
from infra.domain.takedowns import check_not_removed
from infra.formats.images import ImageError, convert_image
from infra.transport.api.admission import WAIT_SECONDS
from infra.transport.api.declaration import SMALL_BODY
from infra.transport.api.results import RawResponse

MAX_PICTURE_BODY = pictures.MAX_IMAGE_LENGTH + SMALL_BODY

_CONVERSIONS = FairSemaphore(1, WAIT_SECONDS)
"""One conversion runs at a time, because a decoded picture needs much memory."""

# malloc keeps what a native thread has used for that thread, and eventlet would use twenty in turn.
# One converts a picture while the other writes a workbook.
tpool.set_num_threads(2)


def upload_picture(
    database: Database, owner: Owner, request: PictureRequest, title: Select[Any] | None = None
) -> PictureResponse:
    """Convert and store a picture, or change only its alt text if the request has no image.

    The route must take no `session`, so that no lock is held during the conversion. For the same
    reason, a route that takes a database row as an argument declares `writes=False`.
    `title` selects the owner's title, which shows whether it was taken down during the conversion.
    """
    files = _convert(request.image) if request.image else None
    with database.transaction() as session:
        if title is not None:
            check_not_removed(session.scalars(title.with_for_update()).one())
        if files:
            pictures.store_picture(session, owner, request.alt, *files)
        else:
            pictures.change_alt(session, owner, request.alt)
        return pictures.describe_picture(session, owner)


def serve_picture(session: Session, owner: Owner, name: str) -> RawResponse:
    """Return a picture's file. The caller must have checked that the owner is public."""
    # A shared cache could go on serving a picture after its removal.
    headers = {"Cache-Control": "private, max-age=86400"}
    return RawResponse(pictures.read_file(session, owner, name), "image/jpeg", headers=headers)


def _convert(encoded: str) -> list[bytes]:
    try:
        file = b64decode(encoded, validate=True)
    except ValueError:
        raise invalid("image", "Not valid base64. Encode the file again.") from None
    try:
        with _CONVERSIONS.acquire():
            files: list[bytes] = tpool.execute(convert_image, file, pictures.SIZES)
    except ImageError as error:
        raise invalid("image", str(error)) from None
    return files
