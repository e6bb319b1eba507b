from dataclasses import replace
from functools import partial
from uuid import UUID

from infra.http import route
from infra.validation.schema import from_attributes
from services.membership.assignments.schemas import VacancyResponse
from services.membership.journeys import new_members
from services.membership.journeys.queries import describe_journey
from services.membership.journeys.schemas import JourneyResponse, WelcomeQuery, WelcomeResponse
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.members.models import Member
from services.membership.personal_data.schemas import OptionalPurpose
from services.membership.personal_data.unions import list_in_union


class JourneyRoutes(PersonalDataRoutesBase):
    @route("GET", "/members/<uuid:member_id>/journey", "membership:read")
    def get_journey(self, member_id: UUID) -> JourneyResponse:
        """Show a member's onboarding progress, from joining the party to their first task."""
        with self.database.read_only() as session:
            member = self.get_reachable(session, Member, member_id)
            return describe_journey(session, member)

    @route("GET", "/welcome", "membership:read")
    def list_newcomers(self, query: WelcomeQuery, headers: OptionalPurpose) -> WelcomeResponse:
        """List new members, earliest deadline for a training offer first.

        The response also lists vacant welcome officer roles and mentors without a mentee.
        """
        with self.open_view(headers.purpose, query.scope) as view:
            session = view.session
            tree = self.authorise_unit(session, query.unit)
            page = list_in_union(
                view.vault,
                query,
                partial(new_members.list_new_members, session, tree),
                lambda newcomer: session.get_one(Member, newcomer.member_id).personal,
            )
            contacts = view.contacts(
                [each.member_id for each in page.items], partial(self.caller.reaches, tree)
            )
            vacancies = new_members.units_without_welcome_officer(session, tree, query.unit)
            return WelcomeResponse(
                items=[replace(each, contact=contacts[each.member_id]) for each in page.items],
                next=page.next,
                vacancies=[from_attributes(VacancyResponse, row) for row in vacancies],
                mentor_ids=list(new_members.list_free_mentors(session, tree, query.unit)),
            )
