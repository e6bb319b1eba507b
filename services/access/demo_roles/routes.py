from datetime import timedelta
from uuid import UUID

from infra import clock
from infra.errors import Conflict, NotFound, invalid
from infra.http import Raw, route
from infra.organisation.tree import ROOT
from infra.security.loopback import is_local_demo
from services.access.browsers.cookies import with_cookie
from services.access.demo_roles import queries, schemas
from services.access.dependencies import AccessBase
from services.access.links.schemas import LinkRequest
from services.access.links.use_cases import create_link
from services.access.phones import use_cases as phones
from services.access.posts.queries import held_posts, holder_ids
from services.access.sessions.use_cases import Proof, end_browser_session, open_session

DURATION = timedelta(hours=12)


class TrialRoutes(AccessBase):
    @route("GET", "/trials", None, polled=True)
    def list_trials(self, headers: schemas.TrialHeaders) -> schemas.TrialsResponse:
        """List the demo roles. The list is empty unless the demo runs on this computer."""
        if not self._can_try(headers):
            return schemas.TrialsResponse(roles=[], progress=1)
        progress = queries.read_progress(self.settings.home)
        with self.database.read_only() as session:
            roles = queries.list_trials(session, self.units.tree(session), progress)
        return schemas.TrialsResponse(roles=roles, progress=progress)

    @route("POST", "/trials/begin", None, response=schemas.TrialResponse)
    def begin_trial(self, headers: schemas.TrialHeaders, body: schemas.TrialRequest) -> Raw:
        """Sign in as an invented member of the demo. A volunteer gets the key of a link instead.

        The browser's earlier sessions end, both as a person and as a volunteer.
        """
        headers.check_site()
        if not self._can_try(headers):
            raise NotFound("Roles can be tried on the computer that plays the demo only.")
        if (body.role, body.unit) not in schemas.TRIALS:
            raise invalid("role", "Use a role and a unit of GET /trials.")
        phone_secret = phones.COOKIE.read(self.settings, headers)
        if body.role == "volunteer":
            link = LinkRequest(unit=body.unit, until=clock.now() + DURATION)
            with self.database.transaction() as session:
                phones.close_session(session, phone_secret)
                end_browser_session(session, self.settings, headers)
                _, key = create_link(session, self.units.tree(session), link)
            return with_cookie(schemas.TrialResponse(key=key), {})
        member_id = self._find_invented(body.role, body.unit)
        if member_id is None:
            raise Conflict("Nobody holds that post now. Appoint somebody as a chair first.")
        proof = Proof(member_id, "demo", ROOT, is_own_device=True)
        with self.database.transaction() as session:
            phones.close_session(session, phone_secret)
            header = open_session(session, self.settings, headers, proof)
        return with_cookie(schemas.TrialResponse(key=None), header)

    def _find_invented(self, role: str, unit: str) -> UUID | None:
        if role != "member":
            with self.database.read_only() as session:
                return next(iter(holder_ids(session, role, unit)), None)
        token = self.tokens.sign(f"service:{self.name}", "membership:read", unit, 60)
        members = self.call_membership("list_members", token, query={"status": "member"})["items"]
        with self.database.read_only() as session:
            tree, ids = self.units.tree(session), [UUID(each["id"]) for each in members]
            return next((each for each in ids[::-1] if not held_posts(session, tree, each)), None)

    def _can_try(self, headers: schemas.TrialHeaders) -> bool:
        return is_local_demo(self.settings, headers)
