"""Defines each section of a person's data export as a database query."""

from collections.abc import Collection, Mapping
from datetime import datetime
from typing import Any
from uuid import UUID

from sqlalchemy import Select, Uuid, or_, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.contracts.privacy import PersonRequest, Rows
from infra.database.change_log import ChangeEntry
from infra.localisation import clock


class Section:
    """A query for one section of a person's data export. `people` are its person id columns.

    `query` must select nothing about other people. If `is_secret` is true, the section is left out
    when an officer makes the export.
    """

    def __init__(
        self,
        query: Select[*tuple[Any, ...]],
        *people: InstrumentedAttribute[Any],
        is_secret: bool = False,
    ) -> None:
        self.query = query
        self.people = people
        self.is_secret = is_secret

    def read(self, session: Session, ids: Collection[UUID]) -> Rows:
        """Return the section's rows for the person with these ids, ordered by the first column."""
        texts = [str(person_id) for person_id in ids]
        person_conditions = (
            column.in_(ids if isinstance(column.type, Uuid) else texts) for column in self.people
        )
        query = self.query.where(or_(*person_conditions)).order_by(self.query.selected_columns[0])
        return [{str(key): row[key] for key in row} for row in session.execute(query).mappings()]


_CHANGES = select(ChangeEntry.at, ChangeEntry.operation, ChangeEntry.effect, ChangeEntry.unit)
CHANGE_SECTIONS = {
    "changes": Section(_CHANGES, ChangeEntry.record),
    # A registrar who makes an export may not read the log of what an officer has done.
    "changes_made": Section(_CHANGES, ChangeEntry.who, is_secret=True),
}
"""The sections that every service adds to its own."""


def read_sections(
    session: Session, sections: Mapping[str, Section], request: PersonRequest
) -> dict[str, Rows]:
    """Read a person's export. An officer gets no secret sections, and dates in place of times."""
    rows = {
        name: section.read(session, request.ids)
        for name, section in {**sections, **CHANGE_SECTIONS}.items()
        if request.is_own or not section.is_secret
    }
    return rows if request.is_own else by_day(rows)


def by_day(sections: Mapping[str, Rows]) -> dict[str, Rows]:
    """Reduce an export's times to dates, so an officer cannot see when the person was online."""
    return {
        name: [{key: _without_time(value) for key, value in row.items()} for row in rows]
        for name, rows in sections.items()
    }


def _without_time(value: object) -> object:
    return clock.day_of(value) if isinstance(value, datetime) else value
