"""The routes for signing in with a mailed code, a passkey or single sign-on, and for passkeys.

Each way of signing in builds a Proof of who the member is, and `open_session` turns it into a
session cookie. `headers.check_site()` refuses a request that another site made the browser send.
In the rate limits, a "client" is an IP address, and `count_client` raises if it is over the limit.

A change of e-mail address or member number revokes the sessions that were opened before it. Suppose
that Anna's address is looked up at 12:00:00, it changes at 12:00:01, and her session is stored at
12:00:02. The revocation may then have found no session. So the address is looked up again once the
session is stored, and the cookie is sent only if the address is still hers. Any later change finds
the session, and revokes it, because a Proof's `opened_at` is a time before the first lookup.
"""

from collections.abc import Mapping
from uuid import UUID

import structlog
from sqlalchemy import delete
from sqlalchemy.orm import Session

from infra.config import OpenIdClient
from infra.contracts.sign_in import JoinerRequest, MailStatus, MailStatusRequest, SingleSignOnMember
from infra.core.errors import Forbidden, NotFound, Unavailable, invalid
from infra.database.paging import Page
from infra.domain.mailed_codes import wrong_code
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security.caller import Person
from infra.security.link_tokens import new_token
from infra.service import http
from infra.transport.http import RawResponse
from infra.validation.schema import EmptyRequest, from_attributes, not_none
from services.access.dependencies import AccessBase
from services.access.events import AddressConfirmed
from services.access.roles.holders import grant_covers_unit, held_roles
from services.access.sessions.browsers import BrowserHeaders, describe_device, with_cookie
from services.access.sessions.models import PersonSession
from services.access.sessions.schemas import SignedIn
from services.access.sessions.use_cases import (
    Proof,
    check_caller,
    choose_unit,
    lock_member,
    open_session,
    revoke_sessions,
)
from services.access.sign_in import codes, passkey_verification, passkeys, single_sign_on
from services.access.sign_in.codes import SignInCode
from services.access.sign_in.identity_provider import IdentityProvider
from services.access.sign_in.passkeys import Passkey
from services.access.sign_in.single_sign_on import SignInFailed

log = structlog.get_logger("access")


