"""Marshmallow fields for requests and events.

They reject values that the databases cannot store.
"""

import re
import unicodedata
from collections.abc import Collection
from datetime import UTC, date, datetime
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError, fields, validate

from infra.core.errors import FaultyPart
from infra.core.ids import new_id
from infra.validation.faulty_parts import located_in_sent_text, part_error

CODE = re.compile(r"^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?\Z")
CODE_PATTERN = CODE.pattern.replace(r"\Z", "$")
DAY = re.compile(r"^\d{4}-\d{2}-\d{2}\Z")
INSTANT = re.compile(
    r"^[0-9-]{10}T[0-9]{2}:[0-9]{2}:[0-9]{2}(?:\.[0-9]{1,9})?(?:Z|[+-][0-9]{2}:[0-9]{2})\Z"
)
# Matches a field name or a list index. Longer numbers could identify a person.
NAME = re.compile(r"^(?:[A-Za-z_][A-Za-z0-9_]{0,39}|[0-9]{1,5})\Z")
NAMES = re.compile(r"^[a-z_]+(?:\.v[0-9]+)?(?:,[a-z_]+(?:\.v[0-9]+)?)*\Z")
MAX_NAMES_LENGTH = 2000
HEX_ID = re.compile(
    r"^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\Z", re.IGNORECASE
)
# PostgreSQL rejects NUL, and unpaired surrogates cannot be encoded.
UNSTORABLE = re.compile("[\x00\ud800-\udfff]")

MAX_LINE_LENGTH = 200
# Anything that a program might treat as a line break, other than LF and CRLF. Word's is \v.
OTHER_LINE_BREAK = re.compile("\r(?!\n)|[\v\f\x85\u2028\u2029]")
LINE_BREAK = re.compile(f"\n|{OTHER_LINE_BREAK.pattern}")
# Matches control characters and line breaks.
NOT_IN_A_LINE = re.compile("[\x00-\x1f\x7f-\x9f\u2028\u2029\ud800-\udfff]")
# Matches control characters, except tabs, LF and CR.
NOT_IN_A_TEXT = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\ud800-\udfff]")
# These can make a name read backwards. Joiners are not included, since Persian spelling needs them.
DIRECTION_MARKS = re.compile("[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]")


def _is_invisible(character: str) -> bool:
    return character.isspace() or unicodedata.category(character) == "Cf"


def _is_blank(text: str) -> bool:
    """Whether a text has characters, but only invisible ones."""
    # The first character settles this for most texts, so the others need not be looked at.
    if not text or not _is_invisible(text[0]):
        return False
    return all(map(_is_invisible, set(text)))


def _refuse_characters(refused: re.Pattern[str], text: str) -> None:
    if match := refused.search(text):
        is_line_break = LINE_BREAK.match(match[0])
        found = FaultyPart("line_break" if is_line_break else "control_character", *match.span())
        raise part_error(text, found)


class Text(fields.String):
    """A string with a minimum and a maximum length.

    Line breaks are allowed only if the maximum length is over 200, and unusual ones become LF.
    Shorter texts, such as names, lose their invisible direction characters. In them, a tab or
    Word's line break becomes a space, because a browser lets both be pasted into a one-line field.
    """

    def __init__(
        self,
        min_length: int = 1,
        max_length: int = MAX_LINE_LENGTH,
        too_long: str | None = None,
        **kwargs: Any,
    ) -> None:
        self._is_line = max_length <= MAX_LINE_LENGTH
        length = validate.Length(min=min_length, max=max_length, error=too_long)
        super().__init__(validate=length, **kwargs)

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> str:
        text = super()._deserialize(value, attr, data, **kwargs)
        if _is_blank(text):
            raise ValidationError("Is blank. Write something or leave the field out.")
        if not self._is_line:
            text = OTHER_LINE_BREAK.sub("\n", text)
            _refuse_characters(NOT_IN_A_TEXT, text)
            return text
        text = text.replace("\v", " ").replace("\t", " ")
        text = text if text.isascii() else DIRECTION_MARKS.sub("", text)
        _refuse_characters(NOT_IN_A_LINE, text)
        return text

    def deserialize(self, value: Any, *args: Any, **kwargs: Any) -> Any:
        try:
            return super().deserialize(value, *args, **kwargs)
        except ValidationError as error:
            # A number that is copied from a phone's contacts has direction marks around it.
            if self._is_line and isinstance(value, str):
                raise located_in_sent_text(error, value, DIRECTION_MARKS) from None
            raise


class ChoiceField(fields.String):
    def __init__(self, *choices: str, **kwargs: Any) -> None:
        super().__init__(validate=validate.OneOf(choices), **kwargs)


class Code(fields.String):
    def __init__(self, description: str | None = None, **kwargs: Any) -> None:
        keywords = {"pattern": CODE_PATTERN, "minLength": 1, "maxLength": 64}
        if description:
            keywords["description"] = description
        super().__init__(metadata=keywords, **kwargs)

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> str:
        text = super()._deserialize(value, attr, data, **kwargs)
        if not CODE.match(text):
            raise ValidationError("Not a unit code. Use letters, digits and hyphens, at most 64.")
        return text


