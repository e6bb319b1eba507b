from datetime import timedelta
from uuid import UUID

from sqlalchemy import Select, select

from infra import clock
from infra.correspondence.recipients import AnswerLinks, AnswerLinksRequest
from infra.database.paging import Page
from infra.errors import Forbidden, NotFound
from infra.http import Created, Raw, route
from infra.organisation.tree import ROOT, Tree
from infra.rpc.internal import internal
from infra.security.caller import LinkSession
from infra.validation.schema import from_attributes
from services.access.dependencies import AccessBase
from services.access.links import consultations, evenings, phones
from services.access.links.evenings import (
    DeviceRequest,
    JoinEveningRequest,
    Link,
    LinkPreview,
    OwnEvening,
    find_link,
    gives_access,
)
from services.access.links.phones import DeviceSession, SessionResponse
from services.access.posts.scopes import RESPONDENT, VOLUNTEER
from services.access.sessions.browsers import BrowserHeaders, EmptyRequest, with_cookie
from services.access.sessions.limits import Limit
from services.access.sessions.tokens import TOKEN_SECONDS, check_can_sign
from services.access.sessions.use_cases import check_caller, lock_member

PHONE_LIMIT = Limit("phones of a member", 3, timedelta(hours=12))
"""Each phone may report, so one member must not get many, or use up an evening's places."""


