from dataclasses import dataclass
from typing import Annotated, Any

from marshmallow import validate

from infra.validation.fields import Text
from services.campaign.activities.events import KIND_PATTERN, MAX_KIND_LENGTH
from services.campaign.fields import ImpersonalText


class KindWord(Text):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(high=MAX_KIND_LENGTH, **kwargs)
        pattern = KIND_PATTERN.replace("$", r"\Z")
        message = "Write words in small letters, a to z, joined by _."
        self.validators.append(validate.Regexp(pattern, error=message))


@dataclass(frozen=True, kw_only=True)
class ActivityKindRequest:
    word: Annotated[str, KindWord(required=True)]
    label: Annotated[str, ImpersonalText(high=100, required=True)]
