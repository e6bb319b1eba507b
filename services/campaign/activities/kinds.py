"""The kinds of activity. The party's programme defines them, and head office can add more."""

from dataclasses import dataclass
from typing import Annotated

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created, insert_ignore
from infra.database.paging import Page, page_of_items
from infra.programme.current import PROGRAMME
from infra.programme.faults import Fault
from infra.programme.model import Programme
from infra.validation.query_strings import Paging
from services.campaign.activities.models import Activity, ActivityKind
from services.campaign.activities.schemas import KindWord
from services.campaign.fields import ImpersonalText


@dataclass(frozen=True, kw_only=True)
class ActivityKindRequest:
    word: KindWord
    """The identifier of this kind of activity, which activities use in their `kind` field."""
    label: Annotated[str, ImpersonalText(max_length=100)]
    """The name that people see, in the default language."""


def add_kind(session: Session, request: ActivityKindRequest) -> Created[ActivityKind]:
    kind = _programme_kinds().get(request.word)
    is_new = False
    if kind is None:
        is_new = bool(insert_ignore(session, ActivityKind, [vars(request)], returning="word"))
        kind = session.get_one(ActivityKind, request.word)
    if kind.label != request.label:
        raise Conflict(
            "word_in_use",
            "The list has this kind with another label. Use that label, or add another kind.",
        )
    return Created(kind, is_new=is_new)


def list_kinds(session: Session, query: Paging) -> Page[ActivityKind]:
    added = {kind.word: kind for kind in session.scalars(select(ActivityKind))}
    return page_of_items((added | _programme_kinds()).values(), (ActivityKind.word,), query)


def _programme_kinds() -> dict[str, ActivityKind]:
    return {
        word: ActivityKind(word=word, label=kind.name[PROGRAMME.language])
        for word, kind in PROGRAMME.activity_kinds.items()
    }


def check_kind(session: Session, word: str) -> None:
    if word not in PROGRAMME.activity_kinds and session.get(ActivityKind, word) is None:
        raise invalid(
            "kind",
            "There is no such kind of activity. `GET /activity-kinds` lists them.",
        )


def find_faults(session: Session, programme: Programme) -> list[Fault]:
    """Report the activity kinds that `programme` omits but that only non-public activities use.

    Such activities may be formal meetings, which goals ignore. Without their kind's definition,
    they would wrongly count towards the goals.
    """
    removed = (
        select(Activity.kind, func.count())
        .where(Activity.kind.not_in(programme.activity_kinds))
        .where(Activity.kind.not_in(select(ActivityKind.word)))
        .group_by(Activity.kind)
        .having(func.count().filter(Activity.open) == 0)
    )
    remedy = "Put it back. To rename a kind, change its name and keep its key."
    return [
        Fault(
            f"activity_kinds.{kind}", f"Is removed, but in use (closed activities: {n}). {remedy}"
        )
        for kind, n in session.execute(removed)
    ]
