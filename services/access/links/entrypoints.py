"""The routes for access through a secret link: canvasses and consultations.

An officer creates a canvass link, and shows it to the volunteers. A volunteer's phone opens it with
`POST /sessions` and gets a cookie, which it exchanges for access tokens with `POST /token`. The
phone can also create a short pairing code, with which another browser joins the same session.

`check_caller` refuses an officer whose role or session has ended since their token was signed.
A parameter called `session` is always the database session. A phone's session is a DeviceSession.
"""

from typing import Annotated
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.recipients import (
    CREATE_ANSWER_LINKS,
    AnswerLinks,
    AnswerLinksRequest,
)
from infra.contracts.sign_in import Identity
from infra.core.errors import Forbidden, NotFound
from infra.database import Created
from infra.database.paging import Page
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security.caller import LinkSession
from infra.service import http, internal_rpc
from infra.transport.api.arguments import UNLOCKED
from infra.transport.http import RawResponse
from infra.validation.schema import EmptyRequest, from_attributes
from services.access.dependencies import AccessBase
from services.access.links import canvasses, consultations, device_list, pairing_codes, phones
from services.access.links.canvasses import (
    CanvassLink,
    CanvassLinkPreview,
    DeviceRequest,
    JoinCanvassRequest,
    OwnCanvass,
    find_link,
)
from services.access.links.phones import DeviceSession, SessionResponse
from services.access.roles.scopes import RESPONDENT_SCOPE, VOLUNTEER_SCOPE
from services.access.sessions.browsers import BrowserHeaders, with_cookie
from services.access.sessions.tokens import TOKEN_SECONDS, check_can_sign
from services.access.sessions.use_cases import check_caller, lock_member


