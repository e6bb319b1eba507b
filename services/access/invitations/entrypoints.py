"""The routes and the job for invitations, with which role holders register a passkey.

The job `send_invitations` mails a link with a secret token. The page that the link opens calls
`preview_invitation`, and then `accept_invitation` with the new passkey. Access stores no names or
e-mail addresses, so it asks membership for the member's Identity, whose `address_id` identifies the
present e-mail address without revealing it.
"""

from uuid import UUID, uuid4

from sqlalchemy import exists, select, update

from infra.contracts.sign_in import AddressOwner, Identity, SecretMessage
from infra.core.errors import Conflict, NotFound, invalid, recheck_after_pending_events
from infra.database.paging import Page
from infra.domain.organisation.roles import FIRST_LEADER
from infra.programme.tree import ROOT
from infra.security.link_tokens import digest, new_token
from infra.service import http, timer
from infra.transport.http import RawResponse
from infra.validation.schema import from_attributes
from services.access.dependencies import AccessBase
from services.access.invitations import schemas, use_cases
from services.access.invitations.models import Invitation
from services.access.invitations.use_cases import INVITATION_NOT_FOUND, find_invitation
from services.access.roles.holders import KnownRole, held_roles
from services.access.sessions.browsers import BrowserHeaders, describe_device, with_cookie
from services.access.sessions.schemas import SignedIn
from services.access.sessions.use_cases import Proof, check_caller, lock_member, open_session
from services.access.sign_in import passkey_verification
from services.access.sign_in.passkeys import add_passkey


