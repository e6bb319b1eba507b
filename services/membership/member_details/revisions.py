"""A member's revision, which also covers the encrypted details. See `infra.domain.revisions`."""

from contextlib import AbstractContextManager

from infra.domain.revisions import guard_revision_of, hash_revision, stale_revision_error
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import COLUMNS

COMPARED_COLUMNS = tuple(
    name for name, rule in COLUMNS.items() if rule.exported and name != "details_changed_at"
)
"""The unencrypted columns that `revision_of` hashes, together with `Member.personal`.

A further column makes every revision that other systems have stored stale, so one that only changes
together with `personal` is left out.
"""


def revision_of(member: Member) -> str:
    """Return a hash of the member's row, which changes whenever the member does.

    The hash includes the encrypted data, so a caller cannot use it to verify a guess at a hidden
    value.
    """
    return hash_revision([getattr(member, name) for name in COMPARED_COLUMNS], member.personal)


def check_revision(member: Member, revision: str | None) -> None:
    """Raise Conflict if the member has changed since `revision`. The member must be locked."""
    if revision not in (None, revision_of(member)):
        raise stale_revision_error()


def guard_revision(member: Member, revision: str | None) -> AbstractContextManager[None]:
    """Raise Conflict if the `with` block changes a locked member whose `revision` is outdated."""
    return guard_revision_of(lambda: revision_of(member), revision)
