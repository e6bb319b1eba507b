from dataclasses import replace
from typing import Any

from infra.service import Provider
from infra.service.job import job
from services.mail.contents.queries import ContentReader
from services.mail.deliveries import use_cases as deliveries
from services.mail.deliveries.models import SENDING, Delivery
from services.mail.dependencies import MailBase
from services.mail.lookups.queries import Lookups
from services.mail.messages.kinds import BULK, CODE, INVITATION, TIMELY, URGENT
from services.mail.sending.pacing import Pace
from services.mail.sending.preparation import prepare_messages
from services.mail.sending.sender import Sender

_silent_until: dict[str, float] = {}


class PaceProvider(Provider):
    def setup(self) -> None:
        self._pace = Pace(self.resources.settings.mail.rate)

    def get_dependency(self, worker_ctx: Any) -> Pace:
        return self._pace


class SendingJobs(MailBase):
    pace = PaceProvider()

    @job(1)
    def prepare_messages(self) -> bool:
        return prepare_messages(self.database, self._lookups())

    @job(1)
    def send_secrets(self) -> bool:
        """Somebody waits for a code, so secrets have a connection of their own."""
        return self._send(CODE, INVITATION)

    @job(1)
    def send_urgent_mail(self) -> bool:
        """Urgent mail has a connection of its own, so it never waits for a mailing's batch."""
        return self._send(URGENT)

    @job(1)
    @job(1)
    @job(1)
    @job(1)
    def send_other_mail(self) -> bool:
        """Four timers run this, so that one builds a message while the others wait for replies."""
        return self._send(TIMELY, BULK)

    @job(5)
    def end_interrupted_deliveries(self) -> bool:
        with self.database.read_only() as session:
            ids = deliveries.interrupted_ids(session)
        for delivery_id in ids:
            with self.database.transaction() as session:
                delivery = session.get_one(Delivery, delivery_id, with_for_update=True)
                if delivery.state == SENDING:
                    deliveries.settle(session, delivery, "unknown", "interrupted")
        return False

    @job(5)
    def delete_expired_secrets(self) -> bool:
        """This also runs while the mail server is down."""
        with self.database.read_only() as session:
            ids = deliveries.expired_ids(session)
        if ids:
            with self.database.transaction() as session:
                deliveries.settle_waiting(session, Delivery.id.in_(ids), "failed", "expired")
        return bool(ids)

    def _lookups(self) -> Lookups:
        """Unlike a request, the jobs remember which services are silent."""
        return replace(self.lookups(), silent_until=_silent_until)

    def _send(self, *priorities: int) -> bool:
        with self.database.read_only() as session:
            if self.pace.is_paused or not deliveries.any_due(session, priorities):
                return False
            tree = self.units.tree(session)
        lookups = self._lookups()
        party = lookups.party_name(self.settings.mail.party)
        reader = ContentReader(lookups, tree, self.settings.site, party)
        return Sender(self.settings, self.database, reader, self.pace).send_batch(priorities)
