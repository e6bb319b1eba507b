from datetime import datetime
from uuid import UUID

from sqlalchemy import JSON, LargeBinary
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class SignInCode(Base):
    """A mailed code. It works only in the browser that asked for it.

    `browser` is the hash of that browser's cookie. `digest` is the hash of cookie and code,
    so the database alone does not give away the code. `owners` maps the id of each member with the
    address to their `address_id`, and is empty for an unknown address.
    """

    __tablename__ = "sign_in_code"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    browser: Mapped[bytes] = mapped_column(LargeBinary)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    owners: Mapped[dict[str, str]] = mapped_column(JSON)
    attempts: Mapped[int]
    expires_at: Mapped[datetime] = mapped_column(Instant)
