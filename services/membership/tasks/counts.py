"""Counts the lists of tasks, mentors and nominations, as the caller sees them."""

from typing import Any

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from services.membership.assignments.queries import select_assignments
from services.membership.assignments.schemas import AssignmentsQuery
from services.membership.mentorships.queries import select_mentorships
from services.membership.mentorships.schemas import MentorshipsQuery
from services.membership.tasks.consents import TaskConsent, select_willing
from services.membership.tasks.nominations import select_ending_mandates
from services.membership.tasks.open_tasks import select_open_tasks
from services.membership.tasks.schemas import NominationsQuery, TaskCounts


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
        candidates=count(select_willing(tree, unit).where(TaskConsent.posts)),
        committee=assignments(role="nominating_committee", open=True),
    )
