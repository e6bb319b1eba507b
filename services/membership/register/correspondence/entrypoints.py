"""Answers the mail service's questions about recipients, and the access service's about sign-ins.

The routes and event handlers at the end keep people's bounce flags and opt-outs current.

`self.authorise_unit` refuses a caller who lacks access to the unit, and returns the unit tree.
"""

from functools import cache, partial
from typing import Annotated

from sqlalchemy.orm import Session

from infra.contracts.mail_requests import GET_SPECIAL_MAILS, SpecialMails, SpecialMailsRequest
from infra.contracts.recipients import (
    COUNT_AUDIENCE,
    GET_AUTHORITY,
    GET_RECIPIENTS,
    LIST_AUDIENCE,
    LIST_DEBTORS,
    LIST_SENDERS,
    AudienceCounts,
    AudiencePage,
    AudienceRequest,
    Authority,
    AuthorityRequest,
    DebtorPage,
    RecipientsRequest,
    RecipientsResponse,
    Senders,
    SendersRequest,
)
from infra.contracts.sign_in import (
    FIND_ADDRESS_OWNERS,
    FIND_SINGLE_SIGN_ON_MEMBER,
    GET_IDENTITIES,
    AddressOwners,
    AddressRequest,
    Identities,
    IdentitiesRequest,
    SingleSignOnMember,
    SingleSignOnMemberRequest,
)
from infra.contracts.weeks import (
    GET_MEMBERSHIP_WEEK,
    LIST_OFFICERS,
    Officers,
    OfficersRequest,
    PeopleOfUnits,
    WeekRequest,
)
from infra.events.event import Event
from infra.programme.tree import ROOT
from infra.service import event_handler, http, internal_rpc, timer
from infra.validation.schema import EmptyRequest
from services.membership.dependencies import EntrypointsBase
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import check_prospect
from services.membership.member_details.contact_flags import OptOutRequest, opt_out, remove_bounces
from services.membership.member_details.member import Member
from services.membership.organisation.contact_addresses import (
    add_reply_addresses,
    describe_contacts,
    find_contact_address,
)
from services.membership.register import notices
from services.membership.register.correspondence.audience import (
    count_audience,
    list_audience,
    list_senders,
)
from services.membership.register.correspondence.contact_updates import (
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
from services.membership.register.correspondence.debtors import list_debtors
from services.membership.register.correspondence.recipients import get_recipients
from services.membership.register.correspondence.sign_in import find_owners, get_identities
from services.membership.register.correspondence.special_mails import (
    LOGGED_RECORD_TYPES,
    UnitContacts,
    read_special_mails,
)
from services.membership.register.correspondence.weeks import count_people, list_officers
from services.membership.register.single_sign_on import (
    SingleSignOnMatching,
    describe_matching,
    find_single_sign_on_member,
)
from services.membership.roles.oversight import has_authority, nearest_chairs


class CorrespondenceEntrypoints(EntrypointsBase):
    @internal_rpc(LIST_AUDIENCE, "membership:mail")
    def internal_list_audience(self, body: AudienceRequest) -> AudiencePage:
        """List the ids of the members whom a message is for. This reads no personal data."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, ROOT)
            return list_audience(session, tree, body)

    @internal_rpc(LIST_DEBTORS, "membership:mail")
    def internal_list_debtors(self, body: AudienceRequest) -> DebtorPage:
        """List the ids of the members who may be reminded of the fee."""
        with self.database.read_only() as session:
            return list_debtors(session, self.authorise_unit(session, ROOT), body)

    @internal_rpc(COUNT_AUDIENCE, "membership:mail")
    def internal_count_audience(self, body: AudienceRequest) -> AudienceCounts:
        """Count the members whom a message is for. This reads no personal data."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, ROOT)
            return count_audience(session, tree, body)

    @internal_rpc(LIST_SENDERS, "membership:mail")
    def internal_list_senders(self, body: SendersRequest) -> Senders:
        """List a member's unit and its ancestors, whose mailings to all members they may read."""
        with self.database.read_only() as session:
            return list_senders(session, self.authorise_unit(session, ROOT), body.member_id)

    @internal_rpc(GET_RECIPIENTS, "membership:mail")
    def internal_get_recipients(self, body: RecipientsRequest) -> RecipientsResponse:
        """Read members' and prospects' e-mail addresses, and record it in the access log."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            tree = self.authorise_unit(session, ROOT)
            response = get_recipients(session, vault, body, self.caller.subject)
            return add_reply_addresses(session, tree, vault, response, body.sending_unit)

    @internal_rpc(GET_SPECIAL_MAILS, "membership:mail")
    def internal_get_special_mails(self, body: SpecialMailsRequest) -> SpecialMails:
        """Read the e-mail addresses and codes of records such as applications, to mail them."""
        vault = self.open_vault()
        # Anybody can have a code mailed by sending a public form. Those reads are not logged, and
        # run read-only, so that a flood of forms cannot hold SQLite's write lock.
        is_logged = body.record_type in LOGGED_RECORD_TYPES
        begin = self.database.transaction if is_logged else self.database.read_only
        with begin() as session:
            tree = self.authorise_unit(session, ROOT)
            contacts = UnitContacts(
                email_of=lambda unit: find_contact_address(session, tree, vault, unit).email,
                describe=cache(partial(describe_contacts, session, tree, vault)),
            )
            mails = read_special_mails(session, tree, vault, contacts, body, self.caller.subject)
            return SpecialMails(mails=mails)

    @timer(interval=5, eager=True)
    def publish_notices(self) -> bool:
        with self.database.transaction() as session:
            return notices.publish_notices(session)

    @internal_rpc(GET_AUTHORITY, "membership:mail")
    def internal_get_authority(self, body: AuthorityRequest) -> Authority:
        """Say whether the author of a waiting message may still send it."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, ROOT)
            is_held = has_authority(session, tree, body.author, body.unit, body.responsibilities)
            unit, chair_ids = nearest_chairs(session, tree, body.unit)
            return Authority(is_held=is_held, chair_unit=unit, chair_ids=chair_ids)

    @internal_rpc(GET_MEMBERSHIP_WEEK, "membership:mail")
    def internal_get_week(self, body: WeekRequest) -> PeopleOfUnits:
        """Count each unit's vacant roles, and people awaiting a call, course or volunteer task."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, body.unit)
            return count_people(session, tree, body)

    @internal_rpc(LIST_OFFICERS, "membership:mail")
    def internal_list_officers(self, body: OfficersRequest) -> Officers:
        """List the ids of the officers who may get the weekly mail, with their roles."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, body.unit)
            return list_officers(session, tree, body.unit)

    @internal_rpc(FIND_ADDRESS_OWNERS, "membership:identify")
    def internal_find_address_owners(self, body: AddressRequest) -> AddressOwners:
        """Find the members whose e-mail address is the given one. This decrypts nothing."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return find_owners(session, vault, body.email)

    @internal_rpc(GET_IDENTITIES, "membership:identify")
    def internal_get_identities(self, body: IdentitiesRequest) -> Identities:
        """Return which of the ids belong to current members, with their names if requested."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return get_identities(session, vault, body)

    @internal_rpc(FIND_SINGLE_SIGN_ON_MEMBER, "membership:identify")
    def internal_find_single_sign_on_member(
        self, body: SingleSignOnMemberRequest
    ) -> SingleSignOnMember:
        """Find the member who owns a single sign-on account. This decrypts nothing."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return find_single_sign_on_member(session, vault, body.claim)

    @http("GET", "/single-sign-on-matching", "ops")
    def get_single_sign_on_matching(self, session: Session) -> SingleSignOnMatching:
        """Show which member field single sign-on uses, and how many members lack a unique value."""
        self.authorise_unit(session, ROOT)
        return describe_matching(session, self.settings.single_sign_on_field)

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
        self, session: Session, member: Member, body: OptOutRequest
    ) -> OptOutRequest:
        """Record that a member has asked for no mail or no calls. Only they can take it back."""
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
