from collections.abc import Mapping

import structlog

from infra.config import OpenIdClient
from infra.errors import NotFound, Unavailable
from infra.formats import json
from infra.http import Raw, route
from infra.service import Service
from infra.validation.schema import from_attributes
from services.access.party_accounts import schemas, use_cases
from services.access.party_accounts.identity_provider import IdentityProvider, SignInFailed
from services.access.sessions.cookies import SESSION, set_cookie
from services.access.sessions.schemas import BrowserHeaders, EmptyRequest, SessionResponse
from services.access.sessions.use_cases import describe

COOKIE = "samtal_sign_in"
COOKIE_PATH = "/access/sign-in"

log = structlog.get_logger("access")


class PartyAccountRoutes(Service):
    @route("GET", "/sign-in", None)
    def get_sign_in(self, headers: BrowserHeaders) -> schemas.SignInResponse:
        """Show whether party account sign-in is available, and list the user's officer posts."""
        if self.settings.openid_client is None:
            return schemas.SignInResponse(address=None, posts=[])
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            posts = [
                from_attributes(
                    schemas.PostResponse, post, unit_name=tree.check_known(post.unit).name
                )
                for post in use_cases.list_posts(session, headers.cookie_value(COOKIE))
            ]
        return schemas.SignInResponse(address=self.settings.public_address, posts=posts)

    @route("GET", "/sign-in/provider", "ops")
    def check_provider(self) -> schemas.ProviderStatus:
        """Check that this service can use the provider of party accounts."""
        if self.settings.openid_client is None:
            return schemas.ProviderStatus(issuer=None, reason=None)
        client, provider = self._provider()
        return schemas.ProviderStatus(issuer=client.issuer, reason=provider.probe())

    @route("POST", "/sign-in/begin", None, response=schemas.ProviderResponse)
    def begin_sign_in(self, headers: BrowserHeaders, body: EmptyRequest) -> Raw:
        """Start signing in with a party account. Returns the URL of the provider's page."""
        headers.check_site()
        _, provider = self._provider()
        sign_in, secret = use_cases.new_sign_in()
        try:
            url = provider.authorization_url(sign_in)
        except SignInFailed as error:
            _log(error)
            raise Unavailable("The provider of party accounts does not answer.") from error
        with self.database.transaction() as session:
            use_cases.store(session, sign_in)
        # Use SameSite=Lax, because the browser would not send a Strict cookie on the redirect from
        # the provider.
        cookie = set_cookie(
            self.settings, COOKIE, secret, sign_in.expires_at, path=COOKIE_PATH, samesite="Lax"
        )
        return Raw(json.dumps({"url": url}), "application/json", headers=cookie)

    @route("GET", "/sign-in/callback", None)
    def finish_sign_in(self, headers: BrowserHeaders, parameters: Mapping[str, str]) -> Raw:
        """Handle the provider's callback, and redirect to the start page with the result."""
        client, provider = self._provider()
        try:
            self._identify(client, provider, headers.cookie_value(COOKIE), parameters)
        except SignInFailed as error:
            _log(error)
            return _start_page(f"problem={error.problem}")
        return _start_page("posts")

    @route("POST", "/sign-in/session", None, response=SessionResponse)
    def open_officer_session(self, headers: BrowserHeaders, body: schemas.PostRequest) -> Raw:
        """Start a 12-hour session in one of the user's officer roles, and set its cookie."""
        headers.check_site()
        self._provider()
        with self.database.transaction() as session:
            tree, secret = self.units.tree(session), headers.cookie_value(COOKIE)
            device, link, secret = use_cases.begin_session(session, tree, secret, body)
            response = describe(tree, device, link)
        cookie = set_cookie(self.settings, SESSION, secret, link.until)
        return Raw(json.dumps(vars(response)), "application/json", headers=cookie)

    def _provider(self) -> tuple[OpenIdClient, IdentityProvider]:
        client = self.settings.openid_client
        if client is None:
            raise NotFound("Party accounts are not configured. Use a link.")
        return client, IdentityProvider(client, self.settings.public_address)

    def _identify(
        self,
        client: OpenIdClient,
        provider: IdentityProvider,
        secret: str | None,
        parameters: Mapping[str, str],
    ) -> None:
        """Fetch the user's identity from the provider, and save it in the `SignIn` row.

        No database transaction is open during the call to the provider.
        """
        # Check this before the OAuth state, because some providers omit the state from error
        # responses.
        if parameters.get("error") == "access_denied":
            raise SignInFailed("cancelled")
        with self.database.transaction() as session:
            sign_in = use_cases.use_state(session, secret, parameters.get("state"))
        if "code" not in parameters:
            raise SignInFailed("refused", "no_code")
        claims = provider.fetch_claims(parameters["code"], sign_in)
        with self.database.transaction() as session:
            use_cases.identify(session, client, secret, claims)


def _start_page(fragment: str) -> Raw:
    return Raw(b"", "text/plain", 303, headers={"Location": f"/start#{fragment}"})


def _log(error: SignInFailed) -> None:
    """Log a sign-in failure if it has a reason that the operator can act on.

    The provider's error description is left out because it could identify the user.
    """
    if error.reason is not None:
        log.warning("sign_in_failed", problem=error.problem, reason=error.reason)
