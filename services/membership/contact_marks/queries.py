"""SQL conditions on the id and the `email_mark` of a member or prospect."""

from uuid import UUID

from sqlalchemy import ColumnElement, exists
from sqlalchemy.orm import InstrumentedAttribute

from services.membership.contact_marks.models import BouncedAddress, CallChoice


def has_bounced(
    person_id: InstrumentedAttribute[UUID], email_mark: InstrumentedAttribute[bytes | None]
) -> ColumnElement[bool]:
    return exists().where(
        BouncedAddress.person_id == person_id, BouncedAddress.email_mark == email_mark
    )


def refuses_calls(person_id: InstrumentedAttribute[UUID]) -> ColumnElement[bool]:
    return exists().where(CallChoice.person_id == person_id, CallChoice.do_not_call)
