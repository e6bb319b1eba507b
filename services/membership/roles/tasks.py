"""The volunteer tasks that a unit defines, and the members who suit its unassigned tasks.

A task is *open* while nobody holds it and it has not been withdrawn. Its `interests`, like a
member's interests and competences, are words from the party's vocabulary, which `check_words`
verifies.
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import islice
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import JSON, LargeBinary, Select, String, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, invalid
from infra.core.ids import new_id
from infra.database import Created
from infra.database.idempotent_create import Replayable, create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import subtree_condition
from infra.domain.list_edits import check_merged_length, merge_list_edit
from infra.programme.tree import Tree, check_open_unit
from infra.validation.fields import NewId, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, from_attributes, provided_fields
from infra.validation.text_fields import Label
from services.membership.member_details.formats import MAX_WORDS, Note, VocabularyWords
from services.membership.member_details.vocabulary import (
    InterestQuery,
    VocabularyText,
    check_filter_word,
    check_words,
    word_condition,
)
from services.membership.roles.models import HeldRole
from services.membership.roles.willingness import (
    ConsentingMember,
    TaskConsent,
    consenting_members,
)

MAX_MEMBERS = 50
"""The maximum number of suitable members that are suggested for one volunteer task."""

Description = Annotated[str | None, Note(max_length=1000)]


class LocalTask(Replayable):
    """A volunteer task that a unit has defined, such as making coffee at meetings.

    A member is assigned to the task by a HeldRole with its `task_id`. `digest` is the hash of the
    request that created the task.
    """

    __tablename__ = "local_task"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    title: Mapped[str] = mapped_column(String(80))
    description: Mapped[str | None] = mapped_column(String(1000))
    interests: Mapped[list[str]] = mapped_column(JSON)
    withdrawn: Mapped[bool]
    digest: Mapped[bytes] = mapped_column(LargeBinary)


@dataclass(frozen=True, kw_only=True)
class TaskRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    title: Annotated[str, Label()]
    description: Description = None
    interests: VocabularyWords = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class OpenTasksQuery(UnitPageQuery, InterestQuery):
    """Filters for the list of volunteer tasks that nobody holds.

    Each task suggests members with matching interests or, if `competence` is set, with that skill.
    """

    competence: VocabularyText | None = None


@dataclass(frozen=True, kw_only=True)
class TaskPatch:
    """A partial update. Omitted fields are left unchanged."""

    title: Annotated[str, Label()] = UNSET
    description: Description = UNSET
    interests: VocabularyWords = UNSET
    earlier_interests: VocabularyWords = UNSET
    """The list that the user edited. With it, only the added and removed `interests` change."""

    def __post_init__(self) -> None:
        if not provided_fields(self):
            raise ValidationError("Send at least one field.")


@dataclass(frozen=True, kw_only=True)
class OpenTaskResponse:
    """A volunteer task that nobody holds, such as making coffee at meetings.

    `member_ids` lists suitable members. `truncated` is true if there are more.
    """

    id: UUID
    unit: UnitCode
    title: str
    description: Description
    interests: list[str]
    member_ids: list[UUID]
    truncated: bool


def add_task(session: Session, tree: Tree, request: TaskRequest) -> Created[LocalTask]:
    def check() -> None:
        check_words(session, request)
        check_open_unit(tree, request.unit)

    task = LocalTask(**vars(request), withdrawn=False, digest=digest(request))
    return create_one(
        session,
        task,
        check=check,
        is_replay=lambda stored: stored.digest == task.digest,
    )


def change_task(session: Session, task: LocalTask, request: TaskPatch) -> None:
    """Change an unassigned task. The caller must hold the row lock."""
    changes = dict(provided_fields(request))
    earlier_interests = changes.pop("earlier_interests", None)
    if "interests" in changes:
        interests = merge_list_edit(task.interests, earlier_interests, request.interests)
        check_merged_length("interests", interests, stored=task.interests, max_length=MAX_WORDS)
        changes["interests"] = interests
    if any(getattr(task, name) != value for name, value in changes.items()):
        _check_is_open(session, task)
        check_words(session, request, task)
        for name, value in changes.items():
            setattr(task, name, value)


def withdraw_task(session: Session, task: LocalTask) -> None:
    """Withdraw a volunteer task that nobody holds. The caller must hold the row lock.

    Members who held the task earlier still have its title in their list of past roles.
    """
    if not task.withdrawn:
        _check_is_open(session, task)
        task.withdrawn = True


def lock_task_of_unit(session: Session, task_id: UUID, unit: str) -> LocalTask:
    """Lock and return the task. Raises Invalid if the unit has no such task."""
    task = session.get(LocalTask, task_id, with_for_update=True)
    if task is None or task.unit != unit or task.withdrawn:
        raise invalid(
            "task_id", "The unit has no such task. `GET /open-tasks` lists the open ones."
        )
    return task


def _check_is_open(session: Session, task: LocalTask) -> None:
    if task.withdrawn:
        raise Conflict("task_withdrawn", "The task was withdrawn. Define a new one.")
    held_condition = exists().where(HeldRole.task_id == task.id, HeldRole.ended_on.is_(None))
    if session.scalar(select(held_condition)):
        raise Conflict("task_taken", "A member holds the task. End that role first.")


def select_open_tasks(tree: Tree, unit: str) -> Select[LocalTask]:
    held_condition = exists().where(HeldRole.task_id == LocalTask.id, HeldRole.ended_on.is_(None))
    return select(LocalTask).where(
        ~held_condition, ~LocalTask.withdrawn, subtree_condition(LocalTask.unit, tree, unit)
    )


def list_open_tasks(session: Session, tree: Tree, query: OpenTasksQuery) -> Page[OpenTaskResponse]:
    """Return a page of the volunteer tasks that nobody holds, in a unit and its sub-units.

    Each task suggests members of its unit and sub-units who have offered to help, newest first.
    They share an interest with the task or, if `query.competence` is set, have that skill.
    """
    check_filter_word(session, "competence", query.competence)
    statement = select_open_tasks(tree, query.unit).where(
        word_condition(session, LocalTask.interests, "interest", query.interest)
    )
    tasks = page(session, statement, (LocalTask.id,), query, ascending=True)
    units = {task.unit for task in tasks.items}
    members = consenting_members(session, tree, units, TaskConsent.tasks) if units else ()
    volunteers = _Volunteers(members, by_competence=bool(query.competence))
    items = []
    for task in tasks.items:
        words = [query.competence] if query.competence else task.interests
        # Ask for one member too many, in order to learn whether the list is `truncated`.
        member_ids = volunteers.find(tree, task.unit, words, limit=MAX_MEMBERS + 1)
        response = from_attributes(
            OpenTaskResponse,
            task,
            member_ids=member_ids[:MAX_MEMBERS],
            truncated=len(member_ids) > MAX_MEMBERS,
        )
        items.append(response)
    return Page(items, tasks.next)


class _Volunteers:
    """Members who have offered to help, indexed by their interests or by their competences.

    The index saves reading every member again for each task. `members` must come newest first.
    """

    def __init__(self, members: Sequence[ConsentingMember], *, by_competence: bool) -> None:
        self._positions = {member.id: position for position, member in enumerate(members)}
        self._by_word: defaultdict[str, list[ConsentingMember]] = defaultdict(list)
        for member in members:
            words = member.competences if by_competence else member.interests
            for word in words:
                self._by_word[word].append(member)

    def find(self, tree: Tree, unit: str, words: Sequence[str], *, limit: int) -> list[UUID]:
        """Return the ids of the newest members in or below `unit` who have any of the words."""
        found: set[UUID] = set()
        for word in words:
            members = self._by_word[word]
            in_unit = (member.id for member in members if tree.within(member.unit, unit))
            found.update(islice(in_unit, limit))
        newest_first = sorted(found, key=lambda member_id: self._positions[member_id])
        return newest_first[:limit]
