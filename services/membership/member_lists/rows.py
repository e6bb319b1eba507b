"""Describes members as the rows of a list."""

from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import Case, case, exists, null, select
from sqlalchemy.orm import Session

from infra import clock
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.assignments.models import Assignment
from services.membership.contact_marks.queries import has_bounced, refuses_calls
from services.membership.journeys.models import Journey
from services.membership.journeys.new_members import OWED_MONTHS
from services.membership.member_calls.queries import has_talked
from services.membership.member_lists.schemas import ListedDetails, ListedMember
from services.membership.member_lists.selection import is_on_list
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault


def describe_members(
    session: Session, tree: Tree, vault: Vault, ids: Sequence[UUID], *, with_details: bool
) -> list[ListedMember]:
    """Describe members whom the caller may see, in the order of `ids`. The route logs it."""
    marks = has_bounced(Member.id, Member.email_mark), refuses_calls(Member.id)
    query = select(Member, _next_step(), *marks).outerjoin(Journey, Journey.member_id == Member.id)
    query = query.where(Member.id.in_(ids), Member.is_visible())
    described = {}
    for member, next_step, email_bounced, do_not_call in session.execute(query):
        personal = vault.decrypt(member.personal)
        details = ListedDetails(
            phone=personal.get("phone"),
            email=personal.get("email"),
            email_bounced=email_bounced,
            do_not_call=do_not_call,
            reason=member.leave_reason,
        )
        described[member.id] = from_attributes(
            ListedMember,
            member,
            name=personal.get("name") or "",
            unit_name=tree.check_known(member.unit).name,
            next_step=next_step,
            details=details if with_details else None,
        )
    return [described[each] for each in ids if each in described]


def _next_step() -> Case[str | None]:
    """The first step that is not done, as on the member's page."""
    return case(
        (Member.status != "member", null()),
        (is_on_list("unpaid"), "fee"),
        (Member.joined_on < clock.add_months(clock.today(), -OWED_MONTHS), null()),
        (~has_talked(), "welcome_call"),
        (Journey.introduction_completed_on.is_(None), "introduction"),
        (Journey.education_completed_on.is_(None), "education"),
        (Journey.first_activity_on.is_(None), "first_activity"),
        (exists().where(Assignment.member_id == Member.id, ~Assignment.voided), "done"),
        else_="first_task",
    )
