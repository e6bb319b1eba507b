"""Remembers how a unit mapped the columns of its address lists, borders and election results."""

from dataclasses import dataclass
from typing import Annotated

from marshmallow.validate import Length
from sqlalchemy.orm import Session

from infra.validation.fields import ChoiceField, Text, UnitCode
from services.membership.importing.memory import recall, remember
from services.membership.member_details.vault import Vault

READERS = ("addresses", "borders", "results")


@dataclass(frozen=True, kw_only=True)
class MappedColumn:
    header: str
    field: Annotated[str | None, Text(max_length=40)]
    """What the column holds, such as `street` in an address list. Null leaves the column out."""


@dataclass(frozen=True, kw_only=True)
class ColumnMappingRequest:
    """An officer's choice of which field each column holds, to be remembered for the unit.

    `reader` says what the file contains: addresses, district borders or election results.
    """

    unit: UnitCode
    reader: Annotated[str, ChoiceField(*READERS)]
    columns: Annotated[list[MappedColumn], Length(max=200)]


@dataclass(frozen=True, kw_only=True)
class ColumnMappings:
    """A unit's remembered columns of address lists, district borders and election results."""

    addresses: list[MappedColumn]
    borders: list[MappedColumn]
    results: list[MappedColumn]


def read_mappings(session: Session, vault: Vault, unit: str) -> ColumnMappings:
    def read(reader: str) -> list[MappedColumn]:
        columns = recall(session, vault, f"{unit}/{reader}")["columns"]
        return [MappedColumn(header=name, field=field or None) for name, field in columns.items()]

    return ColumnMappings(**{reader: read(reader) for reader in READERS})


def store_mapping(session: Session, vault: Vault, request: ColumnMappingRequest) -> None:
    """Add the columns to the unit's remembered ones, replacing those with the same header."""
    columns = {column.header: column.field or "" for column in request.columns}
    remember(session, vault, f"{request.unit}/{request.reader}", columns, {})
