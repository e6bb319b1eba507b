from functools import partial

from sqlalchemy.orm import Session

from infra.domain.organisation.role_scopes import scopes_of_roles
from infra.programme.tree import KINDS, Tree, check_open_unit
from infra.service import http
from infra.validation.query_strings import UnitQuery
from services.mail.dependencies import MailBase
from services.mail.mailings.fee_reminders import suggest_reminder
from services.mail.to_do.queries import list_for_reader, read_undone, read_week
from services.mail.to_do.skipped_steps import StepChoice, list_skipped, save_step_choice
from services.mail.to_do.to_dos import UndoneResponse, WeekResponse, may_do


class ToDoEntrypoints(MailBase):
    @http("GET", "/week", "membership:read")
    def get_week(self, tree: Tree, query: UnitQuery) -> WeekResponse:
        """Get a unit's to-dos, with only those that the caller's scopes allow."""
        roles = self.caller.person.roles if self.caller.person else ()
        # A token also has the scopes that broader ones imply, but those open no screen.
        is_listed = partial(may_do, scopes=scopes_of_roles(roles) or self.caller.scopes)
        week = read_week(self.database, self.lookups(), tree, query.unit)
        overdue = next((to_do for to_do in week.to_dos if to_do.kind == "remind_of_fee"), None)
        if overdue and is_listed(overdue):
            week.to_dos.remove(overdue)
            due = suggest_reminder(self.database, self.lookups(), query.unit, overdue.branches)
            week.to_dos.extend(due)
        with self.database.read_only() as session:
            return list_for_reader(week, list_skipped(session, query.unit), is_listed)

    @http(
        "PUT",
        "/week/steps",
        "membership:appoint",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def skip_step(self, session: Session, tree: Tree, body: StepChoice) -> StepChoice:
        """Skip yearly steps for this year or steps of the first day for good, or restore them."""
        check_open_unit(tree, body.unit, KINDS)
        save_step_choice(session, body)
        return body

    @http("GET", "/week/undone", "membership:read")
    def get_undone(self, tree: Tree, query: UnitQuery) -> UndoneResponse:
        """Get the overdue items on the weekly to-do lists of a unit and its direct sub-units."""
        return read_undone(self.lookups(), tree, query.unit)
