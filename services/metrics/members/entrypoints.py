from infra.contracts.export_sections import read_sections
from infra.contracts.privacy import EXPORT_PERSON, PersonExport, PersonRequest
from infra.service import Service, internal_rpc
from services.metrics.members.privacy import SECTIONS


class MemberEntrypoints(Service):
    @internal_rpc(EXPORT_PERSON["metrics"], "person:export")
    def internal_export_person(self, body: PersonRequest) -> PersonExport:
        """Get everything that this service stores about a person."""
        with self.database.read_only() as session:
            return PersonExport(sections=read_sections(session, SECTIONS, body))
