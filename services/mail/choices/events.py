from dataclasses import dataclass
from uuid import UUID

from infra.validation.fields import Version
from services.mail.events import MailFact


@dataclass(frozen=True, kw_only=True)
class CallChoiceChanged(MailFact, subject="person/{person_id}"):
    """A member or prospect asked not to be called, or took that back.

    The event with the highest `version` is the current one.
    """

    person_id: UUID
    do_not_call: bool
    version: Version
