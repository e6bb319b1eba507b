"""Who did something, as the access log and the audit store it."""

from uuid import UUID

from sqlalchemy import String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra import context


class Acted:
    """Mixin for rows that say who acted.

    `who` and `who_unit` are the subject and the unit of the token. For a person, `who` is the
    member id, and `who_posts` has the token's posts with spaces between. For others it is None.
    """

    who: Mapped[str] = mapped_column(Text)
    who_posts: Mapped[str | None] = mapped_column(Text)
    who_unit: Mapped[str | None] = mapped_column(String(64))

    @property
    def actor_id(self) -> UUID | None:
        """The member who acted, or None if a system did."""
        return None if self.who_posts is None else UUID(self.who)


def acting_now() -> dict[str, str | None]:
    """Return the columns of `Acted` for the current request. A command has no subject."""
    return acting_as(context.current().caller or "")


def acting_as(who: str) -> dict[str, str | None]:
    """Return the columns of `Acted` for the current request, whose token has the subject `who`."""
    about = context.current()
    if about.person is not None and who.startswith("service:"):
        # The service acts in the person's place, so nothing may point to them.
        return {"who": who, "who_posts": None, "who_unit": None}
    posts = None if about.person is None else " ".join(about.person.posts)
    return {"who": who, "who_posts": posts, "who_unit": about.unit or None}
