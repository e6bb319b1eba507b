from datetime import datetime
from typing import Literal, NotRequired, TypedDict

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.languages import Language
from infra.database import UtcDateTime
from infra.domain.mailed_codes import MailedCode
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.member_details.identities import (
    lock_identities,
)
from services.membership.member_details.vault import Vault

RETENTION_BY_STATUS = {
    "unconfirmed": RETENTION.forms,
    "waiting": RETENTION.waiting_applications,
    "joined": RETENTION.forms,
    "declined": RETENTION.declined_applications,
}
"""How long an application is kept, by status. At least a day, as daily rate limits count them."""
Status = Literal["unconfirmed", "waiting", "joined", "declined"]


class Details(TypedDict):
    """The personal details in a joining form, stored encrypted. `interest_token` is hashed."""

    name: str
    email: str
    phone: str | None
    birth_date: str
    street: str | None
    postal_code: str | None
    city: str | None
    country: str | None
    gender: str | None
    union: str | None
    language: Language
    source: str
    interest_token: str | None
    via: str | None
    # Only a website's form has these two.
    personal_number: NotRequired[str | None]
    interests: NotRequired[list[str]]


class Application(MailedCode):
    """A form from somebody who wants to join. The new member inherits its id and its access log.

    `token_digest` is the hash of the browser's token. `personal` holds the encrypted Details until
    the applicant has joined.

    The `_index` columns are blind indexes. Rate limits use `mailbox_index` (None if no mail was
    sent) and `client_index` (the IP address, or the website). Erasure uses `email_index` and
    `first_name_index`. `sign_in_index` indexes the confirmed e-mail address while the token can
    still sign in.

    `used_proof` is true if a proof replaced the mailed code. The browser must then not learn what
    became of the form, so `personal` is kept for the mail that tells the applicant.

    `request_id` is the id of the request that sent the form. Only the log may have it, because a
    website that found its id in a later event would learn what became of the application.
    """

    __tablename__ = "application"

    token_digest: Mapped[bytes] = mapped_column(LargeBinary, unique=True, index=True)
    unit: Mapped[str] = mapped_column(String(64), index=True)
    status: Mapped[Status] = mapped_column(String(12))
    personal: Mapped[bytes | None] = mapped_column(LargeBinary)
    email_index: Mapped[bytes | None] = mapped_column(LargeBinary, index=True)
    first_name_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    mailbox_index: Mapped[bytes | None] = mapped_column(LargeBinary, index=True)
    client_index: Mapped[bytes | None] = mapped_column(LargeBinary, index=True)
    sign_in_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    used_proof: Mapped[bool] = mapped_column(default=False)
    request_id: Mapped[str | None] = mapped_column(String(64))
    notice_version: Mapped[int | None]
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)

    @classmethod
    def before_lock(cls, session: Session) -> None:
        lock_identities(session)

    @property
    def is_mailed(self) -> bool:
        """Whether a mail was sent about the form. None is sent over the mailbox's daily limit."""
        return self.mailbox_index is not None

    def set_status(self, status: Status) -> None:
        self.status = status
        self.expires_at = clock.now() + RETENTION_BY_STATUS[status]
        if status == "joined" and not self.used_proof:
            self.personal = None
            self.email_index = None
            self.first_name_index = None


def details_of(vault: Vault, application: Application) -> Details:
    return vault.decrypt_as(Details, application.personal or b"")


def blind_index_of_email(vault: Vault, details: Details) -> bytes:
    return vault.index("email", details["email"].casefold())
