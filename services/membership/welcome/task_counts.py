"""Counts the lists of tasks, mentors and nominations, as the caller sees them."""

from dataclasses import dataclass
from typing import Any

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from infra.domain.tree import Tree
from services.membership.posts.assignments import AssignmentsQuery, select_assignments
from services.membership.posts.nominations import NominationsQuery, select_ending_mandates
from services.membership.posts.nominees import select_nominations
from services.membership.posts.tasks import select_open_tasks
from services.membership.posts.willingness import TaskConsent, select_willing
from services.membership.welcome.mentorships import MentorshipsQuery, select_mentorships


@dataclass(frozen=True, kw_only=True)
class TaskCounts:
    """The length of each list of tasks, mentors and nominations.

    `willing` members agreed to tasks, and `candidates` to elected posts. `ending_mandates` end
    within twelve months.
    """

    open_tasks: int
    held_tasks: int
    ended_tasks: int
    willing: int
    mentors: int
    mentorships: int
    elected_posts: int
    ending_mandates: int
    candidates: int
    nominees: int


def count_lists(session: Session, tree: Tree, unit: str) -> TaskCounts:
    def count(statement: Select[Any]) -> int:
        return session.scalar(select(func.count()).select_from(statement.subquery())) or 0

    def assignments(**filters: Any) -> int:
        return count(select_assignments(tree, AssignmentsQuery(unit=unit, **filters)))

    return TaskCounts(
        open_tasks=count(select_open_tasks(tree, unit)),
        held_tasks=assignments(tasks=True, open=True),
        ended_tasks=assignments(tasks=True, open=False),
        willing=count(select_willing(tree, unit).where(TaskConsent.tasks)),
        mentors=assignments(role="mentor", open=True),
        mentorships=count(select_mentorships(tree, MentorshipsQuery(unit=unit, open=True))),
        elected_posts=assignments(role="elected_post", open=True),
        ending_mandates=count(select_ending_mandates(tree, NominationsQuery(unit=unit))),
        nominees=count(select_nominations(unit)),
        candidates=count(select_willing(tree, unit).where(TaskConsent.posts)),
    )
