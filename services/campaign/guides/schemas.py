from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from infra.validation.fields import Moment, Text
from services.campaign.fields import ImpersonalText

MAX_GUIDE_LENGTH = 10_000


@dataclass(frozen=True, kw_only=True)
class GuideRequest:
    """A guide's title and text, in Swedish and in English."""

    title: Annotated[str, ImpersonalText(required=True)]
    text: Annotated[str, ImpersonalText(high=MAX_GUIDE_LENGTH, required=True)]
    title_en: Annotated[str, ImpersonalText(required=True)]
    text_en: Annotated[str, ImpersonalText(high=MAX_GUIDE_LENGTH, required=True)]


@dataclass(frozen=True, kw_only=True)
class GuideResponse(GuideRequest):
    """A guide.

    `word` identifies its subject: a member role, a campaign method or `digital_introduction`.
    """

    word: Annotated[str, Text()]
    changed_at: Annotated[datetime, Moment()]
