"""Validates the attachments and the scheduled time of a mailing or an invitation."""

from datetime import datetime, timedelta
from typing import Any

from infra.core.errors import invalid
from infra.localisation import clock
from services.mail.mailings.files import read_files
from services.mail.mailings.schemas import InvitationRequest, MailingRequest
from services.mail.sending.composing import encode_files

MAX_DELAY = timedelta(days=180)


def extra_columns(
    request: MailingRequest | InvitationRequest, deadline: datetime | None = None
) -> dict[str, Any]:
    """Validate a request's files and sending time, and return them as columns of `Message`."""
    columns: dict[str, Any] = {}
    if send_at := request.send_at:
        if not clock.now() < send_at < clock.now() + MAX_DELAY:
            remedy = f"Use a time in the next {MAX_DELAY.days} days, or leave it out to send now."
            raise invalid("send_at", remedy)
        if deadline and send_at >= deadline:
            raise invalid("send_at", "The invitation would come too late. Use an earlier time.")
        columns |= {"send_at": send_at, "due_at": send_at}
    if files := read_files(request.files):
        columns["files"] = [{"name": file.name, "size": len(file.content)} for file in files]
        columns["encoded_files"] = encode_files(files)
    return columns
