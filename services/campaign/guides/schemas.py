from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from services.campaign.fields import ImpersonalText

MAX_GUIDE_LENGTH = 10_000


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
