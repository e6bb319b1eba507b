from uuid import UUID

from sqlalchemy import select

from infra import clock
from infra.database.paging import Page
from infra.errors import NotFound
from infra.formats import json
from infra.http import Raw, route
from infra.security.auth import LinkSession
from infra.service import Service
from infra.validation.schema import from_attributes
from services.access.links.models import Link
from services.access.links.schemas import DeviceRequest, LinkPreview
from services.access.links.use_cases import find_link
from services.access.roles import ROLES, require_role
from services.access.sessions import codes, schemas, use_cases
from services.access.sessions.cookies import SESSION, set_cookie
from services.access.sessions.models import DeviceSession
from services.access.tokens import TOKEN_SECONDS, check_can_sign


class SessionRoutes(Service):
    @route("POST", "/sessions", None, response=schemas.SessionResponse)
    def open_session(self, headers: schemas.BrowserHeaders, body: schemas.SessionRequest) -> Raw:
        """Start a session on this device from a link or code, and set the session cookie."""
        headers.check_site()
        with self.database.transaction() as session:
            device, link, secret = use_cases.open_session(session, body.key, body.id)
            response = use_cases.describe(self.units.tree(session), device, link)
        until = link.until + use_cases.LATE_REPORTS
        cookie = set_cookie(self.settings, SESSION, secret, until)
        return Raw(json.dumps(vars(response)), "application/json", headers=cookie)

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
    def issue_token(
        self, headers: schemas.BrowserHeaders, body: schemas.EmptyRequest
    ) -> schemas.TokenResponse:
        """Sign a token for the session of this device."""
        check_can_sign(self.settings.secrets)
        now = clock.now()
        with self.database.transaction() as session:
            device, link = use_cases.get_session(session, headers.secret)
            device.used_at = now
            about = use_cases.describe(self.units.tree(session), device, link)
        ended = link.until <= now
        token = self.tokens.sign(
            device.subject,
            ROLES[link.role],
            link.unit,
            TOKEN_SECONDS,
            session=LinkSession(device.id, device.opened_at, link.until),
        )
        return schemas.TokenResponse(**vars(about), token=token, now=now, ended=ended)

    @route("POST", "/codes", None)
    def create_device_code(
        self, headers: schemas.BrowserHeaders, body: schemas.EmptyRequest
    ) -> schemas.CodeResponse:
        """Create a ten-minute code that lets another device continue this session."""
        with self.database.transaction() as session:
            device, link = use_cases.get_session(session, headers.secret)
            link.check_valid()
            return schemas.CodeResponse(code=codes.create_code(session, device))

    @route("POST", "/leave", None, response=schemas.EmptyRequest)
    def close_session(self, headers: schemas.BrowserHeaders, body: schemas.EmptyRequest) -> Raw:
        """End the session of this device."""
        with self.database.transaction() as session:
            use_cases.close_session(session, headers.secret)
        cookie = set_cookie(self.settings, SESSION, "", clock.now())
        return Raw(b"{}", "application/json", headers=cookie)

    @route("GET", "/sessions", "access:invite")
    def list_sessions(self, query: schemas.DevicesQuery) -> Page[schemas.DeviceResponse]:
        """List the devices that have access in a unit and its descendants.

        Volunteers' phones stay listed for seven days after their access expires or is revoked.
        """
        with self.read_only_in(query.unit) as (session, tree):
            use_cases.check_caller(session, self.caller)
            return use_cases.list_devices(session, tree, query)

    @route("POST", "/sessions/<uuid:session_id>/revoke", "access:invite")
    def revoke_session(self, session_id: UUID, body: schemas.EmptyRequest) -> schemas.EmptyRequest:
        """Revoke a device's access.

        Browsers that share the device's session through a code are signed out too. Links created
        from the device stop working.
        """
        with self.database.transaction() as session:
            use_cases.check_caller(session, self.caller)
            query = select(DeviceSession).where(DeviceSession.id == session_id)
            device = session.scalar(query)
            if device is None:
                raise NotFound("There is no such session.")
            link = self.get_reachable(session, Link, device.link_id, lock=True)
            require_role(self.caller, link.role)
            use_cases.revoke_device(session, device, link)
        return body
