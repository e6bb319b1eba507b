from uuid import UUID

from infra.http import route
from infra.organisation.tree import ROOT
from infra.service import Service
from infra.validation.query_strings import UnitQuery
from services.campaign.conferences import schemas, use_cases


class ConferenceRoutes(Service):
    @route("POST", "/conferences/<uuid:activity_id>/attendance", "campaign:write")
    def attend_conference(
        self, activity_id: UUID, body: schemas.ConferenceRequest
    ) -> schemas.ConferenceAttendanceResponse:
        """Record the branches and districts that attended a conference."""
        with self.database.transaction() as session:
            tree = self.units.tree(session)
            for unit in body.units:
                self.caller.must_reach(tree, unit)
            activity = use_cases.attend_conference(
                session, tree, activity_id, body.units, by_party=self.caller.unit == ROOT
            )
        return schemas.ConferenceAttendanceResponse(
            units=body.units, activity_id=activity.id, held_on=activity.held_on
        )

    @route("GET", "/conferences/<int:year>", "campaign:read")
    def get_conference(self, year: int, query: UnitQuery) -> schemas.ConferenceResponse:
        """Show a year's conference, with attendance for a unit and all units below it."""
        with self.read_only_in(query.unit) as (session, tree):
            return use_cases.conference_of_year(session, tree, year, query.unit)
