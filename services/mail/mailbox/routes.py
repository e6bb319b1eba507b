from infra.errors import NotFound
from infra.http import route
from infra.security.loopback import HostHeader, is_local_demo
from infra.service import Service
from services.mail.mailbox import queries
from services.mail.mailbox.schemas import MailboxPage, MailboxQuery


class MailboxRoutes(Service):
    @route("GET", "/mailbox", None)
    def list_mailbox(self, headers: HostHeader, query: MailboxQuery) -> MailboxPage:
        """List the messages in the demo's mailbox, newest first.

        Only the computer that plays the demo gets them. Elsewhere the response is 404, because
        messages hold personal data, sign-in codes and invitations.
        """
        if not is_local_demo(self.settings, headers):
            raise NotFound("Only the demo shows its mailbox, on the computer that plays it.")
        return queries.list_messages(self.settings.home / "mailbox", query)
