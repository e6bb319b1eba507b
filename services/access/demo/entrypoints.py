from uuid import UUID

from infra.core.errors import Conflict, NotFound, invalid
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.security.loopback import is_local_demo
from infra.service import http
from infra.transport.http import RawResponse
from infra.validation.schema import EmptyRequest
from services.access.demo import roles, tokens
from services.access.dependencies import AccessBase
from services.access.links import phones
from services.access.links.canvasses import CanvassLinkRequest, create_link
from services.access.roles.holders import held_roles, holder_ids
from services.access.sessions.browsers import with_cookie
from services.access.sessions.use_cases import (
    Proof,
    end_browser_session,
    open_session,
)


class DemoEntrypoints(AccessBase):
    @http("GET", "/demo-roles", None, logs_only_failures=True)
    def list_demo_roles(self, headers: roles.DemoHeaders) -> roles.DemoRolesResponse:
        """List the demo roles. The list is empty unless the demo runs on this computer."""
        if not is_local_demo(self.settings, headers):
            return roles.DemoRolesResponse(roles=[], progress=1)
        progress = roles.read_progress(self.settings.home)
        with self.database.read_only() as session:
            offered = roles.list_demo_roles(session, self.units.tree(session), progress)
        return roles.DemoRolesResponse(roles=offered, progress=progress)

    @http("POST", "/demo-roles/sign-in", None, response=roles.DemoSignInResponse)
    def sign_in_as_demo_role(
        self, headers: roles.DemoHeaders, body: roles.DemoSignInRequest
    ) -> RawResponse:
        """Sign out, then sign in as the invented member who holds the chosen role in the demo.

        For the role `volunteer`, the response instead has the token of a door-knocking link.
        """
        headers.check_site()
        if not is_local_demo(self.settings, headers):
            raise NotFound("Demo roles work only on the computer that runs the demo.")
        if (body.role, body.unit) not in roles.DEMO_ROLES:
            raise invalid("role", "Use a role and a unit of GET /demo-roles.")
        phone_secret = phones.COOKIE.read(self.settings, headers)
        if body.role == "volunteer":
            link = CanvassLinkRequest(unit=body.unit, until=roles.find_canvass_end(clock.now()))
            with self.database.transaction() as session:
                phones.close_session(session, phone_secret)
                end_browser_session(session, self.settings, headers)
                _, token = create_link(session, self.units.tree(session), link)
            return with_cookie(roles.DemoSignInResponse(token=token), {})
        member_id = self._find_demo_member(body.role, body.unit)
        if member_id is None:
            raise Conflict(
                "role_vacant", "That role is vacant. Sign in as a chair, and appoint a member."
            )
        proof = Proof(member_id, "demo", reach=ROOT, is_own_device=True)
        with self.database.transaction() as session:
            phones.close_session(session, phone_secret)
            header = open_session(session, self.settings, headers, proof)
        return with_cookie(roles.DemoSignInResponse(token=None), header)

    @http("POST", "/demo-token", None)
    def issue_demo_token(
        self, headers: roles.DemoHeaders, body: EmptyRequest
    ) -> tokens.DemoTokenResponse:
        """Get a token that can call the stable operations and read the core events in the demo.

        The browser's sessions are neither needed nor changed.
        """
        headers.check_site()
        if not is_local_demo(self.settings, headers):
            raise NotFound("Demo tokens are issued only on the computer that runs the demo.")
        return tokens.issue_token(self.tokens)

    def _find_demo_member(self, role: str, unit: str) -> UUID | None:
        """Return whom a visitor becomes by choosing `role`, or None if there is nobody."""
        if role == "member":
            return self._find_member_without_role(unit)
        with self.database.read_only() as session:
            return next(iter(holder_ids(session, [role], unit)), None)

    def _find_member_without_role(self, unit: str) -> UUID | None:
        """Choose the earliest such member, who stays the same when visitors add others."""
        member_ids = self._list_members_by_seniority(unit)
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            for member_id in member_ids:
                if not held_roles(session, tree, member_id):
                    return member_id
        return None

    def _list_members_by_seniority(self, unit: str) -> list[UUID]:
        """Ask membership for the unit's members. Those whose joining day is unknown come last."""
        token = self.tokens.sign(f"service:{self.name}", "membership:read", unit, 60)
        query = {"status": "member"}
        members = []
        while True:
            page = self.rpc.send("membership", "list_members", token, **query)
            members += page["items"]
            if page["next"] is None:
                break
            query["cursor"] = page["next"]
        members.sort(
            key=lambda member: (member["joined_on"] is None, member["joined_on"], member["id"])
        )
        return [UUID(member["id"]) for member in members]
