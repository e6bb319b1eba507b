"""Editable guides to roles and campaign methods, with defaults from the party's configuration."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated

from sqlalchemy import JSON, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import NotFound
from infra.database import Base, UtcDateTime, insert_ignore
from infra.database.paging import Page, page_of_items
from infra.database.queries import get_row
from infra.localisation import clock
from infra.programme.content_checks import MAX_TEXT_LENGTH
from infra.programme.current import PROGRAMME
from infra.programme.texts import check_some_languages
from infra.validation.query_strings import Paging
from services.campaign.fields import ImpersonalText


class Guide(Base):
    """The party's edited text of a guide. Unedited guides have no row, and use a default text."""

    __tablename__ = "guide"

    word: Mapped[str] = mapped_column(String(40), primary_key=True)
    title: Mapped[dict[str, str]] = mapped_column(JSON)
    text: Mapped[dict[str, str]] = mapped_column(JSON)
    changed_at: Mapped[datetime] = mapped_column(UtcDateTime)


Titles = dict[str, Annotated[str, ImpersonalText()]]
GuideTexts = dict[str, Annotated[str, ImpersonalText(max_length=MAX_TEXT_LENGTH)]]


@dataclass(frozen=True, kw_only=True)
class GuideRequest:
    """A guide's title and text, in the languages that change."""

    title: Annotated[Titles, check_some_languages] = field(default_factory=dict)
    text: Annotated[GuideTexts, check_some_languages] = field(default_factory=dict)


@dataclass(frozen=True, kw_only=True)
class GuideResponse:
    """A guide that explains a member role or a campaign method.

    `word` identifies the role or method. `changed_at` is null if the default text is unedited.
    """

    word: str
    title: Titles
    text: GuideTexts
    changed_at: datetime | None


def list_guides(session: Session, query: Paging) -> Page[GuideResponse]:
    changed = {guide.word: guide for guide in session.scalars(select(Guide))}
    guides = [_describe(word, changed.get(word)) for word in PROGRAMME.guides]
    return page_of_items(guides, (Guide.word,), query)


def replace_guide(session: Session, word: str, request: GuideRequest) -> GuideResponse:
    if word not in PROGRAMME.guides:
        raise NotFound("There is no such guide. `GET /guides` lists them.")
    before = _describe(word, session.get(Guide, word))
    if (before.title | request.title, before.text | request.text) == (before.title, before.text):
        return before
    # The row must exist in order to be locked, or two first edits could overwrite each other.
    unedited = Guide(word=word, title={}, text={}, changed_at=clock.now())
    insert_ignore(session, Guide, [unedited], returning="word")
    guide = get_row(session, Guide, word, lock=True)
    default = PROGRAMME.guides[word]
    guide.title = _without_defaults(guide.title | request.title, default.title)
    guide.text = _without_defaults(guide.text | request.text, default.text)
    if not guide.title and not guide.text:
        session.delete(guide)
        return _describe(word, None)
    guide.changed_at = clock.now()
    return _describe(word, guide)


def _without_defaults(texts: Mapping[str, str], defaults: Mapping[str, str]) -> dict[str, str]:
    """Leave out each text that is the programme's, so that it follows the programme again."""
    return {language: text for language, text in texts.items() if text != defaults.get(language)}


def _describe(word: str, changed: Guide | None) -> GuideResponse:
    """Build a guide's response, using the default text for each language that was not edited."""
    default = PROGRAMME.guides[word]
    edit = changed or Guide(title={}, text={})
    return GuideResponse(
        word=word,
        title={lang: edit.title.get(lang, text) for lang, text in default.title.items()},
        text={lang: edit.text.get(lang, text) for lang, text in default.text.items()},
        changed_at=edit.changed_at,
    )
