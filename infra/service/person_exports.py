"""Answers membership's call for the data that a service stores about a person."""

from collections.abc import Mapping
from typing import ClassVar

from sqlalchemy.orm import Session

from infra.contracts.export_sections import Section, read_sections
from infra.contracts.privacy import EXPORT_PERSON, PersonExport, PersonRequest, Rows
from infra.service.base import Service
from infra.transport.rpc.internal import internal_rpc

EXPORT_CALL = next(iter(EXPORT_PERSON.values()))
"""The export calls differ only in their addressee, so any of them describes the method below."""


class PersonExports(Service):
    export_sections: ClassVar[Mapping[str, Section]] = {}
    """The queries for what the service's own tables say about a person, by section name."""

    no_export_reason: ClassVar[str | None] = None
    """Why the service has no sections. Its change log is exported in any case."""

    @internal_rpc(EXPORT_CALL, "person:export")
    def internal_export_person(self, body: PersonRequest) -> PersonExport:
        """Get everything that this service stores about a person."""
        with self.database.read_only() as session:
            return PersonExport(sections=self.read_export(session, body))

    def read_export(self, session: Session, request: PersonRequest) -> dict[str, Rows]:
        """Read the sections. A service extends this to add data that a query cannot return."""
        return read_sections(session, self.export_sections, request)
