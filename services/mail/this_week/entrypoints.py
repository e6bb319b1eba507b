from functools import partial

from sqlalchemy.orm import Session

from infra.programme.tree import KINDS, Tree, check_open_unit
from infra.service import http
from infra.validation.query_strings import UnitQuery
from services.mail.dependencies import MailBase
from services.mail.mailings.fee_reminders import suggest_reminder
from services.mail.this_week.queries import is_shown, list_for_reader, read_undone, read_week
from services.mail.this_week.rules import Thing, UndoneResponse, WeekResponse, may_do
from services.mail.this_week.skipped_steps import StepChoice, list_skipped, save_step_choice


class WeekEntrypoints(MailBase):
    @http("GET", "/week", "membership:read")
    def get_week(self, tree: Tree, query: UnitQuery) -> WeekResponse:
        """Get the things to do in a unit, with only those that the caller's scopes allow."""
        roles = self.caller.person.roles if self.caller.person else ()
        week = read_week(self.lookups(), tree, query.unit, roles)
        kind = tree.check_known(query.unit).kind
        # A token also has the scopes that broader ones imply, but those open no screen.
        by_token = partial(may_do, scopes=self.caller.scopes)
        is_listed = partial(is_shown, kind, roles) if roles else by_token
        if "membership" not in week.missing and is_listed(Thing(kind="remind_of_fee")):
            week.things.extend(suggest_reminder(self.database, self.lookups(), query.unit))
        with self.database.read_only() as session:
            return list_for_reader(week, list_skipped(session, query.unit), is_listed)

    @http("PUT", "/week/steps", "membership:appoint", everyday=True)
    def skip_step(self, session: Session, tree: Tree, body: StepChoice) -> StepChoice:
        """Skip a step of the first day or of the turn of the year for this year, or restore it."""
        check_open_unit(tree, body.unit, KINDS)
        save_step_choice(session, body)
        return body

    @http("GET", "/week/undone", "membership:read")
    def get_undone(self, tree: Tree, query: UnitQuery) -> UndoneResponse:
        """Get the overdue items on the weekly to-do lists of a unit and its direct sub-units."""
        return read_undone(self.lookups(), tree, query.unit)