class LinkEntrypoints(AccessBase):
    @http(
        "POST",
        "/canvass-links",
        "access:invite",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def create_canvass_link(
        self, tree: Tree, body: canvasses.CanvassLinkRequest
    ) -> Created[canvasses.CanvassLinkResponse]:
        """Create a link with which volunteers report conversations without an account.

        Only the first response has the link's token. The caller also needs the scope
        `campaign:report`.
        """
        # A link must not give the volunteers more access than its creator has.
        self.caller.require(VOLUNTEER_SCOPE)
        is_limited_to_some_services = self.caller.sources is not None
        if is_limited_to_some_services:
            raise Forbidden("The token is for some services only, and a link would be for all.")
        # Wait for membership's latest events, in case the caller's role has just ended. If
        # membership is down, the call returns anyway, so that an outage does not stop a canvass.
        self.event_wait.require_current("membership")
        with self.database.transaction() as session:
            if self.caller.person is not None:  # Another system has no member to lock.
                lock_member(session, self.caller.person.member_id)
            check_caller(session, self.caller)
            link, token = canvasses.create_link(session, tree, body, self.caller.subject)
        response = from_attributes(canvasses.CanvassLinkResponse, link, token=token)
        # `token` is None for a repeated request, because only its hash was stored.
        return Created(response, is_new=token is not None)

    @http("GET", "/canvass-links", "access:invite")
    def list_canvass_links(
        self, session: Session, tree: Tree, query: canvasses.CanvassLinksQuery
    ) -> Page[canvasses.CanvassLinkResponse]:
        """List the volunteers' sign-in links of a unit and its descendants, newest first."""
        check_caller(session, self.caller)
        links = canvasses.list_links(session, tree, query)
        items = [
            from_attributes(canvasses.CanvassLinkResponse, link, token=None) for link in links.items
        ]
        return Page(items, links.next)

    @http(
        "POST",
        "/canvass-links/<uuid:link_id>/revoke",
        "access:invite",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def revoke_canvass_link(
        self, session: Session, link: Annotated[CanvassLink, UNLOCKED], body: EmptyRequest
    ) -> canvasses.CanvassLinkResponse:
        """Revoke a volunteers' sign-in link, and all access of the phones that used it."""
        check_caller(session, self.caller)
        device_list.revoke_link(session, link)
        return from_attributes(canvasses.CanvassLinkResponse, link, token=None)

    @http(
        "POST",
        "/canvass-links/<uuid:link_id>/end-canvass",
        "access:invite",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def end_canvass(
        self, session: Session, link: Annotated[CanvassLink, UNLOCKED], body: EmptyRequest
    ) -> device_list.EndedCanvass:
        """End the canvass that a link belongs to. Its phones can report for seven more days."""
        # The link is locked together with the canvass's other links, in the order of their ids.
        check_caller(session, self.caller)
        ended_links = canvasses.end_canvass(session, link)
        return device_list.EndedCanvass(phones=device_list.list_phones(session, ended_links))

    @http("GET", "/me/canvasses", "me")
    def list_own_canvasses(self) -> Page[OwnCanvass]:
        """List the door-knocking sessions now running in the caller's branch, newest first."""
        member = self._identify_caller()
        if not member.is_confirmed:
            return Page([], None)
        with self.database.read_only() as session:
            check_caller(session, self.caller)
            tree = self.units.tree(session)
            links = session.scalars(
                canvasses.select_canvasses(tree, member.unit).order_by(
                    CanvassLink.created_at.desc(), CanvassLink.id
                )
            )
            return Page([canvasses.describe_canvass(tree, link) for link in links], None)

    @http("POST", "/me/canvasses/join", "me", response=SessionResponse)
    def join_canvass(self, body: JoinCanvassRequest) -> RawResponse:
        """Let a signed-in member's phone join a canvass without scanning the volunteers' link.

        Sets a volunteer's session cookie, which does not identify the member. A member can add
        three phones in twelve hours.
        """
        member = self._identify_caller()
        if not member.is_confirmed:
            raise Forbidden(
                "Your membership is not confirmed yet. Ask your branch to confirm it.",
                code="membership_unconfirmed",
            )
        with self.database.transaction() as session:
            check_caller(session, self.caller)
            tree = self.units.tree(session)
            chosen = canvasses.select_canvasses(tree, member.unit).where(
                CanvassLink.id == body.link_id
            )
            link = session.scalar(chosen.with_for_update())
            if link is None:
                raise NotFound("Your branch has no such canvass. It may have ended.")
            is_new_phone = session.get(DeviceSession, (body.device_id, link.id)) is None
            if is_new_phone:
                phones.PHONE_LIMIT.count(session, self.settings, self.caller.subject)
            device, secret = phones.join_link(session, link, body.device_id)
            response = phones.describe_session(tree, device, link)
        until = link.until + phones.LATE_REPORT_PERIOD
        return with_cookie(response, phones.COOKIE.header(self.settings, secret, until))

    @http("POST", "/sessions", None, response=phones.SessionResponse)
    def open_phone_session(
        self, headers: BrowserHeaders, body: phones.SessionRequest
    ) -> RawResponse:
        """Sign a volunteer's device in, and set its cookie.

        `token` is from a canvass link, or is a pairing code from a device that is already signed
        in. An IP address can try 30 pairing codes in ten minutes (then status 429).
        """
        headers.check_site()
        # A pairing code is short enough to be guessed, whereas a link's token is not.
        if pairing_codes.is_pairing_code(body.token):
            pairing_codes.CODE_LIMIT.count_client(self.database, self.settings)
        with self.database.transaction() as session:
            device, link, secret = phones.open_session(session, body.token, body.id)
            response = phones.describe_session(self.units.tree(session), device, link)
        until = link.until + phones.LATE_REPORT_PERIOD
        return with_cookie(response, phones.COOKIE.header(self.settings, secret, until))

    @http("POST", "/canvass-links/preview", None, writes=False)
    def preview_canvass_link(
        self, session: Session, tree: Tree, body: DeviceRequest
    ) -> CanvassLinkPreview:
        """Show the access that a canvass link grants, without signing the device in."""
        link = find_link(session, body.token)
        is_known = session.get(DeviceSession, (body.id, link.id)) is not None
        # The state `used` means that the link admits no more devices. A known one may return.
        state = "open" if is_known and link.state == "used" else link.state
        unit = tree.check_known(link.unit)
        return from_attributes(CanvassLinkPreview, link, unit_name=unit.name, state=state)

    @http("POST", "/token", None)
    def issue_token(
        self, session: Session, tree: Tree, headers: BrowserHeaders, body: EmptyRequest
    ) -> phones.TokenResponse:
        """Exchange the session cookie of a volunteer's device for a short-lived access token."""
        check_can_sign(self.settings.secrets)
        now = clock.now()
        device, link = phones.get_session(session, self._check_site_and_read_cookie(headers))
        device.used_at = now
        about = phones.describe_session(tree, device, link)
        ended = link.until <= now
        start = canvasses.canvass_start(session, link)
        token = self.tokens.sign(
            device.subject,
            VOLUNTEER_SCOPE,
            link.unit,
            TOKEN_SECONDS,
            session=LinkSession(device.id, device.opened_at, link.until, link.campaign_id, start),
        )
        return phones.TokenResponse(**vars(about), token=token, now=now, ended=ended)

    @http("POST", "/codes", None)
    def create_device_code(
        self, session: Session, headers: BrowserHeaders, body: EmptyRequest
    ) -> pairing_codes.CodeResponse:
        """Create a code, valid for ten minutes, that signs in a volunteer's second device."""
        device, link = phones.get_session(session, self._check_site_and_read_cookie(headers))
        link.check_valid()
        return pairing_codes.CodeResponse(
            code=pairing_codes.create_code(session, device.link_id, device.subject)
        )

    @http("POST", "/leave", None, response=EmptyRequest)
    def close_phone_session(
        self, session: Session, headers: BrowserHeaders, body: EmptyRequest
    ) -> RawResponse:
        """End the session of this device."""
        phones.close_session(session, self._check_site_and_read_cookie(headers))
        expired_cookie = phones.COOKIE.header(self.settings, "", clock.now())
        return with_cookie(body, expired_cookie)

    @http("GET", "/sessions", "access:invite")
    def list_sessions(
        self, session: Session, tree: Tree, query: device_list.DevicesQuery
    ) -> Page[device_list.DeviceResponse]:
        """List the devices that have access in a unit and its descendants.

        Volunteers' phones stay listed for seven days after their access expires or is revoked.
        """
        check_caller(session, self.caller)
        return device_list.list_devices(session, tree, query)

    @http(
        "POST",
        "/sessions/<uuid:session_id>/revoke",
        "access:invite",
        handler_authorises=("session_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def revoke_session(
        self, session: Session, session_id: UUID, body: EmptyRequest
    ) -> EmptyRequest:
        """Revoke a volunteer's phone and the browsers paired with it, in all their canvasses."""
        check_caller(session, self.caller)
        query = select(DeviceSession).where(DeviceSession.id == session_id)
        device = session.scalar(query)
        if device is None:
            raise NotFound("There is no such session.")
        # This checks that the link's unit is within the caller's.
        link = self.get_reachable(session, CanvassLink, device.link_id)
        device_list.revoke_device(session, device, link)
        return body

    @http("POST", "/consultation-links/token", None, writes=False)
    def issue_answer_token(
        self, session: Session, body: consultations.LinkTokenRequest
    ) -> consultations.AnswerTokenResponse:
        """Exchange the token in a member's link to a consultation (a poll) for an access token.

        The access token only lets the member answer. The link stays valid, and no cookie is set.
        """
        check_can_sign(self.settings.secrets)
        link, member_id = consultations.find_link(session, body.token)
        token = self.tokens.sign(
            str(member_id),
            RESPONDENT_SCOPE,
            ROOT,
            TOKEN_SECONDS,
            sources=["campaign"],
            resource=str(link.consultation_id),
        )
        return consultations.AnswerTokenResponse(consultation_id=link.consultation_id, token=token)

    @internal_rpc(CREATE_ANSWER_LINKS["access"], "access:mail")
    def internal_create_answer_links(self, body: AnswerLinksRequest) -> AnswerLinks:
        """Create each member's link to a consultation. Whoever has the link can answer for them."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            return consultations.create_links(session, body)

    def _identify_caller(self) -> Identity:
        identities = self.get_identities([self.caller.require_person().member_id])
        if not identities:
            raise Forbidden(
                "You have left the party. Join again to use these pages.", code="membership_ended"
            )
        return identities[0]

    def _check_site_and_read_cookie(self, headers: BrowserHeaders) -> str:
        headers.check_site()
        return phones.COOKIE.read(self.settings, headers)
