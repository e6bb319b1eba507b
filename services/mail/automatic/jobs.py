from contextlib import suppress

from infra.errors import Unavailable
from infra.organisation.tree import ROOT
from infra.service.job import job
from services.mail.automatic.use_cases import (
    day_to_remind_of,
    is_time_for_week,
    remind,
    write_to_officers,
)
from services.mail.dependencies import MailBase


class ReminderJobs(MailBase):
    # Not at the start, when the other services may not be listening yet.
    @job(600, at_start=False)
    def remind_participants(self) -> bool:
        with self.database.read_only() as session:
            day = day_to_remind_of(session)
        if day is None:
            return False
        for source in ("campaign", "training"):
            with suppress(Unavailable):
                occasion_ids = self.lookups().occasions_on(source, day)
                with self.database.transaction() as session:
                    remind(session, source, occasion_ids, day)
        return False

    @job(600, at_start=False)
    def remind_officers(self) -> bool:
        with self.database.read_only() as session:
            is_time = is_time_for_week(session)
        if is_time:
            with suppress(Unavailable):
                officers = self.lookups().officers(ROOT)
                with self.database.transaction() as session:
                    write_to_officers(session, officers)
        return False
