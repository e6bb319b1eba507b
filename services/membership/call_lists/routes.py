from functools import partial
from uuid import UUID

from infra.database.paging import Page
from infra.http import route
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import from_attributes
from services.membership.call_lists import queries, schemas
from services.membership.call_lists.people import describe_people
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.members.models import Member
from services.membership.personal_data.schemas import OptionalPurpose, RequiredPurpose
from services.membership.personal_data.scopes import CONTACTS_SCOPE
from services.membership.search.queries import search_members, search_prospects
from services.membership.search.schemas import MAX_FOUND, PersonSearchRequest, SearchRequest


class CallListRoutes(PersonalDataRoutesBase):
    @route("GET", "/call-list", CONTACTS_SCOPE)
    def list_people_to_call(
        self, query: schemas.CallListQuery, headers: OptionalPurpose
    ) -> Page[schemas.PersonToCall]:
        """List the people to call in a unit and its descendants, the most urgent first."""
        with self.open_view(headers.purpose, CONTACTS_SCOPE) as view:
            tree = self.authorise_unit(view.session, query.unit)
            page = queries.list_people(view.session, tree, query)
            return Page(describe_people(view, tree, query.unit, page.items, "list"), page.next)

    @route("GET", "/call-list/counts", "membership:read")
    def get_call_counts(self, query: UnitQuery) -> schemas.CallCounts:
        """Count the people on each call list. This reads no personal data."""
        with self.read_only_in(query.unit) as (session, tree):
            return queries.count_people(session, tree, query.unit)

    @route("POST", "/call-list/search", CONTACTS_SCOPE)
    def search_people_to_call(
        self, body: PersonSearchRequest, headers: RequiredPurpose
    ) -> schemas.FoundPeople:
        """Search all members and prospects, and describe them as the call list does.

        Each result is recorded in the access log.
        """
        vault = self.open_vault()
        unit = body.unit or self.caller.unit
        with self.open_view(headers.purpose, CONTACTS_SCOPE) as view:
            tree = self.authorise_unit(view.session, unit)
            prospects = search_prospects(view.session, tree, vault, unit, body)
            members = search_members(view.session, tree, vault, unit, SearchRequest(**vars(body)))
            ids = [each.id for each in prospects[:MAX_FOUND]]
            ids += [each.id for each in members[:MAX_FOUND]]
            return schemas.FoundPeople(
                items=describe_people(view, tree, unit, ids, "search"),
                truncated=len(prospects) + len(members) > len(ids),
            )

    @route("GET", "/members/<uuid:member_id>/mentors", "membership:read")
    def get_possible_mentors(
        self, member_id: UUID, headers: OptionalPurpose
    ) -> schemas.MentorsResponse:
        """List who can be a member's mentor: the mentors of their unit and the units above it."""
        with self.open_view(headers.purpose, CONTACTS_SCOPE) as view:
            member = self.get_reachable(view.session, Member, member_id)
            tree = self.unit_tree(view.session)
            reaches = partial(self.caller.reaches, tree)
            units = [unit for unit in tree.path(member.unit) if reaches(unit)]
            rows = queries.list_mentors(view.session, units)
            rows = [row for row in rows if row.member_id != member_id]
            contacts = view.contacts([row.member_id for row in rows], reaches)
            mentors = [
                from_attributes(schemas.Mentor, row, contact=contacts[row.member_id])
                for row in rows
            ]
        return schemas.MentorsResponse(mentors=mentors)
