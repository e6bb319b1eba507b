"""The routes with which officers send and manage mailings, invitations and fee reminders.

A route only stores the message, which the senders in `sending/` deliver later. A test mailing is
the exception, and is sent at once. `self.lookups()` makes the calls to other services.
"""

from dataclasses import replace
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.languages import DEFAULT_LANGUAGE, LANGUAGES
from infra.contracts.recipients import (
    GET_PAPER_COPY,
    LIST_SENDERS,
    AudienceRequest,
    PaperRequest,
    PaperResponse,
    RecipientsRequest,
    SendersRequest,
)
from infra.contracts.weeks import GET_PAST_WEEK, PastWeek, WeekRequest
from infra.core.errors import Conflict
from infra.database import Created
from infra.database.change_log import record_each_change
from infra.database.idempotent_create import digest
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.domain.organisation.roles import boards_of_caller
from infra.domain.organisation.units import UnitMergeData, resolve_merge
from infra.domain.takedowns import CHAIR_SCOPE
from infra.events.event import Event
from infra.formats.markdown import format_text
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.service import event_handler, http, internal_rpc, timer
from infra.validation.query_strings import Paging, UnitQuery
from infra.validation.schema import EmptyRequest, from_attributes
from services.mail.dependencies import MailBase
from services.mail.mailings import (
    audiences,
    fee_reminders,
    letters,
    missed,
    news,
    queries,
    schemas,
    trial_mail,
    use_cases,
)
from services.mail.mailings.invitations import new_invitation
from services.mail.messages.models import Message
from services.mail.sending import stopping
from services.mail.sending.transports import mailbox_path
from services.mail.texts.kinds import MAILING
from services.mail.texts.phrases import PHRASES
from services.mail.texts.templates import template_for

OfficersMessage = Annotated[Message, queries.check_visible]
"""The message that a route's URL names. It is loaded, and refused unless the caller may see it."""


