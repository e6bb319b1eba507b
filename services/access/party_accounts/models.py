from datetime import datetime, timedelta

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant

MAX_DURATION = timedelta(minutes=10)
"""The time that a user has to sign in on the provider's page."""


class SignIn(Base):
    """One browser's sign-in attempt. Only the hash of its cookie is stored.

    The row is deleted when the browser returns from the provider.
    """

    __tablename__ = "sign_in"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    state: Mapped[str] = mapped_column(String(64))
    nonce: Mapped[str] = mapped_column(String(64))
    verifier: Mapped[str] = mapped_column(String(128))
    expires_at: Mapped[datetime] = mapped_column(Instant)
    is_own_device: Mapped[bool]

    @property
    def began_at(self) -> datetime:
        return self.expires_at - MAX_DURATION
