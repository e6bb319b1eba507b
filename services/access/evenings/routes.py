from datetime import timedelta

from sqlalchemy import Select, select

from infra.database.paging import Page
from infra.errors import Forbidden, NotFound
from infra.http import Raw, route
from infra.organisation.tree import Tree
from services.access.browsers.cookies import with_cookie
from services.access.browsers.limits import Limit
from services.access.dependencies import AccessBase
from services.access.evenings.schemas import JoinEveningRequest, OwnEvening
from services.access.links.models import Link
from services.access.links.use_cases import gives_access
from services.access.phones import use_cases as phones
from services.access.phones.models import DeviceSession
from services.access.phones.schemas import SessionResponse
from services.access.sessions.use_cases import check_caller

PHONE_LIMIT = Limit("phones of a member", 3, timedelta(hours=12))
"""Each phone may report, so one member must not get many, or use up an evening's places."""


class EveningRoutes(AccessBase):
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

    def _unit_of_caller(self) -> str:
        identities = self.identities([self.caller.require_person().member_id])
        if not identities:
            raise Forbidden("You have left the party. Join again to use these pages.")
        return identities[0].unit


def _evenings(tree: Tree, unit: str) -> Select[Link]:
    """Select the links of the unit's branch that are for several phones."""
    is_in_branch = Link.unit.in_(tree.branch_units(unit))
    return select(Link).where(is_in_branch, gives_access(), Link.devices > 1)


def _describe(tree: Tree, link: Link) -> OwnEvening:
    name = tree.check_known(link.unit).name
    return OwnEvening(
        link_id=link.id, unit_name=name, until=link.until, is_full=link.state == "used"
    )
