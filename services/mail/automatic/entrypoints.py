from sqlalchemy.orm import Session

from infra.contracts.sign_in import SEND_SECRET, Accepted, SecretMessage
from infra.database.job_records import take_unless_failed
from infra.events.event import Event
from infra.programme.tree import ROOT
from infra.service import event_handler, internal_rpc, timer
from services.mail.automatic import schemas
from services.mail.automatic.sign_in import queue_secret
from services.mail.automatic.use_cases import (
    invite_panel,
    is_monday_mail_due,
    new_events,
    notify_participant,
    notify_participants,
    queue_board_answer,
    queue_monday_mail,
    queue_notice,
    queue_reminders,
    queue_welcomes,
    reminder_day,
)
from services.mail.dependencies import MailBase
from services.mail.members.changes import ProspectData, merge_joined_prospects
from services.mail.messages.kinds import TO_FORMER_ADDRESSES


class AutomaticMailEntrypoints(MailBase):
    @internal_rpc(SEND_SECRET, "mail:secrets")
    def internal_send_secret(self, body: SecretMessage) -> Accepted:
        """Mail a sign-in code or an invitation to create a passkey, ahead of all other mail."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            queue_secret(session, self.data_cipher(), body)
        return Accepted()

    @event_handler("membership", "member_joined")
    def welcome_members(self, session: Session, events: list[Event[schemas.JoinedData]]) -> None:
        joins = [event.data for event in events]
        merge_joined_prospects(
            session, {j.prospect_id: j.member_id for j in joins if j.prospect_id}
        )
        queue_welcomes(session, events)

    @event_handler("membership", "application_submitted")
    def confirm_applications(
        self, session: Session, events: list[Event[schemas.ApplicationData]]
    ) -> None:
        for event in new_events(session, events):
            queue_notice(session, event, "joining", [event.data.application_id])

    @event_handler("membership", "application_declined")
    def notify_declined_applicants(
        self, session: Session, events: list[Event[schemas.ApplicationData]]
    ) -> None:
        for event in new_events(session, events):
            queue_notice(session, event, "joining_declined", [event.data.application_id])

    @event_handler("membership", "subscription_requested")
    def confirm_subscriptions(self, session: Session, events: list[Event[ProspectData]]) -> None:
        for event in new_events(session, events):
            queue_notice(session, event, "subscription", [event.data.prospect_id])

    @event_handler("membership", "signature_submitted")
    def send_signature_codes(
        self, session: Session, events: list[Event[schemas.SignatureData]]
    ) -> None:
        for event in new_events(session, events):
            queue_notice(session, event, "signature_code", [event.data.signature_id])

    @event_handler("membership", "petition_outcome_written")
    def notify_signers(self, session: Session, events: list[Event[schemas.OutcomeData]]) -> None:
        for event in new_events(session, events):
            queue_notice(session, event, "petition_outcome", event.data.signature_ids)

    @event_handler("campaign", "proposal_authors_alerted")
    def notify_authors(self, session: Session, events: list[Event[schemas.AuthorsData]]) -> None:
        for event in new_events(session, events):
            # The deliveries have the proposals' ids, so that this service never stores an author.
            queue_notice(session, event, "proposal_outcome", event.data.proposal_ids)

    @event_handler("membership", "panel_sample_drawn")
    def invite_panel(self, session: Session, events: list[Event[schemas.DrawData]]) -> None:
        for event in new_events(session, events):
            invite_panel(session, event)

    @event_handler("campaign", "board_answer_published")
    def send_board_answers(
        self, session: Session, events: list[Event[schemas.BoardAnswerData]]
    ) -> None:
        for event in new_events(session, events):
            queue_board_answer(session, event)

    @event_handler("campaign", "signup_recorded", data_class=schemas.SignupData)
    @event_handler("campaign", "seat_released", data_class=schemas.ActivityReleaseData)
    @event_handler("campaign", "seat_assigned")
    def confirm_signups(
        self, session: Session, events: list[Event[schemas.ActivitySeatData]]
    ) -> None:
        for event in new_events(session, events):
            seat = event.data
            notify_participant(session, event, _kind_of(seat), seat.member_id or seat.prospect_id)

    @event_handler("training", "enrolment_recorded", data_class=schemas.EnrolmentData)
    @event_handler("training", "seat_released", data_class=schemas.SessionReleaseData)
    @event_handler("training", "seat_assigned")
    def confirm_enrolments(
        self, session: Session, events: list[Event[schemas.SessionSeatData]]
    ) -> None:
        for event in new_events(session, events):
            seat = event.data
            notify_participant(session, event, _kind_of(seat), seat.member_id)

    @event_handler("campaign", "leader_asked")
    def ask_leaders(self, session: Session, events: list[Event[schemas.LeaderData]]) -> None:
        for event in new_events(session, events):
            notify_participant(session, event, "leader_request", event.data.member_id)

    @event_handler("campaign", "host_accepted")
    def confirm_hosts(self, session: Session, events: list[Event[schemas.LeaderData]]) -> None:
        for event in new_events(session, events):
            notify_participant(session, event, "host_accepted", event.data.member_id)

    @event_handler("campaign", "host_declined")
    def notify_declined_hosts(
        self, session: Session, events: list[Event[schemas.DeclinedHostData]]
    ) -> None:
        for event in new_events(session, events):
            ids = [event.data.member_id]
            day = event.data.day.isoformat()
            queue_notice(session, event, "host_declined", ids, unit=event.data.unit, subject=day)

    @event_handler("campaign", "activity_moved")
    def announce_moved_activities(
        self, session: Session, events: list[Event[schemas.ActivityData]]
    ) -> None:
        for event in new_events(session, events):
            notify_participants(session, event, "moved")

    @event_handler("campaign", "activity_cancelled")
    def announce_cancelled_activities(
        self, session: Session, events: list[Event[schemas.ActivityData]]
    ) -> None:
        for event in new_events(session, events):
            notify_participants(session, event, "cancelled")

    @event_handler("training", "session_moved")
    def announce_moved_sessions(
        self, session: Session, events: list[Event[schemas.SessionData]]
    ) -> None:
        for event in new_events(session, events):
            notify_participants(session, event, "moved")

    @event_handler("training", "session_cancelled")
    def announce_cancelled_sessions(
        self, session: Session, events: list[Event[schemas.SessionData]]
    ) -> None:
        for event in new_events(session, events):
            notify_participants(session, event, "cancelled")

    @event_handler("membership", "address_requested")
    def send_address_codes(
        self, session: Session, events: list[Event[schemas.AddressRequestData]]
    ) -> None:
        for event in new_events(session, events):
            request = event.data
            queue_notice(
                session, event, "address_code", [request.member_id], about_id=request.request_id
            )

    @event_handler("membership", "address_changed")
    def warn_former_addresses(
        self, session: Session, events: list[Event[schemas.AddressData]]
    ) -> None:
        for event in new_events(session, events):
            change = event.data
            if change.had_address:
                # Use the change's id: mail to a member's id follows merges and stops at erasure.
                kind = TO_FORMER_ADDRESSES.get(change.cause, "address_changed")
                queue_notice(session, event, kind, [change.change_id])

    @event_handler("access", "passkey_registered")
    def warn_of_passkeys(self, session: Session, events: list[Event[schemas.PasskeyData]]) -> None:
        for event in new_events(session, events):
            queue_notice(
                session, event, "passkey_registered", [event.data.member_id], unit=event.data.unit
            )

    @event_handler("access", "connection_changed")
    def report_connections(
        self, session: Session, events: list[Event[schemas.ConnectionData]]
    ) -> None:
        for event in new_events(session, events):
            data = event.data
            if data.chair_ids:
                kind = "connection_suspended" if data.change == "suspended" else "connection_added"
                queue_notice(session, event, kind, data.chair_ids, unit=ROOT, subject=data.name)

    @event_handler("membership", "mentor_alerted")
    def alert_mentors(self, session: Session, events: list[Event[schemas.AlertData]]) -> None:
        for event in new_events(session, events):
            queue_notice(session, event, "new_mentee", [event.data.member_id])

    @event_handler("membership", "reading_limit_passed")
    def warn_chairs(self, session: Session, events: list[Event[schemas.ReadingData]]) -> None:
        for event in new_events(session, events):
            read = event.data
            day = event.data.day.isoformat()
            queue_notice(session, event, "large_read", read.chair_ids, unit=read.unit, subject=day)

    @event_handler("membership", "list_exported")
    def report_exports(self, session: Session, events: list[Event[schemas.ReadingData]]) -> None:
        for event in new_events(session, events):
            queue_notice(
                session, event, "list_exported", event.data.chair_ids, unit=event.data.unit
            )

    @event_handler("membership", "members_alerted")
    def alert_members(self, session: Session, events: list[Event[schemas.NoticesData]]) -> None:
        for event in new_events(session, events):
            queue_notice(session, event, "membership_changed", event.data.notice_ids)

    @event_handler("membership", "payment_details_changed")
    def report_payment_details(
        self, session: Session, events: list[Event[schemas.ChairsData]]
    ) -> None:
        for event in new_events(session, events):
            queue_notice(
                session, event, "payment_changed", event.data.chair_ids, unit=event.data.unit
            )

    # Not at the start, when the other services may not be listening yet.
    @timer(interval=600)
    def remind_participants(self) -> bool:
        with self.database.read_only() as session:
            day = reminder_day(session)
        if day is None:
            return False
        for source in take_unless_failed(("campaign", "training"), "source"):
            occasion_ids = self.lookups().occasions_on(source, day)
            with self.database.transaction() as session:
                queue_reminders(session, source, occasion_ids, day)
        return False

    @timer(interval=600)
    def remind_officers(self) -> bool:
        with self.database.read_only() as session:
            is_time = is_monday_mail_due(session)
        if is_time:
            officers = self.lookups().officers(ROOT)
            with self.database.transaction() as session:
                queue_monday_mail(session, officers)
        return False


def _kind_of(seat: schemas.ActivitySeatData | schemas.SessionSeatData) -> str:
    if isinstance(seat, schemas.SignupData | schemas.EnrolmentData):
        return "waiting_list" if seat.waiting else "confirmation"
    if isinstance(seat, schemas.ActivityReleaseData | schemas.SessionReleaseData):
        return "released"
    return "seat"
