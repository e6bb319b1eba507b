"""Describes exceptions without their messages, which can contain personal data."""

import re
import sqlite3
import traceback

UNDEFINED_SQLSTATES = ("42703", "42P01")
"""PostgreSQL's error codes for an undefined column and an undefined table."""

POSTGRESQL_NAME = re.compile(r"""(?<=["»«])\s?[a-z_][a-z0-9_.]*|\b[a-z_]\w*\.[a-z_]\w*""")
"""Finds `"member"` or `member.paid_until` in such an error's message, in any language."""

SQLITE_MISSING = re.compile(
    r"no such (?:table|column): ([\w.]+)|table (\w+) has no column named (\w+)"
)


def summary(error: BaseException) -> str:
    """Describe an exception in one line: its type, location and the calling service code."""
    places = [
        f"{frame.f_globals.get('__name__')}.{frame.f_code.co_name}:{line}"
        for frame, line in traceback.walk_tb(error.__traceback__)
    ]
    text = f"{type(error).__name__}{_codes(getattr(error, 'orig', None) or error)}"
    if places:
        text += f" in {places[-1]}"
    in_services = [place for place in places if place.startswith("services.")]
    if in_services and in_services[-1] != places[-1]:
        text += f", called from {in_services[-1]}"
    return text


def format_traceback(error: BaseException | None) -> str:
    """Return the frames, type and error code of an exception and of its causes."""
    parts: dict[int, str] = {}
    while error is not None and id(error) not in parts:
        frames = "".join(traceback.format_tb(error.__traceback__))
        name = f"{type(error).__module__}.{type(error).__qualname__}"
        parts[id(error)] = f"{frames}{name}{_codes(error)}"
        error = error.__cause__ or (None if error.__suppress_context__ else error.__context__)
    return "\nwhich led to:\n".join(reversed(parts.values()))


def _codes(error: object) -> str:
    codes = [getattr(error, name, None) for name in ("pgcode", "sqlite_errorname", "errno")]
    names = [_constraint(error), *_missing_names(error)]
    return "".join(f" [{code}]" for code in (*codes, *names) if code)


def _missing_names(error: object) -> list[str]:
    """Return the missing table or column. Its name comes from our SQL, and never from a value."""
    if isinstance(error, sqlite3.OperationalError):
        match = SQLITE_MISSING.fullmatch(str(error))
        return [name for name in match.groups() if name] if match else []
    details = getattr(error, "diag", None)
    if details is None or details.sqlstate not in UNDEFINED_SQLSTATES:
        return []
    # Only the primary message is read, because the rest quotes the statement with its values.
    return [name.strip() for name in POSTGRESQL_NAME.findall(details.message_primary)]


def _constraint(error: object) -> str | None:
    """Return the name of the constraint that failed, or its columns if it has no name."""
    if isinstance(error, sqlite3.IntegrityError):
        # Unlike PostgreSQL, SQLite never quotes the row in this message.
        return str(error).partition("constraint failed: ")[2]
    details = getattr(error, "diag", None)
    return getattr(details, "constraint_name", None) or getattr(details, "column_name", None)