class MailingEntrypoints(MailBase):
    @http("POST", "/audience", "mail:send", needs_recent_passkey=False, change_log_retention=None)
    def count_audience(self, tree: Tree, body: schemas.CountRequest) -> schemas.AudienceResponse:
        """Count the members who would get a mailing, and say why the others would not."""
        tree.check_active_on(body.unit, clock.today())
        audience = audiences.audience_of(body)
        if body.is_for_all:
            audience = replace(audience, only_confirmed=False)
        return self._count(audience, body.sent_as)

    def _count(self, audience: AudienceRequest, sent_as: str) -> schemas.AudienceResponse:
        counts = audiences.count_audience(self.database, self.lookups(), audience, sent_as)
        return schemas.AudienceResponse(**counts, local_mailbox=self._uses_local_mailbox())

    @http(
        "POST",
        "/mailings/preview",
        "mail:invite",
        max_body=100_000,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def preview_text(self, body: schemas.PreviewRequest) -> schemas.PreviewResponse:
        """Format the text of a mailing or an invitation, as its recipients will see it."""
        return schemas.PreviewResponse(html=format_text(body.text).html)

    @http(
        "POST",
        "/mailings/test",
        "mail:send",
        max_body=schemas.MAX_BODY,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def send_test_mailing(self, tree: Tree, body: schemas.Draft) -> schemas.SentTestResponse:
        """Send a test of a mailing at once, to the person who has signed in."""
        tree.check_active_on(body.unit, clock.today())
        with self.database.read_only() as session:
            templates = {
                template_language: template_for(session, MAILING.name, template_language)
                for template_language in LANGUAGES
            }
        ids = [self.caller.require_person().member_id]
        request = RecipientsRequest(
            person_ids=ids,
            purpose="Sending mail: test",
            despite_bounce=True,
            sending_unit=body.unit,
        )
        reachable = self.lookups().recipients(request).recipients
        if not reachable:
            raise Conflict("email_address_unreachable", trial_mail.UNREACHABLE)
        author = reachable[0]
        language = author.language
        party = self.lookups().party_name(self.settings.mail.party)
        unit_name = PHRASES[language].format_unit(party, tree.get(body.unit))
        trial_mail.send_test_mail(self.settings, templates[language], body, unit_name, author)
        return schemas.SentTestResponse(local_mailbox=self._uses_local_mailbox())

    @http("POST", "/mailings", "mail:send", max_body=schemas.MAX_BODY, needs_recent_passkey=False)
    def send_mailing(
        self, tree: Tree, body: schemas.MailingRequest
    ) -> Created[schemas.MessageResponse]:
        """Send a mailing. It is sent in the background: `GET /messages/{id}` has the result."""
        if self._is_stored(body.id):
            return self._replay(tree, body)
        message = use_cases.new_mailing(self.lookups(), body)
        return self._create(tree, message)

    @http(
        "POST",
        "/invitations",
        "mail:invite",
        max_body=schemas.MAX_BODY,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def send_invitation(
        self, tree: Tree, body: schemas.InvitationRequest
    ) -> Created[schemas.StartedInvitation]:
        """Invite members to an activity, a course or a consultation.

        Inviting a whole list or setting `send_at` also needs the scope `mail:send`. For a
        consultation, or an activity or course session that is not open, the caller needs access to
        its unit. A sent course invitation counts towards the party's duty to offer the member
        training. Invitations to the member survey are sent automatically instead.
        """
        if body.member_ids is None or body.send_at:
            self.caller.require("mail:send")
        with self.database.read_only() as session:
            stored = session.get(Message, body.id)
        message = stored or new_invitation(self.lookups(), tree, self.caller, body)
        # Counting asks membership, which can fail, so it comes before anything is stored.
        sent_as = "summons" if message.is_summons else "invitation"
        invited = audiences.audience_of_invitation(message, body)
        audience = self._count(invited, sent_as)
        skipped_ids = audiences.list_skipped(self.database, self.lookups(), invited, sent_as)
        created = self._replay(tree, body) if stored else self._create(tree, message)
        started = schemas.StartedInvitation(
            **vars(created.value), audience=audience, skipped_ids=skipped_ids
        )
        return Created(started, is_new=created.is_new)

    @http("GET", "/fee-reminders/preview", "membership:fees")
    def preview_fee_reminder(
        self, tree: Tree, query: UnitQuery
    ) -> fee_reminders.FeeReminderPreview:
        """Show the text of a reminder of the fee, and count the members who would get it."""
        return self._preview_reminder(tree, query.unit)

    @http("POST", "/fee-reminders", "membership:fees", needs_recent_passkey=False)
    def send_fee_reminder(
        self, tree: Tree, body: fee_reminders.FeeReminderRequest
    ) -> Created[fee_reminders.StartedFeeReminder]:
        """Start reminding the members in a unit and below it whose fee is overdue."""
        preview = self._preview_reminder(tree, body.unit, body.id)
        created = self._create(tree, fee_reminders.new_reminder(body, preview))
        audience = from_attributes(fee_reminders.FeeReminderAudience, preview)
        started = fee_reminders.StartedFeeReminder(**vars(created.value), audience=audience)
        return Created(started, is_new=created.is_new)

    @http("GET", "/me/mailings", "me")
    def list_my_mailings(self, tree: Tree) -> Page[news.OwnMailing]:
        """List the latest mailings that the signed-in member's units sent to all their members.

        A member who joined online gets none until the party has verified them.
        """
        request = SendersRequest(member_id=self.caller.require_person().member_id)
        units = self.lookups().ask(LIST_SENDERS, request).units
        with self.database.read_only() as session:
            return Page(news.list_news(session, tree, units), None)

    @http("GET", "/me/past-week", "me")
    def get_my_past_week(self, tree: Tree) -> PastWeek:
        """Get the past week of the caller's branch. It is empty for an unconfirmed member."""
        request = SendersRequest(member_id=self.caller.require_person().member_id)
        for unit in self.lookups().ask(LIST_SENDERS, request).units:
            # A smaller unit's figures could point to one person.
            if tree.check_known(unit).kind == "branch":
                return self.lookups().ask(GET_PAST_WEEK, WeekRequest(unit=unit))
        return PastWeek()

    @http("GET", "/messages", "mail:send")
    def list_messages(
        self, session: Session, tree: Tree, query: schemas.MessagesQuery
    ) -> Page[schemas.MessageResponse]:
        """List the mailings and invitations of a unit and the units below, newest first."""
        return queries.list_messages(session, tree, self.caller, query)

    @http("GET", "/messages/<uuid:message_id>", "mail:invite")
    def get_message(self, session: Session, message: OfficersMessage) -> schemas.MessageResponse:
        """Get a mailing or an invitation, with its deliveries counted by state."""
        return queries.describe_messages(session, [message])[0]

    @http("POST", "/messages/<uuid:message_id>/stop", "mail:send", needs_recent_passkey=False)
    def stop_message(
        self, session: Session, message: OfficersMessage, body: EmptyRequest
    ) -> schemas.MessageResponse:
        """Stop a mailing or an invitation. Sent messages cannot be recalled."""
        stopping.stop_message(session, message)
        return queries.describe_messages(session, [message])[0]

    @http("POST", "/messages/confirm", CHAIR_SCOPE)
    def confirm_messages(
        self, session: Session, tree: Tree, body: schemas.ConfirmationRequest
    ) -> Page[schemas.MessageResponse]:
        """Take over paused messages, which are then sent at their time, or at once if that is past.

        Either all are confirmed or none is. A message that is not paused is returned unchanged, so
        a stopped one still has `stopped_at`.
        """
        messages = [get_row(session, Message, key, lock=True) for key in sorted(body.message_ids)]
        for message in messages:
            queries.check_visible(self.caller, tree, message)
            if message.paused_at:
                stopping.confirm_message(session, message)
                record_each_change(session, {message.id: message.unit})
        return Page(queries.describe_messages(session, messages), None)

    @http("POST", "/messages/<uuid:message_id>/take-down", CHAIR_SCOPE)
    def take_down_message(
        self, session: Session, message: OfficersMessage
    ) -> schemas.MessageResponse:
        """Stop a message, and remove its texts and files for good, also from the members' pages."""
        use_cases.take_down_message(session, message)
        return queries.describe_messages(session, [message])[0]

    @timer(interval=60, runs_after_leap=True)
    def pause_messages(self) -> bool:
        stopping.pause_messages(self.database, self.lookups())
        return False

    @http("GET", "/messages/<uuid:message_id>/missed", "mail:send")
    def list_missed_members(
        self, message: OfficersMessage, query: Paging
    ) -> Page[missed.MissedMember]:
        """List the ids of the members who did not get a message, with the reasons.

        Members who no longer belong to the message's audience are omitted. An invitation to a
        consultation or the member survey gives status 409, because its recipients are secret.
        """
        return missed.list_missed(self.database, self.lookups(), message, query)

    @http(
        "POST",
        "/messages/<uuid:message_id>/resend",
        "mail:send",
        handler_authorises=("message_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def resend_message(
        self, tree: Tree, message_id: UUID, body: EmptyRequest
    ) -> missed.ResendResponse:
        """Send a message again, only to the members who did not get it and can be reached now.

        Mail that may have arrived (state `unknown`) is never resent. A stopped message is resumed.
        """
        with self.database.read_only() as session:
            message = get_row(session, Message, message_id)
        queries.check_visible(self.caller, tree, message)
        return missed.ResendResponse(
            recipients=missed.resend(self.database, self.lookups(), message)
        )

    @internal_rpc(GET_PAPER_COPY, "person:export")
    def internal_get_paper_copy(self, body: PaperRequest) -> PaperResponse:
        """List the members who can get a message only as a letter."""
        copy = letters.read_paper_copy(self.database, self.lookups(), body.message_id)
        return PaperResponse(copy=copy)

    @event_handler("membership", "unit_merged")
    def hand_over_unit(self, session: Session, events: list[Event[UnitMergeData]]) -> None:
        for event in events:
            use_cases.hand_over(session, resolve_merge(session, event.data))

    def _is_stored(self, message_id: UUID) -> bool:
        with self.database.read_only() as session:
            return session.get(Message, message_id) is not None

    def _replay(
        self, tree: Tree, body: schemas.MailingRequest | schemas.InvitationRequest
    ) -> Created[schemas.MessageResponse]:
        """Return the stored message if the request is a retry, or refuse another body."""
        # For an id that is taken, `_create` stores nothing, so the message needs no content.
        return self._create(tree, Message(id=body.id, digest=digest(body)))

    def _create(self, tree: Tree, message: Message) -> Created[schemas.MessageResponse]:
        """Store the message in the caller's name. A system that calls is no `creator`."""
        message.creator = self.caller.person.member_id if self.caller.person else None
        message.ordered_by = self.caller.subject
        is_to_board = (message.audience or {}).get("member_list") == "board"
        message.board_only = is_to_board and message.unit in boards_of_caller(self.caller)
        with self.database.transaction() as session:
            created = use_cases.create_message(session, tree, message)
            response = queries.describe_messages(session, [created.value])[0]
            return Created(response, is_new=created.is_new)

    def _preview_reminder(
        self, tree: Tree, unit: str, own_id: UUID | None = None
    ) -> fee_reminders.FeeReminderPreview:
        party = self.lookups().party_name(self.settings.mail.party)
        name = PHRASES[DEFAULT_LANGUAGE].format_unit(party, tree.check_known(unit))
        return fee_reminders.preview_reminder(self.database, self.lookups(), unit, name, own_id)

    def _uses_local_mailbox(self) -> bool:
        return mailbox_path(self.settings) is not None
