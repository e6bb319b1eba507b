"""The dependencies that only access needs."""

from collections.abc import Callable, Sequence
from typing import Any, TypeVar
from uuid import UUID

from sqlalchemy import exists, select

from infra.domain.correspondence.sign_in import (
    Accepted,
    AddressOwners,
    AddressRequest,
    Identities,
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
from infra.errors import Forbidden, Unauthorized, Unavailable
from infra.events.dead_letters import DeadLetter
from infra.rpc.client import RpcClient
from infra.service import Service
from infra.validation.schema import dump, schema_of

Result = TypeVar("Result")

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

    call_membership = RpcClient("membership")
    call_mail = RpcClient("mail", 5.0)

    def require_current_roles(self) -> None:
        """Raise Unavailable unless this service's copy of the roles is known to be up to date.

        Call this before granting access that would outlast the request: a connection, a webhook, a
        secret or an invitation. Check the caller's role afterwards, because it may just have ended.
        Revoking must never depend on this.
        """
        self.event_wait.require_current("membership", even_if_down=True)
        has_failed = exists().where(DeadLetter.type.in_(ROLE_AND_DEPARTURE_EVENTS))
        with self.database.read_only() as session:
            if session.scalar(select(has_failed)):
                raise Unavailable(
                    "A change of roles or members has not taken effect, so no new access can be "
                    "given. Ask the operator to run samtal doctor."
                )

    def find_address_owners(self, email: str) -> AddressOwners:
        request = AddressRequest(email=email)
        return self._call("membership", "find_address_owners", request, AddressOwners)

    def find_single_sign_on_member(self, claim: str) -> SingleSignOnMember:
        request = SingleSignOnMemberRequest(claim=claim)
        return self._call("membership", "find_single_sign_on_member", request, SingleSignOnMember)

    def get_identities(self, member_ids: Sequence[UUID], *, named: bool = False) -> list[Identity]:
        """Fetch each current member's unit and sign-in details, with their name if `named`."""
        request = IdentitiesRequest(member_ids=[*member_ids], with_names=named)
        return self._call("membership", "get_identities", request, Identities).members

    def identify_joiner(self, request: JoinerRequest) -> Joiner:
        return self._call("membership", "identify_joiner", request, Joiner)

    def shares_address(self, member_id: UUID) -> bool:
        """Whether another member whom the caller can see has this member's e-mail address."""
        request = IdentitiesRequest(member_ids=[member_id], shared_in=self.caller.unit or None)
        members = self._call("membership", "get_identities", request, Identities).members
        return any(member.shares_address for member in members)

    def send_secret(self, message: SecretMessage) -> None:
        self._call("mail", "send_secret", message, Accepted)

    def get_mail_status(self) -> MailStatus:
        return self._call("mail", "get_code_status", MailStatusRequest(), MailStatus)

    def _call(self, service: str, method: str, request: object, result: type[Result]) -> Result:
        client: Callable[..., Any] = self.call_mail if service == "mail" else self.call_membership
        token = self.tokens.for_service(self.name)
        try:
            reply = client(f"internal_{method}", token, body=dump(type(request), request))
        except (Unavailable, Unauthorized, Forbidden):
            raise Unavailable(f"{service} does not answer. Try again in a few seconds.") from None
        loaded: Result = schema_of(result, ignore_unknown=True).load(reply)
        return loaded
