from functools import partial
from uuid import UUID

from infra.database.paging import Page
from infra.http import Created, route
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.assignments.queries import list_assignments
from services.membership.assignments.schemas import AssignmentsQuery, EndRequest
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.members.queries import check_role_visible
from services.membership.mentorships import queries, schemas, use_cases
from services.membership.mentorships.models import Mentorship
from services.membership.personal_data.schemas import OptionalPurpose
from services.membership.personal_data.scopes import NAMES_SCOPE


class MentorshipRoutes(PersonalDataRoutesBase):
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
            mentorship = self.get_reachable(session, Mentorship, mentorship_id, lock=True)
            for member_id in (mentorship.mentor_id, mentorship.mentee_id):
                check_role_visible(session, member_id, mentorship.unit)
            mentorship, _ = use_cases.end_mentorship(session, mentorship_id, body.ended_on)
        return mentorship

    @route("GET", "/mentorships", "membership:read")
    def list_mentorships(
        self, query: schemas.MentorshipsQuery, headers: OptionalPurpose
    ) -> Page[schemas.ListedMentorship]:
        """List the mentorships of a unit and its descendants, latest start first."""
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            tree = self.authorise_unit(view.session, query.unit)
            page = queries.list_mentorships(view.session, tree, query)
            ids = {each for row in page.items for each in (row.mentor_id, row.mentee_id)}
            names = view.names(ids, partial(self.caller.reaches, tree))
            items = [
                from_attributes(
                    schemas.ListedMentorship,
                    each,
                    mentor_name=names[each.mentor_id],
                    mentee_name=names[each.mentee_id],
                )
                for each in page.items
            ]
        return Page(items, page.next)

    @route("GET", "/mentors", "membership:read")
    def list_mentors(
        self, query: UnitPageQuery, headers: OptionalPurpose
    ) -> Page[schemas.ListedMentor]:
        """List the mentors of a unit and its descendants, with their number of mentees."""
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            tree = self.authorise_unit(view.session, query.unit)
            mentors = AssignmentsQuery(**vars(query), role="mentor", open=True)
            page = list_assignments(view.session, tree, mentors)
            ids = {each.member_id for each in page.items}
            names = view.names(ids, partial(self.caller.reaches, tree))
            mentees = queries.count_mentees(view.session, tree, query.unit, ids)
            items = [
                from_attributes(
                    schemas.ListedMentor,
                    each,
                    name=names[each.member_id],
                    mentees=mentees[each.member_id],
                )
                for each in page.items
            ]
        return Page(items, page.next)
