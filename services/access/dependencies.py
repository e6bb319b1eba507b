"""The dependencies that only access needs."""

from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import exists, select

from infra.contracts.sign_in import (
    FIND_ADDRESS_OWNERS,
    FIND_SINGLE_SIGN_ON_MEMBER,
    GET_CODE_STATUS,
    GET_IDENTITIES,
    IDENTIFY_JOINER,
    SEND_SECRET,
    AddressOwners,
    AddressRequest,
    IdentitiesRequest,
    Identity,
    Joiner,
    JoinerRequest,
    MailStatus,
    MailStatusRequest,
    SecretMessage,
    SingleSignOnMember,
    SingleSignOnMemberRequest,
)
from infra.core.errors import Unavailable
from infra.events import losses
from infra.events.dead_letters import DeadLetter
from infra.service import Service
from infra.transport.rpc.client import RpcClient

ROLE_AND_DEPARTURE_EVENTS = (
    "membership.role_started.v1",
    "membership.role_ended.v1",
    "membership.role_voided.v1",
    "membership.member_left.v1",
    "membership.member_merged.v1",
    "membership.member_erased.v1",
)


class AccessBase(Service):
    """Base class for the entry points that call the membership and mail services.

    These calls can raise Unavailable, and must never be made inside a transaction.
    """

    rpc = RpcClient()
    mail_rpc = RpcClient(timeout_seconds=5.0)

    def require_current_roles(self) -> None:
        """Raise Unavailable unless this service's copy of the roles is known to be up to date.

        Call this before granting access that would outlast the request: a connection, a webhook, a
        secret or an invitation. Check the caller's role afterwards, because it may just have ended.
        Revoking must never depend on this.
        """
        self.event_wait.require_current("membership", even_if_down=True)
        failed_condition = exists().where(DeadLetter.type.in_(ROLE_AND_DEPARTURE_EVENTS))
        with self.database.read_only() as session:
            is_lost = any(loss.source == "membership" for loss in losses.unacknowledged(session))
            if is_lost or session.scalar(select(failed_condition)):
                raise Unavailable(
                    "A change of roles or members has failed or was lost, so no new access can be "
                    "given. Ask the operator to run samtal doctor."
                )

    def find_address_owners(self, email: str) -> AddressOwners:
        request = AddressRequest(email=email)
        return self.rpc.ask(FIND_ADDRESS_OWNERS, request)

    def find_single_sign_on_member(self, claim: str) -> SingleSignOnMember:
        request = SingleSignOnMemberRequest(claim=claim)
        return self.rpc.ask(FIND_SINGLE_SIGN_ON_MEMBER, request)

    def get_identities(self, member_ids: Sequence[UUID], *, named: bool = False) -> list[Identity]:
        """Fetch each current member's unit and sign-in details, with their name if `named`."""
        request = IdentitiesRequest(member_ids=[*member_ids], with_names=named)
        return self.rpc.ask(GET_IDENTITIES, request).members

    def identify_joiner(self, request: JoinerRequest) -> Joiner:
        return self.rpc.ask(IDENTIFY_JOINER, request)

    def shares_address(self, member_id: UUID) -> bool:
        """Whether another member whom the caller can see has this member's e-mail address."""
        request = IdentitiesRequest(member_ids=[member_id], shared_in=self.caller.unit or None)
        members = self.rpc.ask(GET_IDENTITIES, request).members
        return any(member.shares_address for member in members)

    def send_secret(self, message: SecretMessage) -> None:
        self.mail_rpc.ask(SEND_SECRET, message)

    def get_mail_status(self, request: MailStatusRequest) -> MailStatus:
        return self.mail_rpc.ask(GET_CODE_STATUS, request)