class InvitationEntrypoints(AccessBase):
    @http("GET", "/holders", "membership:appoint")
    def list_holders(self, query: schemas.HoldersQuery) -> Page[schemas.Holder]:
        """List the roles in a unit and the units below, and whether each holder can sign in."""
        if query.wait:
            self.event_wait.wait_for("membership")
        with self.database.read_only() as session:
            check_caller(session, self.caller)
            return use_cases.list_holders(session, self.units.tree(session), query)

    @http("POST", "/invitations", "membership:appoint", change_log_retention="short")
    def invite_again(self, body: schemas.ResetRequest) -> schemas.InvitationResponse:
        """Reset an officer's access, and mail them a new invitation to register a passkey.

        The officer's passkeys, sessions and door-knocking links are revoked. The caller must be
        allowed to appoint to all the officer's roles, and needs recent authentication. The request
        is refused if another member has the same e-mail address, and so could use the invitation.
        Repeating the request changes nothing while its invitation is unused.
        """
        self.require_current_roles()
        is_shared = self.shares_address(body.member_id)
        with self.database.transaction() as session:
            lock_member(session, body.member_id)
            check_caller(session, self.caller)
            tree = self.units.tree(session)
            roles = held_roles(session, tree, body.member_id)
            if not any(self.caller.can_access(tree, held_role.unit) for held_role in roles):
                raise recheck_after_pending_events(
                    invalid("member_id", "The member holds no role in your units. Appoint first.")
                )
            for held_role in roles:
                self.caller.require_access(tree, held_role.unit)
            if is_shared:
                text = "Another member could use the invitation. Enter an address of their own."
                raise Conflict("email_address_shared", text, {"member_id": [text]})
            sender_id = self.caller.person.member_id if self.caller.person else None
            highest_role = roles[0]
            invitation = use_cases.reset_and_invite(session, tree, highest_role, body.id, sender_id)
            return from_attributes(schemas.InvitationResponse, invitation)

    @http("POST", "/invitations/setup", "ops", change_log_retention="short")
    def invite_first_chair(self, body: schemas.InvitationRequest) -> schemas.SetupInvitation:
        """Create the party's first chair's invitation to register a passkey, for `samtal setup`.

        The invitation covers all units, is valid for one hour, and grants no role itself. The
        member's existing passkeys, sessions and canvass links are revoked.
        """
        self.caller.require("membership:appoint")
        if not self.get_identities([body.member_id]):
            raise invalid("member_id", "There is no such member. Register them first.")
        self.require_current_roles()
        token = new_token()
        with self.database.transaction() as session:
            lock_member(session, body.member_id)
            use_cases.reset_access(session, self.units.tree(session), body.member_id)
            # This role is not stored. It only tells `invite` whom and what the invitation is for.
            role = KnownRole(member_id=body.member_id, unit=ROOT, role=FIRST_LEADER)
            invitation = use_cases.invite(session, role, "setup")
            # The operator hands the link over, so mark it as sent, or the job would mail another.
            invitation.state = "invited"
            invitation.digest = digest(token)
            return from_attributes(schemas.SetupInvitation, invitation, token=token)

    @http("POST", "/invitations/preview", None)
    def preview_invitation(
        self, headers: BrowserHeaders, body: schemas.InvitationToken
    ) -> schemas.InvitationPreview:
        """Show an invitation without using it."""
        headers.check_site()
        invitation, invitee = self._find_invitation_and_invitee(body.token, named=True)
        name = invitee.name or ""
        with self.database.transaction() as session:
            unit_name = self.units.tree(session).check_known(invitation.unit).name
            options = passkey_verification.registration_options(
                session, self.settings.site, invitation.member_id, name
            )
        return from_attributes(
            schemas.InvitationPreview, invitation, name=name, unit_name=unit_name, options=options
        )

    @http("POST", "/invitations/accept", None, response=SignedIn)
    def accept_invitation(
        self, headers: BrowserHeaders, body: schemas.AcceptRequest
    ) -> RawResponse:
        """Accept an invitation: register a passkey, and sign in with it.

        The new passkey replaces the member's passkeys for the same unit and the units below it.
        """
        headers.check_site()
        invitation, _ = self._find_invitation_and_invitee(body.token, named=False)
        member_id = invitation.member_id
        with self.database.transaction() as session:
            lock_member(session, member_id)
            # Read it again under the lock, since it may just have been used or revoked.
            invitation = find_invitation(session, body.token)
            verified = passkey_verification.verify_registration(
                session, self.settings.site, body.credential
            )
            use_cases.use_invitation(session, self.units.tree(session), invitation)
            device = describe_device(headers.user_agent)
            passkey = add_passkey(session, member_id, invitation.unit, verified, device)
            proof = Proof(member_id, "passkey", passkey.reach, passkey.id, body.is_own_device)
            cookie_header = open_session(session, self.settings, headers, proof)
        return with_cookie(SignedIn(member_id=member_id), cookie_header)

    @timer(interval=1, eager=True, runs_after_leap=True)
    def send_invitations(self) -> bool:
        """Mail the next queued invitation, with a new token because tokens are not stored."""
        with self.database.read_only() as session:
            if not session.scalar(select(exists().where(use_cases.due_condition()))):
                return False
        with self.database.transaction() as session:
            invitation = use_cases.claim_next(session)
        if invitation is None:
            return False
        self._send_invitation(invitation)
        return True

    def _find_invitation_and_invitee(
        self, token: str, *, named: bool
    ) -> tuple[Invitation, Identity]:
        """Return the token's invitation and its member, who has a name only if `named` is true.

        Raises NotFound if the member has left, or no longer has the address that the link was
        mailed to. The first chair's link is not mailed, and so does not depend on an address.
        """
        with self.database.read_only() as session:
            invitation = find_invitation(session, token)
        invitee = self._find_identity(invitation.member_id, named=named)
        if invitee is None:
            raise NotFound(INVITATION_NOT_FOUND)
        was_mailed = invitation.cause != "setup"
        if was_mailed and invitation.address_id != invitee.address_id:
            raise NotFound(INVITATION_NOT_FOUND)
        return invitation, invitee

    def _find_identity(self, member_id: UUID, *, named: bool = False) -> Identity | None:
        identities = self.get_identities([member_id], named=named)
        return identities[0] if identities else None

    def _send_invitation(self, invitation: Invitation) -> None:
        """Store a new token's hash and then mail the token, so that the link works on arrival."""
        invitee = self._find_identity(invitation.member_id)
        if invitee is None or invitee.address_id is None:
            self._update_invitation(invitation.id, state="no_address")
            return
        token = new_token()
        still_exists = self._update_invitation(
            invitation.id, digest=digest(token), address_id=invitee.address_id
        )
        if not still_exists:
            return
        message = SecretMessage(
            id=uuid4(),
            kind="role_invitation",
            owner=AddressOwner(member_id=invitation.member_id, address_id=invitee.address_id),
            secret=f"/start#i={token}",
            expires_at=invitation.expires_at,
            role=invitation.role,
            unit=invitation.unit,
        )
        self.send_secret(message)
        with self.database.transaction() as session:
            use_cases.mark_mailed(session, invitation)

    def _update_invitation(self, invitation_id: UUID, **values: object) -> bool:
        """Update an invitation. Returns False if it has already been used or replaced."""
        statement = update(Invitation).filter_by(id=invitation_id).values(**values)
        with self.database.transaction() as session:
            return session.scalar(statement.returning(Invitation.id)) is not None
