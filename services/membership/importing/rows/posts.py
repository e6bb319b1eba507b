"""Gives a member the posts of their row. A post that cannot be given is left out, and reported."""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from itertools import count
from uuid import UUID

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra import clock, context
from infra.errors import Problem
from infra.domain.organisation.posts import POSTS
from infra.domain.tree import Tree
from infra.domain.programme.current import PROGRAMME
from services.membership.importing.files.findings import SKIP, Finding, ask
from services.membership.importing.files.places import LOCAL_KINDS
from services.membership.importing.files.spellings import WORDS
from services.membership.importing.rows.schemas import RegisterRow, RowPost, is_for_one
from services.membership.member_details.confirmation import UndecidedMatch
from services.membership.member_details.member import Member
from services.membership.posts.assignments import AssignmentRequest, post_of, start_assignment
from services.membership.posts.holders import APPOINT_SCOPE
from services.membership.posts.models import Assignment

ADD, INVITE = "add", "invite"
POST_QUESTIONS = ("posts", "more_posts", "doubtful_posts")
NEW_POST_MONTHS = 6


@dataclass(frozen=True)
class RowPosts:
    session: Session
    tree: Tree
    reaches: Callable[[str], bool]
    answers: Mapping[str, str]
    revealed: set[UUID]

    def start(self, member: Member, row: RegisterRow) -> Iterator[Finding]:
        """Start the posts that the member lacks, and yield what became of each."""
        query = select(Assignment).where(Assignment.member_id == member.id)
        earlier = self.session.scalars(query).all()
        for post in dict.fromkeys(row.posts or ()):
            unit = self._unit_of(member, post)
            # Without a unit in the cell, it may be the post that the member holds further up.
            units = self.tree.path(unit) if not (post.unit or post.level) else (unit,)
            ends = [each.ended_on for each in earlier if each.unit in units and _is_it(each, post)]
            if None in ends:
                continue
            detail = f"{post.title or _name_of(post.role)}, {self.tree.check_known(unit).name}"
            about = context.current()
            if member.status != "member":
                yield Finding("former_post", "posts", detail)
            elif post.level in LOCAL_KINDS and self.tree.check_known(unit).kind not in LOCAL_KINDS:
                yield Finding("post_without_unit", "posts", detail)
            # An old file must give nobody their rights back.
            elif any(end and (row.post_started_on or end) <= end for end in ends):
                yield Finding("post_ended", "posts", detail)
            elif about.unit and not (APPOINT_SCOPE in about.scopes and self.reaches(unit)):
                yield Finding("post_rights", "posts", detail)
            else:
                may_have_passkey = any(each.role in POSTS for each in earlier)
                question = self._ask(post, unit, detail, may_have_passkey=may_have_passkey)
                yield self._start(member, row, post, unit, question)

    def _unit_of(self, member: Member, post: RowPost) -> str:
        """The member's own unit is the default, since it gives the fewest rights."""
        if post.unit and self.tree.get(post.unit):
            return post.unit
        path = self.tree.path(member.unit)
        return next((c for c in path if self.tree.check_known(c).kind == post.level), member.unit)

    def _ask(self, post: RowPost, unit: str, detail: str, *, may_have_passkey: bool) -> Finding:
        is_held = exists().where(
            Assignment.unit == unit, Assignment.role == post.role, Assignment.ended_on.is_(None)
        )
        has_rival = is_for_one(post.role, unit) and self.session.scalar(select(is_held))
        if post.role in POSTS and (post.is_doubtful or has_rival):
            question = Finding("doubtful_posts", "posts", detail, choices=[SKIP, ADD])
        elif post.role in POSTS and may_have_passkey:
            # Their passkey could open the new post at once, without an invitation.
            question = Finding("more_posts", "posts", detail, choices=[SKIP, ADD])
        else:
            question = Finding("posts", "posts", detail, choices=[ADD, INVITE, SKIP])
        return ask(self.answers, question)

    def _start(
        self, member: Member, row: RegisterRow, post: RowPost, unit: str, question: Finding
    ) -> Finding:
        if question.answer == SKIP:
            return question
        is_invited = question.answer == INVITE
        # Access invites only the holder of a post that has just begun.
        day = clock.today() if is_invited else row.post_started_on or clock.today()
        request = AssignmentRequest(member_id=member.id, unit=unit, role=post.role, started_on=day)
        if post.title:
            request = self._with_free_title(request, post.title)
        since = row.post_started_on
        try:
            with self.session.begin_nested():
                start_assignment(
                    self.session,
                    self.tree,
                    request,
                    imported=not is_invited,
                    is_start_known=day == since,
                    veteran=not since or clock.add_months(since, NEW_POST_MONTHS) < clock.today(),
                )
        except Problem as problem:
            if isinstance(problem, UndecidedMatch):
                self.revealed.update(problem.member_ids)
            return Finding("post_refused", "posts", question.detail)
        return question

    def _with_free_title(self, request: AssignmentRequest, title: str) -> AssignmentRequest:
        """Number the title if it is taken, since each has only one holder in a unit."""
        query = select(Assignment.post).filter_by(unit=request.unit, ended_on=None)
        held_posts = set(self.session.scalars(query))
        sphere = "off_board" if WORDS["off_board"].search(title) else "party"
        sphere = "public" if WORDS["public_office"].search(title) else sphere
        titles = (title if number == 1 else f"{title} {number}" for number in count(1))
        requests = (replace(request, title=each, sphere=sphere) for each in titles)
        return next(each for each in requests if post_of(each) not in held_posts)


def _name_of(role: str) -> str:
    return PROGRAMME.posts[role].name[PROGRAMME.language].capitalize()


def _is_it(assignment: Assignment, post: RowPost) -> bool:
    pattern = rf"{re.escape(post.title or '')}( \d+)?"
    has_title = re.fullmatch(pattern, assignment.title or "", re.IGNORECASE)
    return assignment.role == post.role and bool(has_title)
