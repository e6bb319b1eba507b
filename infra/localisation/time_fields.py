"""A marshmallow field for times, which needs the party's time zone."""

from datetime import UTC, datetime
from typing import Any

from marshmallow import ValidationError, fields

from infra.localisation import clock
from infra.validation.fields import DAY, INSTANT, IsoDate, IsoDateTime, check_plus_is_kept

PATTERN = r"^[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9:.]+(Z|[+-][0-9]{2}:[0-9]{2}))?$"


class DayOrInstant(fields.Field[datetime]):
    """An instant in RFC 3339, or a day, which stands for its start in the party's time zone."""

    def __init__(self, **kwargs: Any) -> None:
        keywords = {"type": "string", "pattern": PATTERN, "maxLength": 35}
        super().__init__(metadata=keywords, **kwargs)

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> datetime:
        if isinstance(value, str) and DAY.match(value):
            return clock.local_midnight(IsoDate().deserialize(value))
        if isinstance(value, str) and INSTANT.match(value):
            instant: datetime = IsoDateTime().deserialize(value)
            return instant.astimezone(UTC)
        check_plus_is_kept(value)
        raise ValidationError(
            "Not a day or an instant. Use the form YYYY-MM-DD or YYYY-MM-DDThh:mm:ssZ."
        )
