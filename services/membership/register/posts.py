"""Gives a member the posts of an imported row. An import ends no post."""

from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock, context
from infra.errors import Problem, invalid
from infra.organisation.posts import CHAIR
from infra.organisation.tree import Tree
from services.membership.assignments.holders import APPOINT_SCOPE
from services.membership.assignments.models import Assignment
from services.membership.assignments.schemas import AssignmentRequest
from services.membership.assignments.use_cases import start_assignment
from services.membership.checks import Reaches
from services.membership.members.models import Member
from services.membership.register.schemas import RegisterRow


def missing_posts(
    session: Session, tree: Tree, member: Member, row: RegisterRow
) -> list[AssignmentRequest]:
    """Return the row's posts that the member does not hold.

    Raises Invalid for a post that has ended, so that an old file gives nobody their rights back.
    """
    branches = [code for code in tree.path(member.unit) if tree.check_known(code).kind == "branch"]
    unit = row.post_unit or next(iter(branches), member.unit)
    requests = []
    for role in dict.fromkeys(row.posts or ()):
        query = select(Assignment.ended_on).filter_by(member_id=member.id, unit=unit, role=role)
        ends = session.scalars(query).all()
        if None in ends:
            continue
        if any(end and (row.post_started_on or end) <= end for end in ends):
            text = "The member's post has ended. Remove it, or give a later `post_started_on`."
            raise invalid("posts", text)
        day = row.post_started_on or clock.today()
        requests.append(
            AssignmentRequest(member_id=member.id, unit=unit, role=role, started_on=day)
        )
    return requests


def give_posts(
    session: Session, tree: Tree, reaches: Reaches, requests: Sequence[AssignmentRequest]
) -> None:
    """Start the posts, by the rules of an appointment. Raises Invalid if one is refused."""
    about = context.current()
    for request in requests:
        if about.unit is not None and not (APPOINT_SCOPE in about.scopes and reaches(request.unit)):
            text = "Only a chair of the post's unit, or above it, can give it. Leave it out."
            raise invalid("posts", text)
        try:
            if request.role == CHAIR and about.person is not None:
                about.person.require_confirmation()
            start_assignment(session, tree, request, imported=True)
        except Problem as problem:
            raise invalid("posts", problem.detail) from problem
