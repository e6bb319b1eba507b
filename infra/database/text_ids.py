"""Compares a text column that may hold an id with a column of ids, so that its index is used."""

from typing import Any
from uuid import UUID

from sqlalchemy import Uuid
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement


class IdInText(FunctionElement[UUID]):
    """The id that a text is, written in lower case with hyphens. Other texts equal no id."""

    type = Uuid()
    inherit_cache = True


@compiles(IdInText, "postgresql")
def _on_postgresql(element: IdInText, compiler: SQLCompiler, **options: Any) -> str:
    text = compiler.process(element.clauses, **options)
    pattern = "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$"
    return f"CASE WHEN {text} ~ '{pattern}' THEN CAST({text} AS uuid) END"


@compiles(IdInText)
def _on_sqlite(element: IdInText, compiler: SQLCompiler, **options: Any) -> str:
    # SQLite stores an id as its 32 digits.
    return f"replace({compiler.process(element.clauses, **options)}, '-', '')"