class LinkEntrypoints(AccessBase):
    @route("POST", "/links", "access:invite")
    def create_link(self, body: evenings.LinkRequest) -> Created[evenings.LinkResponse]:
        """Create an evening's link. Its key is returned only in the first response.

        The token must also have the scope `campaign:report`, which the link passes on.
        """
        self.caller.require(VOLUNTEER)
        if self.caller.sources is not None:
            raise Forbidden("The token is for some services only, and a link would be for all.")
        with self.transaction_in(body.unit) as (session, tree):
            if self.caller.person is not None:
                lock_member(session, self.caller.person.member_id)
            check_caller(session, self.caller)
            link, key = evenings.create_link(session, tree, body, self.caller.subject)
            return Created(from_attributes(evenings.LinkResponse, link, key=key), key is not None)

    @route("GET", "/links", "access:invite")
    def list_links(self, query: evenings.LinksQuery) -> Page[evenings.LinkResponse]:
        """List the links of a unit and its descendants, newest first."""
        with self.read_only_in(query.unit) as (session, tree):
            check_caller(session, self.caller)
            links = evenings.list_links(session, tree, query)
        items = [from_attributes(evenings.LinkResponse, link, key=None) for link in links.items]
        return Page(items, links.next)

    @route("POST", "/links/<uuid:link_id>/revoke", "access:invite")
    def revoke_link(self, link_id: UUID, body: evenings.RevokeRequest) -> evenings.LinkResponse:
        """Revoke a link and sign out the devices that used it."""
        with self.database.transaction() as session:
            check_caller(session, self.caller)
            link = self.get_reachable(session, Link, link_id, lock=True)
            link.revoked_at = link.revoked_at or clock.now()
            return from_attributes(evenings.LinkResponse, link, key=None)

    @route("GET", "/me/evenings", "me")
    def list_own_evenings(self) -> Page[OwnEvening]:
        """List the evenings that go on in the caller's branch, newest first."""
        unit = self._unit_of_caller()
        with self.database.read_only() as session:
            check_caller(session, self.caller)
            tree = self.units.tree(session)
            links = session.scalars(_evenings(tree, unit).order_by(Link.created_at.desc(), Link.id))
            return Page([_describe(tree, link) for link in links], None)

    @route("POST", "/me/evenings/join", "me", response=SessionResponse)
    def join_evening(self, body: JoinEveningRequest) -> Raw:
        """Start an evening's session on this phone, as its link does, and set the session cookie.

        The session does not name the member. A member can add three phones in twelve hours.
        """
        unit = self._unit_of_caller()
        with self.database.transaction() as session:
            check_caller(session, self.caller)
            tree = self.units.tree(session)
            chosen = _evenings(tree, unit).where(Link.id == body.link_id)
            link = session.scalar(chosen.with_for_update())
            if link is None:
                raise NotFound("Your branch has no such evening. It may have ended.")
            if session.get(DeviceSession, (body.device_id, link.id)) is None:
                PHONE_LIMIT.count(session, self.settings, self.caller.subject)
            device, secret = phones.join_link(session, link, body.device_id)
            response = phones.describe(tree, device, link)
        until = link.until + phones.LATE_REPORTS
        return with_cookie(response, phones.COOKIE.header(self.settings, secret, until))

    @route("POST", "/sessions", None, response=phones.SessionResponse)
    def open_session(self, headers: BrowserHeaders, body: phones.SessionRequest) -> Raw:
        """Start a session on this device from a link or code, and set the session cookie.

        A client can try 30 codes in ten minutes. Further requests get status 429.
        """
        headers.check_site()
        if len(body.key) == phones.CODE_LENGTH:
            phones.CODE_LIMIT.count_client(self.database, self.settings)
        with self.database.transaction() as session:
            device, link, secret = phones.open_session(session, body.key, body.id)
            response = phones.describe(self.units.tree(session), device, link)
        until = link.until + phones.LATE_REPORTS
        return with_cookie(response, phones.COOKIE.header(self.settings, secret, until))

    @route("POST", "/links/preview", None)
    def preview_link(self, body: DeviceRequest) -> LinkPreview:
        """Show the access that a link grants, without opening the link."""
        with self.database.read_only() as session:
            link = find_link(session, body.key)
            is_known = session.get(DeviceSession, (body.id, link.id)) is not None
            state = "open" if is_known and link.state == "used" else link.state
            unit = self.units.tree(session).check_known(link.unit)
            return from_attributes(LinkPreview, link, unit_name=unit.name, state=state)

    @route("POST", "/token", None)
    def issue_token(self, headers: BrowserHeaders, body: EmptyRequest) -> phones.TokenResponse:
        """Sign a token for the session of this device."""
        check_can_sign(self.settings.secrets)
        now = clock.now()
        with self.database.transaction() as session:
            device, link = phones.get_session(session, self._phone_secret(headers))
            device.used_at = now
            about = phones.describe(self.units.tree(session), device, link)
        ended = link.until <= now
        token = self.tokens.sign(
            device.subject,
            VOLUNTEER,
            link.unit,
            TOKEN_SECONDS,
            session=LinkSession(device.id, device.opened_at, link.until),
        )
        return phones.TokenResponse(**vars(about), token=token, now=now, ended=ended)

    @route("POST", "/codes", None)
    def create_device_code(
        self, headers: BrowserHeaders, body: EmptyRequest
    ) -> phones.CodeResponse:
        """Create a ten-minute code that lets another device continue this session."""
        with self.database.transaction() as session:
            device, link = phones.get_session(session, self._phone_secret(headers))
            link.check_valid()
            return phones.CodeResponse(code=phones.create_code(session, device))

    @route("POST", "/leave", None, response=EmptyRequest)
    def close_session(self, headers: BrowserHeaders, body: EmptyRequest) -> Raw:
        """End the session of this device."""
        with self.database.transaction() as session:
            phones.close_session(session, self._phone_secret(headers))
        return with_cookie(body, phones.COOKIE.header(self.settings, "", clock.now()))

    @route("GET", "/sessions", "access:invite")
    def list_sessions(self, query: phones.DevicesQuery) -> Page[phones.DeviceResponse]:
        """List the devices that have access in a unit and its descendants.

        Volunteers' phones stay listed for seven days after their access expires or is revoked.
        """
        with self.read_only_in(query.unit) as (session, tree):
            check_caller(session, self.caller)
            return phones.list_devices(session, tree, query)

    @route("POST", "/sessions/<uuid:session_id>/revoke", "access:invite")
    def revoke_session(self, session_id: UUID, body: EmptyRequest) -> EmptyRequest:
        """Revoke a device's access.

        Browsers that share the device's session through a code are signed out too.
        """
        with self.database.transaction() as session:
            check_caller(session, self.caller)
            query = select(DeviceSession).where(DeviceSession.id == session_id)
            device = session.scalar(query)
            if device is None:
                raise NotFound("There is no such session.")
            link = self.get_reachable(session, Link, device.link_id, lock=True)
            phones.revoke_device(session, device, link)
        return body

    @route("POST", "/consultation-links/token", None)
    def issue_answer_token(
        self, body: consultations.KeyRequest
    ) -> consultations.AnswerTokenResponse:
        """Exchange a consultation link's key for a token that lets the member answer.

        The link stays valid, and no cookie is set.
        """
        check_can_sign(self.settings.secrets)
        with self.database.read_only() as session:
            link, member_id = consultations.find_link(session, body.key)
            consultation_id = link.consultation_id
        token = self.tokens.sign(
            str(member_id),
            RESPONDENT,
            ROOT,
            TOKEN_SECONDS,
            sources=["campaign"],
            resource=str(consultation_id),
        )
        return consultations.AnswerTokenResponse(consultation_id=consultation_id, token=token)

    @internal("access:mail")
    def internal_create_answer_links(self, body: AnswerLinksRequest) -> AnswerLinks:
        """Create a link for each member, with which anyone can answer on that member's behalf."""
        with self.transaction_in(ROOT) as (session, _):
            return consultations.create_links(session, body)

    def _unit_of_caller(self) -> str:
        identities = self.identities([self.caller.require_person().member_id])
        if not identities:
            raise Forbidden("You have left the party. Join again to use these pages.")
        return identities[0].unit

    def _phone_secret(self, headers: BrowserHeaders) -> str:
        headers.check_site()
        return phones.COOKIE.read(self.settings, headers)


def _evenings(tree: Tree, unit: str) -> Select[Link]:
    """Select the links of the unit's branch that are for several phones."""
    is_in_branch = Link.unit.in_(tree.branch_units(unit))
    return select(Link).where(is_in_branch, gives_access(), Link.devices > 1)


def _describe(tree: Tree, link: Link) -> OwnEvening:
    name = tree.check_known(link.unit).name
    return OwnEvening(
        link_id=link.id, unit_name=name, until=link.until, is_full=link.state == "used"
    )
