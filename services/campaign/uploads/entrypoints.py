"""The routes with which a page uploads an address list or election results, and gets its rows.

Nothing here lasts. The page maps the columns, and sends only those to the routes in `areas`.
"""

from typing import Annotated

from sqlalchemy.orm import Session

from infra.database import Created
from infra.domain.file_parts import PART_BYTES
from infra.service import Service, http, timer
from infra.validation.schema import EmptyRequest
from services.campaign.uploads import files, reading, schemas

OwnUpload = Annotated[files.Upload, files.check_own_and_current]


class UploadEntrypoints(Service):
    reader_turns = reading.ReaderTurns()

    @http(
        "POST", "/uploads", "campaign:write", needs_recent_passkey=False, change_log_retention=None
    )
    def create_upload(
        self, session: Session, body: schemas.UploadRequest
    ) -> Created[schemas.UploadResponse]:
        """Announce a file, which is then uploaded in parts. A file over 30 MB gets 413.

        Only the caller can use it, and it is deleted within an hour.
        """
        created = files.create_upload(session, self.caller, body)
        response = schemas.UploadResponse(id=body.id, part_bytes=PART_BYTES)
        return Created(response, is_new=created.is_new)

    @http(
        "POST",
        "/uploads/<uuid:upload_id>/parts",
        "campaign:write",
        max_body=PART_BYTES * 2,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def upload_file_part(
        self, session: Session, upload: OwnUpload, body: schemas.UploadPartRequest
    ) -> EmptyRequest:
        """Upload one part of a file."""
        files.store_part(session, upload, body)
        return EmptyRequest()

    @http(
        "POST",
        "/uploads/<uuid:upload_id>/table",
        "campaign:write",
        writes=False,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def read_uploaded_table(
        self, upload: OwnUpload, body: schemas.TableRequest
    ) -> schemas.TableResponse:
        """Read the table in an uploaded CSV file or workbook. A large one takes half a minute."""
        with self.reader_turns.take():
            return reading.read_table(body, files.read_file(self.database, upload, body.key))

    @timer(interval=60, eager=True)
    def delete_expired_uploads(self) -> bool:
        with self.database.transaction() as session:
            return files.delete_next_expired(session)
