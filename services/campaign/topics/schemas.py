from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from marshmallow import fields

from infra.validation.fields import Items, Moment, Text
from infra.validation.schema import nested
from services.campaign.fields import TopicWord

MAX_WORDS = 100
SMALL = "[a-zß-öø-ÿ]"
SMALL_WORDS = rf"^{SMALL}+(?:[ -]{SMALL}+)*\Z"


@dataclass(frozen=True, kw_only=True)
class TopicsRequest:
    words: Annotated[
        list[str],
        Items(
            TopicWord(SMALL_WORDS, "Write a word or a few, in small letters."),
            MAX_WORDS,
            1,
            required=True,
        ),
    ]


@dataclass(frozen=True, kw_only=True)
class TopicResponse:
    """A topic.

    If `alias_of` is set, the topic is outdated and `alias_of` is its replacement. Clients should
    hide outdated topics.
    """

    word: Annotated[str, Text()]
    alias_of: Annotated[str | None, Text(allow_none=True)]
    added_at: Annotated[datetime, Moment()]


@dataclass(frozen=True, kw_only=True)
class TopicsResponse:
    items: Annotated[list[TopicResponse], fields.List(nested(TopicResponse))]
