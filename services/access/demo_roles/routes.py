from datetime import timedelta

from infra import clock
from infra.database.paging import Page
from infra.errors import NotFound, invalid
from infra.http import route
from infra.service import Service
from services.access.demo_roles import schemas
from services.access.links.use_cases import create_link, new_request
from services.access.posts.use_cases import find_held_post

DURATION = timedelta(hours=12)


class TrialRoutes(Service):
    @route("GET", "/trials", None)
    def list_trials(self, headers: schemas.HostHeader) -> Page[schemas.Trial]:
        """List the demo roles. The list is empty unless the demo runs on this computer."""
        if not self._can_try(headers):
            return Page([], None)
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            trials = [
                schemas.Trial(role=role, unit=unit, unit_name=tree.check_known(unit).name)
                for role, unit in schemas.TRIALS
            ]
        return Page(trials, None)

    @route("POST", "/trials/begin", None)
    def begin_trial(
        self, headers: schemas.HostHeader, body: schemas.TrialRequest
    ) -> schemas.TrialResponse:
        """Create an access link for trying a demo role, and return its key.

        An officer's link belongs to the member who holds that post, and ends with the post.
        """
        if not self._can_try(headers):
            raise NotFound("Roles can be tried on the computer that plays the demo only.")
        if (body.role, body.unit) not in schemas.TRIALS:
            raise invalid("role", "Use a role and a unit of GET /trials.")
        with self.database.transaction() as session:
            post = find_held_post(session, body.role, body.unit)
            link = new_request(body.role, body.unit, clock.now() + DURATION, post)
            _, key = create_link(session, self.units.tree(session), link, needs_post=False)
        return schemas.TrialResponse(key=str(key))

    def _can_try(self, headers: schemas.HostHeader) -> bool:
        listens = schemas.HostHeader(host=self.settings.listen_address(self.name))
        return self.settings.plays_demo and listens.is_loopback and headers.is_loopback
