"""Serves the web application. Its pages are public, but their data needs a token."""

from operator import attrgetter

from infra.config import Config
from infra.database.paging import Page
from infra.http import Raw, route
from infra.service import Service
from services.access.pages import files, queries
from services.access.pages.schemas import Branch, PlacedUnit, UnitSearchQuery


class PageRoutes(Service):
    @classmethod
    def find_page(cls, path: str, settings: Config) -> Raw:
        return files.find_page(path, settings.map_tiles, is_demo=settings.plays_demo)

    @route("GET", "/web/<path:name>", None, polled=True)
    def page_file(self, name: str) -> Raw:
        """A file of the web application."""
        return files.find_file(name, is_demo=self.settings.plays_demo)

    @route("GET", "/branches", None)
    def list_branches(self) -> Page[Branch]:
        """List the party's branches, sorted by name. No token is needed."""
        with self.database.read_only() as session:
            branches = [
                Branch(code=unit.code, name=unit.name, district=unit.parent)
                for unit in self.units.tree(session)
                if unit.kind == "branch" and unit.open
            ]
        return Page(sorted(branches, key=attrgetter("name")), None)

    @route("GET", "/unit-tree", "metrics:read")
    def search_units(self, query: UnitSearchQuery) -> Page[PlacedUnit]:
        """List up to 50 open units whose name contains a text, the highest level first.

        Like the goals, the names of all units can be read with a token for any unit.
        """
        with self.database.read_only() as session:
            return Page(queries.search_units(self.units.tree(session), query), None)

    @route("GET", "/unit-tree/<code>", "metrics:read")
    def get_placed_unit(self, code: str) -> PlacedUnit:
        """Return a unit's name and its place in the organisation."""
        with self.database.read_only() as session:
            return queries.place_unit(self.units.tree(session), code)