class SignInEntrypoints(AccessBase):
    @http("GET", "/mail-status", None, logs_only_failures=True)
    def show_mail_status(self, query: MailStatusRequest) -> MailStatus:
        """Show whether codes can be mailed now, or whether an outage or the quota stops them."""
        try:
            return self.get_mail_status(query)
        except Unavailable:
            return MailStatus(is_stopped=True)

    @http("POST", "/sign-in/code", None, response=MailStatus)
    def send_sign_in_code(self, headers: BrowserHeaders, body: codes.CodeRequest) -> RawResponse:
        """Mail a sign-in code of twelve digits, which is valid for 30 minutes.

        The response is the same if no member has the e-mail address. A client may ask 60 times in
        ten minutes and 500 times a day, and for one e-mail address five times an hour and ten times
        a day. An e-mail address gets ten codes an hour. Further requests get status 429. If the
        response has `is_stopped`, the code is queued until the SMTP relay works again.
        """
        headers.check_site()
        codes.CLIENT_LIMIT.count_client(self.database, self.settings)
        # This raises Unavailable if the mail service is down. It comes before `count_request`, so
        # that such a request does not use up the e-mail address's limit. If only the SMTP relay is
        # down, the request goes on, and `status` tells the page that the code will be late.
        status = self.get_mail_status(MailStatusRequest(purpose="sign_in"))
        address = self.find_address_owners(body.email)
        cookie = codes.COOKIE.read(self.settings, headers) or new_token()
        with self.database.transaction() as session:
            codes.count_request(session, self.settings, address)
            message = codes.create_code(session, self.settings, cookie, address, body.language)
        self.send_secret(message)
        return with_cookie(status, codes.COOKIE.header(self.settings, cookie, message.expires_at))

    @http("POST", "/sign-in/code/verify", None, response=codes.VerifyResponse)
    def verify_sign_in_code(
        self, headers: BrowserHeaders, body: codes.VerifyRequest
    ) -> RawResponse:
        """Sign in with a mailed code, which grants the member's own pages but no officer role.

        A client may try 300 times in ten minutes. Further requests get status 429.
        """
        headers.check_site()
        codes.GUESS_LIMIT.count_client(self.database, self.settings)
        address = self.find_address_owners(body.email)
        cookie = codes.COOKIE.read(self.settings, headers)
        with self.database.transaction() as session:
            code = codes.try_sign_in_code(session, self.settings, cookie, address, body.code)
        if code is None or not address.owners:
            raise wrong_code()
        # Members can share an e-mail address. The first response then lists them, and the page
        # sends the code again with the `member_id` that the person chose.
        owner_ids = [owner.member_id for owner in address.owners]
        member_ids = _narrow_to_chosen(owner_ids, body.member_id)
        if len(member_ids) > 1:
            return self._ask_which_member(member_ids)
        with self.database.transaction() as session:
            delete_code = delete(SignInCode).filter_by(id=code.id).returning(SignInCode.id)
            if session.scalar(delete_code) is None:  # Another request has just used it.
                raise wrong_code()
            # The code arrived, so the e-mail address works, and its bounce flag can be cleared.
            for owner in address.owners:
                if owner.has_bounced:
                    outbox.append(session, from_attributes(AddressConfirmed, owner))
            proof = Proof(member_ids[0], "code", opened_at=code.sent_at)
            header = open_session(session, self.settings, headers, proof)
        present_owners = self.find_address_owners(body.email).owners
        if proof.member_id not in [owner.member_id for owner in present_owners]:
            self._discard_session(proof)
            raise wrong_code()
        return with_cookie(codes.VerifyResponse(is_signed_in=True, people=[]), header)

    @http("POST", "/sign-in/joining", None, response=SignedIn)
    def sign_in_after_joining(self, headers: BrowserHeaders, body: JoinerRequest) -> RawResponse:
        """Sign in a new member who has just joined with `POST /membership/joining/confirm`.

        This works once. The session gives access to the member's own pages, but grants no role.
        """
        headers.check_site()
        codes.CLIENT_LIMIT.count_client(self.database, self.settings)
        opened_at = clock.now()  # Before the lookup: see the module's docstring.
        joiner = self.identify_joiner(body)
        proof = Proof(joiner.member_id, "code", opened_at=opened_at)
        with self.database.transaction() as session:
            header = open_session(session, self.settings, headers, proof)
        identities = self.get_identities([joiner.member_id])
        if joiner.address_id not in [identity.address_id for identity in identities]:
            self._discard_session(proof)
            raise invalid("token", "This token signs nobody in. Sign in with a mailed code.")
        return with_cookie(SignedIn(member_id=proof.member_id), header)

    @http("POST", "/sign-in/passkey/options", None)
    def begin_passkey_sign_in(
        self, headers: BrowserHeaders, body: EmptyRequest
    ) -> passkeys.PasskeyOptions:
        """Get the options for `navigator.credentials.get`.

        A client can ask 300 times in ten minutes. Further requests get status 429.
        """
        headers.check_site()
        passkeys.CLIENT_LIMIT.count_client(self.database, self.settings)
        with self.database.transaction() as session:
            options = passkey_verification.authentication_options(session, self.settings.site)
        return passkeys.PasskeyOptions(options=options)

    @http("POST", "/sign-in/passkey", None, response=SignedIn)
    def sign_in_with_passkey(
        self, session: Session, headers: BrowserHeaders, body: passkeys.PasskeySignInRequest
    ) -> RawResponse:
        """Sign in with a passkey for 12 hours. It counts as recent authentication for 5 minutes."""
        headers.check_site()
        passkey = passkey_verification.authenticate(session, self.settings.site, body.credential)
        proof = Proof(passkey.member_id, "passkey", passkey.reach, passkey.id, body.is_own_device)
        header = open_session(session, self.settings, headers, proof)
        return with_cookie(SignedIn(member_id=proof.member_id), header)

    @http("GET", "/me/passkeys", "me", response=passkeys.OwnPasskey)
    def list_own_passkeys(self, session: Session) -> Page[Passkey]:
        """List the caller's passkeys, oldest first."""
        person = self.caller.require_person()
        check_caller(session, self.caller)
        return Page(passkeys.list_passkeys(session, person.member_id), None)

    @http("POST", "/me/passkeys/options", "me")
    def begin_own_passkey(self, body: EmptyRequest) -> passkeys.PasskeyOptions:
        """Get the options for `navigator.credentials.create`. Needs recent authentication."""
        member_id = self.caller.require_person().member_id
        self.caller.require_recent_auth()
        identities = self.get_identities([member_id], named=True)
        name = identities[0].name if identities else None
        with self.database.transaction() as session:
            # Refuse now if `add_own_passkey` would, before the browser creates a useless passkey.
            self._authorise_new_passkey(session)
            existing = passkeys.list_passkeys(session, member_id)
            options = passkey_verification.registration_options(
                session, self.settings.site, member_id, name or "Samtal", existing
            )
        return passkeys.PasskeyOptions(options=options)

    @http("POST", "/me/passkeys", "me", response=passkeys.OwnPasskey)
    def add_own_passkey(
        self, session: Session, headers: BrowserHeaders, body: passkeys.CredentialRequest
    ) -> Passkey:
        """Add a passkey with the same access as this session. Needs recent authentication."""
        member_id = self.caller.require_person().member_id
        reach = self._authorise_new_passkey(session)
        credential_id = passkey_verification.registered_id(body.credential)
        for stored in passkeys.list_passkeys(session, member_id):
            if stored.credential_id == credential_id:
                return stored  # The request is repeated, and its challenge is used.
        verified = passkey_verification.verify_registration(
            session, self.settings.site, body.credential
        )
        device = describe_device(headers.user_agent)
        return passkeys.add_passkey(session, member_id, reach, verified, device)

    @http("DELETE", "/me/passkeys/<uuid:passkey_id>", "me", handler_authorises=("passkey_id",))
    def remove_own_passkey(self, session: Session, tree: Tree, passkey_id: UUID) -> EmptyRequest:
        """Remove one of the caller's passkeys and its sessions. Needs recent authentication."""
        person = self._lock_and_authenticate_caller(session)
        passkey = session.get(Passkey, passkey_id)
        if passkey is None or passkey.member_id != person.member_id:
            raise NotFound("You have no such passkey. It may have been removed already.")
        # For example, a session for a branch may not remove a passkey for the whole district.
        if not grant_covers_unit(tree, person.reach, passkey.reach):
            raise Forbidden(
                "That passkey opens higher roles. Sign in with one that does too.",
                code="higher_passkey_needed",
            )
        passkeys.remove_passkeys(session, Passkey.id == passkey_id)
        return EmptyRequest()

    @http("GET", "/sign-in/provider", "ops", logs_only_failures=True)
    def check_provider(self) -> single_sign_on.ProviderStatus:
        """Check that this service can use the single sign-on provider."""
        if self.settings.openid_client is None:
            return single_sign_on.ProviderStatus(issuer=None, reason=None)
        openid_client, provider = self._provider()
        return single_sign_on.ProviderStatus(issuer=openid_client.issuer, reason=provider.probe())

    @http("POST", "/sign-in/begin", None, response=single_sign_on.ProviderResponse)
    def begin_sign_in(
        self, headers: BrowserHeaders, body: single_sign_on.SingleSignOnRequest
    ) -> RawResponse:
        """Start a single sign-on. Returns the URL of the provider's page.

        A client can begin 300 times in ten minutes. Further requests get status 429.
        """
        headers.check_site()
        _, provider = self._provider()
        single_sign_on.CLIENT_LIMIT.count_client(self.database, self.settings)
        sign_in, secret = single_sign_on.new_sign_in(is_own_device=body.is_own_device)
        try:
            url = provider.authorization_url(sign_in)
        except SignInFailed as error:
            _log_failure(error)
            raise Unavailable("The single sign-on provider does not answer.") from error
        with self.database.transaction() as session:
            session.add(sign_in)
        header = single_sign_on.COOKIE.header(self.settings, secret, sign_in.expires_at)
        return with_cookie(single_sign_on.ProviderResponse(url=url), header)

    @http("GET", "/sign-in/callback", None)
    def finish_sign_in(self, headers: BrowserHeaders, parameters: Mapping[str, str]) -> RawResponse:
        """Handle the provider's callback, and redirect to the start page with the result.

        The session grants all the member's roles, for 12 hours.
        """
        try:
            header = self._complete_single_sign_on(headers, parameters)
        except SignInFailed as error:
            _log_failure(error)
            return _redirect_to_start(f"problem={error.problem}", {})
        return _redirect_to_start("single_sign_on", header)

    def _discard_session(self, proof: Proof) -> None:
        """Delete the session that was just opened with `proof`, whose cookie nobody has got."""
        with self.database.transaction() as session:
            revoke_sessions(
                session,
                PersonSession.member_id == proof.member_id,
                PersonSession.opened_at == proof.opened_at,
            )

    def _ask_which_member(self, member_ids: list[UUID]) -> RawResponse:
        people = [
            codes.NamedMember(member_id=member.member_id, name=not_none(member.name))
            for member in self.get_identities(member_ids, named=True)
        ]
        return with_cookie(codes.VerifyResponse(is_signed_in=False, people=people), {})

    def _lock_and_authenticate_caller(self, session: Session) -> Person:
        """Lock the calling member, and require recent authentication and a valid session."""
        person = self.caller.require_person()
        self.caller.require_recent_auth()
        lock_member(session, person.member_id)
        check_caller(session, self.caller)
        return person

    def _authorise_new_passkey(self, session: Session) -> str:
        """Lock the caller, check that they may add a passkey, and return the passkey's reach.

        The reach is the highest unit in which the caller's session grants a role.
        """
        person = self._lock_and_authenticate_caller(session)
        tree = self.units.tree(session)
        roles = held_roles(session, tree, person.member_id)
        reach = choose_unit(tree, person.reach, roles, requested=None)
        if reach is None:
            raise Forbidden("Passkeys are for roles, and this session opens none. Use a code.")
        return reach

    def _provider(self) -> tuple[OpenIdClient, IdentityProvider]:
        openid_client = self.settings.openid_client
        if openid_client is None:
            raise NotFound("Single sign-on is not configured. Use a passkey or a code.")
        return openid_client, IdentityProvider(openid_client, self.settings.site)

    def _complete_single_sign_on(
        self, headers: BrowserHeaders, parameters: Mapping[str, str]
    ) -> dict[str, str]:
        """Complete a single sign-on, and open the member's session. Returns the cookie header."""
        secret = single_sign_on.COOKIE.read(self.settings, headers)
        openid_client, provider = self._provider()
        # Check this before the OAuth state, because some providers omit the state from error
        # responses.
        if parameters.get("error") == "access_denied":
            raise SignInFailed("cancelled")
        with self.database.transaction() as session:
            sign_in = single_sign_on.use_state(session, secret, parameters.get("state"))
        if "code" not in parameters:
            raise SignInFailed("refused", "no_code")
        claims = provider.fetch_claims(parameters["code"], sign_in)
        claim = single_sign_on.read_member_claim(openid_client, claims)
        single_sign_on.check_second_factor(openid_client, claims)
        opened_at = clock.now()  # Before the lookup: see the module's docstring.
        owner = self._find_claim_owner(claim)
        if owner.member_id is None:
            raise SignInFailed("no_member", owner.problem)
        is_own = sign_in.is_own_device
        proof = Proof(
            owner.member_id, "single_sign_on", reach=ROOT, is_own_device=is_own, opened_at=opened_at
        )
        with self.database.transaction() as session:
            header = open_session(session, self.settings, headers, proof)
        if self._find_claim_owner(claim).member_id != proof.member_id:
            self._discard_session(proof)
            raise SignInFailed("no_member")
        return header

    def _find_claim_owner(self, claim: str) -> SingleSignOnMember:
        try:
            return self.find_single_sign_on_member(claim)
        except Unavailable:
            raise SignInFailed("unavailable") from None


def _narrow_to_chosen(owner_ids: list[UUID], chosen_id: UUID | None) -> list[UUID]:
    """Return only the chosen owner of an e-mail address, or all its owners if none is chosen."""
    if chosen_id is None:
        return owner_ids
    if chosen_id not in owner_ids:
        raise invalid("member_id", "Choose one of the people that the first response listed.")
    return [chosen_id]


def _redirect_to_start(fragment: str, headers: dict[str, str]) -> RawResponse:
    return RawResponse(b"", "text/plain", 303, headers=headers | {"Location": f"/start#{fragment}"})


def _log_failure(error: SignInFailed) -> None:
    """Log a sign-in failure if it has a reason that the operator can act on.

    The provider's error description is left out because it could identify the user.
    """
    if error.reason is not None:
        log.warning("sign_in_failed", problem=error.problem, reason=error.reason)
