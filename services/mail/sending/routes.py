from infra.http import route
from infra.service import Service
from services.mail.bounces.mailbox import Mailbox
from services.mail.deliveries import telemetry
from services.mail.deliveries.queries import measure_queue
from services.mail.sending.schemas import StatusResponse, TransportResponse
from services.mail.smtp.transports import ServerDown, mailbox_path, open_transport

PROBE_TIMEOUT_SECONDS = 5.0


class StatusRoutes(Service):
    @route("GET", "/status", "ops")
    def get_mail_status(self) -> StatusResponse:
        """Log in to the mail server and the bounce mailbox, and say how much mail waits."""
        try:
            with open_transport(self.settings, PROBE_TIMEOUT_SECONDS):
                problem = None
        except ServerDown as error:
            problem = str(error)
        with self.database.read_only() as session:
            waiting, seconds = measure_queue(session)
        path = mailbox_path(self.settings)
        bounces = self.settings.mail.bounce_mailbox
        return StatusResponse(
            mailbox=str(path) if path else None,
            problem=problem,
            reads_bounces=bounces is not None,
            bounce_problem=Mailbox(bounces).find_problem() if bounces else None,
            waiting=waiting,
            wait_seconds=seconds,
        )

    @route("GET", "/transport", "mail:invite")
    def get_transport(self) -> TransportResponse:
        """Say whether messages go to the local mailbox, where they reach nobody."""
        return TransportResponse(is_local_mailbox=mailbox_path(self.settings) is not None)

    def read_gauges(self) -> None:
        super().read_gauges()
        with self.database.read_only() as session:
            waiting, seconds = measure_queue(session)
        telemetry.WAITING.set(waiting)
        telemetry.WAIT.set(seconds)
