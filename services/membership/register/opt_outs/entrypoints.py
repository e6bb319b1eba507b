"""The routes and event handlers that keep people's bounce flags and opt-outs current."""

from typing import Annotated

from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import event_handler, http
from infra.validation.schema import EmptyRequest
from services.membership.dependencies import EntrypointsBase
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import check_prospect
from services.membership.member_details.bounces import remove_bounces
from services.membership.member_details.contact_flags import OptOutRequest, opt_out
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import check_remaining_record
from services.membership.register.opt_outs.contact_updates import (
    BounceData,
    CallChoiceData,
    ConfirmedAddress,
    MailingChoiceData,
    WithdrawalData,
    apply_bounces,
    apply_call_choices,
    apply_mailing_choices,
    apply_withdrawals,
    clear_confirmed_bounces,
)


class OptOutEntrypoints(EntrypointsBase):
    @http(
        "POST",
        "/members/<uuid:member_id>/bounce/remove",
        "membership:welcome",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def remove_member_bounce(
        self, session: Session, member: Member, body: EmptyRequest
    ) -> EmptyRequest:
        """Remove a member's bounce flag, so that they get mail again."""
        remove_bounces(session, person_id=member.id)
        return body

    @http(
        "POST",
        "/members/<uuid:member_id>/opt-out",
        "membership:welcome",
        in_stable_api=True,
        needs_recent_passkey=False,
    )
    def record_member_opt_out(
        self,
        session: Session,
        member: Annotated[Member, check_remaining_record],
        body: OptOutRequest,
    ) -> OptOutRequest:
        """Record that a member has asked for no mail or no calls. Only they can take it back.

        Under a merged duplicate's id, the opt-out also applies to the record that remains.
        """
        opt_out(session, member, body)
        return body

    @http(
        "POST",
        "/prospects/<uuid:prospect_id>/bounce/remove",
        "membership:welcome",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def remove_prospect_bounce(
        self, session: Session, prospect: Annotated[Prospect, check_prospect], body: EmptyRequest
    ) -> EmptyRequest:
        """Remove a prospect's bounce flag, so that they get mail again."""
        remove_bounces(session, person_id=prospect.id)
        return body

    @event_handler("mail", "address_bounced")
    def follow_bounces(self, session: Session, events: list[Event[BounceData]]) -> None:
        apply_bounces(session, (event.data for event in events))

    @event_handler("access", "address_confirmed")
    def follow_confirmations(self, session: Session, events: list[Event[ConfirmedAddress]]) -> None:
        clear_confirmed_bounces(session, (event.data for event in events))

    @event_handler("mail", "consent_withdrawn")
    def follow_withdrawals(self, session: Session, events: list[Event[WithdrawalData]]) -> None:
        apply_withdrawals(session, self.vaults.open_in(session), (event.data for event in events))

    @event_handler("mail", "call_choice_changed")
    def follow_call_choices(self, session: Session, events: list[Event[CallChoiceData]]) -> None:
        apply_call_choices(session, (event.data for event in events))

    @event_handler("mail", "mailing_choice_changed")
    def follow_mail_choices(self, session: Session, events: list[Event[MailingChoiceData]]) -> None:
        apply_mailing_choices(session, (event.data for event in events))
