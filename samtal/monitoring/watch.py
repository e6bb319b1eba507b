"""`samtal watch`: the long-running process that monitors an installation and takes its backups.

It is not a nameko service, and needs neither the database nor the broker to send its mail.
"""

import signal
import time
from collections import deque
from collections.abc import Callable, Sequence
from contextlib import suppress
from email import policy, utils
from email.message import EmailMessage
from functools import partial
from pathlib import Path
from threading import Thread

import click
import structlog

from infra import config
from infra.config import Config
from infra.localisation import clock
from infra.observability import logging
from samtal.backup.nightly import back_up_if_due
from samtal.client import Client, Json
from samtal.doctor.checks import DoctorRun
from samtal.doctor.finding import (
    NIGHTLY_BACKUP,
    OPERATOR_MAIL,
    RENEWAL,
    VERIFICATION,
    Finding,
    list_causes,
    list_needing_attention,
    state_of,
)
from samtal.keys import certificate
from samtal.monitoring.verify import verify_if_due
from services.access.pages.status import MAX_PROBLEM_LENGTH, MAX_PROBLEMS, PARTS, Part
from services.mail.sending.refusals import Refusal
from services.mail.sending.smtp import Envelope, ServerDown, mailbox_path, open_transport

log = structlog.get_logger(__name__)

INTERVAL_SECONDS = 15
DETAILS_INTERVAL_SECONDS = 120
"""The interval of the detailed checks. It is long because mail servers limit logins."""

START_SECONDS = 300
"""How long Samtal may take to start before failing checks are mailed to the operator."""

RENEWAL_INTERVAL_SECONDS = 3600
MAX_RETRY_SECONDS = 300
MAX_UNSENT = 10


@click.command("watch")
@click.argument("folder", required=False, type=click.Path(path_type=Path, readable=False))
def command(folder: Path | None) -> None:
    """Run the doctor's checks until stopped, and mail SAMTAL_OPERATOR_EMAIL when they change.

    The status page and /health show the result. The command also renews the certificate, and runs
    `samtal verify` every night. With FOLDER, it takes a backup there every night, and deletes those
    older than 30 days. SAMTAL_BACKUP_MINUTES adds backups in between.
    """
    settings = config.load(decrypts=folder is not None)
    logging.setup(settings.log_level, settings.log_format, settings.replica, "watch")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    watcher = Watcher(settings, folder)
    with suppress(KeyboardInterrupt):
        while True:
            watcher.run_round()
            time.sleep(INTERVAL_SECONDS)


class WatcherJob:
    """A background job, such as the nightly backup. A failed job is retried with backoff."""

    def __init__(self, name: str, part: Part, work: Callable[[], None], seconds: int = 0) -> None:
        self._name = name
        self._part = part
        self._work = work
        self._seconds = seconds
        self._thread: Thread | None = None
        self._due_at = 0.0
        self._retry_seconds = 0.0
        self.failures: list[Finding] = []
        """The error of the job's last attempt as a one-item list, or empty if it did not fail."""

    def start_if_due(self) -> None:
        if time.monotonic() >= self._due_at and not (self._thread and self._thread.is_alive()):
            self._thread = Thread(target=self._run, daemon=True)
            self._thread.start()

    def _run(self) -> None:
        try:
            self._work()
            self.failures = []
            self._retry_seconds = 0
        except Exception as error:
            self.failures = [Finding(False, self._name, _describe(self._name, error), self._part)]
            self._retry_seconds = min(2 * self._retry_seconds + 1, MAX_RETRY_SECONDS)
            log.warning("watcher_job_failed", job=self._name, error=self.failures[0].text)
        self._due_at = time.monotonic() + max(self._seconds, self._retry_seconds)


class Watcher:
    def __init__(self, settings: Config, folder: Path | None) -> None:
        self._settings = settings
        self._client = Client(settings, ["ops"])
        self._notifier = Notifier(settings)
        self._mail = WatcherJob(OPERATOR_MAIL, "mail", self._notifier.send_unsent)
        renew = partial(certificate.renew, settings)
        self._renewal = WatcherJob(RENEWAL, "certificate", renew, RENEWAL_INTERVAL_SECONDS)
        self._backup = WatcherJob(
            NIGHTLY_BACKUP, "backup", lambda: back_up_if_due(settings, folder) if folder else None
        )
        self._verification = WatcherJob(VERIFICATION, "services", partial(verify_if_due, settings))
        self._details: list[Finding] = []
        self._details_due_at = 0.0
        self._quiet_until = time.monotonic() + START_SECONDS

    def run_round(self) -> None:
        try:
            findings = self._examine()
        except Exception as error:
            findings = [Finding(False, "watcher", _describe("watcher", error))]
        causes = list_causes(findings)
        if time.monotonic() >= self._quiet_until:
            self._notifier.observe(list_needing_attention(findings))
        self._mail.start_if_due()
        logging.DEDUPLICATOR.log_repeats()
        if any(cause.name == "database" for cause in causes):
            return
        # Ignore errors, because the status page itself shows when reports stop arriving.
        with suppress(click.ClickException):
            parts = [_describe_part(part, findings, causes) for part in PARTS]
            self._client.put("access", "/status", {"parts": parts})

    def _examine(self) -> list[Finding]:
        doctor_run = DoctorRun(self._settings)
        findings = doctor_run.check_essentials()
        if not doctor_run.is_running:
            self._details = []
            self._details_due_at = 0
        elif time.monotonic() >= self._details_due_at or self._notifier.is_in_doubt:
            self._details = list(doctor_run.check_details())
            self._quiet_until = 0
            self._details_due_at = time.monotonic() + DETAILS_INTERVAL_SECONDS
            self._verification.start_if_due()
        if doctor_run.is_running and self._verification.failures:
            self._verification.start_if_due()
            findings += self._verification.failures
        self._renewal.start_if_due()
        # A renewal may fail for days before it matters.
        if state_of("certificate", findings) == "failing":
            findings += self._renewal.failures
        if state_of("database", findings) != "failing":
            self._backup.start_if_due()
            findings += self._backup.failures
        return findings + self._details + self._mail.failures


