"""Lists unassigned tasks, with suitable members for each."""

from collections import defaultdict
from itertools import islice
from uuid import UUID

from sqlalchemy import Select, exists, select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.assignments.models import Assignment
from services.membership.tasks.consents import TaskConsent, consenting_members
from services.membership.tasks.models import LocalTask
from services.membership.tasks.schemas import OpenTaskResponse, OpenTasksQuery
from services.membership.vocabulary.filters import check_word, has_word

MAX_MEMBERS = 50
"""The maximum number of members listed per task."""


def select_open_tasks(tree: Tree, unit: str) -> Select[LocalTask]:
    is_held = exists().where(Assignment.task_id == LocalTask.id, Assignment.ended_on.is_(None))
    return select(LocalTask).where(
        ~is_held, ~LocalTask.withdrawn, is_within(LocalTask.unit, tree, unit)
    )


def list_open_tasks(session: Session, tree: Tree, query: OpenTasksQuery) -> Page[OpenTaskResponse]:
    """Return a page of unassigned tasks in a unit and its sub-units.

    Each task lists willing members from the task's unit and its sub-units, newest members first. By
    default, the listed members share an interest with the task. If `query.competence` is set,
    members with that competence are listed instead.
    """
    check_word(session, "competence", query.competence)
    statement = select_open_tasks(tree, query.unit).where(
        has_word(session, LocalTask.interests, "interest", query.interest)
    )
    tasks = page(session, statement, (LocalTask.id,), query, ascending=True)
    units = {task.unit for task in tasks.items}
    members = consenting_members(session, tree, units, TaskConsent.tasks) if units else ()
    places = {member.id: place for place, member in enumerate(members)}
    by_word = defaultdict(list)
    for member in members:
        for word in member.competences if query.competence else member.interests:
            by_word[word].append(member)
    items = []
    for task in tasks.items:
        matching: set[UUID] = set()
        for word in [query.competence] if query.competence else task.interests:
            in_unit = (member.id for member in by_word[word] if tree.within(member.unit, task.unit))
            matching.update(islice(in_unit, MAX_MEMBERS + 1))
        member_ids = sorted(matching, key=places.__getitem__)[:MAX_MEMBERS]
        truncated = len(matching) > MAX_MEMBERS
        items.append(
            from_attributes(OpenTaskResponse, task, member_ids=member_ids, truncated=truncated)
        )
    return Page(items, tasks.next)