UnitCode = Annotated[str, Code()]


class SubtreeFilter(Code):
    """A filter for a unit and its subtree. The default is the token's unit."""

    def __init__(self) -> None:
        description = "Includes all units below it. The default is the token's unit."
        super().__init__(description)


class Id(fields.Field[UUID]):
    """A UUID, such as `019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5`."""

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> UUID:
        if not isinstance(value, str) or not HEX_ID.match(value):
            raise ValidationError("Not a valid UUID.")
        return UUID(value)


class IdOrNew(Id):
    def deserialize(
        self, value: Any, attr: str | None = None, data: Any = None, **kwargs: Any
    ) -> Any:
        return new_id() if value is None else super().deserialize(value, attr, data, **kwargs)


NewId = Annotated[UUID, IdOrNew(metadata={"type": ["string", "null"]})]
"""A client-chosen id for a new record. An id is generated if it is null or left out."""


class IsoDate(fields.Field[date]):
    """A calendar day such as `2026-11-23`. The `first` argument is the earliest valid day."""

    def __init__(self, first: date = date(1900, 1, 1), **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.first = first

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> date:
        if not isinstance(value, str) or not DAY.match(value):
            raise ValidationError("Not a day in the form YYYY-MM-DD.")
        try:
            day = date.fromisoformat(value)
        except ValueError as error:
            raise ValidationError("There is no such day.") from error
        if day < self.first:
            raise ValidationError(f"Too early. Use {self.first.isoformat()} or a later day.")
        return day


def check_plus_is_kept(value: object) -> None:
    """Explain an instant whose `+01:00` has become ` 01:00`, as it does in a query string."""
    if isinstance(value, str) and " " in value and INSTANT.match(value.replace(" ", "+")):
        raise ValidationError(
            "The time zone has a space in place of its plus sign. In a URL, write the plus as %2B."
        )


class IsoDateTime(fields.AwareDateTime):
    """An instant in RFC 3339 with its time zone."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(format="iso", **kwargs)

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> datetime:
        check_plus_is_kept(value)
        # Python's parser would also accept other ISO 8601 forms, and a NUL after the time zone.
        if not isinstance(value, str) or not INSTANT.match(value):
            raise ValidationError("Not an instant in the form YYYY-MM-DDThh:mm:ssZ.")
        instant: datetime = super()._deserialize(value, attr, data, **kwargs)
        try:
            instant.astimezone(UTC)
        except OverflowError:
            raise ValidationError("Not within the years 1 to 9999 in UTC.") from None
        return instant

    def _serialize(self, value: datetime | None, attr: str | None, obj: Any, **kwargs: Any) -> Any:
        # orjson formats the datetime later.
        return value


class StrictInt(fields.Integer):
    """An integer with a minimum and a maximum value.

    Strings and fractions are rejected.
    """

    def __init__(self, min_value: int = 0, max_value: int = 2**53 - 1, **kwargs: Any) -> None:
        super().__init__(
            strict=True,
            validate=validate.Range(min=min_value, max=max_value),
            error_messages={"invalid": "Not a whole number."},
            **kwargs,
        )


Version = Annotated[int, StrictInt(1)]
"""A number that increases with each change, so that subscribers can order events."""

NoticeVersion = Annotated[int | None, StrictInt(1, 1_000_000)]
"""The version of the privacy notice that a person was shown when they consented."""


class StrictBool(fields.Boolean):
    """A JSON boolean. Strings and numbers are rejected."""

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> bool:
        if not isinstance(value, bool):
            raise ValidationError("Not true or false.")
        return value


class QueryInt(StrictInt):
    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> int:
        if not re.fullmatch(r"[0-9]{1,16}", value):
            raise ValidationError("Not a whole number.")
        return int(value)


QueryBool = Annotated[bool, ChoiceField("true", "false", post_load=lambda word: word == "true")]


class QueryNames(fields.String):
    """Routing keys in a query string: `unit_registered,unit_changed`."""

    def __init__(self, **kwargs: Any) -> None:
        pattern = NAMES.pattern.replace(r"\Z", "$")
        keywords = {"pattern": pattern, "minLength": 1, "maxLength": MAX_NAMES_LENGTH}
        super().__init__(metadata=keywords, post_load=lambda text: text.split(","), **kwargs)

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> str:
        text = super()._deserialize(value, attr, data, **kwargs)
        if len(text) > MAX_NAMES_LENGTH or not NAMES.match(text):
            raise ValidationError(
                "Not a list of event names. Separate them by commas: unit_registered,unit_changed."
            )
        return text


def check_distinct(values: Collection[object]) -> None:
    if len(set(values)) < len(values):
        raise ValidationError("Contains a value twice.")


def safe_field_name(key: Any) -> str:
    """Return `key` if it looks like a field name, else "(unknown)".

    This keeps personal data that a caller sent as a key out of error messages.
    """
    return str(key) if NAME.match(str(key)) else "(unknown)"
