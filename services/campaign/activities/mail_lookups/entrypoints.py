from dataclasses import replace

from infra.contracts.occasions import (
    GET_OCCASION,
    GET_WELCOME_OCCASION,
    LIST_OCCASIONS,
    LIST_PARTICIPANTS,
    DayRequest,
    OccasionDetails,
    OccasionIds,
    OccasionRequest,
    Participants,
    WelcomeOccasion,
    WelcomeRequest,
)
from infra.contracts.weeks import GET_CAMPAIGN_WEEK, Calendars, WeekRequest
from infra.database.queries import get_row
from infra.programme.tree import ROOT
from infra.service import Service, internal_rpc
from services.campaign.activities import guest_links
from services.campaign.activities.mail_lookups import queries, weekly_overview
from services.campaign.activities.models import Activity
from services.campaign.consultations.board_answers import unanswered_by_unit
from services.campaign.hosting.queries import get_hosting
from services.campaign.proposals.queries import summarise_inboxes


class MailLookupEntrypoints(Service):
    @internal_rpc(GET_OCCASION["campaign"], "campaign:mail")
    def internal_get_occasion(self, body: OccasionRequest) -> OccasionDetails:
        """Get an activity's current details, for the mail service."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            activity = get_row(session, Activity, body.id)
            return queries.details_of(activity, queries.later_dates(session, activity))

    @internal_rpc(LIST_PARTICIPANTS["campaign"], "campaign:mail")
    def internal_list_participants(self, body: OccasionRequest) -> Participants:
        """List the people who have a seat in an activity or are on its waiting list.

        The activity's leader counts as seated, and each guest comes with a cancellation link.
        """
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            activity = get_row(session, Activity, body.id)
            paths = guest_links.create_guest_paths(session, self.data_cipher(), activity)
            earlier_ids = queries.earlier_ids(session, activity)
            participants = queries.participants_of(session, activity)
            return replace(participants, guest_paths=paths, earlier_ids=earlier_ids)

    @internal_rpc(LIST_OCCASIONS["campaign"], "campaign:mail")
    def internal_list_occasions(self, body: DayRequest) -> OccasionIds:
        """List the activities that are planned for a given day and have participants."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return OccasionIds(ids=queries.ids_with_participants(session, body.day))

    @internal_rpc(GET_WELCOME_OCCASION["campaign"], "campaign:mail")
    def internal_get_welcome_occasion(self, body: WelcomeRequest) -> WelcomeOccasion:
        """Get the next public activity near a unit, to suggest in a new member's welcome mail."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, ROOT)
            upcoming = queries.next_open_activity(session, tree, body.unit)
            if upcoming is None:
                return WelcomeOccasion(occasion=None)
            people = queries.participants_of(session, upcoming)
            ids = [*people.seated, *people.waiting]
            return WelcomeOccasion(occasion=queries.details_of(upcoming), participant_ids=ids)

    @internal_rpc(GET_CAMPAIGN_WEEK, "campaign:mail")
    def internal_get_week(self, body: WeekRequest) -> Calendars:
        """Get the dates of the last and the next activity, for a unit and each unit below it."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, body.unit)
            calendars = weekly_overview.calendars_of(session, tree, body.unit)
            hosting = get_hosting(session, tree, body.unit)
            return replace(
                calendars,
                waiting={"answer_hosts": len(hosting.offers)},
                unanswered=unanswered_by_unit(session, tree, body.unit),
                proposals=summarise_inboxes(session, body.units(tree)),
            )
