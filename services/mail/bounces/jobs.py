from functools import cache, partial

from infra.observability import outages
from infra.service import Service
from infra.service.job import job
from services.mail.bounces.mailbox import Mailbox
from services.mail.bounces.use_cases import record_notifications

BATCHES_PER_LOGIN = 25

_mailbox_of = cache(Mailbox)


class BounceJobs(Service):
    @job(60)
    def read_bounces(self) -> bool:
        server, address = self.settings.mail.bounce_mailbox, self.settings.mail.bounce_address
        if server is None or address is None:
            return False
        record = partial(record_notifications, self.database, address)
        try:
            has_more = _mailbox_of(server).read(record, BATCHES_PER_LOGIN)
        except OSError as error:
            outages.bounce_mailbox().failed(error, "job")
            return False
        outages.bounce_mailbox().succeeded("job")
        return has_more
