from base64 import b64decode
from operator import attrgetter

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.config import Config
from infra.contracts.party import GET_PARTY, Party, PartyRequest
from infra.core.errors import Forbidden, NotFound, Unavailable
from infra.database.paging import Page
from infra.programme.tree import ROOT, Tree
from infra.service import Service, http, internal_rpc
from infra.transport.api.results import as_json
from infra.transport.http import RawResponse
from services.access.demo.status import DEMO_STATUS
from services.access.pages import covers, files, status, unit_search
from services.access.pages.branding import (
    DATA_URL,
    DEFAULT_COLOUR,
    DEFAULT_NAME,
    MAX_BODY,
    Organisation,
    OrganisationRequest,
    OrganisationResponse,
    change_organisation,
    read_organisation,
)
from services.access.pages.status import Health, InstallationStatus, StatusRequest
from services.access.pages.unit_search import Branch, PlacedUnit, PlacedUnitQuery, UnitSearchQuery
from services.access.sessions.use_cases import check_caller


class PageEntrypoints(Service):
    @classmethod
    def find_page(cls, path: str, settings: Config) -> RawResponse:
        """Return the web application's page for a URL path that no route matches."""
        return files.web_files_of(settings).find_page(path, settings.map_tiles)

    @http("GET", "/web/<path:name>", None, logs_only_failures=True, is_always_admitted=True)
    def page_file(self, name: str) -> RawResponse:
        """A file of the web application."""
        return files.web_files_of(self.settings).find_file(name)

    @http("GET", "/covers/<path:name>", None, logs_only_failures=True)
    def get_cover(self, name: str) -> RawResponse:
        """A generated cover, as an SVG for a page or as a PNG for a link preview."""
        match = covers.FILE_NAME.fullmatch(name)
        if match is None or match["icon"] not in covers.read_icons():
            raise NotFound("There is no such cover.")
        icon = match["icon"]
        variant = int(match["variant"])
        if match["layout"]:
            svg = covers.draw_svg(f"#{match['colour']}", icon, match["layout"], variant)
            return RawResponse.tagged(svg.encode(), "image/svg+xml", covers.HEADERS, compress=True)
        # A PNG is costly to draw, so it has the party's colour, whichever colour the URL names.
        with self.database.read_only() as session:
            colour = session.scalar(select(Organisation.colour)) or DEFAULT_COLOUR
        png = covers.draw_preview(colour, covers.background_of(icon, variant), variant)
        return RawResponse.tagged(png, "image/png", covers.HEADERS)

    @http("GET", "/branches", None)
    def list_branches(self, tree: Tree) -> Page[Branch]:
        """List the party's branches, sorted by name. No token is needed."""
        branches = [
            Branch(code=unit.code, name=unit.name, district=unit.parent)
            for unit in tree
            if unit.kind == "branch" and unit.open
        ]
        return Page(sorted(branches, key=attrgetter("name")), None)

    @http("GET", "/unit-tree", "metrics:read")
    def search_units(self, tree: Tree, query: UnitSearchQuery) -> Page[PlacedUnit]:
        """List up to 50 open units whose name contains a text, the highest level first.

        The whole organisation is searched, even if the caller's token is limited to one unit.
        """
        return Page(unit_search.search_units(tree, query), None)

    @http("GET", "/unit-tree/<code>", "metrics:read", handler_authorises=("unit",))
    def get_placed_unit(self, code: str, query: PlacedUnitQuery) -> PlacedUnit:
        """Return a unit's name and its place in the organisation."""
        if query.wait:
            self.event_wait.wait_for("membership")
        with self.database.read_only() as session:
            return unit_search.describe_unit(self.units.tree(session), code)

    @http("GET", "/organisation", None, response=OrganisationResponse)
    def get_organisation(self, session: Session) -> RawResponse:
        """Get the organisation's name, colour and logo. No token is needed."""
        body = as_json(read_organisation(session), OrganisationResponse)
        # The ETag saves every page from loading the logo again.
        return RawResponse.tagged(body, "application/json")

    @http("GET", "/logo", None, logs_only_failures=True)
    def get_logo(self, session: Session) -> RawResponse:
        """The organisation's logo, or else Samtal's icon, as a file for the public pages."""
        logo = DATA_URL.fullmatch(read_organisation(session).logo or "")
        if logo is None:
            return files.web_files_of(self.settings).find_file("shell/icon.svg")
        return RawResponse.tagged(b64decode(logo[2]), f"image/{logo[1]}")

    @http("PATCH", "/organisation", "access:settings", max_body=MAX_BODY)
    def set_organisation(self, session: Session, body: OrganisationRequest) -> OrganisationResponse:
        """Change the organisation's name, colour or logo. The token must be party-wide."""
        if self.caller.unit != ROOT:
            raise Forbidden("These settings apply to the whole party. Use a party-wide token.")
        check_caller(session, self.caller)
        return change_organisation(session, body)

    @http("GET", "/health", None, logs_only_failures=True)
    def check_health(self, session: Session) -> Health:
        """Check the whole installation, for an uptime monitor. No token is needed.

        The status is 503 if the database is down, or if the background monitor `samtal watch`
        reports a failed check or has stopped reporting.
        """
        if not self._read_status(session).is_healthy:
            raise Unavailable(
                "A check has failed, or `samtal watch` is not running. Run: samtal doctor"
            )
        return Health()

    @http("GET", "/status", "access:settings", logs_only_failures=True)
    def get_status(self, session: Session) -> InstallationStatus:
        """Report the state of each part of the installation, such as its database and backups."""
        self.authorise_unit(session, ROOT)
        return self._read_status(session)

    @http(
        "PUT",
        "/status",
        "ops",
        logs_only_failures=True,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def report_status(self, session: Session, body: StatusRequest) -> InstallationStatus:
        """Store the latest status report from `samtal watch`, replacing the previous report."""
        self.authorise_unit(session, ROOT)
        status.save_report(session, body)
        return self._read_status(session)

    def _read_status(self, session: Session) -> InstallationStatus:
        # Read the report in the demo too, so that /health fails if the database is down.
        reported = status.read_status(session)
        return DEMO_STATUS if self.settings.is_demo else reported

    @internal_rpc(GET_PARTY, "access:mail")
    def internal_get_party(self, body: PartyRequest) -> Party:
        """Get the party's name, for the signature of messages."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            organisation = session.get(Organisation, ROOT)
            return Party(name=organisation.name if organisation else DEFAULT_NAME)
