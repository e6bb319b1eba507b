from infra.domain.tree import Tree
from infra.http import route
from infra.validation.query_strings import UnitQuery
from services.mail.dependencies import MailBase
from services.mail.mailings.fee_reminders import suggest_reminder
from services.mail.this_week.queries import adapt_week, offers_fee_reminder, read_undone, read_week
from services.mail.this_week.rules import UndoneResponse, WeekResponse


class WeekEntrypoints(MailBase):
    @route("GET", "/week", "membership:read")
    def get_week(self, tree: Tree, query: UnitQuery) -> WeekResponse:
        """Get what a unit should do this week. Actions that the caller's roles allow come first."""
        roles = self.caller.person.roles if self.caller.person else ()
        week = read_week(self.lookups(), tree, query.unit, roles)
        kind = tree.check_known(query.unit).kind
        if "membership" not in week.missing and offers_fee_reminder(kind, roles):
            week.things.extend(suggest_reminder(self.database, self.lookups(), query.unit))
        return adapt_week(week, kind, roles)

    @route("GET", "/week/undone", "membership:read")
    def get_undone(self, tree: Tree, query: UnitQuery) -> UndoneResponse:
        """Get the overdue items on the weekly to-do lists of a unit and its direct sub-units."""
        return read_undone(self.lookups(), tree, query.unit)
