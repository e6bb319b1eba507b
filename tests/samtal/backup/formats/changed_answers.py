"""How today's answers differ, on purpose, from those that are stored with each format.

A stored backup and its answers never change, so a deliberate change is listed here instead. Copy
the field's name from the failing test, such as `campaign GET /areas items.name`, and use `*` for
any text. The number is the newest format that gave the old answer.

A new field and a removed route need no entry. A change to a stable route also needs an upgrade step
in CHANGELOG.md. For example:

    CHANGED = {2: {"campaign GET /areas* *door_count": "doors are counted per entrance"}}
    RENAMED = {2: {"membership GET /fees items.paid": "has_paid"}}
"""

CHANGED: dict[int, dict[str, str]] = {}
"""Fields that are gone or have another value, each with the reason. They are not compared."""

RENAMED: dict[int, dict[str, str]] = {}
"""Fields that have the same value under another name, each with the last part of the new name."""
