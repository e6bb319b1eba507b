"""Picks the values of a refused request that may be logged.

A caller can put anything in any field, so only well-formed ids, dates and numbers pass, and the
programme's own codes.
"""

import re
from datetime import date, datetime
from typing import TypeVar
from uuid import UUID

from marshmallow import ValidationError, fields

from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.validation.fields import Id, IsoDate, IsoDateTime, StrictInt

PROGRAMME_UNITS = frozenset(unit.code for unit in PROGRAMME.units)
SHORT_NUMBER = re.compile(r"[0-9]{1,5}")
"""A mistyped code, such as `12800`. A word could be a name, and a longer number a date of birth."""

FIRST_DAY = date(2015, 1, 1)
"""An earlier day could be a date of birth."""

MAX_NUMBER = 9999

Value = TypeVar("Value")


def unit_code(sent: object) -> str | None:
    if isinstance(sent, str) and (sent in PROGRAMME_UNITS or SHORT_NUMBER.fullmatch(sent)):
        return sent
    return None


def counter_key(sent: object) -> str | None:
    return sent if isinstance(sent, str) and sent in PROGRAMME.counters else None


def record_id(sent: object) -> UUID | None:
    return sent if isinstance(sent, UUID) else _load(Id(), sent)


def day(sent: object) -> date | None:
    return _load(IsoDate(FIRST_DAY), sent)


def day_of_instant(sent: object) -> date | None:
    instant: datetime | None = _load(IsoDateTime(), sent)
    # The last year is left out, because its end cannot be converted to every time zone.
    if instant is None or not FIRST_DAY.year <= instant.year < date.max.year:
        return None
    return clock.day_of(instant)


def number(sent: object) -> int | None:
    return _load(StrictInt(0, MAX_NUMBER), sent)


def _load(field: fields.Field[Value], sent: object) -> Value | None:
    try:
        return field.deserialize(sent)
    except ValidationError:
        return None
