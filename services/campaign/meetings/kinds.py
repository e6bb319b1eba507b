"""The party-wide list of activity kinds."""

from dataclasses import dataclass
from typing import Annotated

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.database.paging import Page, page
from infra.errors import Conflict, invalid
from infra.validation.query_strings import Paging
from services.campaign.fields import ImpersonalText
from services.campaign.meetings.models import ActivityKind
from services.campaign.meetings.schemas import KindWord


@dataclass(frozen=True, kw_only=True)
class ActivityKindRequest:
    word: KindWord
    """The value of an activity's `kind`."""
    label: Annotated[str, ImpersonalText(high=100)]
    """The name that people see."""


def add_kind(session: Session, request: ActivityKindRequest) -> tuple[ActivityKind, bool]:
    is_new = bool(insert_ignore(session, ActivityKind, [vars(request)], "word"))
    kind = session.get_one(ActivityKind, request.word)
    if kind.label != request.label:
        raise Conflict(
            "The list has this kind with another label. Use that label, or add another kind."
        )
    return kind, is_new


def list_kinds(session: Session, query: Paging) -> Page[ActivityKind]:
    return page(session, select(ActivityKind), (ActivityKind.word,), query, ascending=True)


def check_kind(session: Session, word: str) -> None:
    if session.get(ActivityKind, word) is None:
        raise invalid(
            "kind",
            "The party's list has no such kind of activity. `GET /activity-kinds` lists them.",
        )
