from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from marshmallow.validate import Length

from services.campaign.fields import TopicWord

MAX_WORDS = 100
SMALL = "[a-zß-öø-ÿ]"
SMALL_WORDS = rf"^{SMALL}+(?:[ -]{SMALL}+)*\Z"


@dataclass(frozen=True, kw_only=True)
class TopicsRequest:
    words: Annotated[
        list[Annotated[str, TopicWord(SMALL_WORDS, "Write a word or a few, in small letters.")]],
        Length(1, MAX_WORDS),
    ]


@dataclass(frozen=True, kw_only=True)
class TopicResponse:
    """A topic.

    If `alias_of` is set, the topic is outdated and `alias_of` is its replacement. Clients should
    hide outdated and retired topics.
    """

    word: str
    alias_of: str | None
    added_at: datetime
    retired: bool


@dataclass(frozen=True, kw_only=True)
class TopicChange:
    retired: bool


@dataclass(frozen=True, kw_only=True)
class TopicsResponse:
    items: list[TopicResponse]
