from uuid import UUID

from sqlalchemy import select

from infra import clock
from infra.database.paging import Page
from infra.errors import NotFound
from infra.http import Raw, route
from infra.security.caller import LinkSession
from infra.service import Service
from infra.validation.schema import from_attributes
from services.access.browsers.cookies import with_cookie
from services.access.browsers.schemas import BrowserHeaders, EmptyRequest
from services.access.links.models import Link
from services.access.links.schemas import DeviceRequest, LinkPreview
from services.access.links.use_cases import find_link
from services.access.phones import codes, schemas, use_cases
from services.access.phones.models import DeviceSession
from services.access.phones.use_cases import COOKIE
from services.access.roles import VOLUNTEER
from services.access.sessions.use_cases import check_caller
from services.access.tokens import TOKEN_SECONDS, check_can_sign


class PhoneRoutes(Service):
    @route("POST", "/sessions", None, response=schemas.SessionResponse)
    def open_session(self, headers: BrowserHeaders, body: schemas.SessionRequest) -> Raw:
        """Start a session on this device from a link or code, and set the session cookie.

        A client can try 30 codes in ten minutes. Further requests get status 429.
        """
        headers.check_site()
        if len(body.key) == codes.LENGTH:
            codes.CLIENT_LIMIT.count_client(self.database, self.settings)
        with self.database.transaction() as session:
            device, link, secret = use_cases.open_session(session, body.key, body.id)
            response = use_cases.describe(self.units.tree(session), device, link)
        until = link.until + use_cases.LATE_REPORTS
        return with_cookie(response, COOKIE.header(self.settings, secret, until))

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
    def issue_token(self, headers: BrowserHeaders, body: EmptyRequest) -> schemas.TokenResponse:
        """Sign a token for the session of this device."""
        check_can_sign(self.settings.secrets)
        now = clock.now()
        with self.database.transaction() as session:
            device, link = use_cases.get_session(session, self._phone_secret(headers))
            device.used_at = now
            about = use_cases.describe(self.units.tree(session), device, link)
        ended = link.until <= now
        token = self.tokens.sign(
            device.subject,
            VOLUNTEER,
            link.unit,
            TOKEN_SECONDS,
            session=LinkSession(device.id, device.opened_at, link.until),
        )
        return schemas.TokenResponse(**vars(about), token=token, now=now, ended=ended)

    @route("POST", "/codes", None)
    def create_device_code(
        self, headers: BrowserHeaders, body: EmptyRequest
    ) -> schemas.CodeResponse:
        """Create a ten-minute code that lets another device continue this session."""
        with self.database.transaction() as session:
            device, link = use_cases.get_session(session, self._phone_secret(headers))
            link.check_valid()
            return schemas.CodeResponse(code=codes.create_code(session, device))

    @route("POST", "/leave", None, response=EmptyRequest)
    def close_session(self, headers: BrowserHeaders, body: EmptyRequest) -> Raw:
        """End the session of this device."""
        with self.database.transaction() as session:
            use_cases.close_session(session, self._phone_secret(headers))
        return with_cookie(body, COOKIE.header(self.settings, "", clock.now()))

    @route("GET", "/sessions", "access:invite")
    def list_sessions(self, query: schemas.DevicesQuery) -> Page[schemas.DeviceResponse]:
        """List the devices that have access in a unit and its descendants.

        Volunteers' phones stay listed for seven days after their access expires or is revoked.
        """
        with self.read_only_in(query.unit) as (session, tree):
            check_caller(session, self.caller)
            return use_cases.list_devices(session, tree, query)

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
            use_cases.revoke_device(session, device, link)
        return body

    def _phone_secret(self, headers: BrowserHeaders) -> str:
        headers.check_site()
        return COOKIE.read(self.settings, headers)
