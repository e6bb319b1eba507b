"""Records the exemptions, opt-outs and bounced e-mail addresses that imported rows report."""

from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.database.queries import among_condition
from services.membership.importing.findings import SKIP, Finding
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.member_details.bounces import BouncedAddress
from services.membership.member_details.contact_flags import OptOut, find_opted_out, record_opt_outs
from services.membership.member_details.member import Member
from services.membership.register.fees.payments import Exemption, set_exemption


def grant_exemption(run: Run, row: WorkingRow) -> None:
    if not row.values.exemption:
        return
    member = run.session.get_one(
        Member, row.member.id, with_for_update=True, populate_existing=True
    )
    if member.is_fee_exempt or member.has_code_name or member.status != "member":
        return
    choices = ["exempt", SKIP]
    question = Finding("exemption", "paid_until", "", row.values.exemption, choices, is_open=True)
    if row.ask(run, question) != SKIP:
        set_exemption(run.session, member, Exemption(is_fee_exempt=True))
        row.note_changes("is_fee_exempt")


def store_wishes(run: Run, rows: list[WorkingRow]) -> None:
    """Record the rows' opt-outs and bounces.

    An opt-out or a bounce is taken from a file only once. A file that repeats it therefore does not
    undo the member's later choice, and a file that lacks it changes nothing.
    """
    by_member = {
        row.member.id: row
        for row in rows
        if (row.values.refuses_mail or row.values.refuses_calls or row.values.has_bounced)
        and not row.member.has_code_name
    }
    if by_member:
        _store_opt_outs(run.session, by_member)
        _store_bounces(run.session, by_member)


def _store_opt_outs(session: Session, rows: dict[UUID, WorkingRow]) -> None:
    query = select(OptOut.member_id, OptOut.channel)
    stored = session.execute(query.where(among_condition(session, OptOut.member_id, rows)))
    known = {tuple(opt_out) for opt_out in stored}
    # An exported list marks the members who turned off mailings. Importing that list again must not
    # turn off their invitations and reminders too.
    known |= {(member_id, "mail") for member_id in find_opted_out(session, rows)}
    opt_outs = [
        (member_id, channel)
        for member_id, row in rows.items()
        for channel in ("mail", "calls")
        if getattr(row.values, f"refuses_{channel}") and (member_id, channel) not in known
    ]
    record_opt_outs(session, opt_outs)
    for member_id, channel in opt_outs:
        rows[member_id].note_changes(f"refuses_{channel}")


def _store_bounces(session: Session, rows: dict[UUID, WorkingRow]) -> None:
    bounced = [member_id for member_id, row in rows.items() if row.values.has_bounced]
    addresses = select(Member.id, Member.email_index).where(
        among_condition(session, Member.id, bounced)
    )
    flags = [
        BouncedAddress(person_id=member_id, email_index=stored)
        for member_id, stored in session.execute(addresses)
        # The file may be about an e-mail address that the member has since replaced.
        if stored and rows[member_id].indexes["email_index"] in (None, stored)
    ]
    for member_id in insert_ignore(session, BouncedAddress, flags, returning="person_id"):
        rows[member_id].note_changes("has_bounced")
