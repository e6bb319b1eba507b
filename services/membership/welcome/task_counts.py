"""Counts a unit's volunteer tasks, mentors and nominations for elected offices."""

from dataclasses import dataclass
from typing import Any

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from services.membership.roles.held_roles import select_roles
from services.membership.roles.nominations import NominationsQuery, select_ending_mandates
from services.membership.roles.nominees import select_nominations
from services.membership.roles.schemas import RolesQuery
from services.membership.roles.tasks import select_open_tasks
from services.membership.roles.willingness import TaskConsent, select_willing
from services.membership.welcome.mentorship_lists import MentorshipsQuery, select_mentorships


@dataclass(frozen=True, kw_only=True)
class TaskCounts:
    """The length of each list of volunteer tasks, mentors and nominations for elected offices.

    `willing` counts the members who are open to tasks, and `candidates` those open to elected
    offices. `ending_mandates` counts the terms that end within twelve months or have expired.
    """

    open_tasks: int
    held_tasks: int
    ended_tasks: int
    willing: int
    mentors: int
    mentorships: int
    elected_offices: int
    ending_mandates: int
    candidates: int
    nominees: int


def count_lists(session: Session, tree: Tree, unit: str) -> TaskCounts:
    def count(statement: Select[Any]) -> int:
        return session.scalar(select(func.count()).select_from(statement.subquery())) or 0

    def held_roles(**filters: Any) -> int:
        return count(select_roles(tree, RolesQuery(unit=unit, **filters)))

    return TaskCounts(
        open_tasks=count(select_open_tasks(tree, unit)),
        held_tasks=held_roles(tasks=True, open=True),
        ended_tasks=held_roles(tasks=True, open=False),
        willing=count(select_willing(tree, unit).where(TaskConsent.tasks)),
        mentors=held_roles(role="mentor", open=True),
        mentorships=count(select_mentorships(tree, MentorshipsQuery(unit=unit, open=True))),
        elected_offices=held_roles(elected=True),
        ending_mandates=count(select_ending_mandates(tree, NominationsQuery(unit=unit))),
        nominees=count(select_nominations(unit)),
        candidates=count(select_willing(tree, unit).where(TaskConsent.offices)),
    )
