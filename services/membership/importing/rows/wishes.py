"""Records the opt-outs and bounced e-mail addresses that imported rows report."""

from collections.abc import Mapping, Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.database.queries import is_among
from services.membership.importing.rows.schemas import RegisterRow
from services.membership.member_details.contact_flags import (
    BouncedAddress,
    OptOut,
    record_opt_outs,
)
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault


def store_wishes(
    session: Session, vault: Vault, rows: Mapping[UUID, RegisterRow]
) -> Mapping[UUID, Sequence[str]]:
    """Record what the rows report, given by member id. Returns each member's changed fields.

    An opt-out or a bounce is taken from a file only once. A file that repeats it therefore does not
    undo the member's later choice, and a file that lacks it changes nothing.
    """
    if not rows:
        return {}
    query = select(OptOut.member_id, OptOut.channel)
    stored_rows = session.execute(query.where(is_among(session, OptOut.member_id, rows)))
    known = {tuple(each) for each in stored_rows}
    opt_outs = [
        (member_id, channel)
        for member_id, row in rows.items()
        for channel, is_refused in (("mail", row.refuses_mail), ("calls", row.refuses_calls))
        if is_refused and (member_id, channel) not in known
    ]
    record_opt_outs(session, opt_outs)
    changed: dict[UUID, list[str]] = {}
    for member_id, channel in opt_outs:
        changed.setdefault(member_id, []).append(f"refuses_{channel}")
    bounced = [member_id for member_id, row in rows.items() if row.has_bounced]
    addresses = select(Member.id, Member.email_index).where(is_among(session, Member.id, bounced))
    flags = [
        BouncedAddress(person_id=member_id, email_index=stored)
        for member_id, stored in session.execute(addresses)
        # The file may be about an e-mail address that the member has since replaced.
        if stored and _is_about(vault, rows[member_id], stored)
    ]
    for member_id in insert_ignore(session, BouncedAddress, flags, "person_id"):
        changed.setdefault(member_id, []).append("has_bounced")
    return changed


def _is_about(vault: Vault, row: RegisterRow, email_index: bytes) -> bool:
    return not row.email or vault.index("email", row.email.casefold()) == email_index
