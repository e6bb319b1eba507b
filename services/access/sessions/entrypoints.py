"""The routes for a member who has signed in: getting tokens, listing sessions and signing out."""

from datetime import datetime
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.database.paging import Page
from infra.domain.organisation.roles import LEADERS
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security.caller import NO_UNIT, Person
from infra.service import Service, http, timer
from infra.transport.http import RawResponse
from infra.validation.schema import EmptyRequest, from_attributes
from services.access.invitations.models import Invitation
from services.access.links.canvasses import delete_expired_labels
from services.access.roles.holders import KnownRole, grant_covers_unit, held_roles, holder_ids
from services.access.roles.scopes import scopes_of
from services.access.sessions import schemas, use_cases
from services.access.sessions.browsers import BrowserHeaders, with_cookie
from services.access.sessions.models import PersonSession
from services.access.sessions.tokens import PERSON_TOKEN_SECONDS, check_can_sign
from services.access.sessions.use_cases import COOKIE, open_condition, revoke_sessions
from services.access.sign_in.codes import SignInCode
from services.access.sign_in.passkey_verification import Challenge
from services.access.sign_in.passkeys import remove_former_officers_passkeys
from services.access.sign_in.single_sign_on import SignIn


class SessionEntrypoints(Service):
    @http("GET", "/sign-in", None, logs_only_failures=True)
    def get_sign_in_options(self, session: Session) -> schemas.SignInOptions:
        """Show how people sign in here, and whether the party has a chair yet."""
        return schemas.SignInOptions(
            address=self.settings.site,
            has_single_sign_on=self.settings.openid_client is not None,
            has_chair=bool(holder_ids(session, LEADERS, ROOT)),
        )

    @http("POST", "/me/token", None, logs_only_failures=True)
    def issue_person_token(
        self,
        session: Session,
        tree: Tree,
        headers: BrowserHeaders,
        body: schemas.PersonTokenRequest,
    ) -> schemas.PersonToken:
        """Sign a token for the person who is signed in in this browser."""
        headers.check_site()
        check_can_sign(self.settings.secrets)
        now = clock.now()
        own_session = use_cases.find_session(session, self.settings, headers)
        # A page also renews its token while nobody uses it. That must not delay the idle timeout.
        if body.is_active:
            own_session.use(now)
        member_id = own_session.member_id
        # Skip the roles in any unit that is missing from this service's copy of the units.
        roles = [role for role in held_roles(session, tree, member_id) if tree.get(role.unit)]
        unit = use_cases.choose_unit(tree, own_session.reach, roles, body.unit)
        names_in_unit = [held_role.role for held_role in roles if held_role.unit == unit]
        role_names = tuple(dict.fromkeys(names_in_unit))
        authenticated_at = _strongly_authenticated_at(own_session, now)
        person = Person(member_id, own_session.id, role_names, own_session.reach, authenticated_at)
        token = self.tokens.sign(
            str(member_id),
            scopes_of(role_names),
            unit or NO_UNIT,
            PERSON_TOKEN_SECONDS,
            person=person,
        )
        described = [_describe_role(tree, own_session, held_role) for held_role in roles]
        return from_attributes(
            schemas.PersonToken, own_session, token=token, unit=unit, roles=described, now=now
        )

    @http("POST", "/sign-out", None, response=EmptyRequest)
    def sign_out(
        self, session: Session, headers: BrowserHeaders, body: EmptyRequest
    ) -> RawResponse:
        """End the session of this browser."""
        headers.check_site()
        use_cases.end_browser_session(session, self.settings, headers)
        return with_cookie(body, COOKIE.header(self.settings, "", clock.now()))

    @http("GET", "/me/sessions", "me")
    def list_own_sessions(self, session: Session) -> Page[schemas.OwnSession]:
        """List the browsers in which the caller is signed in, the last used first."""
        person = self.caller.require_person()
        query = select(PersonSession).filter_by(member_id=person.member_id)
        query = query.where(use_cases.open_condition()).order_by(PersonSession.used_at.desc())
        use_cases.check_caller(session, self.caller)
        items = [
            from_attributes(
                schemas.OwnSession, own_session, is_current=own_session.id == person.session_id
            )
            for own_session in session.scalars(query)
        ]
        return Page(items, None)

    @http("DELETE", "/me/sessions/<uuid:session_id>", "me", handler_authorises=("session_id",))
    def end_own_session(self, session: Session, session_id: UUID) -> EmptyRequest:
        """Sign the caller out of one browser."""
        person = self.caller.require_person()
        use_cases.check_caller(session, self.caller)
        ended = session.get(PersonSession, session_id, with_for_update=True)
        if ended is None or ended.member_id != person.member_id:
            raise NotFound("You have no such session. It may have ended already.")
        session.delete(ended)
        return EmptyRequest()

    @timer(interval=600, eager=True)
    def delete_expired(self) -> bool:
        with self.database.transaction() as session:
            # A Challenge is an unfinished use of a passkey, a SignIn an unfinished single sign-on.
            for model in (Challenge, Invitation, SignIn):
                session.execute(delete(model).where(model.expires_at <= clock.now()))
            session.execute(delete(SignInCode).where(~SignInCode.open_condition()))
            remove_former_officers_passkeys(session)
            delete_expired_labels(session)
            revoke_sessions(session, ~open_condition())
        return False


def _strongly_authenticated_at(own_session: PersonSession, now: datetime) -> datetime | None:
    """Return when the member used a passkey or single sign-on, which sensitive routes ask about."""
    if own_session.method == "code":
        return None
    if own_session.method == "demo":
        # The demo's invented people have no passkeys, so they always count as having just used one.
        return now
    return own_session.opened_at


def _describe_role(
    tree: Tree, own_session: PersonSession, held_role: KnownRole
) -> schemas.HeldRoleResponse:
    unit = tree.check_known(held_role.unit)
    is_granted_by_session = grant_covers_unit(tree, own_session.reach, held_role.unit)
    return from_attributes(
        schemas.HeldRoleResponse,
        held_role,
        unit_name=unit.name,
        unit_kind=unit.kind,
        is_open=is_granted_by_session,
    )
