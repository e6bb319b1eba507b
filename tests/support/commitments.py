"""Waits for membership's job that decides which commitments are fulfilled."""

from services.membership.organisation.commitments import has_changes
from tests.conftest import System
from tests.support.answer_links import database_of
from tests.support.process import eventually


def settle_commitments(system: System) -> None:
    """Wait for all events, including those that the job publishes some time after a report."""
    system.settle()
    database = database_of(system.running["membership"], "membership")

    def is_judged() -> bool:
        with database.read_only() as session:
            return not has_changes(session)

    eventually(is_judged, "the commitments are judged")
    database.close()
    system.settle()
