from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from infra.validation.fields import Word


@dataclass(frozen=True, kw_only=True)
class AddressResponse:
    """A member's e-mail address, and who last set it.

    `is_shared` says that another current member whom the caller can see has the address too.

    `set_in` is `registration` if the address has never changed, and `set_at` is then null.
    `set_by` is the `member` themselves, another `person`, or a `system`, which includes the
    operator. `set_by_name` is null for a system, and for a person who is erased or protected.
    """

    email: str | None
    is_shared: bool
    has_bounced: bool
    set_in: Annotated[str, Word("registration", "edit", "import", "merge")]
    set_at: datetime | None
    set_by: Annotated[str, Word("member", "person", "system")]
    set_by_name: str | None
