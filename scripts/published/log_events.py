"""Compares the documented log events with those in the code, and lists them for operators."""

import ast
from collections.abc import Iterator
from pathlib import Path

from samtal.monitoring.log_events import LOG_EVENTS, TABLE

ROOT = Path(__file__).resolve().parent.parent.parent
FOLDERS = ("infra", "services", "samtal")
LEVELS = {"exception": "error"} | {name: name for name in ("debug", "info", "warning", "error")}


def logged_levels() -> dict[str, set[str]]:
    """Scan the source code and return each logged event name with its log levels."""
    levels: dict[str, set[str]] = {}
    for folder in FOLDERS:
        for path in (ROOT / folder).rglob("*.py"):
            source = path.read_text(encoding="utf-8")
            # Few modules log, and parsing all of them takes seconds.
            for level, event in _log_calls(ast.parse(source)) if "log." in source else ():
                levels.setdefault(event, set()).add(level)
    return levels


def mismatches() -> list[str]:
    """Return a message for each undocumented log event and each unused table entry."""
    logged = logged_levels()
    file = TABLE.relative_to(ROOT)
    return [
        *(f"{file}: {name} is missing" for name in sorted(logged.keys() - LOG_EVENTS.keys())),
        *(f"{file}: {name} is never logged" for name in sorted(LOG_EVENTS.keys() - logged.keys())),
    ]


def markdown_table() -> Iterator[str]:
    """Yield the table of the log events that ask the operator to do something."""
    logged = logged_levels()
    yield "| event | level | what it means | what to do |"
    yield "| --- | --- | --- | --- |"
    for name, event in LOG_EVENTS.items():
        if event.action:
            levels = ", ".join(sorted(logged.get(name, ())))
            yield f"| `{name}` | {levels} | {event.meaning} | {event.action} |"


def _log_calls(tree: ast.AST) -> Iterator[tuple[str, str]]:
    for node in ast.walk(tree):
        match node:
            case ast.Call(
                func=ast.Attribute(value=ast.Name(id="log"), attr=method),
                args=[ast.Constant(value=str(event)), *_],
            ) if method in LEVELS:
                yield LEVELS[method], event
