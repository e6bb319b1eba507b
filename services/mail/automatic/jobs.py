from contextlib import suppress

from infra.errors import Unavailable
from infra.service.job import job
from services.mail.automatic.use_cases import day_to_remind_of, remind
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