class Notifier:
    """Mails the operator when the set of failing checks has changed for two rounds in a row."""

    def __init__(self, settings: Config) -> None:
        self._settings = settings
        self._reported: set[str] = set()
        self._observed: set[str] = set()
        self._unsent: deque[bytes] = deque()

    @property
    def is_in_doubt(self) -> bool:
        """Whether the failing checks differ from those last reported to the operator."""
        return self._observed != self._reported

    def observe(self, causes: Sequence[Finding]) -> None:
        # Do not queue a mail about the failure to send mail to the operator.
        causes = [cause for cause in causes if cause.name != OPERATOR_MAIL]
        previous = self._observed
        self._observed = {cause.kind for cause in causes}
        if self.is_in_doubt and self._observed == previous:
            self._reported = self._observed
            problems = [f"{cause.name}: {cause.text}" for cause in causes]
            if causes:
                log.warning("status_changed", problems=problems)
            else:
                log.info("status_changed", problems=problems)
            if len(self._unsent) == MAX_UNSENT:
                self._unsent.pop()
            self._unsent.append(self._compose(causes))

    def send_unsent(self) -> None:
        """Mail the queued alerts. On failure, raise ClickException and keep the unsent alerts."""
        mail = self._settings.mail
        if mailbox_path(self._settings):
            return
        if mail.operator is None:
            raise click.ClickException("nobody is told of problems. Set SAMTAL_OPERATOR_EMAIL")
        while self._unsent:
            envelope = Envelope(mail.sender.addr_spec, mail.operator.addr_spec, self._unsent[0])
            try:
                with open_transport(self._settings) as transport:
                    outcome = transport.send(envelope, begin=lambda: True)
            except ServerDown as error:
                raise click.ClickException(f"{error} Check SAMTAL_SMTP_URL") from error
            if isinstance(outcome, Refusal):
                raise click.ClickException(f"{outcome.reply}. Check SAMTAL_OPERATOR_EMAIL")
            self._unsent.popleft()

    def _compose(self, causes: Sequence[Finding]) -> bytes:
        mail = self._settings.mail
        site = self._settings.site
        parts = ", ".join(dict.fromkeys(cause.name if cause.ok else cause.part for cause in causes))
        message = EmailMessage(policy.SMTP)
        message["From"] = mail.sender
        message["To"] = mail.operator or mail.sender
        state = "needs attention" if causes else "is well again"
        message["Subject"] = f"Samtal {state}: {parts}" if causes else f"Samtal {state}"
        message["Date"] = utils.format_datetime(clock.now())
        message["Message-ID"] = utils.make_msgid(domain=mail.sender.domain)
        message["Auto-Submitted"] = "auto-generated"
        paragraphs = [f"Samtal at {site} {state}."]
        paragraphs += [f"{cause.name}: {cause.text}" for cause in causes]
        if causes:
            paragraphs.append("Check with: samtal doctor. You get another mail when this changes.")
        message.set_content("\n\n".join(paragraphs), cte="quoted-printable")
        return message.as_bytes()


def _describe(job: str, error: Exception) -> str:
    if isinstance(error, click.ClickException):
        return error.message
    log.error("job_failed", job=job, exc_info=error)
    return f"An error in Samtal ended it ({type(error).__name__}). Report it with the log"


def _describe_part(part: Part, findings: Sequence[Finding], causes: Sequence[Finding]) -> Json:
    problems = [
        {"check": cause.name, "text": " ".join(cause.text.split())[:MAX_PROBLEM_LENGTH]}
        for cause in causes
        if cause.part == part
    ]
    return {
        "name": part,
        "state": state_of(part, findings),
        "time": next(
            (finding.time for finding in findings if finding.part == part and finding.time), None
        ),
        "problems": problems[:MAX_PROBLEMS],
    }
