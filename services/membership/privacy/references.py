"""Exports, erases and expires references to a member in other people's records.

For example, Eva has recruited Bo and made a welcome call to Cilla. Her id is then in Bo's row and
in the call. Her export says how many people she recruited and called, but not whom, and her
erasure removes the id.
"""

from collections.abc import Mapping
from uuid import UUID

from sqlalchemy import case, func, select, update
from sqlalchemy.orm import Session

from infra.contracts.export_sections import Section
from infra.database.job_records import take_batch
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.importing.models import Import
from services.membership.joining.prospects.asks import RecruitmentContact
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.access_log import Access
from services.membership.member_details.member import Member
from services.membership.organisation.contact_addresses import ContactAddress
from services.membership.register.address_models import MembershipNotice, SignInChange
from services.membership.welcome.calls import TALKED_ANSWERS, MemberCall

ERASED_CALLER = "forgotten"
"""Replaces the id of whoever called a member, or asked a prospect to join."""

CALLS_PER_BATCH = 500

_COUNT = func.count().label("count")
_NEW_MEMBERS = select(Member.joined_text(), _COUNT).group_by(
    Member.joined_on, Member.joined_precision
)

# The parts of a member's export. Each has a query, and then the columns in which to look for the
# member's id. A section with `is_secret` is left out when an officer makes the export.
SECTIONS = {
    # Omit `invited_by`, or a member could register a stranger by link and see whether they join.
    "recruited": Section(_NEW_MEMBERS, Member.recruited_by),
    "registered": Section(_NEW_MEMBERS, Member.registered_by),
    "asked": Section(
        select(RecruitmentContact.asked_on, RecruitmentContact.unit),
        RecruitmentContact.by,
        RecruitmentContact.who,
    ),
    "called": Section(
        select(MemberCall.called_on, _COUNT).group_by(MemberCall.called_on), MemberCall.who
    ),
    "imported": Section(
        select(Import.created_at, Import.unit, Import.rows.label("count")), Import.who
    ),
    "changed_addresses": Section(select(SignInChange.at, SignInChange.cause), SignInChange.who),
    "membership_notices": Section(
        select(MembershipNotice.at, MembershipNotice.unit, MembershipNotice.left_on),
        MembershipNotice.member_id,
    ),
    "readings": Section(
        select(Access.what, Access.purpose, _COUNT).group_by(Access.what, Access.purpose),
        Access.who,
        is_secret=True,
    ),
    "contact_addresses": Section(
        select(ContactAddress.id.label("unit")).join_from(
            ContactAddress, Member, Member.email_index == ContactAddress.email_index
        ),
        Member.id,
    ),
}


def erase_references(session: Session, *member_ids: UUID) -> None:
    """Remove erased members' ids from other people's records.

    The id is kept where it records who registered a member or changed an e-mail address.
    """
    references = [str(member_id) for member_id in member_ids]
    recruits = update(Member).where(Member.recruited_by.in_(member_ids))
    session.execute(recruits.values(recruited_by=None))
    for column in (Member.invited_by, Prospect.invited_by):
        session.execute(update(column.class_).where(column.in_(references)).values({column: None}))
    asks = update(RecruitmentContact).where(RecruitmentContact.by.in_(references))
    session.execute(asks.values(by=ERASED_CALLER))
    for model in (MemberCall, RecruitmentContact):
        theirs = update(model).where(model.who.in_(references))
        session.execute(theirs.values(who=ERASED_CALLER, who_roles=None, who_unit=None))


def anonymise_expired_calls(session: Session) -> bool:
    """Remove the caller, and what a member said, from a batch of old calls.

    The statistics still need the day, and whether the person answered. Returns whether more may
    remain.
    """
    without_what_was_said = {
        "answer": case((MemberCall.answer.in_(TALKED_ANSWERS), "reached"), else_=MemberCall.answer),
        "call_again_on": MemberCall.called_on,
        "paid_until": None,
    }
    member_calls = _anonymise_batch(session, MemberCall, without_what_was_said)
    prospect_calls = _anonymise_batch(session, RecruitmentContact, {"by": ERASED_CALLER})
    return member_calls == CALLS_PER_BATCH or prospect_calls == CALLS_PER_BATCH


def _anonymise_batch(
    session: Session, model: type[MemberCall | RecruitmentContact], values: Mapping[str, object]
) -> int:
    """Remove the caller from a batch of old rows, and set `values`. Returns the number of rows."""
    # `sender` is a hash of the caller. Once it is empty, the row is not selected again.
    no_caller = {"who": ERASED_CALLER, "who_roles": None, "who_unit": None, "sender": b""}
    expired = select(model.id).where(
        model.recorded_at < clock.now() - RETENTION.calls, model.sender.is_distinct_from(b"")
    )
    batch = expired.limit(CALLS_PER_BATCH).with_for_update(skip_locked=True)
    ids = take_batch(session, batch, id_column=model.id)
    session.execute(update(model).where(model.id.in_(ids)).values({**no_caller, **values}))
    return len(ids)
