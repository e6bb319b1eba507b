from infra.privacy.schemas import History, PersonExport, PersonRequest, Seats, SeatsRequest
from infra.privacy.sections import read_sections
from infra.rpc.internal import internal
from infra.service import Service
from services.training.privacy.export import SECTIONS
from services.training.privacy.history import history_of
from services.training.privacy.seats import find_seats


class PrivacyRoutes(Service):
    @internal("person:export")
    def internal_export_person(self, body: PersonRequest) -> PersonExport:
        """Get everything that this service stores about a person."""
        with self.database.read_only() as session:
            return PersonExport(sections=read_sections(session, SECTIONS, body))

    @internal("person:export")
    def internal_get_history(self, body: PersonRequest) -> History:
        """Get this service's part of a person's history."""
        with self.database.read_only() as session:
            return History(entries=history_of(session, body.ids))

    @internal("person:export")
    def internal_find_seats(self, body: SeatsRequest) -> Seats:
        """Find the members whose names the organisers of a course session may read."""
        with self.database.read_only() as session:
            return find_seats(session, body)
