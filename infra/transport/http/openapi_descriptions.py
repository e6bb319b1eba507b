"""Finds the description of each field and parameter for the OpenAPI document."""

import ast
import sys
from functools import cache
from inspect import getsource
from itertools import pairwise
from typing import Any

COMMON = {
    "id": "The record's id.",
    "code": "The unit's code.",
    "unit": "The code of the unit that it belongs to.",
    "key": "The goal's key, as `GET /goals` lists it.",
    "connection": "The connection's name, which is its client id.",
    "year": "The calendar year.",
    "version": "A number that increases with each change.",
    "title": "The name that people see.",
    "grade": "The mean rating from 1 to 5, or null if there is none.",
    "reviews": "The number of ratings that `grade` is the mean of.",
    "shared_at": "When it was shared with all units, or null if it is not shared.",
    "created_at": "When it was stored.",
    "voided_at": "When it was voided, or null if it counts.",
    "void_reason": "Why it was voided.",
}
"""Default descriptions of common field names. A field's own docstring takes precedence."""


def describe_name(name: str) -> str:
    """Return the default description of a field name such as `member_id`, or "" if it has none."""
    if name.endswith("_id"):
        return f"The {name.removesuffix('_id').replace('_', ' ')}'s id."
    return COMMON.get(name, "")


def field_docstring(cls: type[Any], name: str) -> str:
    """Return the docstring below a field of a dataclass or of its bases, or ""."""
    for base in cls.__mro__[:-1]:
        if text := _read_docstrings(base.__module__).get((base.__name__, name)):
            return text
    return ""


@cache
def _read_docstrings(module: str) -> dict[tuple[str, str], str]:
    """Read the docstrings of a module's class fields from its source, as Python discards them."""
    docstrings = {}
    statements = ast.parse(getsource(sys.modules[module])).body
    for cls in (statement for statement in statements if isinstance(statement, ast.ClassDef)):
        for pair in pairwise(cls.body):
            match pair:
                case ast.AnnAssign(ast.Name(name)), ast.Expr(ast.Constant(str(text))):
                    docstrings[cls.name, name] = " ".join(text.split())
    return docstrings
