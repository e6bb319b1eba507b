"""Guides that explain roles and campaign methods."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from sqlalchemy import String, Text, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, Instant
from infra.database.paging import Page, page
from infra.database.queries import get_row
from infra.validation.query_strings import Paging
from services.campaign.fields import ImpersonalText

MAX_GUIDE_LENGTH = 10_000


class Guide(Base):
    __tablename__ = "guide"

    word: Mapped[str] = mapped_column(String(40), primary_key=True)
    title: Mapped[str] = mapped_column(String(200))
    text: Mapped[str] = mapped_column(Text)
    title_en: Mapped[str] = mapped_column(String(200))
    text_en: Mapped[str] = mapped_column(Text)
    changed_at: Mapped[datetime] = mapped_column(Instant)


@dataclass(frozen=True, kw_only=True)
class GuideRequest:
    """A guide's title and text, in Swedish and in English."""

    title: Annotated[str, ImpersonalText()]
    text: Annotated[str, ImpersonalText(high=MAX_GUIDE_LENGTH)]
    title_en: Annotated[str, ImpersonalText()]
    text_en: Annotated[str, ImpersonalText(high=MAX_GUIDE_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class GuideResponse(GuideRequest):
    """A guide.

    `word` identifies its subject: a member role or a campaign method.
    """

    word: str
    changed_at: datetime


def list_guides(session: Session, query: Paging) -> Page[Guide]:
    return page(session, select(Guide), (Guide.word,), query, ascending=True)


def replace_guide(session: Session, word: str, request: GuideRequest) -> Guide:
    guide = get_row(session, Guide, word, lock=True)
    for name, value in vars(request).items():
        setattr(guide, name, value)
    guide.changed_at = clock.now()
    return guide
