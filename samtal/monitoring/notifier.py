"""Mails the operator when the watcher finds new problems, or when they are gone.

A problem is a Finding that needs attention: either a failed check, or a reminder to do something.
The watcher calls `observe` in each round, and `send_unsent` in a background thread.
"""

from collections import deque
from collections.abc import Sequence
from email import policy, utils
from email.message import EmailMessage

import click
import structlog

from infra.config import Config
from infra.localisation import clock
from samtal.doctor.finding import (
    DEFAULT_PART,
    OPERATOR_MAIL,
    Finding,
)
from services.mail.sending.refusals import Refusal
from services.mail.sending.transports import Envelope, ServerDown, mailbox_path, open_transport

log = structlog.get_logger(__name__)

MAX_UNSENT = 10


class Notifier:
    """Mails the operator when a problem has been there for two rounds in a row, or gone for two.

    For example, a check that fails at 12:00:00 and again at 12:00:15 causes one mail. If it had
    passed at 12:00:15, there would have been none. Each problem is counted by itself, so one that
    comes and goes does not hold back the mail about another.
    """

    def __init__(self, settings: Config) -> None:
        self._settings = settings
        self._reported: set[str] = set()
        self._observed: dict[str, Finding] = {}
        """The latest round's problems, by their `keys`."""
        self._unsent: deque[bytes] = deque()

    @property
    def has_unreported_change(self) -> bool:
        """Whether the failing checks differ from those last reported to the operator."""
        return self._observed.keys() != self._reported

    def observe(self, problems: Sequence[Finding], notes: Sequence[Finding] = ()) -> None:
        """Note this round's problems. If they confirm a change, queue a mail with the `notes`."""
        earlier = self._observed
        # Do not queue a mail about the failure to send mail to the operator.
        self._observed = {
            key: problem
            for problem in problems
            for key in problem.keys
            if problem.name != OPERATOR_MAIL
        }
        either = self._observed | {key: earlier[key] for key in earlier.keys() - self._observed}
        confirmed = (earlier.keys() & self._observed) | (either.keys() & self._reported)
        if confirmed == self._reported:
            return
        self._reported = confirmed
        current = list(dict.fromkeys(either[key] for key in either if key in confirmed))
        lines = [f"{problem.name}: {problem.text}" for problem in current]
        if current:
            log.warning("status_changed", problems=lines)
        else:
            log.info("status_changed", problems=lines)
        if len(self._unsent) == MAX_UNSENT:
            # Keep the first mails, and let the present state replace the latest.
            self._unsent.pop()
        self._unsent.append(self._compose(current, notes))

    def send_unsent(self) -> None:
        """Mail the queued alerts. On failure, raise ClickException and keep the unsent alerts."""
        mail = self._settings.mail
        if mailbox_path(self._settings):
            return  # There is no SMTP relay, or this is the demo. The log has the changes.
        if mail.operator is None:
            raise click.ClickException("nobody is told of problems. Set SAMTAL_OPERATOR_EMAIL")
        while self._unsent:
            envelope = Envelope(mail.sender.addr_spec, mail.operator.addr_spec, self._unsent[0])
            try:
                with open_transport(self._settings) as transport:
                    # The mail is sent only if `begin` returns True. An alert is never cancelled.
                    outcome = transport.send(envelope, begin=lambda: True)
            except ServerDown as error:
                raise click.ClickException(f"{error} Check SAMTAL_SMTP_URL") from error
            if isinstance(outcome, Refusal):
                raise click.ClickException(f"{outcome.reply}. Check SAMTAL_OPERATOR_EMAIL")
            self._unsent.popleft()

    def _compose(self, problems: Sequence[Finding], notes: Sequence[Finding]) -> bytes:
        mail = self._settings.mail
        site = self._settings.site
        # The subject names a failure by its part of the status page, such as "database". The
        # default part says too little, and a finding that is `ok` has not made its part fail.
        topics = [
            problem.name if problem.ok or problem.part == DEFAULT_PART else problem.part
            for problem in problems
        ]
        topic_list = ", ".join(dict.fromkeys(topics))
        message = EmailMessage(policy.SMTP)
        message["From"] = mail.sender
        message["To"] = mail.operator or mail.sender
        state = "needs attention" if problems else "is well again"
        message["Subject"] = f"Samtal {state}: {topic_list}" if problems else f"Samtal {state}"
        message["Date"] = utils.format_datetime(clock.now())
        message["Message-ID"] = utils.make_msgid(domain=mail.sender.domain)
        message["Auto-Submitted"] = "auto-generated"
        paragraphs = [f"Samtal at {site} {state}."]
        if problems:
            paragraphs += [f"{finding.name}: {finding.text}" for finding in (*problems, *notes)]
            paragraphs.append("Check with: samtal doctor. You get another mail when this changes.")
        message.set_content("\n\n".join(paragraphs), cte="quoted-printable")
        return message.as_bytes()
