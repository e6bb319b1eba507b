"""SQL functions whose syntax differs between SQLite and PostgreSQL."""

from typing import Any

from sqlalchemy import Integer
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement


class days_between(FunctionElement[int]):  # noqa: N801 - SQL functions are in lower case
    """`days_between(first, second)` is the number of days from `first` to `second`.

    The result is negative if `second` is earlier.
    """

    type = Integer()
    inherit_cache = True


@compiles(days_between)
def _on_postgresql(element: days_between, compiler: SQLCompiler, **kwargs: Any) -> str:
    first, second = (compiler.process(day, **kwargs) for day in element.clauses)
    return f"({second} - {first})"


@compiles(days_between, "sqlite")
def _on_sqlite(element: days_between, compiler: SQLCompiler, **kwargs: Any) -> str:
    first, second = (compiler.process(day, **kwargs) for day in element.clauses)
    return f"CAST(julianday({second}) - julianday({first}) AS INTEGER)"
