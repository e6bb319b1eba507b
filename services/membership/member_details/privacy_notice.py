"""The party's privacy notice, whose versions are kept because each consent refers to one."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Annotated

from marshmallow import ValidationError, fields
from sqlalchemy import JSON, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import NotFound, invalid
from infra.database import AdvisoryLock, Base, advisory_lock
from infra.localisation import clock
from infra.localisation.texts import CATALOGUES
from infra.programme.content_checks import MAX_NOTICE_LENGTH, find_notice_fault
from infra.programme.current import PROGRAMME
from infra.programme.retention import RETENTION
from infra.programme.texts import check_some_languages
from infra.validation.fields import QueryInt, Text
from infra.validation.schema import from_attributes

MAX_BODY = 500_000

NoticeTexts = dict[str, Annotated[str, Text(max_length=MAX_NOTICE_LENGTH)]]


class PrivacyNotice(Base):
    """One version of the privacy notice. A row never changes.

    `texts` is what people read, by language. `edited` is what the party wrote, with placeholders,
    and is empty while the party has not reviewed the programme's draft.
    """

    __tablename__ = "privacy_notice"

    version: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    published_on: Mapped[date]
    texts: Mapped[dict[str, str]] = mapped_column(JSON)
    edited: Mapped[dict[str, str]] = mapped_column(JSON)


@dataclass(frozen=True, kw_only=True)
class NoticeQuery:
    version: Annotated[int | None, QueryInt(1, 1_000_000)] = None
    """The version to read. The default is the current version."""


@dataclass(frozen=True, kw_only=True)
class NoticeResponse:
    """A version of the privacy notice, by language. `# ` starts a heading, and `- ` a list item.

    `is_reviewed` is false if the text is the programme's draft, which the party has not yet saved.
    """

    version: int
    current_version: int
    published_on: date
    is_reviewed: bool
    texts: Mapping[str, Annotated[str, fields.String()]]


@dataclass(frozen=True, kw_only=True)
class NoticeRequest:
    """The notice in the languages that change. The other languages keep their wording.

    A text needs `{retention_periods}`, and may have `{minimum_age}`.
    """

    texts: Annotated[NoticeTexts, check_some_languages]

    def __post_init__(self) -> None:
        for language, text in self.texts.items():
            if message := find_notice_fault(text):
                raise ValidationError({language: [message]}, "texts")


@dataclass(frozen=True, kw_only=True)
class NoticeSource:
    """The current notice with its placeholders, and the programme's `draft` in the same form."""

    texts: NoticeTexts
    draft: NoticeTexts


def current_version(session: Session) -> int | None:
    return session.scalar(select(func.max(PrivacyNotice.version)))


def resolve_version(session: Session, shown: int | None) -> int | None:
    """Return the version to store with a consent: the one that the form showed, or the current one.

    Raises Invalid if the form names a version that does not exist.
    """
    current = current_version(session)
    if shown is not None and shown > (current or 0):
        message = "There is no such version. Send the `version` from `GET /privacy-notice`."
        raise invalid("notice_version", message)
    return shown or current


def read_notice(session: Session, version: int | None = None) -> NoticeResponse:
    """Return a version of the notice, by default the current one. Raises NotFound if unknown."""
    current = current_version(session)
    notice = session.get(PrivacyNotice, version or current or 0)
    if notice is None or current is None:
        raise NotFound("The privacy notice has no such version. Leave out `version`.")
    return from_attributes(
        NoticeResponse, notice, current_version=current, is_reviewed=bool(notice.edited)
    )


def read_source(session: Session) -> NoticeSource:
    notice = session.get_one(PrivacyNotice, current_version(session))
    return NoticeSource(texts=_with_draft(notice.edited), draft=dict(PROGRAMME.privacy_notice))


def publish_notice(session: Session, changes: Mapping[str, str] | None = None) -> None:
    """Store the notice as a new version, unless it is the same as the current version.

    `changes` has the new wording by language. Even if it is empty, the notice counts as reviewed.
    Without it, the current wording is filled in again. The service does that when it starts,
    so that a changed retention period, minimum age or draft gives a new version.
    """
    advisory_lock(session, AdvisoryLock.PRIVACY_NOTICE)
    version = current_version(session) or 0
    current = session.get(PrivacyNotice, version)
    edited = current.edited if current else {}
    if changes is not None:
        edited = {**_with_draft(edited), **changes}
    texts = {language: _fill_in(text, language) for language, text in _with_draft(edited).items()}
    if current is None or (current.texts, current.edited) != (texts, edited):
        today = clock.today()
        session.add(
            PrivacyNotice(version=version + 1, published_on=today, texts=texts, edited=dict(edited))
        )
        session.flush()


def _with_draft(edited: Mapping[str, str]) -> dict[str, str]:
    """Return the wording in each of the programme's languages, which can change after an edit."""
    return {
        language: edited.get(language, draft)
        for language, draft in PROGRAMME.privacy_notice.items()
    }


def _fill_in(text: str, language: str) -> str:
    sentences = CATALOGUES[language]["retention_periods"]
    periods = "\n".join(
        f"- {sentences[name].format(period=_format_period(period, language))}"
        for name, period in vars(RETENTION).items()
    )
    text = text.replace("{minimum_age}", str(PROGRAMME.minimum_age))
    return text.replace("{retention_periods}", periods)


def _format_period(period: timedelta, language: str) -> str:
    years, rest = divmod(period.days, 365)
    count = period.days if rest else years
    unit = "day" if rest else "year"
    return f"{count} {CATALOGUES[language]['periods'][unit if count == 1 else f'{unit}s']}"
