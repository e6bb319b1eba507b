from contextlib import closing
from datetime import timedelta

from infra import clock, context
from services.membership.privacy.harassment import alert_recipients
from tests.conftest import System
from tests.support.answer_links import database_of


def send_morning_notices(system: System) -> None:
    """Notify the recipients of all new reports now."""
    with (
        closing(database_of(system.running["membership"], "membership")) as database,
        context.working_on(context.of_request("membership", None, None)),
        database.transaction() as session,
    ):
        alert_recipients(session, clock.now() + timedelta(days=2))
