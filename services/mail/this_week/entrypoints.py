from dataclasses import replace

from infra.domain.tree import Tree
from infra.http import route
from infra.validation.query_strings import UnitQuery
from services.mail.dependencies import MailBase
from services.mail.this_week.queries import read_undone, read_week
from services.mail.this_week.rules import UndoneResponse, WeekResponse, sort_for_roles


class WeekEntrypoints(MailBase):
    @route("GET", "/week", "membership:read")
    def get_week(self, tree: Tree, query: UnitQuery) -> WeekResponse:
        """Get what a unit should do this week. Actions that the caller's roles allow come first."""
        person = self.caller.person
        week = read_week(self.lookups(), tree, query.unit)
        return replace(week, things=sort_for_roles(week.things, person.roles if person else ()))

    @route("GET", "/week/undone", "membership:read")
    def get_undone(self, tree: Tree, query: UnitQuery) -> UndoneResponse:
        """Get the overdue items on the weekly to-do lists of a unit and its direct sub-units."""
        return read_undone(self.lookups(), tree, query.unit)
