"""Describes each member in a list or a search result, with their next step as a new member."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import Case, case, exists, null, select
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, UnitCode
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import from_attributes
from services.membership.member_details.bounces import bounced_condition
from services.membership.member_details.contact_flags import calls_refused_condition
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.lists.named_lists import on_list_condition
from services.membership.roles.models import HeldRole
from services.membership.welcome.calls import talked_condition
from services.membership.welcome.onboarding import OWED_MONTHS, Journey, unknown_past_condition

STEPS = ("fee", "welcome_call", "introduction", "education", "first_activity", "first_task", "done")


@dataclass(frozen=True, kw_only=True)
class ListedDetails:
    """The details of a listed member that need the scope `membership:contacts`."""

    phone: str | None
    email: str | None
    email_bounced: bool
    do_not_call: bool
    reason: Annotated[str | None, ChoiceField(*DEPARTURE_REASONS)]


@dataclass(frozen=True, kw_only=True)
class ListedMember:
    """A member in a list. `next_step` is `fee` if unpaid, or else their next onboarding step."""

    id: UUID
    name: str
    unit: UnitCode
    unit_name: str
    joined_on: PartialDate | None
    left_on: date | None
    next_step: Annotated[str | None, ChoiceField(*STEPS)]
    details: ListedDetails | None


@dataclass(frozen=True, kw_only=True)
class FoundListedMembers:
    """A search's first 50 members, current before former. `truncated` means that more match."""

    items: list[ListedMember]
    truncated: bool


def describe_members(
    session: Session, tree: Tree, vault: Vault, ids: Sequence[UUID], *, with_details: bool
) -> list[ListedMember]:
    """Return list entries for `ids`, in order. The caller must authorise and log the access."""
    flag_conditions = (
        bounced_condition(Member.id, Member.email_index),
        calls_refused_condition(Member.id),
    )
    query = select(Member, _next_step(), *flag_conditions).outerjoin(
        Journey, Journey.member_id == Member.id
    )
    query = query.where(Member.id.in_(ids))
    described = {}
    for member, next_step, email_bounced, do_not_call in session.execute(query):
        personal = vault.decrypt(member.personal)
        details = ListedDetails(
            phone=personal.get("phone"),
            email=personal.get("email"),
            email_bounced=email_bounced,
            do_not_call=do_not_call,
            reason=member.departure_reason,
        )
        described[member.id] = from_attributes(
            ListedMember,
            member,
            joined_on=member.joined,
            name=personal.get("name") or "",
            unit_name=tree.check_known(member.unit).name,
            next_step=next_step,
            details=details if with_details else None,
        )
    return [described[member_id] for member_id in ids if member_id in described]


def _next_step() -> Case[str | None]:
    """Build SQL for a member's next step: paying the fee, or else an onboarding step.

    The first case that applies gives the step. NULL means that no step is shown.
    """
    # For each obligation that a programme can have: (the step is still to do, the step's name).
    owed = {
        "welcome_call": ((Member.joined_precision == "day") & ~talked_condition(), "welcome_call"),
        "digital_introduction": (Journey.introduction_completed_on.is_(None), "introduction"),
        "member_education": (Journey.education_completed_on.is_(None), "education"),
    }
    return case(
        (Member.status != "member", null()),
        (on_list_condition("unpaid"), "fee"),
        (Member.has_code_name | unknown_past_condition(), null()),
        # The steps below are only for members who joined in the last OWED_MONTHS.
        (Member.joined_on < clock.add_months(clock.today(), -OWED_MONTHS), null()),
        *(step for obligation, step in owed.items() if obligation in PROGRAMME.obligations),
        (Journey.first_activity_on.is_(None), "first_activity"),
        (exists().where(HeldRole.member_id == Member.id, ~HeldRole.voided), "done"),
        else_="first_task",
    )
