from uuid import UUID

from infra.database.paging import Page
from infra.http import Created, route
from services.membership.assignments.schemas import EndRequest
from services.membership.dependencies import MembershipRoutesBase
from services.membership.mentorships import queries, schemas, use_cases
from services.membership.mentorships.models import Mentorship


class MentorshipRoutes(MembershipRoutesBase):
    @route("POST", "/mentorships", "membership:welcome", response=schemas.MentorshipResponse)
    def start_mentorship(self, body: schemas.MentorshipRequest) -> Created[Mentorship]:
        """Start a mentorship."""
        return self.create(use_cases.start_mentorship, body)

    @route(
        "POST",
        "/mentorships/<uuid:mentorship_id>/end",
        "membership:welcome",
        response=schemas.MentorshipResponse,
    )
    def end_mentorship(self, mentorship_id: UUID, body: EndRequest) -> Mentorship:
        """End a mentorship."""
        with self.database.transaction() as session:
            self.get_reachable(session, Mentorship, mentorship_id, lock=True)
            mentorship, _ = use_cases.end_mentorship(session, mentorship_id, body.ended_on)
        return mentorship

    @route("GET", "/mentorships", "membership:read", response=schemas.MentorshipResponse)
    def list_mentorships(self, query: schemas.MentorshipsQuery) -> Page[Mentorship]:
        """List the mentorships of a unit and its descendants, latest start first."""
        return self.list_page(queries.list_mentorships, query)
