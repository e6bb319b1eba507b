from collections.abc import Mapping
from datetime import timedelta

import structlog

from infra.config import OpenIdClient
from infra.errors import NotFound, Unavailable
from infra.http import Raw, route
from infra.organisation.tree import ROOT
from services.access.browsers.cookies import Cookie, with_cookie
from services.access.browsers.limits import Limit
from services.access.browsers.schemas import BrowserHeaders
from services.access.dependencies import AccessBase
from services.access.party_accounts import schemas, use_cases
from services.access.party_accounts.identity_provider import IdentityProvider, SignInFailed
from services.access.sessions.use_cases import Proof, open_session

# The browser would not send a Strict cookie on the redirect from the provider.
COOKIE = Cookie("samtal_sign_in", samesite="Lax")
CLIENT_LIMIT = Limit("party accounts of a client", 300, timedelta(minutes=10))

log = structlog.get_logger("access")


class PartyAccountRoutes(AccessBase):
    @route("GET", "/sign-in/provider", "ops")
    def check_provider(self) -> schemas.ProviderStatus:
        """Check that this service can use the provider of party accounts."""
        if self.settings.openid_client is None:
            return schemas.ProviderStatus(issuer=None, reason=None)
        client, provider = self._provider()
        return schemas.ProviderStatus(issuer=client.issuer, reason=provider.probe())

    @route("POST", "/sign-in/begin", None, response=schemas.ProviderResponse)
    def begin_sign_in(self, headers: BrowserHeaders, body: schemas.AccountSignInRequest) -> Raw:
        """Start signing in with a party account. Returns the URL of the provider's page.

        A client can begin 300 times in ten minutes. Further requests get status 429.
        """
        headers.check_site()
        _, provider = self._provider()
        CLIENT_LIMIT.count_client(self.database, self.settings)
        sign_in, secret = use_cases.new_sign_in(is_own_device=body.is_own_device)
        try:
            url = provider.authorization_url(sign_in)
        except SignInFailed as error:
            _log(error)
            raise Unavailable("The provider of party accounts does not answer.") from error
        with self.database.transaction() as session:
            session.add(sign_in)
        header = COOKIE.header(self.settings, secret, sign_in.expires_at)
        return with_cookie(schemas.ProviderResponse(url=url), header)

    @route("GET", "/sign-in/callback", None)
    def finish_sign_in(self, headers: BrowserHeaders, parameters: Mapping[str, str]) -> Raw:
        """Handle the provider's callback, and redirect to the start page with the result.

        The session opens all the member's posts, for 12 hours.
        """
        try:
            proof = self._identify(COOKIE.read(self.settings, headers), parameters)
        except SignInFailed as error:
            _log(error)
            return _start_page(f"problem={error.problem}", {})
        with self.database.transaction() as session:
            return _start_page("account", open_session(session, self.settings, headers, proof))

    def _provider(self) -> tuple[OpenIdClient, IdentityProvider]:
        client = self.settings.openid_client
        if client is None:
            raise NotFound("Party accounts are not configured. Use a passkey or a code.")
        return client, IdentityProvider(client, self.settings.site)

    def _identify(self, secret: str, parameters: Mapping[str, str]) -> Proof:
        """Ask the provider who the user is, and the register whether that is a member."""
        client, provider = self._provider()
        # Check this before the OAuth state, because some providers omit the state from error
        # responses.
        if parameters.get("error") == "access_denied":
            raise SignInFailed("cancelled")
        with self.database.transaction() as session:
            sign_in = use_cases.use_state(session, secret, parameters.get("state"))
        if "code" not in parameters:
            raise SignInFailed("refused", "no_code")
        claims = provider.fetch_claims(parameters["code"], sign_in)
        member_id = use_cases.member_id_in(client, claims)
        try:
            if not self.identities([member_id]):
                raise SignInFailed("no_member")
        except Unavailable:
            raise SignInFailed("unavailable") from None
        return Proof(member_id, "account", ROOT, is_own_device=sign_in.is_own_device)


def _start_page(fragment: str, headers: dict[str, str]) -> Raw:
    return Raw(b"", "text/plain", 303, headers=headers | {"Location": f"/start#{fragment}"})


def _log(error: SignInFailed) -> None:
    """Log a sign-in failure if it has a reason that the operator can act on.

    The provider's error description is left out because it could identify the user.
    """
    if error.reason is not None:
        log.warning("sign_in_failed", problem=error.problem, reason=error.reason)
