"""The event handlers and jobs that queue automatic mail.

`new_events` drops the events that are too old to cause mail, or that precede a restore.
"""

from sqlalchemy.orm import Session

from infra.contracts.mail_requests import MailRequest
from infra.contracts.sign_in import SEND_SECRET, Accepted, SecretMessage
from infra.database.job_records import skip_failed_records
from infra.events.event import Event
from infra.programme.tree import ROOT
from infra.service import event_handler, internal_rpc, timer
from services.mail.automatic import schemas, use_cases
from services.mail.automatic.participants import notify_participant, notify_participants
from services.mail.automatic.scheduled import (
    is_monday_mail_due,
    queue_monday_mail,
    queue_reminders,
    reminder_day,
)
from services.mail.automatic.sign_in import queue_secret
from services.mail.automatic.use_cases import (
    is_request_for_notice,
    new_events,
    notice_events,
    queue_board_answer,
    queue_notice,
    queue_requested_mail,
    queue_welcomes,
)
from services.mail.dependencies import MailBase
from services.mail.members.changes import merge_joined_prospects
from services.mail.texts import kinds
from services.mail.texts.kind_types import Kind

KIND_OF_CAUSE = {
    "merge": kinds.MEMBER_MERGED,
    "merge_void": kinds.MERGE_VOIDED,
    "number_added": kinds.NUMBER_CHANGED,
    "number_changed": kinds.NUMBER_CHANGED,
}
"""The notice for a member's old e-mail address, if the cause of the change was not an edit."""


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
        member_by_prospect = {
            join.prospect_id: join.member_id for join in joins if join.prospect_id
        }
        merge_joined_prospects(session, member_by_prospect)
        queue_welcomes(session, events)

    @event_handler("membership", "mail_requested")
    @event_handler("campaign", "mail_requested")
    def send_requested_mail(self, session: Session, events: list[Event[MailRequest]]) -> None:
        for event in new_events(session, events, is_notice=is_request_for_notice):
            queue_requested_mail(session, event)

    @event_handler("membership", "panel_sample_drawn")
    def invite_panel(self, session: Session, events: list[Event[schemas.DrawData]]) -> None:
        for event in new_events(session, events):
            use_cases.invite_panel(session, event)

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
        for event in new_events(session, events, is_notice=_causes_notice):
            seat = event.data
            notify_participant(session, event, _kind_of(seat), seat.member_id or seat.prospect_id)

    @event_handler("training", "enrolment_recorded", data_class=schemas.EnrolmentData)
    @event_handler("training", "seat_released", data_class=schemas.SessionReleaseData)
    @event_handler("training", "seat_assigned")
    def confirm_enrolments(
        self, session: Session, events: list[Event[schemas.SessionMemberData]]
    ) -> None:
        for event in new_events(session, events, is_notice=_causes_notice):
            seat = event.data
            notify_participant(session, event, _kind_of(seat), seat.member_id)

    @event_handler("campaign", "leader_asked")
    def ask_leaders(
        self, session: Session, events: list[Event[schemas.ActivityMemberData]]
    ) -> None:
        for event in new_events(session, events):
            notify_participant(session, event, kinds.LEADER_REQUEST, event.data.member_id)

    @event_handler("campaign", "activity_moved")
    def announce_moved_activities(
        self, session: Session, events: list[Event[schemas.ActivityMoveData]]
    ) -> None:
        for event in notice_events(session, events):
            kind = kinds.ON_AGAIN if event.data.restored else kinds.MOVED
            notify_participants(session, event, kind)

    @event_handler("campaign", "activity_cancelled")
    def announce_cancelled_activities(
        self, session: Session, events: list[Event[schemas.ActivityData]]
    ) -> None:
        for event in notice_events(session, events):
            notify_participants(session, event, kinds.CANCELLED)

    @event_handler("training", "session_moved")
    def announce_moved_sessions(
        self, session: Session, events: list[Event[schemas.SessionData]]
    ) -> None:
        for event in notice_events(session, events):
            notify_participants(session, event, kinds.MOVED)

    @event_handler("training", "session_cancelled")
    def announce_cancelled_sessions(
        self, session: Session, events: list[Event[schemas.SessionData]]
    ) -> None:
        for event in notice_events(session, events):
            notify_participants(session, event, kinds.CANCELLED)

    @event_handler("membership", "address_changed")
    def warn_former_addresses(
        self, session: Session, events: list[Event[schemas.AddressData]]
    ) -> None:
        for event in notice_events(session, events):
            change = event.data
            if change.had_address:
                # Address the mail to the record of the change, which has the old e-mail address.
                # Mail to the member's id would follow a merge, and be dropped at an erasure.
                kind = KIND_OF_CAUSE.get(change.cause, kinds.ADDRESS_CHANGED)
                queue_notice(session, event, kind, [change.change_id])

    @event_handler("access", "passkey_registered")
    def warn_of_passkeys(self, session: Session, events: list[Event[schemas.PasskeyData]]) -> None:
        for event in notice_events(session, events):
            queue_notice(
                session,
                event,
                kinds.PASSKEY_REGISTERED,
                [event.data.member_id],
                unit=event.data.unit,
            )

    @event_handler("access", "connection_changed")
    def report_connections(
        self, session: Session, events: list[Event[schemas.ConnectionData]]
    ) -> None:
        for event in notice_events(session, events):
            data = event.data
            if data.chair_ids:
                kind = (
                    kinds.CONNECTION_SUSPENDED
                    if data.change == "suspended"
                    else kinds.CONNECTION_ADDED
                )
                queue_notice(
                    session, event, kind, data.chair_ids, unit=ROOT, connection_name=data.name
                )

    # These two jobs are not `eager`, because at start-up the other services may not answer yet.
    @timer(interval=600)
    def remind_participants(self) -> bool:
        with self.database.read_only() as session:
            day = reminder_day(session)
        if day is None:  # It is not the time for reminders.
            return False
        for source in skip_failed_records(("campaign", "training"), "source"):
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


def _kind_of(seat: schemas.ActivitySeatData | schemas.SessionMemberData) -> Kind:
    if isinstance(seat, schemas.SignupData | schemas.EnrolmentData):
        return kinds.WAITING_LIST if seat.waiting else kinds.CONFIRMATION
    if isinstance(seat, schemas.ActivityReleaseData | schemas.SessionReleaseData):
        return kinds.RELEASED
    return kinds.SEAT


def _causes_notice(seat: schemas.ActivitySeatData | schemas.SessionMemberData) -> bool:
    return _kind_of(seat).must_arrive
